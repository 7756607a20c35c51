/**
 * Chooses the changes of state that a step shows.
 *
 * ## The problem
 *
 * One handler may change a role, a counter, and the table in which it collects responses. A trace does not show which fields later handlers
 * read, so the choice rests on what the run shows of each field: whether it has a value that the violation names, and how long its contents last.
 *
 * ## Terms
 *
 * - A change is *named* if the violation names a part of its path, or a value that it adds or removes.
 * - *Scratch* is a table or a field of objects that handlers remove again, such as the pending calls. Its contents are copies of messages,
 *   which the steps show anyway. So it is left out, unless an invariant names it by more than a number or a server, which match by chance.
 * - A *bulky* change is one of an object that does not fit on the line. Unless it is named, it is shown only for want of anything else.
 */

import type { TracedRun } from "../../run/run.ts";
import type { NodeState } from "../../sim/model/trace.ts";
import { isRecord } from "../../text/data.ts";
import { valuesOf, visible } from "../words/text.ts";
import { mentionedValues } from "./relevance.ts";
import { describeChange, isBulky, isSignificant, type StateChange, splitChange } from "./state-changes.ts";

const maxChanges = 3;
/** How deep tables are looked for. */
const maxDepth = 3;
/** A table is scratch if it has been emptied, and at least this share of its entries was removed. Stored data mostly stays. */
const minRemovedShare = 2 / 3;

export interface ChosenChanges {
  /** "votedFor n2 -> null", the most telling first. */
  readonly shown: readonly string[];
  /** The names of the top-level fields, if none of their changes is shown because all are scratch. */
  readonly omitted: readonly string[];
  /** How many changes are left out as scratch or as bulky. */
  readonly hiddenCount: number;
}

/** `said`: the words of the step's facts, whose values need no repetition. */
export type ChooseChanges = (changes: readonly StateChange[], said?: ReadonlySet<string>) => ChosenChanges;

export function changeChooserOf(run: TracedRun): ChooseChanges {
  const mentioned = mentionedValues(run);
  const scratch = scratchIn(run.states);
  const nodes = new Set(run.states.map(({ node }) => node));
  const clients = new Set(run.history.map(({ client }) => client));
  const namesIn = ({ field, before, after }: StateChange): string[] => {
    const [old, now] = [valuesOf([before]), valuesOf([after])];
    const changed = [...old, ...now].filter((value) => old.has(value) !== now.has(value));
    return [...field.split("."), ...changed].filter((value) => mentioned.has(value));
  };
  const isScratch = (change: StateChange): boolean => scratch.some((path) => `${change.field}.`.startsWith(`${path}.`));
  // Every pending request has the name of its client, whereas the holder of a lock has little else.
  const isTelling = (name: string, change: StateChange): boolean =>
    clients.has(name) ? !isBulky(change) : !nodes.has(name) && Number.isNaN(Number(name));
  const isKept = (change: StateChange): boolean =>
    !isScratch(change) || (run.violation?.family === "invariant" && namesIn(change).some((name) => isTelling(name, change)));
  const weightOf = (change: StateChange): number => {
    if (!isKept(change)) return -1;
    const isNamed = change.field.split(".").some((part) => mentioned.has(part));
    return Number(isNamed) + (isSignificant(change) ? 2 : typeof change.after === "number" ? 0 : 1);
  };

  return (changes, said = new Set()) => {
    const news = changes
      .flatMap((change) => splitChange(change))
      .filter(({ after, lost }) => lost || typeof after === "object" || !said.has(String(after)));
    // To lose work in progress in a crash may be the bug.
    const kept = news.filter((change) => change.lost || isKept(change));
    const telling = kept.filter((change) => change.lost || !isBulky(change) || namesIn(change).length > 0);
    const shown = (telling.length > 0 || said.size > 0 ? telling : kept)
      .toSorted((a, b) => weightOf(b) - weightOf(a))
      .slice(0, maxChanges - Math.min(1, said.size))
      .map((change) => describeChange(change, mentioned));
    const omitted = kept.length > 0 ? [] : [...new Set(news.map(({ field }) => visible(field.split(".")[0]!)))];
    return { shown, omitted, hiddenCount: news.length - telling.length };
  };
}

interface Turnover {
  added: number;
  removed: number;
  wasEmptied: boolean;
}

/** The paths of the scratch of any node. */
function scratchIn(states: readonly NodeState[]): string[] {
  const tables = new Map<string, Turnover>();
  const count = (path: string, before: number, after: number, isRestart: boolean): void => {
    if (before === after) return;
    const table = tables.get(path) ?? tables.set(path, { added: 0, removed: 0, wasEmptied: false }).get(path)!;
    table[after > before ? "added" : "removed"] += Math.abs(after - before);
    table.wasEmptied ||= after === 0 && !isRestart;
  };
  const compare = (path: string, before: unknown, after: unknown, isRestart: boolean, depth: number): void => {
    // Successive states share their unchanged parts.
    if (before === after) return;
    const isSlot = (before ?? null) === null || (after ?? null) === null;
    if (isSlot && isBulky({ before, after })) count(path, Number(isRecord(before)), Number(isRecord(after)), isRestart);
    else count(path, entriesIn(before), entriesIn(after), isRestart);
    if (depth === maxDepth || !isRecord(before) || !isRecord(after)) return;
    for (const key of Object.keys({ ...before, ...after }))
      compare(`${path}.${key}`, before[key], after[key], isRestart, depth + 1);
  };
  const last = new Map<string, unknown>();
  for (const { node, first, changed, gone = [] } of states) {
    for (const field of [...Object.keys(changed), ...gone]) {
      compare(field, last.get(`${node} ${field}`), changed[field], first, 1);
      last.set(`${node} ${field}`, changed[field]);
    }
  }
  return [...tables].flatMap(([path, { added, removed, wasEmptied }]) =>
    wasEmptied && removed >= added * minRemovedShare ? path : [],
  );
}

/** How many objects a list or a map has. 0 if it has anything else, so that it is no table. */
function entriesIn(value: unknown): number {
  const entries = typeof value === "object" && value !== null ? Object.values(value) : [];
  return entries.every(isRecord) ? entries.length : 0;
}
