import { expect, it } from "vitest";
import { ServerTotals } from "../../run/servers/metrics/activity.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { Campaign } from "../campaign.ts";
import { unaskedNotes } from "../requests.ts";
import { untestedNotes } from "./untested.ts";

it("lists the duplicates of `tolerated` as untested only if some run has used UDP", () => {
  const scenario = { servers: [], faults: [{ id: "d", fault: "duplicate", isOptional: true }] } as unknown as Scenario;
  const totals = new ServerTotals();
  const notes = () =>
    untestedNotes(scenario, [], {
      effects: { d: { planned: 1, effective: 0, effects: 0 } },
      operations: { asked: 0, ok: 0, fail: 0, info: 0 },
      valid: 1,
      metrics: totals.counts() as Campaign["metrics"],
    });
  const run = { facts: {}, logPatterns: [], workUs: 0 };
  totals.add(run, true);
  expect(notes()).toEqual([]);
  totals.add({ ...run, usesUdp: true }, true);
  totals.add(run, true);
  expect(notes()).toEqual(["not tested: faults that had no effect in any run: duplicate"]);
});

it("does not assume that there were faults when a server got only final requests", () => {
  const notes = unaskedNotes({ db1: { workload: 0, final: 2 }, db2: { workload: 1, final: 2 } });
  expect(notes).toEqual([expect.stringContaining("db1 got no request of the workload, only the final requests;")]);
});

it("gives no advice about `operate` to the user of a built-in client", () => {
  const requests = { db1: { workload: 0, final: 0 } };
  expect(unaskedNotes(requests)).toEqual([expect.stringContaining("`operate`")]);
  expect(unaskedNotes(requests, true)).toEqual(["not tested: db1 got no request from any client"]);
});

it("says why maintenance was unavailable, unless it has succeeded in some run, and why no replica needed a copy", () => {
  const totals = new ServerTotals();
  const run = { logPatterns: [], workUs: 0, failedMaintenance: { checkpoint: 1, vacuum: 1, compact: 1 } };
  const unavailableMaintenance = { checkpoint: "the user has no right", vacuum: "the tables are missing" };
  totals.add({ ...run, facts: { checkpoint: 0, vacuum: 0, compact: 0 }, unavailableMaintenance }, true);
  totals.add({ ...run, facts: { checkpoint: 0, vacuum: 1, compact: 0 } }, true);
  const search = { disruptions: [{ copy: { isSeen: false, reason: "the primary kept its WAL" } }] };
  const scenario = { servers: [], faults: [{ id: "d", fault: "duplicate", isOptional: true }] } as unknown as Scenario;
  const notes = untestedNotes(scenario, ["checkpoint", "vacuum", "compact"], {
    effects: {},
    operations: { asked: 0, ok: 0, fail: 0, info: 0 },
    valid: 2,
    metrics: { ...totals.counts(), search } as unknown as Campaign["metrics"],
  });
  expect(notes).toEqual([
    "not tested: maintenance operations that never succeeded: compact (2 attempts failed or timed out)",
    "not tested: the maintenance operation checkpoint, because the user has no right",
    "not tested: a replica that needs a snapshot or a full copy, because the primary kept its WAL",
  ]);
});
