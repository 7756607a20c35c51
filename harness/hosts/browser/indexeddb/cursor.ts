/** IDBCursor and IDBCursorWithValue. */

import { clone } from "../clone.ts";
import { Bound } from "./bindings.ts";
import { compareTo, type Direction, type Entry, type Place } from "./entries.ts";
import { failure, maxCount, toInteger } from "./idl.ts";
import { valueAt } from "./key-paths.ts";
import { asKey, compare, fromKey, only, type Range, toKey } from "./keys.ts";
import { Request } from "./request.ts";
import type { Collection } from "./store.ts";
import type { Step } from "./transaction.ts";
import { type Destination, requestDelete, requestPut } from "./writes.ts";

/** An object store or an index in a transaction. */
export interface CursorSource extends Bound, Destination {
  readonly collection: Collection;
  checkExists(): void;
}

export class Cursor extends Bound {
  readonly source: CursorSource;
  readonly direction: Direction;
  readonly request: Request;
  key: unknown;
  primaryKey: unknown;
  value: unknown;
  private readonly range: Range;
  private current: Entry | undefined;
  /** False while it moves, and past its end. */
  private hasValue = false;

  constructor(source: CursorSource, range: Range, direction: Direction, kind: "IDBCursor" | "IDBCursorWithValue") {
    const { session } = source.transaction;
    super(session.classes, kind);
    this.source = source;
    this.range = range;
    this.direction = direction;
    this.request = new Request(session, source, source.transaction);
    this.move(1);
  }

  advance(count: unknown): void {
    const steps = toInteger(count, maxCount);
    if (steps === 0) throw new TypeError("A count argument with value 0 (zero) was supplied, must be greater than 0.");
    this.checkUsable();
    this.checkHasValue();
    this.move(steps);
  }

  continue(key?: unknown): void {
    this.checkUsable();
    this.checkHasValue();
    this.move(1, key === undefined ? undefined : this.checkedAhead({ key: toKey(key) }));
  }

  continuePrimaryKey(key: unknown, primaryKey: unknown): void {
    this.checkUsable();
    if (this.source.kind !== "IDBIndex") throw failure("InvalidAccessError", "The cursor's source is not an index.");
    if (this.direction.endsWith("unique")) throw failure("InvalidAccessError", "The cursor's direction is not 'next' or 'prev'.");
    this.checkHasValue();
    this.move(1, this.checkedAhead({ key: toKey(key), primaryKey: toKey(primaryKey) }));
  }

  update(value: unknown): Request {
    const { primaryKey } = this.recordToChange();
    const { transaction, store } = this.source;
    const copy = transaction.cloneInactive(value);
    const key = store.keyPath === null ? primaryKey : asKey(valueAt(copy, store.keyPath));
    if (key === undefined || compare(key, primaryKey) !== 0)
      throw failure("DataError", "The key in the value differs from the cursor's primary key.");
    return requestPut(this.source, this, copy, primaryKey, true);
  }

  delete(): Request {
    return requestDelete(this.source, this, only(this.recordToChange().primaryKey));
  }

  private checkUsable(): void {
    this.source.transaction.checkActive();
    this.source.checkExists();
  }

  private checkHasValue(): void {
    if (!this.hasValue) throw failure("InvalidStateError", "The cursor is being iterated or has iterated past its end.");
  }

  private checkedAhead(target: Place): Place {
    const sign = this.direction.startsWith("next") ? 1 : -1;
    if (sign * compareTo(this.current!, target) >= 0)
      throw failure("DataError", `The parameter is ${sign > 0 ? "less" : "greater"} than or equal to this cursor's position.`);
    return target;
  }

  private recordToChange(): Entry {
    this.source.transaction.checkWritable();
    this.source.checkExists();
    this.checkHasValue();
    if (this.kind === "IDBCursor") throw failure("InvalidStateError", "The cursor is a key cursor.");
    return this.current!;
  }

  private move(steps: number, target?: Place): void {
    const { transaction, collection } = this.source;
    const step: Step = () => {
      const after = (entry: Entry | undefined): Entry | undefined =>
        collection.entries.next(this.range, this.direction, entry, target);
      let entry = after(this.current);
      for (let taken = 1; taken < steps && entry !== undefined; taken++) entry = after(entry);
      return () => this.arrive(entry);
    };
    transaction.enqueue(this.request, step, steps === 1 && target === undefined);
    this.hasValue = false;
    this.request.reset();
  }

  private arrive(entry: Entry | undefined): Cursor | null {
    this.current = entry;
    this.hasValue = entry !== undefined;
    this.key = fromKey(entry?.key);
    this.primaryKey = fromKey(entry?.primaryKey);
    if (this.kind === "IDBCursorWithValue") this.value = clone(entry?.value);
    return entry === undefined ? null : this;
  }
}
