/** MongoDB's OP_MSG, with one idle connection for each host. */

import { connect, type Socket } from "node:net";
import { type Document, deserialize, serialize } from "bson";

const opMsg = 2_013;
/** The header, the flags, and the kind of the only section. */
const prefixBytes = 21;

const idle = new Map<string, Socket>();

/** @throws Error after a timeout, or if the connection breaks */
export function command(host: string, body: Document, timeoutMs: number): Promise<Document> {
  const known = idle.get(host);
  idle.delete(host);
  const socket = known === undefined || known.destroyed ? connect(27017, host).on("error", () => {}) : known;
  const message = Buffer.concat([Buffer.alloc(prefixBytes), serialize(body)]);
  message.writeInt32LE(message.length, 0);
  message.writeInt32LE(opMsg, 12);
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => socket.destroy(), timeoutMs);
    let bytes = Buffer.alloc(0);
    function onClose(): void {
      clearTimeout(timer);
      reject(new Error(`no response from ${host}`));
    }
    function onData(chunk: Buffer): void {
      bytes = Buffer.concat([bytes, chunk]);
      if (bytes.length < 4 || bytes.length < bytes.readInt32LE()) return;
      clearTimeout(timer);
      idle.set(host, socket.off("close", onClose).off("data", onData));
      resolve(deserialize(bytes.subarray(prefixBytes)));
    }
    socket.on("close", onClose).on("data", onData).write(message);
  });
}
