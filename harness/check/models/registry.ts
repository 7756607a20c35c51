/** The models by name: what `check --model` knows. */

import type { Model } from "../model.ts";
import { type CasRegisterInput, casRegister, register, type Scalar } from "../models.ts";
import { fifoQueue, priorityQueue, stack, unorderedQueue } from "./containers.ts";
import { counter, fetchAdd, uniqueIds } from "./counters.ts";
import { consensus, writeOnce } from "./decisions.ts";
import { lock, mutex } from "./locks.ts";
import { log } from "./log.ts";
import { kv } from "./maps.ts";
import { growOnlySet, set } from "./sets.ts";
import { byKey, type Keyed } from "./shared.ts";
import { listAppend, multiRegister } from "./transactions.ts";

/** A history may be about several registers, by key. */
function partitionByKey(model: Model<Scalar, CasRegisterInput>): Model<Scalar, CasRegisterInput & Keyed> {
  return { ...model, partition: byKey };
}

const all = [
  partitionByKey(register as Model<Scalar, CasRegisterInput>),
  partitionByKey(casRegister),
  kv,
  multiRegister,
  listAppend,
  fifoQueue,
  unorderedQueue,
  stack,
  priorityQueue,
  set,
  growOnlySet,
  counter,
  fetchAdd,
  writeOnce,
  uniqueIds,
  mutex,
  lock,
  log,
  consensus,
];

/** All named models, by name. */
export const models: Readonly<Record<string, Model>> = Object.fromEntries(all.map((model) => [model.name, model as Model]));

/** Other names that people know the models by. */
const aliases: Readonly<Record<string, string>> = {
  "key-value": "cas-register",
  "lin-kv": "cas-register",
  "multi-key-register": "cas-register",
  "rw-register": "multi-register",
  "txn-rw-register": "multi-register",
  append: "list-append",
  "txn-list-append": "list-append",
  queue: "fifo-queue",
  fifo: "fifo-queue",
  bag: "unordered-queue",
  "grow-only-set": "g-set",
  "set-full": "set",
  "pn-counter": "counter",
  "g-counter": "counter",
};

/** The name under which `models` has what a user names; undefined when there is no such model. */
export function modelName(name: string): string | undefined {
  return Object.hasOwn(models, name) ? name : Object.hasOwn(aliases, name) ? aliases[name] : undefined;
}
