/**
 * Preloaded into every Node.js process of a set-up command that runs without isolation. It kills the command before the first byte goes to
 * a database server that is not seedquake's. Other connections, such as downloads, are left alone.
 */

import { appendFileSync } from "node:fs";
import { Socket } from "node:net";
import { wrap } from "../agents/node/hooks.ts";
import { type ForeignServer, type SetupSettings, setupVariable } from "./settings.ts";
import { databaseKindOf } from "./wire-protocols.ts";

/** The arguments of `_write`, or the first of `_writev`. */
type Written = [string | Uint8Array, BufferEncoding] | [{ chunk: string | Uint8Array; encoding: BufferEncoding }[]];

function bytesOf([data, encoding]: Written): Buffer {
  const parts = Array.isArray(data) ? data : [{ chunk: data, encoding }];
  return Buffer.concat(parts.map(({ chunk, encoding }) => (typeof chunk === "string" ? Buffer.from(chunk, encoding) : chunk)));
}

/** The path of a Unix socket among the arguments of `connect`, in any of their forms. */
function pathIn(args: readonly unknown[]): string {
  const [first] = args.flat();
  return String(typeof first === "object" ? Object(first).path : first);
}

function guardConnections({ ports, file }: SetupSettings): void {
  /** The outgoing connections on which nothing has been sent yet. */
  const unchecked = new WeakMap<Socket, readonly unknown[]>();
  wrap<Socket>(Socket.prototype, "connect", (socket, args, call) => {
    unchecked.set(socket, args);
    return call();
  });
  const check = (socket: Socket, written: Written): void => {
    // A TLS socket may wrap one that is connected already. Its writes are seen here before they are encrypted.
    const plain = unchecked.has(socket) ? socket : (Reflect.get(socket, "_parent") as Socket);
    const target = unchecked.get(plain);
    if (target === undefined) return;
    // Node.js sends an early write from a listener that it adds after this one.
    if (socket.connecting) return void socket.once("connect", () => check(socket, written));
    const bytes = bytesOf(written);
    if (bytes.length === 0) return;
    unchecked.delete(plain);
    const { remoteAddress: host, remotePort: port } = socket;
    const kind = databaseKindOf(bytes);
    if (kind === undefined || (/^(?:(?:::ffff:)?127\.0\.0\.1|::1)$/.test(host ?? "") && ports.includes(port!))) return;
    const address = host === undefined ? pathIn(target) : `${host.includes(":") ? `[${host}]` : host}:${port}`;
    try {
      appendFileSync(file, `${JSON.stringify({ kind, address } satisfies ForeignServer)}\n`);
    } finally {
      // An error could be caught, and a shell would go on to its next command.
      process.kill(0, "SIGKILL");
    }
  };
  for (const name of ["_write", "_writev"])
    wrap<Socket, Written>(Socket.prototype, name, (socket, written, call) => {
      check(socket, written);
      return call();
    });
}

const settings = process.env[setupVariable];
if (settings !== undefined) guardConnections(JSON.parse(settings) as SetupSettings);
