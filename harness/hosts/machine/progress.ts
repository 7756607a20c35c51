/**
 * Tracks how far a process had got when it was stopped. A handler runs to its end at once, and the simulator applies its effects
 * afterwards, one by one. A pause, a slow sync or a kill may fall between two of them. The kernel must then act as if the later
 * system calls had not been made.
 */

import type { MachineContext } from "../../sim/servers/machine.ts";

/** The place of a system call: the handler that made it, and the number of effects before it. */
export interface CallPosition {
  readonly handler: number;
  readonly at: number;
}

export class Progress {
  /** True while only the kernel runs. */
  isStopped = false;
  private readonly ctx: Pick<MachineContext, "recorded">;
  private handler = 0;
  private applied = Number.POSITIVE_INFINITY;

  constructor(ctx: Pick<MachineContext, "recorded">) {
    this.ctx = ctx;
  }

  /** A handler begins in which the process runs. */
  begin(): void {
    this.handler++;
    this.isStopped = false;
    this.applied = Number.POSITIVE_INFINITY;
  }

  /** The process stands still after this many effects of its last handler. */
  stopAt(applied: number): void {
    this.isStopped = true;
    this.applied = applied;
  }

  mark(): CallPosition {
    return { handler: this.handler, at: this.ctx.recorded };
  }

  /** Whether the process has yet to reach this call. */
  isAhead({ handler, at }: CallPosition): boolean {
    return handler === this.handler && at >= this.applied;
  }
}
