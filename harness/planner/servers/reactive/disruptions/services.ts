/** The standard disruptions of an HTTP service, which go through each service of its stack by name. */

import {
  type RowName,
  rebootRow,
  type ServiceDisruptionName,
  serviceDisruptionNames,
} from "../../../../check/servers/disruptions.ts";
import type { ContainerTraits } from "../../../../faults/fault.ts";
import type { NodeId } from "../../../../protocol.ts";
import { formatUs } from "../../../../text/units.ts";
import type { ReactivePlan } from "../../../../worlds/scenario.ts";
import type { Service } from "../../../../worlds/servers/services.ts";
import { linksBetween } from "../outages.ts";
import { isPod, stopWordOf } from "../stops.ts";
import { type Action, inapplicable, isExcluded, type RowDefinition, type Untested } from "./actions.ts";
import type { DisruptionRun } from "./disruption-run.ts";
import { loseHost } from "./host-loss.ts";
import { killWhileIdle } from "./idle-kill.ts";
import { interruptStarts } from "./interrupted-start.ts";
import { restart, restartByHand, restartDependents, restartInTurn, restartTogether, stopAll } from "./restarts.ts";

/** The table of a service takes at most so many runs. */
export const maxRuns = 5;
/** A service is cut off for this long, in µs. After a longer time, the back-off of TCP would dominate the figure. */
const cutOffUs = 10_000_000;
/** A service is down for this long, in µs, which outlasts the usual retries of drivers. */
const outageUs = 60_000_000;

type PlanFacts = Pick<ReactivePlan, "containers" | "items" | "longestOutageUs">;

/** These facts decide which rows a table has. */
export interface Stack extends PlanFacts {
  /** Faults may strike these services. */
  readonly services: readonly Service[];
  /** Clients send their requests to these servers, directly or through a Service. */
  readonly fronts: readonly NodeId[];
  /** Whether an app file submits jobs, which must also survive a power cut. */
  readonly hasOwnJobs?: boolean;
  /** It is set by `supports: [reboot]`. */
  readonly reboots?: boolean | undefined;
  /** It is given with `supports: [host-failure]`. The `listeners` have had an open port in the dry run. */
  readonly hostFailure?: { readonly listeners: readonly NodeId[] } | undefined;
}

interface ServiceDisruption {
  isListed(service: Service, stack: Stack): boolean;
  /** Returns the label without the name of the service. */
  predicate(service: Service, plan: PlanFacts, action?: Action): string;
  othersShouldServe?(service: Service, plan: PlanFacts): boolean;
  play(run: DisruptionRun, service: Service): Action | Untested;
}

const hasReplicas = ({ nodes }: Service): boolean => nodes.length > 1;
const hasPods = ({ nodes }: Service, plan: PlanFacts): boolean => isPod(plan, nodes[0]!);
const isFront = ({ nodes }: Service, { fronts }: Stack): boolean => nodes.some((node) => fronts.includes(node));

/** Nobody waits for the response of a worker. */
function isFailingDependency(service: Service, stack: Stack): boolean {
  return stack.hostFailure?.listeners.includes(service.nodes[0]!) === true && !isFront(service, stack);
}

/** Whether a new or another replica serves while one of these nodes stops. `traits` are those of their containers. */
export function isRolled(nodes: readonly NodeId[], traits: ContainerTraits | undefined): boolean {
  return traits?.hasSurge === true || (nodes.length > 1 && traits?.stopsWithReplicas !== true);
}

const rolls = ({ nodes }: Service, { containers }: PlanFacts): boolean => isRolled(nodes, containers?.[nodes[0]!]);

const serviceDisruptions: Readonly<Record<ServiceDisruptionName, ServiceDisruption>> = {
  restart: {
    isListed: ({ nodes }, stack) => stopWordOf(stack, nodes[0]!) in stack.items,
    predicate(service, plan, action) {
      if (rolls(service, plan) && action?.lacksSurge !== true) return "rolling restart";
      if (hasReplicas(service)) return "all stop and start";
      return hasPods(service, plan) ? "is recreated" : "stops and starts";
    },
    othersShouldServe: rolls,
    play(run, service) {
      const isRolling = rolls(service, run.plan);
      const lacksSurge = isRolling && !hasReplicas(service) && !run.stage.orchestrator!.controllers!.canSurge(service.nodes[0]!);
      if (isRolling && !lacksSurge) return restartInTurn(run, service.nodes);
      const action = restartAll(run, service, stopWordOf(run.plan, service.nodes[0]!));
      if ("reason" in action) return action;
      restartDependents(run, service.nodes);
      return { ...action, lacksSurge };
    },
  },
  kill: {
    isListed: (_service, { items }) => "kill" in items,
    predicate: (service) => (hasReplicas(service) ? "one is killed" : "is killed and restarts"),
    othersShouldServe: hasReplicas,
    play: (run, service) => restartOne(run, service, "kill"),
  },
  recreate: {
    // The restart of a pod has already replaced it.
    isListed: (service, stack) => "recreate" in stack.items && !hasPods(service, stack),
    predicate(service, plan) {
      if (rolls(service, plan)) return "each is recreated in turn";
      return hasReplicas(service) ? "all are recreated" : "is recreated";
    },
    othersShouldServe: rolls,
    play(run, service) {
      if (!rolls(service, run.plan)) return restartAll(run, service, "recreate");
      return findExcluded(run, "recreate", service.nodes) ?? restartByHand(run, service.nodes, "recreate");
    },
  },
  "cut-off": {
    isListed: (_service, { items, services }) => "partition" in items && services.length > 1,
    predicate: () => "is cut off",
    play: cutOff,
  },
  outage: {
    // Only the clients would notice that a front is away for long.
    isListed: (service, stack) => "kill" in stack.items && !isFront(service, stack),
    predicate: (_service, { longestOutageUs = outageUs }) => `is down for ${formatUs(Math.min(outageUs, longestOutageUs))}`,
    play: keepDown,
  },
  "power-cut": {
    isListed: (_service, { hasOwnJobs, items }) => hasOwnJobs === true && "power-cut" in items,
    predicate: () => "loses power",
    play: (run, { nodes }) => stopAll(run, "power-cut", nodes),
  },
  "host-loss": {
    isListed: isFailingDependency,
    predicate: () => "loses its host",
    play: loseHost,
  },
  "interrupted-start": {
    isListed: (_service, { hostFailure }) => hostFailure !== undefined,
    predicate: () => "is killed during its start",
    play: interruptStarts,
  },
  "idle-kill": {
    isListed: (service, stack) => "kill" in stack.items && isFailingDependency(service, stack),
    predicate: () => "is killed while clients are idle",
    play: killWhileIdle,
  },
};

/** Returns the rows of each run. The fronts come last, since most failures follow the restart of a dependency. */
export function serviceRuns(stack: Stack): RowName[][] {
  const ordered = stack.services.toSorted((a, b) => Number(isFront(a, stack)) - Number(isFront(b, stack)));
  const runs = Array.from({ length: maxRuns }, (): RowName[] => []);
  for (const [i, service] of ordered.entries()) {
    const kinds = serviceDisruptionNames.filter((kind) => serviceDisruptions[kind].isListed(service, stack));
    const index = Math.floor((i * maxRuns) / ordered.length);
    runs[index]!.push(...kinds.map((kind): RowName => `${service.name}:${kind}`));
  }
  // A run of its own would cost another start of the stack.
  if (stack.reboots === true && ordered.length > 0) (runs.findLast(({ length }) => length > 0) ?? runs[0]!).push(rebootRow.name);
  return runs.filter(({ length }) => length > 0);
}

/** `name` must be among the `serviceRuns` of the plan. */
export function serviceRowOf(plan: ReactivePlan, name: RowName): RowDefinition {
  const colon = name.lastIndexOf(":");
  const service = plan.disruptions!.services!.find((one) => one.name === name.slice(0, colon))!;
  const { predicate, othersShouldServe, play } = serviceDisruptions[name.slice(colon + 1) as ServiceDisruptionName];
  return {
    service: service.name,
    label: (action) => `${service.name}: ${predicate(service, plan, action)}`,
    othersShouldServe: othersShouldServe?.(service, plan) === true,
    play: (run) => play(run, service),
  };
}

function findExcluded(run: DisruptionRun, word: string, nodes: readonly NodeId[]): Untested | undefined {
  const excluded = nodes.find((node) => !run.allows(word, node));
  return excluded === undefined ? undefined : isExcluded(excluded);
}

function restartAll(run: DisruptionRun, { name, nodes }: Service, word: string): Action | Untested {
  if (!nodes.every((node) => run.allows(word, node))) return isExcluded(name);
  restartTogether(run, word, nodes);
  return { servers: nodes };
}

/** It takes the busiest replica, because the others may be standbys. */
function restartOne(run: DisruptionRun, { name, nodes }: Service, word: string): Action | Untested {
  const { sends } = run.requests.traffic;
  const allowed = nodes.filter((node) => run.allows(word, node));
  const [busiest] = allowed.toSorted((a, b) => (sends.get(b) ?? 0) - (sends.get(a) ?? 0));
  if (busiest === undefined) return isExcluded(name);
  restart(run, word, busiest);
  return { servers: [busiest] };
}

/** The replicas still reach each other, and clients still reach them. */
function cutOff(run: DisruptionRun, { name, nodes }: Service): Action | Untested {
  const others = run.list.services!.flatMap((other) => (other.name === name ? [] : other.nodes));
  const params = { links: linksBetween(nodes, others) };
  // A server that faults spare keeps its links, so the row would claim too much if that uses the service.
  const { sendsOnLinks } = run.requests.traffic;
  const isUsed = (run.list.spared ?? []).some((other) => nodes.some((node) => sendsOnLinks.has(`${other} ${node}`)));
  if (isUsed || !run.permits("partition", params)) return inapplicable(`an exclusion keeps ${name} from being cut off`);
  return hold(run, nodes, cutOffUs, run.begin("partition", params));
}

function keepDown(run: DisruptionRun, { nodes }: Service): Action | Untested {
  return findExcluded(run, "kill", nodes) ?? hold(run, nodes, outageUs, run.begin("kill", { nodes, disk: "keep" }));
}

/** Calls `end` after this time, in µs. */
function hold(run: DisruptionRun, servers: readonly NodeId[], forUs: number, end: () => void): Action {
  run.load.writeDuringOutage(run.endOfOutage(forUs));
  end();
  return { servers, outageEndUs: run.stage.nowUs };
}
