/** Directs one run of the standard disruptions. Each begins when the cluster has recovered from the last, and has rested. */

import type { Disruption, DisruptionName, Resumption } from "../../../check/disruptions.ts";
import { formatUs } from "../../../text/units.ts";
import { isMaintenance } from "../../../workloads/servers/maintenance.ts";
import type { DisruptionPlan, ReactivePlan } from "../../../worlds/scenario.ts";
import type { Director } from "../../../worlds/stage.ts";
import type { ClientFacts } from "../requests.ts";
import { performRoutine } from "./administration.ts";
import { standardDisruptions } from "./list.ts";
import { Site } from "./site.ts";
import type { Strike, Untested } from "./strikes.ts";
import { takeoverIn, waitsFor } from "./takeover.ts";

const subjects = {
  asked: { leader: "primary", replica: "replica" },
  inferred: { leader: "leader", replica: "follower" },
  none: { leader: "a server", replica: "a server" },
} as const;

const tooFewWrites = "the workload has too few writes";

function labelOf({ leaders, serverCount }: DisruptionPlan, name: DisruptionName, strike?: Strike): string {
  const { subject, predicate, singular = predicate } = standardDisruptions[name];
  if (subject === "none") return predicate;
  if (serverCount === 1) return `server ${singular}`;
  const words = { all: "all servers", another: "another", ...subjects[leaders] };
  return `${strike?.subject ?? words[subject]} ${predicate}`;
}

function untestedRow(list: DisruptionPlan, name: DisruptionName, { reason, ...why }: Untested): Disruption {
  return { name, label: labelOf(list, name), servers: [], resumption: { kind: "untested", reason }, ...why };
}

export function disruptionDirector(plan: ReactivePlan, facts: ClientFacts): Director {
  return (stage, operations) => {
    // `timeTakeover` changes the waits of this copy.
    const site = new Site(stage, { ...plan, disruptions: { ...plan.disruptions! } }, facts, operations);
    stage.findings.indispensable = site.list.indispensable;
    stage.findings.disruptions = site.list.runs.flatMap((names, i) =>
      names.map((name) => untestedRow(site.list, name, { reason: `seed ${i + 1} was not run` })),
    );
    playAll(site);
    return { failovers: 0 };
  };
}

function setRow({ stage: { findings }, plan }: Site, row: Disruption): void {
  findings.disruptions = findings.disruptions!.map((old) => (old.name === row.name ? { ...row, seed: plan.seed } : old));
}

function setUntested(site: Site, names: readonly DisruptionName[], why: Untested): void {
  for (const name of names) setRow(site, untestedRow(site.list, name, why));
}

/** A run that begins with one of these disruptions can make up for them. */
function setSkipped(site: Site, names: readonly DisruptionName[], reason: string): void {
  for (const name of names)
    setUntested(site, [name], standardDisruptions[name].overlapsPrevious ? { reason } : { reason, omission: "skipped" });
}

/** The run may end at any step, so the rows always say what holds if it does. */
function playAll(site: Site): void {
  const { list, load } = site;
  const names = list.runs[list.index]!;
  const own = list.first === undefined ? names : names.slice(names.indexOf(list.first));
  const failedEarlier = "the run had failed before it";
  setUntested(site, own, { reason: failedEarlier });
  let obstacle = site.warmUp() ? undefined : "writes failed, or a replica was not attached, without any disruption";
  if (obstacle === undefined && !performRoutine(site)) obstacle = "the cluster did not recover from routine maintenance";
  if (load.isExhausted) obstacle = tooFewWrites;
  if (obstacle !== undefined) {
    setUntested(site, own, { reason: obstacle });
    return;
  }
  let last: Played | undefined;
  for (const [i, name] of own.entries()) {
    const later = own.slice(i + 1);
    setUntested(site, [name], { reason: "the run failed during it" });
    setSkipped(site, later, failedEarlier);
    const played = play(site, name);
    const result = "reason" in played ? played : measure(site, played, later.length > 0 ? list.restUs : list.lastRestUs);
    if ("strike" in played) last = played;
    if ("row" in result) {
      setRow(site, result.row);
      obstacle = result.obstacle;
    } else if (load.isExhausted && i > 0) setSkipped(site, [name], tooFewWrites);
    else setUntested(site, [name], result);
    if (load.isExhausted) obstacle = tooFewWrites;
    if (obstacle === undefined) continue;
    setSkipped(site, later, obstacle);
    return;
  }
  if (last !== undefined && last.name !== own.at(-1)) extendRest(site, last);
}

/** Gives the long rest to a disruption that has turned out to be the last, unless a later one was attempted. */
function extendRest(site: Site, played: Played): void {
  const { stage, list } = site;
  const leftUs = list.lastRestUs - list.restUs;
  if (leftUs <= 0 || stage.findings.periods?.[played.name]?.toUs !== stage.nowUs) return;
  const result = measure(site, played, leftUs);
  if ("row" in result) setRow(site, result.row);
}

/** See `afterFaultUs` of Disruption. */
function afterFaultOf(site: Site, name: DisruptionName, fromUs: number, resumption: Resumption): number | undefined {
  const { subject, overlapsPrevious } = standardDisruptions[name];
  const othersShouldServe = site.list.claimsFailover === true && subject !== "all" && overlapsPrevious !== true;
  if (othersShouldServe || resumption.kind === "untested" || resumption.kind === "uninterrupted") return undefined;
  const afterFaultUs = site.afterFaultsSince(fromUs);
  return resumption.kind !== "never" && afterFaultUs === resumption.afterUs ? undefined : afterFaultUs;
}

/** The first outage of the leader that shows whether another server takes over decides how long the later steps wait. */
function timeTakeover({ stage, list }: Site, name: DisruptionName, strike: Strike): void {
  const { timing } = list;
  if (timing === undefined || stage.findings.takeover !== undefined) return;
  const takeover = takeoverIn(strike, name === "cut-off" && timing.bystanders.some((node) => stage.isReady(node)));
  if (takeover === undefined) return;
  stage.findings.takeover = takeover;
  const { afterUs } = takeover;
  Object.assign(list, waitsFor(timing.shortest, { leaderOutageUs: afterUs, needsLeader: afterUs === undefined }));
}

/** A disruption whose faults and first recovery are over. */
interface Played {
  readonly name: DisruptionName;
  readonly fromUs: number;
  readonly strike: Strike;
  readonly hasRecovered: boolean;
}

function play(site: Site, name: DisruptionName): Played | Untested {
  const fromUs = site.stage.nowUs;
  const strike = standardDisruptions[name].play(site);
  if ("reason" in strike) return strike;
  timeTakeover(site, name, strike);
  const hasRecovered = strike.isStuck !== true && site.awaitRecovery();
  return { name, fromUs, strike, hasRecovered };
}

/** Lets the cluster rest. Returns the row and why no further disruption can follow, or why it has no figures. */
function measure(site: Site, played: Played, restUs: number): { row: Disruption; obstacle?: string } | Untested {
  const { stage, load, list, requests } = site;
  const { name, fromUs, strike } = played;
  const { subject } = standardDisruptions[name];
  const hasRecovered = played.hasRecovered && site.rest(restUs);
  if (!hasRecovered) site.confirmFailure();
  if (!hasRecovered && load.isExhausted) return { reason: tooFewWrites };
  load.finish([]);
  const resumption: Resumption =
    hasRecovered && strike.shortfall !== undefined
      ? { kind: "untested", reason: strike.shortfall }
      : site.resumptionSince(fromUs, strike.outageEndUs, strike.isUnreplaced);
  const afterFaultUs = afterFaultOf(site, name, fromUs, resumption);
  if (resumption.kind !== "never") load.finish(requests.facts.readsOfAll(requests.offered.filter((op) => !isMaintenance(op))));
  const label = labelOf(list, name, strike);
  const isInferred = list.leaders === "inferred" && list.serverCount > 1 && (subject === "leader" || subject === "replica");
  const copy = hasRecovered ? strike.findCopy?.() : undefined;
  const row = {
    name,
    label,
    servers: strike.servers,
    ...(isInferred && { isInferred }),
    resumption,
    ...(afterFaultUs !== undefined && { afterFaultUs }),
    ...(copy && { copy }),
  };
  const isInterrupted = resumption.kind !== "uninterrupted" && resumption.kind !== "untested";
  const interruptedUs = isInterrupted ? site.longestSince(fromUs)?.fromUs : undefined;
  stage.findings.periods = { ...stage.findings.periods, [name]: { fromUs, toUs: stage.nowUs, interruptedUs, hasRecovered } };
  if (hasRecovered) return { row };
  const slowness = `the cluster did not recover within ${formatUs(list.recoveryUs)} after "${label}"`;
  return { row, obstacle: resumption.kind === "never" ? "writes never resumed" : slowness };
}
