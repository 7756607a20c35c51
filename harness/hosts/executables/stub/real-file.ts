/** A file in the real machine's memory (a memfd), which the simulator reads and writes, and which several stubs can map. */

import { closeSync, fstatSync, ftruncateSync, readSync, writeSync } from "node:fs";
import { O_RDWR } from "../../syscalls/abi/files.ts";
import { StubError } from "./channel.ts";
import type { RealProcess } from "./real-process.ts";

const [SEEK_DATA, SEEK_HOLE] = [3, 4];
const ENXIO = 6;
const blockBytes = 512;
const piece = Buffer.allocUnsafeSlow(2 ** 18);

export class RealFile {
  /** It makes the calls that Node.js lacks. */
  private readonly zygote: RealProcess;
  private readonly fd: number;

  /** @throws StubError */
  constructor(zygote: RealProcess) {
    this.zygote = zygote;
    this.fd = zygote.createMemoryFile();
  }

  get inode(): number {
    return fstatSync(this.fd).ino;
  }

  /** Without its holes. */
  get residentBytes(): number {
    return fstatSync(this.fd).blocks * blockBytes;
  }

  /** Calls `use` with a descriptor of it in a process. @throws StubError */
  openIn(process: RealProcess, use: (fd: number) => void): void {
    const path = Buffer.from(`/proc/${globalThis.process.pid}/fd/${this.fd}\0`);
    const fd = process.mustCall("open", [process.scratch, O_RDWR], path);
    try {
      use(fd);
    } finally {
      process.call("close", [fd]);
    }
  }

  resize(size: number): void {
    ftruncateSync(this.fd, size);
  }

  read(at: number, length: number, into: Buffer): number {
    return readSync(this.fd, into, 0, length, at);
  }

  write(at: number, bytes: Buffer): void {
    for (let done = 0; done < bytes.length;) done += writeSync(this.fd, bytes, done, bytes.length - done, at + done);
  }

  /** Gives an empty file the same contents. Holes stay holes, as most of a server's shared memory has never been used. @throws StubError */
  copyTo(other: RealFile): void {
    other.resize(fstatSync(this.fd).size);
    this.openIn(this.zygote, (fd) => {
      for (let end = 0; ;) {
        let at = this.zygote.call("lseek", [fd, end, SEEK_DATA]);
        if (at === -ENXIO) return;
        if (at < 0) throw new StubError(`the real lseek has failed with the error ${-at}`);
        end = this.zygote.mustCall("lseek", [fd, at, SEEK_HOLE]);
        for (; at < end; at += piece.length)
          other.write(at, piece.subarray(0, this.read(at, Math.min(piece.length, end - at), piece)));
      }
    });
  }

  close(): void {
    closeSync(this.fd);
  }
}
