/** Selects the scenarios that run, and their order: by name, by earlier failures, by changes. */

import { isSavedRegression } from "../../project/outlines.ts";
import { fullName, isCase, isNamed } from "../../scenario/index.ts";
import { countOf } from "../../text/count.ts";
import { didYouMean } from "../../text/suggest.ts";
import type { ScenarioHead } from "../../worlds/scenario.ts";
import { UsageError } from "../usage.ts";
import { affectedFiles, type LoadedFiles } from "./changed.ts";
import { LastFailed, lastSummary } from "./last-failed.ts";

export interface Choice {
  readonly grep?: string;
  /** Only cases with this name. */
  readonly case?: string;
  readonly lastFailed?: boolean;
  readonly failedFirst?: boolean;
  readonly shard?: string;
  /** True: since the last commit. */
  readonly changed?: string | true;
  /** The file of known failures, which is an input of every scenario. */
  readonly baseline?: string;
  /** Only scenarios of these files. Used by --watch. */
  readonly only?: readonly string[];
  /** Only scenarios with these full names. Used by merge. */
  readonly chosen?: readonly string[];
  /** The reports folder with the last summary. */
  readonly out: string;
}

export interface Selection<T> {
  readonly scenarios: readonly T[];
  /** Lines that explain the selection to the user. */
  readonly notes: readonly string[];
}

/** Saved regressions run first, as they are the most likely to fail. */
function regressionsFirst<T extends ScenarioHead>(scenarios: readonly T[]): readonly T[] {
  const saved = ({ file, regression }: T): boolean => regression === true || isSavedRegression(file);
  return [...scenarios.filter(saved), ...scenarios.filter((scenario) => !saved(scenario))];
}

export async function select<T extends ScenarioHead>(
  all: readonly T[],
  choice: Choice,
  loaded: LoadedFiles,
): Promise<Selection<T>> {
  const { grep, only, changed, out } = choice;
  if (choice.failedFirst === true && choice.shard !== undefined)
    throw new UsageError(
      "--failed-first with --shard: every shard needs the same order, but each machine has its own last run; remove --failed-first",
      "selection",
    );
  let scenarios = regressionsFirst(all);
  const notes: string[] = [];
  if (only !== undefined) scenarios = scenarios.filter(({ file }) => only.includes(file));
  const { chosen } = choice;
  if (chosen !== undefined) scenarios = scenarios.filter((scenario) => chosen.some((name) => isNamed(scenario, name)));
  if (choice.case !== undefined) scenarios = filterByCase(scenarios, choice.case);
  if (grep !== undefined) {
    scenarios = scenarios.filter((scenario) => fullName(scenario).includes(grep));
    if (scenarios.length === 0)
      throw new UsageError(
        `--grep ${grep}: no scenario has a name that contains "${grep}"; \`seedquake list --all\` shows all names`,
        "unknown-name",
      );
  }
  if (changed !== undefined) {
    const ref = changed === true ? undefined : changed;
    const files = [...new Set(scenarios.map(({ file }) => file))];
    const found = await affectedFiles(files, loaded, { ref, baseline: choice.baseline });
    scenarios = scenarios.filter(({ file }) => found.affected.includes(file));
    notes.push(...found.notes);
    const since = ref === undefined ? "the last commit" : ref;
    notes.push(
      scenarios.length === 0
        ? `no scenario is affected by the changes since ${since}, so none runs`
        : `running ${formatSelection(scenarios, all)} affected by changes since ${since}`,
    );
  }
  if (choice.lastFailed === true || choice.failedFirst === true) {
    const last = lastSummary(out);
    const failed = new LastFailed(last);
    const bad = scenarios.filter((scenario) => failed.includes(scenario));
    if (choice.lastFailed === true && bad.length === 0) {
      const why =
        last === undefined
          ? `there is no earlier run in ${out}/`
          : failed.isEmpty
            ? "nothing failed last time"
            : "none of these scenarios failed last time";
      notes.push(`--last-failed: ${why}, so all scenarios run`);
    } else if (choice.lastFailed === true) {
      scenarios = bad;
      const what = last?.notRun?.length ? "failed or did not run" : "failed";
      notes.push(`running ${formatSelection(bad, all)} that ${what} last time`);
    } else scenarios = [...bad, ...scenarios.filter((scenario) => !bad.includes(scenario))];
  }
  return { scenarios, notes };
}

function filterByCase<T extends ScenarioHead>(all: readonly T[], name: string): readonly T[] {
  const found = all.filter((scenario) => isCase(scenario, name));
  if (found.length > 0) return found;
  const known = [...new Set(all.flatMap(({ case: own }) => own ?? []))];
  throw new UsageError(
    known.length === 0
      ? `--case ${name}: these files have no cases; remove --case`
      : `--case ${name}: there is no such case in these files; ${didYouMean(name, known)}`,
    "unknown-name",
  );
}

function formatSelection(some: readonly ScenarioHead[], all: readonly ScenarioHead[]): string {
  return `${some.length} of ${countOf(all.length, "scenario")}`;
}
