/** Options that several commands share, and the parsers of their values. */

import { availableParallelism } from "node:os";
import { InvalidArgumentError, Option } from "commander";
import type { Shrinking } from "../campaign/shrink-failures.ts";
import { profileNames } from "../planner/servers/profiles/index.ts";
import { logLevels } from "../report/reporter.ts";
import { isStrategy, type Scenario, type StrategyName, strategyNames, usualStrategy } from "../scenario/index.ts";
import { nearCount, nearDurations } from "../text/near-miss.ts";
import { didYouMean } from "../text/suggest.ts";
import { parseDuration } from "../text/units.ts";

/** The default seed. It is fixed, so that two people who type the same command see the same runs. */
export const usualSeed = 1;

export function count(min: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || !Number.isSafeInteger(value) || value < min) {
      const meant = nearCount(text);
      const hint = meant === undefined || `${meant}` === text || meant < min ? "" : `; write ${meant}`;
      throw new InvalidArgumentError(`expected a whole number of at least ${min}${hint}`);
    }
    return value;
  };
}

/** These stand for `--seed next` and `--seed random` until the ledger or a journal has been read. Real seeds are never negative. */
export const [nextSeedMark, randomSeedMark] = [-1, -2];

export function seedOrNext(text: string): number {
  return text === "next" ? nextSeedMark : text === "random" ? randomSeedMark : seed(text);
}

export function seed(text: string): number {
  return text === "random" ? Math.floor(Math.random() * 2 ** 32) : count(0)(text);
}

/** In milliseconds. */
export function duration(text: string): number {
  const us = parseDuration(text);
  if (us !== undefined && us > 0) return us / 1000;
  const meant = nearDurations(text);
  throw new InvalidArgumentError(
    `expected a duration such as 60s or 10m${meant.length === 0 ? "" : `; write ${meant.join(" or ")}`}`,
  );
}

export const strategyOption = (): Option =>
  new Option(
    "--strategy <name>",
    `how schedules are searched: ${strategyNames.join(", ")}, or a profile for servers such as disk-crashes (default: the scenario's choice, or ${usualStrategy})`,
  ).argParser(strategyName);

/** The scenario with this strategy. Explicit scenarios have a fixed plan, so nothing is searched. */
export function withStrategy(scenario: Scenario, name: StrategyName | undefined): Scenario {
  return name === undefined || scenario.explicit !== undefined ? scenario : { ...scenario, strategy: name };
}

export function strategyName(text: string): StrategyName {
  if (isStrategy(text)) return text;
  throw new InvalidArgumentError(`there is no strategy "${text}"; ${didYouMean(text, [...strategyNames, ...profileNames])}.`);
}

export const caseOption = (): Option => new Option("--case <name>", "one case of the file");
export const outOption = (): Option => new Option("--out <folder>", "the reports folder").default("reports");
export const logLevelOption = (doc: string): Option => new Option("--log-level <level>", doc).choices(logLevels);
export const explainOption = (): Option =>
  new Option(
    "--explain",
    "make further runs to find what a counterexample needs, when it was decided, and the nearest run that passes; --futures implies it",
  );
export const futuresOption = (): Option =>
  new Option(
    "--futures <n>",
    "after a violation, find the event that decided it: continue the run this many times, with other random choices, from before and from after that event",
  ).argParser(count(1));
const shrinkings: readonly Shrinking[] = ["first", "unexpected", "all", "none"];
export const shrinkOption = (
  doc = "which failing seeds are shrunk to a minimal counterexample: the first of each bug, only unexpected ones, all, or none",
): Option => new Option("--shrink <which>", doc).choices(shrinkings);
export const workersOption = (): Option =>
  new Option("--workers <n>", "the number of worker threads; it does not change the results")
    .argParser(count(1))
    .default(availableParallelism(), "one for each core");

export function failOnSkipOption(): Option {
  return new Option("--fail-on-skip", "exit with 3 if this computer cannot run a scenario").default(true);
}

export function noFailOnSkipOption(): Option {
  return new Option("--no-fail-on-skip", "only list the scenarios that this computer cannot run");
}
