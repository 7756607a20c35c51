/** --last-failed: finds what has failed in the summary of the last run, and makes the scenarios that repeat it. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { readSummary, type Summary } from "../../report/reporters/summary-schema.ts";
import { type Catalogue, fullName, isNamed, regressionScenarios, type Scenario } from "../../scenario/index.ts";
import { type FailureRecord, failureRecordSchema, loadRecord } from "../../scenario/saved-runs.ts";
import { usualAround } from "../../scenario/suite.ts";
import type { ScenarioHead } from "../../worlds/scenario.ts";

type Result = Summary["campaigns"][number];

/** So many failures of one scenario are repeated from their records. */
const maxRecords = 5;

/** The summary of the last run in this reports folder, if there is one. */
export function lastSummary(out: string): Summary | undefined {
  const file = join(out, "summary.json");
  return existsSync(file) ? readSummary(readFileSync(file, "utf8"), file) : undefined;
}

const nameOf = ({ name, case: own }: { readonly name: string; readonly case?: string | undefined }): string =>
  fullName(own === undefined ? { name } : { name, case: own });

const failuresOf = ({ failures }: Result): Result["failures"] => failures.filter(({ baseline }) => baseline !== "known");

/** What had an unexpected result last time or did not run, without the known failures of a baseline. */
export class LastFailed {
  private readonly results: readonly Result[];
  private readonly records: readonly { readonly seed: number; readonly record: FailureRecord }[];
  private readonly names: readonly string[];

  constructor(summary: Summary | undefined) {
    const { campaigns = [], skipped = [], notRun = [] } = summary ?? {};
    this.results = campaigns.filter(({ verdict, known }) => verdict !== "as expected" && known !== true);
    const byBug = new Map<string, (typeof this.records)[number]>();
    for (const { seed, signature, record: given } of this.results.flatMap(failuresOf)) {
      const record = failureRecordSchema.safeParse(given).data;
      if (record !== undefined) byBug.set(`${record.scenario} ${signature}`, { seed, record });
    }
    this.records = [...byBug.values()];
    const scenarios = [...this.results.map(({ scenario }) => scenario), ...skipped.filter(({ isError }) => isError), ...notRun];
    this.names = [...scenarios.map(nameOf), ...this.records.map(({ record }) => record.scenario)];
  }

  get isEmpty(): boolean {
    return this.names.length === 0;
  }

  /** The regressions of a scenario that has failed count too, since `--save` may just have written them. */
  includes(scenario: ScenarioHead): boolean {
    return this.names.some((name) => isNamed(scenario, name) || scenario.recorded?.scenario === name);
  }

  /**
   * Returns the regressions that repeat the shrunk failures of a scenario. They have no variations if `isExact`, since those may show a bug
   * that a baseline knows. `note` gets the reason if a record cannot be run.
   */
  regressionsOf(scenario: Scenario, catalogue: Catalogue, isExact: boolean, note: (line: string) => void): Scenario[] {
    const own = this.records.filter(({ record }) => isNamed(scenario, record.scenario)).slice(0, maxRecords);
    return own.flatMap(({ record }, i) => {
      const loaded = loadRecord(record, scenario, catalogue);
      if ("error" in loaded) {
        note(`--last-failed: a failure of ${fullName(scenario)} is stale, so only its seed runs again: ${loaded.error}`);
        return [];
      }
      const name = `${fullName(scenario)}.last-failed${i === 0 ? "" : `-${i + 1}`}`;
      const { file, line, description } = scenario;
      const explicit = {
        ...loaded,
        name,
        file,
        line,
        description,
        recorded: { ...loaded.recorded!, isLastFailed: true as const },
      };
      const [seed, around] = [loaded.explicit!.seed, isExact ? 0 : usualAround];
      const entry = { file, line, seed, around, reach: [], longestUs: record.longestUs, stale: "fail", expect: "valid" } as const;
      return regressionScenarios(entry, explicit, file, catalogue);
    });
  }

  /** Returns the scenario with seeds that include those that have failed. `runs` is the number that it would otherwise get. */
  withFailedSeeds(scenario: Scenario, baseSeed: number, runs = scenario.runs): Scenario {
    const last = this.results.find((result) => isNamed(scenario, nameOf(result.scenario)));
    if (last === undefined || last.runs === 0 || scenario.explicit !== undefined || scenario.from !== undefined) return scenario;
    const seeds = failuresOf(last).map(({ seed }) => seed);
    const [first = -1] = seeds.filter((seed) => seed >= last.baseSeed && seed < last.baseSeed + last.runs).sort((a, b) => a - b);
    const isCovered = first < 0 ? last.baseSeed === baseSeed && last.runs <= runs : first >= baseSeed && first < baseSeed + runs;
    if (isCovered) return scenario;
    // A limit or a gap concerns all runs together.
    if (first < 0) return { ...scenario, from: last.baseSeed, runs: Math.max(runs, last.runs) };
    return { ...scenario, from: Math.max(last.baseSeed, first - runs + 1), runs };
  }
}
