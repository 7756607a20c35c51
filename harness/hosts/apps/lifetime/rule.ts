/**
 * The rule for the life of a server's process.
 *
 * A crash is a violation, in any process and at any time, unless the program chose to stop on an error that a fault gave it. Every other
 * exit is counted, and the server is started again. After the heal, every server must run again, and listen if it did before.
 */

import type { ExpectedExit } from "../../common/define.ts";
import { type Exit, unmaskedTextsOf } from "../../machine/process.ts";

/** What is known about a node when one of its processes ends. */
export interface Circumstances {
  readonly expectedExits: readonly ExpectedExit[];
  /** Whether no fault has begun. */
  readonly isCalm: boolean;
  /** Whether it may find its peers unavailable without any fault, because the app or its own membership is not ready. */
  readonly isJoining: boolean;
  /** Whether the process is still starting, and has contacted a peer while some were unavailable. */
  readonly awaitsPeer: boolean;
  readonly isDamaged: boolean;
  readonly isRemoved: boolean;
  /** Whether it has got SIGTERM. */
  readonly isTerminating: boolean;
  /** Whether it is a program that checks itself, under the workload `exit-status`. */
  readonly isTest: boolean;
}

/** `why` continues the description of the exit, as in "after fsync failed with EIO". */
export type ExitVerdict =
  | { readonly kind: "violation" | "unexplained" }
  | { readonly kind: "legitimate"; readonly why: string; readonly isDeclared?: true };

const legitimate = (why: string): ExitVerdict => ({ kind: "legitimate", why });

/** Judges a process that has ended by itself with a code other than 0, or by a crash. */
export function judgeExit(exit: Exit, node: Circumstances): ExitVerdict {
  const { crash, diskError, peerError } = exit;
  if (crash?.isAssertion === true && node.isTest) return { kind: "violation" };
  if (node.expectedExits.some((expected) => matches(expected, exit)))
    return { kind: "legitimate", why: "as its role expects", isDeclared: true };
  if (node.isDamaged) return legitimate("after its files were damaged");
  if (crash?.isAccidental === true) return { kind: "violation" };
  if (diskError !== undefined) return legitimate(`after ${diskError}`);
  if (node.isRemoved) return legitimate("after it was removed");
  if (crash?.isAssertion === true) return { kind: "violation" };
  // Under faults some peer is nearly always unreachable, so that explains a crash only in the thread that has just noticed it.
  if (peerError !== undefined && !node.isCalm && (crash === undefined || peerError.isLastEvent))
    return legitimate(`after ${peerError.what}`);
  if (node.isTerminating && (crash === undefined || crash.isException === true)) return legitimate("after SIGTERM");
  if (node.awaitsPeer || (node.isJoining && crash === undefined)) return legitimate("while it was starting");
  // A server may fence itself when its lease has expired, and no failed call shows that.
  return { kind: crash !== undefined || node.isCalm ? "violation" : "unexplained" };
}

/** Judges a test command in the same way. Its exit code is its verdict, so an unreachable peer excuses nothing. */
export function judgeCommandExit(
  exit: Exit,
  node: Pick<Circumstances, "expectedExits" | "isDamaged" | "isTerminating">,
): ExitVerdict {
  return judgeExit(exit, { ...node, isCalm: true, isTest: true, isJoining: false, awaitsPeer: false, isRemoved: false });
}

function matches(expected: ExpectedExit, exit: Exit): boolean {
  if (typeof expected === "number") return exit.code === expected;
  return unmaskedTextsOf(exit).some((text) => text.search(expected) >= 0);
}

/** A server after the heal. Those that are gone, removed or damaged have no state. */
export interface ServerState {
  /** Whether its process has outlived its start, or has done its work for good. */
  readonly isRunning: boolean;
  readonly isListening: boolean;
  /** Whether it has listened at any time of the run. */
  readonly hasServed: boolean;
  /** Whether it has not listened since an exit that its role expects. */
  readonly hasStoppedAsExpected?: boolean;
}

/**
 * The servers of one role that have not recovered. `usualListeners`: how many listened at once before the faults. If that many do so again,
 * another server has taken over, and one that runs without listening, or exits as its role expects, is a standby.
 */
export function unrecovered<Server extends ServerState>(servers: readonly Server[], usualListeners: number): Server[] {
  const listeners = servers.filter(({ isListening }) => isListening).length;
  const lacksListeners = listeners < Math.max(1, usualListeners);
  const mustAllListen = usualListeners >= servers.length;
  return servers.filter(({ isRunning, isListening, hasServed, hasStoppedAsExpected }) => {
    if (!isListening && lacksListeners && (hasServed || mustAllListen)) return true;
    return !isRunning && hasStoppedAsExpected !== true;
  });
}
