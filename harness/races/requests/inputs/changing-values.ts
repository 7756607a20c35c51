/** Makes a write change what is stored. Setting `plan: free` on a row that is already `free` would hide a stale cache or a lost update. */

import type { Snapshot, Step } from "../../../check/checkers/instruments.ts";
import { isRead } from "../../call.ts";
import { isIdName, withoutVolatile } from "../../names.ts";
import { type Experiment, execute } from "../../runner/runner.ts";
import { type Bindings, type Knowledge, templateOf } from "../bindings.ts";
import { type Added, users } from "../builder.ts";
import type { Slot } from "../openapi.ts";
import { activityOf, type Trial, type Trials } from "../trials.ts";
import { isAmount, isPassword, listedValues, numbersFor, slotType, textFor } from "../values.ts";

const maxFields = 4;
const maxAlternatives = 3;

/**
 * Tries another value for each field that has a fixed one, and keeps it if the write then changes more columns of the existing rows.
 * Returns the trial of the resulting template, which is `first` if its values are as good.
 */
export function* withChangingValues(trials: Trials, first: Trial, knowledge: Knowledge): Experiment<Trial> {
  const { endpoint, bindings, after, buildsOnOthers = false, senders } = first.added.template as Bindings;
  const fixed = endpoint.slots.filter((slot, i) => bindings[i]!.from === "usual" && alternativesOf(slot).length > 0);
  if (isRead(endpoint) || fixed.length === 0 || !mayOverwrite(activityOf(first).steps)) return first;
  const before = yield* stateAfter(first.builder.all.slice(0, -1));
  let best = { trial: first, slots: endpoint.slots, changed: changedColumns(before, yield* stateAfter(first.builder.all)) };
  for (const slot of fixed.slice(0, maxFields))
    for (const example of alternativesOf(slot).slice(0, maxAlternatives)) {
      const slots = best.slots.map((one) => (one === slot ? { ...slot, example } : one));
      const template = templateOf({ ...endpoint, slots }, bindings, knowledge);
      const trial = yield* trials.attempt(Object.assign(template, { after, buildsOnOthers, senders }));
      if (!trial.succeeded) continue;
      const changed = changedColumns(before, yield* stateAfter(trial.builder.all));
      if (changed.length > best.changed.length && best.changed.every((column) => changed.includes(column)))
        best = { trial, slots, changed };
      break;
    }
  return best.trial;
}

function alternativesOf(slot: Slot): readonly unknown[] {
  const listed = listedValues(slot);
  if (listed !== undefined) return listed.slice(1);
  if (slot.in !== "body" || isPassword(slot) || isIdName(slot.name)) return [];
  if (isAmount(slot)) return numbersFor(slot, []).slice(1);
  return slotType(slot) === "string" ? [textFor(slot, users.length)] : [];
}

/** False for a request that uses no database or only adds rows. One that only reads may have skipped an update as needless. */
function mayOverwrite(steps: readonly Step[]): boolean {
  const statements = steps.filter(({ kind, verb }) => kind !== "call" && verb !== "COMMIT");
  const writing = statements.filter(({ writes }) => writes.length > 0);
  if (writing.length === 0) return statements.length > 0;
  return writing.some(({ verb, text }) => verb !== "INSERT" || /\b(?:update|replace)\b/i.test(text));
}

function* stateAfter(requests: readonly Added[]): Experiment<Snapshot["tables"]> {
  const actions = requests.map(({ id, call }) => ({ id, call }));
  const { state } = yield* execute({ actions, last: [] }, { hasGaps: true });
  return state?.tables ?? {};
}

/** The columns, as "table.column", whose values differ. Tables that gained or lost rows are left out. */
function changedColumns(before: Snapshot["tables"], after: Snapshot["tables"]): string[] {
  const parse = (row: string): Readonly<Record<string, unknown>> => JSON.parse(row);
  return Object.entries(after).flatMap(([table, { rows }]) => {
    if (before[table]?.rows.length !== rows.length) return [];
    const [oldRows, newRows] = [before[table].rows.map(parse), rows.map(parse)];
    const valuesIn = (all: typeof oldRows, column: string): string =>
      String(all.map((row) => withoutVolatile(JSON.stringify(row[column] ?? null))).sort());
    return [...new Set(newRows.flatMap(Object.keys))]
      .filter((column) => valuesIn(oldRows, column) !== valuesIn(newRows, column))
      .map((column) => `${table}.${column}`);
  });
}
