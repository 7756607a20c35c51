/** The `Reporter` interface: a pure function from results to text. One file = one reporter or one file of a failure's folder. */

import type { BaselineComparison } from "../campaign/baseline/index.ts";
import type { Campaign, Failure, Suite } from "../campaign/campaign.ts";
import type { HolderPeriod } from "../run/metrics/holders.ts";
import type { FailureRecord } from "../scenario/saved-runs.ts";
import type { TraceRecord } from "../sim/model/trace.ts";
import type { Workload } from "../workloads/workload.ts";
import type { Scenario } from "../worlds/scenario.ts";
import type { OtherReport } from "./html/model.ts";
import type { MissingPartSink } from "./missing.ts";
import type { FolderUse, ReportedRun } from "./reported-run.ts";
import type { Detection, Scored } from "./reporters/confidence.ts";

/**
 * The parts of a workload that reports need: how to format its operations in histories and sentences, and its model.
 */
export type Words = Pick<Workload, "history" | "describe" | "describeForServers" | "model">;

export type Style = "bold" | "dim" | "red" | "green" | "yellow" | "cyan";

/** Colours a text, or leaves it as it is. */
export type Paint = (style: Style, text: string) => string;

/** For files, and for terminals without colour. */
export const noPaint: Paint = (_style, text) => text;

/** From most to least verbose. */
export const logLevels = ["debug", "info", "warn", "error"] as const;
export type LogLevel = (typeof logLevels)[number];

/** A piece of a source file. */
export interface SourceLines {
  /** The number of the first line. */
  readonly first: number;
  readonly lines: readonly string[];
}

/** What a report needs to know beside the runs. */
export interface Setting extends MissingPartSink, FolderUse {
  /** What the commands that start real processes end with. Only the console of a user who has consented to `--no-isolation` gets it. */
  readonly consentFlag?: string;
  /** The words of the workload of this name. */
  readonly words: (workload: string, roundTrip?: Scenario["roundTrip"], settings?: unknown) => Words;
  /** An explicit scenario as the YAML that replays it. `origin` is the scenario that has found it. */
  readonly yaml: (scenario: Scenario, origin?: Scenario) => string;
  /** What a check demands, in a sentence: for an invariant, its theorem. Undefined for a check that does not say. */
  readonly demands: (scenario: Scenario, check: string) => string | undefined;
  /** What the scenario's mutant does wrong, in a sentence. */
  readonly breaks: (scenario: Scenario) => string | undefined;
  /** For containers: a sentence that says where the settings of their servers go. */
  readonly placeOfSettings?: (scenario: Scenario) => string | undefined;
  /** The nodes that the protocol's selectors pointed at during a run. Absent if the protocol is unknown. */
  readonly holders?: (scenario: Scenario, trace: readonly TraceRecord[], endUs: number) => readonly HolderPeriod[];
  /** The lines around a place in the source ("protocols/raft/log.ts:87"); undefined where it cannot be read. */
  readonly source?: (site: string) => SourceLines | undefined;
  /** The terminal's width in columns. Absent without a terminal; then only stories are wrapped, at 80. */
  readonly width?: number;
  /** With figures that are left out otherwise: faults, responses, goals, latencies. */
  readonly verbose?: boolean;
  /** What every HTML page carries with it. */
  readonly page: PageParts;
  /** The reports folder as the user gave it, with forward slashes. */
  readonly out: string;
  /** Called whenever a report is written to `folder`, because the user may have edited the one in `kept`. */
  readonly onKeptFolder?: (kept: string, folder: string) => void;
  /** The text of a source file; undefined if it cannot be read. */
  readonly readSource?: (path: string) => string | undefined;
  readonly paint: Paint;
  /** Reports that earlier commands left in the folder. */
  readonly others?: readonly OtherReport[];
  /** What `seedquake mutants` has measured before; absent when it has not. */
  readonly measured?: readonly Detection[];
  /** What `seedquake mutate` has measured before. */
  readonly scored?: readonly Scored[];
  /** What `--last-failed` and `--save` need of a failure of the scenario `origin`. */
  readonly recordOf?: (origin: Scenario, failure: Failure) => FailureRecord | undefined;
  /** What the baseline knows of this suite; absent without one. */
  readonly baseline?: BaselineComparison;
  /** Returns the path of a file from the root of the repository, which CI servers expect. */
  readonly fromRoot?: (file: string) => string;
  /** How many runs on real processes are kept, for each scenario and verdict. Default: all. */
  readonly maxLiveRuns?: number;
  /** The lowest level written to run.log. Default: "debug", which includes everything. */
  readonly logLevel?: LogLevel;
  readonly platform?: Platform;
}

/** The computer that has made the runs, as `process.platform`, `process.arch` and `process.versions.node` name it. */
export interface Platform {
  readonly os: string;
  readonly arch: string;
  readonly node: string;
}

/** The script and the style of the HTML pages, each one text. Both are empty in a build that was made without them. */
export interface PageParts {
  readonly script: string;
  readonly style: string;
}

export const noPage: PageParts = { script: "", style: "" };

/** The layout that the lines of all campaigns share. */
export interface Look {
  readonly nameWidth: number;
  /** Omits the stories of expected violations, which are noise when many scenarios run. */
  readonly short: boolean;
  /** All scenarios of the run, including those that are still to come. */
  readonly scenarios?: readonly Scenario[];
}

/** A reporter's incremental output while scenarios run. The pieces together equal the output of `render`. */
export interface Live {
  /** After the last campaign of `campaigns`. */
  each(campaigns: readonly Campaign[], reported: ReadonlyMap<Failure, ReportedRun>, setting: Setting, look: Look): string;
  end(suite: Suite, setting: Setting): string;
}

/** Reports on a whole invocation. To add one, write a file and list it in index.ts. */
export interface Reporter {
  /** As in `--reporter junit`. */
  readonly name: string;
  /** One sentence, for the help. */
  readonly doc: string;
  /** The file in the reports folder that always holds it; absent for what only goes to the terminal. */
  readonly file?: string;
  readonly live?: Live;
  /** True if it can share the terminal with another reporter, because a CI server picks its lines out of the log. */
  readonly beside?: true;
  render(suite: Suite, setting: Setting): string;
}

/** One file in the folder of a run. Adding one is a file and a line in index.ts. */
export interface RunFile {
  readonly name: string;
  /** `undefined` when there is nothing to write for this run (a counterexample of a run that was valid). */
  render(reported: ReportedRun, setting: Setting): string | undefined;
  /** For a file that may be too large for one string: the same text, in pieces that end with a line. */
  stream?(reported: ReportedRun): Iterable<string>;
}

/** Returns the words for the operations of a scenario. */
export function wordsOf(
  { workload, roundTrip }: Pick<Scenario, "workload" | "roundTrip">,
  { words }: Pick<Setting, "words">,
): Words {
  return words(workload.name, roundTrip, workload.settings);
}
