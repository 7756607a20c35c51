/**
 * Decides whether a server that fails a final request is at fault. A follower or a standby may refuse requests, or leave them waiting, and a fault
 * may turn a leader into one. So a server is blamed only if the run shows that this system's servers do not behave like that.
 */

import type { NodeId } from "../../../../protocol.ts";
import type { Op } from "../../../../workloads/workload.ts";

/** An operation that was sent to a known server, and has ended. */
export interface Attempt {
  readonly server: NodeId;
  readonly op: Op;
  readonly result: "ok" | "error" | "timeout";
  /** "calm": it ended before the first fault or maintenance operation. "final": it belongs to the current round of final requests. */
  readonly phase: "calm" | "disturbed" | "final";
}

function serversOf(attempts: readonly Attempt[], phase: Attempt["phase"]): Set<NodeId> {
  return new Set(attempts.filter((attempt) => attempt.phase === phase).map(({ server }) => server));
}

/** Under faults, an error need not come from the server. */
const isResponse = ({ result, phase }: Attempt): boolean => result === "ok" || (result === "error" && phase === "calm");

/** It used to respond, and two servers have responded to such an operation at the same time, so a leader is not the only one that does. */
function mustRespond({ server, op }: Attempt, attempts: readonly Attempt[]): boolean {
  if (!attempts.some((attempt) => attempt.server === server && isResponse(attempt))) return false;
  const all = attempts.filter(({ result }) => result !== "timeout");
  // A server that still responds to other kinds of operation may be a standby that leaves only writes waiting.
  const responses = serversOf(all, "final").has(server) ? all.filter((attempt) => attempt.op.f === op.f) : all;
  const ofOthers = responses.filter((attempt) => attempt.server !== server);
  return serversOf(responses, "calm").size > 1 || serversOf(ofOthers, "final").size > 1;
}

/** All servers used to perform such an operation at the same time, and now all but this one do. The key counts, as servers may be shards. */
function mustSucceed({ server, op }: Attempt, attempts: readonly Attempt[], servers: readonly NodeId[]): boolean {
  if (attempts.some((attempt) => attempt.phase === "calm" && attempt.op.f === op.f && attempt.result !== "ok")) return false;
  const successes = attempts.filter((attempt) => attempt.op.f === op.f && attempt.result === "ok");
  if (!successes.some((attempt) => attempt.server === server && attempt.op["key"] === op["key"])) return false;
  const before = serversOf(successes, "calm");
  const now = serversOf(successes, "final");
  return !now.has(server) && servers.every((one) => before.has(one) && (one === server || now.has(one)));
}

/**
 * What it means if the attempt `failed` keeps failing. "suspect" is for a server that may have become a standby, and "normal" for one that
 * behaves like a follower. `servers`: those that get final requests.
 */
export function judgeFailure(
  failed: Attempt,
  attempts: readonly Attempt[],
  servers: readonly NodeId[],
): "wrong" | "suspect" | "normal" {
  if (failed.result === "timeout") return mustRespond(failed, attempts) ? "wrong" : "suspect";
  if (mustSucceed(failed, attempts, servers)) return "wrong";
  const successes = attempts.filter(({ result }) => result === "ok");
  const performing = serversOf(
    successes.filter(({ op }) => op.f === failed.op.f),
    "final",
  );
  if (performing.size > 1 && !performing.has(failed.server)) return "suspect";
  const own = successes.filter(({ server }) => server === failed.server);
  return own.length > 0 && own.every(({ phase }) => phase !== "final") ? "suspect" : "normal";
}
