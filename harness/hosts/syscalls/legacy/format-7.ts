/** The netlink sockets of format 7 and earlier. */

import { AF_INET6, RTM_GETADDR, RTM_GETLINK } from "../abi/sockets.ts";
import { interfacesOf, type NetworkInterface } from "../sockets/interfaces.ts";
import { NetlinkSocket } from "../sockets/netlink.ts";
import { identifyLink, labelAddress } from "../sockets/netlink-messages.ts";

/** It gives only whole lists, with few attributes and without routes. */
export class RoutelessNetlinkSocket extends NetlinkSocket {
  protected override list(type: number, family: number | undefined): Buffer[] {
    const links = interfacesOf(this.kernel);
    if (type === RTM_GETLINK) return links.map(identifyLink);
    return type === RTM_GETADDR && family !== AF_INET6 ? links.map((link) => this.describeAddress(link)) : [];
  }

  protected override find(): never {
    return this.refuseOneEntry();
  }

  protected describeAddress(link: NetworkInterface): Buffer {
    return labelAddress(link);
  }
}
