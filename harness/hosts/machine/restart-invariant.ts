/** The invariant of every app: its processes can restart, whatever a fault has left on their disks. */

import type { Invariant, NodeId } from "../../protocol.ts";
import { formatUs } from "../../text/units.ts";
import { causeOf, silentExit } from "./crash.ts";
import { printedAt } from "./printed.ts";
import type { Exit } from "./process.ts";

/** The fact that a machine states when its process has died at several starts in a row. */
export const cannotStart = "cannot start";

/** The fact that a server has failed to come back, with a `RecoveryFailure`. */
export const cannotRecover = "cannot recover";

/** Stories show the data of a fact, so the rest is in `details`. */
export interface RecoveryFailure {
  readonly error: string;
}

interface Details {
  /** Continues the name of the node. */
  readonly sentence: string;
  /** See `causeOf`. */
  readonly cause: string;
  /** Set if the server is known to respond, so that it does not hang. */
  readonly responds?: boolean;
}

const details = new WeakMap<RecoveryFailure, Details>();

export function recoveryFailure(error: string, more: Details): RecoveryFailure {
  const failure = { error };
  details.set(failure, more);
  return failure;
}

interface Failure {
  readonly times: number;
  readonly error: string;
}

/**
 * The source line of each failure. It is kept out of the fact, because a run must not depend on the project's location.
 */
const lines = new WeakMap<Failure, string>();

export function failedStart(times: number, error: string, line: string | undefined): Failure {
  const failure = { times, error };
  if (line !== undefined) lines.set(failure, line);
  return failure;
}

/** Only a simulated machine knows how far the process had got. */
type KnownExit = Exit & { readonly hasListened?: boolean; readonly uptimeMs?: number };

/** A process that has listened and has lasted this long did start. */
const startedAfterMs = 5_000;

/** `exit`: how the last of `times` processes in a row has ended. `hasFailedBefore`: it is not the only recent failure. */
export function failedRecovery(exit: KnownExit, times: number, hasFailedBefore = false): RecoveryFailure {
  const { code, crash, hasListened, uptimeMs = 0 } = exit;
  const hasStarted = hasListened === true && uptimeMs >= startedAfterMs;
  const ending = crash?.description ?? crash?.message ?? `code ${code}`;
  const errorWith = (printed = silentExit(code)): string => (printed === silentExit(code) ? ending : `${ending}: ${printed}`);
  const verb = crash === undefined ? "exited" : "crashed";
  let how = hasStarted ? verb : `${verb} on startup`;
  if (times > 1) how = `${verb} ${times} times in a row, last`;
  else if (hasFailedBefore) how = "failed repeatedly, last";
  const place = crash?.sourceLine === undefined ? "" : ` (${crash.sourceLine})`;
  if (hasStarted) how += ` after ${formatUs(Math.round(uptimeMs / 1_000) * 1_000_000)}`;
  const headline = hasStarted ? "does not keep running" : "cannot be restarted";
  const sentence = `${headline}: it ${how} with ${errorWith(printedAt(exit))}${place}`;
  // The fact is part of the digest, so it keeps the text that saved runs have.
  return recoveryFailure(errorWith(printedAt({ ...exit, quotedLine: undefined })), { sentence, cause: causeOf(exit) });
}

/**
 * A process may exit when its database is down, and leave the retry to its supervisor. The start after that may fail too, because the
 * database can still be starting.
 */
const exitsPerOutage = 2;

export const starts: Invariant = {
  name: "starts",
  never: true,
  states: "A process that was stopped by a fault can be started again.",
  monitor(_cluster, fail) {
    const down = new Set<NodeId>();
    /** By node: how many of its next exits an outage of a peer explains, and whether it explains the last one. */
    const [allowed, excused] = [new Map<NodeId, number>(), new Set<NodeId>()];
    return {
      onCrash: (node) => void down.add(node),
      onRestart: (node) => void down.delete(node),
      messages: {
        connect(_segment, { from, to }) {
          if (down.has(to)) allowed.set(from, exitsPerOutage);
        },
      },
      onFact(_name, _data, { node, exit }) {
        if (exit === undefined) return;
        const left = allowed.get(node) ?? 0;
        allowed.set(node, Math.max(0, left - 1));
        if (left > 0) excused.add(node);
        else excused.delete(node);
      },
      facts: {
        [cannotRecover](failure: RecoveryFailure, { node }) {
          const { sentence, cause, responds } = details.get(failure)!;
          fail(`${node} ${sentence}`, "cannot-start", { node, error: failure.error, cause, ...(responds && { responds }) });
        },
        [cannotStart](failure: Failure, { node }) {
          if (excused.has(node)) return;
          const { times, error } = failure;
          const line = lines.get(failure);
          const place = line === undefined ? "" : ` (${line})`;
          fail(
            `${node} cannot be restarted: it crashed on startup ${times} times in a row with ${error}${place}`,
            "cannot-start",
            {
              node,
              error,
            },
          );
        },
      },
    };
  },
};
