/** The maintenance operations of the etcd client against the installed etcd. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { lacks } from "../../live/databases/testing/servers.ts";
import { project } from "../../live/testing/project.ts";

const { write, startWith } = project();
for (const file of ["etcd.app.ts", "enable-auth.ts"])
  write(
    file,
    readFileSync(join(import.meta.dirname, "../testing", file), "utf8").replace("../../common/define.ts", "seedquake/app"),
  );

function run(lines: string[], ...args: string[]) {
  const file = write("s.yaml", "app: ./etcd.app.ts", ...lines);
  const variables = { CONNECT: "etcd://root:a-made-up-password@etcd" };
  return startWith(variables, "run", file, "--workers", "1", "--shrink", "none", ...args).ended;
}

describe.skipIf(lacks("etcd"))("etcd", () => {
  it("stays linearizable while it compacts, defragments and moves its leader", async () => {
    const workload = "workload: { key-value: { operations: 60, within: 3s } }";
    const lines = ["supports: [maintenance]", workload, "runs: 4", "reach: [compact, defragment, switchover]"];
    const { status, said } = await run(lines);
    expect(status, said).toBe(0);
  });

  it("hands over its leadership, and sends a snapshot to a member that has fallen behind", async () => {
    const lines = [
      "supports: [persistence, maintenance]",
      "faults: [tolerated]",
      "runs: 1",
      'env: { ETCD_SNAPSHOT_COUNT: "100" }',
    ];
    const { status, said } = await run(lines, "--seed", "3", "--verbose");
    expect(status, said).toBe(0);
    expect(said).toMatch(/planned switchover (?:no interruption|[\d.]+ s) 0 of [1-9]\d* 3 replica falls far behind/);
    expect(said).toMatch(/etcd\d fell far behind, and recovered from a snapshot/);
  });
});
