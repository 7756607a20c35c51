import { afterEach, expect, it } from "vitest";
import { countActivity } from "../../hosts/machine/activity.ts";
import { boot, runUntil } from "../../hosts/machine/testing/scripted.ts";
import type { TracedRun } from "../../run/run.ts";
import { logLines } from "../failure/log.ts";
import { logsPart } from "../html/logs-part.ts";

const printed = Array.from({ length: 9_000 }, (_, i) => (i === 7_000 ? "the disk is odd" : `handles "item" ${i}`));

function runOf(isServer: boolean): TracedRun {
  countActivity(isServer);
  const cluster = boot(
    (host) => {
      for (const line of printed) host.print(line);
    },
    { trace: true },
  );
  runUntil(cluster, 1);
  return { trace: cluster.trace, digest: cluster.digestText() } as unknown as TracedRun;
}

afterEach(() => void countActivity(false));

it("keeps a flood of log lines in few records, without losing a line or changing the run", () => {
  const run = runOf(true);
  expect(run.trace.length).toBeLessThan(5_020);
  expect(run.trace.filter((record) => record.kind === "log" && record.message === "the disk is odd")).toHaveLength(1);
  expect(run.digest).toBe(runOf(false).digest);
  const lines = logLines(run).trimEnd().split("\n");
  expect(lines.map((line) => JSON.parse(line).msg)).toEqual(printed);
  expect(logLines(run, "warn")).toBe("");
  expect(logsPart(run).lines.map((line) => line[4])).toEqual(printed);
});
