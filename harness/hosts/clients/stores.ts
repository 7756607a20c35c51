/** The workloads of databases and object stores, in terms of a few requests that each of their clients provides. */

import { NotDone, type Operation } from "../common/define.ts";

/** A set of records, and values by key. A key without a value holds null. */
export interface Store {
  insert(record: number): Promise<unknown>;
  list(): Promise<readonly unknown[]>;
  get(key: string): Promise<unknown>;
  /** Null deletes the value. */
  set(key: string, value: number | null): Promise<unknown>;
  compareAndSet(key: string, from: number | null, to: number): Promise<boolean>;
  increment?(key: string, amount: number): Promise<unknown>;
}

/** In these, a read returns all values. */
export const setWorkloads: readonly string[] = ["records", "set-full"];
const counters = ["counter", "g-counter"];

/** The workloads that need no `increment`. */
export const plainWorkloads: readonly string[] = [...setWorkloads, "register", "key-value", "cells"];
export const databaseWorkloads: readonly string[] = [...plainWorkloads, ...counters, "list-append"];

/**
 * No later write hides a lost record, and inserts do not conflict. Its check needs neither isolation nor an order of concurrent writes,
 * which many compatible servers lack.
 */
export const defaultWorkload = { workload: { records: { operations: 40, within: "5s" } } };

/** `workload`: its name, on which the meaning of `read` and `add` depends. */
export async function perform(store: Store, op: Operation, workload: string): Promise<unknown> {
  if (!["read", "append", "add", "write", "cas"].includes(op.f))
    throw new NotDone(`the built-in client does not perform ${op.f}; write an app file with its own \`operate\``);
  const value = op["value"] as number;
  if (setWorkloads.includes(workload)) {
    if (op.f === "read") return store.list();
    await store.insert(value);
  } else if (counters.includes(workload)) {
    if (op.f === "read") return (await store.get("counter")) ?? 0;
    await store.increment!("counter", value);
  } else {
    const key = String(op["key"] ?? "register");
    if (op.f === "read") return store.get(key);
    if (op.f === "cas") return store.compareAndSet(key, op["from"] as number | null, op["to"] as number);
    await store.set(key, value);
  }
  return undefined;
}
