/** Maps each model to its closed form, the algorithm that decides linearizability for it without a search. */

import type { Model } from "../model.ts";
import { fifoQueue, priorityQueue, stack, unorderedQueue } from "../models/containers.ts";
import { counter, fetchAdd, uniqueIds } from "../models/counters.ts";
import { consensus, writeOnce } from "../models/decisions.ts";
import { lock, mutex } from "../models/locks.ts";
import { log } from "../models/log.ts";
import { kv } from "../models/maps.ts";
import { set } from "../models/sets.ts";
import { listAppend } from "../models/transactions.ts";
import { casRegister } from "../models.ts";
import { counterForm, fetchAddForm, uniqueIdsForm } from "./counters.ts";
import { consensusForm, writeOnceForm } from "./decisions.ts";
import type { Form } from "./form.ts";
import { lockForm, mutexForm } from "./locks.ts";
import { logForm } from "./log.ts";
import { priorityQueueForm } from "./priority-queue.ts";
import { queueForm } from "./queue.ts";
import { setForm } from "./set.ts";
import { stackForm } from "./stack.ts";
import { transactionForm } from "./transactions.ts";
import { unorderedQueueForm } from "./unordered-queue.ts";
import { zones } from "./zones.ts";

const registryEntry = (model: { readonly step: unknown; readonly init: unknown }, form: Form, anyInit = false) =>
  [model.step, { form, init: anyInit ? undefined : model.init }] as const;

/**
 * By step, which is what a form stands for: a model with another name or other hints is decided alike, one with another step is
 * not. With another initial state only where the form knows what to make of it (`init` undefined).
 */
const forms = new Map<unknown, { readonly form: Form; readonly init: unknown }>([
  registryEntry(casRegister, zones, true),
  registryEntry(kv, zones, true),
  registryEntry(fifoQueue, queueForm),
  registryEntry(unorderedQueue, unorderedQueueForm),
  registryEntry(stack, stackForm),
  registryEntry(priorityQueue, priorityQueueForm),
  registryEntry(set, setForm),
  registryEntry(counter, counterForm, true),
  registryEntry(fetchAdd, fetchAddForm, true),
  registryEntry(uniqueIds, uniqueIdsForm),
  registryEntry(mutex, mutexForm),
  registryEntry(lock, lockForm),
  registryEntry(log, logForm),
  registryEntry(consensus, consensusForm),
  registryEntry(writeOnce, writeOnceForm),
  registryEntry(listAppend, transactionForm),
]);

/** The closed form for a model, if there is one. */
export function formOf(model: Model): Form | undefined {
  const known = forms.get(model.step);
  if (known === undefined || (known.init !== undefined && known.init !== model.init && !isEmpty(model.init))) return undefined;
  return known.form;
}

function isEmpty(state: unknown): boolean {
  if (state instanceof Set) return state.size === 0;
  return typeof state === "object" && state !== null && Object.keys(state).length === 0;
}
