/** What the brokers and the controller promise each other. These fail earlier than the promises to clients that follow from them. */

import { invariant } from "../../harness/check/invariants/index.ts";
import type { FactSource, Invariant, NodeId, Returned } from "../../harness/protocol.ts";
import type { Position, TopicOp } from "../../harness/workloads/topic.ts";
import { formatRecord, formatValue, type Leads, Logs, type Records } from "./logs-of-facts.ts";
import type { Partition, PartitionState } from "./messages.ts";

/** The controller's fact "partition". */
type PartitionFact = PartitionState & { readonly partition: Partition };

const oneLeader = invariant<Leads>(
  { "at-most-one": "leads", per: ["partition", "epoch"] },
  {
    name: "one leader per epoch",
    lemma: true,
    states: "No two brokers lead a partition in the same leader epoch.",
    tell: ({ node: other }, { node, data: { partition, epoch } }) => [
      `${other} and ${node} both lead ${partition} in epoch ${epoch}.`,
      "two-leaders",
      { node, other, partition, epoch },
    ],
  },
);

const logMatching: Invariant = {
  name: "log matching",
  lemma: true,
  states: "If two replicas have records of the same epoch at an offset, their logs are the same up to there.",
  monitor(_cluster, fail) {
    const logs = new Logs();
    /** By partition, offset and epoch: the record's value and the epoch of the one before it. */
    const known = new Map<string, { readonly content: string; readonly node: NodeId }>();
    return logs.follow({
      facts: {
        appended({ partition, records }: Records, { node }: FactSource) {
          for (const record of records) {
            const { offset, epoch, value } = record;
            const before = logs.of(node, partition)[offset - 1]?.epoch ?? 0;
            const content = `${formatValue(value)} after epoch ${before}`;
            const key = `${partition} ${offset} ${epoch}`;
            const other = known.get(key);
            if (other !== undefined && other.content !== content)
              fail(
                `${node} and ${other.node} differ at offset ${offset} of ${partition} in epoch ${epoch}: ${content}, and ${other.content}.`,
                "logs-differ",
                { node, other: other.node, partition, offset, epoch },
              );
            known.set(key, { content, node });
          }
        },
      },
    });
  },
};

const inSyncReplicas: Invariant = {
  name: "in-sync replicas have every committed record",
  lemma: true,
  states: "A broker that the controller counts as in sync has all committed records on disk, so that it may lead.",
  monitor(_cluster, fail) {
    const logs = new Logs();
    const inSync = new Map<Partition, readonly NodeId[]>();
    const check = (partition: Partition, ids: readonly NodeId[]): void => {
      for (const node of ids) {
        const missing = logs.missingAt(node, partition);
        if (missing === undefined) continue;
        fail(`${node} counts as in sync without the committed ${formatRecord(missing, partition)}.`, "not-in-sync", {
          node,
          partition,
          value: formatValue(missing.value),
          offset: missing.offset,
        });
        return;
      }
    };
    return logs.follow({
      facts: {
        partition({ partition, isr }: PartitionFact) {
          inSync.set(partition, isr);
          check(partition, isr);
        },
        committed: ({ partition }: Leads) => check(partition, inSync.get(partition) ?? []),
        recovered({ partition }: Records, { node }: FactSource) {
          if (inSync.get(partition)?.includes(node) === true) check(partition, [node]);
        },
      },
    });
  },
};

const enoughCopies: Invariant = {
  name: "acknowledged on enough disks",
  lemma: true,
  states: "With acks=all, a record is on min.insync.replicas disks when it is acknowledged.",
  monitor({ nodes, options }, fail) {
    const logs = new Logs();
    const least = options?.["acks"] === "all" ? Number(options["min-insync-replicas"]) : 0;
    return logs.follow({
      onReturn({ op, outcome, output }: Returned) {
        const asked = op as TopicOp;
        if (asked.f !== "send" || outcome !== "ok") return;
        const { partition, offset } = output as Position;
        const { value } = asked;
        const copies = nodes.filter((node) => logs.of(node, partition)[offset]?.value === value).length;
        if (copies < least)
          fail(
            `The ${formatRecord({ value, offset }, partition)} was acknowledged while ${copies} of the brokers had it on disk; min.insync.replicas is ${least}.`,
            "too-few-copies",
            { partition, value, offset, copies, least },
          );
      },
    });
  },
};

export const lemmas: readonly Invariant[] = [oneLeader, logMatching, inSyncReplicas, enoughCopies];
