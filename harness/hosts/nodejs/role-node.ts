/**
 * `runNode` in a role of an app. The process keeps its sockets and files, and gains requests that arrive locally, facts and `inspect`.
 * The handlers are called directly, so this works in any JavaScript process, also in one without Node's modules.
 */

import { formatWithOptions } from "node:util";
import { isNoResponseError } from "../../protocol/calls.ts";
import { handleCustomRequest, isCustomRequest } from "../../protocol/edits.ts";
import type { Request } from "../../protocol.ts";
import type { MachineContext } from "../../sim/servers/machine.ts";
import type { NodeContext, NodeHandlers, NodeHost } from "../common/maelstrom/node.ts";
import type { LocalNode } from "../machine/process.ts";
import type { AppProcess } from "./app-process.ts";

const onOneLine = { breakLength: Number.POSITIVE_INFINITY, compact: true, depth: 8 };

export class RoleNode implements NodeHost, LocalNode {
  /** Whether the program has called `runNode`. */
  isUsed = false;
  /** It keeps the process alive, as a server's port does. After SIGTERM, the process ends once it has nothing else to do. */
  awaitsRequests = true;
  private readonly proc: AppProcess;
  private readonly machine: MachineContext;
  /** Set once `create` and `onStart` have ended. */
  private handlers: NodeHandlers | undefined;
  private ctx: NodeContext | undefined;

  constructor(proc: AppProcess, machine: MachineContext) {
    this.proc = proc;
    this.machine = machine;
  }

  get isReady(): boolean {
    return this.handlers !== undefined && !this.proc.dead;
  }

  run(create: Parameters<NodeHost["run"]>[0]): void {
    const { proc } = this;
    this.isUsed = true;
    proc.handles.add(() => this.awaitsRequests);
    const ctx = this.createContext();
    this.ctx = ctx;
    const start = async (): Promise<void> => {
      const handlers = await create(ctx);
      if (typeof handlers !== "object" || handlers === null)
        throw new TypeError(
          `the function given to runNode returned ${handlers}; return an object with handlers such as onRequest`,
        );
      await handlers.onStart?.();
      this.handlers = handlers;
      proc.hasListened = true;
    };
    // In a turn of its own, so that the rest of the module has been evaluated, as in a program.
    proc.after(0, () => void this.handle(start));
  }

  request(given: Request): void {
    const { handlers } = this;
    const request = structuredClone(given);
    void this.handle(() => {
      if (isCustomRequest(request)) return handleCustomRequest(handlers!.customEdits, request, this.ctx!);
      if (handlers!.onRequest === undefined)
        throw new TypeError("the node has no onRequest; add one to its handlers, or check its spelling");
      return handlers!.onRequest(request);
    });
  }

  inspect(): object {
    let state = {};
    if (this.isReady)
      this.proc.look(() => {
        state = { ...this.handlers!.inspect?.() };
      });
    return state;
  }

  get decoder(): LocalNode["decoder"] {
    const { handlers, proc } = this;
    return handlers?.decodeMessage && ((...args) => proc.look(() => handlers.decodeMessage!(...args)));
  }

  /** Any other error is an unhandled rejection of the program. */
  private async handle(work: () => unknown): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (isNoResponseError(error)) this.ctx!.log(`a handler has ended with ${error}`);
      else this.proc.threw(error, true);
    }
  }

  private createContext(): NodeContext {
    const { proc, machine } = this;
    const nodes = [...machine.nodes()];
    const respond = (request: Request, send: (own: Request) => void): void => {
      if (typeof request?.client !== "string") throw new TypeError("expected the whole object that onRequest received");
      if (!proc.dead) send(request);
    };
    const refuse = (method: string) => (): never => {
      throw new TypeError(`ctx.${method} is for a program; a role of an app reaches other nodes through its own sockets`);
    };
    return {
      id: machine.id,
      peers: machine.peers,
      spares: machine.spares,
      nodes: () => [...nodes],
      send: refuse("send"),
      broadcast: refuse("broadcast"),
      rpc: refuse("rpc"),
      sleep: (ms) => new Promise((resolve) => proc.after(ms, resolve)),
      reply: (request, result) => respond(request, (own) => machine.reply(own, toPlain(result))),
      fail: (request, reason) => respond(request, (own) => machine.fail(own, String(reason))),
      redirect: (request, to) => respond(request, (own) => machine.redirect(own, to)),
      fact: (name, data = {}) => void (proc.dead || machine.fact(String(name), toPlain(data) as object)),
      log: (...values) => proc.print(formatWithOptions(onOneLine, ...values)),
    };
  }
}

/** A copy as JSON would carry it, in which a Set or bytes are a list, a Map is an object, and a bigint is its digits. */
function toPlain(value: unknown): unknown {
  const text = JSON.stringify(value, (_key, one: unknown) => {
    if (one instanceof Set || one instanceof Uint8Array) return [...one];
    if (one instanceof Map) return Object.fromEntries(one);
    return typeof one === "bigint" ? String(one) : one;
  });
  return text === undefined ? null : JSON.parse(text);
}
