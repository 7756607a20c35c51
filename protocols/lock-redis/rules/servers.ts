/** What each Redis command promises, checked on each server alone. Other servers or a fencing token may hide a broken promise for long. */

import type { FactSource, Invariant, Ms, NodeId, Receiving, Sending } from "../../../harness/protocol.ts";
import type { Owner } from "../../locking/index.ts";
import { Table } from "../../monitoring/index.ts";
import type { FromRedis, GrantedFact, ReleasedFact, ToRedis } from "../messages.ts";

/** A server since its start. Times are by its own clock. */
interface Server {
  /** The command that it has received last, and when. */
  command?: ToRedis;
  nowMs: Ms;
  /** Null if the key is deleted; undefined if it may hold a copy from another server. */
  owner?: Owner | null;
  untilMs?: Ms;
}

export const commandsAreObeyed: Invariant = {
  name: "commands are obeyed",
  lemma: true,
  states:
    "A server sets the key exactly if it is free, and extends or deletes it exactly for its owner. The key lasts for the lease that its owner has asked for.",
  monitor(_cluster, fail) {
    const servers = new Table<NodeId, Server>(() => ({ nowMs: 0 }));
    let longestMs = 0;
    const holderAt = ({ owner, nowMs, untilMs = 0 }: Server): Server["owner"] => (nowMs < untilMs ? owner : null);
    const receive = (command: ToRedis, { to, elapsedMs }: Receiving): void => {
      const server = servers.of(to);
      if (command.type !== "delete-if-mine") longestMs = Math.max(longestMs, command.leaseMs);
      server.command = command;
      server.nowMs = elapsedMs;
      server.untilMs ??= elapsedMs + longestMs;
    };
    return {
      receives: {
        "set-nx": receive,
        "extend-if-mine": receive,
        "delete-if-mine": receive,
        replicate: (_: object, { to }: Receiving) => void servers.delete(to),
      },
      facts: {
        granted({ owner, leaseMs, atMs }: GrantedFact, { node }: FactSource) {
          const server = servers.of(node);
          const [{ command }, holder] = [server, holderAt(server)];
          server.owner = owner;
          server.untilMs = atMs + leaseMs;
          if (command === undefined) return;
          const refuse = (code: string, why: string): void =>
            fail(`${node} gave ${owner} a lease of ${leaseMs} ms, although ${why}.`, code, { node, owner, leaseMs });
          if (command.type === "delete-if-mine" || command.owner !== owner || command.leaseMs !== leaseMs)
            refuse("not-asked", "that owner had not asked for it");
          else if (holder && holder !== owner) refuse("not-free", `the key belonged to ${holder}`);
          else if (holder === null && command.type === "extend-if-mine") refuse("revived", "there was no key to extend");
        },
        released({ owner, by }: ReleasedFact, { node }: FactSource) {
          const server = servers.of(node);
          if (by !== owner && holderAt(server) === owner)
            fail(`${node} deleted the key of ${owner} at the request of ${by}.`, "foreign-release", { node, owner, by });
          server.owner = null;
        },
      },
      messages: {
        taken({ owner }: FromRedis, { from: node }: Sending) {
          if (holderAt(servers.of(node)) === null)
            fail(`${node} refused the lock to ${owner}, although the key was deleted or had expired.`, "refused-free", {
              node,
              owner,
            });
        },
        "not-yours"({ owner }: FromRedis, { from: node }: Sending) {
          if (holderAt(servers.of(node)) === owner)
            fail(`${node} refused to extend the lease of ${owner}, which was still running.`, "refused-owner", { node, owner });
        },
        released({ owner }: FromRedis, { from: node }: Sending) {
          if (holderAt(servers.of(node)) === owner)
            fail(`${node} confirmed the release of ${owner}, but kept its key.`, "not-released", { node, owner });
        },
      },
      onCrash: (node) => void servers.delete(node),
    };
  },
};
