/** The notes of a campaign: how its scenario was read and set up, Maelstrom's figures, membership changes, delays, and the remarks of its checkers. */

import { inSimulation, onRealProcesses } from "../check/checkers/instruments.ts";
import type { ServerRequests } from "../check/servers/recording.ts";
import type { FoundFailure } from "../run/failure/failure.ts";
import { emptyRun } from "../run/failure/unfinished.ts";
import { describeExtent, type Extent } from "../run/metrics/extent.ts";
import type { Prepared } from "../run/prepared.ts";
import { listedLines } from "../run/servers/metrics/delay-sites.ts";
import { type CountedRemark, foldRemarks, maxRemarks, type RemarkKind, remarkKinds } from "../sim/model/remarks.ts";
import { countOf } from "../text/count.ts";
import { notTested, unplannedExit, warning } from "../text/notes.ts";
import { formatUs } from "../text/units.ts";
import type { Campaign } from "./campaign.ts";
import { unaskedNotes } from "./requests.ts";
import { assertionNotes } from "./servers/assertion-notes.ts";
import { clientNotes, guaranteeOf } from "./servers/client-notes.ts";
import { droppedRequestWarnings } from "./servers/dropped-requests.ts";
import { connectWarnings } from "./servers/failover-claim.ts";
import { durationNotes, searchStatistics } from "./servers/search-notes.ts";
import { serviceGaps, unreachedWarnings } from "./servers/service-notes.ts";
import { untestedNotes } from "./servers/untested.ts";

type Results = Pick<
  Campaign,
  "runs" | "valid" | "invalid" | "operations" | "metrics" | "notes" | "remarks" | "coverage" | "effects" | "failures"
>;

/** The fields `notes`, `guarantee` and `statistics`, which are absent if they are empty. */
export function notesOf(
  prepared: Prepared,
  results: Results,
  requests?: ServerRequests,
): Pick<Campaign, "notes" | "guarantee" | "statistics"> {
  const { scenario, protocol, world } = prepared;
  const { metrics } = results;
  const isPass = results.invalid === 0 && (results.valid > 0 || results.runs === 0) && scenario.explicit === undefined;
  const { notes: ofSystem = [], maintenance = [], builtInClient } = protocol;
  const delays = delayNotes(scenario, results);
  const statistics = [
    ...(isPass && metrics.search ? searchStatistics(metrics.search, scenario.services !== undefined) : []),
    ...delays.statistics,
  ];
  // Linux servers have so many that they would bury the result.
  const areApart = metrics.facts !== undefined;
  const notes = [
    ...unreachedWarnings(metrics.search?.disruptions),
    ...(isPass && results.valid > 0 ? serviceGaps(scenario, metrics.search) : []),
    ...(scenario.notes ?? []),
    ...clientNotes(prepared, results),
    ...ofSystem,
    ...trafficNotes(results),
    ...(scenario.explicit === undefined ? membershipNotes(scenario, results) : []),
    ...(isPass && metrics.extent ? extentNotes(scenario, metrics.extent) : []),
    ...(isPass ? durationNotes(metrics) : []),
    ...(isPass && results.valid > 0 ? assertionNotes(scenario, metrics) : []),
    ...connectWarnings(metrics.search),
    ...droppedRequestWarnings(metrics.search?.disruptions, world.containers),
    ...delays.warnings,
    ...(areApart ? [] : statistics),
    ...(results.notes ?? []),
    ...remarkKinds.flatMap((kind) => remarkNotes(kind, results)),
    ...(results.coverage === undefined ? [] : kindsLeftOut(prepared)),
    ...(isPass ? unaskedNotes(requests, builtInClient !== undefined) : []),
    ...(isPass ? [...(scenario.notesOnPass ?? []), ...untestedNotes(scenario, maintenance, results)] : []),
  ];
  const guarantee = scenario.services === undefined ? guaranteeOf(builtInClient, metrics)?.brief : undefined;
  return {
    ...(guarantee !== undefined && { guarantee }),
    ...(notes.length > 0 && { notes }),
    ...(areApart && statistics.length > 0 && { statistics }),
  };
}

function extentNotes({ limits, longestOutageUs }: Prepared["scenario"], extent: Extent): string[] {
  if (limits.length === 0 || longestOutageUs !== undefined) return [describeExtent(extent)];
  return [describeExtent(extent), notTested("long outages, which need a scenario or case without `limits`")];
}

/** Of each kind. summary.json has the others. */
const maxRemarkNotes = 10;

function remarkNotes(kind: RemarkKind, { remarks = [] }: Results): string[] {
  const all = remarks.filter((remark) => remark.kind === kind);
  const folded = foldRemarks(all);
  // The first of a group has occurred in the most runs, and stands for the others.
  const texts = folded
    .slice(0, maxRemarkNotes)
    .map(({ text, all: [first, second] }) => describeRemark({ ...first!, text, ...(second && { times: first!.runs }) }));
  const omitted = folded.length - texts.length;
  if (omitted > 0) texts.push(`${all.length < maxRemarks ? "" : "at least "}${omitted} more; see \`remarks\` in summary.json`);
  return texts.map(kind === "exit" ? unplannedExit : warning);
}

function describeRemark({ text, times, runs, seed, example }: CountedRemark): string {
  if (seed === undefined) return text;
  return `${text} (${times === runs ? "" : `${times} times `}in ${countOf(runs, "run")}, first at seed ${seed}${example === undefined ? "" : `: ${example}`})`;
}

function kindsLeftOut({ scenario, workload, world }: Prepared): readonly string[] {
  const { servers, policy } = scenario;
  const role = policy.role ?? servers[0]!.role;
  const nodes = servers.filter((server) => server.role === role).length;
  const can = world.policy.usesRealTime ? onRealProcesses : inSimulation;
  return workload.searchGaps?.(scenario.workload.settings, { can, role, nodes }) ?? [];
}

/** A campaign with a violation has no such note, as its runs may have ended before their changes did. */
function membershipNotes({ settleUs }: Prepared["scenario"], { valid, invalid, metrics: { membership } }: Results): string[] {
  if (membership === undefined || valid === 0 || invalid > 0) return [];
  const { accepted, overlapped, refused, open, stuck, stuckSeed } = membership;
  const others = `${refused} refused, ${open} without a known outcome`;
  const counts =
    accepted === 0
      ? notTested(`membership, because no change was accepted (${others})`)
      : `membership changes: ${accepted} accepted, of which ${overlapped} overlapped a fault; ${others}`;
  if (stuck === 0) return [counts];
  return [
    warning(
      `${countOf(stuck, "membership change")} still had no outcome ${formatUs(settleUs)} after all faults had ended, as \`replay\` shows with \`--seed ${stuckSeed}\`. Either the cluster can no longer complete a change, or it does not accept a repeated request for one that is already in effect`,
    ),
    counts,
  ];
}

const threadAdvice =
  "each of `lines` needs a lock or an atomic that runs while its fault lasts, and each of `threads` a system call. SEEDQUAKE_STRACE shows the names of threads";

const goroutineAdvice =
  "each of `lines` needs a lock, a channel operation, an atomic or a server's system call that runs while its fault lasts";

/** Only for a pass of a scenario that asks for delays, since the figure says how much that pass means. */
function delayNotes(
  scenario: Prepared["scenario"],
  { valid, invalid, metrics: { delaySites } }: Results,
): { readonly warnings: string[]; readonly statistics: string[] } {
  const hasThreads = scenario.faults.some(({ fault }) => fault === "delay-thread");
  const hasDelays = hasThreads || scenario.faults.some(({ fault }) => fault === "delay-goroutine");
  if (delaySites === undefined || valid === 0 || invalid > 0 || !hasDelays) return { warnings: [], statistics: [] };
  const { ran, delayed, listed = [] } = delaySites;
  const missed = listedLines(scenario).filter((entry) => !listed.includes(entry));
  if (hasThreads)
    return {
      warnings: missed.length === 0 ? [] : [warning(`no delay has matched ${missed.join(", ")}; ${threadAdvice}`)],
      statistics: [`threads were delayed at ${delayed} of the ${countOf(ran, "delay point")} that ran`],
    };
  return {
    warnings: missed.length === 0 ? [] : [warning(`no goroutine was delayed at ${missed.join(", ")}; ${goroutineAdvice}`)],
    statistics: [`goroutines were delayed at ${delayed} of the ${countOf(ran, "line")} with a delay point that ran`],
  };
}

/** With a smaller share of the planned operations, the figures describe a much lighter load than the scenario states. */
const minStartedShare = 0.7;

/** A run that fails may end early, so there are figures only if all passed. */
function trafficNotes({ runs, valid, operations: { asked, ok, fail, info }, metrics: { traffic } }: Results): string[] {
  if (traffic === undefined || traffic.operations === 0 || valid < runs) return [];
  const { p50, p95, max } = traffic.stableLatency;
  const ms = (us = 0): string => `${Math.round(us / 1_000)} ms`;
  const latency = max === undefined ? "" : `; stable latency p50 ${ms(p50)}, p95 ${ms(p95)}, max ${ms(max)}`;
  const figures = `${(traffic.serverMessages / traffic.operations).toFixed(2)} server messages per operation${latency}`;
  const started = ok + fail + info;
  if (started >= asked * minStartedShare) return [figures];
  return [
    `only ${started} of ${asked} operations ran, because each client waits for a response before its next request; add \`clients\`, or delay only the messages between nodes, as in network: { links: { node -> node: 100ms } }`,
    figures,
  ];
}

/** For the unshrunk failures of Linux servers whose trace is not that of the run that failed. */
export function otherRunNotes(failures: readonly FoundFailure[]): string[] {
  return failures.flatMap(({ seed, shrinkRuns, run, foundDigest, violation }) => {
    const isComparable = shrinkRuns === 0 && run.story === "servers" && violation.check !== "determinism";
    // A run that never ended has no digest.
    if (!isComparable || foundDigest === emptyRun(seed, violation).digest || run.digest === foundDigest) return [];
    return warning(
      `seed ${seed} gave another run when it was traced, as it may on another computer, so its story may not show the violation`,
    );
  });
}
