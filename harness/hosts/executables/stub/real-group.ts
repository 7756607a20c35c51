/** The real processes and files behind a `Group`. */

import { wordIn } from "../../syscalls/abi/structures.ts";
import { type Batch, type Channel, operations, responses } from "./channel.ts";
import { commandBytes } from "./protocol.ts";
import { RealFile } from "./real-file.ts";
import type { RealProcess } from "./real-process.ts";
import { remap } from "./remap.ts";
import { createProcess, zygoteOf } from "./zygote.ts";

function find<T>(all: ReadonlyMap<number, T>, id: number): T {
  const one = all.get(id);
  if (one === undefined) throw new Error("a command was sent to a stub or a file that is closed");
  return one;
}

/** Argument `index` of an operation. */
export function argumentOf({ bytes }: Batch, index: number): number {
  return wordIn(bytes, 8 + 8 * index);
}

export class RealGroup implements Channel {
  /** The executable of stubs. */
  private readonly executable: string;
  private readonly processes = new Map<number, RealProcess>();
  private readonly files = new Map<number, RealFile>();

  constructor(executable: string) {
    this.executable = executable;
  }

  /** How many of the simulator's descriptors it occupies. */
  get descriptors(): number {
    return 2 * this.processes.size + this.files.size;
  }

  /** The real memory of all its processes and files. */
  get residentBytes(): number {
    return [...this.processes.values(), ...this.files.values()].reduce((sum, one) => sum + one.residentBytes, 0);
  }

  residentBytesOf(stub: number): number {
    return find(this.processes, stub).residentBytes;
  }

  exchange(batch: Batch, expected: number, into: Buffer): number {
    const { target } = batch;
    if (expected >= responses.context) return find(this.processes, target).exchange(batch, expected, into);
    if (expected === operations.readFile) return find(this.files, target).read(argumentOf(batch, 0), argumentOf(batch, 1), into);
    this.perform(expected, batch);
    return 0;
  }

  /** A group in the same state that shares no memory with this one. @throws StubError */
  copy(): RealGroup {
    const group = new RealGroup(this.executable);
    try {
      const copies = new Map<number, RealFile>();
      for (const [id, file] of this.files) {
        const copy = group.createFile(id);
        file.copyTo(copy);
        copies.set(file.inode, copy);
      }
      for (const [id, process] of this.processes) {
        const child = process.fork();
        group.processes.set(id, child);
        if (copies.size > 0) remap(child, copies);
      }
      return group;
    } catch (error) {
      group.close();
      throw error;
    }
  }

  close(): void {
    for (const id of [...this.processes.keys(), ...this.files.keys()]) this.remove(id);
  }

  private perform(operation: number, batch: Batch): void {
    const { processes, files } = this;
    const { target } = batch;
    const first = argumentOf(batch, 0);
    if (operation === operations.createStub) processes.set(target, createProcess(this.executable));
    else if (operation === operations.forkStub) processes.set(target, find(processes, first).fork());
    else if (operation === operations.createFile) this.createFile(target);
    else if (operation === operations.resizeFile) find(files, target).resize(first);
    else if (operation === operations.writeFile)
      find(files, target).write(first, batch.bytes.subarray(commandBytes, batch.length));
    else if (operation === operations.mapFile) this.map(batch);
    else this.remove(target);
  }

  private createFile(id: number): RealFile {
    const file = new RealFile(zygoteOf(this.executable));
    this.files.set(id, file);
    return file;
  }

  private map(batch: Batch): void {
    const [stub, start, length, protection, flags, offset] = Array.from({ length: 6 }, (_, i) => argumentOf(batch, i));
    const process = find(this.processes, stub!);
    find(this.files, batch.target).openIn(process, (fd) => {
      process.mustCall("mmap", [start!, length!, protection!, flags!, fd, offset!]);
    });
  }

  private remove(id: number): void {
    for (const all of [this.processes, this.files]) {
      all.get(id)?.close();
      all.delete(id);
    }
  }
}
