/** One life of a node, as the standard functions see it. Unlike the methods of ctx, they may be called in its constructor. */

import type { ContextChecks } from "../node/context-checks.ts";
import type { WaitDependencies } from "../node/context-waits.ts";
import type { SimNode } from "../node/node.ts";
import type { Recorder } from "../trace/recorder.ts";

export interface AmbientDependencies extends WaitDependencies {
  readonly recorder: Recorder;
}

export class Incarnation {
  readonly context: ContextChecks;
  readonly deps: AmbientDependencies;
  readonly node: SimNode;
  /** The actions of the constructor. A constructor has no effects, so these actions become the first effects of onStart. */
  private readonly early: (() => void)[] = [];

  constructor(context: ContextChecks, deps: AmbientDependencies, node: SimNode) {
    this.context = context;
    this.deps = deps;
    this.node = node;
  }

  /** Whether the node's `inspect()` is running. That call must not change the run. */
  get isInspected(): boolean {
    return this.node.inspectingAtUs !== undefined;
  }

  checkNotInspected(call: string): void {
    if (this.isInspected) throw new Error(`${call} was used in inspect(), which may only read the node's fields and its clocks`);
  }

  /** Calls `add`, which adds to the effects of the handler, as soon as a handler is running. */
  record(add: () => void): void {
    if (this.deps.handler.constructing === this.context) this.early.push(add);
    else add();
  }

  /** onStart is about to be called. */
  start(): void {
    for (const add of this.early.splice(0)) add();
  }
}
