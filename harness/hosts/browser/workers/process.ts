/** The process of a worker: its globals, its script and its sockets. */

import type { Connection, TcpStack } from "../../machine/network/tcp.ts";
import type { ProcessHost } from "../../machine/process.ts";
import type { Runtime } from "../../nodejs/modules/loader.ts";
import { NodeProcess } from "../../nodejs/node-process.ts";
import { serveFilesOf } from "../network/site-files.ts";
import type { WorkerEnding } from "../tab.ts";
import { tcpWith } from "../tcp.ts";
import { WorkerLoad } from "./load.ts";
import { openWorkerScope } from "./scope.ts";
import type { WorkerThread } from "./thread.ts";

/** How long a worker takes to load its script, in ms. Chromium needs a few for a small one. */
const startMs = { min: 1, max: 20 };

export class WorkerProcess extends NodeProcess {
  override readonly tcp: TcpStack;
  readonly load: WorkerLoad;
  private readonly thread: WorkerThread;
  private readonly connections = new Set<Connection>();
  /** Their numbers, by which a report knows the sender of a request. */
  private readonly numbers: number[] = [];

  /** Call it in a handler of the machine. */
  constructor(machine: ProcessHost, thread: WorkerThread) {
    const { from, options } = thread;
    const program = { file: options.url.href, start: ([runtime]: readonly unknown[]) => this.evaluate(runtime as Runtime) };
    super(machine, { program, env: () => from.app.env });
    this.thread = thread;
    const { threads } = thread.slot;
    const pass = (call: () => void): void =>
      thread.kind === "dedicated" && threads.isHolding ? threads.hold(() => this.app.act(call)) : this.app.act(call);
    this.tcp = tcpWith(machine.tcp, pass, (connection) => {
      // It does not end with the page.
      connection.isOfThread = true;
      this.connections.add(connection);
      this.numbers.push(connection.number);
    });
    this.app.nodeHost = undefined;
    // A blob has the origin of its page, and is no base for other URLs.
    this.load = new WorkerLoad(
      from.run,
      machine,
      this.app,
      options.url.protocol.startsWith("http") ? options.url : from.url,
      thread,
    );
    this.app.loop.after(startMs.min + this.load.random() * (startMs.max - startMs.min), () => this.start());
  }

  override now(): number {
    return super.now() + this.load.run.clockOffsetMs(this.id);
  }

  end(how: WorkerEnding): void {
    const { load, connections } = this;
    this.kill();
    load.release(how);
    load.slot.threads.defer(() => {
      for (const connection of connections) if (!connection.outlivesProcess) connection.close();
    });
  }

  private async evaluate(node: Runtime): Promise<void> {
    const { thread, load } = this;
    const { script, type, onEvaluated } = thread.options;
    load.state("worker-start", () => ({ text: "starts", connections: this.numbers }), { worker: thread.label });
    load.site = script.site;
    serveFilesOf(this.app, script.site, load.run.deployment);
    const scope = openWorkerScope(load, node, thread.options);
    thread.scope = scope;
    const run = await script.load(load);
    let failure: { readonly error: unknown } | undefined;
    // The microtasks of the script run first, so a bundle that has thrown is known by then.
    load.afterTask(() =>
      this.app.act(() => {
        onEvaluated?.(failure);
        thread.open();
      }),
    );
    try {
      await run(scope, type);
    } catch (error) {
      failure = { error };
      throw error;
    }
  }
}
