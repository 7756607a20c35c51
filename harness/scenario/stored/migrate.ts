/**
 * Turns the data of a scenario file of any release into today's language, before it is validated. Counterexamples, regressions and the saved
 * runs of baselines and journals all pass through here, so no other code knows an old name or an old format.
 *
 * There are two tables:
 * - spellings.ts renames old keys and values, in any scenario. `seedquake fmt` applies this table to the file itself.
 * - formats.ts writes out what an explicit scenario of an earlier format left unsaid.
 *
 * For example, `{ format: 2, faults: [{ crash: n1, back-after: 1s }] }` becomes `{ format: 2, ending: requests-first, faults: [{ crash: n1, for: 1s }] }`.
 * A migration changes only data. The plan then runs under today's rules, like any other.
 */

import { isRecord } from "../../text/data.ts";
import type { Workload } from "../../workloads/workload.ts";
import type { System } from "../../worlds/world.ts";
import type { Path } from "../problems/problems.ts";
import { formatRows } from "./formats.ts";
import { type Conflict, type Edit, findOldSpellings, type Keys } from "./spellings.ts";

export interface Migrated {
  readonly data: unknown;
  /** Returns the path in the user's file for a path in `data`. */
  origin(path: Path): Path;
  /** The old keys that stand beside their new names. */
  readonly conflicts: readonly Conflict[];
}

export interface StoredFile {
  readonly text: string;
  readonly workloads: readonly Workload[];
  /** Returns the system that the file names, or undefined if it names none that is known. */
  system(): System | undefined;
}

/** It accepts any data, and leaves what it does not understand to the validation. The argument is not changed. */
export function migrate(stored: unknown, file: StoredFile): Migrated {
  const renamed = renameOldSpellings(stored);
  if (!isRecord(renamed.data)) return renamed;
  const { format, seed } = renamed.data;
  const rows = formatRows.filter(({ upTo }) => typeof format === "number" && format <= upTo);
  if (rows.length === 0 || !Number.isSafeInteger(seed)) return renamed;
  const run = {
    text: file.text,
    stored: renamed.data,
    workloads: file.workloads,
    world: file.system()?.world,
    seed: Number(seed),
  };
  const data = { ...renamed.data };
  for (const { defaults, changes } of rows) {
    for (const [key, value] of Object.entries(defaults?.(run) ?? {}))
      if (value !== undefined && !(key in data)) data[key] = value;
    Object.assign(data, changes?.(data, run));
  }
  return { ...renamed, data };
}

/** The first half of `migrate`, for code that writes the data out again with its format unchanged. */
export function renameOldSpellings(stored: unknown): Migrated {
  const { edits, conflicts } = findOldSpellings(stored);
  return { data: edits.reduce(applyEdit, stored), origin: (path) => edits.reduceRight(undoEdit, path), conflicts };
}

/** Copies what it changes, because YAML aliases share their values. A renamed key keeps its place. */
function applyEdit(data: unknown, edit: Edit): unknown {
  const [step, ...path] = edit.path;
  if (step === undefined) return "value" in edit ? edit.value : data;
  if (Array.isArray(data)) return data.map((item, i) => (i === step ? applyEdit(item, { ...edit, path }) : item));
  const keys = data as Keys;
  if ("key" in edit && path.length === 0)
    return Object.fromEntries(Object.entries(keys).map(([key, value]) => [key === step ? edit.key : key, value]));
  return { ...keys, [step]: applyEdit(keys[step], { ...edit, path }) };
}

function undoEdit(path: Path, edit: Edit): Path {
  if (!("key" in edit)) return path;
  const renamed = [...edit.path.slice(0, -1), edit.key];
  return renamed.every((step, i) => String(step) === String(path[i])) ? [...edit.path, ...path.slice(renamed.length)] : path;
}
