/** The sequential models of containers: queue, stack and priority queue. */

import { json } from "../../text/data.ts";
import type { Model } from "../model.ts";
import { fingerprint } from "../search/fingerprint.ts";
import { byKey, formatCall, isSameData, type Keyed, type Value } from "./shared.ts";

export type QueueInput = Keyed & ({ readonly f: "enqueue"; readonly value: Value } | { readonly f: "dequeue" });
export type StackInput = Keyed & ({ readonly f: "push"; readonly value: Value } | { readonly f: "pop" });
export type PriorityQueueInput = Keyed & ({ readonly f: "insert"; readonly value: number } | { readonly f: "delete-min" });

/** First in, first out. `dequeue` returns null when the queue is empty, and then changes nothing. */
export const fifoQueue: Model<readonly Value[], QueueInput, unknown> = {
  name: "fifo-queue",
  init: [],
  step: (items, input, output) =>
    input.f === "enqueue" ? [...items, input.value] : takeItem(items, items[0], output, () => items.slice(1)),
  partition: byKey,
  readOnly: (input, output) => input.f === "dequeue" && output === null,
  describe: describeContainerOperation,
};

/** What is in an unordered queue, when some of it may have been taken out unseen. */
export interface UnorderedState {
  readonly items: readonly Value[];
  /** How many of `items` were taken by dequeues with an unknown response. It is not decided which ones. */
  readonly taken: number;
}

/**
 * Each value comes out once, in any order. `dequeue` returns null when the queue is empty.
 *
 * If the response of a dequeue is unknown, the state only counts it, and does not choose the item that it took. Such a dequeue
 * may take effect at any later time, so it can be matched with any item that no other dequeue returns.
 */
export const unorderedQueue: Model<UnorderedState, QueueInput, unknown> = {
  name: "unordered-queue",
  init: { items: [], taken: 0 },
  step({ items, taken }, input, output) {
    if (input.f === "enqueue") return { items: [...items, input.value], taken };
    const isEmpty = items.length === taken;
    if (output === undefined) return { items, taken: isEmpty ? taken : taken + 1 };
    // All that is left has been taken by now, and cannot come out later.
    if (output === null && isEmpty) return { items: [], taken: 0 };
    const at = isEmpty ? -1 : items.findIndex((item) => isSameData(item, output));
    return at === -1 ? undefined : { items: items.toSpliced(at, 1), taken };
  },
  key: ({ items, taken }) =>
    `${taken} ${items
      .map((item) => fingerprint(item) ?? String(item))
      .sort()
      .join()}`,
  partition: byKey,
  describe: describeContainerOperation,
  describeState: ({ items, taken }) => json(items) + (taken === 0 ? "" : `, without ${taken} of them`),
};

/** Last in, first out. `pop` returns null when the stack is empty. */
export const stack: Model<readonly Value[], StackInput, unknown> = {
  name: "stack",
  init: [],
  step: (items, input, output) =>
    input.f === "push" ? [...items, input.value] : takeItem(items, items.at(-1), output, () => items.slice(0, -1)),
  partition: byKey,
  readOnly: (input, output) => input.f === "pop" && output === null,
  describe: describeContainerOperation,
};

/** The smallest number comes out first. `delete-min` returns null when there is none. */
export const priorityQueue: Model<readonly number[], PriorityQueueInput, unknown> = {
  name: "priority-queue",
  init: [],
  step: (items, input, output) =>
    input.f === "insert"
      ? [...items, input.value].sort((a, b) => a - b)
      : takeItem(items, items[0], output, () => items.slice(1)),
  partition: byKey,
  readOnly: (input, output) => input.f === "delete-min" && output === null,
  describe: describeContainerOperation,
};

/** The model for these operations. If a queue or a stack can hold null, a response of null may have removed an item, and is not read-only. */
export function allowingNullItems<State, In, Out>(
  model: Model<State, In, Out>,
  operations: readonly { readonly input: unknown }[],
): Model<State, In, Out> {
  if (![fifoQueue, stack].some(({ step }) => Object.is(step, model.step))) return model;
  const putsNull = ({ input }: { readonly input: unknown }): boolean => Object(input).value === null;
  const holdsNull = (model.init as readonly Value[]).includes(null) || operations.some(putsNull);
  return holdsNull ? { ...model, readOnly: () => false } : model;
}

function takeItem<Items extends readonly unknown[]>(
  items: Items,
  first: unknown,
  output: unknown,
  rest: () => Items,
): Items | undefined {
  if (items.length === 0) return output === undefined || output === null ? items : undefined;
  return output === undefined || isSameData(output, first) ? rest() : undefined;
}

function describeContainerOperation(input: Keyed & { readonly f: string; readonly value?: Value }, output: unknown): string {
  return input.value === undefined ? formatCall(input, [], output) : formatCall(input, [input.value], output, false);
}
