/** A new world and a new checker are each one file and one line, and get everything above them: campaigns, shrinking, reports. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { type } from "../dev/testing/command.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-worlds-"));
afterAll(() => rmSync(folder, { recursive: true }));
const source = (path: string): string => JSON.stringify(join(import.meta.dirname, path));

function write(name: string, ...lines: string[]): string {
  writeFileSync(join(folder, name), `${lines.join("\n")}\n`);
  return name;
}

/** A file of the only failure in this reports folder. */
function reported(out: string, file: string): string {
  const [failure] = readdirSync(join(folder, out)).filter((name) => /-\d+$/.test(name));
  return readFileSync(join(folder, out, failure!, file), "utf8");
}

write("toy.ts", `export { protocol } from ${source("testing/toy.ts")};`);
const toy = ["protocol: ./toy.ts", "runs: 5"];
const counting = "workload: { counter: { operations: 30, within: 1s } }";

describe("a world whose runs do not repeat", () => {
  it("holds without faults, although no two of its digests are equal", async () => {
    const { status, out } = await type(folder, "run", write("calm.yaml", ...toy, counting), "--workers", "1");
    expect([status, out]).toEqual([0, expect.stringContaining("5 runs")]);
  });

  it("has its failure shrunk, and reported with the trace of a run that really failed", async () => {
    const file = write("kills.yaml", ...toy, counting, "faults: [{ crash: counter, every: 100ms..200ms }]");
    const { status, out } = await type(folder, "run", file, "--workers", "1", "--out", "kills");
    expect([status, out.replace(/\s+/g, " ")]).toEqual([
      1,
      expect.stringMatching(/read returned 0, although .* had been acknowledged/),
    ]);
    const { after, minimal, digest } = JSON.parse(reported("kills", "failure.json"));
    expect([after.operations, after.faults, minimal]).toEqual([2, 1, false]);
    // The toy counts its runs in the digest and in the trace.
    expect(reported("kills", "trace.jsonl")).toContain(`"run ${Number(digest)}"`);
    expect(reported("kills", "report.html")).toContain("linearizable is violated");
  });

  it("is replayed once, and no digest is demanded of it", async () => {
    const { status, out, err } = await type(folder, "replay", "calm.yaml", "--seed", "1");
    expect([status, err, out]).toEqual([0, "", expect.stringContaining("do not repeat")]);
  });

  it("refuses a fault for one role that it offers for another", async () => {
    const { status, err } = await type(folder, "run", write("proxy.yaml", ...toy, counting, "faults: [{ crash: proxy }]"));
    expect([status, err]).toEqual([2, expect.stringMatching(/proxy\.yaml:4:\d+: .*a toy proxy cannot get crash; remove it/)]);
  });
});

describe("a checker that a workload names", () => {
  write(
    "small.ts",
    `import { workloads } from "seedquake";`,
    `import { staysSmall } from ${source("../check/checkers/testing/toy.ts")};`,
    `export const workload = { ...workloads.find(({ name }) => name === "counter"), checkers: [staysSmall] };`,
  );
  const small = counting.replace("counter", "./small.ts");

  it("judges every run, and its finding is reported with what it demands", async () => {
    const { status, out } = await type(folder, "run", write("small.yaml", ...toy, small), "--workers", "1", "--out", "small");
    expect([status, out]).toEqual([1, expect.stringMatching(/stays-small is violated.*which is more than 3/s)]);
    expect(reported("small", "report.html")).toContain("No read returns more than 3.");
  });

  it("can be left out under check, and named under expect", async () => {
    const cases = "cases: { without: { check: linearizable }, with: { expect: { violation: stays-small } } }";
    expect((await type(folder, "run", write("cases.yaml", ...toy, small, cases), "--workers", "1")).status).toBe(0);
  });
});
