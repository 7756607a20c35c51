/** The examples of the documentation run and find their bugs, and its pages name what exists. */

import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { command, type } from "./dev/testing/command.ts";
import { protocolExample } from "./dev/testing/examples-in-docs.ts";
import { blocksOf, readPage } from "./dev/testing/transcripts.ts";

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

describe("README.md", () => {
  it("is short, and names only files that exist", () => {
    const readme = readFileSync(file, "utf8");
    expect(readme.trim().split(/\s+/).length).toBeLessThanOrEqual(1_200);
    const paths = [...readme.matchAll(/\]\(([^)#]+)/g)].map(([, path]) => path!);
    expect(paths.filter((path) => !existsSync(join(dirname(file), path)))).toEqual([]);
  });

  it("has a Raft scenario with a stale read, and commands that replay it, run a suite and gate CI", async () => {
    const project = join(folder, "raft");
    const codeOf = (language: string): string => blocksOf("README.md").find((block) => block.language === language)!.code;
    save({ "raft/scenarios/stale.yaml": codeOf("yaml") });
    const { status, out } = await type(project, "run", "--bail", "--workers", "1", ...quickly);
    expect(status).toBe(1);
    expect(out).toContain("linearizable is violated (seed 1,");
    expect(existsSync(join(project, "reports/stale-1/report.html"))).toBe(true);

    const statuses: (number | null)[] = [];
    for (const line of codeOf("sh").trimEnd().split("\n")) {
      const args = line.replace(/^npx seedquake | +#.*/g, "").split(" ");
      statuses.push((await type(project, ...args, ...(args[0] === "run" ? ["--workers", "1", ...quickly] : []))).status);
    }
    expect(statuses).toEqual([1, 0, 0, 1]);
  });

  it("shows the same scenario for a compose file as the guide", () => {
    const scenarioOf = (page: string): unknown => parse(blocksOf(page).find(({ code }) => code.startsWith("compose:"))!.code);
    expect(scenarioOf("README.md")).toEqual(scenarioOf("docs/guides/containers.md"));
  });

  it("gives only bugs and figures that the manual has", () => {
    const readme = readPage("README.md");
    const section = (title: string): string => readme.split(/^## /m).find((text) => text.startsWith(title))!;
    const software = section("Bugs found").match(/(?<=^\| \[)[^\]]+/gm)!;
    const figures = section("How well it works").match(/\b(?:\d+ of \d+|\w+ of (?:six|eight))\b/g)!;
    expect(software.filter((name) => !readPage("docs/bugs-found.md").includes(name))).toEqual([]);
    expect(figures.filter((figure) => !readPage("docs/internals/measurements.md").includes(figure))).toEqual([]);
  });
});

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
