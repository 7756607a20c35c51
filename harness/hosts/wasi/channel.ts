/**
 * A blocking channel between two threads that take turns. Neither thread needs its event loop, so a synchronous run can use it.
 * Messages travel as JSON in shared memory, which costs a fraction of `postMessage`. Only those that do not fit use the port.
 * The field `bytes` of a message travels beside the JSON, as it is.
 */

import { MessageChannel, type MessagePort, receiveMessageOnPort } from "node:worker_threads";

/** One end of a channel, in a form that can be passed to a worker. `port` must be in the transfer list. */
export interface ChannelEnd {
  readonly port: MessagePort;
  readonly shared: SharedArrayBuffer;
  readonly side: 0 | 1;
}

/** The header holds, for each side, the number of messages that were sent to it, and then the lengths of the current JSON and bytes. */
const headerBytes = 16;
const lengthIndex = 2;
const bytesLengthIndex = 3;
const onPort = -1;
const noBytes = -1;
const capacityBytes = 256 * 1024;

export function createChannelEnds(): readonly [ChannelEnd, ChannelEnd] {
  const { port1, port2 } = new MessageChannel();
  const shared = new SharedArrayBuffer(headerBytes + capacityBytes);
  return [
    { port: port1, shared, side: 0 },
    { port: port2, shared, side: 1 },
  ];
}

/** A side may send again only after it has received a message. */
export class Channel<Sent, Received> {
  private readonly end: ChannelEnd;
  private readonly header: Int32Array;
  private readonly body: Buffer;
  private received = 0;

  constructor(end: ChannelEnd) {
    this.end = end;
    this.header = new Int32Array(end.shared, 0, headerBytes / 4);
    this.body = Buffer.from(end.shared, headerBytes);
  }

  send(message: Sent): void {
    const { header, end } = this;
    const { bytes } = message as { readonly bytes?: Buffer };
    const text = JSON.stringify(bytes === undefined ? message : { ...message, bytes: undefined });
    // A UTF-16 code unit takes at most three bytes.
    if (3 * text.length + (bytes?.length ?? 0) <= capacityBytes) {
      header[lengthIndex] = this.body.write(text);
      header[bytesLengthIndex] = bytes?.copy(this.body, header[lengthIndex]) ?? noBytes;
    } else {
      // A copy, since a view would be sent with all the memory behind it.
      const copy = bytes && new Uint8Array(bytes);
      end.port.postMessage([text, copy], copy ? [copy.buffer] : []);
      header[lengthIndex] = onPort;
    }
    Atomics.add(header, 1 - end.side, 1);
    Atomics.notify(header, 1 - end.side);
  }

  /** Blocks until the next message arrives. Returns undefined if none has arrived after `timeoutMs`. Its `bytes` are valid until the next `send`. */
  receive(timeoutMs = Number.POSITIVE_INFINITY): Received | undefined {
    const { header, end } = this;
    // A notification may belong to a message that was already taken, so the count decides.
    while (Atomics.load(header, end.side) === this.received)
      if (Atomics.wait(header, end.side, this.received, timeoutMs) === "timed-out") return undefined;
    this.received = (this.received + 1) | 0;
    const [text, bytes] = this.take();
    const message = JSON.parse(text);
    if (bytes !== undefined) message.bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    return message;
  }

  private take(): readonly [text: string, bytes: Uint8Array | undefined] {
    const { header, body } = this;
    const [length, bytesLength] = [header[lengthIndex]!, header[bytesLengthIndex]!];
    if (length === onPort) return receiveMessageOnPort(this.end.port)!.message;
    return [body.toString("utf8", 0, length), bytesLength === noBytes ? undefined : body.subarray(length, length + bytesLength)];
  }
}
