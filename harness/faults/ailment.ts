/** Faults that make the disks of some nodes unreliable for a while. */

import * as fc from "fast-check";
import type { Tolerance } from "../protocol.ts";
import type { Ailment } from "../sim/model/world.ts";
import { type Beyond, beyond, beyondOf, checkTolerated } from "./durable.ts";
import type { Fault } from "./fault.ts";
import { type NodeFaultKind, nodeFault, onEach } from "./node-fault.ts";

/** What makes one of these faults differ from another. */
export interface AilmentKind<W extends string>
  extends Pick<NodeFaultKind<W, object, Beyond>, "word" | "doc" | "effect" | "whose"> {
  /**
   * Set if the fault destroys durable state; it then accepts `beyond`. `always`: reject it if the protocol tolerates no
   * such damage.
   */
  readonly destroys?: { readonly how: keyof Tolerance; readonly always: boolean };
  ailment(beyond: boolean): Ailment;
}

export function ailmentFault<const W extends string>({ destroys, ailment, ...kind }: AilmentKind<W>): Fault {
  return nodeFault<W, { readonly beyond?: boolean | undefined }, Beyond>({
    ...kind,
    ...(destroys !== undefined && { options: { beyond }, traits: { destroysState: true } }),
    check: (item, cluster) => (destroys?.always === true ? checkTolerated(destroys.how, item, cluster, [kind.word]) : []),
    draw: (item) => fc.constant(beyondOf(item)),
    explicit: beyondOf,
    begin: (world, id, nodes, params) =>
      onEach(
        nodes,
        (node) => world.ail(id, node, ailment(params.beyond === true)),
        (node) => world.cure(id, node),
      ),
  }) as Fault;
}
