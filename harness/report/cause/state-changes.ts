/** What each event changed in the state of its node, and which earlier event had set what it changed. */

import { places } from "../../run/failure/diff.ts";
import type { InspectFailed, NodeState, TraceRecord } from "../../sim/model/trace.ts";
import { hasSameText } from "../../text/same-text.ts";
import { cut, fields, formatData, valuesOf, visible } from "../words/text.ts";

export interface StateChange {
  readonly node: string;
  readonly field: string;
  /** Undefined: the field was not there. */
  readonly before: unknown;
  readonly after: unknown;
  /** The event whose handler changed it, and the one that had set the value before. */
  readonly n: number;
  readonly setAt: number;
  /** The node restarted: the value was in memory, or its write did not survive. */
  readonly lost: boolean;
}

/**
 * The changes of each event, by its number in the trace. A node's first state is not a change. `right`: the states of
 * the same run with the correct code. State that a restart loses there too is volatile by design, and is omitted if
 * other state was lost.
 */
export function stateChanges(
  states: readonly NodeState[],
  right: readonly NodeState[] = [],
): ReadonlyMap<number, readonly StateChange[]> {
  const restarts = new Map<string, number>();
  const kept = (node: string): Readonly<Record<string, unknown>> => {
    const nth = (restarts.get(node) ?? 0) + 1;
    restarts.set(node, nth);
    return right.filter((state) => state.node === node && state.first)[nth]?.changed ?? {};
  };
  const nodes = new Map<string, Map<string, { readonly value: unknown; readonly setAt: number }>>();
  const changes = new Map<number, StateChange[]>();
  for (const { n, node, first, changed, gone = [] } of states) {
    const before = nodes.get(node);
    const now: typeof before = new Map(first ? [] : before);
    const isRestart = first && before !== undefined;
    const removedFields = isRestart ? [...before.keys()].filter((field) => !Object.hasOwn(changed, field)) : gone;
    const found: StateChange[] = [];
    const note = (field: string, after: unknown): void => {
      const was = before?.get(field);
      if (before !== undefined && !hasSameText(was?.value, after))
        found.push({ node, field, before: was?.value, after, n, setAt: was?.setAt ?? 0, lost: first });
    };
    for (const [field, value] of Object.entries(changed)) {
      note(field, value);
      now.set(field, { value, setAt: n });
    }
    for (const field of removedFields) {
      note(field, undefined);
      now.set(field, { value: undefined, setAt: n });
    }
    nodes.set(node, now);
    if (isRestart) {
      const survivors = kept(node);
      const only = found.filter(
        ({ field, before: was }) => Object.hasOwn(survivors, field) && hasSameText(survivors[field], was),
      );
      if (only.length > 0) found.splice(0, found.length, ...only);
    }
    if (found.length > 0) changes.set(n, [...(changes.get(n) ?? []), ...found]);
  }
  return changes;
}

const inspectFailed: InspectFailed = "inspect() failed";

/** Says why a story shows no changes of a node, if its `inspect()` threw. */
export function missingStateSentence(states: readonly NodeState[]): string | undefined {
  const failed = states.find(({ changed }) => Object.hasOwn(changed, inspectFailed));
  if (failed === undefined) return undefined;
  return `The state of ${failed.node} is missing from the story, because its inspect() threw: ${visible(String(failed.changed[inspectFailed]))}`;
}

/** Counters and contents change all the time; a role, a holder or a switch says more about why a node does what it does. */
export function isSignificant({ before, after }: StateChange): boolean {
  return [before, after].some((some) => typeof some === "string" || typeof some === "boolean");
}

const maxDepth = 3;

/** Splits the change of an object into those of its fields, such as "progress.n3.paused". */
export function splitChange(change: StateChange, depth = 1): StateChange[] {
  const { field, before, after } = change;
  if (depth === maxDepth || !isRecord(before) || !isRecord(after)) return [change];
  return Object.keys({ ...before, ...after })
    .filter((key) => !hasSameText(before[key], after[key]))
    .flatMap((key) => splitChange({ ...change, field: `${field}.${key}`, before: before[key], after: after[key] }, depth + 1));
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return isObject(value) && !Array.isArray(value);
}

const longestValue = 44;
/** The maximum number of differences shown for a large value. */
const maxPlaces = 2;

/** Whether the change is one of an object or a list, and too long to be shown whole. */
export function isBulky({ before, after }: Pick<StateChange, "before" | "after">): boolean {
  return (isObject(before) || isObject(after)) && formatValue(before).length + formatValue(after).length > longestValue;
}

/** "votedFor n2 -> null". Of a large object, the fields with `named` values are shown first. */
export function describeChange(change: StateChange, named: ReadonlySet<string> = new Set()): string {
  const { field, before, after } = change;
  const describe = (path: string, was: unknown, is: unknown): string => {
    const isAbridged = (isObject(was) || isObject(is)) && !(isObject(was) && isObject(is));
    const [one, other] = [was, is].map((value) => (isAbridged ? abridge(value, longestValue, named) : formatValue(value)));
    return `${visible(path.replace(/\.(?=\.|$)/g, '[""]'))} ${isAbridged ? `${one} -> ${other}` : describePair(one!, other!)}`;
  };
  if (!isBulky(change) || !isObject(before) || !isObject(after)) return describe(field, before, after);
  return places({ value: before } as unknown as TraceRecord, { value: after } as unknown as TraceRecord)
    .slice(0, maxPlaces)
    .map(({ path, left, right }) => describe(`${field}${path.slice("value".length)}`, left, right))
    .join(", ");
}

/** A value in about `width` characters. An object keeps whole fields, and a list its last items, since half of one says nothing. */
function abridge(value: unknown, width: number, named: ReadonlySet<string>): string {
  const whole = formatValue(value);
  if (whole.length <= width || !isObject(value)) return cut(whole, Math.max(width, longestValue));
  const isList = Array.isArray(value);
  const parts = fields(value).map(([key, inner]) => ({
    label: isList ? "" : `${visible(key)}: `,
    inner,
    names: [...valuesOf([inner])].filter((one) => named.has(one)).length,
  }));
  const texts = new Map<object, string>();
  let room = width;
  for (const part of (isList ? parts.toReversed() : parts).toSorted((a, b) => b.names - a.names)) {
    const { label, inner } = part;
    const text = `${label}${texts.size === 0 ? abridge(inner, room - label.length, named) : formatValue(inner)}`;
    if (texts.size > 0 && text.length > room) continue;
    texts.set(part, text);
    room -= text.length + 2;
  }
  const shown = [...parts.flatMap((part) => texts.get(part) ?? []), ...(texts.size < parts.length ? ["..."] : [])].join(", ");
  return isList ? `[${shown}]` : `{${shown}}`;
}

function isObject(some: unknown): some is object {
  return typeof some === "object" && some !== null;
}

function formatValue(some: unknown): string {
  return some === undefined ? "none" : formatData(some);
}

/** "1 -> 2". Of long values, and of texts with commas, only the parts that differ are shown. */
function describePair(was: string, is: string): string {
  const [before, after] = [partsOf(was), partsOf(is)];
  const others = before.flatMap((_, i) => (before[i] === after[i] ? [] : [i]));
  const isPartial = before.length > 1 && before.length === after.length && others.length < before.length;
  const [one, other] = isPartial ? [before, after].map((parts) => others.map((i) => parts[i]).join(", ")) : [was, is];
  return shortenPair(one!, other!, longestValue).join(" -> ");
}

/** How many equal characters are kept before and after a difference. */
const context = 12;
const longestDifference = 100;

/** Shortens two texts to about `width` by leaving out their common beginning and end, so that neither is cut where it differs. */
export function shortenPair(one: string, other: string, width: number): [string, string] {
  const shortest = Math.min(one.length, other.length);
  if (Math.max(one.length, other.length) <= width) return [one, other];
  let [head, tail] = [0, 0];
  while (head < shortest && one[head] === other[head]) head++;
  while (head + tail < shortest && one.at(-1 - tail) === other.at(-1 - tail)) tail++;
  const start = head < width / 2 ? 0 : Math.max(head - 2 * context, one.lastIndexOf(" ", head - context) + 1);
  const shorten = (text: string): string => {
    // If they have nothing in common, the beginning shows that.
    const needed = head + tail === 0 ? 0 : text.length - tail + context - start;
    return `${start === 0 ? "" : "~"}${cut(text.slice(start), Math.max(width, Math.min(needed, longestDifference)))}`;
  };
  return [shorten(one), shorten(other)];
}

/** The parts of a text with commas. Lists and maps are compared place by place, not here. */
function partsOf(text: string): readonly string[] {
  return /^".*"$/.test(text) ? text.slice(1, -1).split(", ") : [text];
}
