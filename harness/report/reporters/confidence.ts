/**
 * Summarizes what a passing suite tested for each protocol: its runs, their variety, its faults and goals, and the mutants it would
 * catch.
 */

import type { Campaign, Suite } from "../../campaign/campaign.ts";
import { runsToRuleOut } from "../../campaign/thoroughness.ts";
import { fullName } from "../../scenario/index.ts";
import { isFound, type MutantRow, median, runsOf } from "../studies/mutants.ts";
import { count, seconds } from "../words/text.ts";

/** The inputs of a measurement. It is stale once they change. */
export interface MeasuredOn {
  /** The scenario files that were run, as the command line names them. */
  readonly files: readonly string[];
  /** SHA-256 of these files and of all code that they run. */
  readonly code: string;
}

/** What `seedquake mutants` has measured of a protocol: its mutants, each in campaigns of its own. */
export interface Detection {
  /** The name used in scenarios. For a user's protocol, this is its path. */
  readonly protocol: string;
  /** The scenario that was measured. Absent if it was the protocol's general one. */
  readonly scenario?: string;
  readonly mutants: number;
  /** Found by more than half of their campaigns. */
  readonly found: number;
  /** The median number of runs to find a mutant, among those found. */
  readonly medianRuns: number;
  /** The maximum number of runs per campaign. */
  readonly within: number;
  /** Absent in files of the first release. */
  readonly on?: MeasuredOn;
}

/** What `seedquake mutate` has measured of a scenario. */
export interface Scored {
  readonly scenario: string;
  readonly caught: number;
  readonly of: number;
  /** Absent in files of the first release. */
  readonly on?: MeasuredOn;
}

/** Summarizes the campaigns of mutants by protocol and scenario. */
export function detections(rows: readonly MutantRow[], within: number): readonly Detection[] {
  const keyOf = ({ scenario, asked }: MutantRow): string => JSON.stringify([scenario.protocol, asked]);
  return [...new Set(rows.map(keyOf))].map((key) => {
    const own = rows.filter((row) => keyOf(row) === key);
    const { scenario, asked } = own[0]!;
    const found = own.filter(isFound);
    const medians = found.map((row) => median(runsOf(row))).sort((a, b) => a - b);
    return {
      protocol: scenario.protocol,
      ...(asked === undefined ? {} : { scenario: asked }),
      mutants: own.length,
      found: found.length,
      medianRuns: medians.length === 0 ? 0 : median(medians),
      within,
    };
  });
}

export interface Confidence {
  readonly protocol: string;
  /** It ran on real processes. */
  readonly isLive?: true;
  /** Its nodes are Linux servers, in which no mutant can be planted. */
  readonly hasServers?: true;
  readonly runs: number;
  readonly virtualUs: number;
  /** Runs that differ from all others of their scenario. */
  readonly distinct: { readonly count: number; readonly exact: boolean };
  /** Fault items of the scenarios, how many of them really had an effect, and how many no run has planned. */
  readonly faults: {
    readonly items: number;
    readonly effective: number;
    readonly unplanned?: number;
    readonly deviations?: true;
  };
  /** The names of those that were planned, and had no effect. */
  readonly ineffective?: readonly string[];
  readonly goals: { readonly all: number; readonly reached: number };
  /** The mutants that this suite's own cases plant, and how many it caught. */
  readonly planted: { readonly mutants: number; readonly caught: number };
  readonly measured?: Detection;
  /** The mutation scores of this suite's scenarios. */
  readonly scored?: readonly Scored[];
}

/** One entry for each protocol that some scenario expects to be valid, in suite order. */
export function confidence(
  { campaigns }: Suite,
  measured: readonly Detection[],
  scores: readonly Scored[] = [],
): readonly Confidence[] {
  const names = new Set(campaigns.filter(isCorrect).map(({ scenario }) => scenario.protocol));
  return [...names].map((protocol) => {
    const own = campaigns.filter(({ scenario }) => scenario.protocol === protocol);
    const correct = own.filter(isCorrect);
    // The exhaustive search does not inject a scenario's faults as planned.
    const items = correct.filter(({ scenario }) => scenario.strategy !== "exhaustive").flatMap(applicableEffects);
    const hasServers = correct.some(({ metrics }) => metrics.facts !== undefined);
    const ineffective = items.flatMap(([name, { planned, effective }]) => (effective > 0 || planned === 0 ? [] : [name]));
    const unplanned = items.filter(([, { planned }]) => planned === 0).length;
    const reached = new Set(correct.flatMap(({ goals }) => Object.keys(goals).filter((goal) => goals[goal]! > 0)));
    const planted = own.filter(({ scenario }) => scenario.mutant !== undefined && scenario.expect.kind === "violation");
    const mutants = (some: readonly Campaign[]): number => new Set(some.map(({ scenario }) => scenario.mutant)).size;
    const titles = new Set(correct.map(({ scenario }) => fullName(scenario)));
    const known = detectionOf(
      measured.filter((one) => one.protocol === protocol),
      titles,
    );
    const scored = scores.filter(({ scenario }) => titles.has(scenario));
    return {
      protocol,
      runs: correct.reduce((sum, { runs }) => sum + runs, 0),
      ...(own[0]!.scenario.live && { isLive: true }),
      ...(hasServers && { hasServers: true }),
      virtualUs: correct.reduce((sum, { virtualUs }) => sum + virtualUs, 0),
      distinct: {
        count: correct.reduce((sum, { distinct }) => sum + distinct.count, 0),
        exact: correct.every(({ distinct }) => distinct.exact),
      },
      faults: {
        items: items.length,
        effective: items.length - ineffective.length - unplanned,
        ...(unplanned > 0 && { unplanned }),
        ...(correct.some(({ scenario }) => scenario.strategy === "exhaustive") ? { deviations: true } : {}),
      },
      ...(ineffective.length > 0 && { ineffective: [...new Set(ineffective)] }),
      goals: { all: new Set(correct.flatMap(({ goals }) => Object.keys(goals))).size, reached: reached.size },
      planted: { mutants: mutants(planted), caught: mutants(planted.filter(({ verdict }) => verdict === "as expected")) },
      ...(known === undefined ? {} : { measured: known }),
      ...(scored.length === 0 ? {} : { scored }),
    };
  });
}

/** `tolerated` duplicates datagrams in case a program sends any. */
function applicableEffects({ effects, metrics }: Campaign): [string, Campaign["effects"][string]][] {
  return Object.entries(effects).filter(
    ([id, { effective }]) => id !== "tolerated-udp-duplicates" || effective > 0 || metrics.usesUdp === true,
  );
}

/** The measurement of the suite's best-scoring scenario, or else of the protocol's general one. */
function detectionOf(all: readonly Detection[], titles: ReadonlySet<string>): Detection | undefined {
  const here = all.filter(({ scenario }) => scenario !== undefined && titles.has(scenario));
  const [best] = here.toSorted((a, b) => b.found / b.mutants - a.found / a.mutants);
  return best ?? all.find(({ scenario }) => scenario === undefined);
}

function isCorrect({ scenario }: Campaign): boolean {
  return scenario.mutant === undefined && scenario.expect.kind === "valid";
}

/** Up to this many protocols get a line each. With more, only totals are printed, and summary.json has the details. */
const maxLines = 6;

/** The "what was tested" summary. Empty unless every campaign is as expected, because failures matter more. Only if `isVerbose` does it name the scores that were not measured. */
export function confidenceLines(
  suite: Suite,
  measured: readonly Detection[],
  scores: readonly Scored[] = [],
  isVerbose = false,
): string[] {
  if (suite.interrupted || suite.campaigns.some(({ verdict }) => verdict !== "as expected")) return [];
  const all = confidence(suite, measured, scores);
  if (all.length === 0) return [];
  if (all.length <= maxLines)
    return ["what was tested:", ...all.map((one) => `  ${one.protocol}: ${line(one, isVerbose)}`), ...ruledOut(suite)];
  const lacking = all.filter((one) => one.measured === undefined && one.hasServers !== true).length;
  const sum = (of: (one: Confidence) => number): number => all.reduce((total, one) => total + of(one), 0);
  const known = all.flatMap((one) => one.measured ?? []);
  const [found, mutants] = [known.reduce((n, one) => n + one.found, 0), known.reduce((n, one) => n + one.mutants, 0)];
  const planted = { mutants: sum((one) => one.planted.mutants), caught: sum((one) => one.planted.caught) };
  const parts = [
    `${count(
      sum(({ runs }) => runs),
      "run",
    )} (${lasting(sum((one) => one.virtualUs))} of ${all.every(({ isLive }) => isLive) ? "real" : "virtual"} time)`,
    effects({
      effective: sum((one) => one.faults.effective),
      items: sum((one) => one.faults.items),
      unplanned: sum((one) => one.faults.unplanned ?? 0),
    }),
    `${sum((one) => one.goals.reached)} of ${count(
      sum((one) => one.goals.all),
      "goal",
    )} reached`,
    ...caughtMutants(planted),
    ...(known.length === 0 ? [] : [`the general scenarios find ${found} of ${count(mutants, "mutant")}`]),
    ...(lacking === 0 || !isVerbose
      ? []
      : [`mutation score not measured for ${count(lacking, "protocol")} (\`seedquake mutants\`)`]),
  ];
  return [`what was tested: ${count(all.length, "protocol")}, ${parts.join("; ")}`];
}

/** What runs without a violation rule out, in plain words; nothing where that cannot be said. */
export function thoroughnessSentence({ thoroughness }: Campaign): string | undefined {
  if (thoroughness === undefined) return undefined;
  const { oneIn, certaintyPercent } = thoroughness;
  return `a bug that shows in at least 1 of ${count(oneIn, "run")} would have been found with ${certaintyPercent}% certainty`;
}

/** Many bugs of real protocols fail about one run in this many. */
const rareBugOneIn = 2_000;

/** How long it takes to rule out a rare bug, at the speed of this campaign. Undefined if the campaign has done so. */
export function budgetSentence({ thoroughness, runs, timing }: Campaign): string | undefined {
  if (thoroughness === undefined || thoroughness.oneIn >= rareBugOneIn) return undefined;
  const neededRuns = runsToRuleOut(rareBugOneIn);
  const time = formatSearchTime((timing.wallMs * neededRuns) / runs);
  return `ruling out one that shows in 1 of ${count(rareBugOneIn, "run")} takes ${count(neededRuns, "run")}: about \`--time ${time}\` at this speed`;
}

/** Rounded up to a value that people would type. */
function formatSearchTime(ms: number): string {
  const minutes = ms / 60_000;
  if (minutes <= 0.8) return `${Math.max(1, Math.ceil(ms / 10_000)) * 10}s`;
  return minutes <= 120 ? `${Math.ceil(minutes)}m` : `${Math.ceil(minutes / 60)}h`;
}

/** Whether more seeds are worth their time. */
export function forecastSentence({ forecast }: Campaign): string | undefined {
  if (forecast === undefined) return undefined;
  const { seeds, findPercent } = forecast;
  const advice = findPercent < 20 ? "; other faults would help more than more seeds" : "";
  return `if a bug is still hidden, ${seeds} more seeds find it with a chance of about ${findPercent}%${advice}`;
}

/** The thoroughness of the correct scenario with the fewest runs, which is a bound for all of them. */
function ruledOut({ campaigns }: Suite): string[] {
  const [weakest] = campaigns.filter(isCorrect).sort((a, b) => (a.thoroughness?.oneIn ?? 0) - (b.thoroughness?.oneIn ?? 0));
  const sentences = weakest === undefined ? [] : [thoroughnessSentence(weakest), budgetSentence(weakest)];
  return sentences.flatMap((sentence) => (sentence === undefined ? [] : `  ${sentence}`));
}

function line(
  {
    protocol,
    isLive,
    hasServers,
    runs,
    virtualUs,
    distinct,
    faults,
    ineffective = [],
    goals,
    planted,
    measured,
    scored = [],
  }: Confidence,
  isVerbose: boolean,
): string {
  const different = `${distinct.exact ? "" : "about "}${distinct.count} different`;
  const parts = [
    `${count(runs, "run")} (${lasting(virtualUs)} of ${isLive ? "real" : "virtual"} time), ${different}`,
    faults.items > 0
      ? // The notes of a server name those without an effect.
        effects(faults, hasServers ? [] : ineffective)
      : faults.deviations === true
        ? "faults only as deviations"
        : "no faults",
    ...(goals.all === 0 ? [] : [`${goals.reached} of ${count(goals.all, "goal")} reached`]),
    ...caughtMutants(planted),
    ...scored.map(({ scenario, caught, of }) => `${scenario} catches ${caught} of ${count(of, "single mutation")}`),
    ...(isLive || hasServers || (measured === undefined && (scored.length > 0 || !isVerbose))
      ? []
      : [score(protocol, planted.mutants > 0, measured)]),
  ];
  return parts.join("; ");
}

const maxNamedFaults = 3;

/** "23 of 24 faults had an effect (no effect: tolerated-wipes)" */
function effects({ effective, items, unplanned = 0 }: Confidence["faults"], ineffective: readonly string[] = []): string {
  const more = ineffective.length > maxNamedFaults ? ` and ${ineffective.length - maxNamedFaults} more` : "";
  const names = ineffective.length === 0 ? "" : ` (no effect: ${ineffective.slice(0, maxNamedFaults).join(", ")}${more})`;
  if (unplanned === 0) return `${effective} of ${count(items, "fault")} had an effect${names}`;
  return `tried ${items - unplanned} of ${count(items, "fault type")}, and ${effective} had an effect${names}`;
}

/** "caught both planted mutants" */
function caughtMutants({ mutants, caught }: Confidence["planted"]): string[] {
  if (mutants === 0) return [];
  if (caught < mutants) return [`caught ${caught} of ${count(mutants, "planted mutant")}`];
  return [
    `caught ${mutants === 1 ? "the planted mutant" : mutants === 2 ? "both planted mutants" : `all ${mutants} planted mutants`}`,
  ];
}

/** `some`: whether the protocol is known to have mutants. Every built-in protocol has some. */
function score(protocol: string, some: boolean, measured: Detection | undefined): string {
  if (measured !== undefined) {
    const { scenario, found, mutants, medianRuns } = measured;
    const half = found === 0 ? "" : `, half of them within ${count(medianRuns, "run")}`;
    return `${scenario ?? "the general scenario"} finds ${found} of ${count(mutants, "mutant")}${half}`;
  }
  const command = some || !protocol.startsWith(".") ? `seedquake mutants ${protocol}` : "seedquake mutate";
  return `mutation score not measured (\`${command}\`)`;
}

/** "2.3 h", "14 min", "12.500 s". */
function lasting(us: number): string {
  const minutes = us / 60_000_000;
  if (minutes >= 60) return `${Math.floor(minutes / 6) / 10} h`;
  return minutes >= 2 ? `${Math.floor(minutes)} min` : `${seconds(us)} s`;
}
