/** FileSystemSyncAccessHandle. Each write reaches the operating system at once, so only a power cut can lose it, and only before `flush`. */

import type { Content } from "../../../sim/model/contents.ts";
import { bytesOf, contentOf, type FileSession, toOffset } from "./session.ts";
import type { FileData, LockMode, Path } from "./tree.ts";

const lockModes: Readonly<Record<string, LockMode>> = {
  readwrite: "exclusive",
  "read-only": "read-only",
  "readwrite-unsafe": "readwrite-unsafe",
};

interface Position {
  readonly at?: unknown;
}

function viewOf(buffer: unknown): Uint8Array {
  const bytes = bytesOf(buffer);
  if (bytes === undefined) throw new TypeError("parameter 1 is not of type 'ArrayBuffer' or 'ArrayBufferView'.");
  return bytes;
}

export class FileSystemSyncAccessHandle {
  readonly #session: FileSession;
  readonly #path: Path;
  readonly #file: FileData;
  readonly #mode: string;
  /** Undefined once it is closed. */
  #release: (() => void) | undefined;
  #cursor = 0;
  #isFlushed = true;
  /** The writes that no fact has mentioned yet. They have contents only in a run with a trace. */
  #unstated: { readonly line: string | undefined; readonly contents: Content[] } | undefined;

  /** @throws NotFoundError, NoModificationAllowedError or TypeError */
  constructor(session: FileSession, path: Path, mode: string) {
    if (!Object.hasOwn(lockModes, mode)) throw new TypeError(`The provided value '${mode}' is not a valid mode.`);
    this.#session = session;
    this.#path = path;
    this.#mode = mode;
    this.#file = session.tree.fileAt(path);
    this.#release = session.tree.lock(path, lockModes[mode]!, session);
  }

  get mode(): string {
    return this.#mode;
  }

  getSize(): number {
    return this.#open().size;
  }

  read(buffer: unknown, options?: Position): number {
    const [into, at] = [viewOf(buffer), toOffset(options?.at ?? this.#cursor)];
    const { bytes } = this.#open();
    const part = bytes.subarray(at, at + into.length);
    into.set(part);
    this.#cursor = Math.min(at, bytes.length) + part.length;
    return part.length;
  }

  write(buffer: unknown, options?: Position): number {
    const [bytes, at] = [viewOf(buffer), toOffset(options?.at ?? this.#cursor)];
    const { size } = this.#writable();
    if (bytes.length > 0) this.#change(at, bytes, Math.max(size, at + bytes.length));
    this.#cursor = at + bytes.length;
    return bytes.length;
  }

  truncate(newSize: unknown): void {
    const size = toOffset(newSize);
    if (size !== this.#writable().size) this.#change(size, new Uint8Array(), size);
    this.#cursor = Math.min(this.#cursor, size);
  }

  flush(): void {
    const { load } = this.#session;
    load.profile.disk.syncFile(load.url.origin, this.#writable());
    if (!this.#isFlushed) this.#state(load.sourceLine(), (name) => `flushes ${name}`);
    this.#isFlushed = true;
  }

  /** As the standard says, this does not flush. */
  close(): void {
    this.#release?.();
    this.#release = undefined;
  }

  #open(): FileData {
    if (this.#release === undefined) throw new DOMException("The access handle was already closed", "InvalidStateError");
    return this.#file;
  }

  #writable(): FileData {
    const file = this.#open();
    if (this.#mode === "read-only") throw new DOMException("The access handle is read-only", "NoModificationAllowedError");
    return file;
  }

  #change(at: number, bytes: Uint8Array, size: number): void {
    const [session, file] = [this.#session, this.#file];
    const { load } = session;
    if (size > file.size) session.checkSpace();
    session.record(this.#path, file, file.change(at, bytes, size));
    this.#isFlushed = false;
    if (this.#unstated === undefined) {
      this.#unstated = { line: load.sourceLine(), contents: [] };
      load.afterTask(() => this.#unstated && this.#state(this.#unstated.line, (name) => `writes to ${name} without a flush`));
    }
    if (load.isTraced) this.#unstated.contents.push(contentOf(bytes));
  }

  #state(line: string | undefined, text: (name: string) => string): void {
    const contents = this.#unstated?.contents ?? [];
    this.#unstated = undefined;
    this.#session.state(this.#path, line, text, () => contents);
  }
}
