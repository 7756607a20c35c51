/** The clients of PostgreSQL, MySQL, MongoDB and S3 against real servers in the simulation. */

import { join, relative } from "node:path";
import { describe, expect, it } from "vitest";
import { lacks } from "../live/databases/testing/servers.ts";
import { project } from "../live/testing/project.ts";

const { folder, write, run } = project();
const fixtures = relative(folder, join(import.meta.dirname, "../../dev/testing/fixtures/clients"));
let written = 0;

function runOnce(app: string, ...lines: string[]): ReturnType<typeof run> {
  return run(write(`${++written}.yaml`, `app: ${fixtures}/${app}.app.ts`, "runs: 1", ...lines), "--shrink", "none");
}

/** `reported`: what the servers must have said about themselves. */
async function expectPass(result: ReturnType<typeof run>, reported: RegExp): Promise<void> {
  const { status, said } = await result;
  expect(status, said).toBe(0);
  expect(said).toMatch(reported);
}

async function expectLoss(result: ReturnType<typeof run>, reported: RegExp): Promise<void> {
  const { status, said } = await result;
  expect(status, said).toBe(1);
  expect(said).toMatch(/was acknowledged, but .* lacks it.*records-kept is violated/);
  expect(said).toContain("check: [replicas-agree]");
  expect(said).toMatch(reported);
}

describe.skipIf(lacks("postgres"))("postgres://", () => {
  const failover = [
    "workload: { records: { operations: 30, within: 6s } }",
    "faults: [{ partition: db2, clients: keep, at: 500ms, for: 4s }, { gone: db1, how: down, at: 4s }]",
  ];

  it("follows a failover to a synchronous standby", () =>
    expectPass(
      runOnce("postgres", 'env: { STANDBYS: "*" }', ...failover),
      /PostgreSQL [\d.]+; primary: db1; replica: db2.*a copy on 1 synchronous standby/,
    ));
  it("finds the writes that an asynchronous standby lacks", () =>
    expectLoss(runOnce("postgres", ...failover), /db2 reports that it has become the primary.*Set synchronous_standby_names/));
});

describe.skipIf(lacks("mariadbd"))("mysql://", () => {
  const powerCut = (server: string): string[] => [
    "workload: { records: { operations: 30, within: 2s } }",
    `faults: [{ power-cut: ${server}, at: 1500ms, for: 100ms }]`,
  ];

  it("neither reads nor writes a replica that accepts writes", () =>
    expectPass(runOnce("mariadb", ...powerCut("db1")), /MariaDB [\d.]+; primary: db1; replica: db2/));
  it("finds the commits that were not synced", () =>
    expectLoss(
      runOnce("mariadb", "nodes: { db: 1 }", 'env: { FLUSH: "0" }', ...powerCut("db")),
      /Set innodb_flush_log_at_trx_commit and sync_binlog to 1/,
    ));
  it("finds the replica that has commits which its primary lost, and counts the lost writes", async () => {
    const { status, said } = await runOnce("mariadb", 'env: { FLUSH: "0" }', ...powerCut("db1"));
    expect(status, said).toBe(1);
    expect(said).toMatch(/db2 has not rejoined the cluster.*\d+ of \d+ acknowledged writes were lost.*server_errno=1236/);
    expect(said).toContain("remedy Set innodb_flush_log_at_trx_commit and sync_binlog to 1");
  });
});

describe.skipIf(lacks("mongod"))("mongodb://", () => {
  const powerCut = [
    "workload: { records: { operations: 60, within: 600ms } }",
    "faults: [{ power-cut: db, at: 480ms, for: 100ms }]",
  ];

  const partition = [
    "workload: { register: { operations: 40, within: 6s } }",
    "faults: [{ partition: db1, clients: keep, at: 500ms, for: 4s }]",
  ];

  it("finds a replica set linearizable during a partition", () =>
    expectPass(runOnce("mongodb", ...partition), /MongoDB [\d.]+; primary: db\d; replicas: db\d, db\d/));
  it("waits for the journal", () => expectPass(runOnce("mongodb-alone", ...powerCut), /primary: db.*a copy in the journal/));
  it("finds the writes that were not in the journal", () =>
    expectLoss(runOnce("mongodb-unjournaled", ...powerCut), /Remove journal=false/));
});

describe.skipIf(lacks("minio"))("s3://", () => {
  const powerCut = "faults: [{ power-cut: store, at: 1500ms, for: 100ms }]";
  // MinIO does not sync its last rename, which ext4 commits after 5 s.
  const laterPowerCut = "faults: [{ power-cut: store, unsynced: lost, at: 8s, for: 100ms }]";

  it("finds MinIO linearizable once ext4 has committed its journal", () =>
    expectPass(
      runOnce("minio", "workload: { register: { operations: 20, within: 2s } }", "disk: ext4", laterPowerCut),
      /MinIO; peer: store/,
    ));
  it("finds the objects that are lost with a directory that was not synced", () =>
    expectLoss(
      runOnce("minio", "workload: { records: { operations: 20, within: 2s } }", "disk: strict", powerCut),
      /MinIO; peer: store/,
    ));
});
