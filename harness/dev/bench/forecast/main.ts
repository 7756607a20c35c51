/**
 * npm run bench -- forecast: fits the forecast of run/forecast.ts on half of the mutants, and compares it with what happens to the other half.
 * It takes about an hour on two cores, and continues where it was interrupted. Delete its file of finds to measure again.
 * `--held-out` fits nothing and takes half as long: it tests the coefficients that are in use.
 */

import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { openExecutor } from "../../../campaign/executors/open.ts";
import {
  behaviourOf,
  type Coefficients,
  canForecast,
  fitted,
  forecast,
  nextSeeds,
  noveltyOf,
  type QuietCampaign,
  statedPercent,
} from "../../../campaign/forecast.ts";
import { catalogueFrom } from "../../../project/load.ts";
import { prepare } from "../../../run/prepare.ts";
import { runOnce } from "../../../run/simulate.ts";
import { registry } from "../common.ts";
import { findBugs, type HiddenBug, plantBugs } from "./hidden-bugs.ts";

/** The lengths of the quiet campaigns. */
const lengths = [10, 30, 100, 300];

interface Observation extends QuietCampaign {
  readonly isFound: boolean;
}

const catalogue = await catalogueFrom(registry);
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { "held-out": { type: "boolean", default: false } },
});
const onlyTests = values["held-out"];
const file = positionals[0] ?? join(tmpdir(), "seedquake-finds.json");
const bugs = plantBugs(catalogue).filter(({ scenario, isHeldOut }) => canForecast(scenario) && (isHeldOut || !onlyTests));
console.log(`${bugs.length} mutants in scenarios; the finds are kept in ${file}`);
const pool = openExecutor({ workers: availableParallelism(), registry });
const finds = await findBugs(bugs, { pool, catalogue, runs: Math.max(...lengths) + nextSeeds, file });
await pool.close();

/** One observation for each length at which the bug was still hidden. */
function observe({ name, scenario }: HiddenBug): Observation[] {
  const foundAt = finds[name] ?? Number.POSITIVE_INFINITY;
  const prepared = prepare(scenario, catalogue);
  const seen: string[] = [];
  return lengths
    .filter((runs) => runs < foundAt)
    .map((runs) => {
      while (seen.length < runs) seen.push(behaviourOf(runOnce(prepared, seen.length + 1)));
      return { runs, behaviours: new Set(seen).size, isFound: foundAt <= runs + nextSeeds };
    });
}

const mean = (all: readonly Observation[], of: (one: Observation) => number): number =>
  all.reduce((sum, one) => sum + of(one), 0) / all.length;

/** Maximum likelihood, by gradient ascent. */
function fitModel(all: readonly Observation[]): Coefficients {
  let model = { intercept: 0, novelty: 0 };
  const error = (one: Observation): number => Number(one.isFound) - forecast(one, model);
  for (let step = 0; step < 50_000; step++)
    model = {
      intercept: model.intercept + mean(all, error),
      novelty: model.novelty + mean(all, (one) => error(one) * noveltyOf(one)),
    };
  return model;
}

const training = bugs.filter(({ isHeldOut }) => !isHeldOut).flatMap(observe);
const heldOut = bugs.filter(({ isHeldOut }) => isHeldOut).flatMap(observe);
const model = onlyTests ? fitted : fitModel(training);
const formatModel = ({ intercept, novelty }: Coefficients): string =>
  `intercept ${intercept.toFixed(2)}, novelty ${novelty.toFixed(2)}`;
if (!onlyTests) console.log(`fitted on ${training.length} quiet campaigns: ${formatModel(model)}`);
console.log(`in use: ${formatModel(fitted)}\n`);

/** As reports would state it. */
const predict = (one: Observation): number => statedPercent(forecast(one, model)) / 100;
const percent = (share: number): string => `${Math.round(100 * share)} %`.padStart(10);
function printRow(what: string, belongs: (one: Observation) => boolean): void {
  const some = heldOut.filter(belongs);
  console.log(
    `${what.padEnd(24)}${String(some.length).padStart(10)}${percent(mean(some, predict))}${percent(mean(some, ({ isFound }) => Number(isFound)))}`,
  );
}
console.log(`${"held out".padEnd(24)} campaigns  forecast     found`);
printRow("all", () => true);
for (const length of lengths) printRow(`after ${length} runs`, ({ runs }) => runs === length);
for (const [third, name] of ["below 33 %", "33 to 67 %", "above 67 %"].entries())
  printRow(`forecast ${name}`, (one) => Math.floor(3 * predict(one)) === third);
const average = mean(onlyTests ? heldOut : training, ({ isFound }) => Number(isFound));
const brier = (guess: (one: Observation) => number): string =>
  mean(heldOut, (one) => (guess(one) - Number(one.isFound)) ** 2).toFixed(3);
console.log(`\nBrier score ${brier(predict)}; always guessing the average gives ${brier(() => average)}`);
