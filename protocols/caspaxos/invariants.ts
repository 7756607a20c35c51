/** The lemmas behind CASPaxos. They watch messages, as a response binds an acceptor from the moment at which it is sent. */

import type { Invariant, NodeId, Sending } from "../../harness/protocol.ts";
import type { Accept, Accepted, Promised } from "./messages.ts";

/** The highest ballot of each acceptor and key. */
class Highest {
  private readonly known = new Map<NodeId, Map<string, number>>();

  get(node: NodeId, key: string): number {
    return this.known.get(node)?.get(key) ?? 0;
  }

  raise(node: NodeId, key: string, ballot: number): void {
    const own = this.known.get(node) ?? this.known.set(node, new Map()).get(node)!;
    own.set(key, Math.max(ballot, own.get(key) ?? 0));
  }

  /** Only a wiped disk may forget. */
  forget(node: NodeId): void {
    this.known.delete(node);
  }
}

const promisesAreKept: Invariant = {
  name: "promises are kept",
  lemma: true,
  states: "An acceptor that has promised or accepted a ballot never promises or accepts a lower one, not even after a crash.",
  monitor(_cluster, fail) {
    const highest = new Highest();
    const granted = ({ type, key, ballot }: Promised | Accepted, { from: node }: Sending): void => {
      const promised = highest.get(node, key);
      if (ballot < promised)
        fail(`${node} ${type} ballot ${ballot} after it had granted ballot ${promised}.`, "lower-ballot", {
          node,
          ballot,
          promised,
        });
      highest.raise(node, key, ballot);
    };
    return { messages: { promised: granted, accepted: granted }, onWipe: (node) => highest.forget(node) };
  },
};

const acceptedIsReported: Invariant = {
  name: "accepted is reported",
  lemma: true,
  states: "A promise reports the last ballot that its acceptor has acknowledged, or a later one.",
  monitor(_cluster, fail) {
    const highest = new Highest();
    const accepted = ({ key, ballot }: Accepted, { from }: Sending): void => highest.raise(from, key, ballot);
    const promised = ({ key, accepted: reported }: Promised, { from: node }: Sending): void => {
      const ballot = highest.get(node, key);
      if (reported < ballot)
        fail(`${node} had accepted ballot ${ballot}, but its promise reports ballot ${reported}.`, "forgotten", {
          node,
          ballot,
          reported,
        });
    };
    return { messages: { accepted, promised }, onWipe: (node) => highest.forget(node) };
  },
};

const oneValuePerBallot: Invariant = {
  name: "one value per ballot",
  lemma: true,
  states: "All proposals with the same ballot have the same value.",
  monitor(_cluster, fail) {
    const values = new Map<string, number | null>();
    const accept = ({ key, ballot, state: { value } }: Accept, { from: node }: Sending): void => {
      const earlier = values.get(`${ballot} ${key}`);
      if (earlier !== undefined && earlier !== value)
        fail(`${node} proposed both ${earlier} and ${value} with ballot ${ballot}.`, "two-values", {
          node,
          ballot,
          earlier,
          value,
        });
      values.set(`${ballot} ${key}`, value);
    };
    return { messages: { accept } };
  },
};

export const invariants: readonly Invariant[] = [promisesAreKept, acceptedIsReported, oneValuePerBallot];
