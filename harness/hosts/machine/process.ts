/** The interface between a simulated machine and its process. Each language implements `Process`, and uses a `ProcessHost`. */

import type { NodeId, Request } from "../../protocol.ts";
import type { ContainerOutput } from "../../sim/model/trace.ts";
import type { CallStack } from "../../sim/servers/activity.ts";
import type { ContainerKill, MachineContext } from "../../sim/servers/machine.ts";
import { describeEnd, type ProcessEnd } from "../../text/exits.ts";
import type { Crash } from "./crash.ts";
import type { Files } from "./disk/files.ts";
import type { Destination } from "./network/addressing.ts";
import type { Segment } from "./network/segment.ts";
import type { TcpStack } from "./network/tcp.ts";
import type { UdpStack } from "./network/udp.ts";

/**
 * A running program. A machine has at most one at a time.
 *
 * A process runs only inside a call from its machine, and no virtual time passes during such a call. For each event the machine first
 * passes any events to the process's sockets, inside `deliver`. It then calls `runDue` until that returns false, and sets its timer for
 * `nextMs`. So a process that cannot run inside a socket's callback records the events there, and acts on them in `runDue`.
 *
 * A process ends in one of three ways:
 * - It exits or crashes, and calls `exited` of its host, which calls `kill`.
 * - The machine calls `kill`, for SIGKILL or for a SIGTERM that the process does not handle.
 * - The machine loses power, or the run ends. Nothing is called then, so the code that holds real resources must free them after the run.
 *
 * The machine closes the sockets of a process that has ended, and never calls it again.
 */
export interface Process {
  /** Its environment. `PORT` selects among several listening ports. */
  readonly env: Readonly<Record<string, string>>;
  /** Whether it has ever listened for requests. One that exits with code 0 without having listened is a job, and is not restarted. */
  readonly hasListened: boolean;
  /** True once `kill` was called. */
  readonly isDead: boolean;
  /** When it next needs to run, in ms of the host's `elapsed`, and less than 10^9 ms ahead. Undefined if it only waits for events. */
  readonly nextMs: number | undefined;
  /** The timers that keep it alive, in ms of the host's `elapsed`. Absent if they are not known. */
  readonly timers?: readonly { readonly scheduledAtMs: number; readonly dueMs: number }[] | undefined;
  /** Absent if its polls cannot be held back. See nodejs/polls.ts. */
  readonly polls?: { heldUntilMs: number | undefined; readonly hasAny: boolean; readonly followsLongHold: boolean } | undefined;
  /** Set if it stands for several containers. */
  readonly containers?: ContainerGroup;
  /** Set once its program has called `runNode`. */
  readonly node?: LocalNode | undefined;
  /** Whether it only passes connections on to servers, on behalf of a platform. */
  readonly isProxy?: boolean;
  /** Begins to run the program. Called once, when the process has become that of its machine. */
  start(): void;
  /** Calls `work` at once, which may call the callbacks of its sockets. `cause`: the packet that has arrived, if any. */
  deliver(work: () => void, cause?: Segment): void;
  /** Does one piece of the work that is due now. Returns false if there was none. */
  runDue(): boolean;
  /** For a runtime that exits when it has nothing left to wait for. Called before each piece of work, and after the last. */
  exitIfIdle?(): void;
  /** Sends SIGTERM. Returns false if the process does not handle it, and the machine then kills it. */
  terminate(): boolean;
  /** Its own program, and the processes that it has started and that still run. */
  programs?(): Program[];
  /** Grows whenever `programs` may have changed. */
  readonly programChanges?: number;
  /** Ends the process at once, without running any more of its code. */
  kill(): void;
  /**
   * Where the program is, for stories. "current": the system call that is being served, which is asked at each of its writes, syncs and
   * sends. "waiting": between handlers, the file call in which it waits, such as a sync. Undefined if there is no such call. It is asked
   * only if the host has `recordsStacks`, and must change nothing in the run. The same object may be returned again.
   */
  callStack?(which: "current" | "waiting"): CallStack | undefined;
}

/** Code that runs on a machine beside its process, and may outlive it: the workers of a browser. */
export interface Threads extends Pick<Process, "nextMs"> {
  /** Whether some of them go on while a fault pauses the process. */
  readonly worksDuringPause: boolean;
  /** Whether such a pause lasts now. */
  readonly isProcessPaused: boolean;
  /** Does one piece of the work that is due now, of the process or of a thread. Returns false if there was none. */
  runDue(process: Process | undefined): boolean;
}

/** The part of a process that takes requests without a network, and shows its state. */
export interface LocalNode {
  readonly isReady: boolean;
  /** Called inside `deliver`, and only if it is ready. */
  request(request: Request): void;
  inspect(): object;
  /** Calls the glue's `decodeMessage`. Undefined if it has none. */
  readonly decoder?: ((message: unknown, from: NodeId, to: NodeId) => unknown) | undefined;
}

/** The containers of a process that stands for several, and supervises them. */
export interface ContainerGroup {
  /** Whether a platform would send it traffic. */
  readonly isReady: boolean;
  /** Why it is not ready, in the platform's words. It continues "it is". */
  readonly problem: string | undefined;
  /** Whether it only waits for another node. */
  readonly isPending: boolean;
  /** When the last back-off of its containers ends or has ended, in µs of the run. */
  readonly restartsAtUs: number;
  /** Those of all its containers. The main one comes first. */
  readonly names: readonly string[];
  /** The containers that run now, by name. The main one comes first. */
  readonly running: ReadonlyMap<string, Process>;
  /** It is dead once any of the containers that run now has ended. */
  readonly present: Pick<Process, "isDead">;
  mayKill(order: ContainerKill): boolean;
  /** The container is not restarted before `release`. */
  killContainer(order: ContainerKill): void;
  release(): void;
  /** Freezes the containers that run now, or lets them continue. */
  setPaused(isPaused: boolean): void;
}

/** One of the running processes of a server. */
export interface Program {
  /** The name of its executable. */
  readonly name: string;
  /** Whether it still runs the program of the process that has forked it. */
  readonly isForked: boolean;
  /** Whether it may end in a healthy server, as one does that serves a single connection. */
  readonly isIncidental: boolean;
}

/** How many processors a program sees, unless its role has `cpus`. A pool that is sized by them needs several workers to have races. */
export const defaultCpus = 4;

/** The longest wait that `nextMs` reports. Programs use timeouts of centuries to mean "never", which the simulator's timers cannot hold. */
export const maxSleepMs = 86_400_000;

/** How a process has ended by itself. */
export interface Exit {
  /** Not 0 after a crash. */
  readonly code: number;
  readonly crash?: Crash | undefined;
  /** What a program in JavaScript has thrown. It gives a violation its stack. */
  readonly thrown?: unknown;
  /** What a process that exits with an error has printed last, in a language in which that is the usual way to fail. */
  readonly lastLine?: string | undefined;
  /** The same with the app's secrets, if it has any. It may be compared, but never shown. */
  readonly unmaskedLastLine?: string | undefined;
  /** The whole message, if `lastLine` is only its end. Reports show it, but baselines and `expectedExits` use the line. */
  readonly lastMessage?: string | undefined;
  /** It replaces a `lastLine` that is too long, or too short to say anything. Like `lastMessage`, it is for reports. */
  readonly quotedLine?: string | undefined;
  /** Whether the process gave up after a fault had failed one of its file calls. */
  readonly followsDiskError?: boolean;
  /** That call, if it was this very process that made it or if it has not crashed: "fsync failed with EIO". */
  readonly diskError?: string | undefined;
  readonly peerError?: PeerError | undefined;
  /** Whether one of its timers has just fired minutes late, because seedquake had held it back. See nodejs/polls.ts. */
  readonly followsLongHold?: boolean | undefined;
}

/** An error that has ended only a thread, the handler of a request, or a task of a page. */
export interface SurvivedError extends Pick<Exit, "diskError" | "peerError"> {
  /** It is continued by the error, as in "a thread of api died of". */
  readonly event: string;
  readonly crash: Crash;
}

/** How one of several containers has ended. */
export interface ContainerExit extends Exit {
  readonly container: string;
  readonly isSidecar?: boolean;
  readonly hasListened: boolean;
  readonly uptimeMs: number;
  /** Whether it had got its stop signal. */
  readonly wasTerminating: boolean;
  /** Set if its supervisor stopped it for a failure: "its liveness probe failed". */
  readonly stopReason?: string | undefined;
}

/** A call that has failed on a connection to another server. */
export interface PeerError {
  /** Absent for a timeout or an abort in JavaScript, and for the requests of a page. */
  readonly peer?: NodeId;
  /** "a connection to db failed". */
  readonly what: string;
  /** Whether the thread that ended the process made the call, and has neither waited nor received anything since. */
  readonly isLastEvent: boolean;
}

/** What a process may use of the code that follows the life of its node. */
export interface LifeOfProcess {
  /** The running process of any server. */
  processOf(node: NodeId): Pick<Process, "isDead"> | undefined;
  /** Whether another server is down, paused, cut off from this one, or has only just been restarted. */
  isUnavailable(peer: NodeId): boolean;
  /** Whether another server has been started more than once. */
  hasRestarted(peer: NodeId): boolean;
  /** Whether another server has got SIGTERM, and still runs. */
  isStopping(peer: NodeId): boolean;
  /** Ends the faults on all nodes, and lets none begin for so many seconds. */
  stopFaults(seconds: number): void;
  /** The process has tried to reach another server. */
  onPeerContact(): void;
  /** A process other than the first has crashed. `name`: that of its executable. */
  onChildCrash(name: string, exit: Exit): void;
  /** A thread or the handler of a request has died, and its process goes on. */
  onSurvivedError(error: SurvivedError): void;
  /** A container of a `ContainerGroup` starts again. */
  onContainerRestart(): void;
  /** One has ended, unless a fault has killed it or it has done its work. After "failed" it stays down. */
  onContainerExit(exit: ContainerExit): "restart" | "failed";
  /** Whether one that has run for this long is restarted as after its first exit. */
  resetsBackoff?(uptimeMs: number): boolean;
}

/** What a process may use of its machine, during a call from that machine. */
export interface ProcessHost {
  readonly id: NodeId;
  /** Whether the machine is that of a client. */
  readonly isClient: boolean;
  /** True for the first process on a new disk. No fault has affected it yet, so a program that fails now always fails. */
  readonly isFirstStart: boolean;
  /** Whether an operation starts the process, and not the beginning of the run. */
  readonly isStartedOnDemand?: boolean;
  /** Whether the process has been told to stop. */
  readonly isTerminating?: boolean;
  /** True in the replay that writes a report, which is the only run that calls `callStack` of a process. */
  readonly recordsStacks?: boolean;
  /** The simulator's context of the node, for facts and violations. Its messages and timers belong to the machine. */
  readonly ctx: MachineContext;
  /** Undefined for clients and for setup commands. */
  readonly life?: LifeOfProcess | undefined;
  /** What `now` adds to `ctx.now`, in ms: a whole number of seconds. */
  readonly epochMs: number;
  /** `FileSystem` adds descriptors to these. */
  readonly files: Files;
  readonly tcp: TcpStack;
  readonly udp: UdpStack;
  /** The monotonic clock, in ms. */
  elapsed(): number;
  /** The wall clock, in ms since 1970. */
  now(): number;
  /** A random number, uniform in 0..2^32-1. */
  draw(): number;
  /** Resolves a host name or an IP address to a node; undefined if there is no such host. */
  resolve(host: string, port?: number): NodeId | undefined;
  /** The address that a host name has now. */
  lookUp(name: string): string | undefined;
  /** Where a connection to a host name or an IP address leads; undefined if there is no such host. */
  route(host: string, port: number): Destination | undefined;
  /** Whether a container has given this address up, and no other has got it. */
  isReleased?(address: string): boolean;
  /** A node's IPv4 address. */
  address(id: NodeId): string;
  /** The host names of all servers: those of nodes, of roles, and the `hosts` of roles without a wildcard. */
  names(): string[];
  /** Whether the node runs an executable, whose TLS is real. False if `name` is among the `hosts` of a role, since a stand-in has no TLS. */
  hasRealTls(id: NodeId, name?: string): boolean;
  /** Hides the app's secrets in a text. Undefined if it has none. */
  readonly mask?: ((text: string) => string) | undefined;
  /** Adds a line to the run's log. */
  log(message: string): void;
  /**
   * Logs a line that the program has printed, and records the facts in it. `masked`: the line after `mask`, if the caller has it.
   * `source`: the container, if the machine has several.
   */
  print(line: string, masked?: string, source?: ContainerOutput): void;
  /** Records the facts in a line without logging it. */
  match(line: () => string): void;
  /** Ends the run with this error when the current event has been handled. A CannotHostError leaves the run without a verdict. */
  escaped(error: unknown): void;
  /** Reports that the process has ended by itself. Ignored if it is no longer the machine's process. */
  exited(process: Process, exit: Exit): void;
}

/** Creates a process that has not run yet. Called at each start and restart. */
export type Launcher<P extends Process = Process> = (host: ProcessHost) => P;

/** The texts of an exit as the program printed them, for the patterns of an app's file. */
export function unmaskedTextsOf({ code, crash: shown, lastLine, unmaskedLastLine }: Exit): string[] {
  const crash = shown?.unmasked ?? shown;
  return [describeExit({ code, crash }), crash?.printed, unmaskedLastLine ?? lastLine].filter((text) => text !== undefined);
}

/** What the trace records of an exit. */
export function endOf({ code, crash }: Exit): ProcessEnd {
  return crash === undefined ? { code } : { code, crash: crash.message };
}

/** "exits with code 1". */
export function describeExit(exit: Exit): string {
  return describeEnd(endOf(exit));
}
