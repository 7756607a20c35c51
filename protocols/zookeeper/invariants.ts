/** What Zab guarantees (section 3 of the paper), and the lemmas behind it. */

import type { FactSource, Invariant, NodeId, Selector, Sending } from "../../harness/protocol.ts";
import type { Ack, AckEpoch, DeliveredFact, Diff, Entry, LeadsFact, Proposal, RecoveredFact, Trunc } from "./messages.ts";
import type { Zxid } from "./zxid.ts";

const totalOrder: Invariant = {
  name: "total order",
  states: "All servers deliver the same transactions in the same order.",
  monitor(_cluster, fail) {
    const order: Zxid[] = [];
    return {
      facts: {
        delivered({ index, zxid }: DeliveredFact, { node }: FactSource): void {
          const known = order[index - 1];
          if (known === undefined) order[index - 1] = zxid;
          else if (known !== zxid)
            fail(`${node} delivered ${zxid} as transaction ${index}, which is ${known} at another server.`, "other-order", {
              node,
              index,
              zxid,
              known,
            });
        },
      },
    };
  },
};

const completeLeaders: Invariant = {
  name: "leaders are complete",
  states: "The history of a new leader contains every transaction that was committed in earlier epochs.",
  monitor(_cluster, fail) {
    const committed: DeliveredFact[] = [];
    return {
      facts: {
        delivered(fact: DeliveredFact): void {
          committed[fact.index - 1] ??= fact;
        },
        leads({ epoch, zxids, skipped = 0 }: LeadsFact, { node }: FactSource): void {
          const missing = committed.slice(skipped).find((fact, i) => fact.epoch < epoch && zxids[i] !== fact.zxid)?.zxid;
          if (missing !== undefined)
            fail(`${node} leads epoch ${epoch} without the transaction ${missing}, which was committed.`, "committed-missing", {
              node,
              epoch,
              zxid: missing,
            });
        },
      },
    };
  },
};

const oneLeader: Invariant = {
  name: "one leader an epoch",
  states: "Each epoch has one leader.",
  monitor(_cluster, fail) {
    const leaders = new Map<number, NodeId>();
    return {
      facts: {
        leads({ epoch }: LeadsFact, { node }: FactSource): void {
          const other = leaders.get(epoch);
          if (other !== undefined)
            fail(`${node} leads epoch ${epoch}, which ${other} already leads.`, "two-leaders", { node, epoch, other });
          leaders.set(epoch, node);
        },
      },
    };
  },
};

const oneProposal: Invariant = {
  name: "one proposal a zxid",
  states: "No two transactions have the same zxid.",
  monitor(_cluster, fail) {
    const proposals = new Map<Zxid, Entry>();
    const propose = (entry: Entry, { from }: Sending): void => {
      const { zxid } = entry;
      const other = proposals.get(zxid) ?? entry;
      proposals.set(zxid, other);
      if (entry !== other && nameOf(entry) !== nameOf(other))
        fail(`${from} sent ${nameOf(entry)} as transaction ${zxid}, which is ${nameOf(other)}.`, "zxid-used-twice", {
          node: from,
          zxid,
          txn: nameOf(entry),
          other: nameOf(other),
        });
    };
    return {
      messages: {
        PROPOSAL: ({ entry }: Proposal, sending: Sending) => propose(entry, sending),
        DIFF({ entries }: Diff, sending: Sending): void {
          for (const entry of entries) propose(entry, sending);
        },
      },
    };
  },
};

/** "create of c1, call 3" */
function nameOf({ txn, origin }: Entry): string {
  return origin === null ? txn.f : `${txn.f} of ${origin.client}, call ${origin.cxid}`;
}

const onePromise: Invariant = {
  name: "one promise an epoch",
  lemma: true,
  states:
    "A server promises each epoch to one leader, and acknowledges nothing to the leader of an older one, also after a crash.",
  monitor(_cluster, fail) {
    const promised = new Map<NodeId, { readonly epoch: number; readonly leader: NodeId }>();
    const leads = new Map<NodeId, number>();
    return {
      facts: { leads: ({ epoch }: LeadsFact, { node }: FactSource) => void leads.set(node, epoch) },
      messages: {
        ACKEPOCH({ epoch, promises }: AckEpoch, { from, to }: Sending): void {
          const before = promised.get(from);
          if (!promises) return;
          if (before !== undefined && before.epoch >= epoch)
            fail(
              `${from} promised epoch ${epoch} to ${to}, after it had promised epoch ${before.epoch} to ${before.leader}.`,
              "second-promise",
              { node: from, epoch, leader: to, earlierEpoch: before.epoch, earlierLeader: before.leader },
            );
          promised.set(from, { epoch, leader: to });
        },
        ACK(_ack: Ack, { from, to }: Sending): void {
          const epoch = leads.get(to);
          const before = promised.get(from);
          if (before !== undefined && epoch !== undefined && epoch < before.epoch)
            fail(
              `${from} acknowledged a transaction to ${to}, the leader of epoch ${epoch}, after it had promised epoch ${before.epoch} to ${before.leader}.`,
              "acknowledged-old-leader",
              { node: from, leader: to, epoch, promised: before.epoch, newLeader: before.leader },
            );
        },
      },
      onWipe: (node) => void promised.delete(node),
    };
  },
};

const acknowledgedIsHeld: Invariant = {
  name: "acknowledged is held",
  lemma: true,
  states:
    "What a server has promised or acknowledged is on its disk after a crash, unless a new leader has truncated its history.",
  monitor(_cluster, fail) {
    const epochs = new Map<NodeId, number>();
    const acked = new Map<NodeId, Zxid>();
    return {
      messages: {
        ACKEPOCH: ({ epoch }: AckEpoch, { from }: Sending) => void epochs.set(from, epoch),
        ACK: ({ zxid }: Ack, { from }: Sending) => void acked.set(from, zxid),
        TRUNC: ({ zxid }: Trunc, { to }: Sending) => void acked.set(to, Math.min(zxid, acked.get(to) ?? 0)),
      },
      facts: {
        recovered({ acceptedEpoch, lastZxid }: RecoveredFact, { node }: FactSource): void {
          const epoch = epochs.get(node) ?? 0;
          const zxid = acked.get(node) ?? 0;
          if (acceptedEpoch < epoch)
            fail(
              `${node} had promised epoch ${epoch}, but knows only of epoch ${acceptedEpoch} after its crash.`,
              "promise-lost",
              {
                node,
                epoch,
                acceptedEpoch,
              },
            );
          else if (lastZxid < zxid)
            fail(`${node} had acknowledged ${zxid}, but its history ends with ${lastZxid} after its crash.`, "ack-lost", {
              node,
              zxid,
              lastZxid,
            });
        },
      },
      onWipe(node): void {
        epochs.delete(node);
        acked.delete(node);
      },
    };
  },
};

const epochMeansHistory: Invariant = {
  name: "epoch means history",
  lemma: true,
  states:
    "A server belongs to an epoch only when it holds the whole history with which the leader began it, also after a crash, until the next leader truncates it.",
  monitor(_cluster, fail) {
    const initial = new Map<number, Zxid>();
    /** Between TRUNC and NEWLEADER a server still has its old epoch. What it lacks then was never committed. */
    const truncated = new Set<NodeId>();
    return {
      messages: {
        TRUNC: (_trunc: Trunc, { to }: Sending) => void truncated.add(to),
        ACK: (_ack: Ack, { from }: Sending) => void truncated.delete(from),
      },
      facts: {
        leads: ({ epoch, zxids }: LeadsFact) => void initial.set(epoch, zxids.at(-1) ?? 0),
        recovered({ currentEpoch, lastZxid }: RecoveredFact, { node }: FactSource): void {
          const needed = initial.get(currentEpoch) ?? 0;
          if (lastZxid < needed && !truncated.has(node))
            fail(
              `${node} belongs to epoch ${currentEpoch}, which began with ${needed}, but its history ends with ${lastZxid} after its crash.`,
              "epoch-without-history",
              { node, epoch: currentEpoch, zxid: needed, lastZxid },
            );
        },
      },
    };
  },
};

export const invariants: readonly Invariant[] = [
  totalOrder,
  completeLeaders,
  oneLeader,
  oneProposal,
  onePromise,
  acknowledgedIsHeld,
  epochMeansHistory,
];

export const leader: Selector = {
  states: "the established leader of the latest epoch while it is up, even if it has lost its quorum",
  track() {
    let current: NodeId | undefined;
    return {
      facts: {
        established(_fact: object, { node }: FactSource): void {
          current = node;
        },
      },
      onCrash(node): void {
        if (current === node) current = undefined;
      },
      current: () => current,
    };
  },
};
