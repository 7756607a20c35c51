/** Phases 1 to 3: what servers say about their epochs and histories, and what leaders make of it. */

import type { FactSource, Invariant, NodeId, Receiving, Sending } from "../../../harness/protocol.ts";
import { Table } from "../../monitoring/index.ts";
import type {
  Ack,
  AckEpoch,
  Commit,
  DeliveredFact,
  Diff,
  Entry,
  FollowerInfo,
  LeaderInfo,
  LeadsFact,
  Notification,
  Proposal,
  Recency,
  RecoveredFact,
  Snap,
  Snapshot,
  Trunc,
  UpToDate,
} from "../messages.ts";
import { compareRecency } from "../peer.ts";
import { epochOf, noZxid, type Zxid, zxidOf } from "../zxid.ts";
import { type Tenure, withKnowledge } from "./knowledge.ts";

export const epochsAreNew: Invariant = {
  name: "epochs are new",
  lemma: true,
  states:
    "A leader proposes an epoch above all that it and a quorum have accepted. No server reports or accepts a lower epoch than it has accepted before, also after a crash.",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known) => {
      const accepted = new Map<NodeId, number>();
      /** By leader and follower. */
      const reported = new Table<NodeId, Map<NodeId, number>>(() => new Map());
      const proposing = new Set<Tenure | undefined>();
      const keep = (node: NodeId, epoch: number): void => {
        const before = accepted.get(node) ?? 0;
        if (epoch < before)
          fail(`${node} went back from epoch ${before} to epoch ${epoch}.`, "went-back", { node, before, epoch });
      };
      return {
        facts: { recovered: ({ acceptedEpoch }: RecoveredFact, { node }: FactSource) => keep(node, acceptedEpoch) },
        receives: {
          FOLLOWERINFO: ({ acceptedEpoch }: FollowerInfo, { from, to }: Receiving) =>
            void reported.of(to).set(from, acceptedEpoch),
        },
        messages: {
          FOLLOWERINFO: ({ acceptedEpoch }: FollowerInfo, { from }: Sending) => keep(from, acceptedEpoch),
          ACKEPOCH({ epoch }: AckEpoch, { from }: Sending) {
            keep(from, epoch);
            accepted.set(from, epoch);
          },
          LEADERINFO({ epoch }: LeaderInfo, { from: node }: Sending) {
            const tenure = known.tenures.get(node);
            if (proposing.has(tenure)) return;
            proposing.add(tenure);
            const isBelow = (server: NodeId): boolean => (reported.of(node).get(server) ?? epoch) < epoch;
            if (epoch <= (accepted.get(node) ?? 0) || !known.hasQuorum(node, isBelow))
              fail(`${node} proposed epoch ${epoch}, without knowing that it is new to itself and a quorum.`, "not-new", {
                node,
                epoch,
              });
            accepted.set(node, epoch);
          },
        },
        onWipe: (node) => void accepted.delete(node),
      };
    }),
};

/** A server's history, according to what it has said and received. */
interface Held {
  /** The leader to which it has reported last. */
  leader?: NodeId;
  offeredEpoch: number;
  currentEpoch: number;
  lastZxid: Zxid;
  /** False while it leads, or may have stored something that it has not acknowledged. */
  isCertain: boolean;
}

export const reportsAreTrue: Invariant = {
  name: "reports are true",
  lemma: true,
  states:
    "A server acknowledges only what its leader has sent. Until it receives more, it reports exactly that history and its epoch, also after a crash, and votes for none that is older.",
  monitor(_cluster, fail) {
    const servers = new Table<NodeId, Held>(() => ({ offeredEpoch: 0, currentEpoch: 0, lastZxid: noZxid, isCertain: false }));
    const refuse = (node: NodeId, did: string, code: string, { currentEpoch, lastZxid }: Recency): void => {
      const own = servers.of(node);
      fail(
        `${node} ${did} a history up to ${lastZxid} in epoch ${currentEpoch}, but its own reaches ${own.lastZxid} in epoch ${own.currentEpoch}.`,
        code,
        { node, lastZxid, currentEpoch, ownZxid: own.lastZxid, ownEpoch: own.currentEpoch },
      );
    };
    const report = (node: NodeId, recency: Recency): void => {
      const own = servers.of(node);
      if (own.isCertain ? compareRecency(recency, own) !== 0 : recency.currentEpoch < own.currentEpoch)
        refuse(node, "reported", "other-history", recency);
    };
    const receive = ({ from, to }: Receiving, zxid?: Zxid): void => {
      const own = servers.of(to);
      if (own.leader !== from) return;
      own.lastZxid = zxid ?? own.lastZxid;
      own.isCertain = false;
    };
    return {
      facts: {
        recovered: (fact: RecoveredFact, { node }: FactSource) => report(node, fact),
        leads({ epoch }: LeadsFact, { node }: FactSource) {
          servers.of(node).currentEpoch = epoch;
        },
      },
      receives: {
        TRUNC: ({ zxid }: Trunc, receiving: Receiving) => receive(receiving, zxid),
        SNAP: ({ snapshot }: Snap, receiving: Receiving) => receive(receiving, snapshot.zxid),
        DIFF: ({ entries }: Diff, receiving: Receiving) => receive(receiving, entries.at(-1)?.zxid),
        NEWLEADER: (_: object, receiving: Receiving) => receive(receiving),
        PROPOSAL: ({ entry }: Proposal, receiving: Receiving) => receive(receiving, entry.zxid),
      },
      messages: {
        NOTIFICATION({ state, vote }: Notification, { from }: Sending) {
          const own = servers.of(from);
          if (state === "LOOKING" && own.isCertain && compareRecency(vote, own) < 0)
            refuse(from, "voted for", "older-vote", vote);
        },
        LEADERINFO(_: object, { from }: Sending) {
          servers.of(from).isCertain = false;
        },
        ACKEPOCH(answer: AckEpoch, { from, to }: Sending) {
          report(from, answer);
          const { epoch, currentEpoch, lastZxid } = answer;
          servers.set(from, { leader: to, offeredEpoch: epoch, currentEpoch, lastZxid, isCertain: true });
        },
        ACK({ zxid }: Ack, { from: node, to: leader }: Sending) {
          const own = servers.of(node);
          if (own.leader !== leader || zxid > own.lastZxid)
            fail(`${node} acknowledged ${zxid} to ${leader}, which has not given it that history.`, "not-sent", {
              node,
              zxid,
              leader,
            });
          own.currentEpoch = own.offeredEpoch;
          own.isCertain = zxid === own.lastZxid;
        },
      },
      onWipe: (node) => void servers.delete(node),
    };
  },
};

export const followersGetTheHistory: Invariant = {
  name: "followers get the history",
  lemma: true,
  states:
    "TRUNC, SNAP and DIFF turn the history that a follower has reported into the leader's. Proposals continue it without a gap, and no commit goes beyond it.",
  monitor(_cluster, fail) {
    /** By epoch: the end of the history with which it began. */
    const starts = new Map<number, Zxid>();
    /** By leader and follower: where the follower's history will end, during its synchronisation and after it. */
    const links = new Table<NodeId, Table<NodeId, { joining: Zxid; sent: Zxid }>>(
      () => new Table(() => ({ joining: noZxid, sent: noZxid })),
    );
    const linkOf = ({ from, to }: Sending) => links.of(from).of(to);
    const extend = (last: Zxid, { zxid }: Entry, { from: node, to: follower }: Sending): Zxid => {
      const before = zxid === zxidOf(epochOf(zxid), 1) ? starts.get(epochOf(zxid)) : zxid - 1;
      if (before !== last)
        fail(`${node} sent ${zxid} to ${follower} as the transaction after ${last}, which it is not.`, "gap", {
          node,
          follower,
          zxid,
          last,
        });
      return zxid;
    };
    const commit = (zxid: Zxid, sending: Sending): void => {
      const { from: node, to: follower } = sending;
      if (zxid > linkOf(sending).sent)
        fail(`${node} told ${follower} to commit ${zxid}, which it has not sent to it.`, "not-sent", { node, follower, zxid });
    };
    return {
      facts: { leads: ({ epoch, zxids }: LeadsFact) => void starts.set(epoch, zxids.at(-1) ?? noZxid) },
      receives: {
        ACKEPOCH({ lastZxid }: AckEpoch, { from, to }: Receiving) {
          links.of(to).of(from).joining = lastZxid;
        },
      },
      messages: {
        TRUNC({ zxid }: Trunc, sending: Sending) {
          const link = linkOf(sending);
          link.joining = Math.min(link.joining, zxid);
        },
        SNAP({ snapshot }: Snap, sending: Sending) {
          linkOf(sending).joining = snapshot.zxid;
        },
        DIFF({ entries }: Diff, sending: Sending) {
          const link = linkOf(sending);
          for (const entry of entries) link.joining = extend(link.joining, entry, sending);
        },
        NEWLEADER({ epoch }: { readonly epoch: number }, sending: Sending) {
          const [link, start, { from: node, to: follower }] = [linkOf(sending), starts.get(epoch), sending];
          const last = link.joining;
          link.sent = last;
          if (last !== start && epochOf(last) !== epoch)
            fail(
              `${node} left ${follower} with a history up to ${last}, but epoch ${epoch} began at ${start}.`,
              "other-history",
              { node, follower, last, epoch },
            );
        },
        PROPOSAL({ entry }: Proposal, sending: Sending) {
          const link = linkOf(sending);
          link.sent = extend(link.sent, entry, sending);
        },
        COMMIT: ({ zxid }: Commit, sending: Sending) => commit(zxid, sending),
        UPTODATE: ({ committed }: UpToDate, sending: Sending) => commit(committed, sending),
      },
    };
  },
};

export const commitsAreDelivered: Invariant = {
  name: "commits are delivered",
  lemma: true,
  states:
    "A server delivers each transaction once and in order, and only after a quorum has acknowledged it. A follower delivers what its leader commits.",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known, states) => {
      const counts = new Map<NodeId, number>();
      /** By leader and follower, in the leader's epoch. */
      const acknowledged = new Table<NodeId, Map<NodeId, Zxid>>(() => new Map());
      const commit = (zxid: Zxid, { from: leader, to: node }: Receiving): unknown => {
        const tenure = known.tenures.get(node);
        if (tenure?.leader !== leader || tenure.phase === "joining") return undefined;
        return () => {
          if (states.lastOf(node) < zxid && known.tenures.get(node) === tenure)
            fail(`${node} did not deliver ${zxid}, which ${leader} has committed.`, "not-delivered", { node, zxid, leader });
        };
      };
      /** The last transaction that a leader has announced as committed. */
      let announced = noZxid;
      const announce = (zxid: Zxid): void => {
        announced = Math.max(announced, zxid);
      };
      return {
        facts: {
          leads: (_: object, { node }: FactSource) => void acknowledged.delete(node),
          restored: ({ index }: Snapshot, { node }: FactSource) => void counts.set(node, index),
          delivered({ index, zxid }: DeliveredFact, { node }: FactSource) {
            const last = counts.get(node) ?? 0;
            counts.set(node, index);
            if (index !== last + 1)
              fail(`${node} delivered transaction ${index} after transaction ${last}.`, "out-of-order", { node, index, last });
            if (zxid > announced && !known.hasQuorum(node, (server) => (acknowledged.of(node).get(server) ?? -1) >= zxid))
              fail(`${node} delivered ${zxid}, which no leader has committed.`, "not-committed", { node, zxid });
          },
        },
        messages: { COMMIT: ({ zxid }: Commit) => announce(zxid), UPTODATE: ({ committed }: UpToDate) => announce(committed) },
        receives: {
          ACK: ({ zxid }: Ack, { from, to }: Receiving) => void acknowledged.of(to).set(from, zxid),
          COMMIT: ({ zxid }: Commit, receiving: Receiving) => commit(zxid, receiving),
          UPTODATE: ({ committed }: UpToDate, receiving: Receiving) => commit(committed, receiving),
        },
        onCrash: (node) => void counts.delete(node),
      };
    }),
};
