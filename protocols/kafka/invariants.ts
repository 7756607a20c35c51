/** What Kafka promises to producers and consumers. The promises between brokers, from which these follow, are in lemmas.ts. */

import type { FactSource, Invariant, NodeId, Returned, Sending } from "../../harness/protocol.ts";
import type { Polled, Position, TopicOp } from "../../harness/workloads/topic.ts";
import { groupInvariants } from "./group-invariants.ts";
import { lemmas } from "./lemmas.ts";
import { formatRecord, formatValue, type Leads, Logs } from "./logs-of-facts.ts";
import type { Partition, Produce } from "./messages.ts";

const acknowledgedKept: Invariant = {
  name: "acknowledged records are kept",
  states: "Every later leader of a partition has the records that were acknowledged to producers, at the same offsets.",
  monitor(_cluster, fail) {
    const logs = new Logs();
    const acknowledged: (Polled & { readonly client: NodeId })[] = [];
    const leaders = new Map<Partition, { readonly leader: NodeId; readonly epoch: number }>();
    const check = (record: (typeof acknowledged)[number]): void => {
      const { partition, offset, value, client } = record;
      const { leader, epoch } = leaders.get(partition) ?? {};
      if (leader === undefined || logs.of(leader, partition)[offset]?.value === value) return;
      fail(
        `${leader} leads ${partition} in epoch ${epoch} without record ${value}, which was acknowledged to ${client} at offset ${offset}.`,
        "lost",
        { leader, partition, epoch, value, client, offset },
      );
    };
    return logs.follow({
      facts: {
        leads({ partition, epoch }: Leads, { node }: FactSource) {
          if (epoch < (leaders.get(partition)?.epoch ?? 0)) return;
          leaders.set(partition, { leader: node, epoch });
          for (const record of acknowledged) if (record.partition === partition) check(record);
        },
      },
      onReturn({ client, op, outcome, output }: Returned) {
        const asked = op as TopicOp;
        if (asked.f !== "send" || outcome !== "ok") return;
        const record = { ...(output as Position), value: asked.value, client };
        acknowledged.push(record);
        check(record);
      },
    });
  },
};

const noPhantoms: Invariant = {
  name: "only committed records are read",
  states: "A consumer reads at each offset the committed record, which a producer sent to this partition.",
  monitor(_cluster, fail) {
    const logs = new Logs();
    const sent = new Map<number, Partition>();
    return logs.follow({
      messages: { Produce: ({ partition, value }: Produce) => void sent.set(value, partition) },
      onReturn({ client, op, outcome, output }: Returned) {
        if ((op as TopicOp).f !== "poll" || outcome !== "ok") return;
        for (const record of output as readonly Polled[]) {
          const { partition, offset, value } = record;
          const data = { client, partition, offset, value };
          if (sent.get(value) !== partition)
            fail(`${client} read ${formatRecord(record, partition)}, which no producer has sent there.`, "phantom", data);
          const committed = logs.committedIn(partition)[offset];
          if (committed === undefined)
            fail(
              `${client} read ${formatRecord(record, partition)}, which is not committed and may still be lost.`,
              "uncommitted",
              data,
            );
          else if (committed.value !== value)
            fail(
              `${client} read ${formatRecord(record, partition)}, where record ${formatValue(committed.value)} is committed.`,
              "changed",
              data,
            );
        }
      },
    });
  },
};

const noDoubles: Invariant = {
  name: "no record twice",
  states: "A record is committed once, however often its producer had to send it.",
  monitor(_cluster, fail) {
    const logs = new Logs();
    const offsets = new Map<number, number>();
    return logs.follow({}, ({ value, offset }, partition) => {
      if (typeof value !== "number") return;
      const first = offsets.get(value);
      if (first !== undefined)
        fail(`Record ${value} is committed twice in ${partition}: at offset ${first} and at offset ${offset}.`, "double", {
          partition,
          value,
          first,
          offset,
        });
      offsets.set(value, offset);
    });
  },
};

const inOrder: Invariant = {
  name: "order in a partition",
  states: "The records of one producer appear in a partition in the order in which they were sent.",
  monitor(_cluster, fail) {
    const logs = new Logs();
    /** By value: who sent it, and how many were sent before it. */
    const sent = new Map<number, { readonly client: NodeId; readonly number: number }>();
    const latest = new Map<string, { readonly value: number; readonly number: number }>();
    return logs.follow(
      {
        messages: {
          Produce({ value }: Produce, { from }: Sending) {
            if (!sent.has(value)) sent.set(value, { client: from, number: sent.size });
          },
        },
      },
      ({ value, offset }, partition) => {
        if (typeof value !== "number") return;
        const { client, number } = sent.get(value) ?? { client: "nobody", number: 0 };
        const before = latest.get(`${client} ${partition}`);
        if (before !== undefined && number < before.number)
          fail(
            `${client} sent record ${value} before record ${before.value}, but record ${value} comes later in ${partition}, at offset ${offset}.`,
            "reordered",
            { client, partition, value, before: before.value, offset },
          );
        latest.set(`${client} ${partition}`, { value, number });
      },
    );
  },
};

export const invariants: readonly Invariant[] = [acknowledgedKept, noPhantoms, noDoubles, inOrder, ...groupInvariants, ...lemmas];
