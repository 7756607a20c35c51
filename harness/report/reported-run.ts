/** A run with what reports need beside it: its scenario, its origin, and the folder of its report. */

import type { Campaign, Failure } from "../campaign/campaign.ts";
import { idOf } from "../campaign/failure-groups.ts";
import type { Disruption } from "../check/servers/disruptions.ts";
import { faultCount } from "../run/failure/shrink/shrink.ts";
import type { TracedRun } from "../run/run.ts";
import { scenarioOfSeed } from "../run/seeds.ts";
import type { TraceRecord } from "../sim/model/trace.ts";
import { fullName, type Scenario } from "../worlds/scenario.ts";
import { argument, folderName, inFolder, raceFileName, replayCommand } from "./words/names.ts";
import { endedEarly, sizes } from "./words/sizes.ts";
import { count, visible } from "./words/text.ts";

export type Why = Pick<Failure, "necessity" | "noReturn">;

export interface ReportedRun {
  /** The scenario that the user asked for. */
  readonly origin: Scenario;
  /** What ran: the minimal explicit scenario of a failure, else the same. */
  readonly scenario: Scenario;
  readonly run: TracedRun;
  /** Its folder inside the reports folder. */
  readonly folder: string;
  /** The folder that it would have had, if the user had not edited the report in there. */
  readonly keptFolder?: string;
  /** Whether its scenario is written as a counterexample, although it is not a failure of a campaign. */
  readonly isCounterexample?: boolean;
  /** Present when it is a failure of a campaign. */
  readonly failure?: Failure;
  /** The parts that the violation needs, and its point of no return. Only for an explicit plan. */
  readonly why?: Why;
  /** The standard disruptions of all runs of that failure's campaign. */
  readonly disruptions?: readonly Disruption[] | undefined;
  /** Navigation links from its page to others. Absent for a standalone run. */
  readonly links?: { readonly index: string; readonly previous?: string; readonly next?: string };
}

/** A run that was asked for by its seed, whatever its verdict. */
export function reportedRun(scenario: Scenario, run: TracedRun): ReportedRun {
  return { origin: scenario, scenario: scenarioOfSeed(scenario, run.seed), run, folder: folderName(scenario, run.seed) };
}

/** A failure by itself, without what its campaign and its suite add. */
export function reportedFailure(origin: Scenario, failure: Failure): ReportedRun {
  const { scenario, run } = failure;
  return { origin, scenario, run, failure, why: failure, folder: folderName(origin, idOf(failure)) };
}

/** What decides whether a report may take a folder. */
export interface FolderUse {
  /** Whether the user may have edited the report in this folder inside the reports folder. A new report then takes another folder. */
  readonly mayBeEdited?: (folder: string) => boolean;
}

/** Appends a number to the report's folder if the user has edited that folder, or if it is among the lower-case names in `taken`. */
export function inFreeFolder<Report extends Pick<ReportedRun, "folder" | "keptFolder">>(
  reported: Report,
  { mayBeEdited }: FolderUse,
  taken?: ReadonlySet<string>,
): Report & Pick<ReportedRun, "keptFolder"> {
  let { folder, keptFolder } = reported;
  for (let i = 2; ; folder = `${reported.folder}.${i++}`) {
    // Some file systems are case-insensitive.
    if (taken?.has(folder.toLowerCase()) === true) continue;
    if (mayBeEdited?.(folder) !== true) return { ...reported, folder, ...(keptFolder !== undefined && { keptFolder }) };
    keptFolder ??= folder;
  }
}

/**
 * The failures of a suite in order, each with a folder of its own: where two scenarios have the same name ("a/b" and "a-b"),
 * the later one's folder gets a number. The names of the first campaigns do not depend on later ones.
 */
export function reportedFailures(campaigns: readonly Campaign[], use: FolderUse = {}): ReadonlyMap<Failure, ReportedRun> {
  const reported = new Map<Failure, ReportedRun>();
  const taken = new Set<string>();
  for (const { scenario: origin, failures, metrics } of campaigns) {
    for (const failure of failures) {
      const folder = failure.fromTest?.folder ?? folderName(origin, idOf(failure));
      const own = inFreeFolder(
        { ...reportedFailure(origin, failure), folder, disruptions: metrics.search?.disruptions },
        use,
        taken,
      );
      taken.add(own.folder.toLowerCase());
      reported.set(failure, own);
    }
  }
  const pages = [...reported].map(([failure, { folder }]) => ({
    failure,
    address: `../${encodeURIComponent(folder)}/report.html`,
  }));
  for (const [i, { failure }] of pages.entries()) {
    const [previous, next] = [pages[i - 1]?.address, pages[i + 1]?.address];
    const links = {
      index: "../index.html",
      ...(previous === undefined ? {} : { previous }),
      ...(next === undefined ? {} : { next }),
    };
    reported.set(failure, { ...reported.get(failure)!, links });
  }
  return reported;
}

/** The command that repeats exactly this run. */
export function replayOf(reported: ReportedRun, out: string): string {
  if (reported.failure?.fromTest !== undefined) return replayCommand(inFolder(out, reported.folder, raceFileName));
  return reported.failure === undefined
    ? asFound(reported)
    : replayCommand(inFolder(out, reported.folder, "counterexample.yaml")) + liveFlag(reported.origin);
}

/** The command that analyses a shrunk failure. Undefined if that has been done, or if its runs do not repeat. */
export function explainOf(reported: ReportedRun, out: string): string | undefined {
  const { failure, why, origin } = reported;
  const canExplain = (failure?.shrinkRuns ?? 0) > 0 && failure?.fromTest === undefined && origin.live !== true;
  return canExplain && (why?.necessity ?? why?.noReturn) === undefined ? `${replayOf(reported, out)} --explain` : undefined;
}

/** The command that repeats the run before it was shrunk. It does not apply to a finding of `seedquake race`. */
export function asFound({ origin, run, failure }: ReportedRun): string {
  return commandForSeed(origin, failure?.seed ?? run.seed);
}

/** The command that repeats a seed of a scenario. It needs no report. */
export function commandForSeed(origin: Scenario, found: number): string {
  if (origin.recorded?.isLastFailed === true)
    return `npx seedquake run ${argument(origin.file)} --last-failed${liveFlag(origin)}`;
  if (origin.variations !== undefined) return `npx seedquake run ${argument(origin.variations.suite)}${liveFlag(origin)}`;
  const seed = origin.explicit === undefined ? found : undefined;
  return replayCommand(origin.file, seed, origin.case, seed === undefined ? undefined : origin.strategy) + liveFlag(origin);
}

const liveFlag = ({ live }: Scenario): string => (live === true ? " --live" : "");

/** What every report of a run on real processes says. */
export const doesNotRepeat = "these runs do not repeat exactly: the plan is the same each time, and the outcome may differ";

/** The command that continues shrinking, if the budget ran out. A counterexample is shrunk like any other scenario. */
export function smallerOf({ origin, folder, failure }: ReportedRun, out: string): string | undefined {
  return failure !== undefined && endedEarly(failure)
    ? `npx seedquake run ${argument(inFolder(out, folder, "counterexample.yaml"))}${liveFlag(origin)}`
    : undefined;
}

/**
 * The trace with the violation inserted at its time. A history is checked after its run, so its violation has no
 * record.
 */
export function judgedTrace({ trace, violation }: TracedRun): readonly TraceRecord[] {
  if (violation === undefined || trace.some(({ kind }) => kind === "violation")) return trace;
  const { atUs, check, sentence } = violation;
  const after = trace.findIndex((record) => record.atUs > atUs);
  const place = after < 0 ? trace.length : after;
  return [
    ...trace.slice(0, place),
    { n: 0, atUs, node: "", cause: 0, kind: "violation", check, sentence },
    ...trace.slice(place),
  ];
}

/** The plan of a server may have far more operations than its clients get to. */
function invokedText({ story, violation, plan, history, maintenance = [] }: TracedRun): string {
  if (story !== "servers" || violation === undefined) return "";
  const planned = new Set(plan.operations.map(({ id }) => id));
  const invoked = [...history, ...maintenance].filter(({ id, invokedAtUs }) => planned.has(id) && invokedAtUs <= violation.atUs);
  return invoked.length === planned.size ? "" : ` (${invoked.length} before the violation)`;
}

/**
 * The heading of every text report on a run: its name, what went wrong (by default the checker's sentence), and its
 * size.
 */
export function heading({ origin, scenario, run, failure }: ReportedRun, headline?: string): string[] {
  const { violation, seed, plan, digest } = run;
  const verdict = violation === undefined ? run.verdict : `${visible(violation.check)} is violated`;
  const sentence = headline ?? visible(violation?.sentence ?? run.unknown ?? "");
  if (failure?.fromTest !== undefined)
    return [`${visible(failure.fromTest.test)}: ${verdict}`, ...(sentence === "" ? [] : [sentence])];
  return [
    `${visible(fullName(origin))}, seed ${failure?.seed ?? seed}: ${verdict}`,
    ...(sentence === "" ? [] : [sentence]),
    [
      count(scenario.servers.length, "node"),
      count(scenario.clients.length, "client"),
      `${count(plan.operations.length, "operation")}${invokedText(run)}`,
      count(faultCount(plan), "fault"),
      `digest ${digest}`,
    ].join(", "),
    ...(failure?.unconfirmed === true ? ["not replayed, because the search was interrupted; replay it to see its story"] : []),
    ...(origin.live === true ? [`on real processes; ${doesNotRepeat}`] : []),
    ...(failure !== undefined && endedEarly(failure)
      ? [`partly shrunk: ${sizes(failure)}; to continue, pass the counterexample.yaml in this folder to \`seedquake run\``]
      : []),
  ];
}
