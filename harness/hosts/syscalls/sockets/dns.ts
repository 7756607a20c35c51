/** The name server of a machine. It responds at once, so no fault affects a look-up. */

import type { NodeId } from "../../../protocol.ts";
import { type NameRecord, parseQuery } from "../../common/dns-query.ts";
import type { Endpoint } from "../../machine/network/udp.ts";
import type { Kernel } from "../kernel.ts";

export const nameServer: Endpoint = { address: "127.0.0.53", port: 53 };

const usualTtl = 30;

/** The record of a host name, if it has one. */
function addressRecordsOf(name: string, { host }: Kernel): readonly NameRecord[] {
  const address = host.lookUp(name);
  return address === undefined ? [] : [{ type: "A", address }];
}

/** The address that a name under in-addr.arpa stands for. */
export function reversedAddressOf(name: string): string | undefined {
  return /^(.*)\.in-addr\.arpa$/.exec(name)?.[1]?.split(".").reverse().join(".");
}

function recordsOf(name: string, kernel: Kernel): readonly NameRecord[] {
  const { host, container } = kernel;
  const known = container?.names?.lookUp(name);
  if (known !== undefined) return known;
  const address = reversedAddressOf(name);
  if (address === undefined) return addressRecordsOf(name, kernel);
  const owner = host.resolve(address);
  if (owner === undefined) return [];
  return [{ type: "PTR", name: host.address(owner) === address ? owner : "localhost" }];
}

/** Whether a datagram to this address is a query. */
export function isNameServer({ address, port }: Endpoint, { container }: Kernel): boolean {
  return port === nameServer.port && (address === nameServer.address || address === container?.names?.address);
}

/** One of the containers that a query asks for, if all of them are away. */
export function stoppedPeerOf(query: Buffer, { container }: Kernel): NodeId | undefined {
  return container?.names?.absentNodeOf(parseQuery(query)?.name ?? "");
}

/** The response to a query, with the records that fit. Undefined if the bytes are no query. */
export function responseTo(query: Buffer, kernel: Kernel): Buffer | undefined {
  const parsed = parseQuery(query);
  return parsed?.respond(recordsOf(parsed.name, kernel), kernel.container?.names?.ttl ?? usualTtl);
}
