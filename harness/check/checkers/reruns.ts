/** Further runs of the system under test, which a checker or a workload can request, and the scripts that direct them. */

import type { Allowance } from "../../observations/allow.ts";
import type { NodeId } from "../../protocol.ts";
import type { CodePlace } from "./code-events.ts";
import type { Capabilities, Instruments, Preemption } from "./instruments.ts";
import type { Op, RecordedOperation, Recording, Settled } from "./recording.ts";
import type { Violation } from "./violation.ts";

/** One operation of a plan. Plain JSON. */
export interface PlannedOperation {
  /** Unique in the plan, stable when others are removed: "o17". */
  readonly id: string;
  readonly client: NodeId;
  /** Earliest virtual time; later when the client is still busy. */
  readonly atUs: number;
  readonly op: Op;
  /** The server that an app is given for it. Default: the seed chooses. */
  readonly via?: NodeId;
  /** If arbitraries have generated its values: how `shrinkValues` of its workload finds them again. Counterexamples do not store it. */
  readonly origin?: { readonly kind: number; readonly n: number; readonly seed: number; readonly path: readonly number[] };
}

/** A fault at a step of a request. `restartedAtUs`: when the killed process was started again. */
export interface Interruption {
  readonly node: NodeId;
  readonly atUs: number;
  readonly restartedAtUs?: number;
}

/** A run as its script sees it. Each call lets virtual time pass until it is done. If the run ends early, the call does not return. */
export interface ScriptedRun {
  readonly nowUs: number;
  /** How many events the run has had. */
  readonly events: number;
  /** The time that the scenario gives the system to settle. */
  readonly settleUs: number;
  readonly clients: readonly NodeId[];
  /** Waits until one or all of the servers that clients ask take requests, for 30 s at most. Returns those that do. */
  awaitServers(which: "one" | "all"): readonly NodeId[];
  /** Has clients perform these operations, and returns them when all have ended. An operation that never began is undefined. */
  perform(operations: readonly PlannedOperation[]): readonly (RecordedOperation | undefined)[];
  /** Like `perform`, but only one operation runs at a time: the first that is not blocked, until it ends or reaches its next preemption. */
  interleave(
    operations: readonly PlannedOperation[],
    preemptions: readonly (readonly Preemption[])[],
  ): readonly (RecordedOperation | undefined)[];
  /** Undefined in a world that cannot look inside its system. */
  readonly instruments: Instruments | undefined;
  /** The faults that preemptions have caused so far. */
  readonly interruptions: readonly Interruption[];
  /** Without `controlTime`, waiting costs real time and `jumpClocks` does nothing. */
  readonly can: Capabilities;
  wait(forUs: number): void;
  /** Leaves the system alone so that it can finish its work. In real time, this ends as soon as the system is quiet. */
  pause(forUs: number): void;
  /** Waits until all faults have ended. */
  awaitHeal(): void;
  /** Only for the plan of a scenario with `old`: lets its rollouts go on to this stage and no further. False if they end before it. */
  awaitStage?(stage: number): boolean;
  /** Kills the process of a node, and starts it again. */
  restart(node: NodeId): void;
  /** Sets the wall clocks of all servers ahead. */
  jumpClocks(byUs: number): void;
}

/** Directs the clients of a run, where an operation depends on earlier responses. Returns the clients that got no response after the heal. */
export type Script = (run: ScriptedRun) => Settled["waitingClients"];

/** What a scenario with `old` adds to its reruns. */
export interface UpgradeReruns {
  /** Whether the judged run itself has only one version. */
  readonly isAlone: boolean;
  /** How many steps the scenario's rollouts can have, and how many servers take requests. */
  readonly steps: number;
  readonly servers: number;
  /** The share of write operations that the scenario requires to be tested, in ppm. */
  readonly exercisedPpm: number;
  /** The reruns of one version by itself. */
  alone(version: "old" | "new"): Reruns;
  /** Runs a script with one version, the restarts of the judged run's rollouts, and no other fault. */
  runAlone(version: "old" | "new", script: Script, seed: number): Recording;
}

/** Further runs. Their results depend only on their arguments and the scenario, so a checker that makes them is still pure. */
interface FurtherRuns {
  readonly upgrade?: UpgradeReruns | undefined;
  /** Runs a script on the same cluster without faults, on a network with constant delays. Nodes that `operations` start wait for the script. */
  calm(
    script: Script,
    options: {
      readonly seed: number;
      readonly trace?: boolean;
      readonly measuresCode?: boolean;
      readonly operations?: readonly PlannedOperation[];
    },
  ): Recording;
  /** Runs a script with the faults, the network and the seed of the run that is judged. */
  again(script: Script): Recording;
  /**
   * Runs the judged plan again, and gives its test commands their whole timeout. `only`: one operation that runs instead, alone and for
   * the usual time, with a result that does not depend on the judged run.
   */
  commandsAgain?(options: { readonly hasFaults: boolean } | { readonly only: Op }): Recording;
  /** The writes and routes in the project's source files other than these, found without running them. */
  scanProject(loadedFiles: readonly string[]): readonly CodePlace[];
}

/** Caches for results that were computed from further runs, from the shortest-lived to the longest-lived. */
export interface ResultCaches {
  /** For plain data that depends on `isOutOfTime`: all tasks of a campaign get what `compute` returned during its search. */
  share<T>(key: string, compute: () => T): T;
  /** What `compute` returns, kept for this cluster and these settings. It may depend on `key` and on calm runs only. */
  keep<T>(key: string, compute: () => T): T;
  /** Like `keep`, for plain data that takes long to compute. A later command gets it from disk, unless something that the system reads has changed. */
  keepOnDisk<T>(key: string, compute: () => T): T;
  /** Like `keepOnDisk`, for one segment of a search. It is saved only under a time limit, and is not kept in memory. */
  keepSegment<T>(key: string, compute: () => T): T;
  /** Whether those two can save anything for this scenario. */
  hasDiskCache(): boolean;
}

/** How a long search reports to the user, and learns that it must stop. */
export interface SearchProgress {
  /** Whether the time limit of the search has been reached. Always false outside `Workload.search`. */
  isOutOfTime(): boolean;
  /** Whether the user has interrupted the command. The next run then does not begin. */
  isInterrupted(): boolean;
  /** Tells the user at once of a violation that a search has confirmed, and of the operations that showed it. */
  announce(violation: Violation, operations: readonly PlannedOperation[]): void;
  /** Tells the user how far a search has come, as in "40 tries, 3 of 9 conflicting pairs tested". */
  showProgress(text: string): void;
}

/** The scenario and the plan that are judged. */
export interface ScenarioView {
  /** The settings of the scenario's workload. */
  readonly settings: unknown;
  /** The observations that the scenario accepts. */
  readonly allow?: readonly Allowance[] | undefined;
  readonly clients: readonly NodeId[];
  readonly servers?: readonly { readonly id: NodeId; readonly role: string }[];
  /** The operations of the plan that is judged; none while plans are generated. */
  readonly operations: readonly PlannedOperation[];
  /** Whether the plan is as the workload generated it, and not from a file or from shrinking. */
  readonly isDrawn: boolean;
  /** Whether that plan has a fault, even one without an effect, or the network may lose or duplicate messages. Delays that the network may have anyway do not count. */
  readonly plansFaults: boolean;
  /** When a fault of the plan first had an effect in this recording; Infinity if none had. Delays that the network may have anyway do not count. */
  firstFaultUs(recording: Recording): number;
  /** Whether the scenario has a fault of this word that can hit these nodes. */
  hasFault(word: string, nodes: readonly NodeId[]): boolean;
  /** The contents of a file of data that the settings name, such as an OpenAPI document. */
  document(name: string): unknown;
}

/** What a checker or a workload gets in addition to a recording. A function that needs only one part should take that part. */
export interface Reruns extends ScenarioView, FurtherRuns, ResultCaches, SearchProgress {}
