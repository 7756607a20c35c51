/** Each rule of the baseline is needed: without it, its subject gets another result. */

import { expect, it } from "vitest";
import { conclusionOf } from "./entries.ts";
import type { Replay } from "./evidence.ts";
import { type BaselineStatus, baselineRules, type RuleName, ruleOn, type Subject } from "./rules.ts";

const recurs: Replay = { result: "recurs", error: "same", story: "different" };
const listed: Subject = { file: "known.json", isAccepted: true, replays: [recurs] };
const unlisted: Subject = { file: "known.json", isAccepted: false };
const later = { seeds: { own: 3, all: 4, failing: 40 }, followsHarmfulBug: true, followsWhenShrunk: true, mayBeTiming: true };
const rates = (failed: number) => {
  const before = { failed: 8, runs: 40 };
  return { check: "linearizable", before, expected: before, now: { failed, runs: 40 } };
};
const doubt = (sign: NonNullable<Subject["doubt"]>["sign"]): Subject => ({ ...listed, doubt: { sign, seed: 1, why: "why" } });

const subjects: Record<Exclude<RuleName, "listed">, readonly [BaselineStatus, Subject]> = {
  "rare-consequence": ["known", { ...unlisted, later }],
  "earlier-version": ["inconclusive", { ...listed, isTooOld: true }],
  "unchanged-code": ["inconclusive", { ...unlisted, isOnlyOtherSeed: true }],
  unlisted: ["new", unlisted],
  "counterexample-passes": ["new", { ...unlisted, replays: [{ ...recurs, result: "gone" }] }],
  "more-frequent": ["new", { ...listed, rates: rates(40) }],
  "worse-figures": ["new", { ...listed, figure: { check: "limit latency", sentence: "it was 9 s", isNew: true } }],
  "new-symptom": ["inconclusive", doubt("symptom")],
  "worse-seeds": ["inconclusive", doubt("worse")],
  "replaced-seeds": ["inconclusive", doubt("replaced")],
  "cannot-compare": ["inconclusive", { ...unlisted, replays: [{ ...recurs, result: "stale" }] }],
  "untested-regression": ["inconclusive", { ...listed, untested: { why: "it is stale", isRecorded: false } }],
};

it.each(Object.entries(subjects))("the rule %s changes a result", (name, [status, subject]) => {
  expect(ruleOn(subject).rule).toMatchObject({ name, status });
  const others = baselineRules.filter((rule) => rule.name !== name);
  expect(ruleOn(subject, others).rule.status).not.toBe(status);
});

it("knows a failure, without a remark, if no other rule applies", () => {
  expect(ruleOn({ ...listed, rates: rates(14), isOnlyOtherSeed: true })).toMatchObject({ rule: { name: "listed" }, reason: "" });
  expect(() => ruleOn(listed, baselineRules.slice(0, -1))).toThrow();
});

it("has at most twelve rules, apart from those for older files", () => {
  expect(baselineRules.filter(({ isForOlderFiles }) => !isForOlderFiles).length).toBeLessThanOrEqual(12);
});

it.each([
  { seeds: { own: 4, all: 4, failing: 40 } },
  { seeds: { own: 3, all: 5, failing: 40 } },
  { followsHarmfulBug: false },
  { followsWhenShrunk: false },
  { mayBeTiming: false },
])("takes an unlisted check for no rare consequence with %o", (change) => {
  expect(ruleOn({ ...unlisted, later: { ...later, ...change } }).rule.name).toBe("unlisted");
});

it("calls nothing known, and nothing listed new, that another edition may explain", () => {
  const passes: Subject = { ...unlisted, replays: [{ ...recurs, result: "gone", isOfOtherEdition: true }] };
  const others = [subjects["more-frequent"][1], subjects["worse-figures"][1], listed, unlisted];
  const names = [passes, ...others].map((subject) => ruleOn({ ...subject, isOfOtherEdition: true }).rule.name);
  expect(names).toEqual(["earlier-version", "earlier-version", "earlier-version", "listed", "unlisted"]);
});

it("lets the seeds excuse no failure that the counterexample shows to be new", () => {
  expect(ruleOn({ ...doubt("worse"), ...subjects["counterexample-passes"][1] }).rule.status).toBe("new");
});

it.each<[Partial<Replay>, string]>([
  [{ result: "recurs", error: "related" }, "same"],
  [{ result: "gone", story: "identical" }, "same"],
  [{ result: "gone", story: "similar" }, "gone"],
  [{ result: "retimed", story: "similar" }, "same"],
  [{ result: "retimed", story: "different" }, "gone"],
  [{ result: "retimed", story: undefined }, "open"],
  [{ result: "retimed", story: "similar", error: "related" }, "gone"],
  [{ result: "stale", seedsRepeat: true }, "same"],
  [{ result: "stale", seedsRepeat: true, error: "renamed" }, "open"],
  [{ result: { error: "no such role" } }, "open"],
])("concludes from the replay %o: %s", (change, conclusion) => {
  expect(conclusionOf({ ...recurs, ...change })).toBe(conclusion);
});
