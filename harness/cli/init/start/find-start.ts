/** Gets a server running by trial and repair: starts it, reads why it failed, changes the configuration, and tries again. */

import { type Codebase, isDatabaseFile } from "../survey/codebase.ts";
import { ormOf } from "../survey/models.ts";
import type { ProjectSurvey } from "../survey/survey.ts";
import { availableMigrations, type Config, isSame, migrationsOf } from "./config.ts";
import type { Evidence } from "./probe.ts";
import { alternatives, isAboutTables, missingTable, repair } from "./repairs.ts";

export interface Start extends Evidence {
  readonly config: Config;
  /** Why the project's seeds are not loaded. */
  readonly seedProblem?: string | undefined;
}

const maxTrials = 12;
/** Alternatives are tried after so many different failures. Later ones mostly stem from an earlier alternative. */
const maxBranches = 3;
/** No change of the configuration helps against these. */
const hopeless =
  /has no simulated|needs a native add-on|not installed|cannot find the package|prisma generate|did not initialize yet|\.prisma\/client|Prisma's query engine/;

/** Returns the configuration with which the server starts and lacks nothing, or else the likeliest one with its problem. */
export async function findStart(
  base: Codebase,
  { entries, launcher }: ProjectSurvey,
  first: Config,
  probe: (config: Config, trial: number) => Promise<Evidence>,
): Promise<Start> {
  const [waiting, tried] = [[first], [] as Start[]];
  /** Failures that pointed to no repair, each with another problem. */
  const failures: Start[] = [];
  let started: Start | undefined;
  while (waiting.length > 0 && tried.length < maxTrials) {
    const config = waiting.shift()!;
    if (tried.some((one) => isSame(one.config, config))) continue;
    const start = { config, ...(await probe(config, tried.length + 1)) };
    const { outcome } = start;
    tried.push(start);
    if (config.tables === "first-start" && typeof outcome === "string" && started !== undefined) break;
    const repaired = repair(base, config, start);
    const next: Config[] = !isSame(repaired, config)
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
    else if (!failures.some((one) => one.outcome === outcome)) {
      failures.push(start);
      if (failures.length > maxBranches) continue;
      const others = alternatives(base, config, start, entries);
      waiting.unshift(...others.filter(({ stores }) => !hopeless.test(outcome) || stores.postgres !== config.stores.postgres));
    }
  }
  const seeds = failures.find(({ config, outcome }) => config.tables === "seeded" && isAboutTables(String(outcome)));
  if (started !== undefined)
    return { ...started, seedProblem: started.config.tables === "migrated" ? String(seeds?.outcome ?? "") : undefined };
  const areSeedsToBlame = tried.some(({ config, outcome }) => config.tables === "migrated" && outcome !== seeds?.outcome);
  return (
    failures.find((one) => one !== seeds || !areSeedsToBlame) ??
    failures[0] ??
    tried.findLast(({ outcome }) => typeof outcome === "string") ??
    tried[0]!
  );
}

/** Whether the server queries tables before it has created them, or has models whose tables nothing creates. */
function needsFirstStart(base: Codebase, start: Start): boolean {
  const { config, outcome } = start;
  if (migrationsOf(base, config) !== undefined || !(config.stores.postgres || config.stores.sqlite)) return false;
  if (typeof outcome === "string" || outcome.createsTables) return missingTable(start) !== undefined;
  return ormOf(base) !== undefined && !config.files.some(isDatabaseFile);
}
