import { expect, it } from "vitest";
import { hashText } from "../../../sim/core/chance.ts";
import { ServerTotals, shareOfRuns } from "./activity.ts";

const activity = (patterns: readonly string[], leader = 0) => ({
  facts: { leader },
  failedMaintenance: { compact: 1 },
  logPatterns: patterns.map(hashText),
  workUs: 0,
});

it("counts the facts of all runs, and the log lines of those that passed", () => {
  const [one, other] = [new ServerTotals(), new ServerTotals()];
  one.add(activity(["starts", "is slow"], 2), true);
  other.add(activity(["starts"], 1), true);
  other.add(activity(["starts", "is corrupt"], 4), false);
  one.merge(JSON.parse(JSON.stringify(other.data())));
  expect(one.counts()).toEqual({ facts: { leader: 7 }, failedMaintenance: { compact: 3 } });
  expect(["starts", "is slow", "is corrupt"].map(shareOfRuns(one.usualLogs()))).toEqual([1, 0.5, 0]);
});

it("never calls a pattern new that it had to forget", () => {
  const totals = new ServerTotals();
  const patterns = Array.from({ length: 20_000 }, (_, i) => `word ${i}`);
  totals.add(activity(patterns), true);
  expect(new Set(patterns.map(shareOfRuns(totals.usualLogs())))).toEqual(new Set([1, undefined]));
});
