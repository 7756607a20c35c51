/** Finds out whether restoring an app's databases is enough to restore its state. */

import { type Difference, GeneratedValues, mayBeGenerated, placeOf, rawDifferences } from "../compare/generated-values.ts";
import { areEqualBy, timeOf } from "../compare/rules.ts";
import type { ComparedScalar } from "../compare/values.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import type { Execution, RequestSequence } from "../runner/sequence.ts";

/** Whether a difference may come from state in memory. Times, tokens and other ids that are texts do not show any. */
function maySignifyState(difference: Difference): boolean {
  const { found, expected } = difference as { readonly found: ComparedScalar; readonly expected: ComparedScalar };
  if (!mayBeGenerated(difference)) return true;
  if (timeOf(found) !== undefined && timeOf(expected) !== undefined) return false;
  if (typeof found === "number" || /^[\d.]+$/.test(String(found))) return true;
  return /\s/.test(String(found)) && !areEqualBy({ kind: "stamped" }, found, expected, undefined);
}

/**
 * Executes the sequence after a start, and again after a rewind. What differs between the two, and not between two starts, lives in memory
 * or in a file: the runner then stops rewinding, and that difference is returned. `afterStart`: the first of these, if it has been made.
 * `logInLength`: how many requests at its beginning log in. The rest is then repeated in the same session too, as a search does.
 */
export function* checkRewinding(
  runner: AppRunner,
  sequence: RequestSequence,
  afterStart?: Execution,
  logInLength = 0,
): Experiment<Difference | undefined> {
  const first = afterStart ?? (yield* execute(sequence, { bootSeed: 1 }));
  if (first.state?.hasDatabase === false) runner.rewinds = false;
  if (!runner.rewinds || first.stop !== undefined) return undefined;
  const options = { repeatsSetUp: true, maxCheckpoints: logInLength + 1 } as const;
  const repeats = [yield* execute(sequence, options)];
  if (logInLength > 0) repeats.push(yield* execute(sequence, { ...options, keeps: logInLength }));
  const evidence = new GeneratedValues();
  const suspects = (): Difference[] =>
    repeats.flatMap((again) => rawDifferences(first, again, true, evidence)).filter(maySignifyState);
  if (suspects().length === 0) return undefined;
  const second = yield* execute(sequence, { bootSeed: 2 });
  evidence.learnNames(first, second);
  const random = new Set(rawDifferences(first, second, true, evidence).map(placeOf));
  const kept = suspects().find((one) => !random.has(placeOf(one)));
  if (kept !== undefined) runner.rewinds = false;
  return kept;
}
