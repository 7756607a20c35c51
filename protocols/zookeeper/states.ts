/** The committed states of the tree, as invariants learn them from the transactions that servers deliver. */

import type { FactSource, Monitor, NodeId } from "../../harness/protocol.ts";
import { sharedAmongMonitors } from "../monitoring/index.ts";
import type { DeliveredFact, Snapshot } from "./messages.ts";
import { apply, emptyTree, type Tree } from "./tree.ts";
import { noZxid, type Zxid } from "./zxid.ts";

export class States {
  private readonly states = new Map<Zxid, Tree>([[noZxid, emptyTree]]);
  private readonly delivered = new Map<NodeId, Zxid>();
  private length = 0;
  latest: Tree = emptyTree;
  /** The state before the transaction that is being delivered; undefined if another server has delivered it first. */
  previous: Tree | undefined;

  at(zxid: Zxid): Tree | undefined {
    return this.states.get(zxid);
  }

  /** The last transaction that a server has delivered since its start. */
  lastOf(node: NodeId): Zxid {
    return this.delivered.get(node) ?? noZxid;
  }

  /** The state from which a server must answer. */
  of(node: NodeId): Tree {
    return this.at(this.lastOf(node)) ?? this.latest;
  }

  follow(): Monitor {
    return {
      facts: {
        restored: ({ zxid }: Snapshot, { node }: FactSource) => void this.delivered.set(node, zxid),
        delivered: ({ index, zxid, txn }: DeliveredFact, { node }: FactSource) => {
          this.delivered.set(node, zxid);
          this.previous = index === this.length + 1 ? this.latest : undefined;
          if (this.previous === undefined) return;
          this.length = index;
          this.latest = apply(this.latest, zxid, txn);
          this.states.set(zxid, this.latest);
        },
      },
      onCrash: (node) => void this.delivered.delete(node),
    };
  }
}

/** A monitor that knows the committed states. */
export const withStates = sharedAmongMonitors(() => new States());
