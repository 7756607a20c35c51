/** Each rule decides an example, so that none can be disabled or left out of the list unnoticed. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { AlertScore } from "../../alerts/monitoring/scores.ts";
import type { Coverage } from "../../check/coverage.ts";
import { prepare } from "../../run/prepare.ts";
import type { Run } from "../../run/run.ts";
import type { Plan, Scenario } from "../../worlds/scenario.ts";
import type { System, World } from "../../worlds/world.ts";
import type { Campaign } from "../campaign.ts";
import { catalogue, runWith, scenarioWith } from "../testing/store.ts";
import { emptyTotals } from "../totals.ts";
import { applyRules } from "./index.ts";

/** How a campaign differs from one that passes, and the finding that results. */
interface Example {
  readonly keys?: string;
  readonly scenario?: Partial<Scenario>;
  readonly world?: Partial<World>;
  readonly workload?: { readonly beginsWithoutFaults: true };
  /** The changes of each run. Default: one run without any. */
  readonly runs?: readonly Partial<Run>[];
  readonly interrupted?: true;
  /** Default: "inconclusive". */
  readonly verdict?: Campaign["verdict"];
  readonly reason: string;
  /** The finding always comes with a worse one. */
  readonly isNote?: true;
}

const nap = "faults: [{ name: nap, pause: any, at: 1s, for: 100ms }]";
const tolerated = "supports: [persistence]\nfaults: [tolerated]";
const paused = { effects: { "tolerated-pause.1": 1 } };
const missedKill = { effects: { ...paused.effects, "tolerated-kill.1": 0 } };
const expectsX = { expect: { kind: "violation", check: "x", within: 1 } } as const;
const unknown = { verdict: "unknown", unknown: "too long" } as const;

const violating = (check: string): Partial<Run> => ({
  verdict: "invalid",
  violation: { family: "invariant", check, sentence: "it broke.", atUs: 1 },
});
const searched = (changes: Partial<Coverage>): Partial<Run> => ({
  coverage: { operations: [], pairs: [], faultPoints: 0, findings: 0, ...changes },
});

const untestedRow = {
  name: "db:kill",
  label: "db: is killed",
  seed: 1,
  servers: [],
  resumption: { kind: "untested", reason: "requests failed" },
} as const;
const unproven = { unproven: 1, why: "no target responded" } as AlertScore;
const upgrading: Partial<Scenario> = {
  faults: [{ id: "roll", fault: "upgrade", item: { upgrade: "all" }, when: { at: { minUs: 1, maxUs: 1 } }, line: 1 }],
  old: { protocol: "store", file: "store", options: {}, services: [], migrated: [], notes: [] },
};

const awaitsVote: Plan = {
  operations: [],
  faults: [{ id: "cut", fault: "crash", atUs: 0, params: {}, moment: { place: "when", what: "fact", name: "vote", nth: 1 } }],
  healAtUs: 0,
};

/** By the name of the rule. */
const examples: Readonly<Record<string, readonly [Example, ...Example[]]>> = {
  unexpectedViolation: [
    { runs: [violating("x")], verdict: "violation", reason: "seed 1 violates x" },
    { scenario: expectsX, runs: [violating("y")], verdict: "violation", reason: "of x, but seed 1 violates y" },
  ],
  expectedViolation: [{ scenario: expectsX, runs: [violating("x")], verdict: "as expected", reason: "x is violated" }],
  missingViolation: [{ scenario: expectsX, verdict: "not found", reason: "1 run found none" }],
  brokenSetUp: [{ runs: [{ ...unknown, brokenSetUp: ["no port"] }], verdict: "unknown", reason: "stopped after the first run" }],
  interruption: [{ interrupted: true, verdict: "interrupted", reason: "interrupted after 1 run" }],
  searchCutShort: [{ runs: [searched({ cutShort: true })], reason: "--time ended the search" }],
  exceededLimit: [{ keys: "limits: { latency: 1ms }", verdict: "violation", reason: "latency was 5ms" }],
  furtherExceededLimits: [
    { keys: "limits: { latency: 1ms, messages: 2 }", verdict: "violation", reason: "also exceeded", isNote: true },
  ],
  unjudgedRuns: [{ runs: [{}, unknown], verdict: "unknown", reason: "1 of 2 runs could not be judged" }],
  unconfirmedRuns: [{ runs: [{ ...unknown, resembles: "stall" }], verdict: "unknown", reason: "probably had the failure" }],
  unrepeatedFinding: [{ runs: [searched({ findings: 1 })], verdict: "unknown", reason: "did not show again" }],
  unjudgedPair: [
    {
      runs: [searched({ pairs: [{ first: "a", second: "b", status: "unknown", interleavings: 1 }] })],
      verdict: "unknown",
      reason: "a with b could not be judged",
    },
  ],
  missingWorkload: [{ keys: "limits: { latency: 1s }", runs: [{ skipsWorkload: true }], reason: "nothing tested the limits" }],
  tooFewResponses: [
    {
      keys: "require: { answered: 50% }",
      runs: [{ operations: { asked: 10, ok: 4, fail: 0, info: 6 } }],
      reason: "requires 50%",
    },
  ],
  tooFewExercised: [{ runs: [searched({ operations: [{ name: "a", status: "not-reached" }] })], reason: "were exercised" }],
  tooFewSuccesses: [
    { runs: [{ operations: { asked: 100, ok: 4, fail: 96, info: 0 } }], reason: "only 4 of 100 operations" },
    { runs: [{ operations: { asked: 100, ok: 1, fail: 0, info: 1 } }], reason: "of which 2 were sent" },
    { keys: "require: { answered: 50% }", runs: [{ operations: { asked: 9, ok: 0, fail: 9, info: 0 } }], reason: "none of 9" },
  ],
  untestedUpgrade: [{ scenario: upgrading, runs: [{ effects: { roll: 1 } }], reason: "while the versions were mixed" }],
  missedGoals: [
    { keys: "reach: [compacted]", reason: 'never reached the goal "compacted"' },
    { keys: "reach: [compacted]", scenario: { regression: true }, reason: "stale: 1 run never reached" },
  ],
  staleFaults: [{ keys: nap, scenario: { regression: true, failsIfStale: true }, reason: "stale: its fault nap had no effect" }],
  staleMoments: [
    {
      scenario: { regression: true, failsIfStale: true, explicit: { seed: 1, plan: awaitsVote } },
      reason: 'stale: its fault cut waits for "vote"',
    },
  ],
  staleCheck: [
    {
      scenario: { regression: true, failsIfStale: true, recorded: { check: "x" } },
      reason: 'stale: its check "x" is no longer in the scenario',
    },
  ],
  unprovenAlerts: [
    {
      runs: [{ alerts: { runs: 1, alerts: [["Down", unproven]], blindSpots: 0, firstBlindSpots: [], notes: [] } }],
      reason: "could not test the alert Down",
    },
  ],
  silentChecks: [
    { scenario: { check: ["x"] }, runs: [{ silent: [{ check: "x", waitsFor: ["vote"] }] }], reason: '"x" observed nothing' },
  ],
  lackingInRuns: [
    { runs: [{ ...unknown, observations: [{ code: "module-hooks", text: "hooks" }] }], verdict: "unknown", reason: "too long" },
  ],
  unmeasuredLimits: [
    { keys: `${tolerated}\nlimits: { writes-resume: 1s }`, runs: [paused], reason: "writes-resume has no value" },
  ],
  untestedTable: [
    {
      scenario: { services: [] },
      runs: [{ search: { profiles: {}, longestOutageUs: 0, steps: { ran: [], crashed: [] }, disruptions: [untestedRow] } }],
      reason: "no disruption of a service could be tested: requests failed",
    },
  ],
  missingProfile: [{ scenario: { strategy: "disruptions" }, reason: "no run had the profile disruptions" }],
  excludedCrashes: [
    {
      keys: tolerated,
      world: { allowedFaults: new Map(scenarioWith("").servers.map(({ id }) => [id, ["pause"]])) },
      runs: [paused],
      reason: "every server is excluded from crashes",
    },
  ],
  ineffectiveTolerated: [
    { keys: tolerated, reason: "none of the tolerated faults had an effect" },
    { keys: tolerated, workload: { beginsWithoutFaults: true }, reason: "about them; seed 1 has no faults" },
    { keys: tolerated, runs: [missedKill, missedKill], reason: "none of 2 planned crashes had an effect" },
  ],
  observedOutsideRuns: [
    { runs: [{ observations: [{ code: "hung-request", text: "it hung", times: 0 }] }], reason: "prepared the search: it hung" },
  ],
  untestedDemands: [{ runs: [{ operationKinds: [["cas", 20, 0]] }], reason: '"cas" was sent 20 times' }],
  refusedChanges: [
    {
      keys: tolerated,
      runs: [{ ...paused, membership: { accepted: 0, overlapped: 0, rejoined: 0, refused: 20, open: 0, stuck: 0 } }],
      reason: "all 20 membership changes were refused",
    },
  ],
  ineffectiveFault: [
    { keys: nap, reason: "nap was never planned" },
    { keys: nap, runs: [{ effects: { nap: 0 } }], reason: "nap was planned once, but never had an effect" },
  ],
};

function judge({ keys = "", scenario, world, workload, runs = [{}], interrupted }: Omit<Example, "reason">) {
  const loaded = prepare(scenarioWith(keys), catalogue);
  const protocol: System = { ...loaded.protocol, world: { ...loaded.world, ...world } };
  const changed = { scenario: { ...loaded.scenario, ...scenario }, workload: { ...loaded.workload, ...workload } };
  const prepared = { ...loaded, protocol, ...changed };
  const totals = emptyTotals(prepared);
  for (const [i, changes] of runs.entries()) totals.add(runWith({ ...changes, seed: i + 1 }));
  return applyRules(prepared, totals, { interrupted: interrupted === true });
}

it("has an example for each rule of this folder", () => {
  const files = readdirSync(import.meta.dirname).filter((file) => !file.endsWith(".test.ts"));
  const sources = files.map((file) => readFileSync(join(import.meta.dirname, file), "utf8")).join("\n");
  const rules = sources.match(/(?<=const )\w+(?=: Rule =)/g)!;
  expect(Object.keys(examples).sort()).toEqual(rules.sort());
  // This also counts a rule that is declared in another way.
  expect(sources.match(/\{\s+rule: /g)).toHaveLength(rules.length);
});

it("finds nothing in the campaigns from which the examples differ", () => {
  expect(judge({})).toBeUndefined();
  expect(judge({ keys: nap, runs: [{ effects: { nap: 1 } }] })).toBeUndefined();
  expect(judge({ keys: tolerated, runs: [missedKill, { effects: { "tolerated-kill.1": 1 } }] })).toBeUndefined();
});

describe.each(Object.entries(examples))("%s", (_, own) => {
  it.each(own)("finds $reason", (example) => {
    const judgement = judge(example);
    expect(judgement?.verdict).toBe(example.verdict ?? "inconclusive");
    expect(example.isNote ? judgement!.notes.join() : judgement!.reason).toContain(example.reason);
  });
});
