/** The kinds of test that a scenario turns on with the setting `also`. They are off by default, so that existing scenarios keep their verdicts. */

import type { Capabilities } from "../../check/checkers/instruments.ts";

/** Each kind, with the words by which a summary names it. */
export const testKinds = {
  background: "jobs, timers and other background work",
  retries: "requests that a client retries",
  deadlocks: "deadlocks and exhausted pools",
  "start-up": "replicas that start together",
  inputs: "every allowed value, and refused requests that write",
  reads: "reads that overlap",
} as const;

export type TestKind = keyof typeof testKinds;

export const testKindNames = Object.keys(testKinds) as [TestKind, ...TestKind[]];

/** Three kinds need only statements. The others must see an app's timers, its outgoing calls or its start. */
export const isPossible = ({ seeInside }: Capabilities, kind: TestKind): boolean =>
  seeInside || kind === "deadlocks" || kind === "inputs" || kind === "reads";

/** Whether the settings turn this kind of test on. */
export function isEnabled({ also }: { readonly also?: readonly TestKind[] | undefined }, kind: TestKind): boolean {
  return also?.includes(kind) === true;
}
