/**
 * Finds the writes with which a handler acts on what it had read before an `await`.
 *
 * ## The problem
 *
 * A trace shows that two handlers have changed one field, but not what each had read. `this.count++` after a wait is correct,
 * however often the count has changed meanwhile. `this.cell = newer` is not correct if the handler has compared the two values
 * only before its wait.
 *
 * ## Terms
 *
 * - A *place* is a property, an entry of a Map, or a record on disk. Properties and entries are watched if they can be reached
 *   from the node's object or from what its `inspect()` returns. Private fields, the variables of a closure and the items of
 *   arrays cannot be watched.
 * - A write is *stale* if its task has read the place, another task has written it since, and the first task has not read it
 *   again.
 * - To *correct* a stale write is to repeat the run, and to let the task read from the start the value that it is going to
 *   overwrite. If the violation stays the same, it does not depend on that race.
 *
 * To watch a property is to replace it with an accessor, which a program can notice. So that is done only in runs that explain a
 * failure, and their digests are compared.
 */

import { types } from "node:util";
import { userSite } from "../contract/sites.ts";

export interface StaleWrite {
  /** The record of the event in which the stale write happens. */
  readonly n: number;
  /** The record of the event whose write is overwritten. */
  readonly changedIn: number;
  /** "cell", "data.x", or the name of a record. */
  readonly place: string;
  /** The line of the write in the source. */
  readonly site?: string;
}

/** The value that a task is to read at a place, until the task writes that place. */
export interface Correction {
  readonly task: number;
  readonly place: string;
  readonly value: unknown;
}

/** The handler that is running, if it has a context. */
interface Running {
  readonly context: unknown;
  readonly record: number;
  readonly task: { readonly record: number } | undefined;
}

interface Place {
  readonly name: string;
  writes: number;
  /** The record of the event with the last write. */
  changedIn: number;
  /** By the first record of each task that has read the place: `writes` at the task's last access. */
  readonly seen: Map<number, number>;
}

/** How far below a node's object places are watched, and how many values are looked at after one handler. */
const max = { depth: 4, values: 2_000 } as const;

export class StaleWrites {
  /** In the order of the run. A write has no correction if the overwritten value cannot be copied. */
  readonly all: { readonly write: StaleWrite; readonly correction: Correction | undefined }[] = [];
  private correction: Correction | undefined;
  private readonly places = new WeakMap<object, Map<unknown, Place>>();
  private readonly restorers: (() => void)[] = [];
  private running: Running | undefined;

  /** `correction` comes from an earlier run of the same plan. */
  constructor(correction?: Correction) {
    this.correction = correction;
  }

  follow(running: Running): void {
    this.running = running;
  }

  /** Watches the places that can be reached from `root`, other than through `context`. */
  watch(root: unknown, context: unknown): void {
    let left: number = max.values;
    const visit = (value: unknown, path: string, depth: number): void => {
      if (left-- <= 0 || depth > max.depth || value === context || !canWatch(value)) return;
      if (value instanceof Map && !this.places.has(value)) this.watchMap(value, path);
      const children =
        value instanceof Map ? [...value] : Object.keys(value).map((key) => [key, this.watchProperty(value, key, path)]);
      for (const [key, child] of children) visit(child, pathTo(path, key), depth + 1);
    };
    visit(root, "", 0);
  }

  /** Puts the plain properties back, because an object of a module outlives the run. */
  release(): void {
    this.running = undefined;
    for (const restore of this.restorers.splice(0)) restore();
  }

  /** Returns what the task reads, which is `value` unless the read is corrected. `path` is the name of `owner`. */
  read(owner: object, key: unknown, value: unknown, path = ""): unknown {
    const { task, correction } = this;
    if (task === undefined) return value;
    const place = this.placeOf(owner, key, path);
    place.seen.set(task, place.writes);
    return correction?.task === task && correction.place === place.name ? correction.value : value;
  }

  /** `old` is the value that is overwritten. */
  write(owner: object, key: unknown, old: unknown, path = ""): void {
    const { task, correction } = this;
    if (task === undefined) return;
    const place = this.placeOf(owner, key, path);
    if (correction?.task === task && correction.place === place.name) this.correction = undefined;
    const seen = place.seen.get(task);
    const isStale = seen !== undefined && seen < place.writes;
    const [n, { changedIn }] = [this.running!.record, place];
    place.writes++;
    place.changedIn = n;
    if (seen !== undefined) place.seen.set(task, place.writes);
    if (!isStale) return;
    const site = userSite();
    const write = { n, changedIn, place: place.name, ...(site !== undefined && { site }) };
    this.all.push({ write, correction: this.correctionOf(task, place.name, old) });
  }

  /** The value is copied, since the rest of the run may change it. Copying is not an access by the task. */
  private correctionOf(task: number, place: string, value: unknown): Correction | undefined {
    const { running } = this;
    this.running = undefined;
    try {
      return { task, place, value: structuredClone(value) };
    } catch {
      return undefined;
    } finally {
      this.running = running;
    }
  }

  private get task(): number | undefined {
    const { running } = this;
    return running?.context === undefined ? undefined : (running.task ?? running).record;
  }

  private placesOf(owner: object): Map<unknown, Place> {
    return this.places.get(owner) ?? this.places.set(owner, new Map()).get(owner)!;
  }

  private placeOf(owner: object, key: unknown, path: string): Place {
    const places = this.placesOf(owner);
    return places.get(key) ?? places.set(key, { name: pathTo(path, key), writes: 0, changedIn: 0, seen: new Map() }).get(key)!;
  }

  /** Returns the property's value, unless reading it would run a getter in the user's code. */
  private watchProperty(owner: object, key: string, path: string): unknown {
    const plain = Object.getOwnPropertyDescriptor(owner, key)!;
    if (plain.get !== undefined) return this.placesOf(owner).has(key) ? plain.get() : undefined;
    let { value } = plain;
    if (!plain.writable || !plain.configurable || typeof value === "function") return value;
    this.placeOf(owner, key, path);
    const get = (): unknown => this.read(owner, key, value);
    const set = (next: unknown): void => {
      // An object is frozen when it is sent, but freezing does not stop a setter.
      if (Object.isFrozen(owner)) throw new TypeError(`Cannot assign to read only property '${key}' of object '#<Object>'`);
      this.write(owner, key, value);
      value = next;
    };
    Object.defineProperty(owner, key, { get, set });
    this.restorers.push(() => {
      if (Object.getOwnPropertyDescriptor(owner, key)?.get === get) Reflect.defineProperty(owner, key, { ...plain, value });
    });
    return value;
  }

  private watchMap(map: Map<unknown, unknown>, path: string): void {
    this.placesOf(map);
    const { get, has, set } = map;
    const read = (key: unknown): unknown => this.read(map, key, get.call(map, key), path);
    const methods = {
      get: read,
      has: (key: unknown) => read(key) !== undefined || (has.call(map, key) && get.call(map, key) === undefined),
      set: (key: unknown, value: unknown) => {
        this.write(map, key, get.call(map, key), path);
        return set.call(map, key, value);
      },
    };
    for (const [name, value] of Object.entries(methods)) {
      Object.defineProperty(map, name, { value, configurable: true });
      this.restorers.push(() => Reflect.deleteProperty(map, name));
    }
  }
}

function canWatch(value: unknown): value is object {
  if (typeof value !== "object" || value === null || types.isProxy(value) || !Object.isExtensible(value)) return false;
  return value instanceof Map || Object.prototype.toString.call(value) === "[object Object]";
}

function pathTo(path: string, key: unknown): string {
  const name = typeof key === "object" ? "..." : String(key);
  return path === "" ? name : `${path}.${name}`;
}
