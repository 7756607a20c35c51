import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasPrograms } from "../testing/id-servers.ts";
import { sourceFramesAt } from "./binutils.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-binutils-"));
afterAll(() => rmSync(folder, { recursive: true }));

describe.skipIf(!hasPrograms("gcc", "addr2line", "nm"))("source frames", () => {
  const program = join(folder, "program");
  /** That of the function f0 on line 1, and so on. */
  let addresses: number[];
  beforeAll(() => {
    const functions = Array.from({ length: 450 }, (_, i) => `int f${i}(void) { return ${i}; }`);
    writeFileSync(join(folder, "many.c"), [...functions, "int main(void) { return 0; }"].join("\n"));
    execFileSync("gcc", ["-g", "many.c", "-o", program], { cwd: folder });
    const symbols = execFileSync("nm", ["-n", program], { encoding: "utf8" });
    addresses = [...symbols.matchAll(/^(\w+) T f\d+$/gm)].map(([, address]) => Number.parseInt(address!, 16));
  });

  /** A file without a real path, which counts how often it is read. */
  function contentsOf(bytes: Buffer) {
    const contents = {
      size: bytes.length,
      reads: 0,
      readAt() {
        contents.reads++;
        return bytes;
      },
    };
    return contents;
  }
  const framesOf = (i: number) => [{ name: `f${i}`, file: join(folder, "many.c"), line: i + 1 }];

  it("are found for more addresses than fit into one request", () => {
    const found = sourceFramesAt(contentsOf(readFileSync(program)), addresses);
    expect(found).toEqual(Array.from({ length: 450 }, (_, i) => framesOf(i)));
  });

  it("of several stacks need only one reading of the program", () => {
    const contents = contentsOf(readFileSync(program));
    for (const i of [7, 300, 8]) expect(sourceFramesAt(contents, [addresses[i]!])).toEqual([framesOf(i)]);
    expect(contents.reads).toBe(1);
  });

  it("are still found after other programs have been read", () => {
    const all = Array.from({ length: 6 }, () => contentsOf(readFileSync(program)));
    for (const contents of [...all, all[0]!]) expect(sourceFramesAt(contents, [addresses[1]!])).toEqual([framesOf(1)]);
    expect(all.map(({ reads }) => reads)).toEqual([2, 1, 1, 1, 1, 1]);
  });

  it("of a file that is no program give an error", () => {
    expect(() => sourceFramesAt(contentsOf(Buffer.from("text")), [1])).toThrow("addr2line has failed to read the program");
  });
});
