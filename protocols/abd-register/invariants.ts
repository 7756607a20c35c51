/** The lemmas behind ABD: a replica keeps what it held or acknowledged, and a timestamp belongs to one value. */

import type { FactSource, Invariant, NodeId, Returned, Sending } from "../../harness/protocol.ts";
import { isNewer, isSame, type Store, type Timestamp } from "./messages.ts";

/** The fact "holds": from now on this replica holds this copy durably. */
export interface Holds extends Timestamp {
  readonly key: string;
  readonly value: unknown;
}

/** The fact "acknowledged": this replica has told a coordinator that it holds this copy or a newer one. */
export interface Acknowledged extends Timestamp {
  readonly key: string;
}

const formatTimestamp = ({ counter, writer }: Timestamp): string => (counter === 0 ? "nothing" : `${counter}.${writer}`);
const keySuffix = (key: string): string => (key === "" ? "" : ` of ${key}`);

/** The newest timestamp that each replica has stated for each register. */
class Newest<T extends Timestamp & { readonly key: string }> {
  private readonly known = new Map<NodeId, Map<string, T>>();

  get(node: NodeId, key: string): T | undefined {
    return this.known.get(node)?.get(key);
  }

  put(node: NodeId, stated: T): void {
    const registers = this.known.get(node) ?? new Map<string, T>();
    const before = registers.get(stated.key);
    if (before === undefined || isNewer(stated, before)) registers.set(stated.key, stated);
    this.known.set(node, registers);
  }

  /** Only a wiped disk may forget. */
  forget(node: NodeId): void {
    this.known.delete(node);
  }
}

const timestampsOnlyGrow: Invariant = {
  name: "timestamps only grow",
  states: "A replica's copy is never replaced by an older one, not even by a crash.",
  monitor(_cluster, fail) {
    const copyOf = new Newest<Holds>();
    return {
      facts: {
        holds(now: Holds, { node }: FactSource): void {
          const before = copyOf.get(node, now.key);
          if (before !== undefined && isNewer(before, now)) {
            fail(
              `${node} held the copy ${formatTimestamp(before)}${keySuffix(now.key)} and now holds ${formatTimestamp(now)}, which is older.`,
              "older-copy",
              { node, before: formatTimestamp(before), ofBefore: keySuffix(now.key), now: formatTimestamp(now) },
            );
          }
          copyOf.put(node, now);
        },
      },
      onWipe: (node) => copyOf.forget(node),
    };
  },
};

const acknowledgedIsHeld: Invariant = {
  name: "acknowledged is held",
  states: "A replica that has acknowledged a copy holds that copy or a newer one from then on, also after a crash.",
  monitor(_cluster, fail) {
    const promised = new Newest<Acknowledged>();
    return {
      facts: {
        acknowledged(copy: Acknowledged, { node }: FactSource): void {
          promised.put(node, copy);
        },
        holds(now: Holds, { node }: FactSource): void {
          const promise = promised.get(node, now.key);
          if (promise !== undefined && isNewer(promise, now)) {
            fail(
              `${node} acknowledged the copy ${formatTimestamp(promise)}${keySuffix(now.key)}, but holds ${formatTimestamp(now)}, which is older.`,
              "broke-acknowledgement",
              { node, promised: formatTimestamp(promise), ofKey: keySuffix(now.key), now: formatTimestamp(now) },
            );
          }
        },
      },
      onWipe: (node) => promised.forget(node),
    };
  },
};

const oneValuePerTimestamp: Invariant = {
  name: "one value per timestamp",
  states: "No two replicas hold different values with the same timestamp.",
  monitor(_cluster, fail) {
    const first = new Map<string, { readonly value: string; readonly node: NodeId }>();
    return {
      facts: {
        holds(copy: Holds, { node }: FactSource): void {
          const value = JSON.stringify(copy.value);
          const timestamp = JSON.stringify([copy.key, copy.counter, copy.writer]);
          const known = first.get(timestamp);
          if (known === undefined) first.set(timestamp, { value, node });
          else if (known.value !== value) {
            fail(
              `Under the timestamp ${formatTimestamp(copy)}${keySuffix(copy.key)} ${node} holds ${value}, but ${known.node} has held ${known.value}.`,
              "two-values",
              {
                timestamp: formatTimestamp(copy),
                ofKey: keySuffix(copy.key),
                node,
                value,
                otherNode: known.node,
                otherValue: known.value,
              },
            );
          }
        },
      },
    };
  },
};

/** "Whoever asks after an operation has ended sees its result" follows from this, as two majorities overlap. */
const answersAreStored: Invariant = {
  name: "answers are stored",
  lemma: true,
  states: "When a read or write returns, a majority of the replicas hold its value or a newer one.",
  monitor({ nodes }, fail) {
    const held = new Newest<Holds>();
    /** The timestamps of each value; a value can be written more than once. */
    const timestamps = new Map<string, Timestamp[]>();
    return {
      facts: {
        holds(now: Holds, { node }: FactSource): void {
          held.put(node, now);
          const name = JSON.stringify([now.key, now.value]);
          const known = timestamps.get(name) ?? [];
          if (!known.some((timestamp) => isSame(timestamp, now))) timestamps.set(name, [...known, now]);
        },
      },
      onReturn({ client, op, outcome, output }: Returned): void {
        const { f, key = "", value = output } = op as { readonly f: string; readonly key?: string; readonly value?: unknown };
        if (outcome !== "ok" || value === null) return;
        const holders = (timestamp: Timestamp): number =>
          nodes.filter((node) => {
            const copy = held.get(node, key);
            return copy !== undefined && !isNewer(timestamp, copy);
          }).length;
        const most = Math.max(0, ...(timestamps.get(JSON.stringify([key, value])) ?? []).map(holders));
        if (most <= nodes.length / 2)
          fail(
            `${client}'s ${f} of ${JSON.stringify(value)}${keySuffix(key)} has returned, but only ${most} of ${nodes.length} replicas hold that value or a newer one.`,
            "no-majority",
            { client, f, value: JSON.stringify(value), key, most },
          );
      },
      onWipe: (node) => held.forget(node),
    };
  },
};

const writersHold: Invariant = {
  name: "writers hold their timestamps",
  lemma: true,
  states: "A server holds a new copy durably before it sends it, so that it never issues the same timestamp again.",
  monitor(_cluster, fail) {
    const held = new Newest<Holds>();
    return {
      facts: { holds: (now: Holds, { node }: FactSource) => held.put(node, now) },
      messages: {
        store({ key, copy }: Store, { from: node }: Sending): void {
          const { timestamp } = copy;
          const own = held.get(node, key);
          if (timestamp.writer !== node || (own !== undefined && !isNewer(timestamp, own))) return;
          fail(
            `${node} sent its copy ${formatTimestamp(timestamp)}${keySuffix(key)}, but holds ${own === undefined ? "nothing" : formatTimestamp(own)}.`,
            "not-held",
            { node, key, timestamp: formatTimestamp(timestamp) },
          );
        },
      },
      onWipe: (node) => held.forget(node),
    };
  },
};

export const invariants: readonly Invariant[] = [
  timestampsOnlyGrow,
  acknowledgedIsHeld,
  oneValuePerTimestamp,
  answersAreStored,
  writersHold,
];
