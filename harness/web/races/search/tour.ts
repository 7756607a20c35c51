/** Sends every write operation once after a fresh start, to find out which state can be compared and whether the app can be rewound. */

import { notTested } from "../../../text/notes.ts";
import { isRead } from "../call.ts";
import { checkRewinding } from "../checks/rewinding.ts";
import { placeOf } from "../compare/generated-values.ts";
import { type Experiment, execute } from "../runner/runner.ts";
import { sequenceOf } from "../runner/sequence.ts";
import { notesOnRealProcesses } from "./real-processes.ts";
import type { SearchState } from "./result.ts";

/** Returns notes on what the search cannot see or restore. */
export function* inspectState({ runner, discovery, candidates }: SearchState): Experiment<string[]> {
  const writes = discovery.known.filter(({ template }) => !isRead(template));
  if (writes.length === 0) return [];
  const notes: string[] = [];
  const tour = sequenceOf(candidates.tour());
  const logIn = discovery.trials.newBuilder();
  logIn.logIn(discovery.trials.user);
  const afterStart = yield* execute(tour, { bootSeed: 1, maxCheckpoints: logIn.all.length + 1 });
  if (!runner.can.seeInside) notes.push(...notesOnRealProcesses(afterStart.state));
  const kept = yield* checkRewinding(runner, tour, afterStart, logIn.all.length);
  if (kept !== undefined)
    notes.push(`the app is started again for each try, because ${placeOf(kept)} shows state that is not in its databases`);
  for (const [table, why] of Object.entries(afterStart.stateAfterReads?.omitted ?? {}))
    notes.push(`${table} is not compared: ${why}`);
  if (afterStart.state?.hasDatabase === false && writes.length === discovery.known.length)
    notes.push(notTested("the app has no database and no read shows its state, so only the statuses of writes are judged"));
  return notes;
}
