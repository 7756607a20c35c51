/**
 * The rule for every exit of a process, on every host. A crash is a violation, in any process and at any time, unless the program chose to
 * stop on an error that a fault gave it. Every other exit is counted, and the process is started again.
 *
 * The hosts only collect evidence: syscalls/exits/failed-calls.ts for Linux programs, and nodejs/fault-errors.ts for JavaScript.
 * crash-reports.ts acts on a violation.
 */

import { parseLogLine } from "../../text/log-lines.ts";
import type { ExpectedExit } from "../common/define.ts";
import { silentExit, withoutValues } from "./crash.ts";
import { recordObservation } from "./observed.ts";
import { printedAt } from "./printed.ts";
import { type Exit, unmaskedTextsOf } from "./process.ts";

/** What is known about a node when one of its processes ends. A host leaves out what does not apply to it. */
export interface Circumstances {
  readonly expectedExits?: readonly ExpectedExit[] | undefined;
  /** Whether no fault has begun. */
  readonly isCalm: boolean;
  /** Whether it may find its peers unavailable without any fault, because the app or its own membership is not ready. */
  readonly isJoining?: boolean;
  /** Whether the process is still starting, and may have found a peer unavailable. */
  readonly awaitsPeer?: boolean;
  readonly isDamaged?: boolean;
  /** Whether a fault makes its syncs stall. */
  readonly isStalled?: boolean;
  readonly isRemoved?: boolean;
  /** Whether it has got SIGTERM. */
  readonly isTerminating?: boolean;
  /** Whether it is a program that checks itself, under the workload `exit-status`. */
  readonly isTest?: boolean;
  /** Whether a fault may have given the process an error, and the host cannot see which calls have failed. */
  readonly mayHaveUnseenError?: boolean;
  /** Whether its protocol forbids it to exit, as that of a Maelstrom node does. */
  readonly mustKeepRunning?: boolean;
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
  if (isExpected(exit, node)) return { kind: "legitimate", why: "as its role expects", isDeclared: true };
  if (node.isDamaged) return legitimate("after its files were damaged");
  if (crash?.isAccidental === true) return { kind: "violation" };
  if (diskError !== undefined) return legitimate(`after ${diskError}`);
  if (node.isStalled) return legitimate("while its syncs stalled");
  if (exit.followsLongHold === true) return legitimate("after seedquake had held its polls back for minutes");
  if (node.isRemoved) return legitimate("after it was removed");
  if (crash?.isAssertion === true) return { kind: "violation" };
  // Under faults some peer is nearly always unreachable, so that explains a crash only in the thread that has just noticed it.
  if (peerError !== undefined && !node.isCalm && (crash === undefined || peerError.isLastEvent))
    return legitimate(`after ${peerError.what}`);
  if (node.isTerminating && (crash === undefined || crash.isException === true)) return legitimate("after SIGTERM");
  if (node.awaitsPeer || (node.isJoining && crash === undefined)) return legitimate("while it was starting");
  // A server may fence itself when its lease has expired, and no failed call shows that.
  const isViolation = node.isCalm || node.mustKeepRunning === true || (crash !== undefined && node.mayHaveUnseenError !== true);
  return { kind: isViolation ? "violation" : "unexplained" };
}

/** Judges a test command in the same way. Its exit code is its verdict, so an unreachable peer excuses nothing. */
export function judgeCommandExit(
  exit: Exit,
  node: Pick<Circumstances, "expectedExits" | "isDamaged" | "isTerminating">,
): ExitVerdict {
  return judgeExit(exit, { ...node, isCalm: true, isTest: true });
}

/**
 * Judges an error that has ended only a thread, a handler or a task. The program has survived it, so after a fault it is a violation only if it
 * is a programming error or a failed assertion.
 */
export function judgeSurvivedError(error: Omit<Exit, "code">, node: Circumstances): ExitVerdict {
  // No exit code is negative, so only the patterns among `expectedExits` apply.
  return judgeExit({ ...error, code: -1 }, { ...node, mayHaveUnseenError: true });
}

/** Whether the role lists this exit under `expectedExits`. */
export function isExpected(exit: Exit, { expectedExits = [] }: Circumstances): boolean {
  return expectedExits.some((expected) => matches(expected, exit));
}

function matches(expected: ExpectedExit, exit: Exit): boolean {
  if (typeof expected === "number") return exit.code === expected;
  return unmaskedTextsOf(exit).some((text) => text.search(expected) >= 0);
}

/** Adds an exit to those that reports list. */
export function countExit(who: string, exit: Exit, verdict: ExitVerdict | undefined): void {
  const { code, crash } = exit;
  const how = crash === undefined ? `exited with code ${code}` : `died of ${withoutValues(crash.message)}`;
  const printed = printedAt(exit);
  const quote = printed === undefined || printed === silentExit(code) ? "" : ` (${withoutValues(parseLogLine(printed).text)})`;
  if (verdict === undefined) recordObservation("unplanned-exit", `${who} ${how}${quote}`);
  else if (verdict.kind === "legitimate") recordObservation("unplanned-exit", `${who} ${how} ${verdict.why}${quote}`);
  else {
    const advice = "if that is intended, add it to the role's `expectedExits`";
    recordObservation("unplanned-exit", `${who} ${how} for no reason that its system calls show${quote}`, { advice });
  }
}
