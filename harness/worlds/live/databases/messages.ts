/** Collects the bytes of one direction of a connection into whole messages. */

/** The length of the first message in `bytes`. Undefined if it is incomplete. */
export type MessageLength = (bytes: Buffer) => number | undefined;

export class Messages {
  private readonly lengthOf: MessageLength;
  private rest: Buffer = Buffer.alloc(0);

  constructor(lengthOf: MessageLength) {
    this.lengthOf = lengthOf;
  }

  add(bytes: Buffer): void {
    this.rest = this.rest.length === 0 ? bytes : Buffer.concat([this.rest, bytes]);
  }

  /** Takes the oldest message, if it is complete. */
  next(): Buffer | undefined {
    const length = this.lengthOf(this.rest);
    if (length === undefined) return undefined;
    const message = this.rest.subarray(0, length);
    this.rest = this.rest.subarray(length);
    return message;
  }
}
