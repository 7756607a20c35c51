/** How the standard disruptions restart, recreate and roll out servers. */

import type { Params } from "../../../../faults/fault.ts";
import { dependentsParam } from "../../../../faults/servers/containers.ts";
import type { NodeId } from "../../../../protocol.ts";
import { type Controllers, longestServiceDelayUs } from "../../../../sim/servers/orchestrator.ts";
import { isPod, longestStopOf, orderlyStopOf, stopWordOf } from "../stops.ts";
import { type Action, inapplicable, type Untested } from "./actions.ts";
import type { DisruptionRun } from "./disruption-run.ts";

/** How long a server stays down if it restarts at once, and if all are down, in µs. */
const downUs = { one: 100_000, all: 1_000_000 } as const;
const pollUs = 100_000;
const allExcluded = inapplicable("every server is excluded from this fault");

const isOrderly = (word: string): boolean => word === "terminate" || word === "recreate";

/** An orderly stop is of one server. A power cut is the worst case, so that its row does not depend on luck. */
function stopParams({ plan }: DisruptionRun, word: string, nodes: readonly NodeId[], together = nodes): Params {
  if (isOrderly(word)) return orderlyStopOf(plan, word, nodes[0]!, together);
  return { nodes, disk: "keep", ...(word === "power-cut" && { losesUnsynced: true }) };
}

/** Returns when the server has been started again. `onExit` is called when it is down. `params` replace the usual ones. */
export function restart(run: DisruptionRun, word: string, node: NodeId, onExit?: () => void, params?: Params): void {
  restartTogether(run, word, [node], onExit, params);
}

/** All start again when the last has ended. Each has a fault of its own, whose time counts from its exit. */
export function restartTogether(
  run: DisruptionRun,
  word: string,
  nodes: readonly NodeId[],
  onExit?: () => void,
  params?: Params,
): void {
  const { load, stage } = run;
  const avoided = nodes.map((node) => load.avoid(node));
  const ends = nodes.map((node) => run.begin(word, params ?? stopParams(run, word, [node], nodes)));
  const dependents = word === "recreate" ? dependentsOf(run, nodes) : [];
  // A dependent that has finished as a job has no process to stop, and stays up.
  const hasExited = (): boolean =>
    nodes.every((node) => stage.isDown(node)) && dependents.every((node) => stage.isDown(node) || stage.isUp(node));
  awaitExit(run, hasExited, exitDeadlineOf(run, [...nodes, ...dependents]));
  onExit?.();
  load.writeUntil(() => false, run.endOfOutage(downUs.one));
  for (const undo of [...ends, ...avoided]) undo();
}

function dependentsOf({ plan }: DisruptionRun, nodes: readonly NodeId[]): readonly NodeId[] {
  return dependentsParam(nodes, (node) => plan.containers?.[node]).dependents ?? [];
}

/** After these containers have restarted, `docker compose restart` goes on with their dependents and theirs, in that order. */
export function restartDependents(run: DisruptionRun, restarted: readonly NodeId[]): void {
  const { load, stage, list, plan } = run;
  const waiting = new Set(dependentsOf(run, restarted));
  for (const node of waiting) for (const next of dependentsOf(run, [node])) waiting.add(next);
  const isSatisfied = (node: NodeId): boolean =>
    plan.containers?.[node]?.isHealthAwaited !== true || stage.orchestrator!.isReady(node);
  for (let last = restarted; waiting.size > 0;) {
    // Compose gives up if a dependency stays unhealthy.
    if (!load.writeUntil(() => last.every(isSatisfied), stage.nowUs + list.recoveryUs, pollUs)) return;
    const later = [...waiting].flatMap((node) => dependentsOf(run, [node]));
    const due = [...waiting].filter((node) => !later.includes(node));
    for (const node of due) waiting.delete(node);
    last = due.filter((node) => stage.hasFinished?.(node) !== true && run.permits("terminate", { nodes: [node] }));
    if (last.length > 0) restartTogether(run, "terminate", last);
  }
}

/** When these servers have surely ended if they are stopped now, in µs. A grace period may be 0. */
function exitDeadlineOf({ stage, plan }: DisruptionRun, nodes: readonly NodeId[]): number {
  return stage.nowUs + Math.max(downUs.all, 2 * longestStopOf(plan, nodes));
}

/** A fault that is ended before its process has exited would not be repeated by the plan. */
function awaitExit({ load, stage }: DisruptionRun, hasExited: () => boolean, untilUs: number): void {
  load.writeUntil(hasExited, untilUs, pollUs);
  // The workload may have no writes left.
  while (!hasExited() && stage.nowUs < untilUs) stage.wait(Math.min(downUs.one, untilUs - stage.nowUs));
}

/** Writes until this server is ready, whatever else has recovered, and returns whether it is. */
export function awaitReady(run: DisruptionRun, node: NodeId): boolean {
  const { load, stage, list } = run;
  return load.writeUntil(() => run.isReady(node), stage.nowUs + list.recoveryUs, pollUs);
}

/** Pods are left to their controllers. Any other servers come first. */
export function restartInTurn(run: DisruptionRun, targets: readonly NodeId[] = run.running): Action | Untested {
  const { plan, stage, members } = run;
  const allowed = targets.filter((node) => members.includes(node) && run.allows(stopWordOf(plan, node), node));
  if (allowed.length === 0) return allExcluded;
  const controllers = stage.orchestrator?.controllers;
  const others = allowed.filter((node) => controllers?.manages(node) !== true);
  const pods = allowed.filter((node) => !others.includes(node) && !controllers!.keeps(node));
  if (others.length + pods.length === 0) return inapplicable("with their updateStrategy, a rollout replaces no pod");
  const byHand = restartByHand(run, others);
  if (pods.length === 0 || byHand.isStuck === true) return byHand;
  if (others.length > 0 && !run.awaitRecovery()) return { ...byHand, isStuck: true };
  return { servers: [...byHand.servers, ...pods], isStuck: !rollOut(run, controllers!, pods) };
}

/** An operator takes the leader last, and lets the cluster recover before the next server stops. */
export function restartByHand(run: DisruptionRun, nodes: readonly NodeId[], word?: string): Action {
  const { load, stage, list, plan } = run;
  const servers: NodeId[] = [];
  const isHealthy = (): boolean => stage.orchestrator?.isReady(servers.at(-1)!) !== false;
  while (servers.length < nodes.length) {
    if (servers.length > 0) {
      load.writeUntil(isHealthy, stage.nowUs + list.recoveryUs);
      if (!run.awaitRecovery()) return { servers, isStuck: true };
    }
    const left = nodes.filter((node) => !servers.includes(node));
    const next = left.find((node) => node !== run.leader) ?? left[0]!;
    servers.push(next);
    restart(run, word ?? stopWordOf(plan, next), next);
  }
  return { servers };
}

/** It has the effect of `kubectl rollout restart`. Returns whether the rollout was completed. */
function rollOut({ load, stage, list, plan }: DisruptionRun, controllers: Controllers, nodes: readonly NodeId[]): boolean {
  // With a shorter delay, pods that end at once may drop no request by luck.
  const delay = list.services && { serviceDelayUs: longestServiceDelayUs };
  const params = { nodes, downUs: downUs.one, paceUs: 1_000, usesOwnGrace: true, isControlled: true, ...delay };
  // The platform chooses the length of this fault, so `DisruptionRun.begin` must not deduct it from an outage.
  const end = stage.begin({ id: plan.items["recreate"]!.id, fault: "rolling-restart", params });
  const minReadyUs = Math.max(...nodes.map((node) => plan.containers?.[node]?.minReadyUs ?? 0));
  const longestStepUs = list.recoveryUs + longestStopOf(plan, nodes) + minReadyUs;
  const isUnready = (node: NodeId): boolean => !stage.isUp(node) || !stage.orchestrator!.isReady(node);
  const stateOf = (): string => [controllers.progressUs, ...nodes.map(isUnready)].join();
  // Clients write most often just after a change, which is when requests fail.
  for (let hasChanged = true; hasChanged && controllers.progressUs !== undefined;) {
    const before = stateOf();
    const avoided = nodes.filter(isUnready).map((node) => load.avoid(node));
    hasChanged = load.writeUntil(() => stateOf() !== before, controllers.progressUs + longestStepUs, pollUs);
    for (const stopAvoiding of avoided) stopAvoiding();
  }
  const isComplete = controllers.progressUs === undefined;
  end();
  return isComplete;
}

/** The servers that must have ended before this one starts again. A pod waits only for its controller. */
function awaitedBy({ plan, stores }: DisruptionRun, node: NodeId, servers: readonly NodeId[]): readonly NodeId[] {
  if (isPod(plan, node)) return [node];
  if (plan.containers?.[node] === undefined) return servers;
  const peers = [stores, ...plan.groups].filter((group) => group.includes(node)).flat();
  return servers.filter((other) => other === node || peers.includes(other));
}

/** Stops the servers at one moment, and returns when all have been started again. */
export function stopAll(run: DisruptionRun, word: string, targets?: readonly NodeId[]): Action | Untested {
  const { load, stage, members } = run;
  const servers = (targets ?? members).filter((node) => run.allows(word, node));
  if (servers.length === 0) return allExcluded;
  // A power cut strikes all at one moment. A process that is told to stop is down from a time of its own.
  const batches = isOrderly(word) ? servers.map((node) => [node]) : [servers];
  const awaited = batches.map(([node]) => awaitedBy(run, node!, servers));
  if (word === "power-cut") load.writeBurst();
  // With a short `longest-outage`, some start again while others are still shutting down.
  const latestUs = run.endOfOutage(Number.POSITIVE_INFINITY);
  const exitedUs = exitDeadlineOf(run, servers);
  const endedUs = new Map<NodeId, number>();
  const endOf = (node: NodeId): number => {
    // A job that has finished has no process to stop, so its machine stays up.
    if (!endedUs.has(node) && (stage.isDown(node) || stage.isUp(node))) endedUs.set(node, stage.nowUs);
    return endedUs.get(node) ?? exitedUs;
  };
  let open = batches.map((nodes, i) => ({
    end: run.begin(word, stopParams(run, word, nodes, servers)),
    dueUs: () => Math.max(...nodes.map(endOf), Math.min(latestUs, Math.max(...awaited[i]!.map(endOf)) + downUs.all)),
  }));
  const nextUs = (): number => Math.min(...open.map(({ dueUs }) => dueUs()));
  while (open.length > 0) {
    const untilUs = nextUs();
    awaitExit(run, () => nextUs() < untilUs, untilUs);
    const due = open.filter(({ dueUs }) => dueUs() <= stage.nowUs);
    for (const { end } of due) end();
    open = open.filter((batch) => !due.includes(batch));
  }
  const total = new Set(targets ?? [...members, ...run.stores]).size;
  return { servers, ...(servers.length < total && { subject: `${servers.length} of ${total} servers` }) };
}
