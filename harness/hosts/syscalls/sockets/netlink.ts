/** A routing socket that reports the machine's network interfaces, addresses and routes. See netlink(7) and rtnetlink(7). */

import * as abi from "../abi/sockets.ts";
import { integers } from "../abi/structures.ts";
import { credentialsOf } from "../container.ts";
import { type ErrorName, errorNumber, fail } from "../failure.ts";
import type { Kernel } from "../kernel.ts";
import { Choices } from "../support.ts";
import type { Task } from "../task.ts";
import { interfacesOf } from "./interfaces.ts";
import { MessageSocket } from "./message-socket.ts";
import { describeAddress, describeLink, describeLookup, describeRoute, findAttribute } from "./netlink-messages.ts";
import { routesOf, routeTo } from "./routes.ts";

const { AF_INET6, AF_NETLINK, RTM_NEWLINK, RTM_GETLINK, RTM_GETADDR, RTM_GETROUTE } = abi;

/** struct nlmsghdr. */
const header = { type: 4, flags: 6, sequence: 8, bytes: 16 } as const;
/** struct ifinfomsg and struct rtmsg. */
const linkMessage = { index: 4, bytes: 16 } as const;
const routeMessageBytes = 12;

export const netlinkRequests = new Choices(
  "a netlink request",
  { RTM_GETLINK, RTM_GETADDR, RTM_GETROUTE, RTM_NEWLINK },
  {
    notes: {
      RTM_GETLINK: "Without statistics.",
      RTM_GETADDR: "Only the whole list.",
      RTM_GETROUTE: "No machine has the address of the default gateway. A look-up considers only the destination.",
      RTM_NEWLINK: "Only the empty request with which `ip link` begins. Any change is missing.",
    },
    error: "EOPNOTSUPP",
  },
);

/** The kind of the responses to each request. */
const responseTypes: Readonly<Record<number, number>> = {
  [RTM_GETLINK]: RTM_NEWLINK,
  [RTM_GETADDR]: abi.RTM_NEWADDR,
  [RTM_GETROUTE]: abi.RTM_NEWROUTE,
};

/** struct sockaddr_nl. The kernel has the port 0. */
const addressOf = (port: number): Buffer => integers(AF_NETLINK, port, 0);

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

  send(request: Buffer): number {
    if (request.length < header.bytes) fail("EINVAL");
    const type = request.readUInt16LE(header.type);
    const flags = request.readUInt16LE(header.flags);
    const sequence = request.readInt32LE(header.sequence);
    const message = (kind: number, ownFlags: number, body: Buffer): Buffer =>
      Buffer.concat([integers(header.bytes + body.length, (ownFlags << 16) | kind, sequence, this.port), body]);
    const respond = (...messages: Buffer[]): void => this.arrive({ bytes: Buffer.concat(messages), from: addressOf(0) });
    const acknowledge = (error: number): void =>
      respond(message(abi.NLMSG_ERROR, 0, Buffer.concat([integers(-error), request.subarray(0, header.bytes)])));

    if (this.wantsList(type, flags)) {
      const entries = this.list(type, request[header.bytes]).map((body) => message(responseTypes[type]!, abi.NLM_F_MULTI, body));
      respond(...entries, message(abi.NLMSG_DONE, abi.NLM_F_MULTI, integers(0)));
      return request.length;
    }
    const found = this.find(type, request.subarray(header.bytes, request.readUInt32LE()));
    if (typeof found === "string") acknowledge(errorNumber(found));
    else {
      respond(message(responseTypes[type]!, 0, found));
      if ((flags & abi.NLM_F_ACK) !== 0) acknowledge(0);
    }
    return request.length;
  }

  /** @throws Failure if the request is not supported */
  private wantsList(type: number, flags: number): boolean {
    netlinkRequests.check(this.task, type);
    return type !== RTM_NEWLINK && (flags & abi.NLM_F_DUMP) !== 0;
  }

  private list(type: number, family: number | undefined): Buffer[] {
    const { kernel } = this;
    if (type === RTM_GETLINK) return interfacesOf(kernel).map(describeLink);
    if (family === AF_INET6) return [];
    return type === RTM_GETADDR ? interfacesOf(kernel).map(describeAddress) : routesOf(kernel).map(describeRoute);
  }

  /** The one entry that the body of a request asks for. */
  private find(type: number, body: Buffer): Buffer | ErrorName {
    if (type === RTM_GETLINK) return this.findLink(body);
    if (type === RTM_NEWLINK)
      return body.every((byte) => byte === 0)
        ? "ENODEV"
        : this.kernel.unsupported("a change of a network interface", "EOPNOTSUPP");
    return type === RTM_GETROUTE ? this.findRoute(body) : this.refuseOneEntry();
  }

  private refuseOneEntry(): never {
    return this.kernel.unsupported("a netlink request for one entry", "EOPNOTSUPP");
  }

  private findLink(body: Buffer): Buffer | ErrorName {
    if (body.length < linkMessage.bytes) return "EINVAL";
    const index = body.readInt32LE(linkMessage.index);
    const name = findAttribute(body.subarray(linkMessage.bytes), abi.IFLA_IFNAME)?.toString("latin1").split("\0")[0];
    const link = interfacesOf(this.kernel).find((one) => (index > 0 ? one.index === index : one.name === name));
    return link === undefined ? "ENODEV" : describeLink(link);
  }

  private findRoute(body: Buffer): Buffer | ErrorName {
    if (body.length < routeMessageBytes) return "EINVAL";
    if (body[0] === AF_INET6) return "ENETUNREACH";
    const wanted = findAttribute(body.subarray(routeMessageBytes), abi.RTA_DST) ?? Buffer.alloc(4);
    if (wanted.length < 4) return "EINVAL";
    // Without a destination, Linux takes loopback.
    const destination = wanted.readUInt32BE() === 0 ? interfacesOf(this.kernel)[0]!.address : wanted.subarray(0, 4);
    return describeLookup(routeTo(this.kernel, destination.join(".")), destination, credentialsOf(this.task.process).uid[0]);
  }
}
