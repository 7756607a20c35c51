/** Liveness of each single replica: clients do not notice one that stays behind, until the others fail. */

import type { Invariant, NodeId } from "../../harness/protocol.ts";
import { Logs } from "./logs-of-facts.ts";
import type { Partition } from "./messages.ts";

export const caughtUp: Invariant = {
  name: "caught up",
  lemma: true,
  states: "By the end, the log of every replica that is up is as long as what was committed before the heal.",
  monitor(_cluster, fail) {
    const logs = new Logs();
    /** The brokers that were in sync at some time. */
    const replicas = new Map<Partition, ReadonlySet<NodeId>>();
    const down = new Set<NodeId>();
    let due: readonly { readonly node: NodeId; readonly partition: Partition; readonly committed: number }[] = [];
    const behind = () =>
      due.find(({ node, partition, committed }) => !down.has(node) && logs.of(node, partition).length < committed);
    return logs.follow({
      facts: {
        partition({ partition, isr }: { partition: Partition; isr: readonly NodeId[] }) {
          replicas.set(partition, new Set([...(replicas.get(partition) ?? []), ...isr]));
        },
      },
      onCrash: (node) => void down.add(node),
      onRestart: (node) => void down.delete(node),
      onHeal() {
        due = [...replicas].flatMap(([partition, nodes]) =>
          [...nodes].map((node) => ({ node, partition, committed: logs.committedIn(partition).length })),
        );
      },
      awaits: () => behind() !== undefined,
      end() {
        const late = behind();
        if (late === undefined) return;
        const { node, partition, committed } = late;
        const { length } = logs.of(node, partition);
        fail(
          `${node} has ${length} records of ${partition} by the end, but ${committed} were committed before the heal.`,
          "behind",
          { ...late, length },
        );
      },
    });
  },
};
