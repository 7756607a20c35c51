/** Searches one release with its system's scenario, and shrinks and replays a failure. */

import { appendFileSync, cpSync, existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { installSet, packageSets } from "../../testing/packages.ts";
import { installOnce } from "./install.ts";
import { checkout, runLimited } from "./limited-command.ts";
import { installers, type Release, type Row } from "./rows.ts";

interface Size {
  readonly operations: number;
  readonly faults: number;
}

export interface Failure {
  readonly seed: number;
  readonly violation: { readonly check: string; readonly sentence: string };
  readonly before: Size;
  readonly after: Size;
  readonly folder: string;
}

export interface Search {
  readonly runs: number;
  /** Includes the setup and the start of seedquake. */
  readonly seconds: number;
  /** The violation that has ended the search. */
  readonly found: Failure | undefined;
  /** The violations before it. */
  readonly others: readonly Failure[];
}

/** A folder with a release and its scenario. */
export interface Project {
  readonly folder: string;
  readonly scenario: string;
}

/** Its path is fixed, because conda writes it into the programs, and so it may change a run. */
const cache = join(checkout, "reports/bench-published");

/** Installs what the cache lacks. The project stays there, so that its counterexamples can be replayed. @throws Error if an installer fails */
export function prepareProject({ system }: Row, { version, options }: Release): Project {
  if (!existsSync(join(cache, "node_modules"))) installSet(packageSets.publishedBugs, cache);
  const folder = join(cache, `${system}-${version}`);
  installOnce(installers[system], join(folder, "release"), version);
  const sources = join(checkout, "harness/dev/bench/published/systems");
  for (const name of readdirSync(sources)) if (/\.(?:ts|py)$/.test(name)) cpSync(join(sources, name), join(folder, name));
  cpSync(join(checkout, "scenarios/live/zookeeper/session.ts"), join(folder, "session.ts"));
  const scenario = options === undefined ? `${system}.yaml` : `${system}-with-options.yaml`;
  cpSync(join(sources, `${system}.yaml`), join(folder, scenario));
  if (options !== undefined) appendFileSync(join(folder, scenario), `env: ${JSON.stringify({ OPTIONS: options })}\n`);
  return { folder, scenario };
}

async function run({ folder, scenario }: Project, flags: readonly string[], maxSeconds: number) {
  const summary = join(folder, "reports/summary.json");
  rmSync(summary, { force: true });
  const { status, output, seconds } = await runLimited(folder, ["run", scenario, "--workers", "1", ...flags], maxSeconds);
  if (status === null && seconds >= maxSeconds) return { output, seconds, runs: 0, failure: undefined };
  if (status === 2 || !existsSync(summary)) throw new Error(output);
  const [campaign] = JSON.parse(readFileSync(summary, "utf8")).campaigns as { runs: number; failures: Failure[] }[];
  return { output, seconds, runs: campaign?.runs ?? 0, failure: campaign?.failures[0] };
}

export interface Limits {
  readonly maxSeconds: number;
  readonly maxRuns?: number;
}

/** Tries the seeds from 1 on. A release may have other bugs, so the search continues after a violation that is not the row's. */
export async function search(project: Project, row: Row, { maxSeconds, maxRuns = 100_000 }: Limits): Promise<Search> {
  const others: Failure[] = [];
  let [runs, seconds] = [0, 0];
  while (seconds < maxSeconds && runs < maxRuns) {
    const flags = ["--seed", String(runs + 1), "--runs", String(maxRuns - runs), "--bail", "--shrink", "none"];
    const { failure, ...spent } = await run(project, flags, maxSeconds - seconds);
    seconds += spent.seconds;
    runs = failure?.seed ?? runs + spent.runs;
    if (failure === undefined) break;
    if (row.symptom.test(failure.violation.sentence)) return { runs, seconds, found: failure, others };
    others.push(failure);
  }
  return { runs, seconds, found: undefined, others };
}

export interface Shrunk {
  /** Undefined if the seed has not failed again. */
  readonly failure: Failure | undefined;
  readonly seconds: number;
  /** Whether the counterexample has shown the same violation in a new process. */
  readonly isReplayed: boolean;
  readonly story: string;
}

/** Whether the counterexample shows the row's symptom in a new process. */
export async function replays({ folder }: Project, { symptom }: Row, failure: Failure): Promise<boolean> {
  const args = ["replay", join(failure.folder, "counterexample.yaml"), "--out", "replayed"];
  const { status, output } = await runLimited(folder, args, Number.POSITIVE_INFINITY);
  return status === 1 && symptom.test(output.replace(/\s+/g, " "));
}

/** Runs the seed again in a new process and shrinks it, and replays the counterexample in a third one. */
export async function shrinkAndReplay(project: Project, row: Row, seed: number, maxSeconds: number): Promise<Shrunk> {
  const { failure, seconds, output } = await run(project, ["--seed", String(seed), "--runs", "1"], maxSeconds);
  const isReplayed = failure !== undefined && (await replays(project, row, failure));
  return { failure, seconds, isReplayed, story: output };
}
