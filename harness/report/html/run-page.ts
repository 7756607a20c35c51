/** The data for the page of one run. */

import type { Failure } from "../../campaign/campaign.ts";
import { type Observation, withExample } from "../../observations/observation.ts";
import { faultCount } from "../../run/failure/shrink/shrink.ts";
import { metricsOf } from "../../run/metrics/metrics.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { fullName, type Scenario } from "../../worlds/scenario.ts";
import { causeFor } from "../cause/index.ts";
import { curve, noReturnSentence } from "../failure/lost.ts";
import { outlineOf } from "../failure/outline.ts";
import { partOf } from "../missing.ts";
import { asFound, explainOf, judgedTrace, type ReportedRun, replayOf, smallerOf } from "../reported-run.ts";
import type { Setting } from "../reporter.ts";
import { wordsOf } from "../reporter.ts";
import { inspectionCommands } from "../servers/failure/inspection.ts";
import { clusterPart, withoutLeaders } from "../servers/html/cluster-part.ts";
import { pageDisruptions } from "../servers/html/disruptions-part.ts";
import { asDrawn, profilesIn, withoutPageMoments, withProfileLanes } from "../servers/html/profiles.ts";
import { correlationLines, dashboardPart } from "../telemetry/index.ts";
import { baselineMark } from "../words/sentences.ts";
import { endedEarly, finalRequestsOf, isFromSearch } from "../words/sizes.ts";
import { count, visible } from "../words/text.ts";
import { causePart, sourcePart } from "./cause-part.ts";
import { drawnRecords, type Focus } from "./drawn-records.ts";
import { faultBands } from "./fault-bands.ts";
import { runHistory } from "./history-part.ts";
import { logsPart } from "./logs-part.ts";
import { type Diagram, type Lane, pageFormat, type RunPage, type StoryStep } from "./model.ts";
import { ownFileOf, portableFolder } from "./own-file.ts";
import { pack, packState, Values } from "./pack.ts";
import { storyStepsOf } from "./steps.ts";
import { storyMessagesOf } from "./story-messages.ts";
import { waitsPart } from "./waits-part.ts";

/** A few more lines than on a terminal: a page scrolls. */
const longestStory = 30;

export function runPage(reported: ReportedRun, setting: Setting): RunPage {
  const { run, origin, scenario, failure, why } = reported;
  const { violation } = run;
  const words = wordsOf(scenario, setting);
  const sentence = violation?.sentence ?? run.unknown;
  const demands = violation === undefined ? undefined : setting.demands(scenario, violation.check);
  const trace = judgedTrace(run);
  const lacks: string[] = [];
  /** A part that fails leaves the others as they are. */
  const part = <K extends keyof RunPage>(name: K, make: () => RunPage[K]): Partial<Pick<RunPage, K>> => {
    const made = partOf(setting, `${reported.folder}/report.html, ${name}`, make);
    if (made === undefined) lacks.push(name);
    return made === undefined ? {} : ({ [name]: made } as Pick<RunPage, K>);
  };
  const cause = causeFor(reported, setting);
  const { steps, left } = cause === undefined ? outlineOf(run, words, longestStory) : { steps: [], left: 0 };
  const { source } = setting;
  const told = cause && causePart(cause);
  const story = { steps: storyStepsOf(steps), left };
  const out = portableFolder(setting.out);
  const correlation = correlationLines(run, scenario);
  const held = withoutPageMoments(setting.holders?.(scenario, run.trace, run.virtualUs) ?? []);
  const servers = scenario.servers.map(({ id }) => id);
  const hasCluster = run.story === "servers";
  const otherHolders = hasCluster ? withoutLeaders(held) : held;
  return {
    page: "run",
    format: pageFormat,
    title:
      failure?.fromTest === undefined ? `${fullName(origin)}, seed ${failure?.seed ?? run.seed}` : visible(failure.signature),
    verdict: run.verdict,
    headline: headlineOf(reported, setting),
    ...(sentence === undefined ? {} : { sentence: cause?.headline ?? visible(sentence) }),
    ...(demands === undefined ? {} : { demands }),
    description: origin.description,
    about: aboutRows(reported, setting),
    commands: commands(reported, { ...setting, out }),
    ownFile: ownFileOf(reported, out),
    ...(scenario.explicit === undefined ? {} : part("yaml", () => setting.yaml(scenario, origin))),
    ...(told && { cause: told }),
    story,
    ...(source === undefined ? {} : part("sources", () => sourcePart(trace.map(asDrawn), cause, source))),
    ...(reported.links === undefined ? {} : { links: reported.links }),
    ...(why?.necessity === undefined ? {} : { necessity: why.necessity }),
    ...(why?.noReturn === undefined
      ? {}
      : { noReturn: { sentence: noReturnSentence(why.noReturn, run, true) ?? "", ...curve(why.noReturn) } }),
    endUs: trace.at(-1)?.atUs ?? run.virtualUs,
    ...(cause?.timeUnit && { timeUnit: cause.timeUnit }),
    faults: faultBands(run),
    diagram: diagram(reported, numberViolation(trace, cause?.headline), told?.steps, story.steps),
    ...(run.story === "servers" && part("logs", () => logsPart(run))),
    ...part("history", () => runHistory(run, words)),
    ...part("metrics", () => metricsOf(run.trace, run.history, run.samples, run.virtualUs)),
    ...(run.samples.length === 0 ? {} : { samples: run.samples }),
    ...part("dashboard", () => dashboardPart(reported)),
    ...(correlation.length === 0 ? {} : { correlation }),
    ...(otherHolders.length === 0 ? {} : { held: otherHolders }),
    ...(hasCluster && part("cluster", () => clusterPart(run, servers, held, words, reported.scenario.services !== undefined))),
    ...disruptionsPart(reported),
    ...(lacks.length === 0 ? {} : { missing: lacks }),
  };
}

function headlineOf({ run, failure }: ReportedRun, setting: Setting): string {
  const { violation } = run;
  return violation === undefined
    ? `${run.verdict}: ${run.verdict === "valid" ? "nothing was violated" : "undecided"}`
    : `${visible(violation.check)} is violated${baselineMark(failure, setting)}`;
}

/** A failure has the table of its campaign, and a replayed run only its own rows. */
function disruptionsPart({ origin, run, disruptions }: ReportedRun): Pick<RunPage, "disruptions" | "hasCampaignDisruptions"> {
  const rows = disruptions ?? run.search?.disruptions?.filter(({ seed }) => seed === run.seed);
  const failed = run.disruption === undefined ? [] : [run.disruption.row.name];
  return { disruptions: pageDisruptions(origin, rows, failed), ...(disruptions && { hasCampaignDisruptions: true }) };
}

function aboutRows(reported: ReportedRun, setting: Setting): [string, string][] {
  const { run, origin, scenario, failure } = reported;
  if (failure?.fromTest !== undefined)
    return [
      ["test", visible(failure.fromTest.test)],
      ["command", visible(origin.testCommand ?? "")],
    ];
  const breaks = setting.breaks(origin);
  const small = (before: number | undefined, after: number, noun: string): string =>
    before === undefined || before === after ? count(after, noun) : `${before} -> ${count(after, noun)}`;
  const { before } = failure ?? {};
  return [
    ["scenario", `${origin.file}${origin.case === undefined ? "" : `, case ${origin.case}`}`],
    ["protocol", origin.protocol],
    ...(origin.mutant === undefined
      ? []
      : [["mutant", `${origin.mutant}${breaks === undefined ? "" : `: ${visible(breaks)}`}`] as [string, string]]),
    ["checks", [...new Set([...origin.check, ...(origin.observe === undefined ? [] : ["alerts"])])].join(", ")],
    [
      failure === undefined || isFromSearch(failure) ? "size" : failure.minimal ? "shrunk" : "partly shrunk",
      [
        small(before?.nodes, scenario.servers.length, "node"),
        small(before?.clients, scenario.clients.length, "client"),
        small(before?.operations, run.plan.operations.length, "operation"),
        small(before?.faults, faultCount(run.plan), "fault"),
        ...finalRequestsOf(run),
      ].join(", ") +
        (failure === undefined || isFromSearch(failure)
          ? ""
          : ` in ${count(failure.shrinkRuns, "run")}${describeMinimality(failure)}`),
    ],
    ["seed", String(failure?.seed ?? run.seed)],
    ["digest", run.digest],
    ...(run.observations === undefined ? [] : [["observations", describeObservations(run.observations)] as [string, string]]),
    ...(run.notes === undefined ? [] : [["notes", run.notes.map(visible).join(". ")] as [string, string]]),
  ];
}

/** An observation that recurs is shown once, with its first example. */
function describeObservations(observations: readonly Observation[]): string {
  const sentences = new Map<string, string>();
  for (const observation of observations)
    if (!sentences.has(observation.text)) sentences.set(observation.text, withExample(observation));
  return [...sentences.values()].map(visible).join(". ");
}

function describeMinimality(failure: Failure): string {
  if (failure.minimal && failure.violation.check === "alerts") return ": no fault can be left out";
  if (failure.minimal) return ": no operation and no fault can be left out";
  return endedEarly(failure) ? ": not minimal, because shrinking was stopped early" : "";
}

function commands(reported: ReportedRun, setting: Setting): { what: string; command: string }[] {
  return [...replayCommands(reported, setting), ...inspectionCommands(reported, setting)];
}

function replayCommands(reported: ReportedRun, { out }: Setting): { what: string; command: string }[] {
  if (reported.failure?.fromTest !== undefined) return [{ what: "try this race again", command: replayOf(reported, out) }];
  const what =
    reported.origin.live === true ? "try this plan again: runs on real processes do not repeat exactly" : "replay this run";
  const replay = { what, command: replayOf(reported, out) };
  if (reported.failure === undefined || isFromSearch(reported.failure)) return [replay];
  const smaller = smallerOf(reported, out);
  const explain = explainOf(reported, out);
  return [
    replay,
    ...(explain === undefined ? [] : [{ what: "find what it needs, and when it was decided", command: explain }]),
    { what: "the run before shrinking", command: asFound(reported) },
    ...(smaller === undefined ? [] : [{ what: "continue shrinking", command: smaller }]),
  ];
}

function lanesOf(scenario: Scenario, trace: readonly TraceRecord[]): Lane[] {
  const lanes: Lane[] = [
    ...scenario.clients.map((id): Lane => ({ id, kind: "client", role: "client" })),
    ...scenario.servers.map(({ id, role, spare }): Lane => ({ id, kind: spare === true ? "spare" : "server", role })),
  ];
  const known = new Set(lanes.map(({ id }) => id));
  for (const { node } of trace) {
    if (node === "" || known.has(node)) continue;
    known.add(node);
    lanes.push({ id: node, kind: "server", role: node === scenario.observe?.node ? "monitor" : "" });
  }
  return lanes;
}

/** Gives the violation the page's sentence. If it was found after the run, it gets a number between its neighbours', and the wrong response as its cause. */
function numberViolation(trace: readonly TraceRecord[], headline: string | undefined): readonly TraceRecord[] {
  return trace.map((found, i) => {
    if (found.kind !== "violation") return found;
    const record = headline === undefined ? found : { ...found, sentence: headline };
    if (record.n !== 0) return record;
    const response = trace.slice(0, i).findLast(({ kind, atUs }) => kind === "return" && atUs === record.atUs);
    return { ...record, n: (trace[i - 1]?.n ?? 0) + 0.5, cause: response?.n ?? 0 };
  });
}

function focusOf({ disruption }: ReportedRun["run"], steps: readonly StoryStep[]): Focus {
  return {
    fromUs: disruption?.fromUs ?? steps.find(({ weight }) => weight === "fault")?.atUs,
    steps: new Set(steps.flatMap(({ n, also = [] }) => [n, ...also])),
  };
}

/** `steps`: those of the cause. A run without one has an `outline`. */
function diagram(
  { scenario, run }: ReportedRun,
  trace: readonly TraceRecord[],
  steps: readonly StoryStep[] = [],
  outline: readonly StoryStep[] = [],
): Diagram {
  const profiles = profilesIn(trace);
  const focus = run.story === "servers" || profiles.size > 0 ? focusOf(run, steps) : undefined;
  const { records: drawn, complete } = drawnRecords(trace, focus);
  const lastN = complete === undefined ? Number.POSITIVE_INFINITY : drawn.at(-1)!.n;
  const firstN = drawn[0]?.n ?? 0;
  const values = new Values();
  const packed = pack(drawn.map(asDrawn), values);
  // What nodes were like before the first record that is drawn counts too.
  const states = run.states
    .filter(({ n }) => n <= lastN)
    .map((state) => packState(state.n < firstN ? { ...state, n: firstN - 1 } : state, values));
  const violation = drawn.find(({ kind }) => kind === "violation");
  const faultsEndUs = run.violation?.data?.["faultsEndUs"];
  return {
    ...(typeof faultsEndUs === "number" && { faultsEndUs }),
    lanes: withProfileLanes(lanesOf(scenario, trace), trace),
    trace: packed,
    states,
    left: trace.length - drawn.length,
    ...(run.disruption && { focusUs: run.disruption.fromUs }),
    ...(complete && { complete }),
    ...(violation === undefined ? {} : { violation: violation.n }),
    storyMessages: storyMessagesOf(drawn, [...steps, ...outline]),
    ...waitsPart(drawn, steps, new Set(run.staleWrites?.map(({ n }) => n))),
  };
}
