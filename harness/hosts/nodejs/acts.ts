/**
 * Mutation testing of Node.js programs. One call of a program causes many effects in the simulator, or none yet. So mutations apply to the
 * program's own acts: a write, a sync, a message, a response or a timer, each known by the line that caused it.
 */

import { type Act, actOfOperator, type Mutation, matchesAct } from "../../sim/mutation/mutation.ts";
import type { MutationSeen } from "../../sim/mutation/mutator.ts";
import type { MutationSiteCollector } from "../../sim/mutation/survey.ts";
import type { AppProcess } from "./app-process.ts";
import { afterRun } from "./leftovers.ts";
import { keepLines, lineNow } from "./places.ts";

/** The delay between reporting a late write or sync as done and applying it. */
const lateMs = 50;

let watcher:
  | { readonly survey: MutationSiteCollector | undefined; readonly mutation: Mutation | undefined; executed: number }
  | undefined;

/**
 * Records the acts of the coming run, or applies a mutation to them. Returns a getter for how often the mutation
 * applied.
 */
export function watchActs(survey: MutationSiteCollector | undefined, mutation: Mutation | undefined): () => MutationSeen {
  const own = { survey, mutation, executed: 0 };
  if (survey !== undefined || mutation !== undefined) {
    watcher = own;
    keepLines();
    afterRun(() => {
      watcher = undefined;
    });
  }
  return () => ({ executed: own.executed, mattered: own.executed, tested: 0 });
}

/**
 * Whether the caller must skip this act because of the mutation. A mutation that delays the act calls `later` to
 * perform it. `name`: the type of a message, where that is known.
 */
export function isMutated(proc: AppProcess, word: Act["word"], later?: () => void, name = ""): boolean {
  if (watcher === undefined || proc.dead || proc.host.isClient) return false;
  // Saved mutations name a line of a dependency by its last folder.
  const line = (lineNow() ?? proc.origin)?.replace(/^node_modules\/(?:.*\/)?([^/]+\/[^/]+)$/, "$1");
  if (line === undefined) return false;
  const { survey, mutation } = watcher;
  const act = { word, name };
  survey?.note({ ...act, path: [line], precedesSend: later !== undefined });
  if (mutation === undefined || actOfOperator[mutation.operator] !== word || !matchesAct(mutation, act, () => [line]))
    return false;
  watcher.executed++;
  const isLate = later !== undefined && mutation.operator.startsWith("late-");
  proc.host.log(`mutation: this ${word} ${isLate ? `takes effect ${lateMs} ms late` : "is left out"}`);
  if (isLate) proc.after(lateMs, later);
  return true;
}
