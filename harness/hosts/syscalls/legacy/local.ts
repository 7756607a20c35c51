/** The Unix sockets, netlink sockets, epoll and eventfd of format 4. */

import { POLLOUT } from "../abi/files.ts";
import { Epoll } from "../polling/epoll.ts";
import { EventCounter } from "../polling/eventfd.ts";
import type { NetworkInterface } from "../sockets/interfaces.ts";
import { identifyAddress } from "../sockets/netlink-messages.ts";
import { UnixSocket } from "../sockets/unix.ts";
import { UnixNames } from "../sockets/unix-names.ts";
import { RoutelessNetlinkSocket } from "./format-7.ts";

/** The path of a socket is a regular file. */
export class SimpleUnixNames extends UnixNames {
  protected override readonly fileType = 0;
}

/** Only the end of its input is an event, and a connection that was never accepted ends without an error. */
export class SimpleUnixSocket extends UnixSocket {
  protected override shutOwnEnd(reading: boolean, writing: boolean): void {
    if (reading) super.shutOwnEnd(reading, writing);
    else this.isWriteShut ||= writing;
  }

  protected override closeUnaccepted(): void {
    this.close();
  }
}

/** It takes every request, and gives an address neither a label nor a broadcast address. */
export class SimpleNetlinkSocket extends RoutelessNetlinkSocket {
  protected override wantsList(): boolean {
    return true;
  }

  protected override describeAddress(link: NetworkInterface): Buffer {
    return identifyAddress(link);
  }
}

/** Every event of a file puts it on the ready list, and an instance has no events of its own. */
export class SimpleEpoll extends Epoll {
  override isWanted(): boolean {
    return true;
  }

  override notify(): void {}
}

/** A read is no event. */
export class SimpleEventCounter extends EventCounter {
  override notify(events?: number): void {
    if (events !== POLLOUT) super.notify(events);
  }
}
