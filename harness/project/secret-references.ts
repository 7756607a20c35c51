/**
 * Keeps the credentials among a scenario's settings out of its counterexamples. A counterexample has a reference in place of each such value,
 * and takes the value from the same key of that scenario when it is read:
 *
 *     env: { DB_PASSWORD: "{{secret:./scenarios/orders.yaml#two-nodes}}" }
 *
 * The part after the "#" is the case. `connect` and the requests beside it have references too: see servers/saved-passwords.ts.
 */

import { readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { isNode, isPair, isScalar, isSeq, parseDocument, visit } from "yaml";
import { variants } from "../scenario/cases.ts";
import { readYaml } from "../scenario/text/yaml.ts";
import type { Mask } from "../text/secrets.ts";
import type { Scenario } from "../worlds/scenario.ts";
import { canonical, placesOf } from "./places.ts";
import { UserModuleError } from "./user-bundle.ts";

/** The keys that lead to a value. */
type Place = readonly string[];

/** A scenario file from the working directory, and one of its cases. */
interface Source {
  readonly file: string;
  readonly case?: string | undefined;
}

const settingKeys = ["env", "args", "old", "workload", "compose"];
const reference = /^\{\{secret:(\.{0,2}\/.+?)(?:#([\w.%-]+))?\}\}$/s;

export function casesIn(path: string): ReturnType<typeof variants> {
  const yaml = readYaml(readFileSync(path, "utf8"));
  return variants(Object("data" in yaml ? yaml.data : {}), () => {});
}

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;

export const findSource = (file: string, path: string): string | undefined => placesOf(file, path).find(isFile);

/** Returns the text or number that a scenario has at this place. Without a case, all cases that have one must agree. */
export function findLeaf(source: Source, place: Place): string | number | undefined {
  const cases = casesIn(source.file);
  const named = cases.filter(({ name }) => name !== undefined && name === source.case);
  const leafAt = (data: unknown, keys: Place): unknown => keys.reduce((inner, key) => Object(inner)[key], data);
  // The old version has the settings of the new one, unless it changes them.
  const leaves = (named.length > 0 ? named : cases).map(
    ({ data }) => leafAt(data, place) ?? (place[0] === "old" ? leafAt(data, place.slice(1)) : undefined),
  );
  const [leaf, other] = new Set(leaves.filter((one) => typeof one === "string" || typeof one === "number"));
  return other === undefined ? leaf : undefined;
}

/** Replaces the values of settings for which `change` returns another. All other text stays, and so do the numbers of the lines. */
function replaceSettings(text: string, change: (value: string, place: Place, line: number) => unknown): string {
  const edits: (readonly [start: number, end: number, text: string])[] = [];
  visit(parseDocument(text), {
    Scalar(key, node, ancestors) {
      const place = ancestors.flatMap((ancestor, i) => {
        if (isPair(ancestor)) return isScalar(ancestor.key) ? String(ancestor.key.value) : "";
        const child = ancestors[i + 1] ?? node;
        return isSeq(ancestor) && isNode(child) ? String(ancestor.items.indexOf(child)) : [];
      });
      if (key === "key" || !settingKeys.includes(place[0]!) || place[1] === "connect") return;
      const [start, end] = node.range!;
      const changed = change(String(node.value), place, text.slice(0, start).split("\n").length);
      if (changed !== undefined) edits.push([start, end, JSON.stringify(changed)]);
    },
    Pair: (_, { key }, ancestors) =>
      ancestors.length === 2 && isScalar(key) && !settingKeys.includes(String(key.value)) ? visit.SKIP : undefined,
  });
  return edits.reduceRight((edited, [start, end, value]) => edited.slice(0, start) + value + edited.slice(end), text);
}

/** The scenario that has the value at this place itself. A counterexample only refers to one. */
function originOf(source: Source, place: Place): Source | undefined {
  const leaf = isFile(source.file) ? findLeaf(source, place) : undefined;
  if (leaf === undefined) return undefined;
  const [, path, own] = reference.exec(String(leaf)) ?? [];
  if (path === undefined) return source;
  const file = findSource(source.file, path);
  return file === undefined ? undefined : { file, case: own };
}

/**
 * Puts references in place of the settings that `mask` would change. `text`: what `writeExplicit` has written for this scenario.
 * `pathOf`: see `writeExplicit`.
 */
export function withReferences(text: string, scenario: Scenario, mask: Mask, pathOf = (path: string): string => path): string {
  if (mask(text) === text) return text;
  // An explicit scenario has forgotten its case, which matters if the cases have different values.
  const cases = isFile(scenario.file) ? casesIn(scenario.file).map(({ name }) => ({ file: scenario.file, case: name })) : [];
  return replaceSettings(text, (value, place) => {
    if (mask(value) === value) return undefined;
    const origins = [scenario, ...cases].flatMap((source) => originOf(source, place) ?? []);
    // Another value, such as a path or the name of a variable, has been translated, and is no literal secret of the scenario.
    const origin = origins.find((one) => String(findLeaf(one, place)) === value);
    if (origin === undefined) return undefined;
    return `{{secret:${pathOf(canonical(resolve(origin.file)))}${origin.case === undefined ? "" : `#${origin.case}`}}}`;
  });
}

/** The text of the scenario `file` with the values to which it refers. @throws UserModuleError if one of them no longer exists */
export function withReferredValues(text: string, file: string): string {
  if (!text.includes("{{secret:")) return text;
  return replaceSettings(text, (value, place, line) => {
    const [, path, own] = reference.exec(value) ?? [];
    if (path === undefined) return undefined;
    const source = findSource(file, path);
    const leaf = source && findLeaf({ file: source, case: own }, place);
    if (leaf !== undefined && !reference.test(String(leaf))) return leaf;
    const problem = source === undefined ? "there is no such file" : "that file has no such key, or several values for it";
    throw new UserModuleError(
      `${file}:${line}: ${place.join(".")} is taken from ${path}, and ${problem}; write the value in place of ${value}`,
      "unknown-name",
    );
  });
}
