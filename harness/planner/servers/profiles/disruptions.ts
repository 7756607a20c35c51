/** The standard disruptions, which the first seeds and a few later ones go through. The plan only lists them; planner/servers/reactive/disruptions/ directs the run. */

import {
  type DisruptionName,
  disruptionNames,
  isDisruptionName,
  madeUpBy,
  type RowName,
} from "../../../check/servers/disruptions.ts";
import { linuxTimeoutUs } from "../../../sim/servers/health.ts";
import { routineNames } from "../../../workloads/servers/maintenance.ts";
import { askedRole, type DisruptionPlan, type Limit } from "../../../worlds/scenario.ts";
import type { PlanContext } from "../../common/context.ts";
import { multiplyOperations } from "../operations.ts";
import { standardDisruptions } from "../reactive/disruptions/list.ts";
import { serviceRuns } from "../reactive/disruptions/services.ts";
import { type Waits, waitsFor } from "../reactive/disruptions/takeover.ts";
import type { AppFacts } from "./app-facts.ts";
import type { Draft } from "./draft.ts";
import { reactivePlanOf } from "./reactive.ts";

/** Enough for several long outages. A run uses only what it needs. */
const generatedOperations = 2_000;
/** The end of the run waits again before it blames a server, so a disruption need not wait as long. In µs. */
const minRecoveryUs = 60_000_000;
/** A longer limit does not extend the wait for a recovery. In µs. */
const maxAwaitedLimitUs = 600_000_000;
/** A standby that has just started may refuse to take over until it has caught up, in µs. */
const catchUpUs = 10_000_000;
/** A cluster rests for so long after a recovery, in µs. Its heartbeats and probes make that costly. */
const restUs = { short: 2_000_000, long: 15_000_000 } as const;
/** A repeated run shifts its disruptions by up to this time, which covers the usual periods of timers, in µs. */
const maxShiftUs = 10_000_000;
/** A row interrupts as many starts as there are boots of the stack in this much work, in µs. */
const interruptedStarts = { min: 3, max: 8, workUs: 30_000_000 } as const;

/** Returns the disruptions that apply, by run. */
export function disruptionRuns(context: PlanContext, app: AppFacts): RowName[][] {
  const services = struckServices(context, app);
  if (services === undefined) return storeRuns(context, app);
  const containers = Object.fromEntries(context.containers ?? []);
  const { fronts = [], listeners = [] } = app.replication ?? {};
  const hostFailure = context.scenario.toleratesHostFailure && { listeners };
  const reboots = context.scenario.toleratesReboot;
  const hasOwnJobs = context.scenario.roundTrip === "own";
  return serviceRuns({ services, containers, items: app.targets, fronts, hostFailure, hasOwnJobs, reboots });
}

/** It leaves out jobs, and the services that faults must spare. */
function struckServices({ scenario }: PlanContext, app: AppFacts): DisruptionPlan["services"] {
  const members = app.roles.flat().filter((node) => !app.replication?.finished?.includes(node));
  return scenario.services?.filter(({ nodes }) => nodes.every((node) => members.includes(node)));
}

function sparedServicesOf(context: PlanContext, app: AppFacts): string[] {
  const struck = struckServices(context, app)!;
  const { finished = [] } = app.replication ?? {};
  const running = context.scenario.services!.filter(({ nodes }) => !nodes.every((node) => finished.includes(node)));
  return running.flatMap((service) => (struck.includes(service) ? [] : service.name));
}

/** A single server has all disruptions in one run. */
function storeRuns({ scenario, containers, builtInMaintenance = {} }: PlanContext, app: AppFacts): DisruptionName[][] {
  const isSingle = app.roles.flat().length === 1;
  const { stores = [], isReplicated = false, leader, leaders, indispensable = {} } = app.replication ?? {};
  const copies = stores.length > 0 ? stores.length > 1 : isReplicated;
  const has = {
    several: !isSingle,
    copies,
    roles: copies && leaders === "asked",
    // A run may elect another leader than the dry run did.
    "fixed-leader": copies && Object.keys(indispensable).some((node) => node === leader || stores.includes(node)),
  };
  const stopsPods = app.targets["recreate"]?.nodes.some((node) => containers?.get(node)?.isReplacedAtStop) === true;
  const otherNeeds: Record<string, boolean> = {
    gone: scenario.toleratesFailover === true,
    stop: stopsPods || "terminate" in app.targets,
  };
  const isTolerated = (word: string): boolean => otherNeeds[word] ?? word in app.targets;
  const runs: DisruptionName[][] = [[], [], [], [], []];
  for (const name of disruptionNames) {
    const { run, needs, cluster, operation } = standardDisruptions[name];
    if (operation !== undefined && !(operation in builtInMaintenance)) continue;
    if (needs.every(isTolerated) && (cluster === undefined || has[cluster])) runs[isSingle ? 0 : run]!.push(name);
  }
  return runs.filter(({ length }) => length > 0);
}

/** Where the run of this seed begins, if it makes up for a skipped disruption. */
export function makeUpOf(runs: DisruptionPlan["runs"], seed: number): Pick<DisruptionPlan, "index" | "first"> | undefined {
  const first = madeUpBy(seed, runs.flat());
  if (first === undefined) return undefined;
  const index = runs.findIndex((names) => names.includes(first));
  return index < 0 ? undefined : { index, first };
}

/** The run that has the disruptions of an administrator first performs each of the other operations once. */
function routineOf({ builtInMaintenance = {} }: PlanContext, run: readonly RowName[]): Pick<DisruptionPlan, "routine"> {
  const own = run.filter(isDisruptionName).flatMap((name) => standardDisruptions[name].operation ?? []);
  if (own.length === 0) return {};
  return { routine: routineNames(builtInMaintenance).filter((name) => !own.includes(name)) };
}

const limitsResumption = ({ figure }: Limit): boolean => figure === "writes-resume" || figure === "requests-resume";

/** A wait that ends before such a limit would say nothing about it. */
function shortestWaits(context: PlanContext): Waits {
  const { limits, toleratesFailover, settleUs } = context.scenario;
  const limitUs = (limits.find(limitsResumption)?.most ?? 0) + 1_000_000;
  return {
    takeoverUs: toleratesFailover === true ? limitUs : 0,
    recoveryUs: Math.max(minRecoveryUs, settleUs, 4 * context.startUpUs(), Math.min(limitUs, maxAwaitedLimitUs)),
  };
}

/**
 * The last rest of a run is cheap, since restarted servers are watched afterwards anyway. The others
 * are long only in a repeated run, or if a limit depends on them.
 */
function restsOf({ context, chance }: Draft, isRepeat: boolean): Pick<DisruptionPlan, "restUs" | "lastRestUs"> {
  const longUs = restUs.long + (isRepeat ? chance.between(0, maxShiftUs) : 0);
  const isLimited = context.scenario.limits.some(limitsResumption);
  return { restUs: isRepeat || isLimited ? longUs : restUs.short, lastRestUs: longUs };
}

/** Each repeat of a run interrupts the starts at further moments. */
function interruptedStartsOf({ app, context }: Draft, repeats: number): Pick<DisruptionPlan, "interruptedStarts"> {
  if (context.scenario.toleratesHostFailure !== true) return {};
  const { min, max, workUs } = interruptedStarts;
  const count = Math.max(min, Math.min(max, Math.floor(workUs / app.costs.bootUs)));
  return { interruptedStarts: { count, skipped: repeats * count } };
}

export function disruptions(draft: Draft): void {
  const { app, context, plan, chance, turn } = draft;
  const { scenario } = context;
  const { replication } = app;
  const runs = disruptionRuns(context, app);
  const makeUp = makeUpOf(runs, draft.seed);
  const index = makeUp?.index ?? turn % runs.length;
  const role = askedRole(scenario);
  const losesServer = runs[index]!.includes("stays-down");
  const isTiming = index === 0 && replication?.untimed !== undefined;
  const isRepeat = makeUp === undefined && turn >= runs.length;
  const shiftUs = isRepeat ? chance.between(0, maxShiftUs) : 0;
  const shortest = shortestWaits(context);
  // A Service is unharmed, but has a node only if clients connect to it.
  const unharmed = scenario.servers.flatMap(({ id }) => (context.unharmed?.includes(id) ? id : []));
  const bystanders = [...(replication?.proxies ?? []), ...unharmed];
  const services = struckServices(context, app);
  const list: DisruptionPlan = {
    runs,
    ...(services && { services, spared: scenario.services!.flatMap((one) => (services.includes(one) ? [] : one.nodes)) }),
    index,
    ...makeUp,
    claimsFailover: scenario.toleratesFailover === true,
    unnamed: replication?.unnamed ?? [],
    leaders: replication?.leaders ?? "inferred",
    serverCount: app.roles.flat().length,
    entries: scenario.servers.flatMap((server) => (server.role === role && server.spare !== true ? server.id : [])),
    ...routineOf(context, runs[index]!),
    ...(services && {
      allServices: scenario.services!,
      traffic: replication?.traffic,
      sparedServices: sparedServicesOf(context, app),
    }),
    ...interruptedStartsOf(draft, isRepeat ? Math.floor(turn / runs.length) : 0),
    indispensable: replication?.indispensable ?? {},
    timeoutUs: Math.ceil(scenario.policy.timeoutMs * 1_000),
    // The faults that the scenario lists come first, so that they do not distort the figures.
    beginsAtUs:
      shiftUs + Math.max(plan.faults.length > 0 ? plan.healAtUs : 0, losesServer || isTiming || isRepeat ? catchUpUs : 0),
    ...restsOf(draft, isRepeat),
    ...waitsFor(shortest, replication ?? {}),
    ...(isTiming && { timing: { shortest, bystanders } }),
  };
  const factor = generatedOperations / Math.max(1, plan.operations.length);
  const operations = multiplyOperations(context, plan, factor, chance).operations.map((one) => ({ ...one, atUs: 0 }));
  const reactive = { ...reactivePlanOf(draft), losses: replication?.losses, disruptions: list };
  // A short timeout would end stalls that are longer in production. But a server need not survive Linux's timeout for a peer that is gone.
  const keepsTimeout = scenario.streamTimeoutUs !== undefined || losesServer || plan.faults.length > 0;
  draft.plan = { ...plan, operations, healAtUs: 0, reactive, ...(!keepsTimeout && { streamTimeoutUs: linuxTimeoutUs }) };
}
