/** The two network interfaces of a machine. See netdevice(7). */

import { loopback } from "../../machine/network/udp.ts";
import { ARPHRD_ETHER, ARPHRD_LOOPBACK, IFF_BROADCAST, IFF_LOOPBACK, IFF_RUNNING, IFF_UP } from "../abi/sockets.ts";
import type { Kernel } from "../kernel.ts";

export interface NetworkInterface {
  readonly index: number;
  readonly name: string;
  /** Each address is in network byte order. */
  readonly address: Buffer;
  readonly broadcast: Buffer | undefined;
  readonly prefixLength: number;
  readonly flags: number;
  readonly hardwareType: number;
  readonly hardwareAddress: Buffer;
  readonly mtu: number;
}

export const interfaceIndexes = { lo: 1, eth0: 2 } as const;

/** In packets. */
export const queueLength = 1_000;

export const broadcastHardwareAddressOf = ({ broadcast }: NetworkInterface): Buffer =>
  Buffer.alloc(6, broadcast === undefined ? 0 : 0xff);

export const octetsOf = (address: string): Buffer => Buffer.from(address.split(".").map(Number));

export function interfacesOf({ host }: Kernel): readonly NetworkInterface[] {
  const own = octetsOf(host.address(host.id));
  return [
    {
      index: interfaceIndexes.lo,
      name: "lo",
      address: octetsOf(loopback),
      broadcast: undefined,
      prefixLength: 8,
      flags: IFF_UP | IFF_RUNNING | IFF_LOOPBACK,
      hardwareType: ARPHRD_LOOPBACK,
      hardwareAddress: Buffer.alloc(6),
      mtu: 65_536,
    },
    {
      index: interfaceIndexes.eth0,
      name: "eth0",
      address: own,
      broadcast: Buffer.of(own[0]!, own[1]!, 255, 255),
      prefixLength: 16,
      flags: IFF_UP | IFF_RUNNING | IFF_BROADCAST,
      hardwareType: ARPHRD_ETHER,
      hardwareAddress: Buffer.of(2, 0, ...own),
      mtu: 1_500,
    },
  ];
}
