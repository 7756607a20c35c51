/**
 * Decides what follows when a process ends by itself: a restart, as under systemd or Kubernetes, or a violation.
 *
 * ## The problem
 *
 * Correct programs exit under faults: on a failed fsync, on damaged files, or because a peer is not up yet. They rely on being started again.
 * Incorrect ones exit too, and a restart would hide their bug. An exit code does not tell the two apart, so the supervisor must use what the
 * run has done to the process. A fault that kills a process is not handled here, because that fault also starts the next one.
 *
 * ## Terms
 *
 * - A *crash* is an end by a signal, a panic or an uncaught error. It is *accidental* if the program did not choose it, as with a segmentation
 *   fault. A process *gives up* if it ends with a code other than 0 in any other way.
 * - A run is *calm* until its first fault begins.
 * - A *failed start* is a process that ends within `startingMs`. Several in a row are a *crash loop*.
 * - A *job* exits with code 0 and has never listened, like a migration.
 * - For each exit, machine.ts first asks its `Life`, which Linux servers have, and which knows their system calls and restart policy. If that
 *   does not decide, it asks its `Supervisor`, which is `appSupervisor` unless the host brings its own. Both use `judgeExit` in exit-rule.ts.
 *
 * ## Invariants
 *
 * 1. Every exit is recorded in the trace, whatever follows it.
 * 2. Without an excuse, a code other than 0 in a calm run is a violation. Each excuse is a fact about the run.
 * 3. The excuses that could hide a crash loop are limited: `maxEarlyExits` while the app starts, and `maxFailedStarts` after damage.
 * 4. A process that got SIGTERM is started by the fault that sent the signal, and not here, so that a machine never has two.
 *
 * `appSupervisor` has `judgeExit` judge every code other than 0. A violation ends the run, except for the crash of a restarted process: that
 * may be the beginning of a crash loop, which is the better description. The first of these rows that applies then says what follows.
 *
 * | the process                                          | what follows                                              |
 * |------------------------------------------------------|-----------------------------------------------------------|
 * | gave up after a disk error                           | a restart                                                 |
 * | failed with damaged files                            | a restart; the third time it is left down                 |
 * | was removed from its cluster, and had no accident    | it is left down                                           |
 * | waits for a peer, or got SIGTERM                     | a restart, which does not count as a failed start         |
 * | is a job                                             | it is left down                                           |
 * | anything else                                        | a restart; the third failed start in a row is a violation |
 *
 * ## An example
 *
 * A Node.js server reads its state with `JSON.parse` when it starts, and writes that file in place.
 *
 * 1. At 0 ms it exits with code 1, because its peer refuses the connection. The app is still starting, so it is restarted, and then listens.
 * 2. At 900 ms a power cut leaves the file empty. The fault starts the next process.
 * 3. That process throws a SyntaxError. No fault gave it that error, so the crash is observed as a failure, and the process is restarted.
 * 4. The next two throw as quickly. That is a crash loop, and the violation says that the server cannot start, with the error and its line.
 *
 * Had the next process started well, the one crash would have been the violation.
 */

import type { ExpectedExit } from "../common/define.ts";
import { observeCrash, stopAtExit } from "./crash-reports.ts";
import { countExit, judgeExit } from "./exit-rule.ts";
import { type Exit, endOf, type LifeOfProcess, type ProcessHost } from "./process.ts";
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

/** "finished": the process has done its work for good. "failed": its exit is a violation, and it stays down. */
export type AfterExit = "restart" | "finished" | "failed";

/** Records an exit, and says what follows. */
export type Supervisor = (ended: EndedProcess, host: ProcessHost) => AfterExit;

export interface SupervisorOptions {
  readonly isAppStarting?: () => boolean;
  /** Those of a role that is not an executable. */
  readonly expectedExits?: readonly ExpectedExit[] | undefined;
  /** Set for a Maelstrom node. Every crash that is a violation ends the run, and its wire reports an exit code. */
  readonly mustKeepRunning?: boolean;
}

/** What a machine reports about its processes, to code that outlives its power cuts. */
export interface Life extends LifeOfProcess {
  /** The factor on the wait for the next restart. */
  readonly backoff: number;
  /** Whether it has listened at any time of the run. */
  readonly hasServed: boolean;
  /** The wait for the next restart in ms, if a restart policy decides it. */
  readonly restartDelayMs?: number | undefined;
  /** Whether its platform has given up on it, so that no fault starts it either. */
  readonly staysDown?: boolean;
  lastLine: string | undefined;
  /** Returns the time until the next start is due in ms, if the one that is due now is left out. */
  skipStart?(): number | undefined;
  /** The host has rebooted. It may set `staysDown`. */
  onReboot?(): void;
  /** The wait after an exit is over, and the next process starts now. */
  onRestartDue?(): void;
  onStart(): void;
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
 * Supervises Node.js roles and clients. A job is not restarted, such as a migration that exits with code 0 and has never listened. While
 * `isAppStarting` returns true, a process that gives up is restarted, as one must be that cannot yet join its cluster.
 */
export function appSupervisor({ isAppStarting, expectedExits, mustKeepRunning }: SupervisorOptions = {}): Supervisor {
  let [failedStarts, earlyExits, damagedExits] = [0, 0, 0];
  return (ended, host) => {
    const { code, crash, hasListened, wasTerminating } = ended;
    const { ctx, isFirstStart } = host;
    const { isCalm, isDamaged } = ctx;
    ctx.exited(endOf(ended));
    const hasGivenUp = code !== 0 && crash?.isAccidental !== true;
    const isRemoved = ctx.roster?.standingOf(host.id) === "removed";
    const isJoining = isChanging(host) && (crash === undefined || (hasGivenUp && !hasListened));
    // A server may listen before it has reached its peers. Once the faults have ended, its failed starts count.
    const isAmidFaults = ended.peerError?.isLastEvent === true && ctx.sinceFaultUs < startingMs * 1_000;
    const isHindered = hasGivenUp && (!hasListened || isAmidFaults) && !isCalm && ended.peerError !== undefined;
    const awaitsPeer = isJoining || isHindered || (hasGivenUp && isAppStarting?.() === true && ++earlyExits <= maxEarlyExits);
    const node = { expectedExits, isCalm, isDamaged, isRemoved, awaitsPeer, isTerminating: wasTerminating };
    // An operation that starts a process gets its failure as the response.
    const isResponse = isCalm && !isFirstStart && !hasListened && host.isStartedOnDemand === true;
    const verdict = code === 0 || isResponse ? undefined : judgeExit(ended, node);
    if (verdict?.kind !== "violation") {
      if (code !== 0 && (!wasTerminating || crash !== undefined))
        countExit(ctx.role, ended, verdict?.kind === "legitimate" ? verdict : undefined);
    } else if (crash === undefined && mustKeepRunning) return "failed";
    else if (crash === undefined || isFirstStart || mustKeepRunning) stopAtExit(host, ended);
    else observeCrash(ctx, crash);

    if (hasGivenUp && ended.followsDiskError === true) return "restart";
    // A server that finds its files damaged again and again is left down.
    if (isDamaged && code !== 0) return ++damagedExits < maxFailedStarts ? "restart" : "finished";
    if (isRemoved && crash?.isAccidental !== true) return "finished";
    if (awaitsPeer || wasTerminating) return "restart";
    if (code === 0 && !hasListened && !host.isClient) return "finished";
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
