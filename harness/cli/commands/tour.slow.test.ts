/** Every stop of the tour finds what its introduction announces. */

import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { processOf } from "../../dev/testing/command.ts";

const root = join(import.meta.dirname, "../../..");

/** What each stop must print. Seeds, times and node names are left open, as they change with the edition. */
const findings: readonly (readonly RegExp[])[] = [
  [/reads-locally linearizable violated/, /read \S+ -> /],
  [/linearizable is violated/, /the digest matches/],
  [/raft-partitioned-leader\.right 40 runs/, /1 of 1 fault had an effect/],
  [/redis\.every-second linearizable violated/, /redis loses power.*\.aof/],
];

it("finds each bug that it announces, passes the correct code, and writes the reports", () => {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-tour-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { status, out, err } = processOf(root, ["tour", "--out", folder]);
  expect({ status, err }).toEqual({ status: 0, err: "" });

  const outputs = out.split(/^\$ npx seedquake .*$/m).slice(1);
  expect(outputs).toHaveLength(findings.length);
  for (const [i, output] of outputs.entries())
    for (const finding of findings[i]!) expect(output.replace(/\s+/g, " "), `stop ${i + 1}`).toMatch(finding);

  const redis = outputs.find((output) => output.includes("redis.every-second"))!;
  expect(redis.match(/^ +[\d.]+ ms {2}/gm)!.length).toBeLessThanOrEqual(7);

  const reports = [...out.matchAll(/^ *report +(.*)$/gm)].map(([, path]) => resolve(root, path!));
  expect(reports.length).toBeGreaterThanOrEqual(3);
  expect(reports.filter((path) => !existsSync(path))).toEqual([]);
  expect(resolve(root, out.trim().split("\n").at(-1)!.trim())).toBe(reports[0]);
  const seed = /violated \(seed (\d+)/.exec(outputs[0]!)![1];
  expect(out).toContain(`--case reads-locally --seed ${seed}\n`);
});
