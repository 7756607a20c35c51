/** The routes of a machine: those that Linux derives from its interfaces, and a default route. See ip-route(8). */

import type { Kernel } from "../kernel.ts";
import { interfacesOf, type NetworkInterface, octetsOf } from "./interfaces.ts";

export interface Route {
  /** Local and broadcast routes are in the table "local", and the others in "main". */
  readonly type: "unicast" | "local" | "broadcast" | "multicast";
  /** Each address is in network byte order. */
  readonly destination: Buffer;
  readonly prefixLength: number;
  readonly link: NetworkInterface;
  readonly gateway?: Buffer;
}

export const maskOf = (prefixLength: number): Buffer =>
  Buffer.from([0, 8, 16, 24].map((first) => 0xff00 >> Math.max(0, Math.min(8, prefixLength - first))));

function networkOf(address: Buffer, prefixLength: number): Buffer {
  return Buffer.from(maskOf(prefixLength).map((bits, i) => bits & address[i]!));
}

function lastAddressOf({ address, prefixLength }: NetworkInterface): Buffer {
  return Buffer.from(maskOf(prefixLength).map((bits, i) => ~bits | address[i]!));
}

/** In the order in which Linux lists them. The gateway has the last address of the subnet, since servers have the first ones. */
export function routesOf(kernel: Kernel): Route[] {
  const [lo, eth0] = interfacesOf(kernel) as [NetworkInterface, NetworkInterface];
  const gateway = lastAddressOf(eth0);
  gateway[3]!--;
  const subnet = (type: Route["type"], link: NetworkInterface): Route => {
    const { address, prefixLength } = link;
    return { type, link, destination: networkOf(address, prefixLength), prefixLength };
  };
  const own = (link: NetworkInterface): Route[] => [
    { type: "local", link, destination: link.address, prefixLength: 32 },
    { type: "broadcast", link, destination: lastAddressOf(link), prefixLength: 32 },
  ];
  const local = [...own(eth0), subnet("local", lo), ...own(lo)].sort((a, b) => a.destination.compare(b.destination));
  return [
    { type: "unicast", link: eth0, destination: Buffer.alloc(4), prefixLength: 0, gateway },
    subnet("unicast", eth0),
    ...local,
  ];
}

/** The route that a packet to this IPv4 address takes. */
export function routeTo(kernel: Kernel, address: string): Route {
  const octets = octetsOf(address);
  const matching = routesOf(kernel).filter(({ destination, prefixLength }) =>
    networkOf(octets, prefixLength).equals(destination),
  );
  const best = matching.reduce((a, b) => (b.prefixLength > a.prefixLength ? b : a));
  if (octets[0]! >> 4 === 0xe) return { type: "multicast", link: best.link, destination: octets, prefixLength: 32 };
  return address === "255.255.255.255" ? { type: "broadcast", link: best.link, destination: octets, prefixLength: 32 } : best;
}
