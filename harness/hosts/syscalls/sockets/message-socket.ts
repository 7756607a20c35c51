/** A socket that receives whole messages, and drops those for which it has no room. */

import { POLLERR, POLLHUP, POLLIN, POLLOUT, POLLRDHUP } from "../abi/files.ts";
import { MSG_DONTWAIT, MSG_PEEK, SO_RCVBUF } from "../abi/sockets.ts";
import { fail } from "../failure.ts";
import { defaultBufferBytes, noBytes, type Received, Socket } from "./socket.ts";

/** About what Linux charges for a small datagram. */
const overheadBytes = 832;

export abstract class MessageSocket extends Socket {
  protected isReadShut = false;
  protected isWriteShut = false;
  protected readonly unread: Received[] = [];
  private chargedBytes = 0;

  override get isReadable(): boolean {
    return this.unread.length > 0 || this.isReadShut || this.error !== undefined;
  }
  override get events(): number {
    let events = this.unread.length > 0 ? POLLIN | POLLOUT : POLLOUT;
    if (this.error !== undefined) events |= POLLERR;
    if (this.isReadShut) events |= POLLIN | POLLRDHUP;
    if (this.isReadShut && this.isWriteShut) events |= POLLHUP;
    return events;
  }
  override get unreadBytes(): number {
    return this.unread[0]?.bytes.length ?? 0;
  }

  receive(length: number, flags: number): Received {
    this.reportError();
    const [message] = this.unread;
    if (message === undefined) {
      const blocks = !this.isNonBlocking && (flags & MSG_DONTWAIT) === 0;
      return this.isReadShut && blocks ? { bytes: noBytes } : fail("EAGAIN");
    }
    if ((flags & MSG_PEEK) === 0) {
      this.unread.shift();
      this.chargedBytes -= overheadBytes + message.bytes.length;
    }
    return { ...message, bytes: message.bytes.subarray(0, length), fullLength: message.bytes.length };
  }

  private get isFull(): boolean {
    return this.chargedBytes >= (this.bufferBytes(SO_RCVBUF) ?? defaultBufferBytes);
  }

  protected arrive(message: Received): void {
    if (!this.isFull) {
      this.unread.push(message);
      this.chargedBytes += overheadBytes + message.bytes.length;
    }
    this.notify(POLLIN);
  }
}
