/**
 * Adds entries to the text of a JSON file, and leaves everything else as the user wrote it.
 *
 * jsonc-parser would format the lines around a new entry again.
 */

import { isMap, isScalar, type Pair, parseDocument, type YAMLMap } from "yaml";

/** The entries to add, by the name of the object at the top of the file that gets them. */
export type Additions = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** `text`: JSON with an object at the top. Objects that are not there yet are added; entries that are there stay. */
export function withEntries(text: string, additions: Additions): string {
  let changed = text;
  for (const [name, entries] of Object.entries(additions))
    for (const [key, value] of Object.entries(entries)) changed = withEntry(changed, name, key, value);
  return changed;
}

function withEntry(text: string, name: string, key: string, value: string): string {
  const top = parseDocument(text).contents as YAMLMap;
  const newline = text.includes("\r\n") ? "\r\n" : "\n";
  const unit = /^[ \t]+/m.exec(text)?.[0] ?? "  ";
  const inner = pairOf(top, name)?.value;
  if (!isMap(inner)) {
    const lines = ["{", `${unit}${unit}${JSON.stringify(key)}: ${JSON.stringify(value)}`, `${unit}}`];
    return insert(text, top, `${JSON.stringify(name)}: ${lines.join(newline)}`, unit, newline);
  }
  if (pairOf(inner, key) !== undefined) return text;
  return insert(text, inner, `${JSON.stringify(key)}: ${JSON.stringify(value)}`, unit.repeat(2), newline);
}

function pairOf(map: YAMLMap, name: string): Pair | undefined {
  return map.items.find(({ key }) => isScalar(key) && key.value === name);
}

/** Appends an entry to an object, formatted like its last entry. */
function insert(text: string, map: YAMLMap, entry: string, indent: string, newline: string): string {
  const [start, end] = map.range!;
  const last = map.items.at(-1);
  if (last === undefined)
    return `${text.slice(0, start)}{${newline}${indent}${entry}${newline}${indent.slice(0, indent.length / 2)}}${text.slice(end)}`;
  const behind = (last.value as { readonly range: readonly number[] }).range[1]!;
  const isOnOwnLine = /\n\s*$/.test(text.slice(start, (last.key as { readonly range: readonly number[] }).range[0]));
  return `${text.slice(0, behind)},${isOnOwnLine ? `${newline}${indent}` : " "}${entry}${text.slice(behind)}`;
}
