/** The properties of the token lock, in addition to those of every lock. */

import { invariant } from "../../harness/check/invariants/index.ts";
import type { FactSource, Invariant, NodeId } from "../../harness/protocol.ts";
import { mutualExclusion, noLostWrite, type Owner, tokensGrow } from "../locking/index.ts";
import { lemmas } from "./lemmas.ts";
import type { CoordinatorFact, PromisedFact, QueueFact } from "./messages.ts";

const oneCoordinator = invariant<CoordinatorFact>(
  { "at-most-one": "coordinator", per: "epoch", once: true },
  {
    name: "one-coordinator-an-epoch",
    states: "At most one coordinator is elected in an epoch, and it is elected once.",
    tell: ({ node: other }, { node, data: { epoch } }) => [
      `${node} was elected coordinator in epoch ${epoch}, in which ${other} had already been elected.`,
      "two-coordinators",
      { node, epoch, other },
    ],
  },
);

const promisesLast: Invariant = {
  name: "promises-last",
  states: "A server never returns to an older epoch than the one that it has promised, not even after a crash.",
  monitor(_cluster, fail) {
    const promised = new Map<NodeId, number>();
    return {
      facts: {
        promised({ epoch }: PromisedFact, { node }: FactSource): void {
          const before = promised.get(node) ?? 0;
          if (epoch < before)
            fail(`${node} has promised epoch ${epoch} after epoch ${before}.`, "promise-taken-back", {
              node,
              epoch,
              before,
            });
          promised.set(node, epoch);
        },
      },
      onWipe: (node) => void promised.delete(node),
    };
  },
};

/** The queue is lost with its coordinator, so the order holds within an epoch only. */
const noStarvation: Invariant = {
  name: "no-starvation",
  states: "Within an epoch, clients are served in the order in which they joined the queue, unless they leave it.",
  monitor(_cluster, fail) {
    let epochNow = 0;
    let queue: Owner[] = [];
    const inEpoch = (epoch: number): boolean => {
      if (epoch > epochNow) {
        epochNow = epoch;
        queue = [];
      }
      return epoch === epochNow;
    };
    return {
      facts: {
        queued({ epoch, owner }: QueueFact): void {
          if (inEpoch(epoch)) queue.push(owner);
        },
        served({ epoch, owner }: QueueFact): void {
          if (!inEpoch(epoch)) return;
          if (queue[0] !== owner)
            fail(
              `${owner} was served in epoch ${epoch}, although ${queue[0]} had waited longer.`,
              "served-before-longer-waiting",
              { owner, epoch, waiting: queue[0] },
            );
          queue.shift();
        },
        withdrawn({ epoch, owner }: QueueFact): void {
          if (inEpoch(epoch)) queue = queue.filter((one) => one !== owner);
        },
      },
    };
  },
};

export const invariants: readonly Invariant[] = [
  mutualExclusion,
  noStarvation,
  noLostWrite,
  tokensGrow,
  oneCoordinator,
  promisesLast,
  ...lemmas,
];
