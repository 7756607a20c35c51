/** The maintenance operations of the Kafka client against the real server. */

import { execSync } from "node:child_process";
import { beforeAll, expect, it } from "vitest";
import { bothRows, noMaintenance, serverProject } from "../testing/server-project.ts";

const { folder, run, runLastDisruptions } = serverProject(
  ...["kafka.app.ts", "kafka-acls.app.ts", "create-acls.ts"].map((file) => `harness/hosts/clients/testing/${file}`),
  "scenarios/live/kafka/pom.xml",
);

beforeAll(() => void execSync("mvn -q -B dependency:copy-dependencies", { cwd: folder, stdio: "pipe" }), 300_000);

it("performs every operation with three replicas on four brokers", async () => {
  const lines = ["nodes: { kafka: 4 }", "reach: [switchover, reassign, shrink-segments, log discarded]"];
  const { status, said } = await runLastDisruptions("kafka", lines, "kafka://kafka:19092?replicas=3");
  expect(status, said).toBe(0);
  expect(said).toMatch(bothRows);
  expect(said).toMatch(/kafka\d fell far behind, and recovered from a snapshot/);
});

it("lists what a user may not do", async () => {
  const lines = ["supports: [maintenance]", "workload: { records: { operations: 10, within: 1s } }", "runs: 2"];
  const { status, said } = await run("kafka-acls", lines, "kafka://app:a-made-up-password@kafka:9094");
  expect(status, said).toBe(3);
  expect(said).toMatch(noMaintenance);
  expect(said).toContain("shrink-segments, because the user has no right to IncrementalAlterConfigs");
});
