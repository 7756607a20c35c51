/** What the `status` functions of all clients share: one connection for each server, which is kept between polls. */

import type { ServerStatus, StatusContext } from "../common/define.ts";
import type { StatusFunction, Target } from "./client.ts";
import { scoped, untilAborted } from "./primaries.ts";
import { type Address, findRoute, type Identifiable, type Route } from "./routes.ts";

/** How one protocol asks for a status. */
export interface StatusProtocol<Connection> extends Identifiable<Connection> {
  /** Returns undefined if the server cannot tell its role. `address` is where the connection leads. */
  ask(connection: Connection, address: Address, asked: StatusContext): Promise<ServerStatus | undefined>;
  /** Sends a request that a proxy must pass on. */
  ping(connection: Connection, signal: AbortSignal): Promise<unknown>;
}

/** The server that responds on one port of a node. */
class Watched<Connection> {
  private readonly protocol: StatusProtocol<Connection>;
  private readonly target: Target;
  private readonly server: string;
  /** It is found once, before the faults, because that may need other nodes. */
  private route: Route | undefined;
  private kept: { readonly connection: Promise<Connection>; readonly end: AbortController } | undefined;

  constructor(protocol: StatusProtocol<Connection>, target: Target, server: string) {
    this.protocol = protocol;
    this.target = target;
    this.server = server;
  }

  async status(asked: StatusContext): Promise<ServerStatus | undefined> {
    const { protocol, target, server } = this;
    this.route ??= await scoped(asked.signal, (signal) => findRoute(protocol, target, server, { ...asked, signal }));
    if (this.route === undefined) return undefined;
    const wasConnected = this.kept !== undefined;
    try {
      return await this.poll(this.route, asked);
    } catch (error) {
      // A healthy server may have closed the connection, as Redis does when Sentinel changes its role.
      if (!wasConnected || asked.signal.aborted) throw error;
      return this.poll(this.route, asked);
    }
  }

  private async poll({ port, isProxy }: Route, asked: StatusContext): Promise<ServerStatus | undefined> {
    const { protocol } = this;
    const address = { host: this.server, port };
    const end = this.kept?.end ?? new AbortController();
    const kept = this.kept ?? { connection: protocol.open(address, end.signal), end };
    this.kept = kept;
    async function ask(connection: Connection): Promise<ServerStatus | undefined> {
      if (!isProxy) return protocol.ask(connection, address, asked);
      await protocol.ping(connection, asked.signal);
      return { role: "proxy" };
    }
    let status: ServerStatus | undefined;
    try {
      status = await untilAborted(asked.signal, kept.connection.then(ask));
      return status;
    } finally {
      if (status === undefined) {
        end.abort();
        if (this.kept === kept) this.kept = undefined;
      }
    }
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
