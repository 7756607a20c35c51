/** Finds out whether a history could have been invalid at all. One that could not is no evidence of a correct system. */

import type { Observation } from "../observations/observation.ts";
import { shapes } from "./formats/shape.ts";
import type { History } from "./history.ts";
import { models } from "./models/registry.ts";

/** `vocabulary`: the included model whose operations these are. Nothing is known of those of another model. */
export function missingEvidence(operations: History, vocabulary: string): Observation | undefined {
  const shape = shapes.get(vocabulary);
  const isEvidence = ({ input, output, outcome }: History[number]): boolean =>
    outcome === "ok" && shape?.get(Object(input).f)?.saysNothing?.(output) !== true;
  if (!operations.some(isEvidence))
    return {
      code: "no-checkable-response",
      text: "no result says anything about the object, so none could have been wrong. Record reads too",
    };
  if (shape === undefined) return undefined;
  const isWrite = ({ input }: History[number]): boolean =>
    shape.get(Object(input).f)?.takes !== "anything" && models[vocabulary]!.readOnly?.(input) !== true;
  const hasNoValue = ({ input }: History[number]): boolean => Object(input).value === null;
  if (!operations.some(hasNoValue) || operations.some((one) => isWrite(one) && !hasNoValue(one)) || !operations.some(isWrite))
    return undefined;
  return {
    code: "writes-without-values",
    text: "no write has a value, so the results cannot tell the writes apart. Record the values in a field named `value`, or name their field with --columns value=NAME",
  };
}
