/** The maintenance operations of the PostgreSQL client against the installed PostgreSQL. */

import { join, relative } from "node:path";
import { describe, expect, it } from "vitest";
import { lacks } from "../../live/databases/testing/servers.ts";
import { project } from "../../live/testing/project.ts";

const { folder, write, run } = project();
const app = `app: ${relative(folder, join(import.meta.dirname, "../../../dev/testing/fixtures/clients/postgres.app.ts"))}`;
const supports = "supports: [persistence, maintenance]";
const options = ["--workers", "1", "--shrink", "none", "--verbose"];

const runLastDisruptions = (...lines: string[]) =>
  run(write("s.yaml", app, supports, "faults: [tolerated]", "runs: 1", ...lines), "--seed", "3", ...options);

describe.skipIf(lacks("postgres"))("PostgreSQL", () => {
  it("keeps its records through checkpoints, switches of the log and vacuums", async () => {
    const workload = "workload: { records: { operations: 20, within: 1s } }";
    const file = write("s.yaml", app, "supports: [maintenance]", workload, "runs: 4", "reach: [checkpoint, switch-log, vacuum]");
    const { status, said } = await run(file, ...options);
    expect(status, said).toBe(0);
  });

  it("loses a standby that has neither a slot nor an archive", async () => {
    const { status, said } = await runLastDisruptions();
    expect(status, said).toBe(1);
    expect(said).toMatch(/db2.*requested WAL segment \w+ has already been removed/);
  });

  it("keeps one that has a slot, and says what that leaves untested", async () => {
    const { status, said } = await runLastDisruptions("env: { SLOT: standby }");
    expect(status, said).toBe(0);
    expect(said).toContain("a snapshot or a full copy, because the primary kept its WAL for a replication slot");
    expect(said).toContain("planned switchover not tested: no Patroni of this cluster responds");
  });
});
