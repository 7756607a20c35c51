/** Decides whether `formatData` prints two values alike, without formatting the parts that they share or that follow a difference. */

import { formatData, isRecord, visible } from "./data.ts";

/** How two texts compare. If one is a prefix of the other, the text that follows them decides. */
type Comparison = "same" | "different" | "prefix";

/** The same as `formatData(a) === formatData(b)`. */
export function hasSameText(a: unknown, b: unknown): boolean {
  return compare(a, b) === "same";
}

function compare(a: unknown, b: unknown): Comparison {
  if (a === b) return "same";
  const byParts =
    Array.isArray(a) && Array.isArray(b) ? compareLists(a, b) : isRecord(a) && isRecord(b) ? compareFields(a, b) : "prefix";
  return byParts === "prefix" ? compareTexts(formatData(a), formatData(b)) : byParts;
}

function compareLists(a: readonly unknown[], b: readonly unknown[]): Comparison {
  for (let i = 0; i < a.length && i < b.length; i++) {
    // A hole is printed as an empty text.
    const found = i in a && i in b ? compare(a[i], b[i]) : "prefix";
    if (found !== "same") return found;
  }
  return compareLengths(a.length, b.length);
}

function compareFields(a: Readonly<Record<string, unknown>>, b: Readonly<Record<string, unknown>>): Comparison {
  const [names, others] = [namesOf(a), namesOf(b)];
  for (let i = 0; i < names.length && i < others.length; i++) {
    const [name, other] = [names[i]!, others[i]!];
    const ofNames = name === other ? "same" : compareTexts(`${visible(name)}: `, `${visible(other)}: `);
    const found = ofNames === "same" ? compare(a[name], b[other]) : ofNames;
    if (found !== "same") return found;
  }
  return compareLengths(names.length, others.length);
}

const namesOf = (value: Readonly<Record<string, unknown>>): string[] =>
  Object.keys(value).filter((name) => value[name] !== undefined);

/** After equal items, the shorter one goes on with a bracket, and the longer one with a comma unless it is at its first item. */
function compareLengths(a: number, b: number): Comparison {
  if (a === b) return "same";
  return a === 0 || b === 0 ? "prefix" : "different";
}

function compareTexts(a: string, b: string): Comparison {
  if (a === b) return "same";
  return a.startsWith(b) || b.startsWith(a) ? "prefix" : "different";
}
