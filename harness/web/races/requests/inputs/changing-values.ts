/** Makes a write change what is stored. Setting `plan: free` on a row that is already `free` would hide a stale cache or a lost update. */

import type { RequestStep, Snapshot } from "../../../../check/checkers/instruments.ts";
import { withoutVolatile } from "../../../../text/volatile.ts";
import { isRead } from "../../call.ts";
import { isIdName } from "../../names.ts";
import { type Experiment, execute } from "../../runner/runner.ts";
import { type Bindings, type Knowledge, templateOf } from "../bindings.ts";
import { type Added, dependsOn, users } from "../builder.ts";
import type { Slot } from "../openapi.ts";
import { activityOf, type Trial, type Trials } from "../trials.ts";
import { generateValue, isAmount, isPassword, listedValues, numbersFor, slotType, textFor } from "../values.ts";
import { keyFields } from "./link-score.ts";

type Tables = Snapshot["tables"];

const maxFields = 4;
const maxAlternatives = 3;

/** A trial that succeeded, with the columns of existing rows that its last request changed. */
interface Choice {
  readonly trial: Trial;
  readonly changed: readonly string[];
}

/**
 * Tries other values for each field that has a fixed one, or that sends back a value from an earlier response. A value is kept if the write
 * then changes more columns of the existing rows. Returns the trial of the resulting template, which is `first` if its values are as good.
 */
export function* withChangingValues(trials: Trials, first: Trial, knowledge: Knowledge): Experiment<Trial> {
  const original = first.added.template as Bindings;
  const fields = [...original.endpoint.slots.keys()].filter((i) => examplesFor(original, i).length > 0);
  if (isRead(original) || fields.length === 0 || !mayOverwrite(activityOf(first).steps)) return first;
  const states = new Map<string, Tables>();

  function* stateAfter(requests: readonly Added[]): Experiment<Tables> {
    const actions = requests.map(({ id, call }) => ({ id, call }));
    const key = JSON.stringify(actions);
    if (!states.has(key)) states.set(key, (yield* execute({ actions, last: [] }, { hasGaps: true })).state?.tables ?? {});
    return states.get(key)!;
  }

  function* choiceOf(trial: Trial): Experiment<Choice> {
    const { all } = trial.builder;
    return { trial, changed: changedColumns(yield* stateAfter(all.slice(0, -1)), yield* stateAfter(all)) };
  }

  let best = yield* choiceOf(first);
  for (const i of fields.slice(0, maxFields)) {
    const current = best.trial.added.template as Bindings;
    const slot = current.endpoint.slots[i]!;
    for (const example of examplesFor(current, i).slice(0, maxAlternatives)) {
      const template = withExample(current, i, example, knowledge);
      let trial = yield* trials.attempt(template);
      // A number may be a position, which is valid only if there are enough items.
      if (!trial.succeeded && isAmount(slot) && addSibling(template)) trial = yield* trials.attempt(template);
      if (!trial.succeeded) continue;
      const choice = yield* choiceOf(trial);
      const isBetter = choice.changed.length > best.changed.length && best.changed.every((one) => choice.changed.includes(one));
      if (isBetter) best = choice;
      // One accepted value is enough, except for the example: that may be the very value which the response had.
      if (isBetter || current.bindings[i]!.from === "usual" || example !== usualValueOf(slot)) break;
    }
  }
  return best.trial;
}

const usualValueOf = (slot: Slot): unknown => generateValue(slot, { word: 0, isUnique: false });

/** The values to try for the ith slot instead of the one that the template gives it. A key that names a resource has none. */
function examplesFor({ endpoint, bindings }: Bindings, i: number): readonly unknown[] {
  const [slot, source] = [endpoint.slots[i]!, bindings[i]!];
  const alternatives = alternativesOf(slot);
  if (source.from === "usual" || alternatives.length === 0) return alternatives;
  const isCopied = "field" in source && slot.in === "body" && !keyFields.includes(source.field) && !isIdName(source.field);
  return isCopied ? [usualValueOf(slot), ...alternatives] : [];
}

/** A copy of the template whose ith slot always has this value. */
function withExample(template: Bindings, i: number, example: unknown, knowledge: Knowledge): Bindings {
  const { endpoint, bindings, after, buildsOnOthers = false, senders } = template;
  const { links: _, ...slot } = endpoint.slots[i]!;
  const slots = endpoint.slots.with(i, { ...slot, example });
  const copy = templateOf({ ...endpoint, slots }, bindings.with(i, { from: "usual" }), knowledge);
  return Object.assign(copy, { after, buildsOnOthers, senders });
}

/** Makes the set-up create a second item beside the one that the request works on. False if no write creates that item, or there are two already. */
function addSibling(template: Bindings): boolean {
  const { sources, after } = template;
  const creator = sources.findLast((one) => !isRead(one) && !sources.some((other) => other !== one && dependsOn(other, one)));
  if (creator === undefined || after.includes(creator)) return false;
  template.after = [creator, creator, ...after];
  return true;
}

function alternativesOf(slot: Slot): readonly unknown[] {
  const listed = listedValues(slot);
  if (listed !== undefined) return listed.slice(1);
  if (slot.in !== "body" || isPassword(slot) || isIdName(slot.name)) return [];
  if (isAmount(slot)) return numbersFor(slot, []).slice(1);
  return slotType(slot) === "string" ? [textFor(slot, users.length)] : [];
}

/** False for a request that uses no database or only adds rows. One that only reads may have skipped an update as needless. */
function mayOverwrite(steps: readonly RequestStep[]): boolean {
  const statements = steps.filter(({ kind, verb }) => kind !== "call" && verb !== "COMMIT");
  const writing = statements.filter(({ writes }) => writes.length > 0);
  if (writing.length === 0) return statements.length > 0;
  return writing.some(({ verb, appends }) => verb !== "INSERT" || appends === undefined);
}

/** The columns, as "table.column", whose values differ or have moved to other rows. Tables that gained or lost rows are left out. */
function changedColumns(before: Tables, after: Tables): string[] {
  const parse = (row: string): Readonly<Record<string, unknown>> => JSON.parse(row);
  return Object.entries(after).flatMap(([table, { rows }]) => {
    if (before[table]?.rows.length !== rows.length) return [];
    const [oldRows, newRows] = [before[table].rows.map(parse), rows.map(parse)];
    const valuesIn = (all: typeof oldRows, columns: readonly string[]): string =>
      String(all.map((row) => columns.map((column) => withoutVolatile(JSON.stringify(row[column] ?? null))).join()).sort());
    const differ = (columns: readonly string[]): boolean => valuesIn(oldRows, columns) !== valuesIn(newRows, columns);
    // A column whose values were exchanged between rows differs only together with the columns before it.
    const unchanged: string[] = [];
    const changed: string[] = [];
    for (const column of new Set(newRows.flatMap(Object.keys)))
      (differ([...unchanged, column]) ? changed : unchanged).push(column);
    return changed.map((column) => `${table}.${column}`);
  });
}
