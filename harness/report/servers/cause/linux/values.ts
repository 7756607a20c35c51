/** Keeps a story from showing values whose origin the reader cannot know: long lists are abridged, and the writes of other values are added. */

import { evidenceOf } from "../../../../run/evidence.ts";
import type { RecordedOperation, TracedRun } from "../../../../run/run.ts";
import { orElse } from "../../../../text/or-else.ts";
import { count, visible } from "../../../words/text.ts";

/** A list up to this length is shown whole. */
export const maxListed = 6;

const isScalar = (value: unknown): boolean => typeof value === "number" || typeof value === "string";

function parsedList(text: string): unknown[] {
  return orElse(() => JSON.parse(text), []);
}

/**
 * Returns what rewrites the long lists in a text as "[20 other values, 42, 3 other values]". They keep the values that the finding is about, and
 * those that nobody has written. A finding that compares whole lists keeps them.
 */
export function listAbridger(run: TracedRun): (text: string) => string {
  const { operations, values } = evidenceOf(run.violation!, run);
  const isAboutValues = run.violation!.check === "liveness" || (values.length > 0 && values.every(isScalar));
  if (!isAboutValues) return (text) => text;
  const written = new Set(run.history.map(({ input }) => input["value"] as unknown));
  const kept = new Set([...values, ...operations.map(({ input }) => input["value"])]);
  const abridge = (text: string): string => {
    const list = parsedList(text);
    if (list.length <= maxListed) return text;
    const parts: string[] = [];
    let omitted = 0;
    for (const [i, value] of list.entries()) {
      const isKept = kept.has(value) || !written.has(value);
      if (!isKept) omitted++;
      if (omitted > 0 && (isKept || i === list.length - 1)) parts.push(count(omitted, "other value"));
      if (!isKept) continue;
      parts.push(visible(JSON.stringify(value)));
      omitted = 0;
    }
    if (omitted === list.length) return `[${count(omitted, "value")}]`;
    return parts.length === list.length ? text : `[${parts.join(", ")}]`;
  };
  return (text) => text.replace(/\[[^[\]{}]+\]/g, abridge);
}

/** The operations that have written the values which these have returned, unless a value has several writers or is in a long list. */
export function writersOf({ history }: TracedRun, readers: readonly RecordedOperation[]): RecordedOperation[] {
  const placeOf = (key: unknown, value: unknown): string => JSON.stringify([key, value]);
  const writes = history.filter(({ input }) => isScalar(input["value"]));
  const byPlace = Map.groupBy(writes, ({ input }) => placeOf(input["key"], input["value"]));
  const writers = readers.flatMap(({ input, output, returnedAtUs }) => {
    const values = [output].flat();
    if (values.length > maxListed) return [];
    return values.filter(isScalar).flatMap((value) => {
      const same = byPlace.get(placeOf(input["key"], value)) ?? [];
      return same.length === 1 && same[0]!.invokedAtUs <= returnedAtUs ? same : [];
    });
  });
  return [...new Set(writers)];
}
