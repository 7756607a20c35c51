/** What the `status` functions of all clients share: one connection for each server, which is kept between polls. */

import type { ServerStatus, StatusContext } from "../common/define.ts";
import type { StatusFunction, Target } from "./client.ts";
import { untilAborted } from "./primaries.ts";
import { type Address, type Identifiable, locate, speaks } from "./routes.ts";

/** How one protocol asks for a status. */
export interface StatusProtocol<Connection> extends Identifiable<Connection> {
  /** Returns undefined if the server cannot tell its role. `address` is where the connection leads. */
  ask(connection: Connection, address: Address, asked: StatusContext): Promise<ServerStatus | undefined>;
}

/** The server that responds on one port of a node. */
class Watched<Connection> {
  private readonly protocol: StatusProtocol<Connection>;
  private readonly target: Target;
  private readonly server: string;
  /** The port of the node's own server. It is found once, before the faults, because that may need other nodes. */
  private ownPort: number | undefined;
  private kept: { readonly connection: Promise<Connection>; readonly end: AbortController } | undefined;

  constructor(protocol: StatusProtocol<Connection>, target: Target, server: string) {
    this.protocol = protocol;
    this.target = target;
    this.server = server;
  }

  async status(asked: StatusContext): Promise<ServerStatus | undefined> {
    const wasConnected = this.kept !== undefined;
    let status: ServerStatus | undefined;
    try {
      status = await untilAborted(asked.signal, this.ask(asked));
    } catch (error) {
      this.drop();
      // A healthy server may have closed the connection, as Redis does when Sentinel changes its role.
      if (!wasConnected || asked.signal.aborted) throw error;
      return this.status(asked);
    }
    // A pooler would reserve a connection to the server for this one.
    if (status === undefined || status.role === "proxy") this.drop();
    return status;
  }

  private async ask(asked: StatusContext): Promise<ServerStatus | undefined> {
    const { protocol, target, server: host } = this;
    if (this.ownPort === undefined) {
      const address = { host, port: asked.port };
      if (!(await speaks(protocol.greeting, target, address, asked))) return undefined;
      const identity = await protocol.identify(await this.connect(address, asked.signal), asked);
      const found = await locate(protocol, target, host, identity, asked);
      asked.signal.throwIfAborted();
      if (found === undefined) return undefined;
      if (found === "proxy") return { role: "proxy" };
      if (found !== asked.port) this.drop();
      this.ownPort = found;
    }
    const address = { host, port: this.ownPort };
    return protocol.ask(await this.connect(address, asked.signal), address, asked);
  }

  private connect(address: Address, signal: AbortSignal): Promise<Connection> {
    signal.throwIfAborted();
    if (this.kept === undefined) {
      const end = new AbortController();
      this.kept = { connection: this.protocol.open(address, end.signal), end };
    }
    return this.kept.connection;
  }

  private drop(): void {
    this.kept?.end.abort();
    this.kept = undefined;
  }
}

/** Returns a `status` function. It closes a connection after an error, a timeout, or a response without a role. */
export function statusThrough<Connection>(protocol: StatusProtocol<Connection>, target: Target): StatusFunction {
  const all = new Map<string, Watched<Connection>>();
  return (server, asked) => {
    const key = `${server}:${asked.port}`;
    if (!all.has(key)) all.set(key, new Watched(protocol, target, server));
    return all.get(key)!.status(asked);
  };
}

/** Returns a function that keeps the first result for each key. After an error, the next call tries again. */
export function remembered<Result>(): (key: string, find: () => Promise<Result>) => Promise<Result> {
  const results = new Map<string, Promise<Result>>();
  return (key, find) => {
    if (!results.has(key)) {
      const result = find();
      results.set(key, result);
      result.catch(() => results.delete(key));
    }
    return results.get(key)!;
  };
}

/** Returns the string with this port for every server. */
export const atPort = (target: Target, port: number): Target => ({ ...target, portOf: () => port });

/** The address of the first server in the string, which has the test's data or leads to it. */
export const firstServer = (target: Target, { servers }: StatusContext): Address => ({
  host: servers[0]!,
  port: target.portOf(servers[0]!),
});

/** "1 replica", "2 replicas". */
export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;

/** Leaves out the causes that have no advice. */
export function adviceOf(byCause: Partial<Record<keyof Advice, string | false | undefined>>): Advice {
  return Object.fromEntries(Object.entries(byCause).filter(([, sentence]) => sentence));
}

type Advice = NonNullable<ServerStatus["advice"]>;
