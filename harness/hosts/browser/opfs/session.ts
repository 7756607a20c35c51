/** What one page or worker does in its origin's private file system: its tasks, its writes to the profile's disk, and its facts. */

import { types } from "node:util";
import { type Content, textContent } from "../../../sim/model/contents.ts";
import type { PageLoad } from "../page-load.ts";
import { type Entry, type FileData, FileTree, type Path, shownPath } from "./tree.ts";

/** Undefined for a value that is neither a buffer nor a view. */
export function bytesOf(value: unknown): Uint8Array | undefined {
  if (types.isAnyArrayBuffer(value)) return new Uint8Array(value);
  return ArrayBuffer.isView(value) ? new Uint8Array(value.buffer, value.byteOffset, value.byteLength) : undefined;
}

/** @throws TypeError */
export function toOffset(value: unknown): number {
  const offset = Math.trunc(Number(value));
  if (Number.isSafeInteger(offset) && offset >= 0) return offset;
  throw new TypeError("Value is outside the 'unsigned long long' value range.");
}

/** Written bytes, as a story searches them. */
export function contentOf(bytes: Uint8Array): Content {
  const text = Buffer.from(bytes).toString("latin1");
  const isBinary = /[^\s -~]/.test(text);
  // The pages of a database are mostly zeros.
  return textContent(isBinary ? text.replace(/\0+/g, "\0") : text, isBinary);
}

export class FileSession {
  readonly load: PageLoad;
  readonly tree: FileTree;

  constructor(load: PageLoad) {
    this.load = load;
    this.tree = load.profile.shared(load.url.origin, FileTree, () => new FileTree());
    load.onEnd.push(() => this.tree.releaseAll(this));
  }

  get nowMs(): number {
    return Math.floor(this.load.app.host.now());
  }

  /** Does `work` in a later task, because the browser keeps the files in another process. It gets the line of this call. */
  later<T>(work: (line: string | undefined) => T): Promise<T> {
    const { load } = this;
    const line = load.sourceLine();
    return new Promise<void>((resolve) => load.post("file", resolve, load.hopMs())).then(() => work(line));
  }

  /** @throws QuotaExceededError */
  checkSpace(): void {
    if (this.load.profile.isFull) throw new DOMException("No space available for this operation", "QuotaExceededError");
  }

  /** Sets or removes the entry at a path, whose directory exists. */
  link(path: Path, entry: Entry | undefined): void {
    const [directory, name] = [this.tree.directoryAt(path.slice(0, -1)), path.at(-1)!];
    const set = (value: Entry | undefined): void =>
      void (value === undefined ? directory.delete(name) : directory.set(name, value));
    const before = directory.get(name);
    set(entry);
    this.record(path, undefined, () => set(before), this.load.nowUs);
  }

  /**
   * Keeps the means to undo a change until it is durable. `file` is undefined for a change of a directory. `beganAtUs` is given if the page has
   * no way to flush the change: an edit that is lost with it does not count as saved.
   */
  record(path: Path, file: FileData | undefined, undo: () => void, beganAtUs?: number): void {
    const { profile, url, nowUs } = this.load;
    if (file !== undefined) file.modifiedMs = this.nowMs;
    const write = { atUs: nowUs, subject: () => shownPath(path), undo, file, ...(beganAtUs !== undefined && { beganAtUs }) };
    profile.disk.addFileChange(url.origin, write);
  }

  /** States the fact `storage-commit`, for stories and aimed faults. `text` gets the name of the entry. */
  state(path: Path, line: string | undefined, text: (name: string) => string, contents: () => Content[] = () => []): void {
    this.load.state("storage-commit", () => ({
      text: text(`${shownPath(path)} in OPFS`),
      line,
      stores: ["OPFS"],
      contents: contents(),
    }));
  }
}
