/**
 * A connection that is opened before the faults and kept, as in a pool that reconnects only when a connection is closed. The workload's
 * clients reconnect after every error, so they never notice that an open connection is refused for good.
 */

import type { NodeId } from "../../../protocol.ts";
import { explain } from "../../common/client-errors.ts";
import type { App, Asked, Operation } from "../../common/define.ts";
import { sleep, withTimeout } from "../timers.ts";
import type { ClientProcess } from "./machine.ts";

/** The pauses between the writes on it, in ms. A driver that follows the cluster by itself gets this long to do so. */
const pausesMs = [0, 1_000, 4_000, 15_000];

export interface KeptConnectionOptions {
  readonly server: NodeId;
  readonly asked: Omit<Asked, "signal">;
  readonly timeoutMs: number;
  /** A number that grows whenever the client receives data. */
  countReceived(): number;
}

export class KeptConnection {
  readonly server: NodeId;
  private readonly client: ClientProcess;
  private readonly options: KeptConnectionOptions;
  private connection: { readonly value: unknown } | undefined;

  constructor(client: ClientProcess, options: KeptConnectionOptions) {
    this.server = options.server;
    this.client = client;
    this.options = options;
  }

  async open(): Promise<void> {
    this.connection = await this.connect().catch(() => undefined);
  }

  /** The error with which servers refuse every write on it, although they accept one on a new connection. Undefined if they do not. */
  async findRefusal(nextWrite: () => Operation): Promise<string | undefined> {
    const { connection, options } = this;
    if (connection === undefined) return undefined;
    let refusal: string | undefined;
    for (const ms of pausesMs) {
      await sleep(this.client.proc, ms);
      const received = options.countReceived();
      const error = await this.write(connection.value, nextWrite());
      // Without a response, the connection is closed or broken, and an application would replace it.
      if (error === undefined || options.countReceived() === received || error !== (refusal ?? error)) return undefined;
      refusal = error;
    }
    const fresh = await this.connect().catch(() => undefined);
    return fresh !== undefined && (await this.write(fresh.value, nextWrite())) === undefined ? refusal : undefined;
  }

  private connect(): Promise<{ readonly value: unknown }> {
    const { proc, app } = this.client;
    const { server, asked, timeoutMs } = this.options;
    const connect = app.connect as Exclude<App["connect"], string | undefined>;
    return withTimeout(proc, timeoutMs, async (signal) => {
      const value = await connect(server, { ...asked, signal });
      try {
        // Without a listener, an error on an idle connection would end the process.
        Object(value).on?.("error", () => {});
      } catch {
        // Some libraries accept only their own event names.
      }
      return { value };
    });
  }

  /** Returns its error. */
  private write(connection: unknown, op: Operation): Promise<string | undefined> {
    const { proc, app } = this.client;
    const { server, asked, timeoutMs } = this.options;
    const done = withTimeout(proc, timeoutMs, (signal) => app.operate!(op, { ...asked, signal, server, connection }));
    return done.then(() => undefined, explain);
  }
}
