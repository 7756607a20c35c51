/** Encodes interfaces, addresses and routes for a routing socket. See rtnetlink(7). */

import * as abi from "../abi/sockets.ts";
import { integers } from "../abi/structures.ts";
import { broadcastHardwareAddressOf, interfaceIndexes, type NetworkInterface, queueLength } from "./interfaces.ts";
import type { Route } from "./routes.ts";

const attributeHeaderBytes = 4;
/** A lifetime without an end. */
const forever = -1;
const routeTypes = { unicast: abi.RTN_UNICAST, local: abi.RTN_LOCAL, broadcast: abi.RTN_BROADCAST, multicast: abi.RTN_MULTICAST };

const padded = (length: number): number => 4 * Math.ceil(length / 4);
const text = (value: string): Buffer => Buffer.from(`${value}\0`);

/** struct rtattr. */
function attribute(type: number, value: Uint8Array): Buffer {
  const length = attributeHeaderBytes + value.length;
  return Buffer.concat([integers((type << 16) | length), value], padded(length));
}

/** The value of the first attribute of this type in a list. */
export function findAttribute(list: Buffer, type: number): Buffer | undefined {
  for (let at = 0; at + attributeHeaderBytes <= list.length; at += padded(list.readUInt16LE(at))) {
    const length = list.readUInt16LE(at);
    if (length < attributeHeaderBytes) break;
    if (list.readUInt16LE(at + 2) === type) return list.subarray(at + attributeHeaderBytes, at + length);
  }
  return undefined;
}

/** struct ifinfomsg, and the attributes of the interface. */
export function describeLink(link: NetworkInterface): Buffer {
  return Buffer.concat([
    integers(link.hardwareType << 16, link.index, link.flags | abi.IFF_LOWER_UP, 0),
    attribute(abi.IFLA_ADDRESS, link.hardwareAddress),
    attribute(abi.IFLA_IFNAME, text(link.name)),
    attribute(abi.IFLA_MTU, integers(link.mtu)),
    attribute(abi.IFLA_BROADCAST, broadcastHardwareAddressOf(link)),
    attribute(abi.IFLA_QDISC, text("noqueue")),
    attribute(abi.IFLA_TXQLEN, integers(queueLength)),
    attribute(abi.IFLA_OPERSTATE, Buffer.of(link.broadcast === undefined ? abi.IF_OPER_UNKNOWN : abi.IF_OPER_UP)),
    attribute(abi.IFLA_LINKMODE, Buffer.of(0)),
    attribute(abi.IFLA_GROUP, integers(0)),
  ]);
}

/** struct ifaddrmsg, and the attributes of the address. */
export function describeAddress({ index, name, address, broadcast, prefixLength }: NetworkInterface): Buffer {
  return Buffer.concat([
    Buffer.of(abi.AF_INET, prefixLength, abi.IFA_F_PERMANENT, broadcast === undefined ? abi.RT_SCOPE_HOST : 0),
    integers(index),
    attribute(abi.IFA_ADDRESS, address),
    attribute(abi.IFA_LOCAL, address),
    ...(broadcast === undefined ? [] : [attribute(abi.IFA_BROADCAST, broadcast)]),
    attribute(abi.IFA_LABEL, text(name)),
    attribute(abi.IFA_CACHEINFO, integers(forever, forever, 0, 0)),
  ]);
}

/** struct rtmsg and its attributes, for an entry of a routing table. */
export function describeRoute({ type, destination, prefixLength, link, gateway }: Route): Buffer {
  const table = type === "unicast" ? abi.RT_TABLE_MAIN : abi.RT_TABLE_LOCAL;
  const ownScope = type === "local" ? abi.RT_SCOPE_HOST : abi.RT_SCOPE_LINK;
  const [protocol, scope] = gateway === undefined ? [abi.RTPROT_KERNEL, ownScope] : [abi.RTPROT_BOOT, 0];
  return Buffer.concat([
    Buffer.of(abi.AF_INET, prefixLength, 0, 0, table, protocol, scope, routeTypes[type]),
    integers(0),
    attribute(abi.RTA_TABLE, integers(table)),
    ...(prefixLength === 0 ? [] : [attribute(abi.RTA_DST, destination)]),
    gateway === undefined ? attribute(abi.RTA_PREFSRC, link.address) : attribute(abi.RTA_GATEWAY, gateway),
    attribute(abi.RTA_OIF, integers(link.index)),
  ]);
}

/** The same for the result of a look-up. `uid`: the user who has asked. */
export function describeLookup({ type, link, gateway }: Route, destination: Buffer, uid: number): Buffer {
  const flags = {
    unicast: 0,
    local: abi.RTCF_LOCAL,
    broadcast: abi.RTCF_LOCAL | abi.RTCF_BROADCAST,
    multicast: abi.RTCF_MULTICAST,
  };
  return Buffer.concat([
    Buffer.of(abi.AF_INET, 32, 0, 0, abi.RT_TABLE_MAIN, 0, 0, routeTypes[type]),
    integers(abi.RTM_F_CLONED | flags[type]),
    attribute(abi.RTA_TABLE, integers(abi.RT_TABLE_MAIN)),
    attribute(abi.RTA_DST, destination),
    attribute(abi.RTA_OIF, integers(type === "local" ? interfaceIndexes.lo : link.index)),
    attribute(abi.RTA_PREFSRC, link.address),
    ...(gateway === undefined ? [] : [attribute(abi.RTA_GATEWAY, gateway)]),
    attribute(abi.RTA_UID, integers(uid)),
  ]);
}
