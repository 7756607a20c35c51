/** Liveness of each single server: clients do not notice one that stays outside the ensemble, until the others need it. */

import type { FactSource, Invariant, NodeId } from "../../harness/protocol.ts";
import type { DeliveredFact } from "./messages.ts";

export const caughtUp: Invariant = {
  name: "caught up",
  lemma: true,
  states:
    "By the end, every server that is up and connected has delivered all transactions that were delivered anywhere before the heal.",
  monitor(cluster, fail) {
    /** Of the servers that are up. */
    const delivered = new Map(cluster.nodes.filter((node) => cluster.role(node) === "server").map((node) => [node, 0]));
    let away: ReadonlySet<NodeId> | undefined;
    let committed = 0;
    const behind = () => [...delivered].find(([node, index]) => index < committed && away?.has(node) !== true);
    return {
      facts: {
        delivered({ index }: DeliveredFact, { node }: FactSource) {
          delivered.set(node, index);
          if (away === undefined) committed = Math.max(committed, index);
        },
      },
      onCrash: (node) => void delivered.delete(node),
      onRestart(node) {
        if (cluster.role(node) === "server") delivered.set(node, 0);
      },
      onHeal(_atMs, gone) {
        away = gone;
      },
      awaits: () => behind() !== undefined,
      end() {
        const [node, index] = behind() ?? [];
        if (node !== undefined)
          fail(
            `${node} has delivered ${index} transactions by the end, but ${committed} were committed before the heal.`,
            "behind",
            { node, index, committed },
          );
      },
    };
  },
};
