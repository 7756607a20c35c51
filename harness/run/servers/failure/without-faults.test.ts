import { expect, it } from "vitest";
import { scenario } from "../../../report/testing/sample.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import type { Prepared } from "../../prepared.ts";
import type { TracedRun } from "../../run.ts";
import { servers } from "../kind.ts";
import { withPatternsWithoutFaults } from "./without-faults.ts";

const kill = { kind: "fault", fault: "kill" };
const log = (message: string) => ({ kind: "log", message });

/** The patterns that a failure with this trace gets, and the faults of each run that was made for them. */
function compare(trace: readonly object[], stop?: object): [readonly number[] | undefined, string[][]] {
  const runs: string[][] = [];
  const run = (_setup: unknown, { faults }: Plan): object => {
    runs.push(faults.map(({ fault }) => fault));
    return { activity: { logPatterns: [7] }, stop };
  };
  const prepared = {
    scenario,
    world: { repeats: true, policy: { describes: "never" }, run },
    workload: {},
    kind: servers,
  };
  const failure = { seed: 1, story: "servers", violation: {}, trace, plan: { faults: [{ fault: "bias" }, { fault: "kill" }] } };
  return [
    withPatternsWithoutFaults(prepared as unknown as Prepared, failure as unknown as TracedRun).patternsWithoutFaults,
    runs,
  ];
}

it("runs the plan once without its faults", () => {
  expect(compare([kill, log("[WRN] no peer")])).toEqual([[7], [["bias"]]]);
});

it("makes no run unless a warning follows a fault", () => {
  expect(compare([log("[WRN] no peer"), kill, log("[INF] up")])).toEqual([undefined, []]);
  expect(compare([{ kind: "fault", fault: "bias" }, log("[WRN] no peer")])).toEqual([undefined, []]);
});

it("does not compare with a run that has ended early", () => {
  expect(compare([kill, log("[WRN] no peer")], { check: "contract" })[0]).toBeUndefined();
});
