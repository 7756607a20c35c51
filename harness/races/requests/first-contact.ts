/** A live run sends no change until the app has been seen to use seedquake's database. This gives the app a harmless chance to show that. */

import { isRead } from "../call.ts";
import { harmOf } from "../harm.ts";
import type { Experiment } from "../runner/scripted-runner.ts";
import { type Knowledge, recipeOf, waysOf } from "./bindings.ts";
import { Draft } from "./builder.ts";
import type { Endpoint } from "./openapi.ts";
import { activityOf, type Trials } from "./trials.ts";

const maxReads = 20;

/** Sends reads, and then one request that creates something, until one of them executes an SQL statement or another database command. */
export function* reachDatabase(trials: Trials, endpoints: readonly Endpoint[], knowledge: Knowledge): Experiment<void> {
  const drafts = endpoints
    .filter(({ body }) => typeof body !== "object")
    .flatMap((endpoint) => {
      const [way] = waysOf(endpoint, knowledge);
      if (way === undefined) return [];
      const draft = new Draft();
      return [{ draft, call: draft.send(recipeOf(endpoint, way, knowledge), undefined).call }];
    });
  const reads = drafts.filter(({ call }) => isRead(call)).slice(0, maxReads);
  for (const { draft } of [...reads, ...drafts.filter(({ call }) => harmOf(call) === "create").slice(0, 1)]) {
    const trial = yield* trials.send(draft);
    if (trial.execution.stop !== undefined || activityOf(trial).steps.length > 0) return;
  }
}
