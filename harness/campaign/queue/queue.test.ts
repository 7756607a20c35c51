/** What the queue does without a server: its address, what a worker refuses, and the size of its jobs. */

import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { type } from "../../dev/testing/command.ts";
import type { Tally } from "../executors/executor.ts";
import { paceOfQueue } from "../pace.ts";
import { projectOf } from "../testing/toys.ts";
import { readAddress } from "./address.ts";
import { installation, installedNow, loadAnnounced } from "./checkout.ts";
import { testedPackages } from "./connection.ts";

const root = join(import.meta.dirname, "../../..");
const folder = projectOf({});
afterAll(() => rmSync(folder, { recursive: true }));

describe("the address of a queue", () => {
  it("is shown without its user and password", () => {
    expect(readAddress("rediss://ann:p%40ss@[::1]:6380/2")).toEqual({
      ...{ shown: "rediss://[::1]:6380/2", host: "::1", port: 6380, db: 2 },
      ...{ isSecure: true, username: "ann", password: "p@ss" },
    });
    expect(readAddress("redis://host/", "given")).toMatchObject({
      shown: "redis://host:6379",
      isSecure: false,
      password: "given",
    });
  });

  it.each([
    "worker --queue redis://:s3cr3t#1@host",
    "worker --queue redis://ann:1/s3cr3t@host",
    "worker --queue redis://host?password=s3cr3t",
    "worker --queue :s3cr3t@host:6379",
    "worker redis://:s3cr3t@host",
    "run --queu=redis://:s3cr3t@host",
    "run redis://:s3cr3t@host",
    "run reddis://ann:s3cr3t@host",
    "run --queue redis://:s3cr3t@host --shard 1/2",
  ])("keeps its password out of the complaint about %s", async (line) => {
    const { status, out, err } = await type(folder, ...line.split(" "));
    expect(status).toBe(2);
    expect(out + err).not.toContain("s3cr3t");
  });
});

describe("a worker", () => {
  const here = installation("0.2.0");
  const registry = new URL("../../../dist/protocols/index.js", import.meta.url).href;
  const calm = { ...here, files: ["scenarios/raft-calm.yaml"], scenarios: [] };

  it.each([
    [{ node: "v18.0.0" }, "version mismatch in Node.js: the coordinator has v18.0.0"],
    [{ seedquake: "0.1.0" }, "version mismatch in seedquake"],
    [{ packages: "no lock file" }, "version mismatch in packages"],
    [{ own: "abc" }, "version mismatch in the project's code"],
    [{ scenarios: ["scenarios/raft-calm.yaml 0123"] }, "version mismatch in the scenario scenarios/raft-calm.yaml"],
    [{ files: [join(root, "scenarios/raft-calm.yaml")] }, "the worker's folder has no file"],
    [{ files: ["harness/../scenarios/raft-calm.yaml"] }, "the worker's folder has no file"],
  ])("refuses a campaign with %j", async (other, why) => {
    await expect(loadAnnounced({ ...calm, ...other }, here, registry)).rejects.toThrow(why);
  });

  it("goes by the packages that are installed now, but not on with another seedquake", () => {
    expect(installedNow("0.2.0", { ...here, packages: "older ones" })).toEqual(here);
    expect(() => installedNow("0.2.0", { ...here, seedquake: "0.2.0 0123" })).toThrow("restart the worker");
  });

  it("asks for the packages that the tests run", () => {
    expect(JSON.parse(readFileSync(join(root, "package.json"), "utf8"))).toMatchObject({ devDependencies: testedPackages });
  });
});

it("makes jobs of five seconds, and shorter ones towards the end of the runs or of the time, and longer ones for thousands of threads", () => {
  const sizeOf = (count: number, timeMs: number | undefined, submitted: number, elapsedMs: number, workers = 10): number => {
    const pace = paceOfQueue(count, timeMs);
    pace.learn!({ tookMs: 100, part: { runs: 10 } } as Tally);
    return pace.size({ workers, submitted, done: submitted, elapsedMs });
  };
  expect([sizeOf(1e6, undefined, 0, 0), sizeOf(1e6, undefined, 1e6 - 3_000, 0)]).toEqual([500, 100]);
  expect([sizeOf(1e15, 3.6e6, 0, 0), sizeOf(1e15, 3.6e6, 0, 3.6e6 - 100)]).toEqual([500, 20]);
  expect(sizeOf(1e15, undefined, 0, 0, 4_000)).toBe(2_000);
});
