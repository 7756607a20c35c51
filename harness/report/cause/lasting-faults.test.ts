import { expect, it } from "vitest";
import type { TracedRun } from "../../run/run.ts";
import { withLastingFaults } from "./lasting-faults.ts";

const runWith = (fault: string) =>
  ({ trace: [{ kind: "fault", phase: "begin", fault, what: `${fault}: n1` }] }) as unknown as TracedRun;

it.each([
  [
    "x still differs at the end, although all faults have ended: 1, 2.",
    'x still differs at the end, with only "gone: n1" still in effect: 1, 2.',
  ],
  ["n2 failed for 20s after everything had healed", 'n2 failed for 20s after the heal (with only "gone: n1" still in effect)'],
  ["20s after the faults have ended, it", '20s after the heal (with only "gone: n1" still in effect), it'],
])("corrects this only if a server is gone: %s", (sentence, corrected) => {
  expect(withLastingFaults(runWith("gone"), sentence)).toBe(corrected);
  expect(withLastingFaults(runWith("kill"), sentence)).toBe(sentence);
});
