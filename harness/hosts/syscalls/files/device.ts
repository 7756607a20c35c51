/** The character devices: /dev/null and its relatives. */

import { O_ACCMODE, O_RDONLY, O_RDWR, O_WRONLY, S_IFCHR } from "../abi/files.ts";
import { fail } from "../failure.ts";
import { OpenFile, type Status } from "../open-file.ts";
import { keptFlags } from "./open-flags.ts";

export interface DeviceOptions {
  readonly path: string;
  /** Its minor number. The major number is 1. */
  readonly minor: number;
  /** What a read returns. Default: nothing. */
  readonly source?: (length: number) => Buffer;
  /** Whether a write fails with ENOSPC. Otherwise it is discarded. */
  readonly isFull?: boolean;
}

export const nullDevice: DeviceOptions = { path: "/dev/null", minor: 3 };
export const zeroDevice: DeviceOptions = { path: "/dev/zero", minor: 5, source: (length) => Buffer.alloc(length) };

export class Device extends OpenFile {
  private readonly options: DeviceOptions;
  private readonly openFlags: number;

  /** `flags`: those of open(2). */
  constructor(options: DeviceOptions, flags: number = O_RDWR) {
    super();
    this.openFlags = keptFlags(flags);
    this.options = options;
  }

  override get isPollable(): boolean {
    return false;
  }
  override get isSeekable(): boolean {
    return true;
  }
  override get path(): string {
    return this.options.path;
  }
  override get flags(): number {
    return this.openFlags;
  }
  override read(length: number): Buffer {
    if ((this.flags & O_ACCMODE) === O_WRONLY) fail("EBADF");
    return this.options.source?.(length) ?? Buffer.alloc(0);
  }
  override write(bytes: Buffer): number {
    if ((this.flags & O_ACCMODE) === O_RDONLY) fail("EBADF");
    return this.options.isFull === true ? fail("ENOSPC") : bytes.length;
  }
  override seek(): number {
    return 0;
  }
  status(): Status {
    const { minor } = this.options;
    return { mode: S_IFCHR | 0o666, inode: minor, specialDevice: (1 << 8) | minor };
  }
}
