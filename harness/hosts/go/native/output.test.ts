import { expect, it } from "vitest";
import { findIn, formOf } from "../../machine/printed.ts";
import type { ProcessHost } from "../../machine/process.ts";
import { limitOf } from "./limits.ts";
import { GoOutput } from "./output.ts";

it("tells a warning from before the last wait apart from the last words of a process", () => {
  const output = new GoOutput({ id: "n1", print() {} } as unknown as ProcessHost);
  const print = (line: string) => output.stderr.write(Buffer.from(`${line}\n`));
  print('no version: exec: "git": executable file not found in $PATH');
  output.onWait();
  print("panic: runtime error: index out of range");
  expect(formOf(output.newLines, "masked")).toEqual(["panic: runtime error: index out of range"]);
  expect(findIn(output.newLines, limitOf)).toBeUndefined();
  expect(findIn(output.lastLines, limitOf)).toContain("a child process (git)");
});

it("hides the kernel's random addresses in a stack trace, and nowhere else", () => {
  const output = new GoOutput({ id: "n1", print() {} } as unknown as ProcessHost);
  output.stderr.write(Buffer.from("main.(*T).run({0x7fffa4bb5f31?, 0xc000056e40}, ...)\nstored id 0x7fffa4bb5f31\n"));
  expect(formOf(output.lastLines, "masked")).toEqual([
    "main.(*T).run({0x7xxxxxxxxxxx?, 0xc000056e40}, ...)",
    "stored id 0x7fffa4bb5f31",
  ]);
});
