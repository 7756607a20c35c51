/**
 * A suite that is split over machines, or killed and resumed, gives the same reports as one uninterrupted run. On the built
 * dist/.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Said, type } from "../../dev/testing/command.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-merge-"));
const text = `
protocol: lock-redis
nodes: { redis: 1, resource: 1 }
clients: 3
workload: { lock: { operations: 4, within: 10s, lease: 5s, hold: 100ms..1s, write: resource } }
faults:
  - { name: nap, pause: holder, when: { fact: acquired, nth: 1..3 }, for: 5s..7s }
settle: 10s
check: [no-lost-write]
limits: { latency.p95: 60s }
runs: 130
cases:
  fenced: { options: { fencing: true }, expect: valid }
  bare: { expect: { violation: no-lost-write, within: 120 runs }, faults: { nap: { for: 4s..5600ms } } }
  too-short: { expect: { violation: no-lost-write, within: 60 runs }, faults: { nap: { for: 1s } } }
`;
const seedquake = (...args: string[]): Promise<Said> => type(folder, ...args);
const run = (out: string, ...more: string[]): Promise<Said> =>
  seedquake("run", "scenarios", "--workers", "1", "--shrink", "none", "--out", out, ...more);
/** summary.json without what the wall clock says. */
const summary = (out: string): unknown =>
  JSON.parse(readFileSync(join(folder, out, "summary.json"), "utf8").replaceAll(`${out}/`, "out/"), (key, value: unknown) =>
    key === "timing" ? undefined : value,
  ) as unknown;

let whole: Said;
beforeAll(async () => {
  mkdirSync(join(folder, "scenarios"));
  writeFileSync(join(folder, "scenarios", "nap.yaml"), text);
  whole = await run("whole");
});
afterAll(() => rmSync(folder, { recursive: true }));

it("a slice makes a tenth of the runs of what holds, and as many as ever where a violation is expected", async () => {
  const runsOf = (out: string): number[] => (summary(out) as { campaigns: { runs: number }[] }).campaigns.map(({ runs }) => runs);
  expect((await run("slice", "--slice")).status).toBe(whole.status);
  expect(runsOf("slice")).toEqual([13, ...runsOf("whole").slice(1)]);
});

it("a slice goes on while a scenario is inconclusive", async () => {
  const file = join(folder, "idle.yaml");
  writeFileSync(
    file,
    text
      .replace("nth: 1..3", "nth: 99")
      .replace("runs: 130", "runs: 20")
      .replace(/cases:.*/s, ""),
  );
  const { status } = await seedquake("run", file, "--slice", "--workers", "1", "--out", "idle");
  expect([status, summary("idle")]).toMatchObject([3, { campaigns: [{ runs: 20 }] }]);
});

describe("a suite on three machines", () => {
  it("merges to the report and exit status of one machine; no shard fails on a requirement of the whole suite", async () => {
    expect([whole.status, whole.out]).toEqual([1, expect.stringContaining("too-short") as unknown]);
    for (const index of [1, 2, 3]) {
      const said = await run(`part${index}`, "--shard", `${index}/3`);
      expect([said.status, said.err]).toEqual([0, ""]);
    }
    const merged = await seedquake("merge", "part2", "part3", "part1", "--shrink", "none", "--out", "merged", "--workers", "1");
    expect(merged.status).toBe(1);
    expect(summary("merged")).toEqual(summary("whole"));
  });

  it("shrinks failures during the merge if no shard did", async () => {
    const shrunk = (out: string): unknown[] => {
      const { campaigns } = summary(out) as { campaigns: { failures: { shrinkRuns: number; minimal: boolean }[] }[] };
      return campaigns.flatMap(({ failures }) => failures.map(({ shrinkRuns, minimal }) => shrinkRuns > 0 && minimal));
    };
    await seedquake("merge", "part1", "part2", "part3", "--out", "small", "--workers", "1");
    expect([shrunk("merged"), shrunk("small")]).toEqual([[false], [true]]);
  });

  it.each([
    [["part1", "part3"], /shard 2 /],
    [["part1", "part1", "part2"], /shard 1\b/],
    [["whole"], /^whole: .*journal\.jsonl/],
  ])("says what is wrong with %s", async (folders, what) => {
    const { status, err } = await seedquake("merge", ...folders);
    expect([status, err]).toEqual([2, expect.stringMatching(what)]);
  });

  it("counts the runs that the shards were asked for when some are missing", async () => {
    for (const index of [1, 2]) await run(`gap${index}`, "--shard", `${index}/2`, "--runs", "60", "--case", "fenced");
    const journal = join(folder, "gap2", "journal.jsonl");
    writeFileSync(journal, `${readFileSync(journal, "utf8").split("\n")[0]}\n`);
    const merged = await seedquake("merge", "gap1", "gap2", "--out", "gap", "--workers", "1");
    expect([merged.status, merged.out]).toEqual([3, expect.stringContaining("interrupted after 50 of 60 runs")]);
  });

  it("resumes and merges regressions, whose runs begin at a seed of their own", async () => {
    writeFileSync(join(folder, "calm.yaml"), "protocol: raft\nworkload: { register: { operations: 2, within: 1s } }\n");
    const suite =
      "description: kept\nsuite:\n  regressions:\n    - { file: calm.yaml, seed: 40, around: 3 runs, expect: valid }\n";
    writeFileSync(join(folder, "kept.yaml"), suite);
    const kept = (...more: string[]): Promise<Said> => seedquake("run", "kept.yaml", "--workers", "1", ...more);
    await kept("--out", "kept-whole");
    await kept("--out", "kept", "--shard", "1/1");
    expect(await kept("--out", "kept", "--shard", "1/1", "--resume")).toMatchObject({ status: 0, err: "" });
    expect(await seedquake("merge", "kept", "--out", "kept-merged", "--workers", "1")).toMatchObject({ status: 0, err: "" });
    expect(summary("kept-merged")).toEqual(summary("kept-whole"));
    expect(summary("kept-merged")).toMatchObject({
      campaigns: [
        { baseSeed: 40, runs: 1 },
        { baseSeed: 41, runs: 3 },
      ],
    });
  });

  it("refuses shards of other runs", async () => {
    const other = await run("other", "--shard", "2/3", "--seed", "7", "--runs", "1");
    expect(other.status).toBe(0);
    const { status, err } = await seedquake("merge", "part1", "other", "part3");
    expect([status, err]).toEqual([2, expect.stringMatching(/--seed\b.*\b1\b.*\b7\b/)]);
  });
});

describe("a suite that was killed", () => {
  it("resumes where its journal ends, even in the middle of a line, with the same result", async () => {
    await run("killed", "--shard", "1/1");
    const journal = join(folder, "killed", "journal.jsonl");
    const lines = readFileSync(journal, "utf8").split("\n");
    expect(lines.length).toBeGreaterThan(5);
    writeFileSync(journal, `${lines.slice(0, 3).join("\n")}\n${lines[3]!.slice(0, 50)}`);
    const other = await run("killed", "--shard", "1/1", "--resume", "--bail");
    expect(other).toMatchObject({ status: 2, codes: ["resume"], err: expect.stringContaining("--bail: false there, true here") });
    expect((await run("killed", "--shard", "1/1", "--resume")).status).toBe(0);
    expect(readFileSync(journal, "utf8").split("\n").slice(1, 3)).toEqual(lines.slice(1, 3));
    await seedquake("merge", "killed", "--shrink", "none", "--out", "revived", "--workers", "1");
    expect(summary("revived")).toEqual(summary("whole"));
  });

  it("is not touched by another run while its process is alive", async () => {
    const journal = join(folder, "killed", "journal.jsonl");
    const before = readFileSync(journal, "utf8");
    writeFileSync(journal, before.replace(/"pid":\d+/, `"pid":${process.ppid}`));
    const refused = await run("killed", "--shard", "1/1", "--resume");
    writeFileSync(journal, before);
    expect(refused).toMatchObject({ status: 2, codes: ["resume"], err: expect.stringContaining(`process ${process.ppid}`) });
  });

  it.runIf(process.platform === "linux")("is not locked by a zombie process", async () => {
    const journal = join(folder, "killed", "journal.jsonl");
    const before = readFileSync(journal, "utf8");
    const careless = spawn("sh", ["-c", "true & echo $!; exec sleep 60"]);
    const [pid] = (await once(careless.stdout, "data")) as [Buffer];
    writeFileSync(journal, before.replace(/"pid":\d+/, `"pid":${Number(pid.toString())}`));
    expect((await run("killed", "--shard", "1/1", "--resume")).status).toBe(0);
    careless.kill();
    writeFileSync(journal, before);
  });

  it("reports that the code has changed, or that there is nothing to resume", async () => {
    const journal = join(folder, "killed", "journal.jsonl");
    const before = readFileSync(journal, "utf8");
    writeFileSync(journal, before.replace(/"digest":"[0-9a-f]{16}"/, '"digest":"0000000000000000"'));
    const changed = await run("killed", "--shard", "1/1", "--resume");
    expect(changed).toMatchObject({ status: 3, err: expect.stringContaining("0000000000000000") });
    const none = await run("nothing", "--resume");
    expect(none).toMatchObject({ status: 2, err: expect.stringMatching(/^nothing: /) });
  });
});
