/** How the standard disruptions restart, recreate and roll out servers. */

import type { Params } from "../../../faults/fault.ts";
import type { NodeId } from "../../../protocol.ts";
import { isPod, longestStopOf, orderlyStopOf, stopWordOf } from "../stops.ts";
import type { Site } from "./site.ts";
import { inapplicable, type Strike, type Untested } from "./strikes.ts";

/** How long a server stays down if it restarts at once, and if all are down, in µs. */
const downUs = { one: 100_000, all: 1_000_000 } as const;
const readinessPollUs = 100_000;
const allExcluded = inapplicable("every server is excluded from this fault");

const isOrderly = (word: string): boolean => word === "terminate" || word === "recreate";

/** An orderly stop is of one server. A power cut is the worst case, so that its row does not depend on luck. */
function stopParams({ plan }: Site, word: string, nodes: readonly NodeId[]): Params {
  if (isOrderly(word)) return orderlyStopOf(plan, nodes[0]!);
  return { nodes, disk: "keep", ...(word === "power-cut" && { losesUnsynced: true }) };
}

/** Returns when the server has been started again. `onExit` is called when it is down. */
export function restart(site: Site, word: string, node: NodeId, onExit?: () => void): void {
  const { load, stage } = site;
  const stopAvoiding = load.avoid(node);
  const end = site.begin(word, stopParams(site, word, [node]));
  awaitExit(site, () => stage.isDown(node), exitDeadlineOf(site, [node]));
  onExit?.();
  load.writeUntil(() => false, site.endOfOutage(downUs.one));
  end();
  stopAvoiding();
}

/** When these servers have surely ended if they are stopped now, in µs. A grace period may be 0. */
function exitDeadlineOf({ stage, plan }: Site, nodes: readonly NodeId[]): number {
  return stage.nowUs + Math.max(downUs.all, 2 * longestStopOf(plan, nodes));
}

/** A fault that is ended before its process has exited would not be repeated by the plan. */
function awaitExit({ load, stage }: Site, hasExited: () => boolean, untilUs: number): void {
  load.writeUntil(hasExited, untilUs);
  // The workload may have no writes left.
  while (!hasExited() && stage.nowUs < untilUs) stage.wait(Math.min(downUs.one, untilUs - stage.nowUs));
}

/** Writes until this server is ready, whatever else has recovered, and returns whether it is. */
export function awaitReady({ load, stage, list, plan }: Site, node: NodeId): boolean {
  const isReady = (): boolean => stage.isReady(node) && (!isPod(plan, node) || stage.isAvailable?.(node) !== false);
  if (!load.writeUntil(isReady, stage.nowUs + list.recoveryUs, readinessPollUs)) return false;
  const minReadyUs = plan.containers?.[node]?.minReadyUs ?? 0;
  if (minReadyUs > 0) load.writeUntil(() => false, stage.nowUs + minReadyUs);
  return true;
}

/**
 * As an operator would do it: the leader comes last, and the cluster recovers before the next server stops. A controller has its own order,
 * and waits only until the last one is ready.
 */
export function restartInTurn(site: Site, targets: readonly NodeId[] = site.running): Strike | Untested {
  const { plan } = site;
  const placeOf = (node: NodeId): number => plan.containers?.[node]?.rolloutPlace ?? -1;
  const left = targets
    .filter((node) => site.members.includes(node) && site.allows(stopWordOf(plan, node), node))
    .sort((a, b) => placeOf(a) - placeOf(b));
  if (left.length === 0) return allExcluded;
  const servers: NodeId[] = [];
  while (left.length > 0) {
    const last = servers.at(-1);
    const isBack = last === undefined || (placeOf(last) < 0 ? site.awaitRecovery() : awaitReady(site, last));
    if (!isBack) return { servers, isStuck: true };
    const uncontrolled = left.filter((node) => placeOf(node) < 0);
    const next = uncontrolled.find((node) => node !== site.leader) ?? left[0]!;
    left.splice(left.indexOf(next), 1);
    servers.push(next);
    restart(site, stopWordOf(plan, next), next);
  }
  return { servers };
}

export function stopAll(site: Site, word: string, targets?: readonly NodeId[]): Strike | Untested {
  const { load, stage, members } = site;
  const servers = (targets ?? members).filter((node) => site.allows(word, node));
  if (servers.length === 0) return allExcluded;
  // A power cut strikes all at one moment. A process that is told to stop is down from a time of its own.
  const batches = isOrderly(word) ? servers.map((node) => [node]) : [servers];
  if (word === "power-cut") load.writeBurst();
  const untilUs = site.endOfOutage(Number.POSITIVE_INFINITY);
  // A job that has finished has no process to stop, so its machine stays up.
  const hasEnded = (node: NodeId): boolean => stage.isDown(node) || stage.isUp(node);
  let open = batches.map((nodes) => ({
    end: site.begin(word, stopParams(site, word, nodes)),
    isDown: () => nodes.every(hasEnded),
  }));
  const exitedUs = exitDeadlineOf(site, servers);
  awaitExit(site, () => open.every(({ isDown }) => isDown()), Math.min(untilUs, exitedUs));
  load.writeUntil(() => false, Math.min(untilUs, stage.nowUs + downUs.all));
  // With a short `longest-outage`, some start again while others are still shutting down.
  while (open.length > 0) {
    awaitExit(site, () => open.some(({ isDown }) => isDown()), exitedUs);
    const due = open.filter(({ isDown }) => isDown() || stage.nowUs >= exitedUs);
    for (const { end } of due) end();
    open = open.filter((batch) => !due.includes(batch));
  }
  const total = new Set(targets ?? [...members, ...site.stores]).size;
  return { servers, ...(servers.length < total && { subject: `${servers.length} of ${total} servers` }) };
}
