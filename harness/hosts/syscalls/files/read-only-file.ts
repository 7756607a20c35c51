/** An open file or directory that is not on the simulated disk, and that nothing can change. */

import { O_LARGEFILE, O_PATH, O_RDONLY, S_IFDIR, SEEK_CUR, SEEK_DATA, SEEK_END, SEEK_HOLE } from "../abi/files.ts";
import { fail } from "../failure.ts";
import { OpenFile, type Status, typeOf } from "../open-file.ts";

export interface Contents {
  readonly size: number;
  /** The path of a real file with these contents, which a process can map. */
  readonly realPath?: string | undefined;
  readAt(offset: number, length: number): Buffer;
}

export function contentsOf(bytes: Buffer): Contents {
  return { size: bytes.length, readAt: (offset, length) => bytes.subarray(offset, offset + length) };
}

const empty = contentsOf(Buffer.alloc(0));

export class ReadOnlyFile extends OpenFile {
  contents: Contents;
  private readonly ownPath: string;
  private readonly ownStatus: Status;
  private readonly load: () => Contents;
  private position = 0;

  /** `load` is called again when the program returns to the start, as it does to get fresh contents of a file in /proc. */
  constructor(path: string, status: Status, load: () => Contents = () => empty) {
    super();
    this.ownPath = path;
    this.ownStatus = status;
    this.load = load;
    this.contents = load();
  }

  override get isPollable(): boolean {
    return false;
  }
  override get isSeekable(): boolean {
    return true;
  }
  override get flags(): number {
    return O_RDONLY | O_LARGEFILE;
  }
  override get path(): string {
    return this.ownPath;
  }
  override get unreadBytes(): number {
    return Math.max(0, this.contents.size - this.position);
  }

  override read(length: number, offset?: number): Buffer {
    if (typeOf(this.ownStatus) === S_IFDIR) fail("EISDIR");
    const bytes = this.contents.readAt(offset ?? this.position, length);
    if (offset === undefined) this.position += bytes.length;
    return bytes;
  }

  override write(_bytes: Buffer): number {
    return fail("EBADF");
  }

  override seek(offset: number, whence: number): number {
    const { size } = this.contents;
    let position = offset;
    if (whence === SEEK_CUR) position += this.position;
    if (whence === SEEK_END) position += size;
    if ((whence === SEEK_DATA || whence === SEEK_HOLE) && (offset < 0 || offset >= size)) fail("ENXIO");
    if (whence === SEEK_HOLE) position = size;
    if (position < 0) fail("EINVAL");
    if (position === 0 && this.position > 0) this.contents = this.load();
    this.position = position;
    return position;
  }

  status(): Status {
    return this.ownStatus;
  }
}

/** What O_PATH opens on a volume that nothing can change. */
export class PathFile extends ReadOnlyFile {
  override get flags(): number {
    return O_PATH;
  }
}
