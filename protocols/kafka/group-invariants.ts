/** What the consumer group promises. Partitions change their consumers, and the committed offsets say where the next one begins. */

import type { FactSource, Invariant, NodeId } from "../../harness/protocol.ts";
import type { Position } from "../../harness/workloads/topic.ts";
import type { Offsets, Partition } from "./messages.ts";

/** A client's fact "assigned": it reads from these offsets on. */
interface Assigned {
  readonly generation: number;
  readonly positions: Offsets;
}

/** A client's fact "processed". */
interface Processed {
  readonly generation: number;
  readonly records: readonly Position[];
}

/** The coordinator's fact "offsets-committed": what the group has committed, stated before the consumer is answered. */
interface OffsetsCommitted {
  readonly generation: number;
  readonly offsets: Offsets;
  /** The place of its record in the log. A coordinator that was paused may learn of it, and state it, after later ones. */
  readonly at: number;
}

/** The coordinator's fact "generation-committed". */
interface GenerationCommitted {
  readonly generation: number;
  readonly at: number;
}

const nothingSkipped: Invariant = {
  name: "no record is skipped",
  states: "A consumer that takes over a partition skips no unprocessed record.",
  monitor(_cluster, fail) {
    const processed = new Set<string>();
    return {
      facts: {
        processed({ records }: Processed) {
          for (const { partition, offset } of records) processed.add(`${partition} ${offset}`);
        },
        assigned({ positions }: Assigned, { node }: FactSource) {
          for (const [partition, position] of Object.entries(positions)) {
            for (let offset = 0; offset < position; offset += 1) {
              if (processed.has(`${partition} ${offset}`)) continue;
              fail(
                `${node} begins to read ${partition} at offset ${position}, but the record at offset ${offset} was never processed.`,
                "skipped",
                { node, partition, position, offset },
              );
              return;
            }
          }
        },
      },
    };
  },
};

const offsetsKept: Invariant = {
  name: "committed offsets are kept",
  states: "A consumer never begins before an offset that a consumer of an earlier generation has committed.",
  monitor(_cluster, fail) {
    const committed: OffsetsCommitted[] = [];
    return {
      facts: {
        "offsets-committed": (commit: OffsetsCommitted) => void committed.push(commit),
        assigned({ generation, positions }: Assigned, { node }: FactSource) {
          for (const [partition, position] of Object.entries(positions)) {
            const later = committed.find((one) => one.generation < generation && (one.offsets[partition] ?? 0) > position);
            if (later === undefined) continue;
            const offset = later.offsets[partition]!;
            fail(
              `${node} begins to read ${partition} at offset ${position} in generation ${generation}, although offset ${offset} was committed in generation ${later.generation}.`,
              "offset-lost",
              { node, partition, position, generation, offset, committedIn: later.generation },
            );
          }
        },
      },
    };
  },
};

const successorsOnly: Invariant = {
  name: "commits of the current generation",
  lemma: true,
  states: "Once a new generation has begun, no offsets of earlier generations are accepted.",
  monitor(_cluster, fail) {
    const begun: GenerationCommitted[] = [];
    return {
      facts: {
        "generation-committed": (one: GenerationCommitted) => void begun.push(one),
        "offsets-committed"({ generation, at }: OffsetsCommitted, { node }: FactSource) {
          const later = begun.find((one) => one.generation > generation && one.at < at);
          if (later !== undefined)
            fail(
              `${node} accepted offsets of generation ${generation}, although generation ${later.generation} has begun.`,
              "old-generation",
              { node, generation, current: later.generation },
            );
        },
      },
    };
  },
};

const offsetsGrow: Invariant = {
  name: "committed offsets only grow",
  lemma: true,
  states: "A commit that arrives late does not replace a later one.",
  monitor(_cluster, fail) {
    const commits: OffsetsCommitted[] = [];
    return {
      facts: {
        "offsets-committed"(now: OffsetsCommitted, { node }: FactSource) {
          for (const [partition, offset] of Object.entries(now.offsets)) {
            const earlier = commits.find((one) => one.at < now.at && (one.offsets[partition] ?? 0) > offset);
            if (earlier === undefined) continue;
            const before = earlier.offsets[partition]!;
            fail(`${node} has set the committed offset of ${partition} back from ${before} to ${offset}.`, "offset-went-back", {
              node,
              partition,
              before,
              offset,
            });
          }
          commits.push(now);
        },
      },
    };
  },
};

const oneConsumer: Invariant = {
  name: "one consumer for a partition",
  lemma: true,
  states: "In each generation of the group, a partition has one consumer.",
  monitor(_cluster, fail) {
    const consumers = new Map<string, NodeId>();
    return {
      facts: {
        assigned({ generation, positions }: Assigned, { node }: FactSource) {
          for (const partition of Object.keys(positions)) {
            const other = consumers.get(`${generation} ${partition}`);
            if (other !== undefined && other !== node)
              fail(`${other} and ${node} both read ${partition} in generation ${generation}.`, "two-consumers", {
                node,
                other,
                partition,
                generation,
              });
            consumers.set(`${generation} ${partition}`, node);
          }
        },
      },
    };
  },
};

const noGaps: Invariant = {
  name: "consumers read every offset",
  lemma: true,
  states: "A consumer processes the records of its partitions one after another, from where it began.",
  monitor(_cluster, fail) {
    /** By client, generation and partition. */
    const next = new Map<string, number>();
    const key = (node: NodeId, generation: number, partition: Partition): string => `${node} ${generation} ${partition}`;
    return {
      facts: {
        assigned({ generation, positions }: Assigned, { node }: FactSource) {
          for (const [partition, position] of Object.entries(positions)) next.set(key(node, generation, partition), position);
        },
        processed({ generation, records }: Processed, { node }: FactSource) {
          for (const { partition, offset } of records) {
            const expected = next.get(key(node, generation, partition));
            if (offset !== expected)
              fail(
                `${node} processes offset ${offset} of ${partition} in generation ${generation}, where offset ${expected} is next.`,
                "gap",
                { node, partition, generation, offset, expected },
              );
            next.set(key(node, generation, partition), offset + 1);
          }
        },
      },
    };
  },
};

export const groupInvariants: readonly Invariant[] = [
  nothingSkipped,
  offsetsKept,
  successorsOnly,
  offsetsGrow,
  oneConsumer,
  noGaps,
];
