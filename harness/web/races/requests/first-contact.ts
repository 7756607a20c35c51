/** Sends harmless requests until the app uses seedquake's database. Before that, a live run sends nothing that could change existing data. */

import { harmOf } from "../../../hosts/common/api-client/harm.ts";
import { isRead } from "../call.ts";
import type { Experiment } from "../runner/runner.ts";
import { bindingChoicesOf, type Knowledge, templateOf } from "./bindings.ts";
import { SequenceBuilder } from "./builder.ts";
import type { Endpoint } from "./openapi.ts";
import { activityOf, type Trials } from "./trials.ts";

const maxReads = 20;

/** Sends reads, and then one request that creates something, until one of them executes an SQL statement or another database command. */
export function* reachDatabase(trials: Trials, endpoints: readonly Endpoint[], knowledge: Knowledge): Experiment<void> {
  const requests = endpoints
    .filter(({ body }) => typeof body !== "object")
    .flatMap((endpoint) => {
      const [bindings] = bindingChoicesOf(endpoint, knowledge);
      if (bindings === undefined) return [];
      const builder = new SequenceBuilder();
      return [{ builder, call: builder.send(templateOf(endpoint, bindings, knowledge), undefined).call }];
    });
  const reads = requests.filter(({ call }) => isRead(call)).slice(0, maxReads);
  for (const { builder } of [...reads, ...requests.filter(({ call }) => harmOf(call) === "create").slice(0, 1)]) {
    const trial = yield* trials.send(builder);
    if (trial.execution.stop !== undefined || activityOf(trial).steps.length > 0) return;
  }
}
