/** Directs one run of the standard disruptions. Each begins when the cluster has recovered from the last, and has rested. */

import type { Disruption, Resumption, RowName } from "../../../../check/servers/disruptions.ts";
import { formatUs } from "../../../../text/units.ts";
import { isMaintenance } from "../../../../workloads/servers/maintenance.ts";
import type { ReactivePlan } from "../../../../worlds/scenario.ts";
import type { Director } from "../../../../worlds/servers/stage.ts";
import type { ClientFacts } from "../requests.ts";
import type { Action, Untested } from "./actions.ts";
import { performRoutine } from "./administration.ts";
import { DisruptionRun } from "./disruption-run.ts";
import { definitionOf } from "./rows.ts";
import { takeoverIn, waitsFor } from "./takeover.ts";
import { awaitTraffic, withReach } from "./traffic.ts";
import { awaitRowValues } from "./values.ts";

const tooFewWrites = "the workload has too few writes";

function untestedRow(plan: ReactivePlan, name: RowName, { reason, ...why }: Untested): Disruption {
  const { service, label } = definitionOf(plan, name);
  return { name, ...(service && { service }), label: label(), servers: [], resumption: { kind: "untested", reason }, ...why };
}

export function disruptionDirector(plan: ReactivePlan, facts: ClientFacts): Director {
  return (stage, operations) => {
    // The warm-up and `timeTakeover` change the waits of this copy.
    const run = new DisruptionRun(stage, { ...plan, disruptions: { ...plan.disruptions! } }, facts, operations);
    stage.findings.indispensable = run.list.indispensable;
    if (run.list.services) stage.findings.successStreak = run.load.streak;
    if (run.list.services) stage.findings.sparedServices = run.list.sparedServices;
    stage.findings.disruptions = run.list.runs.flatMap((names, i) =>
      names.map((name) => untestedRow(run.plan, name, { reason: `seed ${i + 1} was not run` })),
    );
    playAll(run);
    return { failovers: 0 };
  };
}

function setRow(run: DisruptionRun, row: Disruption): Disruption {
  const { findings } = run.stage;
  const own = { ...withReach(run, row), seed: run.plan.seed };
  findings.disruptions = findings.disruptions!.map((old) => (old.name === row.name ? own : old));
  return own;
}

function setUntested(run: DisruptionRun, names: readonly RowName[], why: Untested): void {
  for (const name of names) setRow(run, untestedRow(run.plan, name, why));
}

/** A run that begins with one of these disruptions can make up for them. */
function setSkipped(run: DisruptionRun, names: readonly RowName[], reason: string): void {
  for (const name of names)
    setUntested(run, [name], definitionOf(run.plan, name).overlapsPrevious ? { reason } : { reason, omission: "skipped" });
}

/** The run may end at any step, so the rows always say what holds if it does. */
function playAll(run: DisruptionRun): void {
  const { list, load } = run;
  const names = list.runs[list.index]!;
  const own = list.first === undefined ? names : names.slice(names.indexOf(list.first));
  const failedEarlier = "the run had failed before it";
  setUntested(run, own, { reason: failedEarlier });
  const unwell = list.services ? "requests failed" : "writes failed, or a replica was not attached,";
  let obstacle = run.warmUp() ? undefined : `${unwell} without any disruption`;
  if (obstacle === undefined && !performRoutine(run)) obstacle = "the cluster did not recover from routine maintenance";
  if (load.isExhausted) obstacle = tooFewWrites;
  if (obstacle !== undefined) {
    setUntested(run, own, { reason: obstacle });
    return;
  }
  let last: Played | undefined;
  for (const [i, name] of own.entries()) {
    const later = own.slice(i + 1);
    setUntested(run, [name], { reason: "the run failed during it" });
    setSkipped(run, later, failedEarlier);
    const missingBefore = run.overdueJobs.size;
    const played = play(run, name);
    const result = "reason" in played ? played : measure(run, played, later.length > 0 ? list.restUs : list.lastRestUs);
    if ("action" in played) last = played;
    if ("row" in result) {
      const row = setRow(run, result.row);
      if (list.services) run.stage.onRow?.({ ...row, missingValues: run.overdueJobs.size - missingBefore });
      obstacle = result.obstacle;
    } else if (load.isExhausted && i > 0) setSkipped(run, [name], tooFewWrites);
    else setUntested(run, [name], result);
    if (load.isExhausted) obstacle = tooFewWrites;
    if (obstacle === undefined) continue;
    setSkipped(run, later, obstacle);
    return;
  }
  if (last !== undefined && last.name !== own.at(-1)) extendRest(run, last);
}

/** Gives the long rest to a disruption that has turned out to be the last, unless a later one was attempted. */
function extendRest(run: DisruptionRun, played: Played): void {
  const { stage, list } = run;
  const leftUs = list.lastRestUs - list.restUs;
  if (leftUs <= 0 || stage.findings.periods?.[played.name]?.toUs !== stage.nowUs) return;
  const result = measure(run, played, leftUs);
  if ("row" in result) setRow(run, result.row);
}

/** See `afterFaultUs` of Disruption. */
function afterFaultOf(
  run: DisruptionRun,
  othersShouldServe: boolean,
  fromUs: number,
  resumption: Resumption,
): number | undefined {
  if (othersShouldServe || resumption.kind === "untested" || resumption.kind === "uninterrupted") return undefined;
  const afterFaultUs = run.afterFaultsSince(fromUs);
  return resumption.kind !== "never" && afterFaultUs === resumption.afterUs ? undefined : afterFaultUs;
}

/** The first outage of the leader that shows whether another server takes over decides how long the later steps wait. */
function timeTakeover({ stage, list }: DisruptionRun, name: RowName, action: Action): void {
  const { timing } = list;
  if (timing === undefined || stage.findings.takeover !== undefined) return;
  const takeover = takeoverIn(action, name === "cut-off" && timing.bystanders.some((node) => stage.isReady(node)));
  if (takeover === undefined) return;
  stage.findings.takeover = takeover;
  const { afterUs } = takeover;
  Object.assign(list, waitsFor(timing.shortest, { leaderOutageUs: afterUs, needsLeader: afterUs === undefined }));
}

/** A disruption whose faults and first recovery are over. */
interface Played {
  readonly name: RowName;
  readonly fromUs: number;
  readonly action: Action;
  readonly hasRecovered: boolean;
}

function play(run: DisruptionRun, name: RowName): Played | Untested {
  const fromUs = run.stage.nowUs;
  // The fault must meet slow requests at every stage, and they must count in this row.
  run.load.writeUntil(() => false, fromUs + run.load.latencyUs);
  run.load.submitJobs();
  const action = definitionOf(run.plan, name).play(run);
  if ("reason" in action) return action;
  timeTakeover(run, name, action);
  const hasRecovered = action.isStuck !== true && run.awaitRecovery();
  return { name, fromUs, action, hasRecovered };
}

/** Says what has not recovered, although the requests succeed. */
function caveatOf(run: DisruptionRun, { isStuck }: Action): string | undefined {
  if (isStuck === true) return "the rollout stalled";
  const unready = run.running.find((node) => !run.isReady(node));
  return unready && `${unready} was not ready`;
}

/** Lets the cluster rest. Returns the row and why no further disruption can follow, or why it has no figures. */
function measure(run: DisruptionRun, played: Played, restUs: number): { row: Disruption; obstacle?: string } | Untested {
  const { stage, load, list, requests } = run;
  const { name, fromUs, action } = played;
  const definition = definitionOf(run.plan, name);
  const { service, isInferred } = definition;
  const othersShouldServe = definition.othersShouldServe && action.lacksSurge !== true;
  const recovered = { service, label: definition.label(action), recoveredUs: stage.nowUs };
  const restEndUs = stage.nowUs + restUs;
  const hasRecovered = played.hasRecovered && run.rest(restUs) && awaitTraffic(run, recovered) && run.awaitOpenRequests();
  const hasShortRest = hasRecovered && stage.nowUs < restEndUs;
  if (!hasRecovered) run.confirmFailure();
  if (!hasRecovered && load.isExhausted) return { reason: tooFewWrites };
  load.finish([]);
  const resumption: Resumption =
    hasRecovered && action.shortfall !== undefined
      ? { kind: "untested", reason: action.shortfall }
      : run.resumptionSince(fromUs, action.outageEndUs, action.isUnreplaced);
  const afterFaultUs = afterFaultOf(run, othersShouldServe, fromUs, resumption);
  if (resumption.kind !== "never") load.finish(requests.facts.readsOfAll(requests.offered.filter((op) => !isMaintenance(op))));
  if (resumption.kind !== "never") awaitRowValues(run);
  const { label } = recovered;
  const copy = hasRecovered ? action.findCopy?.() : undefined;
  const caveat = service && !hasRecovered && resumption.kind !== "never" ? caveatOf(run, action) : undefined;
  const row = {
    name,
    label,
    servers: action.servers,
    ...(isInferred && { isInferred }),
    resumption,
    ...(action.isNeedless && resumption.kind === "untested" && { omission: "inapplicable" as const }),
    ...(afterFaultUs !== undefined && { afterFaultUs }),
    ...(service && { service, requests: run.countRequests(fromUs, othersShouldServe) }),
    ...(caveat && { caveat }),
    ...(copy && { copy }),
    ...(hasShortRest && { hasShortRest }),
  };
  const isInterrupted = resumption.kind !== "uninterrupted" && resumption.kind !== "untested";
  const interruptedUs = isInterrupted ? run.longestSince(fromUs)?.fromUs : undefined;
  stage.findings.periods = { ...stage.findings.periods, [name]: { fromUs, toUs: stage.nowUs, interruptedUs, hasRecovered } };
  if (hasRecovered) return { row };
  const slowness = `the cluster did not recover within ${formatUs(list.recoveryUs)} after "${label}"`;
  return { row, obstacle: resumption.kind === "never" ? `${service ? "requests" : "writes"} never resumed` : slowness };
}
