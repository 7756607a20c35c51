/** A campaign stops early only if no operation has ever succeeded in it. */

import { expect, it } from "vitest";
import type { Run } from "../run/run.ts";
import { fruitlessEnd } from "./fruitless.ts";

const run = (ok: number, check?: string): Run =>
  ({ operations: { asked: 20, ok, fail: 0, info: 20 - ok }, violation: check && { check } }) as unknown as Run;
const nothing = run(0, "liveness");
const unjudged: Run = { ...run(0), unknownCode: "not-answered" };

/** At which run the campaign ends. */
const endOf = (...runs: readonly Run[]): number => runs.findIndex(fruitlessEnd()) + 1;

it.each([
  ["ends after three runs without a success", [nothing, nothing, nothing, nothing], 3],
  ["ends after three such runs that have no verdict", [unjudged, unjudged, unjudged, unjudged], 3],
  ["goes on if one of those has responses after the faults", [unjudged, { ...unjudged, settledUs: 10 }, unjudged], 0],
  ["goes on once an operation has succeeded", [nothing, run(1, "liveness"), nothing, nothing, nothing], 0],
  ["goes on if clients are answered when the faults are over", [nothing, nothing, run(0), nothing], 0],
  ["goes on where another check is violated", [run(0, "linearizable"), nothing, nothing, nothing], 0],
])("%s", (_, runs, end) => {
  expect(endOf(...runs)).toBe(end);
});
