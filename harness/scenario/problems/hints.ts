/** Hints for keys that are valid elsewhere in a scenario: they show where the key belongs. */

import { z } from "zod";
import type { Catalogue } from "../catalogue.ts";
import { envelope, scenarioSchema } from "../schema.ts";
import { ownPath } from "../user-files.ts";
import { momentWords } from "../words.ts";
import type { Hint } from "./match-schema.ts";

/** Keys that belong to another kind of file. */
export const otherFileKeys: ReadonlyMap<string, string> = new Map([
  ["suite", "this file is a suite, which lists scenarios but is not one; only `seedquake run` and `seedquake list` can read it"],
]);

/** The end of the sentence about a misplaced key. */
export function keyLocations(catalogue: Catalogue): Hint {
  let home: ReadonlyMap<string, string> | undefined;
  return (key) => {
    // The map is only built when a file has an error.
    home ??= whereKeysBelong(catalogue);
    const where = home.get(key);
    if (where === undefined && ownPath.test(key))
      return "the file does not export what is needed here: export a workload as `workload`, a fault as `fault`";
    return where && `it belongs to ${where}`;
  };
}

function whereKeysBelong(catalogue: Catalogue): ReadonlyMap<string, string> {
  const top = scenarioSchema(catalogue).shape;
  const home = new Map<string, string>();
  // When a key is valid in several places, the most common one comes first.
  const add = (keys: readonly string[], where: string): void => {
    for (const key of keys) if (!home.has(key)) home.set(key, where);
  };
  add(Object.keys(top), "the top level of the scenario, without indentation");
  for (const key of ["network", "clients", "require", "expect", "limits"] as const) add(keysWithin(top[key]), `"${key}"`);
  add(["constant", "exponential", "heavy-tail"], '"network", as its "latency"');
  add(
    catalogue.workloads.map(({ name }) => name),
    '"workload"',
  );
  for (const { name, schema } of catalogue.workloads) add(keysWithin(schema), `"workload", as a setting of ${name}`);
  add(
    catalogue.faults.map(({ word }) => word),
    '"faults", as an item of that list',
  );
  add(Object.keys(envelope), '"faults", in an item of that list');
  add([...Object.keys(momentWords), "by", "nth"], '"when", "before" or "after", in a fault');
  for (const { roles, options } of catalogue.protocols) {
    add(
      roles.map(({ name }) => name),
      '"nodes"',
    );
    add(Object.keys(options ?? {}), '"options"');
  }
  return home;
}

/** The keys of the maps that a value may be. */
function keysWithin(schema: z.core.$ZodType): readonly string[] {
  if (schema instanceof z.ZodObject) return Object.keys(schema.shape);
  if (schema instanceof z.ZodUnion) return schema.options.flatMap(keysWithin);
  return schema instanceof z.ZodOptional ? keysWithin(schema.unwrap()) : [];
}
