/** What `seedquake replay --seed` prints, for a Raft leader that serves stale reads while it is partitioned. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Said, type } from "../../dev/testing/command.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-replay-"));
afterAll(() => rmSync(folder, { recursive: true }));

writeFileSync(
  join(folder, "stale.yaml"),
  `protocol: raft
mutant: local-reads
nodes: 5
clients: 4
workload: { key-value: { operations: 60, within: 8s } }
faults: [{ name: cut, partition: leader, with: one client, at: 1s..3s, for: 2s..4s }]
check: [linearizable]
`,
);
writeFileSync(join(folder, "calm.yaml"), "protocol: abd-register\nworkload: { register: { operations: 4, within: 1s } }\n");

const unwrapped = (text: string): string => text.replace(/\s+/g, " ");

describe("the replay of a failing seed", () => {
  let replay: Said;
  beforeAll(async () => {
    replay = await type(folder, "replay", "stale.yaml", "--seed", "1");
  });

  it("prints the violation, its story and the report on one screen", () => {
    const lines = replay.out.trimEnd().split("\n");
    expect(replay.status).toBe(1);
    expect(lines[0]).toMatch(/^c\d's read \w returned /);
    expect(lines[lines.indexOf("") - 1]).toMatch(/^linearizable is violated \(seed 1, digest [0-9a-f]{16}\)$/);
    expect(lines.at(-1)).toBe("report    reports/stale-1.replay/report.html");
    expect(lines.length).toBeLessThanOrEqual(40);
  });

  it("shows the partition and the second leader, and no step of the search", () => {
    expect(unwrapped(replay.out)).toMatch(/cut begins: partition.* leader \{term: 2\}.* linearizable is violated/);
    expect(replay.out + readFileSync(join(folder, "reports/stale-1.replay/story.txt"), "utf8")).not.toMatch(/fate\.|bias/);
  });

  it("prints a command that shrinks the seed, after which every reporter has the same steps, with the end of the fault", async () => {
    const command = /^shrink +npx seedquake (.*)$/m.exec(replay.out)![1]!.split(" ");
    const { out } = await type(folder, ...command, "--workers", "1");
    expect(out).toMatch(/60 operations -> 1,/);
    const steps = (text: string): string[] => text.replaceAll("&quot;", '"').match(/\d+\.\d{3} ms {2}\S* +\S+ \S+/g) ?? [];
    expect(steps(out).join("\n")).toMatch(/fault +cut begins:\n.*fault +cut ends\n.*c\d +read/s);
    for (const file of ["stale-1/story.txt", "junit.xml", "summary.md"])
      expect(steps(readFileSync(join(folder, "reports", file), "utf8")), file).toEqual(steps(out));
    expect((await type(folder, "replay", "reports/stale-1/counterexample.yaml")).out).not.toMatch(/^shrink/m);
  });
});

describe("the replay of a passing seed", () => {
  it("prints one line", async () => {
    const { status, out } = await type(folder, "replay", "calm.yaml", "--seed", "2");
    expect(status).toBe(0);
    expect(out).toMatch(
      /^valid: nothing was violated \(seed 2, digest \w{16}\); report reports\/calm-2\.replay\/report\.html\n$/,
    );
  });

  it("prints the timeline on request, but not together with --until", async () => {
    const args = ["replay", "calm.yaml", "--seed", "2", "--timeline"];
    expect((await type(folder, ...args)).out).toMatch(/^ +ms +n1 +n2 .*\^ starts.*\nvalid: /s);
    expect(await type(folder, ...args, "--until", "5ms")).toMatchObject({ status: 2, err: expect.stringContaining("--until") });
  });
});
