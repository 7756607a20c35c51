import { expect, it } from "vitest";
import type { ProcessHost } from "../../machine/process.ts";
import { limitOf } from "./limits.ts";
import { Output } from "./output.ts";

it("tells a warning from before the last wait apart from the last words of a process", () => {
  const output = new Output({ id: "n1", print() {} } as unknown as ProcessHost);
  const print = (line: string) => output.stderr.write(Buffer.from(`${line}\n`));
  print('no version: exec: "git": executable file not found in $PATH');
  output.onWait();
  print("panic: runtime error: index out of range");
  expect(output.newLines).toEqual(["panic: runtime error: index out of range"]);
  expect(limitOf(output.newLines, undefined)).toBeUndefined();
  expect(limitOf(output.lastLines, undefined)).toContain("a child process (git)");
});
