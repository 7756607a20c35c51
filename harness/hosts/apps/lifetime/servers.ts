/** The servers of a run as its recovery sees them, on any host. */

import type { NodeId } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";
import type { Ability } from "../../../sim/servers/health.ts";
import type { ContainerGroup } from "../../machine/process.ts";
import type { RecoveryFailure } from "../../machine/restart-invariant.ts";
import { type PresentAbility, ready, running, working } from "./abilities.ts";
import type { CrashLoop } from "./crash-loop.ts";
import type { Stability } from "./stability.ts";

export interface WatchedServer {
  readonly id: NodeId;
  readonly role: string;
  readonly stability: Stability;
  /** Whether it is a job that has done its work, or a test. */
  readonly isFinished: boolean;
  /** Whether it has finished under faults, although none had stopped it. It may be a worker that has taken a lost connection for the end of its work. */
  readonly hasQuit?: boolean;
  /** For these four, see `ServiceLife`. */
  readonly finalExit?: RecoveryFailure | undefined;
  readonly quitting?: RecoveryFailure | undefined;
  readonly restartsAtUs?: number | undefined;
  readonly crashLoop?: Pick<CrashLoop, "onDeadline">;
  readonly hasProcess: boolean;
  /** Set while it is a pod. */
  readonly containers?: Pick<ContainerGroup, "isReady" | "problem" | "isPending" | "restartsAtUs"> | undefined;
  /** What it has printed last. */
  readonly lastLine: string | undefined;
  /** The ability to listen on the port for clients, if its role declares one. */
  readonly clientPort: Ability | undefined;
  /** The names of the abilities for all ports that it has opened in this run. */
  readonly openedPorts: ReadonlySet<string>;
  /** The same for the programs that it has run. */
  readonly startedPrograms?: ReadonlySet<string>;
  /** The programs that it has executed and still runs, each once. Empty or absent where they are not known. */
  readonly programs?: readonly string[];
  /** Its open ports and its processes now. */
  abilities(): PresentAbility[];
}

/** The parts of a cluster that recovery uses. */
export type WatchedCluster = Pick<
  Cluster,
  "nowUs" | "events" | "stop" | "runWhile" | "isGone" | "damagedServers" | "operator" | "stateFact" | "earlierWaitUs"
>;

/**
 * The abilities that say whether a server is up. Unlike ports and programs, they count only while it has them. A job that has finished
 * counts as running, both without faults and after them, so that it cannot stand in for a server that fails.
 */
export function vitalsOf({ isFinished, stability, role, containers }: WatchedServer, nowUs: number): Ability[] {
  if (isFinished) return [running];
  return [...(stability.isStable(nowUs) ? [running] : []), working(role), ...(containers?.isReady ? [ready] : [])];
}

/** Whether a server need not recover, because it is gone, damaged or no member. */
export function staysAway(cluster: WatchedCluster, id: NodeId): boolean {
  const isMember = (cluster.operator?.standingOf(id) ?? "member") === "member";
  return !isMember || cluster.isGone(id) || cluster.damagedServers.has(id);
}
