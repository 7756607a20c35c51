/**
 * The reads and writes of many transactions, in columns. The lists that are read from one key are nearly always beginnings of one
 * list, so only that list is kept, and of a read its length.
 */

import { fingerprint } from "../search/fingerprint.ts";
import { Ints } from "./ints.ts";

/** What transactions work on: lists that they append to, or registers that they overwrite. */
export type TransactionModel = "list-append" | "rw-register";

/** ["r", key, what was read], ["append", key, value] or ["w", key, value]. "r" and "w" may also be spelt "read" and "write". */
export type TransactionStep = readonly [f: string, key: unknown, value?: unknown];

const READ = 0;
export const WRITE = 1;
/** A read whose response nobody knows. */
export const ASKED = 2;

const none: readonly unknown[] = [];

export class Steps {
  readonly model: TransactionModel;
  /** The steps of row r are those from `start[r]` up to `start[r + 1]`. */
  readonly start = new Ints();
  readonly kind = new Ints();
  /** An index into `keys`. */
  readonly key = new Ints();
  /** What was written or read. For a list that was read: its length if it is a beginning of the key's list, else the list. */
  readonly value: unknown[] = [];
  readonly keys: unknown[] = [];
  /** By key: the first list that was read, as far as later reads have continued it. */
  readonly lists: unknown[][] = [];
  readonly #keyNumbers = new Map<unknown, number>();
  readonly #objects = new Map<string | undefined, unknown>();
  readonly #write: string;
  readonly #shortWrite: string;

  constructor(model: TransactionModel) {
    this.model = model;
    this.#write = model === "list-append" ? "append" : "write";
    this.#shortWrite = this.#write[0]!;
    this.start.push(0);
  }

  /**
   * Adds the steps of one transaction and returns their row. Returns -1 if they are no steps; nothing can be added after that.
   * @param hasOutput false if what the reads hold says nothing
   * @param nilIsUnknown true if a read of null says nothing
   */
  add(steps: unknown, hasOutput: boolean, nilIsUnknown = false): number {
    if (!Array.isArray(steps)) return -1;
    for (const step of steps as readonly unknown[]) {
      if (!Array.isArray(step) || step.length < 2 || step.length > 3) return -1;
      const key = this.#numberOf(step[1]);
      const f: unknown = step[0];
      let value: unknown = step[2];
      let kind = WRITE;
      if (f === "r" || f === "read") {
        if (step.length === 2) value = null;
        kind = !hasOutput || value === undefined || (nilIsUnknown && value === null) ? ASKED : READ;
      } else if (f !== this.#write && f !== this.#shortWrite) return -1;
      if (kind === ASKED) value = 0;
      else value = kind === READ && this.model === "list-append" ? this.#list(key, value ?? none) : this.single(value);
      if (value === undefined) return -1;
      this.kind.push(kind);
      this.key.push(key);
      this.value.push(value);
    }
    this.start.push(this.kind.length);
    return this.start.length - 2;
  }

  /** One value, such that equal values are identical. Undefined for a list, which is no single value. */
  single(value: unknown): unknown {
    if (typeof value !== "object" || value === null) return value;
    return Array.isArray(value) ? undefined : this.#identical(value);
  }

  /** What a step wrote or read, as it was given. */
  valueAt(step: number): unknown {
    const value = this.value[step];
    const kind = this.kind.data[step];
    if (kind === ASKED) return undefined;
    const isLength = kind === READ && this.model === "list-append" && typeof value === "number";
    return isLength ? this.lists[this.key.data[step]!]!.slice(0, value) : value;
  }

  /** The steps of a row, with the long names of their kinds. */
  row(row: number): readonly TransactionStep[] {
    const from = this.start.data[row]!;
    return Array.from({ length: this.start.data[row + 1]! - from }, (_, i) => [
      this.kind.data[from + i] === WRITE ? this.#write : "read",
      this.keys[this.key.data[from + i]!],
      this.valueAt(from + i),
    ]);
  }

  #identical(value: object): unknown {
    const contents = fingerprint(value);
    if (contents === undefined) return undefined;
    if (!this.#objects.has(contents)) this.#objects.set(contents, value);
    return this.#objects.get(contents);
  }

  #numberOf(given: unknown): number {
    const key = typeof given === "object" && given !== null ? this.#identical(given) : given;
    const known = this.#keyNumbers.get(key);
    if (known !== undefined) return known;
    this.#keyNumbers.set(key, this.keys.length);
    this.lists.push([]);
    return this.keys.push(key) - 1;
  }

  #list(key: number, read: unknown): unknown {
    if (!Array.isArray(read)) return undefined;
    const list = this.lists[key]!;
    const common = Math.min(list.length, read.length);
    for (let i = 0; i < common; i++) {
      if (read[i] === list[i] || this.single(read[i]) === list[i]) continue;
      const other = read.map((element) => this.single(element));
      return other.includes(undefined) ? undefined : other;
    }
    for (let i = common; i < read.length; i++) {
      const element = this.single(read[i]);
      if (element === undefined) return undefined;
      list.push(element);
    }
    return read.length;
  }
}
