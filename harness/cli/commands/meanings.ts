/** The meanings of a name that is a check, a key anywhere in a scenario or a suite, or a rule of a baseline, for `explain`. */

import { z } from "zod";
import { baselineRules } from "../../campaign/baseline/rules.ts";
import { starts } from "../../hosts/machine/restart-invariant.ts";
import { limits } from "../../run/metrics/figures.ts";
import { type Catalogue, jsonSchema } from "../../scenario/index.ts";
import { suiteSchema } from "../../scenario/suite.ts";
import { checksOfWorkload, generalChecks } from "../check-demands.ts";

/** One meaning of a name. */
export interface Meaning {
  /** Such as "a check" or "a key". */
  readonly kind: string;
  /** The workloads that offer the check, or the paths under which the key stands. Empty for a general check or a top-level key. */
  readonly places: readonly string[];
  readonly text: string;
}

interface Entry extends Omit<Meaning, "places"> {
  readonly name: string;
  readonly place?: string | undefined;
}

/** The part of JSON Schema in which keys are declared. */
interface Schema {
  readonly description?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly additionalProperties?: Schema | boolean;
  readonly anyOf?: readonly Schema[];
}

/** The meanings of every name. Places in which a name means the same are merged. */
export function meaningsByName(catalogue: Catalogue): ReadonlyMap<string, readonly Meaning[]> {
  const entries: Entry[] = [
    ...checksOf(catalogue),
    ...keysOf(jsonSchema(catalogue), []),
    ...keysOf(z.toJSONSchema(suiteSchema, { io: "input" }) as Schema, []),
    ...baselineRules.map(({ name, status, when }) => ({
      name,
      kind: `a rule of baselines, with the result ${status}`,
      text: when,
    })),
  ];
  return new Map([...Map.groupBy(entries, ({ name }) => name)].map(([name, ofName]) => [name, merge(ofName)]));
}

function merge(entries: readonly Entry[]): Meaning[] {
  return [...Map.groupBy(entries, ({ text }) => text)].map(([text, same]) => ({
    kind: same[0]!.kind,
    places: same.some(({ place }) => place === undefined) ? [] : [...new Set(same.map(({ place }) => place!))],
    text,
  }));
}

function checksOf({ workloads }: Catalogue): Entry[] {
  const general = [...generalChecks, limits, { name: starts.name, demands: starts.states }];
  return [
    ...general.map(({ name, demands }) => ({ name, kind: "a check", text: demands })),
    ...workloads.flatMap((workload) =>
      checksOfWorkload(workload).map(({ name, demands }) => ({ name, kind: "a check", place: workload.name, text: demands })),
    ),
  ];
}

/** These repeat the other keys of a scenario. */
const repeatingKeys = ["cases", "matrix"];

function keysOf(schema: Schema, path: readonly string[]): Entry[] {
  // An item of `faults` is named by its first key, and the item's description says what that fault does.
  const fault = path.join() === "faults" ? schema.required?.[0] : undefined;
  const own = Object.entries(schema.properties ?? {}).flatMap(([name, value]): Entry[] => {
    const parent = fault === undefined || fault === name ? path : [...path, fault];
    const text = name === fault ? schema.description : value.description;
    const place = parent.length === 0 ? undefined : parent.join(".");
    return [
      ...(text === undefined ? [] : [{ name, kind: "a key", place, text }]),
      ...(path.length === 0 && repeatingKeys.includes(name) ? [] : keysOf(value, [...parent, name])),
    ];
  });
  const inner = [schema.items, schema.additionalProperties, ...(schema.anyOf ?? [])].filter((one) => typeof one === "object");
  return [...own, ...inner.flatMap((one) => keysOf(one, path))];
}
