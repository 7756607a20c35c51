/** The examples of the documentation run and find their bugs, and its pages name what exists. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, describe, expect, it } from "vitest";
import { command, type } from "./dev/testing/command.ts";
import { protocolExample } from "./dev/testing/examples-in-docs.ts";

const file = join(import.meta.dirname, "..", "README.md");
const folder = mkdtempSync(join(tmpdir(), "seedquake-readme-"));
afterAll(() => rmSync(folder, { recursive: true }));

function save(files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

/** The point of no return takes hundreds of runs, and `run` does not print it. */
const quickly = ["--futures", "1"];

/** The command that repeats a failure, as it was printed. */
const replayOf = (out: string): string[] => /npx seedquake (replay \S+)/.exec(out)![1]!.split(" ");

describe("docs/reference/library.md", () => {
  it("lists every value that the package exports, and no other", async () => {
    const page = readFileSync(join(dirname(file), "docs", "reference/library.md"), "utf8");
    const exported = Object.keys(await import(pathToFileURL(join(dirname(command), "index.js")).href));
    const reference = page.slice(page.indexOf("## Reference"));
    expect(exported.filter((name) => !new RegExp(`\`${name}[(\`]`).test(reference))).toEqual([]);
    const firstCells = reference.slice(0, reference.indexOf("### Other")).match(/^\| `[^|]+/gm)!;
    const listed = firstCells.flatMap((cell) => cell.match(/(?<=`)\w+/g)!);
    expect(listed.filter((name) => !exported.includes(name))).toEqual([]);
  });
});

describe("docs/guides/protocols.md", () => {
  const { code, scenario } = protocolExample();
  const run = (text: string) => {
    save({ "scenarios/tickets.ts": text, "scenarios/tickets.yaml": scenario });
    return type(folder, "run", "scenarios/tickets.yaml", "--workers", "1", ...quickly);
  };

  it("shows a protocol with a bug, which is found, shrunk and replayed", async () => {
    const { status, out } = await run(code);
    expect([status, out]).toEqual([1, expect.stringContaining("unique numbers")]);
    const [, nodes, operations, faults] = /3 nodes -> (\d), 60 operations -> (\d+), \d+ faults -> (\d+)/.exec(out)!.map(Number);
    expect(Math.max(nodes!, operations!, faults!)).toBeLessThanOrEqual(3);
    const again = await type(folder, ...replayOf(out), ...quickly);
    expect([again.status, again.out]).toEqual([1, expect.stringContaining("the digest matches")]);
  });

  it("holds when the two lines are swapped", async () => {
    const lines = code.split("\n");
    const early = lines.findIndex((line) => line.includes("// The bug:"));
    lines.splice(early, 2, lines[early + 1]!, lines[early]!);
    expect(await run(lines.join("\n"))).toMatchObject({ status: 0 });
  });
});
