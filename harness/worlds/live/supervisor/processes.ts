/** Tells whether the processes of an app and its clients have anything to do. */

import type { Child } from "./child.ts";
import { familyOf, isRunnable } from "./family.ts";

/** Finding the descendants of a process costs more than looking at them, so they are remembered for this long. */
const maxAgeMs = 50;

export class Processes {
  private readonly programs: () => readonly Child[];
  private readonly clients: () => readonly Child[];
  private family = { pids: [] as number[], foundAtMs: Number.NEGATIVE_INFINITY };

  constructor(programs: () => readonly Child[], clients: () => readonly Child[]) {
    this.programs = programs;
    this.clients = clients;
  }

  isRunnable(): boolean {
    const pidsOf = (children: readonly Child[]): number[] => children.flatMap(({ pid }) => pid ?? []);
    if (performance.now() - this.family.foundAtMs > maxAgeMs)
      this.family = { pids: pidsOf(this.programs()).flatMap(familyOf), foundAtMs: performance.now() };
    // A client does all its work in its main thread.
    return this.family.pids.some((pid) => isRunnable(pid)) || pidsOf(this.clients()).some((pid) => isRunnable(pid, [pid]));
  }
}
