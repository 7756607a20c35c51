// @module-tag gate
/** What no comparison with the real kernel can show: asynchronous I/O under power cuts and faults of the disk. */

import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import type { DiskFault } from "../../../sim/model/fault-target.ts";
import { compile, type Options, simulate } from "../testing/hosted.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-aio-")));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const program = compile("aio-writes", folder, "-static");

function linesOf(how: string, options: Options): string[] {
  return simulate({ n1: [program, how] }, { readable: [folder], forMs: 2_000, ...options }).lines("n1");
}

/** The distinct outputs of several seeds. */
function afterPowerCuts(how: string): string[] {
  const during: Options["during"] = (cluster) => {
    cluster.at(1_100_000, () => cluster.crash("cut", "n1"));
    cluster.at(1_200_000, () => cluster.restart("cut", "n1"));
  };
  return [...new Set([1, 2, 3, 4, 5, 6].map((seed) => linesOf(how, { seed, during }).at(-2)!))];
}

it.each(["O_DSYNC", "RWF_DSYNC", "direct, RWF_DSYNC", "direct, then a sync", "beside a sync"])(
  "a write with %s is durable",
  (how) => {
    expect(afterPowerCuts(how)).toEqual(["kept"]);
  },
);

it.each(["no flag", "direct", "direct, beside a sync"])("a write with %s may be lost", (how) => {
  expect(afterPowerCuts(how)).toContain("lost");
});

it.each<[DiskFault, string, string[]]>([
  [{ kind: "unsyncable" }, "direct, RWF_DSYNC", ["EIO"]],
  [{ kind: "unsyncable" }, "then a sync", ["done", "EIO"]],
  [{ kind: "full" }, "direct, beyond the end", ["ENOSPC"]],
  [{ kind: "slow", extraUs: 100_000 }, "direct, then a sync", ["done", "done slowly"]],
  [{ kind: "slow", extraUs: 100_000 }, "direct, misaligned", ["EINVAL"]],
])("on a disk with %j, a write with %s gives %j", (fault, how, results) => {
  const during: Options["during"] = (cluster) => cluster.at(500_000, () => cluster.addDiskFault("disk", "n1", fault));
  expect(linesOf(how, { during })).toEqual(results);
});
