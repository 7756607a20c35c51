import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { LifeChange, LifeEvent } from "../../sim/model/lives.ts";
import type { SavedRule } from "./recording.ts";
import { explainSaved, savedAtUs } from "./saved.ts";

const never = Number.POSITIVE_INFINITY;
const profiles = { a: "p", b: "p", c: "q" };
const delayed = (us: number): SavedRule => ({ kind: "after", us });
const [onReply, atClose]: SavedRule[] = [{ kind: "on-reply" }, { kind: "at-close" }];

/** The replica a responds at this time. */
const editAt = (repliedUs: number, tookUs = 1) => ({
  input: { f: "add", item: "x", replica: "a" },
  outcome: "ok" as const,
  output: null,
  invokedAtUs: repliedUs - tookUs,
  returnedAtUs: repliedUs + 1,
});

/** "a killed 5, b stopped 7" */
const lives = (text: string): LifeEvent[] =>
  text
    .split(", ")
    .filter(Boolean)
    .map((one) => one.split(" "))
    .map(([node, change, at]) => ({ node: node!, change: change as LifeChange, atUs: Number(at) }));

const saved = (rule: SavedRule, events: readonly LifeEvent[], edit: Parameters<typeof savedAtUs>[0] = editAt(10)) =>
  savedAtUs(edit, { saved: rule, lives: events, profiles, destroyed: [] }, ["a", "b", "c"]);

describe("an edit that got its response at 10", () => {
  it.each([
    [onReply, "a killed 10", 10],
    [delayed(10), "", 20],
    [delayed(10), "a killed 20", never],
    [delayed(10), "a leaving 14, a left 15", never],
    [delayed(10), "a killed 5, b killed 12, c stopped 12, b throttled 12, a killed 21", 20],
    [delayed(10), "a throttled 5, a unthrottled 30", 40],
    [delayed(10), "a throttled 14, b stopped 16, a unthrottled 30, b resumed 50", 56],
    [delayed(10), "a throttled 14", never],
    [delayed(10), "b full 5, c full 6, b stopped 7, b resumed 8, b freed 30", 40],
    [atClose, "a full 5, a leaving 12, a left 15, a freed 30", never],
    [atClose, "", never],
    [atClose, "a leaving 10, a left 15", 15],
    [atClose, "a leaving 12, a killed 15, a left 40", never],
    [atClose, "a leaving 9, a left 15", never],
    [atClose, "b stopped 2, a leaving 12, b resumed 13, a left 15", never],
    [atClose, "b stopped 2, b resumed 11, c stopped 11, a left 15", 15],
  ])("under %j, with the life '%s', is saved at %d", (rule, life, expected) => {
    expect(saved(rule!, lives(life))).toBe(expected);
  });

  it("is never saved without a success, or if its only copy may be out of reach", () => {
    const circumstances = { saved: onReply!, lives: [], profiles, destroyed: [] };
    expect(saved(onReply!, [], { ...editAt(10), outcome: "info" })).toBe(never);
    expect(saved(onReply!, [], { ...editAt(10), input: { f: "remove", replica: "a" }, output: false })).toBe(never);
    expect(savedAtUs(editAt(10), circumstances, ["b"])).toBe(10);
    expect(savedAtUs(editAt(10), circumstances, ["c"])).toBe(never);
    expect(savedAtUs(editAt(10), { ...circumstances, profiles: {} }, ["b"])).toBe(never);
    expect(savedAtUs(editAt(10), { ...circumstances, destroyed: ["b"] }, ["a"])).toBe(never);
  });

  it("is explained with its rule and the end of its process", () => {
    const circumstances = { saved: delayed(1_000_000), lives: lives("a killed 5, a killed 3000000"), profiles, destroyed: [] };
    expect(explainSaved(editAt(10), 1_000_010, circumstances)).toBe(
      "It counted as saved at 1s (saved: after 1s), because a had run for 1s since its response, without counting time in which it was throttled or stopped; its process was killed or crashed at 3s.",
    );
  });
});

const horizon = 100;
const changes: LifeChange[] = [
  "leaving",
  "left",
  "killed",
  "stopped",
  "resumed",
  "resumed",
  "throttled",
  "unthrottled",
  "unthrottled",
];
const anyEvents = fc
  .array(fc.record({ node: fc.constantFrom("a", "a", "b", "c"), atUs: fc.nat(40), change: fc.constantFrom(...changes) }), {
    maxLength: 10,
  })
  .map((events) => events.toSorted((one, other) => one.atUs - other.atUs));
const anyEdit = fc.tuple(fc.integer({ min: 5, max: 20 }), fc.integer({ min: 1, max: 4 })).map(([at, took]) => editAt(at, took));

/** A correct library, played tick by tick: it writes once its timer has had `delay` undisturbed ticks. Returns when it has written. */
function writeOfLibrary(delay: number, events: readonly LifeEvent[], edit: ReturnType<typeof editAt>): number {
  const is = {
    a: { stopped: false, throttled: false },
    b: { stopped: false, throttled: false },
    c: { stopped: false, throttled: false },
  };
  let ticks = 0;
  for (let now = 0; now < horizon; now++) {
    for (const { node, change } of events.filter(({ atUs }) => atUs === now)) {
      const own = is[node as "a"];
      if (node === "a" && now >= edit.invokedAtUs && (change === "left" || change === "killed")) return never;
      if (change === "stopped" || change === "resumed") own.stopped = change === "stopped";
      if (change === "throttled" || change === "unthrottled") own.throttled = change === "throttled";
    }
    if (now < edit.returnedAtUs - 1 || is.a.stopped || is.b.stopped || is.a.throttled) continue;
    if (ticks++ === delay) return now;
  }
  return never;
}

describe("for any life", () => {
  const options = { seed: 1, numRuns: 3_000 };

  it("`after` counts an edit exactly when a library with that delay has written it", () => {
    const outcomes = new Set<boolean>();
    const property = fc.property(anyEvents, anyEdit, fc.nat(15), (events, edit, delay) => {
      const expected = writeOfLibrary(delay, events, edit);
      outcomes.add(expected === never);
      expect(saved(delayed(delay), events, edit)).toBe(expected);
    });
    fc.assert(property, options);
    expect(outcomes.size).toBe(2);
  });

  it("a further kill, stop or throttling never makes an edit count earlier", () => {
    const harm = fc.record({
      node: fc.constantFrom("a", "b"),
      atUs: fc.nat(40),
      change: fc.constantFrom<LifeChange>("killed", "stopped", "throttled"),
    });
    const rule = fc.oneof(fc.constant(atClose!), fc.nat(15).map(delayed));
    const property = fc.property(anyEvents, anyEdit, harm, rule, (events, edit, added, rule) => {
      const worse = [added, ...events].toSorted((one, other) => one.atUs - other.atUs);
      expect(saved(rule, worse, edit)).toBeGreaterThanOrEqual(saved(rule, events, edit));
    });
    fc.assert(property, options);
  });

  it("`at-close` counts an edit only at the first end of its process, and only if that was in order", () => {
    let counted = 0;
    const property = fc.property(anyEvents, anyEdit, (events, edit) => {
      const atUs = saved(atClose!, events, edit);
      if (atUs === never) return;
      counted++;
      const ends = events.filter(({ node, change }) => node === "a" && ["left", "killed"].includes(change));
      expect(ends.find((end) => end.atUs >= edit.invokedAtUs)).toMatchObject({ change: "left", atUs });
      expect(atUs).toBeGreaterThanOrEqual(edit.returnedAtUs - 1);
    });
    fc.assert(property, options);
    expect(counted).toBeGreaterThan(100);
  });
});
