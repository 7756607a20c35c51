/** The examples with executables in scenarios/live, each in the simulation and on real processes. */

import { execSync } from "node:child_process";
import { cpSync, symlinkSync } from "node:fs";
import { basename, join } from "node:path";
import { beforeAll, describe, expect, it, type TestContext } from "vitest";
import { project } from "./testing/project.ts";

const { folder, run, leftOver } = project();
const root = join(import.meta.dirname, "../../..");
cpSync(join(root, "scenarios/live"), folder, { recursive: true, filter: (path) => basename(path) !== "target" });
symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));

interface Example {
  readonly file: string;
  /** A case that passes, and one whose violation is expected. */
  readonly holds: string;
  readonly fails: string;
  readonly build?: string;
}

const sentinel: Example = { file: "redis-sentinel/sentinel.yaml", holds: "calm", fails: "fail-over" };
const examples: readonly Example[] = [
  sentinel,
  { file: "zookeeper/zookeeper.yaml", holds: "writes", fails: "local-reads" },
  { file: "consul/consul.yaml", holds: "consistent", fails: "stale" },
  { file: "balancers/nginx.yaml", holds: "posts-once", fails: "posts-twice" },
  { file: "balancers/haproxy.yaml", holds: "posts-once", fails: "posts-twice" },
  { file: "postgres/postgres.yaml", holds: "primary", fails: "replica-reads" },
  { file: "kafka/kafka.yaml", holds: "acks-all", fails: "acks-one", build: "mvn -q -B dependency:copy-dependencies" },
  { file: "rust/counter.yaml", holds: "synced", fails: "buffered", build: "cargo build -q" },
];

async function runCase({ skip }: TestContext, file: string, name: string, ...flags: string[]) {
  const result = await run(file, "--case", name, "--shrink", "none", ...flags);
  const missing = /skipping .*/.exec(result.said)?.[0];
  skip(missing !== undefined, missing);
  expect(result.said).not.toContain("which the simulated machine does not have");
  expect(leftOver()).toEqual([]);
  return result;
}

const passed = { status: 0, said: expect.stringContaining("1 as expected") };
const found = { status: 0, said: expect.stringMatching(/violated.*1 as expected/) };

it("a simulated fail-over of Redis with Sentinel loses writes", async (context) => {
  expect(await runCase(context, sentinel.file, sentinel.fails, "--runs", "1")).toEqual(found);
});

it("devices beside a simulated Redis lose saved edits unless it syncs before it responds", async (context) => {
  expect(await runCase(context, "redis-sync/redis-sync.yaml", "always", "--runs", "3")).toEqual(passed);
  expect(await runCase(context, "redis-sync/redis-sync.yaml", "every-second")).toEqual(found);
});

describe.each(examples)("$file", ({ file, holds, fails, build }) => {
  beforeAll(() => {
    if (build !== undefined) execSync(build, { cwd: join(folder, file, ".."), stdio: "pipe" });
  });

  it(`passes ${holds} and violates ${fails} in the simulation`, async (context) => {
    expect(await runCase(context, file, holds, "--runs", "1")).toEqual(passed);
    expect(await runCase(context, file, fails)).toEqual(found);
  });

  it("does the same on real processes", async (context) => {
    const right = await runCase(context, file, holds, "--runs", "1", "--live");
    // On an overloaded machine there may be no verdict, but never a violation.
    if (!right.said.includes("the machine")) expect(right).toEqual(passed);
    expect(right.status).not.toBe(1);
    expect(await runCase(context, file, fails, "--live")).toEqual(found);
  });
});
