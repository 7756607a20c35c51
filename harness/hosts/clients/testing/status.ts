/** For tests of `status` with recorded responses: a network of named nodes. */

import { EventEmitter } from "node:events";
import type { ServerStatus, StatusContext } from "../../common/define.ts";
import type { StatusFunction, Target } from "../client.ts";

/** Node "db1" has the address "db1.ip", and the caller has this one. */
export const clientAddress = "client.ip";

export const targetWith = (more: Partial<Target> = {}): Target => ({
  ...{ scheme: "", user: "app", password: undefined, path: undefined, options: {}, portOf: () => 1 },
  ...more,
});

/** Returns a function that asks one of the nodes, on port 1. The connection string names the first. */
export function askerOf(status: StatusFunction, nodes: readonly string[]) {
  const nodeOf = (host: string) => [...nodes, "client"].find((node) => host === node || host === `${node}.ip`);
  const asked = { servers: nodes.slice(0, 1), client: "client", nodes: () => nodes, nodeOf, port: 1, needsDetails: false };
  return (server: string, more: Partial<StatusContext> = {}): Promise<ServerStatus | undefined> =>
    status(server, { ...asked, signal: new AbortController().signal, ...more });
}

/** Returns the role of each node, and whom it follows: "db1 primary, db2 replica of db1". */
export async function rolesOf(ask: ReturnType<typeof askerOf>, nodes: readonly string[]): Promise<string> {
  const texts: string[] = [];
  for (const node of nodes) {
    const { role = "unknown", follows } = (await ask(node)) ?? {};
    texts.push(`${node} ${role}${follows === undefined ? "" : ` of ${follows}`}`);
  }
  return texts.join(", ");
}

/** A replacement for `connect` of node:net. `respond` returns the bytes that an address sends, or undefined if it refuses the connection. */
export function socketsThat(respond: (host: string, port: number) => string | undefined) {
  return (port: number, host: string) => {
    const socket = Object.assign(new EventEmitter(), { write() {}, destroy() {} });
    void Promise.resolve().then(() => {
      const response = respond(host, port);
      if (response === undefined) socket.emit("error", new Error("ECONNREFUSED"));
      else socket.emit("data", Buffer.from(response, "latin1"));
      socket.emit("close");
    });
    return socket;
  };
}
