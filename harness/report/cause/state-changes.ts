/** What each event changed in the state of its node, and which earlier event had set what it changed. */

import { places } from "../../run/failure/diff.ts";
import type { NodeState, TraceRecord } from "../../sim/model/trace.ts";
import { cut, formatData, visible } from "../words/text.ts";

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
    const all = first && before !== undefined ? [...before.keys()].filter((field) => !Object.hasOwn(changed, field)) : gone;
    const found: StateChange[] = [];
    const note = (field: string, after: unknown): void => {
      const was = before?.get(field);
      if (before !== undefined && formatData(was?.value) !== formatData(after))
        found.push({ node, field, before: was?.value, after, n, setAt: was?.setAt ?? 0, lost: first });
    };
    for (const [field, value] of Object.entries(changed)) {
      note(field, value);
      now.set(field, { value, setAt: n });
    }
    for (const field of all) {
      note(field, undefined);
      now.set(field, { value: undefined, setAt: n });
    }
    nodes.set(node, now);
    if (first && before !== undefined) {
      const survivors = kept(node);
      const only = found.filter(
        ({ field, before: was }) => Object.hasOwn(survivors, field) && formatData(survivors[field]) === formatData(was),
      );
      if (only.length > 0) found.splice(0, found.length, ...only);
    }
    if (found.length > 0) changes.set(n, [...(changes.get(n) ?? []), ...found]);
  }
  return changes;
}

/** Counters and contents change all the time; a role, a holder or a switch says more about why a node does what it does. */
export function isSignificant({ before, after }: StateChange): boolean {
  return [before, after].some((some) => typeof some === "string" || typeof some === "boolean");
}

/** The events that had last set each telling field of a node by then. */
export function lastChangesOf(
  changes: ReadonlyMap<number, readonly StateChange[]>,
  node: string,
  until: number,
): readonly number[] {
  const last = new Map<string, number>();
  for (const [n, all] of changes)
    if (n <= until) for (const change of all) if (change.node === node && isSignificant(change)) last.set(change.field, n);
  return [...new Set(last.values())];
}

const longestValue = 44;
/** The maximum number of differences shown for a large value. */
const maxPlaces = 2;

/** "votedFor n2 -> null" */
export function describeChange({ field, before, after }: StateChange): string {
  const [was, is] = [formatValue(before), formatValue(after)];
  if (was.length + is.length <= longestValue || !isObject(before) || !isObject(after))
    return `${visible(field)} ${describePair(was, is)}`;
  const inner = places({ value: before } as unknown as TraceRecord, { value: after } as unknown as TraceRecord);
  return inner
    .slice(0, maxPlaces)
    .map(
      ({ path, left, right }) =>
        `${visible(path.replace(/^value/, field).replace(/\.$/, '[""]'))} ${describePair(formatValue(left), formatValue(right))}`,
    )
    .join(", ");
}

function isObject(some: unknown): boolean {
  return typeof some === "object" && some !== null;
}

function formatValue(some: unknown): string {
  return some === undefined ? "none" : formatData(some);
}

/**
 * Formats a change. For comma-separated texts it shows only the parts that differ: "high watermark 1 -> high watermark
 * 2".
 */
function describePair(was: string, is: string): string {
  const [before, after] = [partsOf(was), partsOf(is)];
  const others = before.flatMap((_, i) => (before[i] === after[i] ? [] : [i]));
  const partly = before.length > 1 && before.length === after.length && others.length < before.length;
  const part = (text: string, parts: readonly string[]): string =>
    cut(partly ? others.map((i) => parts[i]).join(", ") : text, longestValue);
  return `${part(was, before)} -> ${part(is, after)}`;
}

/** The parts of a text with commas. Lists and maps are compared place by place, not here. */
function partsOf(text: string): readonly string[] {
  return /^".*"$/.test(text) ? text.slice(1, -1).split(", ") : [text];
}
