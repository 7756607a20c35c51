/** Gets a server running by trial and repair: starts it, reads why it failed, changes the configuration, and tries again. */

import { enginePackage as sqliteEngine } from "../../../hosts/simulated-databases/sqlite/wasm.ts";
import { type Codebase, isDatabaseFile } from "../survey/codebase.ts";
import { ormOf } from "../survey/models.ts";
import type { ProjectSurvey } from "../survey/survey.ts";
import { timeIsUp } from "../trial.ts";
import { availableMigrations, type Config, isSame, migrationsOf } from "./config.ts";
import { alternatives, isAboutTables, missingTable, repair } from "./repairs.ts";
import { hasCause, type StartEvidence } from "./start-trial.ts";

export interface Start extends StartEvidence {
  readonly config: Config;
  /** Why the project's seeds are not loaded. */
  readonly seedProblem?: string | undefined;
  /** Whether the time ran out while configurations remained to be tried. */
  readonly isCutShort?: boolean;
}

const maxTrials = 12;
/** Alternatives are tried after so many different failures. Later ones mostly stem from an earlier alternative. */
const maxBranches = 3;
/** After so many trials with the same failure, no more variables are tried against it. */
const maxRepeats = 3;
/** What real processes and packages print about problems against which no change of the configuration helps. */
const hopelessOutput = /not installed|prisma generate|did not initialize yet|\.prisma\/client|querySrv|refused the name _mongodb/;

function isHopeless(start: Start): boolean {
  return hasCause(start, "unsupported") || hasCause(start, "missing-engine") || hopelessOutput.test(String(start.outcome));
}

/** The package that a real process has not found, if that is why it failed. */
export function missingPackageOf({ config, outcome }: Start): string | undefined {
  return config.live && /Cannot find (?:module|package) '((?:@[\w.-]+\/)?\w[\w.-]*)'/.exec(String(outcome))?.[1];
}

/** Returns the configuration with which the server starts and lacks nothing, or else the likeliest one with its problem. */
export async function findStart(
  base: Codebase,
  { entries, launcher }: ProjectSurvey,
  first: Config,
  runTrial: (config: Config, trial: number) => Promise<StartEvidence>,
  hasTime = (): boolean => true,
): Promise<Start> {
  const [waiting, tried] = [[first], [] as Start[]];
  /** Failures that pointed to no repair, each with another problem. */
  const failures: Start[] = [];
  let started: Start | undefined;
  let isCutShort = false;
  while (waiting.length > 0 && tried.length < maxTrials) {
    const config = waiting.shift()!;
    if (tried.some((one) => isSame(one.config, config))) continue;
    const last = tried.at(-1);
    const isStuck = tried.filter(({ outcome }) => isSameFailure(outcome, last?.outcome)).length >= maxRepeats;
    if (isStuck && !isOtherApproach(config, last!)) continue;
    isCutShort = tried.length > 0 && !hasTime();
    if (isCutShort) break;
    const start = { config, ...(await runTrial(config, tried.length + 1)) };
    const { outcome } = start;
    isCutShort = outcome === timeIsUp;
    if (isCutShort && tried.length === 0) return start;
    if (isCutShort) break;
    // The server has chosen SQLite. No other configuration is worth a trial until its engine is installed.
    if (started === undefined && hasCause(start, "missing-engine", sqliteEngine.name))
      return { ...start, config: { ...config, stores: { ...config.stores, sqlite: true } } };
    tried.push(start);
    if (config.tables === "first-start" && typeof outcome === "string" && started !== undefined) break;
    const isRepeated = tried.filter((one) => isSameFailure(one.outcome, outcome)).length >= maxRepeats;
    const repaired = repair(base, config, start);
    const next: Config[] =
      !isSame(repaired, config) && !(isRepeated && !isOtherApproach(repaired, start))
        ? [repaired]
        : launcher === undefined && needsFirstStart(base, start)
          ? [{ ...config, tables: "first-start" }]
          : [];
    if (typeof outcome !== "string") {
      // Without its migrations a server may well start, and then fail in every request.
      if (config.tables === "none" && !outcome.createsTables && availableMigrations(base, config) !== undefined) {
        waiting.unshift(...next);
        continue;
      }
      started = { ...start, config: { ...config, sqlIdleMs: outcome.sqlIdleMs } };
    }
    if (next.length > 0) waiting.unshift(...next);
    else if (typeof outcome !== "string") break;
    else if (!failures.some((one) => isSameFailure(one.outcome, outcome))) {
      // The changes since the first such failure have not helped.
      failures.push(tried.find((one) => isSameFailure(one.outcome, outcome))!);
      if (failures.length > maxBranches || missingPackageOf(start) !== undefined) continue;
      const others = alternatives(base, config, start, entries);
      waiting.unshift(...others.filter(({ stores }) => !isHopeless(start) || stores.postgres !== config.stores.postgres));
    }
  }
  const seeds = failures.find((one) => one.config.tables === "seeded" && isAboutTables(one));
  if (started !== undefined)
    return {
      ...started,
      isCutShort,
      seedProblem: started.config.tables === "migrated" ? String(seeds?.outcome ?? "") : undefined,
    };
  const areSeedsToBlame = tried.some(({ config, outcome }) => config.tables === "migrated" && outcome !== seeds?.outcome);
  const likeliest =
    failures.find((one) => one !== seeds || !areSeedsToBlame) ??
    failures[0] ??
    tried.findLast(({ outcome }) => typeof outcome === "string") ??
    tried[0]!;
  return { ...likeliest, isCutShort };
}

/** Times and process ids differ between two starts of a real process. */
export function isSameFailure(one: Start["outcome"], other: Start["outcome"] | undefined): boolean {
  const plain = (text: string): string => text.replace(/\d\d?:\d\d:[\d.]+|\b\d+ ?ms\b|(?<![\w:])\d{2,}\b|\b\d{10,}/g, "");
  return typeof one === "string" && typeof other === "string" && plain(one) === plain(other);
}

/** Whether a configuration differs from one that failed in more than made-up values, or tables that the failure is not about. */
function isOtherApproach(config: Config, failed: Start): boolean {
  const blamesTables = isAboutTables(failed) || failed.observations.some(({ kind }) => kind === "sql-error");
  const essence = (one: Config): Config => ({
    ...one,
    variables: { NODE_ENV: one.variables["NODE_ENV"] ?? [] },
    tables: blamesTables ? one.tables : "none",
  });
  return !isSame(essence(config), essence(failed.config));
}

/** Whether the server queries tables before it has created them, or has models whose tables nothing creates. */
function needsFirstStart(base: Codebase, start: Start): boolean {
  const { config, outcome } = start;
  if (migrationsOf(base, config) !== undefined || !(config.stores.postgres || config.stores.sqlite)) return false;
  if (typeof outcome === "string" || outcome.createsTables) return missingTable(start) !== undefined;
  return ormOf(base) !== undefined && !config.files.some(isDatabaseFile);
}
