/** Faults that make the disks of some nodes unreliable for a while. */

import * as fc from "fast-check";
import type { DiskFault } from "../sim/model/fault-target.ts";
import type { Destruction } from "../sim/model/tolerance.ts";
import { type Beyond, beyond, beyondOf, checkTolerated } from "./durable.ts";
import type { Fault } from "./fault.ts";
import { type NodeFaultKind, nodeFault, onEach } from "./node-fault.ts";

/** What makes one of these faults differ from another. */
export interface DiskFaultKind<W extends string>
  extends Pick<NodeFaultKind<W, object, Beyond>, "word" | "doc" | "effect" | "whose" | "traits"> {
  /**
   * Set if the fault destroys durable state; it then accepts `beyond`. `always`: reject it if the protocol tolerates no
   * such damage.
   */
  readonly destroys?: { readonly how: Destruction; readonly always: boolean };
  defect(beyond: boolean): DiskFault;
}

export function diskFault<const W extends string>({ destroys, defect, ...kind }: DiskFaultKind<W>): Fault {
  return nodeFault<W, { readonly beyond?: boolean | undefined }, Beyond>({
    ...kind,
    ...(destroys !== undefined && { options: { beyond }, traits: { destroysState: true } }),
    check: (item, cluster, target) =>
      destroys?.always === true ? checkTolerated(destroys.how, item, cluster, [kind.word], target) : [],
    draw: (item) => fc.constant(beyondOf(item)),
    explicit: beyondOf,
    begin: (world, id, nodes, params) =>
      onEach(
        nodes,
        (node) => world.addDiskFault(id, node, defect(params.beyond === true)),
        (node) => world.removeDiskFault(id, node),
      ),
  }) as Fault;
}
