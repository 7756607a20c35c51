/** What a UDP or ICMP socket can learn about a datagram: its IP header and its time of arrival. See ip(7) and ipv6(7). */

import {
  IP_PKTINFO,
  IP_RECVTOS,
  IP_RECVTTL,
  IP_TOS,
  IP_TTL,
  IPPROTO_IP,
  IPPROTO_IPV6,
  IPV6_HOPLIMIT,
  IPV6_PKTINFO,
  IPV6_RECVHOPLIMIT,
  IPV6_RECVPKTINFO,
  IPV6_RECVTCLASS,
  IPV6_TCLASS,
  IPV6_UNICAST_HOPS,
  SO_TIMESTAMP,
  SOL_SOCKET,
} from "../abi/sockets.ts";
import { integers, timeval } from "../abi/structures.ts";
import { encodeIpv6, isIpv6, isOnLoopback } from "./addresses.ts";
import { interfaceIndexes, octetsOf } from "./interfaces.ts";
import type { ControlMessage, Envelope, Socket } from "./socket.ts";

/** IPv4 calls these the TTL and the TOS. */
export interface IpHeader {
  readonly hopLimit: number;
  readonly trafficClass: number;
}

export const defaultHeader: IpHeader = { hopLimit: 64, trafficClass: 0 };

/** The header of a datagram that the socket sends to this address. */
export function headerOf(socket: Socket, to: string, envelope: Envelope | undefined): IpHeader {
  const hopLimit = isIpv6(to) ? socket.option(IPPROTO_IPV6, IPV6_UNICAST_HOPS) : socket.option(IPPROTO_IP, IP_TTL);
  const trafficClass = isIpv6(to) ? socket.option(IPPROTO_IPV6, IPV6_TCLASS) : socket.option(IPPROTO_IP, IP_TOS);
  return {
    hopLimit: envelope?.hopLimit ?? (hopLimit || defaultHeader.hopLimit),
    trafficClass: envelope?.trafficClass ?? trafficClass,
  };
}

/** The control messages that the socket has asked for. `to`: the address that the datagram was sent to. */
export function describeDatagram(socket: Socket, to: string, { hopLimit, trafficClass }: IpHeader): ControlMessage[] {
  const messages: ControlMessage[] = [];
  const index = isOnLoopback(to) ? interfaceIndexes.lo : interfaceIndexes.eth0;
  const add = (level: number, option: number, type: number, data: () => Buffer): void => {
    if (socket.option(level, option) !== 0) messages.push({ level, type, data: data() });
  };
  add(SOL_SOCKET, SO_TIMESTAMP, SO_TIMESTAMP, () => {
    const { clock } = socket.kernel;
    clock.update();
    return timeval(clock.wallMs);
  });
  add(IPPROTO_IPV6, IPV6_RECVPKTINFO, IPV6_PKTINFO, () => Buffer.concat([encodeIpv6(to), integers(index)]));
  if (isIpv6(to)) {
    add(IPPROTO_IPV6, IPV6_RECVHOPLIMIT, IPV6_HOPLIMIT, () => integers(hopLimit));
    add(IPPROTO_IPV6, IPV6_RECVTCLASS, IPV6_TCLASS, () => integers(trafficClass));
    return messages;
  }
  add(IPPROTO_IP, IP_PKTINFO, IP_PKTINFO, () => Buffer.concat([integers(index), octetsOf(to), octetsOf(to)]));
  add(IPPROTO_IP, IP_RECVTTL, IP_TTL, () => integers(hopLimit));
  add(IPPROTO_IP, IP_RECVTOS, IP_TOS, () => Buffer.of(trafficClass));
  return messages;
}
