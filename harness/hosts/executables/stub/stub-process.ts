/** The process behind a stub. It is created at its first use, since many stubs never need a new one. */

import { type Batch, operations } from "./channel.ts";
import type { Group } from "./group.ts";

/** Its methods throw a StubError if the real machine refuses. */
export class StubProcess {
  private readonly group: Group;
  private createdId: number | undefined;

  constructor(group: Group) {
    this.group = group;
  }

  /** Its number in the group. */
  get id(): number {
    this.createdId ??= this.group.create(operations.createStub);
    return this.createdId;
  }

  /** Creates it as a fork, instead of without a program. Call it before any other use. */
  forkFrom(parent: StubProcess): void {
    if (this.createdId !== undefined) throw new Error("a stub that has a process was given another one");
    this.createdId = this.group.create(operations.forkStub, parent.id);
  }

  /** See Channel. */
  exchange({ bytes, length }: Omit<Batch, "target">, expected: number, into: Buffer): number {
    return this.group.channel.exchange({ target: this.id, bytes, length }, expected, into);
  }

  close(): void {
    if (this.createdId !== undefined) this.group.remove(this.createdId);
  }
}
