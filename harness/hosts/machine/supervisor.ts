/** Decides what follows when a process ends by itself: a restart, as under systemd or Kubernetes, or a violation. */

import type { MachineContext } from "../../sim/contract/machine.ts";
import { shortened } from "../../text/data.ts";
import { type Crash, causeOf } from "./crash.ts";
import { describeExit, type Exit, type LifeOfProcess, type ProcessHost } from "./process.ts";
import { cannotStart, failedStart } from "./restart-invariant.ts";

/** What the machine knows about a process that has ended. */
export interface EndedProcess extends Exit {
  readonly hasListened: boolean;
  readonly uptimeMs: number;
  /** Whether it is known to be a job that has done its work, even if it has listened. */
  readonly isDone?: boolean;
  /** Whether it had got SIGTERM. The fault that sent the signal starts the next process, so nothing else does. */
  readonly wasTerminating: boolean;
}

/** "finished": the process has done its work for good. "failed": a violation was reported, which ends the run. */
export type AfterExit = "restart" | "finished" | "failed";

/** Records an exit, and says what follows. */
export type Supervisor = (ended: EndedProcess, host: ProcessHost) => AfterExit;

/** What a machine reports about its processes, to code that outlives its power cuts. */
export interface Life extends LifeOfProcess {
  /** The factor on the wait for the next restart. */
  readonly backoff: number;
  /** Whether it has listened at any time of the run. */
  readonly hasServed: boolean;
  lastLine: string | undefined;
  onStart(): void;
  /** The process has begun to talk to another server. */
  onPeerContact(): void;
  /** The machine has handled an event. */
  onIdle(): void;
  /** Undefined leaves the decision to the machine's supervisor. */
  onExit(ended: EndedProcess): AfterExit | undefined;
}

/** A process that dies within this time counts as a failed start. */
export const startingMs = 100;
/** After this many failed starts in a row, the process counts as unable to start. */
const maxFailedStarts = 3;
/** How often a process may give up while the app starts. With the waits between them, that allows for about ten seconds. */
export const maxEarlyExits = 20;

/**
 * The rules for Node.js roles and for clients, and for Linux servers up to format 5. Today those follow hosts/apps/lifetime/rule.ts.
 *
 * A crash of the first process is a violation, and so is an exit with an error before
 * any fault. A job is not restarted, such as a migration that exits with code 0 and has never listened. Any other process is.
 *
 * Go has no uncaught errors of the kind that a lost connection causes in JavaScript. So a panic is also a violation in a later process,
 * unless the program chose it before it listened, as one does that cannot reach its database, or after a disk error.
 *
 * While `isAppStarting` returns true, a process that gives up is restarted, as one must be that cannot yet join its cluster.
 */
export function appSupervisor(isAppStarting?: () => boolean): Supervisor {
  let [failedStarts, earlyExits, damagedExits] = [0, 0, 0];
  return (ended, host) => {
    const { code, crash, thrown } = ended;
    const { ctx } = host;
    ctx.fact(describeExit(ended));
    const hasGivenUp = code !== 0 && crash?.isAccidental !== true;
    if (hasGivenUp && ended.followsDiskError === true) return "restart";
    // A server that finds its files damaged may stop in any way. One that does so again and again is left down.
    if (ctx.isDamaged && code !== 0) return ++damagedExits < maxFailedStarts ? "restart" : "finished";
    const standing = ctx.roster?.standingOf(host.id);
    if (standing === "removed" && crash?.isAccidental !== true) return "finished";
    if (isChanging(host) && (crash === undefined || (hasGivenUp && !ended.hasListened))) return "restart";
    if (hasGivenUp && isAppStarting?.() === true && ++earlyExits <= maxEarlyExits) return "restart";
    if (crash === undefined && code !== 0) ctx.exitedWithError(code);
    if (thrown !== undefined && host.isFirstStart) host.escaped(thrown);
    if (thrown === undefined && crash !== undefined && (host.isFirstStart || ended.hasListened || crash.isAccidental === true))
      reportCrash(ctx, crash);
    if (ended.wasTerminating) return "restart";
    if (code === 0 && crash === undefined && !ended.hasListened && !host.isClient) return "finished";
    failedStarts = ended.uptimeMs < startingMs ? failedStarts + 1 : 0;
    const reason = crash?.message ?? ended.lastLine;
    if (reason !== undefined && failedStarts >= maxFailedStarts)
      ctx.fact(cannotStart, failedStart(failedStarts, reason, crash?.sourceLine));
    return "restart";
  };
}

/** Whether a server may exit because it is no member any more, or because the members are not those that it was told to join. */
export function isChanging({ id, ctx: { roster, spares } }: ProcessHost): boolean {
  const standing = roster?.standingOf(id);
  if (standing === undefined) return false;
  return standing !== "member" || (spares.includes(id) && !roster!.isFinal);
}

/** Ends the run with the violation `handler-threw`. */
export function reportCrash(ctx: MachineContext, crash: Crash, who: string = ctx.id): void {
  const { message, printed, sourceLine } = crash;
  const error = shortened(message, 300);
  ctx.breach({
    sentence: `${who} died of ${error}${printed === undefined ? "" : `: ${printed}`}`,
    code: "handler-threw",
    data: { node: ctx.id, handler: "message", error, ...(!ctx.legacy.unjudgedExits && { cause: causeOf({ crash }) }) },
    ...(sourceLine !== undefined && { where: sourceLine }),
  });
}
