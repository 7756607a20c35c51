/** Calls an app's `operate` with a server and a connection. Simulated and real clients share this. */

import type { Route } from "../../sim/servers/machine.ts";
import { type App, type Asked, NotDone, type Operation } from "./define.ts";

/** A connection is closed by the first of these methods that it has. `destroy` comes after `close`, because it may delete a database. */
const closingMethods = ["close", "disconnect", "destroy", "end", Symbol.asyncDispose, Symbol.dispose] as const;

function methodOf(value: unknown, name: string | symbol): ((...args: unknown[]) => unknown) | undefined {
  const method = (value as Record<string | symbol, unknown> | undefined)?.[name];
  return typeof method === "function" ? (...args) => Reflect.apply(method, value, args) : undefined;
}

async function closeQuietly(value: unknown): Promise<void> {
  try {
    const name = closingMethods.find((one) => methodOf(value, one) !== undefined);
    if (name !== undefined) await methodOf(value, name)!();
  } catch {
    // Many libraries refuse to close a connection that has already failed.
  }
}

/** One call of `connect`, and its result. */
class Connection {
  value: unknown;
  isUsable = false;
  private readonly lifetime = new AbortController();

  /** @throws NotDone if `connect` fails, or returns after the connection was closed */
  async open(app: App, server: string, asked: Asked): Promise<void> {
    const { signal } = this.lifetime;
    try {
      // A connection string has been replaced by its client's function.
      this.value = await (app.connect as Exclude<App["connect"], string | undefined>).call(app, server, { ...asked, signal });
    } catch (cause) {
      throw new NotDone(`cannot connect to ${server}`, { cause });
    }
    this.isUsable = !signal.aborted;
    // Without a listener, an error on an idle connection would end the client's process.
    for (const event of ["error", "close"]) this.expireOn(event);
    if (!signal.aborted) return;
    void closeQuietly(this.value);
    throw new NotDone(`the connection to ${server} came too late`);
  }

  readonly close = (): void => {
    if (this.lifetime.signal.aborted) return;
    this.isUsable = false;
    void closeQuietly(this.value);
    this.lifetime.abort();
  };

  private expireOn(event: string): void {
    try {
      methodOf(this.value, "on")?.(event, () => {
        this.isUsable = false;
      });
    } catch {
      // Some libraries, such as KafkaJS, accept only their own event names.
    }
  }
}

/** The client of one process. It keeps one connection to each server. */
export class AppClient {
  private readonly app: App;
  private readonly connections = new Map<string, Connection>();

  constructor(app: App) {
    this.app = app;
  }

  /** Returns or throws what the app's `operate` does. `asked.signal` must abort when the operation times out. */
  operate(op: Operation, asked: Asked, route: Pick<Route, "server" | "onUse">): unknown {
    if (this.app.connect !== undefined) {
      route.onUse();
      return this.operateOnConnection(op, asked, route.server);
    }
    return this.app.operate!(op, {
      ...asked,
      connection: undefined,
      get server() {
        route.onUse();
        return route.server;
      },
    });
  }

  private async operateOnConnection(op: Operation, asked: Asked, server: string): Promise<unknown> {
    const kept = this.connections.get(server);
    const connection = kept?.isUsable ? kept : new Connection();
    if (connection !== kept) kept?.close();
    this.connections.set(server, connection);
    asked.signal.addEventListener("abort", connection.close);
    try {
      if (connection !== kept) await connection.open(this.app, server, asked);
      return await this.app.operate!(op, { ...asked, server, connection: connection.value });
    } catch (error) {
      connection.close();
      throw error;
    } finally {
      asked.signal.removeEventListener("abort", connection.close);
    }
  }
}
