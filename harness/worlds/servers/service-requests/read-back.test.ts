import { describe, expect, it } from "vitest";
import type { RecordedOperation } from "../../../check/checkers/recording.ts";
import { findLostValues } from "../../../workloads/servers/back-ends/read-values.ts";
import { readBack } from "./read-back.ts";

const second = 1_000_000;

describe.each([true, false])("with readsEachValue: %s", (readsEachValue) => {
  /** Job i + 1 is done after `doneAt[i]` seconds. Returns the result, and the losses that the history shows. */
  function play(doneAt: number[], { overdue = [] as number[], failsAt = (_s: number): boolean => false } = {}) {
    const jobs = doneAt.map((_, i) => i + 1);
    const history: object[] = jobs.map((job) => ({ id: `w${job}`, input: { f: "submit", job }, outcome: "ok", returned: 0 }));
    let nowUs = 0;
    const read = (input: { f: string; job?: unknown }) => {
      nowUs += second / 10;
      const done = jobs.filter((job) => doneAt[job - 1]! * second <= nowUs && (input.job ?? job) === job);
      const output = failsAt(nowUs / second) ? undefined : done;
      history.push({ id: "r", input, output, outcome: output ? "ok" : "info", invoked: nowUs });
      return output;
    };
    const wait = (us: number) => {
      nowUs += us;
      return true;
    };
    const result = readBack(
      { nowUs: () => nowUs, read, wait },
      { jobs, readsEachValue, patienceUs: 60 * second, overdue: new Set(overdue) },
    );
    return { ...result, seconds: nowUs / second, lost: findLostValues(history as RecordedOperation[])?.lost };
  }

  it("waits as long as a backlog shrinks", () => {
    expect(play([1, 50, 100, 150, 200])).toMatchObject({ missing: [], unread: [], lost: [] });
  });

  it("calls a value lost only at the deadline", () => {
    const result = play([0, Infinity, 59]);
    expect(result).toMatchObject({ missing: [2], lost: ["w2"] });
    expect(result.seconds).toBeGreaterThan(119);
  });

  it("does not wait again for an earlier loss", () => {
    const result = play([Infinity, 0], { overdue: [1] });
    expect(result).toMatchObject({ missing: [1], lost: ["w1"] });
    expect(result.seconds).toBeLessThan(1);
  });

  it("takes reads that fail for no loss", () => {
    expect(play([0, 10], { failsAt: (s) => s > 5 })).toMatchObject({ missing: [], unread: [2], lost: [] });
  });
});
