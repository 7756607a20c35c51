/** As much of ZooKeeper's wire protocol as a register needs. A real app would use a client library. */

import { connect, type Socket } from "node:net";

export const codes = { create: 1, getData: 4, setData: 5 } as const;
export const errors = { badVersion: -103, nodeExists: -110 } as const;

/** Numbers take four bytes, texts begin with their length, and bytes stay as they are. */
type Field = number | string | Buffer;

function encode(field: Field): Buffer {
  if (typeof field === "string") return Buffer.concat([encode(Buffer.byteLength(field)), Buffer.from(field)]);
  if (typeof field !== "number") return field;
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(field);
  return bytes;
}

/** One request at a time. The signal of any request ends the session. */
export class Session {
  private readonly socket: Socket;
  private readonly chunks: AsyncIterator<Buffer>;
  private unread = Buffer.alloc(0);
  private requests = 0;

  constructor(host: string) {
    this.socket = connect({ host, port: 2181 }).on("error", () => {});
    this.chunks = this.socket[Symbol.asyncIterator]();
  }

  /** The error's code, or 0 and the answer. */
  async ask(code: number, fields: readonly Field[], signal: AbortSignal): Promise<{ error: number; body: Buffer }> {
    const close = (): void => void this.socket.destroy(signal.reason);
    signal.throwIfAborted();
    signal.addEventListener("abort", close);
    try {
      // A new session: version 0, no transaction seen, a time-out of 10 s, no id and no password.
      if (this.requests === 0) await this.exchange([0, Buffer.alloc(8), 10_000, Buffer.alloc(8), 16, Buffer.alloc(16)]);
      const answer = await this.exchange([++this.requests, code, ...fields]);
      return { error: answer.readInt32BE(12), body: answer.subarray(16) };
    } finally {
      signal.removeEventListener("abort", close);
    }
  }

  close(): void {
    this.socket.destroy();
  }

  private async exchange(fields: readonly Field[]): Promise<Buffer> {
    const request = Buffer.concat(fields.map(encode));
    this.socket.write(Buffer.concat([encode(request.length), request]));
    while (this.unread.length < 4 || this.unread.length < 4 + this.unread.readInt32BE()) {
      const { value, done } = await this.chunks.next();
      if (done === true) throw new Error("the connection was closed");
      this.unread = Buffer.concat([this.unread, value]);
    }
    const answer = this.unread.subarray(4, 4 + this.unread.readInt32BE());
    this.unread = this.unread.subarray(4 + answer.length);
    return answer;
  }
}
