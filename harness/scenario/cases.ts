/** Cases and matrices: several scenarios in one file. Each is the file with some keys changed. */

import { didYouMean } from "../text/suggest.ts";
import { caseKeys, fileKeys } from "./keys.ts";
import { describeValue, type Path, type Report } from "./problems/problems.ts";
import { isMarkedExplicit } from "./stored/format.ts";
import { whenWords } from "./words.ts";

type Keys = Readonly<Record<string, unknown>>;

/** One scenario of a file, as plain data without `cases` and `matrix`. */
export interface Variant {
  /** Absent in a file that is one scenario. */
  readonly name?: string;
  /** Names that the case had before. */
  readonly aliases?: readonly string[];
  readonly data: Keys;
  /** Translates a path in `data` to the path of the same value in the file. */
  origin(path: Path): Path;
}

/** Maps that a case changes key by key. Every other value is replaced as a whole. */
const laidKeyByKey: readonly string[] = [
  "options",
  "env",
  "nodes",
  "clients",
  "network",
  "require",
  "limits",
  "observe",
  "alerts",
];

/** Each combination is a campaign of its own. */
const maxVariants = 200;

export const caseName = /^[A-Za-z0-9][\w-]*$/;
const caseNameExpected = "expected a name made of letters, digits and dashes";

/** A file's data, with the original paths of the values that a case or a matrix put there. */
interface Layer {
  readonly data: Keys;
  readonly origins: readonly (readonly [Path, Path])[];
}

/** Changes to a file: the new fields, and the path at which the file writes them. */
interface Choice {
  readonly name: string;
  readonly aliases?: readonly string[];
  readonly fields: Keys;
  readonly at: Path;
  /** How many keys of `fields` lead to the value at `at`: none for a case, one for a matrix key, two for an option. */
  readonly level: 0 | 1 | 2;
}

/** The scenarios of a file, in the order of its cases, each in the order of the matrix. Names are unique. */
export function variants(data: Keys, report: Report): readonly Variant[] {
  const { cases, matrix, ...rest } = data;
  const base: Layer = { data: rest, origins: [] };
  if (cases === undefined && matrix === undefined) return [variant(base)];
  if (isMarkedExplicit(rest)) {
    const key = cases === undefined ? "matrix" : "cases";
    report([key], "explicit", `an explicit scenario is a single run and cannot have "${key}"; remove the key`, "key");
    return [variant(base)];
  }
  const axes = [
    ...(cases === undefined ? [] : [casesOf(cases, report)]),
    ...(matrix === undefined ? [] : axesOf(matrix, report)),
  ];
  if (axes.length === 0 || axes.some((axis) => axis.length === 0)) return [variant(base)];
  const size = axes.reduce((product, axis) => product * axis.length, 1);
  if (size > maxVariants) {
    report(
      [matrix === undefined ? "cases" : "matrix"],
      "cases",
      `this makes ${size} scenarios; at most ${maxVariants} are allowed`,
      "key",
    );
    return [variant(base)];
  }
  const [first, ...others] = axes;
  const combinations = others.reduce<readonly (readonly Choice[])[]>(
    (before, axis) => before.flatMap((chosen) => axis.map((choice) => [...chosen, choice])),
    first!.map((choice) => [choice]),
  );
  const taken = new Set<string>();
  return combinations.map((chosen) => {
    const name = chosen.map((choice) => choice.name).join(".");
    if (taken.has(name))
      report(chosen.at(-1)!.at, "named-twice", `two scenarios in this file would be named "${name}"; rename one of them`);
    taken.add(name);
    const aliases = (chosen[0]!.aliases ?? []).map((alias) => [alias, ...chosen.slice(1).map((choice) => choice.name)].join("."));
    // Where both change a key, the case wins over the matrix.
    const inOrder = cases === undefined ? chosen : [...chosen.slice(1), chosen[0]!];
    return variant(
      inOrder.reduce((layer, choice) => applyOverrides(layer, choice, report), base),
      name,
      aliases,
    );
  });
}

function variant({ data, origins }: Layer, name?: string, aliases: readonly string[] = []): Variant {
  const origin = (path: Path): Path => {
    const fits = origins.filter(([from]) => isWithin(path, from));
    const longest = Math.max(-1, ...fits.map(([from]) => from.length));
    const to = fits.findLast(([from]) => from.length === longest)?.[1];
    return to === undefined ? path : [...to, ...path.slice(longest)];
  };
  return name === undefined ? { data, origin } : { name, data, origin, ...(aliases.length === 0 ? {} : { aliases }) };
}

function isWithin(path: Path, outer: Path): boolean {
  return outer.length <= path.length && outer.every((step, i) => step === path[i]);
}

function isMap(value: unknown): value is Keys {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function isNames(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.length > 0 && value.every((item) => typeof item === "string");
}

function casesOf(cases: unknown, report: Report): readonly Choice[] {
  if (!isMap(cases)) {
    report(["cases"], "cases", `expected a map of cases such as { right: { expect: valid } }, found ${describeValue(cases)}`);
    return [];
  }
  if (Object.keys(cases).length === 0) report(["cases"], "cases", "expected at least one case, found an empty map");
  return Object.entries(cases).flatMap(([name, fields]): Choice[] => {
    const at = ["cases", name];
    if (!caseName.test(name)) report(at, "cases", `${caseNameExpected}, found "${name}"`, "key");
    if (isMap(fields)) {
      const { aliases, ...changes } = fields;
      const choice: Choice = { name, fields: changes, at, level: 0 };
      if (aliases === undefined) return [choice];
      if (isNames(aliases)) return [{ ...choice, aliases }];
      report(
        [...at, "aliases"],
        "wrong-value",
        `expected a list of old names such as [old-name], found ${describeValue(aliases)}`,
      );
      return [choice];
    }
    report(at, "cases", `expected the keys that this case changes, such as { expect: valid }, found ${describeValue(fields)}`);
    return [];
  });
}

/** The choices for each key of the matrix. */
function axesOf(matrix: unknown, report: Report): readonly (readonly Choice[])[] {
  if (!isMap(matrix)) {
    report(
      ["matrix"],
      "cases",
      `expected a map of keys with their values, such as { nodes: [3, 5], network: [lan, wan] }, found ${describeValue(matrix)}`,
    );
    return [[]];
  }
  if (Object.keys(matrix).length === 0)
    report(["matrix"], "cases", "expected at least one key with its values, found an empty map");
  return Object.entries(matrix).flatMap(([key, values]) => {
    const at = ["matrix", key];
    if (!(caseKeys as readonly string[]).includes(key)) {
      report(at, "cases", `a matrix cannot vary this key; ${didYouMean(key, caseKeys)}`, "key");
      return [];
    }
    if (key !== "options") return [axisOf(key, values, at, 1, (value) => ({ [key]: value }), report)];
    if (!isMap(values)) {
      report(
        at,
        "cases",
        `expected a map of options with their values, such as { batching: [true, false] }, found ${describeValue(values)}`,
      );
      return [[]];
    }
    const one = (option: string) => (value: unknown) => ({ options: { [option]: value } });
    return Object.entries(values).map(([option, list]) => axisOf(option, list, [...at, option], 2, one(option), report));
  });
}

function axisOf(
  key: string,
  values: unknown,
  at: Path,
  level: 1 | 2,
  fields: (value: unknown) => Keys,
  report: Report,
): readonly Choice[] {
  if (isMap(values) && Object.keys(values).length > 0) {
    return Object.entries(values).map(([name, value]): Choice => {
      if (!caseName.test(name)) report([...at, name], "cases", `${caseNameExpected}, found "${name}"`, "key");
      return { name, fields: fields(value), at: [...at, name], level };
    });
  }
  if (!Array.isArray(values) || values.length === 0) {
    report(at, "cases", `expected a list of values such as [3, 5], or a map of named values, found ${describeValue(values)}`);
    return [];
  }
  return values.flatMap((value: unknown, i): Choice[] => {
    if (typeof value === "object") {
      report(
        [...at, i],
        "cases",
        `expected a word or a number, found ${describeValue(value)}; write a map that names each value, such as { small: ..., large: ... }`,
      );
      return [];
    }
    return [{ name: nameOf(key, String(value), typeof value === "string"), fields: fields(value), at: [...at, i], level }];
  });
}

/** The name of a matrix value: "lan" stays as it is; 3, true and 300ms get their key in front: "nodes-3". */
function nameOf(key: string, value: string, text: boolean): string {
  return text && /^[A-Za-z][\w-]*$/.test(value) ? value : `${key}-${value.replace(/[^\w.%-]+/g, "-")}`;
}

function applyOverrides(base: Layer, { fields, at, level }: Choice, report: Report): Layer {
  return Object.entries(fields).reduce((layer, [key, value]) => {
    const path = level === 0 ? [...at, key] : at;
    const old = layer.data[key];
    if (fileKeys.includes(key)) {
      report(path, "cases", `a case cannot change "${key}"; write a separate scenario file for that`, "key");
      return layer;
    }
    if (key === "faults" && isMap(value)) return overrideFaults(layer, value, path, report);
    if (laidKeyByKey.includes(key) && isMap(old ?? {}) && isMap(value)) return mergeKeys(layer, [key], value, path, level === 2);
    if (key === "workload" && isMap(old) && isMap(value)) {
      const [name] = Object.keys(value);
      const [settings, more] = [old[name!], value[name!]];
      if (Object.keys(value).length === 1 && isMap(settings) && isMap(more))
        return mergeKeys(layer, [key, name!], more, [...path, name!]);
    }
    return replaceValue(layer, [key], value, path);
  }, base);
}

/** `alone`: there is only one field, and `at` is the path of its value. */
function mergeKeys(layer: Layer, path: Path, fields: Keys, at: Path, alone = false): Layer {
  return Object.entries(fields).reduce(
    (now, [key, value]) => replaceValue(now, [...path, key], value, alone ? at : [...at, key]),
    layer,
  );
}

function replaceValue({ data, origins }: Layer, path: Path, value: unknown, from: Path): Layer {
  return { data: put(data, path, value) as Keys, origins: [...origins.filter(([old]) => !isWithin(old, path)), [path, from]] };
}

/** Returns a copy of the data that has the value at this path. */
export function put(data: unknown, [step, ...rest]: Path, value: unknown): unknown {
  if (step === undefined) return value;
  if (Array.isArray(data)) return data.map((item: unknown, i) => (i === step ? put(item, rest, value) : item));
  const map = (data ?? {}) as Keys;
  return { ...map, [step]: put(map[step], rest, value) };
}

/** A case changes faults by their names. A new time replaces the old one, whichever word it was written with. */
function overrideFaults(base: Layer, changes: Keys, at: Path, report: Report): Layer {
  const items: readonly unknown[] = Array.isArray(base.data["faults"]) ? base.data["faults"] : [];
  const names = items.flatMap((item) => (isMap(item) && typeof item["name"] === "string" ? [item["name"]] : []));
  return Object.entries(changes).reduce((layer, [name, fields]) => {
    const i = items.findIndex((item) => isMap(item) && item["name"] === name);
    if (i < 0) {
      const meant = names.length === 0 ? 'add a "name" to the fault that you want to change' : didYouMean(name, names);
      report([...at, name], "unknown-name", `no fault in this file is named "${name}"; ${meant}`, "key");
      return layer;
    }
    if (!isMap(fields)) {
      report(
        [...at, name],
        "cases",
        `expected the keys of the fault that change, such as { for: 2s }, found ${describeValue(fields)}`,
      );
      return layer;
    }
    const old = (layer.data["faults"] as readonly Keys[])[i]!;
    const timed = whenWords.some((word) => Object.hasOwn(fields, word));
    const kept = Object.fromEntries(
      Object.entries(old).filter(([key]) => !timed || !(whenWords as readonly string[]).includes(key)),
    );
    const without = put(layer.data, ["faults", i], kept) as Keys;
    return mergeKeys({ data: without, origins: layer.origins }, ["faults", i], fields, [...at, name]);
  }, base);
}
