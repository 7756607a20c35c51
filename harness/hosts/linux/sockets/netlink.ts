/** A routing socket that lists the machine's network interfaces and their addresses. See rtnetlink(7). */

import {
  AF_INET,
  AF_INET6,
  AF_NETLINK,
  IFA_ADDRESS,
  IFA_BROADCAST,
  IFA_F_PERMANENT,
  IFA_LABEL,
  IFA_LOCAL,
  IFLA_ADDRESS,
  IFLA_IFNAME,
  IFLA_MTU,
  NLM_F_DUMP,
  NLM_F_MULTI,
  NLMSG_DONE,
  RT_SCOPE_HOST,
  RTM_GETADDR,
  RTM_GETLINK,
  RTM_GETROUTE,
  RTM_NEWADDR,
  RTM_NEWLINK,
} from "../abi/sockets.ts";
import { integers } from "../abi/structures.ts";
import { fail } from "../failure.ts";
import type { Kernel } from "../kernel.ts";
import { Choices } from "../support.ts";
import type { Task } from "../task.ts";
import { interfacesOf, type NetworkInterface } from "./interfaces.ts";
import { MessageSocket } from "./message-socket.ts";

/** struct nlmsghdr. */
const header = { type: 4, flags: 6, sequence: 8, bytes: 16 } as const;

export const netlinkRequests = new Choices(
  "a netlink request",
  { RTM_GETLINK, RTM_GETADDR, RTM_GETROUTE },
  {
    notes: {
      RTM_GETLINK: "Only the whole list, without statistics.",
      RTM_GETADDR: "Only the whole list.",
      RTM_GETROUTE: "The list is empty.",
    },
    error: "EOPNOTSUPP",
  },
);

/** struct sockaddr_nl. The kernel has the port 0. */
const addressOf = (port: number): Buffer => integers(AF_NETLINK, port, 0);

/** struct rtattr, padded to a multiple of four bytes. */
function attribute(type: number, value: Uint8Array): Buffer {
  return Buffer.concat([integers((type << 16) | (4 + value.length)), value], 4 + 4 * Math.ceil(value.length / 4));
}

/** struct ifinfomsg, and its attributes. */
function describeLink({ index, name, flags, hardwareType, hardwareAddress, mtu }: NetworkInterface): Buffer {
  return Buffer.concat([
    integers(hardwareType << 16, index, flags, 0),
    attribute(IFLA_ADDRESS, hardwareAddress),
    attribute(IFLA_IFNAME, Buffer.from(`${name}\0`)),
    attribute(IFLA_MTU, integers(mtu)),
  ]);
}

/** struct ifaddrmsg, and the attributes that hold the address. */
function describeAddress({ index, address, broadcast, prefixLength }: NetworkInterface): Buffer[] {
  return [
    Buffer.of(AF_INET, prefixLength, IFA_F_PERMANENT, broadcast === undefined ? RT_SCOPE_HOST : 0),
    integers(index),
    attribute(IFA_ADDRESS, address),
    attribute(IFA_LOCAL, address),
  ];
}

export class NetlinkSocket extends MessageSocket {
  /** The thread that has created it. */
  private readonly task: Task;
  private port: number;

  constructor(kernel: Kernel, task: Task, type: number) {
    super(kernel, AF_NETLINK, type);
    this.task = task;
    this.port = task.process.pid;
  }

  get localAddress(): Buffer {
    return addressOf(this.port);
  }

  bind(address: Buffer): void {
    if (address.length < 12 || address.readUInt16LE() !== AF_NETLINK) fail("EINVAL");
    this.port = address.readInt32LE(4) || this.port;
  }

  /** It can only talk to the kernel. */
  override connect(): void {}

  protected checkRequest(type: number, flags: number): void {
    netlinkRequests.check(this.task, type);
    if ((flags & NLM_F_DUMP) === 0) this.kernel.unsupported("a netlink request for one entry", "EOPNOTSUPP");
  }

  /** The further attributes of an interface's address. */
  protected detailsOf({ name, broadcast }: NetworkInterface): Buffer[] {
    const label = attribute(IFA_LABEL, Buffer.from(`${name}\0`));
    return broadcast === undefined ? [label] : [attribute(IFA_BROADCAST, broadcast), label];
  }

  send(request: Buffer): number {
    if (request.length < header.bytes) fail("EINVAL");
    const { kernel } = this;
    const type = request.readUInt16LE(header.type);
    const sequence = request.readInt32LE(header.sequence);
    this.checkRequest(type, request.readUInt16LE(header.flags));
    const message = (kind: number, body: Buffer): Buffer =>
      Buffer.concat([integers(header.bytes + body.length, (NLM_F_MULTI << 16) | kind, sequence, this.port), body]);
    const messages: Buffer[] = [];
    for (const link of interfacesOf(kernel)) {
      if (type === RTM_GETLINK) messages.push(message(RTM_NEWLINK, describeLink(link)));
      if (type === RTM_GETADDR && request[header.bytes] !== AF_INET6)
        messages.push(message(RTM_NEWADDR, Buffer.concat([...describeAddress(link), ...this.detailsOf(link)])));
    }
    this.arrive({ bytes: Buffer.concat([...messages, message(NLMSG_DONE, integers(0))]), from: addressOf(0) });
    return request.length;
  }
}
