import { describe, expect, it } from "vitest";
import type { Operation } from "../history.ts";
import { checkWatches } from "./watches.ts";

type Step = readonly [input: object, output?: unknown, outcome?: Operation["outcome"]];

/** The operations of one client, one after the other. */
const historyOf = (steps: readonly Step[]): Operation[] =>
  steps.map(([input, output, outcome = "ok"], i) => ({
    process: 0,
    input,
    output,
    outcome,
    invoked: 2 * i,
    returned: outcome === "info" ? Number.POSITIVE_INFINITY : 2 * i + 1,
  }));
const anomaliesOf = (...steps: Step[]): string[] => checkWatches(historyOf(steps)).anomalies.map(({ name }) => name);

/** Revision 10 * n sets k to n, so revisions are not consecutive. */
const put = (n: number): Step => [{ f: "put", key: "k", value: n }, 10 * n];
const event = (n: number) => ({ revision: 10 * n, key: "k", value: n });
const watch = (from: number | null, id = 1): Step => [{ f: "watch", watch: id, from }, null];
const poll = (...items: unknown[]): Step => [{ f: "poll", watch: 1 }, items];
const three = [put(1), put(2), put(3)];

describe("the checker of watches accepts", () => {
  it.each<[string, Step[]]>([
    ["all changes over several polls", [...three, watch(10), poll(event(1)), poll(), poll(event(2), event(3), { progress: 35 })]],
    ["a watch that lags", [...three, watch(10), poll(event(1), { progress: 19 })]],
    ["a start between revisions", [...three, watch(15), poll(event(2))]],
    ["a watch from now on a server that lags", [...three, watch(null), poll(event(2), event(3))]],
    ["a watch from now without earlier changes", [put(1), watch(null), put(2), poll({ progress: 10 }, event(2))]],
    ["a write of unknown outcome", [[put(1)[0], undefined, "info"], put(2), watch(0), poll(event(1), event(2))]],
    ["a deletion, in Go's form too", [[{ f: "delete", key: "k" }, null], watch(0), poll({ revision: 4, key: "k" })]],
    [
      "Go's zero values",
      [put(1), watch(10), poll({ ...event(1), progress: 0, compacted: 0 }, { revision: 0, key: "", progress: 10 })],
    ],
    ["a watch that is ended by a compaction", [...three, watch(10), poll({ compacted: true })]],
    ["a compaction of a change that it lacks", [...three, watch(10), poll(event(1), { compacted: 12 })]],
    ["a gap after a poll that failed", [...three, watch(10), [poll()[0], undefined, "info"], poll(event(3))]],
  ])("%s", (_name, steps) => {
    expect(checkWatches(historyOf(steps))).toMatchObject({ verdict: "valid", anomalies: [] });
  });
});

describe("the checker of watches rejects", () => {
  it.each<[string, string, Step[]]>([
    ["a change in the middle that is missing", "gap", [...three, watch(10), poll(event(1)), poll(event(3))]],
    ["a resumed watch that lacks its first change", "gap", [...three, watch(20), poll(event(3))]],
    ["a missing deletion", "gap", [[{ f: "delete", key: "k" }, 5], put(1), watch(5), poll(event(1))]],
    ["a watch from now that lacks a later write", "gap", [watch(null), put(1), put(2), poll(event(2))]],
    [
      "a gap that only another watch shows",
      "gap",
      [[put(1)[0], undefined, "info"], put(2), watch(0, 2), [{ f: "poll", watch: 2 }, [event(1)]], watch(0), poll(event(2))],
    ],
    ["two changes that are swapped", "reordered", [...three, watch(10), poll(event(2), event(1))]],
    ["a watch that goes back before its start", "reordered", [...three, watch(null), poll(event(3), event(2))]],
    ["a change that comes again", "duplicated", [...three, watch(10), poll(event(1), event(2)), poll(event(1))]],
    ["a change before the start", "before-start", [...three, watch(20), poll(event(1), event(2))]],
    ["progress before its changes", "early-progress", [...three, watch(10), poll({ progress: 30 }, event(1))]],
    ["progress over a change that never comes", "early-progress", [...three, watch(10), poll(event(1), { progress: 20 })]],
    ["a change that progress has covered", "early-progress", [put(1), watch(null), poll({ progress: 10 }, event(1))]],
    ["a compaction at its start", "needlessly-ended", [...three, watch(20), poll({ compacted: 20 })]],
    ["a compaction of what it has got", "needlessly-ended", [...three, watch(10), poll(event(1), event(2), { compacted: 21 })]],
    ["a value that nobody wrote", "unexpected", [watch(0), poll(event(1))]],
    ["a value before its write", "unexpected", [watch(0), poll(event(1)), put(1)]],
    ["a write that was refused", "unexpected", [[put(1)[0], undefined, "fail"], watch(0), poll(event(1))]],
    [
      "two changes with one revision",
      "diverged",
      [put(1), [put(2)[0], undefined, "info"], watch(0), poll({ ...event(1), value: 2 })],
    ],
    ["a put with two revisions", "applied-twice", [put(1), watch(0), poll(event(1), { ...event(1), revision: 11 })]],
    ["a later write with a lower revision", "revision-decreased", [put(2), put(1)]],
  ])("%s", (_name, anomaly, steps) => {
    expect(anomaliesOf(...steps)).toEqual([anomaly]);
  });

  it("a watch that does not reach the last change before the time is up", () => {
    const last: Step = [{ ...watch(10)[0], until: 20 }, null];
    const steps = [put(1), put(2), last, poll(event(1)), ...Array.from({ length: 30 }, () => poll())];
    expect(checkWatches(historyOf(steps), true).anomalies).toMatchObject([{ name: "stalled" }]);
    expect(checkWatches(historyOf(steps), false).verdict).toBe("valid");
    expect(checkWatches(historyOf([...steps, poll(event(2))]), true).verdict).toBe("valid");
  });

  it("a result of another form, with what it expected", () => {
    expect(() => anomaliesOf(watch(0), poll({ rev: 1 }))).toThrow(
      /expected a poll to return a list of \{ revision, key, value \}/,
    );
    expect(() => anomaliesOf([put(1)[0], "ok"])).toThrow(/expected a put to return its revision, found "ok"/);
  });
});
