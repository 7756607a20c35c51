/**
 * IP addresses, and how the kernel encodes them (struct sockaddr_in and sockaddr_in6). The network has only IPv4. An IPv6 socket sees
 * its addresses as mapped ones, and may also use :: and ::1.
 */

import { anyAddress, type Endpoint, isLoopbackAddress, loopback } from "../../machine/network/udp.ts";
import { AF_INET, AF_INET6, IP_FREEBIND, IPPROTO_IP, IPPROTO_IPV6, IPV6_V6ONLY } from "../abi/sockets.ts";
import { fail } from "../failure.ts";
import type { Kernel } from "../kernel.ts";
import { octetsOf } from "./interfaces.ts";
import type { Socket } from "./socket.ts";

const anyIpv6 = "::";
const loopbackIpv6 = "::1";
/** Stands for every other IPv6 address, which no machine has. */
const foreignIpv6 = "100::";
const mappedPrefix = Buffer.from("00000000000000000000ffff", "hex");

export const isIpv6 = (address: string): boolean => address.includes(":");
const isWildcard = (address: string): boolean => address === anyAddress || address === anyIpv6;
export const isOnLoopback = (address: string): boolean => isLoopbackAddress(address) || address === loopbackIpv6;
const isIpv6Only = (socket: Socket): boolean => socket.option(IPPROTO_IPV6, IPV6_V6ONLY) !== 0;

/** The address of a socket that is not bound. */
export function unboundEndpoint({ family }: Socket): Endpoint {
  return { address: family === AF_INET6 ? anyIpv6 : anyAddress, port: 0 };
}

function decode(bytes: Buffer, family: number): Endpoint {
  if (bytes.length < (family === AF_INET ? 16 : 24)) fail("EINVAL");
  if (bytes.readUInt16LE() !== family) fail("EAFNOSUPPORT");
  const port = bytes.readUInt16BE(2);
  if (family === AF_INET) return { address: bytes.subarray(4, 8).join("."), port };
  const address = bytes.subarray(8, 24);
  if (address.subarray(0, 12).equals(mappedPrefix)) return { address: address.subarray(12).join("."), port };
  if (address.subarray(0, 15).some((byte) => byte !== 0) || address[15]! > 1) return { address: foreignIpv6, port };
  return { address: address[15] === 0 ? anyIpv6 : loopbackIpv6, port };
}

/** What a program passes to `bind`. @throws Failure EADDRNOTAVAIL if the machine does not have the address */
export function decodeLocal(socket: Socket, bytes: Buffer): Endpoint {
  const { host } = socket.kernel;
  const local = decode(bytes, socket.family);
  const { address } = local;
  if (isIpv6Only(socket) && !isIpv6(address)) fail("EINVAL");
  const isOwn = isWildcard(address) || isOnLoopback(address) || address === host.address(host.id);
  return isOwn || socket.option(IPPROTO_IP, IP_FREEBIND) !== 0 ? local : fail("EADDRNOTAVAIL");
}

/** What a program connects or sends to. A wildcard means loopback. */
export function decodeRemote(socket: Socket, bytes: Buffer, family = socket.family): Endpoint {
  const { address, port } = decode(bytes, family);
  if (address === foreignIpv6 || (isIpv6Only(socket) && !isIpv6(address))) fail("ENETUNREACH");
  if (!isWildcard(address)) return { address, port };
  return { address: address === anyAddress ? loopback : loopbackIpv6, port };
}

/** struct in6_addr. */
export function encodeIpv6(address: string): Buffer {
  if (!isIpv6(address) && address !== anyAddress) return Buffer.concat([mappedPrefix, octetsOf(address)]);
  const bytes = Buffer.alloc(16);
  if (address === loopbackIpv6) bytes[15] = 1;
  return bytes;
}

export function encodeEndpoint({ address, port }: Endpoint, family: number): Buffer {
  const bytes = Buffer.alloc(family === AF_INET ? 16 : 28);
  bytes.writeUInt16LE(family);
  bytes.writeUInt16BE(port, 2);
  if (family === AF_INET) bytes.set(octetsOf(address), 4);
  else bytes.set(encodeIpv6(address), 8);
  return bytes;
}

/** The address from which a socket that is bound to `local` reaches `destination`. */
export function sourceFor({ host }: Kernel, local: string, destination: string): string {
  if (!isWildcard(local) && isIpv6(local) !== isIpv6(destination)) fail("ENETUNREACH");
  if (!isWildcard(local)) return local;
  if (isIpv6(destination)) return loopbackIpv6;
  return isLoopbackAddress(destination) ? loopback : host.address(host.id);
}

/** A TCP or UDP socket. */
export interface InternetSocket extends Socket {
  readonly local: Endpoint;
}

/** Whether the socket gets what is sent to this address. */
function covers(socket: InternetSocket, address: string, bound = socket.local.address): boolean {
  if (bound === anyAddress) return !isIpv6(address);
  if (bound === anyIpv6) return isIpv6(address) || !isIpv6Only(socket);
  return bound === address;
}

/** Whether `socket`, if it were bound to `address`, would have an address in common with `other`. */
export function overlaps(socket: InternetSocket, address: string, other: InternetSocket): boolean {
  return covers(other, address) || covers(socket, other.local.address, address);
}

/** Of the sockets that cover an address, those that Linux prefers: a specific address to a wildcard, and IPv4 to IPv6. */
export function bestFor<S extends InternetSocket>(sockets: readonly S[], address: string): S[] {
  const scoreOf = ({ local, family }: S): number => (isWildcard(local.address) ? 0 : 2) + (family === AF_INET ? 1 : 0);
  const covering = sockets.filter((socket) => covers(socket, address));
  const best = Math.max(...covering.map(scoreOf));
  return covering.filter((socket) => scoreOf(socket) === best);
}
