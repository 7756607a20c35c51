/** The simulator under the direction of a script, in the place of operations at fixed times. */

import type { RecordedOperation, Settled } from "../check/checkers/recording.ts";
import type { Script, Stage } from "../check/checkers/reruns.ts";
import type { NodeId } from "../protocol.ts";
import type { ClientOperation, Cluster } from "../sim/index.ts";
import type { Setup } from "./world.ts";

export interface Direction {
  readonly healAtUs: number;
  /** Ends all faults. */
  heal(): void;
  /** Whether the program of a server takes requests. */
  listens(node: NodeId): boolean;
  recorded(operation: ClientOperation): RecordedOperation;
}

const longestWaitUs = 30_000_000;
const lookEveryUs = 1_000;

/** Thrown through the script when the run has ended early. */
const stopped = Symbol("stopped");

/** Undefined if the run ended before the script. */
export function playScript({ scenario }: Setup, cluster: Cluster, script: Script, direction: Direction): Settled | undefined {
  const { healAtUs } = direction;
  const role = scenario.policy.role ?? scenario.servers[0]?.role;
  const servers = scenario.servers.filter((server) => server.role === role && server.spare !== true).map(({ id }) => id);
  const ended = new Map<string, ClientOperation>();
  const awaited = new Set<string>();
  cluster.onReturn = (operation) => {
    ended.set(operation.id, operation);
    if (awaited.delete(operation.id) && awaited.size === 0) cluster.finish();
  };
  const runUntil = (untilUs: number, isOver = () => false): void => {
    if (!cluster.healed && untilUs >= healAtUs) {
      cluster.runUntil(healAtUs);
      if (cluster.stop === undefined && !isOver()) direction.heal();
    }
    cluster.runUntil(untilUs);
    cluster.goOn();
    if (cluster.stop !== undefined) throw stopped;
  };
  const stage: Stage = {
    get nowUs() {
      return cluster.nowUs;
    },
    get events() {
      return cluster.events;
    },
    settleUs: scenario.settleUs,
    clients: scenario.clients,
    awaitServers(which) {
      for (const lastUs = cluster.nowUs + longestWaitUs; ; runUntil(cluster.nowUs + lookEveryUs)) {
        const up = servers.filter((node) => cluster.isUp(node) && direction.listens(node));
        if (up.length >= (which === "one" ? 1 : servers.length) || cluster.nowUs >= lastUs) return up;
      }
    },
    perform(operations) {
      if (operations.length === 0) return [];
      for (const { id, client, atUs, op } of operations) {
        awaited.add(id);
        cluster.offer(atUs, client, id, op);
      }
      const patienceUs = longestWaitUs + operations.length * scenario.policy.timeoutMs * 1_000;
      runUntil(Math.max(cluster.nowUs, healAtUs, ...operations.map(({ atUs }) => atUs)) + patienceUs, () => awaited.size === 0);
      awaited.clear();
      return operations.map(({ id }) => (ended.has(id) ? direction.recorded(ended.get(id)!) : undefined));
    },
    wait: (forUs) => runUntil(cluster.nowUs + Math.max(0, forUs)),
    awaitHeal() {
      runUntil(Math.max(cluster.nowUs, healAtUs));
      runUntil(cluster.graceEndsUs);
    },
    restart(node) {
      if (!cluster.crash("restart", node, "process")) return;
      runUntil(cluster.nowUs + lookEveryUs);
      cluster.restart("restart", node, "process");
    },
    jumpClocks(byUs) {
      for (const node of cluster.servers) cluster.jumpClock("clocks", node, byUs);
    },
  };
  try {
    const unanswered = script(stage);
    return unanswered.length > 0 ? { unanswered } : { tookUs: Math.max(0, cluster.nowUs - healAtUs), unanswered };
  } catch (error) {
    if (error !== stopped) throw error;
    return undefined;
  }
}
