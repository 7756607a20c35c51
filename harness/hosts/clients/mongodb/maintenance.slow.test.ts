/** The maintenance operations of the MongoDB client against the installed MongoDB. */

import { describe, expect, it } from "vitest";
import { lacks } from "../../live/databases/testing/servers.ts";
import { bothRows, noMaintenance, serverProject } from "../testing/server-project.ts";

const { run, runLastDisruptions } = serverProject();

describe.skipIf(lacks("mongod"))("MongoDB", () => {
  it("performs every operation, and says that the oplog is too large", async () => {
    const { status, said } = await runLastDisruptions("mongodb", [
      'env: { OPLOG: "990" }',
      "reach: [switchover, fsync, compact]",
    ]);
    expect(status, said).toBe(0);
    expect(said).toMatch(bothRows);
    expect(said).toContain("a snapshot or a full copy, because oplogSizeMB is 990 MB");
  });

  it("loses a secondary if the oplog is small", async () => {
    const { status, said } = await runLastDisruptions("mongodb", ['env: { OPLOG: "4", SYNCDELAY: "5" }']);
    expect(status, said).toBe(1);
    expect(said).toMatch(/too stale/i);
  });

  it("lists what a user may not do", async () => {
    const lines = ["supports: [maintenance]", "workload: { records: { operations: 10, within: 1s } }", "runs: 2"];
    const { status, said } = await run("mongodb-guest", lines);
    expect(status, said).toBe(3);
    expect(said).toMatch(noMaintenance);
    expect(said).toMatch(/operation (fsync|compact), because the user has no right to \1/);
  });
});
