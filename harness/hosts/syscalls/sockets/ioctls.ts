/** The ioctls that describe network interfaces. Any socket takes them. See netdevice(7). */

import {
  AF_INET,
  IFNAMSIZ,
  SIOCGIFADDR,
  SIOCGIFBRDADDR,
  SIOCGIFCONF,
  SIOCGIFDSTADDR,
  SIOCGIFFLAGS,
  SIOCGIFHWADDR,
  SIOCGIFINDEX,
  SIOCGIFMETRIC,
  SIOCGIFMTU,
  SIOCGIFNAME,
  SIOCGIFNETMASK,
  SIOCGIFTXQLEN,
} from "../abi/sockets.ts";
import { integers, wordIn } from "../abi/structures.ts";
import { fail } from "../failure.ts";
import type { Kernel } from "../kernel.ts";
import type { Memory } from "../memory.ts";
import { interfacesOf, type NetworkInterface, queueLength } from "./interfaces.ts";
import { maskOf } from "./routes.ts";

/** The size of struct ifreq, which is a name and a value. */
const requestBytes = 40;

export const interfaceRequests = {
  ...{ SIOCGIFCONF, SIOCGIFNAME, SIOCGIFINDEX, SIOCGIFFLAGS, SIOCGIFMTU, SIOCGIFMETRIC, SIOCGIFTXQLEN },
  ...{ SIOCGIFADDR, SIOCGIFDSTADDR, SIOCGIFBRDADDR, SIOCGIFNETMASK, SIOCGIFHWADDR },
};

const nameOf = ({ name }: NetworkInterface): Buffer => Buffer.concat([Buffer.from(name)], IFNAMSIZ);
const socketAddress = (octets: Buffer): Buffer => Buffer.concat([integers(AF_INET), octets], 16);

function propertyOf(link: NetworkInterface, request: number): Buffer {
  switch (request) {
    case SIOCGIFINDEX:
      return integers(link.index);
    case SIOCGIFFLAGS:
      return integers(link.flags).subarray(0, 2);
    case SIOCGIFMTU:
      return integers(link.mtu);
    case SIOCGIFMETRIC:
      return integers(0);
    case SIOCGIFTXQLEN:
      return integers(queueLength);
    case SIOCGIFBRDADDR:
      return socketAddress(link.broadcast ?? Buffer.alloc(4));
    case SIOCGIFNETMASK:
      return socketAddress(maskOf(link.prefixLength));
    case SIOCGIFHWADDR:
      return Buffer.concat([integers(link.hardwareType).subarray(0, 2), link.hardwareAddress]);
    default:
      return socketAddress(link.address);
  }
}

/** struct ifconf has the length and the address of a list. Without an address, it gets the length that the list needs. */
function listInterfaces(kernel: Kernel, memory: Memory, at: number): void {
  const request = memory.read(at, 16);
  const listAt = wordIn(request, 8);
  let entries = interfacesOf(kernel).map((link) => Buffer.concat([nameOf(link), socketAddress(link.address)], requestBytes));
  if (listAt !== 0) {
    entries = entries.slice(0, Math.max(0, Math.floor(request.readInt32LE() / requestBytes)));
    memory.write(listAt, Buffer.concat(entries));
  }
  memory.write(at, integers(requestBytes * entries.length));
}

/** `request`: one of `interfaceRequests`. */
export function describeInterface(kernel: Kernel, memory: Memory, request: number, at: number): void {
  if (request === SIOCGIFCONF) {
    listInterfaces(kernel, memory, at);
    return;
  }
  const asked = memory.read(at, requestBytes);
  const links = interfacesOf(kernel);
  if (request === SIOCGIFNAME) {
    memory.write(at, nameOf(links.find(({ index }) => index === asked.readInt32LE(IFNAMSIZ)) ?? fail("ENODEV")));
    return;
  }
  const [name] = asked.toString("latin1", 0, IFNAMSIZ).split("\0");
  memory.write(at + IFNAMSIZ, propertyOf(links.find((link) => link.name === name) ?? fail("ENODEV"), request));
}
