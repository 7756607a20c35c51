/** Runs the simulator under the control of a script, instead of with operations at fixed times. */

import { type Instruments, inSimulation, type RequestStep, type StepFault } from "../../check/checkers/instruments.ts";
import type { RecordedOperation, Settled } from "../../check/checkers/recording.ts";
import type { Interruption, Script, ScriptedRun } from "../../check/checkers/reruns.ts";
import type { NodeId } from "../../protocol.ts";
import type { ClientOperation, Cluster } from "../../sim/index.ts";
import type { ClusterListener } from "../../sim/listeners.ts";
import { askedServers, type Setup } from "../world.ts";
import { type Interleaver, Schedule } from "./schedule.ts";

export interface Direction {
  readonly instruments: (Instruments & Interleaver) | undefined;
  readonly healAtUs: number;
  /** Ends all faults. */
  heal(): void;
  /** Whether the program of a server takes requests. */
  listens(node: NodeId): boolean;
  recorded(operation: ClientOperation): RecordedOperation;
}

const longestWaitUs = 30_000_000;
const lookEveryUs = 1_000;
/** How long a process stays down when a preemption kills it. */
const downUs = 100_000;
/** A call whose response is withheld is reset after this long, so that it also fails in an app with a longer timeout or none. */
const maxSilenceUs = 15_000_000;

/** Thrown through the script when the run has ended early. */
const stopped = Symbol("stopped");

/** Undefined if the run ended before the script. */
export function playScript({ scenario }: Setup, cluster: Cluster, script: Script, direction: Direction): Settled | undefined {
  const { healAtUs, instruments } = direction;
  const servers = askedServers(scenario);
  const ended = new Map<string, ClientOperation>();
  const awaited = new Set<string>();
  const interruptions: Interruption[] = [];
  let schedule: Schedule | undefined;
  const onReturn = (operation: ClientOperation): void => {
    ended.set(operation.id, operation);
    schedule?.ended(operation.id);
    if (schedule !== undefined) cluster.finish();
    if (awaited.delete(operation.id) && awaited.size === 0) cluster.finish();
  };
  const runUntil = (untilUs: number, isOver = () => false): void => {
    if (!cluster.healed && untilUs >= healAtUs) {
      cluster.runUntil(healAtUs);
      if (cluster.stop === undefined && !isOver() && cluster.nowUs >= healAtUs) direction.heal();
    }
    cluster.runUntil(untilUs);
    cluster.goOn();
    if (cluster.stop !== undefined) throw stopped;
  };
  const interrupt = (kind: StepFault, { from, to, text }: RequestStep): void => {
    const id = `${kind}-at-step`;
    const atUs = cluster.nowUs;
    const descriptions = {
      kill: `kill ${from}`,
      disconnect: `disconnect ${from} <-> ${to}`,
      timeout: `${text} took effect, but its response does not reach ${from}`,
    };
    cluster.faultRecord(id, "begin", kind, descriptions[kind]);
    if (kind === "kill") {
      cluster.crash(id, from, "process");
      for (const untilUs = atUs + downUs; cluster.nowUs < untilUs;) runUntil(untilUs);
      cluster.restart(id, from, "process");
    } else if (kind === "timeout") {
      const interrupted = schedule;
      cluster.at(atUs + maxSilenceUs, () => {
        if (schedule === interrupted) cluster.disconnect("disconnect-at-step", from, to, "both");
      });
    } else cluster.disconnect(id, from, to, "both");
    interruptions.push({ node: from, atUs, ...(kind === "kill" && { restartedAtUs: cluster.nowUs }) });
  };
  const can = instruments?.can ?? inSimulation;
  const run: ScriptedRun = {
    instruments,
    can,
    interruptions,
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
    interleave(operations, preemptions) {
      if (instruments === undefined) throw new Error("this world cannot hold requests at their steps");
      schedule = new Schedule(
        operations.map(({ id }, i) => [id, preemptions[i] ?? []]),
        (id) => instruments.stateOf(id),
        can.seeInside,
      );
      instruments.follow(schedule);
      const { background } = instruments;
      const beganUs = cluster.nowUs;
      /** The planned jobs that have had their turn, each with its node if it was there to start. */
      const jobs = new Map<string, NodeId | undefined>();
      /** A job whose call gets no response shows no activity, but has not ended before that connection closes. */
      let silentUntilUs = -1;
      for (const lastUs = cluster.nowUs + 2 * longestWaitUs; !schedule.isOver && cluster.nowUs < lastUs;) {
        const { fault } = schedule;
        schedule.fault = undefined;
        if (fault !== undefined) interrupt(fault.kind, fault.step);
        if (fault?.kind === "timeout") silentUntilUs = cluster.nowUs + maxSilenceUs;
        for (const id of jobs.keys()) {
          if (cluster.nowUs <= silentUntilUs || background?.isRunning(id) === true) schedule.sleeps(id, 0, cluster.nowUs);
          else if (instruments.stateOf(id) === "none") schedule.ended(id);
        }
        const turn = schedule.next(cluster.nowUs);
        if (schedule.isOver) break;
        const operation = operations.find(({ id }) => id === turn?.id);
        if (turn?.action === "start" && operation!.op["job"] !== undefined) {
          jobs.set(turn.id, background?.startJob?.(turn.id, operation!.op));
          continue;
        }
        if (turn?.action === "start") cluster.offer(cluster.nowUs, operation!.client, operation!.id, operation!.op);
        if (turn?.action === "release") instruments.release();
        // After a release the schedule may have to choose again at once.
        runUntil(turn?.action === "release" ? cluster.nowUs : (turn?.untilUs ?? lastUs));
      }
      schedule = undefined;
      instruments.follow(undefined);
      instruments.release();
      return operations.map(({ id, client, op }) => {
        if (!jobs.has(id)) return ended.has(id) ? direction.recorded(ended.get(id)!) : undefined;
        // A job overlaps its whole group. Its status says whether it ran.
        const host = jobs.get(id);
        const times = { invoked: -1, returned: -1, invokedAtUs: beganUs, returnedAtUs: cluster.nowUs };
        const output = { status: host === undefined ? 404 : 200 };
        const job = { id, client, process: -1, input: { ...op, host }, output, outcome: "ok", ...times } as const;
        instruments.jobs?.push(job);
        return job;
      });
    },
    wait: (forUs) => runUntil(cluster.nowUs + Math.max(0, forUs)),
    pause(forUs) {
      instruments?.awaitQuiet?.(forUs);
      run.wait(can.controlTime ? forUs : 0);
    },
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
      for (const node of can.controlTime ? cluster.servers : []) cluster.jumpClock("clocks", node, byUs);
    },
  };
  const waitingClients = untilStopped(cluster, { onReturn }, () => script(run));
  if (waitingClients === undefined) return undefined;
  return waitingClients.length > 0 ? { waitingClients } : { tookUs: Math.max(0, cluster.nowUs - healAtUs), waitingClients };
}

/** Calls `work` while the listener listens. Returns undefined if the run ends early. */
function untilStopped<T>(cluster: Cluster, listener: ClusterListener, work: () => T): T | undefined {
  const stopListening = cluster.addListener(listener);
  try {
    return work();
  } catch (error) {
    if (error !== stopped) throw error;
    return undefined;
  } finally {
    stopListening();
  }
}
