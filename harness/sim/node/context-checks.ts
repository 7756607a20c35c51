/** What every method of ctx checks: that its handler is running, and that its arguments are plain data. */

import type { NodeId, ViolationData } from "../../protocol.ts";
import { leaveHandler } from "../contract/guards.ts";
import { freezeAndHash, NotPlain } from "../contract/plain.ts";
import type { ActiveHandler } from "./active-handler.ts";
import type { SimNode } from "./node.ts";

/** The signatures in baselines are made from these words, so the words must not change. */
const outside = "outside a handler (in the constructor, in a promise or in a callback)";

export class ContextChecks {
  readonly id: NodeId;
  protected readonly handler: ActiveHandler;
  protected readonly node: SimNode;

  constructor(handler: ActiveHandler, node: SimNode) {
    this.id = node.id;
    this.handler = handler;
    this.node = node;
  }

  /** @throws ContractError when ctx is used outside its own handler, or the handler records too many effects */
  check(method: string): void {
    const { handler, node } = this;
    if (handler.context !== this) {
      if (node.inspectingAtUs !== undefined)
        throw new Error(`ctx.${method} was used in inspect(), which may only read the node's fields, its clocks and ctx.nodes()`);
      const why =
        node.context !== this
          ? "by an incarnation that has crashed"
          : handler.context === undefined
            ? outside
            : `inside a handler of ${handler.context.id}`;
      leaveHandler();
      const where =
        why === outside ? "outside a handler (in the constructor, or in a callback from outside the simulation)" : why;
      throw handler.breakContract(
        `${this.id} used ctx.${method} ${where}; ctx may only be used in the handlers of its node, and in the promises that they create`,
        "async",
        { node: this.id, method, why },
      );
    }
    if (handler.effects.count >= handler.maxEffects) {
      if (node.code?.mayBeBusy === true)
        throw handler.reachLimit(
          `${this.id} printed, sent or wrote more than ${handler.maxEffects} times without waiting, which is the limit for a simulated process; look for a loop without an exit, or do less at once`,
        );
      throw handler.breakContract(
        `${this.id} recorded more than ${handler.maxEffects} effects in one handler (${handler.label()}); it is probably in an infinite loop`,
        "too-many-effects",
        { node: this.id, most: handler.maxEffects, handler: handler.label() },
      );
    }
  }

  /**
   * Freezes and hashes what a handler passes to `call`. With `allowsBytes`, the caller must keep a copy: see `withOwnBytes`.
   * @throws ContractError that names the place which is not plain data
   */
  plain(value: unknown, call: string, what: string, allowsBytes = false): number {
    try {
      return freezeAndHash(value, allowsBytes);
    } catch (error) {
      if (!(error instanceof NotPlain)) throw error;
      return this.refuse(
        `passed ${error.message} to ${call}, at ${what}${error.path}; expected plain data (null, booleans, finite numbers, strings, bigints, arrays, plain objects)`,
        "not-plain-data",
        { value: error.message, call, place: `${what}${error.path}` },
      );
    }
  }

  /** Ends the run with a sentence about this node and its handler. */
  refuse(what: string, code: string, data: ViolationData): never {
    const handler = this.handler.taskLabel();
    throw this.handler.breakContract(`${this.id} ${what}, in ${handler}`, code, { ...data, node: this.id, handler });
  }
}
