/**
 * A request may run between two commits of a job, but the job must not then undo what the request has stored, as when it marks a canceled
 * export as done. Such an ordering explains nothing.
 */

import type { RequestStep as Statement } from "../../../check/checkers/instruments.ts";
import { isSuccess } from "../call.ts";
import type { Comparer } from "../compare/comparer.ts";
import { type Difference, placeOf } from "../compare/generated-values.ts";
import type { Experiment } from "../runner/runner.ts";
import { type Execution, responseTo } from "../runner/sequence.ts";
import { isRequest, type RequestOrRestart } from "./observed.ts";

interface Ordering {
  readonly order: readonly RequestOrRestart[];
  readonly serial: Execution;
}

/** Times and generated ids differ between executions. */
const withoutValues = (text: string): string => text.replace(/[\w-]*\d[\w-]*/g, "");

/** Whether the statement sets this column, or this key in Redis. */
function assigns(step: Statement, { source, field }: Pick<Difference, "source" | "field">): boolean {
  if (!step.writes.includes(source)) return false;
  return step.kind === "command" || step.assigns?.includes(field.split(".")[0]!) === true;
}

/**
 * Whether a job that `paused` interrupts leaves a value as if the request had never set it, although the value stays in every
 * uninterrupted ordering in which the request succeeds. `others`: the orderings tried so far.
 */
export function* overwritesRequest(
  paused: Ordering,
  others: readonly Ordering[],
  comparer: Comparer,
  executionOf: (order: readonly RequestOrRestart[]) => Experiment<Execution>,
): Experiment<boolean> {
  const [job, request] = paused.order.slice(-2).filter(isRequest);
  if (job?.call.job === undefined || job.pausesAfter === undefined || request === undefined || request.call.job !== undefined)
    return false;
  const writesIn = (execution: Execution): readonly Statement[] => {
    const steps = execution.activities.get(request.id)?.steps.filter(({ matchesNoRow }) => matchesNoRow !== true) ?? [];
    return isSuccess(responseTo(execution, request.id)) && steps.some(({ commits }) => commits) ? steps : [];
  };
  const uninterrupted = others
    .filter(({ order }) => order.filter(isRequest).every((one) => one.pausesAfter === undefined && one.isSkipped !== true))
    .map(({ serial }) => serial)
    .filter((serial) => writesIn(serial).length > 0);
  if (uninterrupted.length === 0 || writesIn(paused.serial).length === 0) return false;

  const { pausesAfter, ...whole } = job;
  const later = paused.serial.activities.get(job.id)?.steps.slice(pausesAfter) ?? [];
  const alone = yield* executionOf([...paused.order.slice(0, -2), whole]);
  const effectsIn = (execution: Execution): Difference[] => comparer.differences(execution, alone, new Map(), false);
  const remaining = effectsIn(paused.serial);
  const [first, ...rest] = uninterrupted.map((serial) =>
    effectsIn(serial).filter(
      (one) =>
        // An ORM that saves a whole row also sets the columns that are still empty.
        one.kind === "value" &&
        Boolean(one.found) &&
        writesIn(serial).some(
          (step) =>
            assigns(step, one) && writesIn(paused.serial).some(({ text }) => withoutValues(text) === withoutValues(step.text)),
        ),
    ),
  );
  return first!.some(
    (effect) =>
      later.some((step) => assigns(step, effect)) &&
      rest.every((effects) => effects.some((one) => placeOf(one) === placeOf(effect))) &&
      !remaining.some((one) => placeOf(one) === placeOf(effect) || (one.source === effect.source && one.kind === "length")),
  );
}
