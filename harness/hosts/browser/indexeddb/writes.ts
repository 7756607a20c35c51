/** The requests that change records, which an object store and a cursor both make. */

import type { Bound } from "./bindings.ts";
import { everything, fromKey, type Key, only, type Range } from "./keys.ts";
import type { Access } from "./notes.ts";
import type { Request } from "./request.ts";
import type { Store } from "./store.ts";
import type { Transaction } from "./transaction.ts";

/** An object store in a transaction. */
export interface Destination {
  readonly transaction: Transaction;
  readonly store: Store;
}

/** `value` must be a clone. */
export function requestPut(to: Destination, source: Bound, value: unknown, key: Key | undefined, mayOverwrite: boolean): Request {
  const { transaction, store } = to;
  const access: Access = { action: "put", store: store.name, range: key === undefined ? everything : only(key), value };
  return transaction.request(source, access, () => {
    const stored = store.put(value, key, mayOverwrite, transaction.undo);
    access.range = only(stored);
    return () => fromKey(stored);
  });
}

export function requestDelete({ transaction, store }: Destination, source: Bound, range: Range): Request {
  return transaction.request(source, { action: range === everything ? "clear" : "delete", store: store.name, range }, () => {
    store.delete(range, transaction.undo);
    return () => undefined;
  });
}
