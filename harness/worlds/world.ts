/** What a world is: it runs a plan and returns a recording. Everything above it works the same in every world. */

import type { Recording } from "../check/checkers/recording.ts";
import type { Script } from "../check/checkers/reruns.ts";
import type { Fault } from "../faults/fault.ts";
import type { Invariant, Mutant, Protocol, Tolerance } from "../protocol.ts";
import type { Plan, Scenario } from "../scenario/scenario.ts";
import type { Budgets, Cluster, MomentWord, Mutation, Observer, Survey } from "../sim/index.ts";
import type { Stop } from "../sim/model/budgets.ts";
import type { Workload } from "../workloads/workload.ts";

export interface World {
  /**
   * The key by which scenarios name its systems. "protocol": nodes are handlers that exchange messages. "app": they are programs on
   * machines, with connections and an environment. "program": they exchange messages on their standard input and output.
   */
  readonly runs: "protocol" | "app" | "program";
  /** The time to settle, unless a scenario states one. */
  readonly settleUs?: number;
  /**
   * Whether a plan and a seed always give the same recording. If not, no digest is compared, no run is made only to plan or explain
   * another, and a failure is reported with the trace of the very run that failed.
   */
  readonly repeats: boolean;
  /** Whether its systems need time until clients can use them. Drawn plans then begin that much later: see `untilReady`. */
  readonly takesTimeToStart?: boolean;
  /** Its nodes are real processes, in real time. A run of a folder leaves such scenarios out unless it is asked for them. */
  readonly isLive?: true;
  /** The moments that its faults can wait for; default: all. */
  readonly moments?: readonly MomentWord[];
  /** Why the nodes of this role cannot get the fault of this word, and what to write instead; undefined when they can. */
  refuses(fault: string, role: string): string | undefined;
  /** Runs a plan. `seed` decides what the plan leaves open, such as delays. A world that must wait blocks its thread. */
  run(setup: Setup, plan: Plan, seed: number, options: WorldOptions): Recording;
}

/** A system under test. Without a world of its own, it is a protocol in the simulator. */
export interface System extends Protocol {
  readonly world?: World;
}

/** A system whose nodes are programs. Its world starts them, so it states none of what only protocols have. */
export function programsIn(
  world: World,
  system: Pick<System, "name" | "description" | "roles" | "client"> & Partial<System>,
): System {
  const create = (): never => {
    throw new Error(`the nodes of ${system.name} do not run in the simulator`);
  };
  const none = { paper: "", workloads: [], invariants: [], mutants: [] };
  return { ...none, transport: "datagram", tolerates: () => ({ wiped: 0 }), create, ...system, world };
}

/** A scenario with everything that it names looked up. */
export interface Setup {
  readonly scenario: Scenario;
  readonly protocol: Protocol;
  readonly mutant: Mutant | undefined;
  /** The scenario's, if it names one. */
  readonly mutation: Mutation | undefined;
  readonly workload: Workload;
  readonly faults: ReadonlyMap<string, Fault>;
  readonly invariants: readonly Invariant[];
}

/** Called before each event, for the watchdog in another thread. */
export type Heartbeat = (event: number, node: number, atUs: number) => void;

/** A world outside the simulator needs to follow only `beat`. */
export interface WorldOptions {
  /** Whether the recording must have its trace, samples and states. */
  readonly trace?: boolean;
  /** Ends the run when the system is ready for clients, and records that time as `readyAtUs`. */
  readonly untilReady?: boolean;
  /** Directs the clients, in the place of the plan's operations. */
  readonly script?: Script;
  readonly budgets?: Budgets;
  /** Whether a trace names the lines of protocol code that its effects come from; default true. */
  readonly sites?: boolean;
  /** Whether a trace keeps what nodes show of their state; default true. */
  readonly states?: boolean;
  readonly beat?: Heartbeat;
  /** Ends the run before the handler of this event, with a breach of the contract: that handler is known not to return. */
  readonly halt?: Pick<Stop, "check" | "sentence" | "code" | "data"> & { readonly event: number };
  /** Called before each handler, with the cluster; it may change the cluster's chance from there on. */
  readonly step?: (event: number, cluster: Cluster) => void;
  /** Called after each handler, also when no trace is kept. */
  readonly observer?: Observer | undefined;
  /** Records what the nodes send, write and set, as places where bugs can be planted. */
  readonly survey?: Survey | undefined;
  /** The bug that is planted in the nodes, instead of the scenario's own, if any. */
  readonly mutation?: Mutation | undefined;
}

/** Servers that are members of the group from the start. */
export function memberCount({ servers }: Scenario): number {
  return servers.filter(({ spare }) => spare === undefined).length;
}

/** How much lost state the protocol tolerates during this plan, when its group is at its smallest. */
export function toleranceDuring({ protocol, scenario }: Setup, { faults }: Plan): Tolerance {
  const shrinksGroup = ({ params }: Plan["faults"][number]): boolean =>
    typeof params["order"] === "string" && protocol.orders?.[params["order"]]?.shrinks === true;
  return protocol.tolerates(Math.max(1, memberCount(scenario) - faults.filter(shrinksGroup).length));
}
