/** When an alert must fire, may fire and must not, on histories with one operation a second. */

import { describe, expect, it } from "vitest";
import type { FaultPeriod } from "../../check/checkers/recording.ts";
import { judgeDemand } from "./demands.ts";
import type { Attempt } from "./harm.ts";
import type { Demand } from "./settings.ts";

const minute = 60_000;
const errors: Demand = {
  when: { share: 0.05, forMs: 2 * minute, countsErrors: true },
  text: "errors above 5% for 2m",
  firesWithinMs: 5 * minute,
  clearsWithinMs: 10 * minute,
};

/** From minute 10 on, every `nth` operation goes wrong for so many minutes. */
function traffic(minutes: number, nth = 1, wrong: Partial<Attempt> = { error: "refused" }): readonly Attempt[] {
  return Array.from({ length: 3_600 }, (_, second) => {
    const isBad = second >= 600 && second < 600 + 60 * minutes && second % nth === 0;
    return { atMs: second * 1_000, tookMs: 5, error: undefined, ...(isBad && wrong) };
  });
}

interface Setting {
  readonly demand?: Demand;
  readonly lookbackMs?: number;
  readonly faults?: readonly FaultPeriod[];
  readonly untilMs?: number;
}

/** `firings` are in minutes. */
function violations(
  attempts: readonly Attempt[],
  firings: readonly (readonly [number, number])[],
  setting: Setting = {},
): string[] {
  const { demand = errors, lookbackMs = minute, faults = [], untilMs = 60 * minute } = setting;
  const timeline = {
    firings: firings.map(([from, to]) => ({ fromMs: from * minute, toMs: to * minute })),
    lookbackMs,
    keepFiringForMs: 0,
    warmUpEndMs: lookbackMs,
    canDetectFromMs: 0,
    untestedFirings: [],
  };
  return judgeDemand(demand, timeline, { attempts, faults, untilMs, scrapeMs: 15_000 }).breaches.map(({ code }) =>
    code.replace("alert-", ""),
  );
}

describe("an outage of ten minutes", () => {
  const outage = traffic(10);
  it.each([
    ["fires in time and clears", [[13, 21]], []],
    ["never fires", [], ["missed"]],
    ["fires after six minutes", [[16, 21]], ["late"]],
    [
      "clears in the middle and fires again",
      [
        [13, 15],
        [18, 21],
      ],
      ["flapping"],
    ],
    ["fires to the end of the run", [[13, Infinity]], ["never-cleared"]],
    [
      "fires again long afterwards",
      [
        [13, 21],
        [45, 47],
      ],
      ["false"],
    ],
  ] as const)("an alert that %s", (_, firings, expected) => expect(violations(outage, firings)).toEqual(expected));

  it("demands nothing if the run ends before the deadline", () => {
    expect(violations(outage.slice(0, 870), [], { untilMs: 14.5 * minute })).toEqual([]);
  });
});

describe("between half and twice the condition, either outcome is right", () => {
  it.each([
    ["1.1 minutes of outage", traffic(1.1)],
    ["3.9 minutes of outage", traffic(3.9)],
    ["3.3 % of errors", traffic(10, 30)],
    ["8.3 % of errors", traffic(10, 12)],
  ])("%s", (_, attempts) => {
    expect([violations(attempts, []), violations(attempts, [[12.5, 14]])]).toEqual([[], []]);
  });

  it("but not beyond", () => {
    expect(violations(traffic(4.1), [])).toEqual(["missed"]);
    expect(violations(traffic(10, 9), [])).toEqual(["missed"]);
    expect(violations(traffic(10, 100), [[12.5, 14]])).toEqual(["false"]);
    expect(violations(traffic(0.2), [[10.3, 11.3]])).toEqual(["false"]);
  });

  it("a rule over five minutes may fire for half a minute of outage, if it has waited", () => {
    expect(violations(traffic(0.5), [[12.3, 15.3]], { lookbackMs: 5 * minute })).toEqual([]);
    expect(violations(traffic(0.5), [[10.3, 15.3]], { lookbackMs: 5 * minute })).toEqual(["false"]);
  });
});

it("judges latency by how long operations took, whether or not they failed", () => {
  const demand = { ...errors, when: { share: 0.05, forMs: 2 * minute, countsErrors: false, slowerThanMs: 500 } };
  expect(violations(traffic(10, 1, { tookMs: 1_100 }), [], { demand })).toEqual(["missed"]);
  expect(violations(traffic(10, 1, { tookMs: 900 }), [], { demand })).toEqual([]);
  expect(violations(traffic(10), [[13, 20]], { demand })).toEqual(["false"]);
});

it("takes the crashes of a loop as one fault, and another fault as none", () => {
  const demand = { ...errors, when: { faults: ["loop"], forMs: 4 * minute } };
  const loop = (name: string, everyMinutes: number): FaultPeriod[] =>
    Array.from({ length: 10 }, (_, i) => {
      const fromMs = (10 + i * everyMinutes) * minute;
      return { id: `${name}.${i + 1}`, fault: "kill", what: "", hadEffect: true, fromMs, toMs: fromMs + 5_000 };
    });
  expect(violations(traffic(0), [], { demand, faults: loop("loop", 1) })).toEqual(["missed"]);
  expect(violations(traffic(0), [], { demand, faults: loop("loop", 4) })).toEqual([]);
  expect(violations(traffic(0), [[13, 20]], { demand, faults: loop("other", 1) })).toEqual(["false"]);
});
