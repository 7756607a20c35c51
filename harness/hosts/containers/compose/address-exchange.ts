/**
 * Docker frees the address of a container at every stop, and gives each start the lowest free one. Containers that stop together start
 * in any order, and so may get each other's addresses.
 */

import type { NodeId } from "../../../protocol.ts";
import type { ProcessHost } from "../../machine/process.ts";
import type { AddressTable } from "../common/address-table.ts";
import type { RunView } from "../common/platform.ts";

/** Containers stop together if their stops begin within this time, in µs. */
const togetherUs = 1_000_000;

type Host = Pick<ProcessHost, "id" | "ctx" | "address">;
type View = Pick<RunView, "nowUs" | "draw" | "isCalm">;

/** One start of a container. */
interface Lease {
  readonly pool: string;
  readonly address: string;
  /** How many its node has had before. */
  readonly number: number;
  stoppedUs?: number;
  /** After an orderly stop of several, at least two move. A standard disruption then does not depend on luck for that. */
  mustMove?: boolean;
}

export class AddressExchange {
  private readonly table: AddressTable;
  private readonly view: View;
  private readonly isFree: (node: NodeId) => boolean;
  private readonly leases = new Map<NodeId, Lease>();

  /** `isFree`: whether a node has no running container, and will start the same one again. */
  constructor(table: AddressTable, view: View, isFree: (node: NodeId) => boolean) {
    this.table = table;
    this.view = view;
    this.isFree = isFree;
  }

  /** Called when a stop begins or ends. Only the first call after a start counts. */
  onStop(node: NodeId, isOrderly: boolean): void {
    const lease = this.leases.get(node);
    if (lease === undefined) return;
    lease.stoppedUs ??= this.view.nowUs();
    lease.mustMove ??= isOrderly;
  }

  /** Chooses the address for a start, and returns whether that has changed. `isNew`: the container has got a new one already. */
  beforeStart(host: Host, pool: string, isNew: boolean): boolean {
    const last = this.leases.get(host.id);
    if (last !== undefined && !isNew && !this.view.isCalm()) this.choose(host, last);
    const address = host.address(host.id);
    this.leases.set(host.id, { pool, address, number: last === undefined ? 0 : last.number + 1 });
    if (last === undefined || isNew || last.address === address) return false;
    const previous = last.address;
    const sentence = `has the address ${address} instead of ${previous}, as containers that stopped together have exchanged theirs`;
    host.ctx.logEvent(sentence, { kind: "address", address, previous });
    return true;
  }

  private choose({ id, ctx }: Host, own: Lease): void {
    const isTogether = ({ pool, stoppedUs }: Lease): boolean =>
      pool === own.pool && stoppedUs !== undefined && Math.abs(stoppedUs - own.stoppedUs!) <= togetherUs;
    const others = [...this.leases].filter(([node, lease]) => node !== id && isTogether(lease) && this.isFree(node));
    if (others.length === 0) return;
    const choices = others.map(([node]) => node);
    if (own.mustMove !== true) choices.push(id);
    for (const [, lease] of others) lease.mustMove = false;
    const chosen = choices[this.view.draw(`exchange ${own.number} of ${id}`) % choices.length]!;
    if (chosen !== id) this.table.exchange(ctx, id, chosen);
  }
}
