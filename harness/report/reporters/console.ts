/** What a terminal shows: a line for each scenario, and each failure as its story with the command that repeats it. */

import type { Campaign, Failure, Suite } from "../../campaign/campaign.ts";
import type { TracedRun } from "../../run/run.ts";
import { describeDamage } from "../../run/servers/damage.ts";
import { formatUs } from "../../text/units.ts";
import { withoutVolatile } from "../../text/volatile.ts";
import { fullName, type Scenario, type ScenarioHead } from "../../worlds/scenario.ts";
import { headlineFor } from "../cause/index.ts";
import { needsInShort, noReturnSentence } from "../failure/lost.ts";
import { storyLines } from "../failure/story.ts";
import { missingLines } from "../missing.ts";
import {
  asFound,
  doesNotRepeat,
  type ReportedRun,
  replayOf,
  reportedFailure,
  reportedFailures,
  smallerOf,
  type Why,
} from "../reported-run.ts";
import type { Live, Look, Paint, Reporter, Setting, Style } from "../reporter.ts";
import { inspectionHint, inspectionLines } from "../servers/failure/inspection.ts";
import { comparisonLines, disruptionLines } from "../servers/reporters/console-disruptions.ts";
import { stepLines } from "../servers/reporters/console-steps.ts";
import { correlationLines, scoreLines } from "../telemetry/index.ts";
import { operationShare } from "../words/figures.ts";
import { inFolder } from "../words/names.ts";
import {
  baselineLines,
  beyondLine,
  bugsLine,
  discoveriesLine,
  effective,
  failureSentence,
  found,
  fruitlessLine,
  isExpectedFind,
  isGood,
  newFirst,
  notRunLine,
  runsUntil,
  type Standing,
  standing,
  violatedPhrase,
} from "../words/sentences.ts";
import { sizes } from "../words/sizes.ts";
import { skippedCounts, skippedLine } from "../words/skipped.ts";
import { warningLines } from "../words/tested.ts";
import { count, percent, visible } from "../words/text.ts";
import { usualWidth, wrapped } from "../words/wrap.ts";
import { budgetSentence, confidenceLines, forecastSentence, thoroughnessSentence } from "./confidence.ts";
import { isBriefPass } from "./console-pass.ts";
import { simulationLines } from "./console-simulations.ts";
import { firstWarningLines, searchLines } from "./console-tested.ts";
import { campaignCosts } from "./costs.ts";

/** The mark and colour of each status, in the order of the final count. */
const looks = [
  ["as expected", "\u2713", "green"],
  ["passed", "!", "yellow"],
  ["violation", "\u2717", "red"],
  ["not found", "\u2717", "red"],
  ["inconclusive", "?", "yellow"],
  ["unknown", "?", "yellow"],
  ["known", "\u2717", "yellow"],
  ["interrupted", "!", "yellow"],
] as const satisfies readonly (readonly [Standing, string, Style])[];
/** The indentation of a failure's lines. */
const indent = 4;
const verdictWidth = Math.max(...looks.map(([verdict]) => verdict.length));
const runsWidth = "10000 runs".length;
/** The maximum number of other seeds listed. The rest are only counted. */
const maxSeeds = 10;

function lookOf(status: Standing): (typeof looks)[number] {
  return looks.find(([name]) => name === status)!;
}

function wallSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}

/**
 * One line: mark and verdict, name, runs, failed and unknown runs, wall-clock time. `verbose` adds faults, responses and
 * goals.
 */
export function campaignLine(
  campaign: Campaign,
  nameWidth: number,
  { paint, verbose = false }: Pick<Setting, "paint" | "verbose">,
  status: Standing = campaign.verdict,
): string {
  const { scenario, runs, invalid, unknown, goals, timing } = campaign;
  const [, mark, style] = lookOf(status);
  const faults = effective(campaign);
  const share = operationShare(campaign);
  const reached = Object.values(goals).filter((times) => times > 0).length;
  const finds = isExpectedFind(campaign) && !verbose;
  const stalenessUs = campaign.figures["staleness"];
  const figures = [
    ...(finds
      ? campaign.failures.slice(0, 1).map((failure) => found(campaign, failure))
      : [count(runs, "run").padStart(runsWidth)]),
    ...(scenario.mutant !== undefined && campaign.verdict === "as expected" && scenario.expect.kind === "valid"
      ? [`the mutant ${visible(scenario.mutant)} was not found`]
      : []),
    ...(campaign.cutShortOf === undefined ? [] : [`cut short by --time (${runs} of ${campaign.cutShortOf} planned)`]),
    ...(invalid === 0 || finds ? [] : [`${invalid} failed`]),
    ...(unknown === 0 ? [] : [`${unknown} unknown`]),
    ...(invalid === 0 || verbose ? serverFigures(campaign, verbose) : []),
    ...(stalenessUs === undefined || finds ? [] : [`reads up to ${formatUs(stalenessUs)} old`]),
    ...(verbose
      ? [
          faults.planned === 0 ? noFaults(scenario) : `faults ${faults.effective}/${faults.planned} effective`,
          ...(share === undefined ? ["no operations"] : []),
          ...(share?.outcome === "answered" ? [`answered ${share.percent}`] : []),
          ...(Object.keys(goals).length === 0 ? [] : [`goals ${reached}/${Object.keys(goals).length}`]),
        ]
      : []),
  ];
  const head = paint(style, `${mark} ${status.padEnd(verdictWidth)}`);
  return `${head}  ${visible(fullName(scenario)).padEnd(nameWidth)}  ${figures.join(", ")}  ${paint("dim", wallSeconds(timing.wallMs))}`;
}

/** What a pass of Linux servers rests on: "48% of operations succeeded", "leader 37 times". */
function serverFigures(campaign: Campaign, verbose: boolean): string[] {
  const { facts } = campaign.metrics;
  if (facts === undefined) return [];
  const { asked, ok, fail, info } = campaign.operations;
  const invoked = ok + fail + info;
  const share = operationShare(campaign);
  // Beside a table, the share would be taken for availability, although it depends on the faults.
  const isBesideTable = isBriefPass(campaign, { verbose }) || (!verbose && campaign.scenario.services !== undefined);
  const hasShare = share !== undefined && (share.isLow || !isBesideTable);
  // The facts that never occurred are listed as not tested.
  const occurred = Object.entries(facts).filter(([, times]) => times > 0);
  return [
    ...(hasShare ? [`${share.isLow ? "only " : ""}${share.percent} of operations succeeded`] : []),
    ...occurred.map(([name, times]) => `${visible(name)} ${count(times, "time")}`),
    ...(invoked < asked / 2 ? [`${percent(asked - invoked, asked)} of the planned operations never sent`] : []),
  ];
}

/** The exhaustive search replaces the scenario's planned faults with its own crashes and late messages. */
function noFaults({ strategy, faults }: Campaign["scenario"]): string {
  return strategy === "exhaustive" && faults.length > 0 ? "faults only as deviations" : "no faults";
}

function smallerLine(reported: ReportedRun, out: string, paint: Paint): string[] {
  const command = smallerOf(reported, out);
  return command === undefined ? [] : [`smaller   ${paint("cyan", command)} (continues shrinking)`];
}

function otherSeeds({ otherSeeds: seeds, moreSeeds = 0 }: Failure): string[] {
  if (seeds.length === 0) return [];
  const more = seeds.length > maxSeeds ? ` and ${seeds.length - maxSeeds + moreSeeds} more` : "";
  return [`also at   ${seeds.length === 1 ? "seed" : "seeds"} ${seeds.slice(0, maxSeeds).join(", ")}${more}`];
}

/** What the failure needs, and the moment that decided it. */
export function whyLines({ necessity = [], noReturn }: Why, run: TracedRun, width: number): string[] {
  const lost = noReturnSentence(noReturn, run);
  return [
    ...(necessity.length === 0 ? [] : wrapped(needsInShort(necessity, run), "needs     ", " ".repeat(10), width)),
    ...(lost === undefined ? [] : [`decided   ${lost}`]),
  ];
}

/** A command that repeats this run, as this user must type it. */
function typed(command: string, { origin }: ReportedRun, { consentFlag = "" }: Setting): string {
  return origin.live === true ? command + consentFlag : command;
}

/** Formats a failure: what went wrong, the events that led there, the replay commands, and the report's path. */
export function failureLines(campaign: Campaign, failure: Failure, reported: ReportedRun, setting: Setting): string[] {
  const { out, paint } = setting;
  return [
    ...violationLines(campaign, failure, reported, setting),
    "",
    `replay    ${paint("cyan", typed(replayOf(reported, out), reported, setting))}`,
    // After the whole search, the seed may name another finding.
    ...(campaign.coverage?.cutShort === true ? [] : [`as found  ${paint("dim", typed(asFound(reported), reported, setting))}`]),
    ...aboutLines(failure, reported, setting),
    `report    ${inFolder(out, reported.folder, "report.html")}`,
  ];
}

/** What went wrong, and the events that led there. */
function violationLines(campaign: Campaign, failure: Failure, reported: ReportedRun, setting: Setting): string[] {
  const { paint, width = usualWidth } = setting;
  const nth =
    failure.unconfirmed === true
      ? "found before the interrupt"
      : failure.seed >= campaign.baseSeed + campaign.runs && campaign.findings !== undefined
        ? `seed ${failure.seed}, one of the baseline's further seeds`
        : `seed ${failure.seed}, run ${runsUntil(campaign, failure)} of ${campaign.runs}`;
  const style = isExpectedFind(campaign) ? "bold" : "red";
  const inner = width - indent;
  return [
    ...wrapped(headlineFor(reported, setting), "", "", inner).map((line) => paint("bold", line)),
    `${paint(style, violatedPhrase(failure, setting))} (${nth})`,
    ...storyLines(reported, setting, inner, paint),
  ];
}

/** The story of a failure that is still to be shrunk. */
export function previewLines(origin: Scenario, failure: Failure, setting: Setting): string[] {
  const { seed, violation } = failure;
  const reported = reportedFailure(origin, failure);
  const inner = (setting.width ?? usualWidth) - indent;
  const story = [
    ...wrapped(headlineFor(reported, setting), "", "", inner),
    `${visible(violation.check)} is violated`,
    ...storyLines(reported, setting, inner),
  ];
  return [
    `${visible(fullName(origin))}: seed ${seed} has failed. Before shrinking, its story is:`,
    ...story.map((line) => (line === "" ? "" : `${" ".repeat(indent)}${line}`)),
    "shrinking may take a few minutes; Ctrl-C keeps the smallest run so far",
  ];
}

/** How small it is, and where else it was found. */
function aboutLines(failure: Failure, reported: ReportedRun, { out, paint }: Setting): string[] {
  const ids = correlationLines(reported.run, reported.scenario).map((line) => `tracing   ${line}`);
  return [...ids, ...smallerLine(reported, out, paint), ...otherSeeds(failure), `size      ${sizes(failure)}`];
}

/** The campaign's reason, if it adds anything to its failures. */
function reasonBeside({ scenario, verdict, code, reason, failures }: Campaign): string[] {
  // The reason gives the share of schedules covered.
  if (scenario.strategy === "exhaustive") return [reason];
  if (verdict === "as expected" || (verdict === "interrupted" && failures[0]?.unconfirmed === true)) return [];
  if (code === "not-judged") return reason.split("\n");
  // In the other cases the reason only repeats the first failure, as it was before shrinking.
  if (verdict !== "violation" || failures.length === 0 || code === "limit-exceeded") return [reason];
  return scenario.expect.kind === "valid" ? [] : [`expected a violation of ${scenario.expect.check}, but found another`];
}

function scenarioJudgesAlerts({ scenario: { observe } }: Campaign): boolean {
  return observe?.written.alerts !== undefined && observe.detectors.length === 0;
}

/** The full output for a campaign. `short` omits the stories of expected and known violations. */
export function campaignLines(
  campaign: Campaign,
  reported: ReadonlyMap<Failure, ReportedRun>,
  setting: Setting,
  { nameWidth, short, scenarios }: Look,
  earlier: readonly Campaign[] = [],
): string[] {
  const status = standing(campaign, setting);
  const { paint, out, verbose = false } = setting;
  const lines = [campaignLine(campaign, nameWidth, setting, status)];
  const expected = isExpectedFind(campaign);
  if (expected && short && !verbose) return lines;
  lines.push(...firstWarningLines(campaign, setting), ...disruptionLines(campaign, setting), ...stepLines(campaign, setting));
  if (expected) {
    for (const failure of campaign.failures.slice(verbose ? 0 : 1))
      lines.push(`  ${found(campaign, failure)}${short ? `; ${sizes(failure)}` : ""}`);
  } else lines.push(...(status === "known" ? [campaign.reason] : reasonBeside(campaign)).map((line) => `  ${visible(line)}`));
  lines.push(...[...fruitlessLine(campaign), ...bugsLine(campaign), ...beyondLine(campaign)].map((line) => `  ${line}`));
  if (!isBriefPass(campaign, setting))
    lines.push(...discoveriesLine(campaign).flatMap((line) => wrapped(line, "  ", "    ", setting.width ?? usualWidth)));
  lines.push(...searchLines(campaign, earlier, setting, scenarios));
  // A campaign that ends at its first violation has scored too few runs to compare anything.
  if (!expected && !(short && status === "as expected" && scenarioJudgesAlerts(campaign) && !verbose))
    lines.push(...scoreLines(campaign.alerts, (setting.width ?? usualWidth) - 2, paint).map((line) => `  ${line}`));
  if (verbose)
    lines.push(
      ...[
        campaignCosts(campaign),
        thoroughnessSentence(campaign) ?? [],
        budgetSentence(campaign) ?? [],
        forecastSentence(campaign) ?? [],
      ]
        .flat()
        .map((line) => paint("dim", `  ${line}`)),
    );
  // The reason already describes the first failure.
  if (status === "known" && short)
    for (const failure of campaign.failures.slice(1))
      lines.push(`  ${failureSentence(headlineFor(reported.get(failure)!, setting), failure, setting)}`);
  if ((expected || status === "known") && short) {
    for (const own of verbose ? campaign.failures.map((failure) => reported.get(failure)!) : [])
      lines.push(paint("dim", `  ${typed(replayOf(own, out), own, setting)}`));
    return lines;
  }
  for (const failure of campaign.failures) {
    const own = reported.get(failure)!;
    const about = [
      ...(verbose ? [`as found  ${paint("dim", typed(asFound(own), own, setting))}`] : []),
      ...aboutLines(failure, own, setting),
    ];
    const inspection = verbose ? inspectionLines(own, setting, (setting.width ?? usualWidth) - indent, paint) : [];
    const whole = [...violationLines(campaign, failure, own, setting), "", ...about, ...inspection];
    if (lines.at(-1) !== "") lines.push("");
    lines.push(...whole.map((line) => (line === "" ? "" : `${" ".repeat(indent)}${line}`)));
  }
  if (campaign.failures.length > 0) lines.push("");
  return lines;
}

/** More failures than this are counted at the end; index.html has them all. */
const maxNamed = 10;

/**
 * For each failure: headline, report path, replay command, and how to look inside. Includes expected failures if there is only one
 * scenario.
 */
function failureNames({ campaigns, notRun = [] }: Suite, setting: Setting): string[] {
  const { out, paint, width = Number.POSITIVE_INFINITY } = setting;
  const reported = reportedFailures(campaigns, setting);
  const isAlone = campaigns.length + notRun.length === 1;
  const text = campaigns.filter((campaign) => isAlone || !isGood(standing(campaign, setting)));
  const all = text.flatMap((campaign) => {
    const [, mark, style] = lookOf(standing(campaign, setting));
    const named = (sentence: string): string[] => {
      const head = `${mark} ${visible(fullName(campaign.scenario))}: `;
      const [first = "", ...rest] = wrapped(sentence, head, "  ", width);
      return [`${paint(style, first.slice(0, head.length - 1))}${first.slice(head.length - 1)}`, ...rest];
    };
    if (campaign.failures.length === 0) return isAlone ? [] : [named(visible(campaign.reason))];
    return newFirst(campaign, setting).map((failure) => {
      const own = reported.get(failure)!;
      const { disruption } = failure.run;
      // The only failure has its whole headline a few lines above.
      const isBrief = isAlone && campaign.failures.length === 1 && disruption !== undefined && failure.unconfirmed !== true;
      return [
        ...named(failureSentence(isBrief ? visible(describeDamage(disruption)) : headlineFor(own, setting), failure, setting)),
        `  report  ${inFolder(out, own.folder, "report.html")}`,
        `  replay  ${paint("cyan", typed(replayOf(own, out), own, setting))}`,
        ...inspectionHint(own, setting).map((hint) => `  inside  ${hint}`),
      ];
    });
  });
  const left = all.length - maxNamed;
  return [
    ...all.slice(0, maxNamed).flatMap((lines) => ["", ...lines]),
    ...(left > 0 ? ["", `${count(left, "more failure")}: ${inFolder(out, "index.html")}`] : []),
  ];
}

/** The totals line: verdict counts, the base seed, and the reports folder. */
function suiteLine({ campaigns, baseSeed, interrupted, wallMs, cpuMs, skipped }: Suite, setting: Setting): string {
  const { out, paint } = setting;
  const stand = campaigns.map((campaign) => standing(campaign, setting));
  const counted = looks
    .map(([name, , style]) => [stand.filter((other) => other === name).length, name, style] as const)
    .filter(([n]) => n > 0)
    .map(([n, name, style]) => paint(style, `${n} ${name}`));
  const runs = campaigns.reduce((sum, campaign) => sum + campaign.runs, 0);
  const warnings = new Set(campaigns.flatMap(warningLines).map(withoutVolatile)).size;
  const said = [
    counted.length === 0 ? "nothing ran" : counted.join(", "),
    ...skippedCounts(skipped).map((text) => paint("yellow", text)),
    ...(warnings === 0 ? [] : [paint("yellow", count(warnings, "warning"))]),
    count(runs, "run"),
    `base seed ${baseSeed}`,
    wallSeconds(wallMs ?? campaigns.reduce((sum, { timing }) => sum + timing.wallMs, 0)),
    ...(cpuMs === undefined ? [] : [`${wallSeconds(cpuMs)} of CPU`]),
  ];
  return `${count(campaigns.length, "scenario")}: ${said.join("; ")}; reports in ${inFolder(out)}/${interrupted ? "; interrupted" : ""}`;
}

function liveLine({ campaigns }: Suite, { out, maxLiveRuns }: Setting): string[] {
  const live = campaigns.filter(({ scenario }) => scenario.live === true).length;
  if (live === 0) return [];
  const isCapped = campaigns.some(({ valid, invalid, unknown }) => Math.max(valid, invalid, unknown) > (maxLiveRuns ?? Infinity));
  const kept = isCapped ? `The first ${maxLiveRuns} runs with each verdict are` : "Every run is";
  return [`${count(live, "scenario")} ran on real processes; ${doesNotRepeat}. ${kept} kept in ${inFolder(out, "live")}/`];
}

/** The closing lines: scenarios not run, baseline notes, the verdicts, and each failure by name. */
export function endLines(suite: Suite, setting: Setting): string[] {
  const { paint, width } = setting;
  const isBrief = suite.campaigns.every((campaign) => isBriefPass(campaign, setting));
  const could = isBrief
    ? []
    : confidenceLines(suite, setting.measured ?? [], setting.scored, setting.verbose).map((line) => paint("dim", line));
  const notes = [
    ...skippedLine(suite),
    ...notRunLine(suite),
    ...baselineLines(setting),
    ...missingLines(setting),
    ...liveLine(suite, setting),
  ];
  return [
    ...comparisonLines(suite.campaigns, setting),
    // Lines are not wrapped in a file or a pipe, so that they can be searched.
    ...(width === undefined ? notes : notes.flatMap((line) => wrapped(line, "", "  ", width))),
    ...could,
    ...(setting.verbose === true ? suite.campaigns.flatMap((campaign) => simulationLines(campaign, paint)) : []),
    suiteLine(suite, setting),
    ...failureNames(suite, setting),
  ];
}

/** How wide the column of names is. */
export function nameWidth(names: readonly string[]): number {
  return Math.max(0, ...names.map((name) => visible(name).length));
}

/** A single scenario always shows its story. With several, those that are as expected are only listed. */
export function lookAt(all: readonly ScenarioHead[]): Look {
  const scenarios = all.filter((one): one is Scenario => "workload" in one);
  return { nameWidth: nameWidth(all.map(fullName)), short: all.length > 1, scenarios };
}

function lookOfSuite({ campaigns, notRun = [] }: Suite): Look {
  return lookAt([...campaigns.map(({ scenario }) => scenario), ...notRun]);
}

const live: Live = {
  each: (campaigns, reported, setting, look) =>
    campaignLines(campaigns.at(-1)!, reported, setting, look, campaigns.slice(0, -1))
      .map((line) => `${line}\n`)
      .join(""),
  end(suite, setting) {
    const last = suite.campaigns.at(-1);
    const before =
      last === undefined
        ? undefined
        : campaignLines(last, reportedFailures(suite.campaigns, setting), setting, lookOfSuite(suite)).at(-1);
    return [...(before === "" ? [] : [""]), ...endLines(suite, setting), ""].join("\n");
  },
};

export const consoleReporter: Reporter = {
  name: "console",
  doc: "a line for each scenario, each failure with its story",
  live,
  render: (suite, setting) => rendered(live, suite, setting, lookOfSuite(suite)),
};

/** Renders a live reporter's whole output for a finished suite. */
export function rendered({ each, end }: Live, suite: Suite, setting: Setting, look: Look): string {
  const reported = reportedFailures(suite.campaigns, setting);
  const pieces = suite.campaigns.map((_, i) => each(suite.campaigns.slice(0, i + 1), reported, setting, look));
  return pieces.join("") + end(suite, setting);
}
