/** PromQL's aggregation operators. */

import { type Aggregation, type Element, EvaluationError, type ValueType, type Vector } from "./expression.ts";
import { formatLabels, type Projection, projection, withLabels } from "./labels.ts";
import { formatFloat, greatest, mean, minOf, quantile, sum, variance } from "./numbers.ts";

/** Each reduces the values of a group, or of a range as `<name>_over_time`. */
export const reducers: Readonly<Record<string, (values: readonly number[]) => number>> = {
  sum,
  avg: mean,
  min: minOf,
  max: greatest,
  count: (values) => values.length,
  stdvar: variance,
  stddev: (values) => Math.sqrt(variance(values)),
};

/** What each operator takes before its vector. */
export const aggregationParameters: Readonly<Record<string, readonly ValueType[]>> = {
  ...Object.fromEntries(Object.keys(reducers).map((name) => [name, []])),
  group: [],
  topk: ["scalar"],
  bottomk: ["scalar"],
  quantile: ["scalar"],
  count_values: ["string"],
};

/** Elements with the same projected labels, in the order in which each group first occurs. */
export function groupsOf(vector: Vector, project: Projection): readonly Vector[] {
  return [...Map.groupBy(vector, ({ labels }) => formatLabels(project(labels))).values()];
}

/** NaN comes last in both directions. */
export function sortedByValue(vector: Vector, direction: 1 | -1): Vector {
  const isNumber = ({ value }: Element): number => Number(!Number.isNaN(value));
  return vector.toSorted(
    (a, b) => isNumber(b) - isNumber(a) || direction * (Number(a.value > b.value) - Number(a.value < b.value)),
  );
}

/** @throws EvaluationError */
export function requireLabelName(name: string): void {
  if (name === "" || name.includes("\ufffd")) throw new EvaluationError(`${JSON.stringify(name)} is not a valid label name`);
}

export function aggregate({ op, without, labels }: Aggregation, vector: Vector, parameter: number | string | undefined): Vector {
  if (typeof parameter === "string") {
    requireLabelName(parameter);
    const counted = vector.map((element) => ({
      ...element,
      labels: withLabels(element.labels, { [parameter]: formatFloat(element.value, Number.POSITIVE_INFINITY) }),
    }));
    const grouping = without ? labels : [...labels, parameter];
    return aggregate({ kind: "aggregation", op: "count", without, labels: grouping, args: [] }, counted, undefined);
  }
  const project = without ? projection("all but", ["__name__", ...labels]) : projection("only", labels);
  const groups = groupsOf(vector, project);
  if (op === "topk" || op === "bottomk") {
    if (Number.isNaN(parameter)) throw new EvaluationError(`the parameter of ${op} is NaN`);
    return groups.flatMap((group) => sortedByValue(group, op === "topk" ? -1 : 1).slice(0, Math.max(0, parameter!)));
  }
  return groups.map((group) => {
    const values = group.map(({ value }) => value);
    const value = op === "group" ? 1 : op === "quantile" ? quantile(parameter!, values) : reducers[op]!(values);
    return { labels: project(group[0]!.labels), value, dropsName: group.some(({ dropsName }) => dropsName) };
  });
}
