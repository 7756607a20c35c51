/** The duties of a client of a Redis lock. A client that neglects one does harm only if a rival asks at the right moment. */

import type { ClusterView, FactSource, Invariant, Ms, NodeId, Receiving, Returned, Sending } from "../../../harness/protocol.ts";
import { type AcquiredFact, doubt, type Extended, type Owner } from "../../locking/index.ts";
import { Table } from "../../monitoring/index.ts";
import type { Acquire, Extend, FromRedis, Granted, Release } from "../messages.ts";

/** Whose word counts: that of the one primary, or that of a majority of independent servers. */
export type Authority = "primary" | "majority";

/** How many servers must grant a lease, and how many refusals make that impossible. */
function thresholds(authority: Authority, cluster: ClusterView): { readonly grants: number; readonly refusals: number } {
  const servers = authority === "primary" ? 1 : cluster.nodes.filter((node) => cluster.role(node) === "redis").length;
  return { grants: Math.floor(servers / 2) + 1, refusals: Math.ceil(servers / 2) };
}

export const leasesAreConfirmed = (authority: Authority): Invariant => ({
  name: "leases are confirmed",
  lemma: true,
  states:
    "A client relies on the lock for no longer than a lease after a request that was confirmed. It neither deletes the key while it holds the lock, nor starts a write after it has left the lock or learned of its loss.",
  monitor(cluster, fail) {
    const { grants, refusals } = thresholds(authority, cluster);
    /** `ends`: of the lease of each request, in true time. `confirmed`: the latest of them, by server. */
    const attempts = new Table<
      Owner,
      { readonly ends: Ms[]; readonly confirmed: Map<NodeId, Ms>; readonly refused: Set<NodeId>; wrote: boolean }
    >(() => ({ ends: [], confirmed: new Map(), refused: new Set(), wrote: false }));
    const holders = new Map<NodeId, Owner>();
    const ask = (request: Acquire | Extend, { atMs }: Sending): void => {
      attempts.of(request.owner).ends["nth" in request ? request.nth : 0] = atMs + request.leaseMs;
    };
    const confirm = (answer: Granted | Extended, { from }: Receiving): void => {
      const { ends, confirmed } = attempts.of(answer.owner);
      confirmed.set(from, Math.max(confirmed.get(from) ?? 0, ends["nth" in answer ? answer.nth : 0] ?? 0));
    };
    return {
      facts: {
        acquired({ owner, leaseMs, leftMs }: AcquiredFact, { node, atMs }: FactSource) {
          holders.set(node, owner);
          const endMs = [...attempts.of(owner).confirmed.values()].sort((a, b) => b - a)[grants - 1] ?? atMs;
          const excessMs = Math.floor(atMs + leftMs - endMs);
          if (excessMs > leaseMs * doubt)
            fail(`${node} (${owner}) relies on the lock for ${excessMs} ms longer than was confirmed to it.`, "not-confirmed", {
              node,
              owner,
              excessMs,
            });
        },
        left: (_: object, { node }: FactSource) => void holders.delete(node),
      },
      receives: {
        granted: confirm,
        extended: confirm,
        "not-yours": ({ owner }: FromRedis, { from }: Receiving) => void attempts.of(owner).refused.add(from),
      },
      messages: {
        "set-nx": ask,
        "extend-if-mine": ask,
        "delete-if-mine"({ owner }: Release, { from: node }: Sending) {
          if (holders.get(node) === owner)
            fail(`${node} deleted the key of ${owner}, but still relies on the lock.`, "deleted-while-held", { node, owner });
        },
        write({ owner }: { readonly owner: Owner }, { from: node }: Sending) {
          const attempt = attempts.of(owner);
          if (holders.get(node) !== owner || (!attempt.wrote && attempt.refused.size >= refusals))
            fail(`${node} wrote as ${owner}, although it knew that it does not hold the lock.`, "no-holder", { node, owner });
          attempt.wrote = true;
        },
      },
    };
  },
});

export const keysAreGivenBack = (authority: Authority): Invariant => ({
  name: "keys are given back",
  lemma: true,
  states:
    "Before a client finishes or tries again, it releases the lock wherever it was not refused. It also releases a grant that arrives after that.",
  monitor(_cluster, fail) {
    /** By client: its attempt, and where that may have set the key. */
    const attempts = new Map<NodeId, { readonly owner: Owner; readonly servers: Set<string> }>();
    const releases = new Map<NodeId, Release>();
    const placeOf = (server: NodeId): string => (authority === "primary" ? "the server" : server);
    const leave = (node: NodeId, owner: Owner, server: string): void =>
      fail(`${node} did not release ${owner} at ${server}, where its key may block the lock for a whole lease.`, "not-released", {
        node,
        owner,
        server,
      });
    const finish = (node: NodeId): void => {
      const attempt = attempts.get(node);
      const [server] = attempt?.servers ?? [];
      if (server !== undefined) leave(node, attempt!.owner, server);
      attempts.delete(node);
    };
    const clear = (node: NodeId, owner: Owner, server: NodeId): void => {
      const attempt = attempts.get(node);
      if (attempt?.owner === owner) attempt.servers.delete(placeOf(server));
    };
    const refused = ({ owner }: FromRedis, { from, to }: Receiving): void => clear(to, owner, from);
    return {
      messages: {
        "set-nx"({ owner }: Acquire, { from, to }: Sending) {
          if (attempts.get(from)?.owner !== owner) {
            finish(from);
            attempts.set(from, { owner, servers: new Set() });
          }
          attempts.get(from)!.servers.add(placeOf(to));
        },
        "delete-if-mine"(release: Release, { from, to }: Sending) {
          releases.set(from, release);
          clear(from, release.owner, to);
        },
      },
      receives: {
        taken: refused,
        "read-only": refused,
        "not-yours": refused,
        granted({ owner }: Granted, { from, to }: Receiving) {
          if (attempts.get(to)?.owner === owner) return undefined;
          releases.delete(to);
          return () => {
            if (releases.get(to)?.owner !== owner) leave(to, owner, from);
          };
        },
      },
      onReturn({ client, outcome }: Returned) {
        if (outcome !== "info") finish(client);
      },
      onClientCrash: (client) => void attempts.delete(client),
    };
  },
});
