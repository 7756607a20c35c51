/** A file in the real machine's memory, which the simulator reads and writes, and which all stubs of a machine can map. */

import { operations } from "../stub/channel.ts";
import type { Group } from "../stub/group.ts";
import type { Stub } from "../stub/stub.ts";

/** Every method throws a StubError if the real machine refuses. */
export class MemoryFile {
  size = 0;
  private readonly group: Group;
  private readonly id: number;

  constructor(group: Group, size: number) {
    this.group = group;
    this.id = group.create(operations.createFile);
    this.resize(size);
  }

  resize(size: number): void {
    if (size !== this.size) this.group.perform(operations.resizeFile, this.id, [size]);
    this.size = size;
  }

  /** Shorter at the end of the file. */
  read(at: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(length, this.size - at)));
    if (bytes.length > 0) this.group.perform(operations.readFile, this.id, [at, bytes.length], undefined, bytes);
    return bytes;
  }

  write(at: number, bytes: Buffer): void {
    this.group.perform(operations.writeFile, this.id, [at], bytes);
  }

  /** The arguments are those of mmap(2). */
  mapInto(stub: Stub, start: number, length: number, protection: number, flags: number, offset: number): void {
    // The file may change later, so no fork of this process can stand in for a new one.
    stub.interceptor?.detach();
    stub.settle();
    this.group.perform(operations.mapFile, this.id, [stub.process.id, start, length, protection, flags, offset]);
  }

  /** No region may map it any more. A copy of its group would otherwise share that memory with the original. */
  close(): void {
    this.group.remove(this.id);
  }
}
