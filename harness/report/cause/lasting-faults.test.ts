import { expect, it } from "vitest";
import type { TracedRun } from "../../run/run.ts";
import { withLastingFaults } from "./lasting-faults.ts";

it.each([
  ["gone", "liveness", 9, 'n2 is silent. The heal left only "gone: n1" still in effect.'],
  ["gone", "invariant", 9, 'n2 is silent. The heal left only "gone: n1" still in effect.'],
  ["gone", "invariant", 4, "n2 is silent"],
  ["gone", "linearizable", 9, "n2 is silent"],
  ["kill", "liveness", 9, "n2 is silent"],
])("after %s and a heal at 5 µs, words a violation of the family %s at %i µs", (fault, family, atUs, expected) => {
  const trace = [
    { kind: "fault", phase: "begin", fault, what: `${fault}: n1` },
    { kind: "heal", atUs: 5 },
  ];
  expect(withLastingFaults({ trace, violation: { family, atUs } } as unknown as TracedRun, "n2 is silent")).toBe(expected);
});
