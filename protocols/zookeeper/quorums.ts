/** The lemma behind Zab's phases: a leader goes on only after a quorum has answered it. */

import type { FactSource, Invariant, NodeId, Receiving, Sending } from "../../harness/protocol.ts";
import type { Ack, AckEpoch, Commit, LeadsFact, UpToDate } from "./messages.ts";
import type { Zxid } from "./zxid.ts";

export const quorumsAnswer: Invariant = {
  name: "quorums answer first",
  lemma: true,
  states:
    "A server leads an epoch only after a quorum has promised it, and announces a commit only after a quorum has acknowledged that transaction in this epoch.",
  monitor(cluster, fail) {
    const servers = cluster.nodes.filter((node) => cluster.role(node) === "server");
    /** "server1 4 server2": server1 has received server2's promise of epoch 4. */
    const promises = new Set<string>();
    /** By leader and follower. */
    const acknowledged = new Map<NodeId, Map<NodeId, Zxid>>();
    const lacking = (leader: NodeId, counts: (server: NodeId) => boolean): string | undefined => {
      const count = servers.filter((server) => server === leader || counts(server)).length;
      return 2 * count > servers.length ? undefined : `${count} of ${servers.length} servers`;
    };
    const announce = (zxid: Zxid, node: NodeId): void => {
      const count = lacking(node, (server) => (acknowledged.get(node)?.get(server) ?? -1) >= zxid);
      if (count !== undefined)
        fail(`${node} announced a commit that only ${count} had acknowledged.`, "not-acknowledged", { node, zxid, count });
    };
    return {
      facts: {
        leads({ epoch }: LeadsFact, { node }: FactSource) {
          acknowledged.set(node, new Map());
          const count = lacking(node, (server) => promises.has(`${node} ${epoch} ${server}`));
          if (count !== undefined)
            fail(`${node} began epoch ${epoch}, which only ${count} had promised to it.`, "not-promised", { node, epoch, count });
        },
      },
      receives: {
        ACKEPOCH(answer: AckEpoch, { from, to }: Receiving) {
          if (answer.promises) promises.add(`${to} ${answer.epoch} ${from}`);
        },
        ACK({ zxid }: Ack, { from, to }: Receiving) {
          const followers = acknowledged.get(to);
          followers?.set(from, Math.max(zxid, followers.get(from) ?? 0));
        },
      },
      messages: {
        COMMIT: ({ zxid }: Commit, { from }: Sending) => announce(zxid, from),
        UPTODATE: ({ committed }: UpToDate, { from }: Sending) => announce(committed, from),
      },
    };
  },
};
