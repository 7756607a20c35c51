/** A live run sends no change until the app has been seen to use seedquake's database. This gives the app a harmless chance to show that. */

import { isRead } from "../call.ts";
import { harmOf } from "../harm.ts";
import type { Experiment } from "../runner/runner.ts";
import { bindingChoicesOf, type Knowledge, templateOf } from "./bindings.ts";
import { SequenceBuilder } from "./builder.ts";
import type { Endpoint } from "./openapi.ts";
import { activityOf, type Trials } from "./trials.ts";

const maxReads = 20;

/** Sends reads, and then one request that creates something, until one of them executes an SQL statement or another database command. */
export function* reachDatabase(trials: Trials, endpoints: readonly Endpoint[], knowledge: Knowledge): Experiment<void> {
  const drafts = endpoints
    .filter(({ body }) => typeof body !== "object")
    .flatMap((endpoint) => {
      const [bindings] = bindingChoicesOf(endpoint, knowledge);
      if (bindings === undefined) return [];
      const builder = new SequenceBuilder();
      return [{ builder, call: builder.send(templateOf(endpoint, bindings, knowledge), undefined).call }];
    });
  const reads = drafts.filter(({ call }) => isRead(call)).slice(0, maxReads);
  for (const { builder } of [...reads, ...drafts.filter(({ call }) => harmOf(call) === "create").slice(0, 1)]) {
    const trial = yield* trials.send(builder);
    if (trial.execution.stop !== undefined || activityOf(trial).steps.length > 0) return;
  }
}
