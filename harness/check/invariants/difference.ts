/** Says where the values of two members differ. */

import { splitValue } from "./shapes.ts";
import { entriesOf, longest, type Sighting, textOf } from "./sightings.ts";

/** How many equal characters are shown before the first difference. */
const beforeDifference = 40;

/** `name`: the value as the invariant names it. `field` is the path of the innermost entry that differs, such as "view.n2.status". */
export function describeDifference(name: string, usual: Sighting, odd: Sighting): { sentence: string; field: string } {
  const own = splitValue(name).field;
  const { keys, values } = firstDifference(usual.data[own], odd.data[own]);
  const field = [name, ...keys].join(".");
  const [usualText, oddText] = aroundDifference(textOf(values[0]), textOf(values[1]));
  // Only the time at which the whole value last changed is known.
  const has = ({ node, atMs }: Sighting, value: unknown, text: string): string =>
    value === undefined ? `${node} has none` : `${node} has ${text}${keys.length === 0 ? ` (since ${Math.round(atMs)} ms)` : ""}`;
  const both = `${has(odd, values[1], oddText)}, but ${has(usual, values[0], usualText)}`;
  return { sentence: `${field} still differs at the end, although all faults have ended: ${both}.`, field };
}

/** Descends through objects and maps, but not lists, in which one missing item moves all later ones. */
function firstDifference(one: unknown, other: unknown): { keys: readonly string[]; values: readonly [unknown, unknown] } {
  const [ours, theirs] = [childrenOf(one), childrenOf(other)];
  const key =
    ours && theirs && [...ours.keys(), ...theirs.keys()].find((name) => textOf(ours.get(name)) !== textOf(theirs.get(name)));
  if (key === undefined) return { keys: [], values: [one, other] };
  const { keys, values } = firstDifference(ours!.get(key), theirs!.get(key));
  return { keys: [key, ...keys], values };
}

function childrenOf(value: unknown): ReadonlyMap<string, unknown> | undefined {
  if (typeof value !== "object" || value === null || Array.isArray(value) || value instanceof Set) return undefined;
  return new Map(entriesOf(value));
}

/** Shortens two texts to the part around their first difference. */
function aroundDifference(one: string, other: string): readonly [string, string] {
  let at = 0;
  while (at < one.length && one[at] === other[at]) at++;
  const from = Math.max(one.length, other.length) <= longest ? 0 : Math.max(0, at - beforeDifference);
  const shown = (text: string): string =>
    `${from > 0 ? "..." : ""}${text.slice(from, from + longest)}${text.length > from + longest ? "..." : ""}`;
  return [shown(one), shown(other)];
}
