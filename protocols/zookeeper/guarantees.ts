/**
 * What ZooKeeper guarantees to its clients (section 2.3 of its paper, and the recipes of 2.4), checked against the committed transactions.
 */

import type { FactSource, Invariant, Ms, NodeId } from "../../harness/protocol.ts";
import { barrierPath } from "./barrier.ts";
import type { ClosedFact, DeliveredFact, EstablishedFact, ExpiresFact } from "./messages.ts";
import { withStates } from "./states.ts";
import type { Path, SessionId } from "./tree.ts";
import type { Zxid } from "./zxid.ts";

// ---- Facts of clients ---------------------------------------------------------------------------------------------

/** "saw": the client has received an answer from this state. */
export interface SawFact {
  readonly session: SessionId | null;
  readonly zxid: Zxid;
}

/** "read": the state of a znode in an answer. `mzxid` is 0 if there is none. `watch`: the client will hear of the next change. */
export interface ReadFact {
  readonly path: Path;
  readonly mzxid: Zxid;
  readonly zxid: Zxid;
  readonly watch: boolean;
}

/** "acquired": the client considers itself the holder of the lock. */
export interface AcquiredFact {
  readonly owner: string;
  readonly path: Path;
  readonly token: Zxid;
}

const answersAreCommitted: Invariant = {
  name: "answers are committed",
  states: "Every answer reflects a state of the committed history.",
  monitor(cluster, fail) {
    return withStates(cluster, (states) => ({
      facts: {
        read({ path, mzxid, zxid }: ReadFact, { node }: FactSource): void {
          const state = states.at(zxid);
          if (state === undefined) return;
          const real = state.znodes[path]?.mzxid ?? 0;
          const describeChange = (by: Zxid): string => (by === 0 ? "does not exist" : `was changed last by ${by}`);
          if (real !== mzxid)
            fail(
              `${node} received the answer that ${path} ${describeChange(mzxid)}, but in the state of that answer (after ${zxid}) it ${describeChange(real)}.`,
              "state-never-was",
              { node, path, mzxid, zxid, real },
            );
        },
      },
    }));
  },
};

const sessionOrder: Invariant = {
  name: "sessions go forward",
  states: "No client sees an older state than before in its session, whichever server answers.",
  monitor(_cluster, fail) {
    const seen = new Map<SessionId, Zxid>();
    return {
      facts: {
        saw({ session, zxid }: SawFact, { node }: FactSource): void {
          if (session === null) return;
          const before = seen.get(session) ?? 0;
          if (zxid < before)
            fail(`${node} saw the state after ${zxid}, although it had already seen the state after ${before}.`, "went-back", {
              node,
              zxid,
              before,
            });
          seen.set(session, zxid);
        },
      },
    };
  },
};

const watchesComeFirst: Invariant = {
  name: "watches come first",
  states: "A client that watches a znode is notified of a change before it reads the new data.",
  monitor(_cluster, fail) {
    const watched = new Map<NodeId, Map<Path, Zxid>>();
    const forget = (node: NodeId): void => void watched.delete(node);
    return {
      facts: {
        read({ path, mzxid, watch }: ReadFact, { node }: FactSource): void {
          const paths = watched.get(node) ?? new Map<Path, Zxid>();
          const known = paths.get(path);
          if (known !== undefined && known !== mzxid)
            fail(
              `${node} read ${path} as changed by ${mzxid}, but its watch, which it had set after ${known}, has not reported the change.`,
              "read-before-event",
              { node, path, mzxid, known },
            );
          if (watch) watched.set(node, paths.set(path, mzxid));
        },
        event: ({ path }: { readonly path: Path }, { node }: FactSource) => void watched.get(node)?.delete(path),
        expired: (_fact: object, { node }: FactSource) => forget(node),
      },
      onClientCrash: forget,
    };
  },
};

const ephemeralsEnd: Invariant = {
  name: "ephemerals end with their session",
  states: "No ephemeral znode exists without its session.",
  monitor(cluster, fail) {
    return withStates(cluster, (states) => ({
      facts: {
        closed({ session, left: [path] }: ClosedFact, { node }: FactSource): void {
          if (path !== undefined)
            fail(
              `${node} closed the session ${session} and kept its ephemeral znode ${path}: the znode will never be deleted.`,
              "kept",
              {
                node,
                session,
                path,
              },
            );
        },
        delivered({ txn }: DeliveredFact): void {
          if (states.previous === undefined || txn.f !== "create" || txn.owner === null) return;
          if (states.latest.sessions[txn.owner] === undefined)
            fail(
              `${txn.path} was created for the session ${txn.owner}, which had ended: the znode will never be deleted.`,
              "no-session",
              {
                path: txn.path,
                session: txn.owner,
              },
            );
        },
      },
    }));
  },
};

const fullTimeout: Invariant = {
  name: "new leaders keep sessions",
  lemma: true,
  states:
    "A new leader lets no session expire before the session time-out has passed, since it does not know when each client was last heard from.",
  monitor({ options }, fail) {
    const timeoutMs = Number(options?.["session-timeout"] ?? 0);
    const established = new Map<number, Ms>();
    return {
      facts: {
        established: ({ epoch, elapsedMs }: EstablishedFact) => void established.set(epoch, elapsedMs),
        expires({ session, epoch, elapsedMs }: ExpiresFact, { node }: FactSource): void {
          const afterMs = Math.round(elapsedMs - (established.get(epoch) ?? 0));
          if (afterMs < timeoutMs)
            fail(
              `${node} let the session ${session} expire ${afterMs} ms after it had become the leader; the time-out is ${timeoutMs} ms.`,
              "expired-early",
              { node, session, afterMs, timeoutMs },
            );
        },
      },
    };
  },
};

const oneHolder: Invariant = {
  name: "one holder",
  states: "A client gets the lock only when the znode of the previous holder is gone: released, or lost with its session.",
  monitor(cluster, fail) {
    const holders = new Map<NodeId, AcquiredFact>();
    return withStates(cluster, (states) => ({
      facts: {
        acquired(now: AcquiredFact, { node }: FactSource): void {
          for (const [other, { path }] of holders)
            if (other !== node && states.latest.znodes[path] !== undefined)
              fail(`${node} took the lock (${now.path}), while ${other} held it (${path}).`, "two-holders", {
                node,
                path: now.path,
                other,
                otherPath: path,
              });
          holders.set(node, now);
        },
        left: (_fact: object, { node }: FactSource) => void holders.delete(node),
      },
    }));
  },
};

/** Otherwise the znode may disappear without the holder's hearing of it, and the next client has the lock as well. */
const holdersOwnTheLock: Invariant = {
  name: "holders own the lock's znode",
  lemma: true,
  states: "A client takes the lock only with a znode of its current session, so that it is notified when the znode is lost.",
  monitor(_cluster, fail) {
    const owners = new Map<Path, SessionId | null>();
    const sessions = new Map<NodeId, SessionId | null>();
    return {
      facts: {
        delivered({ txn }: DeliveredFact): void {
          if (txn.f === "create") owners.set(txn.path, txn.owner);
        },
        saw: ({ session }: SawFact, { node }: FactSource): void => void sessions.set(node, session),
        acquired({ path }: AcquiredFact, { node }: FactSource): void {
          const owner = owners.get(path);
          const session = sessions.get(node);
          if (owner !== undefined && session !== undefined && owner !== session)
            fail(`${node} took the lock by ${path}, a znode of session ${owner}, in its session ${session}.`, "not-its-own", {
              node,
              path,
              owner,
              session,
            });
        },
      },
    };
  },
};

const queuedOnce: Invariant = {
  name: "one znode an attempt",
  lemma: true,
  states: "One attempt to take the lock creates at most one znode in its session, or the client would wait for its own znode.",
  monitor(_cluster, fail) {
    const paths = new Map<string, Path>();
    return {
      facts: {
        delivered({ txn }: DeliveredFact): void {
          if (txn.f !== "create" || !txn.path.startsWith("/lock/")) return;
          const { path, owner: session } = txn;
          const attempt = `${session} ${path.replace(/\d+$/, "")}`;
          const first = paths.get(attempt) ?? path;
          paths.set(attempt, first);
          if (first !== path)
            fail(`Session ${session} created ${path}, although the same attempt had created ${first}.`, "queued-twice", {
              session,
              path,
              first,
            });
        },
      },
    };
  },
};

const barrierHolds: Invariant = {
  name: "barrier holds",
  states: "A client passes the barrier only in a state in which it was open.",
  monitor(cluster, fail) {
    return withStates(cluster, (states) => ({
      facts: {
        passed({ zxid }: { readonly zxid: Zxid }, { node }: FactSource): void {
          if (states.at(zxid)?.znodes[barrierPath] !== undefined)
            fail(`${node} passed the barrier in the state after ${zxid}, in which it was closed.`, "passed-closed", {
              node,
              zxid,
            });
        },
      },
    }));
  },
};

export const guarantees: readonly Invariant[] = [
  answersAreCommitted,
  sessionOrder,
  watchesComeFirst,
  ephemeralsEnd,
  oneHolder,
  holdersOwnTheLock,
  queuedOnce,
  barrierHolds,
  fullTimeout,
];
