/** What runs add up to: a campaign that proved nothing is not green, unknown is not green, and the expected must be found. */

import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { faults } from "../faults/index.ts";
import { prepare } from "../run/prepare.ts";
import type { Run, Violation } from "../run/run.ts";
import { type Catalogue, loadScenario } from "../scenario/index.ts";
import { workloads } from "../workloads/index.ts";
import { policies } from "../worlds/policy.ts";
import { simulated } from "../worlds/simulated.ts";
import type { Campaign } from "./campaign.ts";
import { whyUnchecked } from "./rules/checks.ts";
import { emptyTotals } from "./totals.ts";
import { exitStatus, judgeCampaign } from "./verdict.ts";

const catalogue: Catalogue = { protocols, workloads, faults };
const text = `
protocol: abd-register
workload: { register: { operations: 10, within: 2s, mix: { read: 1, write: 1 } } }
faults:
  - { name: nap, pause: any, every: 500ms..1s, for: 100ms }
require: { answered: 50% }
runs: 3
`;

function run(seed: number, changes: Partial<Run> = {}): Run {
  return {
    seed,
    digest: seed.toString(16).padStart(16, "0"),
    verdict: "valid",
    events: 100,
    messages: 50,
    virtualUs: 2_000_000,
    operations: { asked: 10, ok: 9, fail: 0, info: 1 },
    effects: { "nap.1": 3, "nap.2": 0 },
    goals: [],
    post: { sent: 50, delivered: 45, lost: 3, cut: 2 },
    figures: { failover: [], unavailable: [100_000], latency: [5_000], messages: [5] },
    ...changes,
  };
}

const violation = (check: string, family: Violation["family"] = "invariant"): Partial<Run> => ({
  verdict: "invalid",
  violation: { family, check, sentence: "it broke.", atUs: 1 },
});

function campaign(runs: readonly Run[], more = ""): Campaign {
  const prepared = prepare(loadScenario(text + more, "totals.yaml", catalogue), catalogue);
  const totals = emptyTotals(prepared);
  for (const one of runs) totals.add(one);
  return judgeCampaign(prepared, totals, { baseSeed: 1, failures: [], interrupted: false, timing: { wallMs: 0, workers: 1 } });
}

describe("a campaign", () => {
  it("is as expected when nothing was violated and its minima hold", () => {
    const all = campaign([run(1), run(2), run(3)]);
    expect(all.verdict).toBe("as expected");
    expect(all.operations).toEqual({ asked: 30, ok: 27, fail: 0, info: 3 });
    expect(all.effects["nap"]).toEqual({ planned: 6, effective: 3, effects: 9 });
    expect(exitStatus([all])).toBe(0);
  });

  it("is inconclusive, never green, when too little was answered or a fault never had an effect", () => {
    const silent = campaign([run(1, { operations: { asked: 10, ok: 4, fail: 0, info: 6 } })]);
    expect([silent.verdict, exitStatus([silent])]).toEqual(["inconclusive", 3]);
    expect(silent.reason).toContain("only 4 of 10 operations (40%) were answered");
    const idle = campaign([run(1, { effects: { "nap.1": 0 } }), run(2, { effects: { "nap.1": 0 } })]);
    expect([idle.verdict, idle.reason.includes("the fault nap was planned 2 times, but never had an effect")]).toEqual([
      "inconclusive",
      true,
    ]);
    expect(idle.reason).toContain("; it is `pause: any` in line 5, and counts only if ");
    const never = campaign([run(1, { effects: {} })]);
    expect(never.reason).toContain("the fault nap was never planned");
  });

  it("is unknown when a run could not be judged, and a violation when another one broke", () => {
    const unknown = run(2, { verdict: "unknown", unknown: "the budget ran out" });
    expect([campaign([run(1), unknown]).verdict, exitStatus([campaign([run(1), unknown])])]).toEqual(["unknown", 3]);
    const broken = campaign([run(1), unknown, run(3, violation("x"))]);
    expect(broken.verdict).toBe("violation");
    expect(broken.notes?.join()).toContain("1 of 3 runs could not be judged; the first is seed 2: the budget ran out");
  });

  it("that expects a violation fails when none is found, or another one", () => {
    const expects = "expect: { violation: linearizable }\n";
    expect(campaign([run(1), run(2)], expects).verdict).toBe("not found");
    const unjudged = campaign([run(1, { verdict: "unknown", unknown: "the budget ran out" })], expects);
    expect([unjudged.verdict, unjudged.notes?.join()]).toEqual(["not found", expect.stringContaining("could not be judged")]);
    const found = campaign([run(1), run(2, violation("linearizable", "linearizable"))], expects);
    expect([found.verdict, exitStatus([found])]).toEqual(["as expected", 0]);
    const other = campaign([run(1, violation("timestamps only grow"))], expects);
    expect([other.verdict, exitStatus([other])]).toEqual(["violation", 1]);
    expect(other.reason).toContain("expected a violation of linearizable, but seed 1 violates timestamps only grow");
  });

  it("has a digest that depends on every run and its seed, but not on the order of completion", () => {
    const [one, two] = [run(1).digest, run(2).digest];
    const swapped = [run(1, { digest: two }), run(2, { digest: one })];
    const digests = [[run(1), run(2)], swapped, [run(1)], [run(1), run(3)]].map((runs) => campaign(runs).digest);
    expect(new Set(digests).size).toBe(4);
    expect(campaign([run(2), run(1)]).digest).toBe(digests[0]);
  });

  it("counts one kind of violation once, by its lowest seed, and lists the others", () => {
    const totals = emptyTotals(prepare(loadScenario(text, "totals.yaml", catalogue), catalogue));
    for (const one of [run(1, violation("a")), run(2, violation("b")), run(3, violation("a"))]) totals.add(one);
    expect([...totals.failureGroups.values()].map(({ first, others, count }) => [first.seed, others, count])).toEqual([
      [1, [3], 2],
      [2, [], 1],
    ]);
  });
});

it("warns of Linux servers whose responses nothing judges", () => {
  const register = protocols.find(({ name }) => name === "abd-register")!;
  const world = { ...simulated, hasCompleteServers: true as const, policy: policies.servers };
  const servers = { ...catalogue, protocols: [{ ...register, invariants: [], workloads: ["register", "requests"], world }] };
  const warningOf = (workload: string) => {
    const scenario = `protocol: abd-register\nworkload: { ${workload}: { operations: 10, within: 1s } }`;
    return whyUnchecked(prepare(loadScenario(scenario, "x.yaml", servers), servers));
  };
  expect(warningOf("requests")).toContain("there is no invariant to check");
  expect(warningOf("register")).toBeUndefined();
});
