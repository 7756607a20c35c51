/** Adds the names of nodes to the IP addresses in what servers print. */

import type { NodeId } from "../../../protocol.ts";
import type { TracedRun } from "../../../run/run.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";

const addressWithPort = /(?<![\w.])(\d{1,3}(?:\.\d{1,3}){3})(?::\d+)?(?!\w|\.\d)/g;

/** A node has a new address from the record `n` on. */
export interface AddressChange {
  readonly n: number;
  readonly node: NodeId;
  readonly address: string;
  readonly previous: string;
}

const known = new WeakMap<readonly TraceRecord[], readonly AddressChange[]>();

export function addressChangesIn(trace: readonly TraceRecord[]): readonly AddressChange[] {
  if (known.has(trace)) return known.get(trace)!;
  const changes: AddressChange[] = [];
  for (const record of trace)
    if (record.kind === "log" && record.event?.kind === "address")
      changes.push({ ...record.event, n: record.n, node: record.node });
  known.set(trace, changes);
  return changes;
}

/** "db-0", "formerly db-1" or "db-0, formerly db-1". `latest`: the last node that has started with this address in the whole run. */
function ownersOf(changes: readonly AddressChange[], address: string, n: number, latest: NodeId | undefined): string {
  const firstChangeOf = (node: NodeId): AddressChange | undefined => changes.find((change) => change.node === node);
  const first =
    changes.find((change) => change.previous === address && change === firstChangeOf(change.node))?.node ??
    (latest !== undefined && firstChangeOf(latest) === undefined ? latest : undefined);
  const past = changes.filter((change) => change.n <= n);
  const owners = [
    ...(first === undefined ? [] : [first]),
    ...past.flatMap((change) => (change.address === address ? change.node : [])),
  ];
  const last = owners.at(-1);
  if (last === undefined) return "";
  if ((past.findLast(({ node }) => node === last)?.address ?? address) !== address) return `formerly ${last}`;
  const earlier = owners.findLast((node) => node !== last);
  return earlier === undefined ? last : `${last}, formerly ${earlier}`;
}

/** "cannot reach 10.0.0.2:6379" becomes "cannot reach 10.0.0.2:6379 (db2)". Other addresses stay as they are. `n`: the line's record. */
export function withNodeNames({ activity, trace }: Pick<TracedRun, "activity" | "trace">, line: string, n: number): string {
  const nodes = activity?.nodesByAddress;
  if (nodes === undefined) return line;
  return line.replace(addressWithPort, (whole, address: string) => {
    const owners = ownersOf(addressChangesIn(trace), address, n, nodes[address]);
    return owners === "" ? whole : `${whole} (${owners})`;
  });
}

export function addressesIn(line: string): string[] {
  return [...line.matchAll(addressWithPort)].map(([, address]) => address!);
}
