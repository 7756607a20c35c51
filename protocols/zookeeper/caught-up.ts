/** Every server rejoins the ensemble in the end. */

import type { FactSource, Invariant } from "../../harness/protocol.ts";
import { catchingUp } from "../monitoring/index.ts";
import type { DeliveredFact } from "./messages.ts";

export const caughtUp: Invariant = {
  name: "caught up",
  lemma: true,
  states:
    "By the end, every server that is up and connected has delivered all transactions that were delivered anywhere before the heal.",
  monitor: (cluster, fail) =>
    catchingUp(
      cluster.nodes.filter((node) => cluster.role(node) === "server"),
      (reach) => {
        const delivered = ({ index }: DeliveredFact, { node }: FactSource): void => reach(node, index);
        return { delivered, restored: delivered };
      },
      (node, index, committed) =>
        fail(
          `${node} has delivered ${index} transactions by the end, but ${committed} were committed before the heal.`,
          "behind",
          { node, index, committed },
        ),
    ),
};
