/** One of a server's sixteen numbered databases: keys, their values and their times of expiry. */

import { refuseAs } from "./errors.ts";
import { emptyValue, firstIndex, isEmptied, type Type, type Typed, type Values } from "./values.ts";

/** What the server hears from its databases. */
export interface KeyObserver {
  looked(key: string): void;
  changed(db: RedisDatabase, key: string): void;
  /** A replica keeps an expired key until its primary deletes it, and hides it meanwhile. */
  hides(expiresMs: bigint): boolean;
}

export class RedisDatabase {
  readonly index: number;
  private readonly observer: KeyObserver;
  private readonly values = new Map<string, Typed>();
  readonly expiries = new Map<string, bigint>();
  /** The same expiries, the latest first. */
  private readonly queue: (readonly [ms: bigint, key: string])[] = [];
  /** A number for each key that grows with the order of creation. SCAN's cursor is one of them. */
  readonly serials = new Map<string, number>();
  private created = 0;

  constructor(index: number, observer: KeyObserver) {
    this.index = index;
    this.observer = observer;
  }

  keys(): string[] {
    return [...this.values.keys()].filter((key) => !this.isHidden(key));
  }

  get size(): number {
    return this.values.size;
  }

  find(key: string): Typed | undefined {
    this.observer.looked(key);
    return this.isHidden(key) ? undefined : this.values.get(key);
  }

  has(key: string): boolean {
    return this.find(key) !== undefined;
  }

  /** @throws CommandError WRONGTYPE */
  get<T extends Type>(type: T, key: string): Values[T] | undefined {
    const found = this.find(key);
    if (found !== undefined && found.type !== type) refuseAs("WRONGTYPE Operation against a key holding the wrong kind of value");
    return found?.value as Values[T] | undefined;
  }

  /** The value, or an empty one that is not stored before `update`. @throws CommandError WRONGTYPE */
  open<T extends Type>(type: T, key: string): Values[T] {
    return this.get(type, key) ?? emptyValue[type]();
  }

  /** Stores a changed value, and keeps the key's expiry. A collection without elements is deleted. */
  update<T extends Type>(type: T, key: string, value: Values[T]): void {
    const typed = { type, value } as Typed;
    this.observer.looked(key);
    if (isEmptied(typed)) return void this.delete(key);
    if (!this.values.has(key)) this.serials.set(key, ++this.created);
    this.values.set(key, typed);
    this.observer.changed(this, key);
  }

  /** Stores a value in the place of whatever the key held, without expiry. */
  replace<T extends Type>(type: T, key: string, value: Values[T]): void {
    this.setExpiry(key, undefined);
    this.update(type, key, value);
  }

  delete(key: string): boolean {
    this.observer.looked(key);
    if (!this.values.delete(key)) return false;
    this.setExpiry(key, undefined);
    this.serials.delete(key);
    this.observer.changed(this, key);
    return true;
  }

  clear(): void {
    for (const key of [...this.values.keys()]) this.delete(key);
  }

  setExpiry(key: string, ms: bigint | undefined): void {
    const before = this.expiries.get(key);
    if (before === undefined && ms === undefined) return;
    if (before !== undefined) this.queue.splice(this.place(before, key), 1);
    if (ms === undefined) this.expiries.delete(key);
    else {
      this.expiries.set(key, ms);
      this.queue.splice(this.place(ms, key), 0, [ms, key]);
    }
    this.observer.changed(this, key);
  }

  /** The key that expires first. */
  get nextExpiry(): readonly [ms: bigint, key: string] | undefined {
    return this.queue.at(-1);
  }

  private place(ms: bigint, key: string): number {
    return firstIndex(this.queue, ([its, other]) => its < ms || (its === ms && other <= key));
  }

  private isHidden(key: string): boolean {
    const ms = this.expiries.get(key);
    return ms !== undefined && this.observer.hides(ms);
  }
}
