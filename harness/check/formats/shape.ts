/** Converts the values of a recorded history to the inputs and outputs that each built-in model expects. */

/** The output of an operation that was refused although the model has no reason to: it did not happen, and shows nothing. */
export const DID_NOT_HAPPEN = Symbol("did not happen");

/** How one kind of operation is written down, and what a model makes of it. */
export interface OperationShape {
  /** Ends the sentence "expected the value of a cas to be ...". */
  readonly takes: string;
  /** Converts the value of an invocation to the model's input; undefined if it is invalid. */
  input(value: unknown, key: string | undefined, process: number): unknown;
  /** Ends the sentence "expected the result of a read to be ...". */
  readonly responses: string;
  /** Converts the value of an ok to the model's output, or to DID_NOT_HAPPEN; undefined if it is invalid. */
  output(value: unknown, input: unknown): unknown;
  /** The input once it gets a response, when the response says more about it than the invocation did. */
  amended?(input: unknown, value: unknown): unknown;
  /** True when its value is the pair [from, to]. */
  readonly takesPair?: boolean;
  /** True when the operation has no meaning without a key. All others without one are about the same object. */
  readonly needsKey?: boolean;
  /** True when the value of an ok repeats that of the invocation, so that an invocation without one takes it from there. */
  readonly isEchoed?: boolean;
  /** Whether the model accepts this output in every state. Default: it does not. */
  saysNothing?(output: unknown): boolean;
  /** The output without the reads in it that returned nil, where nil says nothing. */
  withoutNil?(output: unknown): { readonly output: unknown; readonly count: number };
  /** True when a response of false says that nothing was there, unless false was put in. */
  readonly falseIsEmpty?: boolean;
  /** True when the response may be yes or no, so that words for these are read as true and false. */
  readonly mayBeNo?: boolean;
  /** Whether a history's responses, which are all 0 or 1, mean no and yes. */
  digitsMeanNo?(responses: readonly number[]): boolean;
}

/** The operations of one model, by their name in the file. */
export type Shape = ReadonlyMap<string, OperationShape>;

type Scalar = null | boolean | number | string;

const ONE = "one value (a number, a string, a boolean, an object or null)";

function isScalar(value: unknown): value is Scalar {
  if (typeof value === "number") return !Number.isInteger(value) || Number.isSafeInteger(value);
  return value === null || typeof value === "string" || typeof value === "boolean";
}

/** True for what an object can hold as one value: no list, which may stand for several. */
const isSingleValue = (value: unknown): boolean => isScalar(value) || (typeof value === "object" && !Array.isArray(value));
const readSingle = (value: unknown): unknown => (isSingleValue(value) ? value : undefined);
const readNumber = (value: unknown): unknown => (typeof value === "number" && isScalar(value) ? value : undefined);
const readBoolean = (value: unknown): unknown => (typeof value === "boolean" ? value : undefined);

function readList(value: unknown): unknown {
  return Array.isArray(value) && value.every(isSingleValue) ? value : undefined;
}

function isNatural(value: unknown): value is number {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
}

/** The response true or false, or null when it says nothing. */
function yesOrNo(value: unknown, input: unknown): boolean | null {
  if (typeof value !== "boolean") return null;
  const asked = (input as { readonly value?: unknown }).value;
  // A response about a boolean may only repeat it.
  return typeof asked === "boolean" && (value || !asked) ? null : value;
}

/** For operations that are never refused: one that returns no did not happen. */
const readUnrefusable = (value: unknown, input: unknown): unknown => (yesOrNo(value, input) === false ? DID_NOT_HAPPEN : null);

/** A response of false says that the operation was refused; whether that is correct depends on the state. */
const readRefusal = (value: unknown): unknown => (value === false ? false : null);

/** The response as `output` reads it, except that false says that it did not happen. */
const unlessRefused =
  (output: OperationShape["output"]): OperationShape["output"] =>
  (value, input) =>
    value === false && typeof (input as { readonly value?: unknown }).value !== "boolean" ? DID_NOT_HAPPEN : output(value, input);

/** An operation that takes nothing: what its invocation carries does not matter. */
function takesNothing(f: string, responses: string, output: OperationShape["output"]): OperationShape {
  const bare = { f };
  /** Operations in a row often have one key, and can share their input. */
  let keyed = { f, key: "" };
  const input = (_value: unknown, key: string | undefined): object => {
    if (key === undefined) return bare;
    if (key !== keyed.key) keyed = { f, key };
    return keyed;
  };
  return { takes: "anything", input, responses, output };
}

/** An operation that takes a value. */
function takesValue(
  f: string,
  responses = "anything",
  output: OperationShape["output"] = readUnrefusable,
  takes = ONE,
  taken: (value: unknown) => unknown = readSingle,
): OperationShape {
  return {
    takes,
    isEchoed: responses === "anything",
    mayBeNo: responses === "anything",
    saysNothing: (result) => output === readUnrefusable || (output === yesOrNo && typeof result !== "boolean"),
    input(given, key) {
      const value = taken(given);
      if (value === undefined) return undefined;
      return key === undefined ? { f, value } : { f, key, value };
    },
    responses,
    output,
  };
}

const takesNumber = (f: string, responses?: string, output?: OperationShape["output"]): OperationShape =>
  takesValue(f, responses, output, "a number", readNumber);

/** [1, 2], or {"from": 1, "to": 2} */
function pairOf(value: unknown): readonly unknown[] | undefined {
  if (Array.isArray(value)) return value.length === 2 ? value : undefined;
  if (typeof value !== "object" || value === null || !("from" in value && "to" in value)) return undefined;
  return [value.from, value.to];
}

const cas: OperationShape = {
  takes: "[from, to]",
  takesPair: true,
  input(value, key) {
    const pair = pairOf(value);
    if (pair === undefined) return undefined;
    const [from, to] = pair;
    if (!isSingleValue(from) || !isSingleValue(to)) return undefined;
    return key === undefined ? { f: "cas", from, to } : { f: "cas", key, from, to };
  },
  isEchoed: true,
  responses: "true, false or the two values",
  mayBeNo: true,
  digitsMeanNo: () => true,
  output(value) {
    if (typeof value === "boolean") return value;
    const isDone = value === null || pairOf(value) !== undefined || (typeof value === "string" && /^ok$/i.test(value));
    return isDone ? true : undefined;
  },
};

/** [element, true or false], or true or false alone when the invocation named the element. */
const contains: OperationShape = {
  ...takesValue("contains"),
  isEchoed: false,
  saysNothing: () => false,
  digitsMeanNo: () => true,
  responses: "[element, true or false]",
  output: (value) => readBoolean(Array.isArray(value) && value.length === 2 ? value[1] : value),
  amended: (input, value) =>
    Array.isArray(value) && isSingleValue(value[0]) ? { ...(input as object), value: value[0] } : input,
};

/** The offset may be known from the response only. */
const logRead: OperationShape = {
  takes: "an offset (a whole number)",
  input(value, key) {
    const offset = Array.isArray(value) ? value[0] : (value ?? 0);
    if (!isNatural(offset)) return undefined;
    return key === undefined ? { f: "read", offset } : { f: "read", key, offset };
  },
  responses: "[offset, values]",
  output: (value) => (Array.isArray(value) && value.length === 2 && isNatural(value[0]) ? readList(value[1]) : undefined),
  amended: (input, value) => ({ ...(input as object), offset: (value as readonly unknown[])[0] }),
};

/** A store of strings keeps a number as its digits. */
const readText = (value: unknown): unknown =>
  typeof value === "string" ? value : typeof value === "number" && isScalar(value) ? String(value) : undefined;
/** The model holds "" where nothing was put. */
const get: OperationShape = {
  ...takesNothing("get", "a string, or null for none", (value) => readText(value ?? "")),
  needsKey: true,
};
const store = (f: "put" | "append"): OperationShape => ({
  ...takesValue(f, undefined, undefined, "a string", readText),
  needsKey: true,
});

/** The owner's token, or the process where none is written down. A number that is not the owner's is a fencing token. */
function takesOwner(f: "acquire" | "release"): OperationShape {
  return {
    takes: "the owner's token (a string or a number), or null",
    input(value, key, process) {
      const owner = value ?? process;
      if (typeof owner !== "string" && typeof owner !== "number") return undefined;
      return key === undefined ? { f, owner } : { f, key, owner };
    },
    responses: "anything",
    mayBeNo: true,
    // The responses to an acquire may be fencing tokens: these grow, and the first may be 0 or 1.
    digitsMeanNo: (responses) =>
      f === "release" || (responses.includes(0) && responses.join() !== "0" && responses.join() !== "0,1"),
    output: (value, input) =>
      typeof value === "number" && value !== (input as { readonly owner: unknown }).owner ? value : readRefusal(value),
  };
}

/** [["read", key, null], ["write", key, value]], several at once, all or nothing. */
function transaction(change: "write" | "append", isRead: (value: unknown) => boolean): OperationShape {
  const names: Readonly<Record<string, string>> = { read: "read", r: "read", [change]: change, [change[0]!]: change };
  const stepsOf = (value: unknown): readonly unknown[] | undefined => {
    if (!Array.isArray(value)) return undefined;
    const steps: unknown[] = [];
    for (const step of value as readonly unknown[]) {
      if (!Array.isArray(step) || !isScalar(step[1])) return undefined;
      const name = names[String(step[0])];
      const value: unknown = step.length === 2 && name === "read" ? null : step[2];
      if (name === undefined || value === undefined || !(name === "read" ? isRead(value) : isSingleValue(value)))
        return undefined;
      steps.push([name, step[1], value]);
    }
    return steps;
  };
  return {
    takes: `[["read", key, null], ["${change}", key, value], ...]`,
    input(value) {
      const steps = stepsOf(value);
      return steps === undefined ? undefined : { f: "txn", value: steps };
    },
    isEchoed: true,
    saysNothing: (steps) => !Array.isArray(steps) || steps.every(([name, , value]) => name === change || value === undefined),
    responses: "the same steps, with what the reads found",
    output: (value) => (value === false ? DID_NOT_HAPPEN : value === null ? null : stepsOf(value)),
  };
}

const registerTransaction: OperationShape = {
  ...transaction("write", isSingleValue),
  withoutNil(output) {
    if (output === null) return { output, count: 0 };
    let count = 0;
    const steps = (output as readonly (readonly unknown[])[]).map((step) => {
      if (step[0] !== "read" || step[2] !== null) return step;
      count++;
      return [step[0], step[1], undefined];
    });
    return { output: steps, count };
  },
};

/** Any value but true and false (the one written, for instance) says that it was written. */
const writeOnce: OperationShape = {
  ...takesValue("write", "true, false or the value", (value, input) => yesOrNo(value, input) ?? true),
  mayBeNo: true,
  digitsMeanNo: () => true,
};

const read = takesNothing("read", ONE, readSingle);
const write = takesValue("write");
const readAll = takesNothing("read", "an array of values", readList);
const change = (f: "add" | "remove"): OperationShape => ({ ...takesValue(f, undefined, yesOrNo), digitsMeanNo: () => true });
const [add, remove] = [change("add"), change("remove")];
const insert = takesNumber("insert");
const take = (f: string): OperationShape => ({
  ...takesNothing(f, `${ONE}; null when it was empty`, readSingle),
  falseIsEmpty: true,
});
const mutexOperation = (f: "acquire" | "release"): OperationShape => ({
  ...takesNothing(f, "anything", readRefusal),
  mayBeNo: true,
  digitsMeanNo: () => true,
});
const minimum: OperationShape = {
  ...takesNothing("delete-min", "a number, or null when it was empty", (value) => (value === null ? null : readNumber(value))),
  falseIsEmpty: true,
};
/** An increment that says no amount is one of 1. */
const increment: OperationShape = {
  ...takesNumber("add"),
  takes: "a number, or null for 1",
  input: (given, key) => takesNumber("add").input(given ?? 1, key, 0),
  isEchoed: false,
};
const readOffset = (value: unknown): unknown => (value === null || isNatural(value) ? value : undefined);
const logAppend: OperationShape = {
  ...takesValue("append", "its offset (a whole number), or null", unlessRefused(readOffset)),
  saysNothing: (offset) => typeof offset !== "number",
};

function shape(operations: Readonly<Record<string, OperationShape>>): Shape {
  return new Map(Object.entries(operations));
}

const queue = shape({ enqueue: takesValue("enqueue"), dequeue: take("dequeue") });

/** By the name of the model. */
export const shapes: ReadonlyMap<string, Shape> = new Map([
  ["register", shape({ read, write })],
  ["cas-register", shape({ read, write, cas })],
  ["write-once", shape({ read, write: writeOnce })],
  ["kv", shape({ get, put: store("put"), append: store("append") })],
  ["multi-register", shape({ txn: registerTransaction })],
  ["list-append", shape({ txn: transaction("append", (value) => value === null || readList(value) !== undefined) })],
  ["fifo-queue", queue],
  ["unordered-queue", queue],
  ["stack", shape({ push: takesValue("push"), pop: take("pop") })],
  ["priority-queue", shape({ insert, "delete-min": minimum })],
  ["set", shape({ add, remove, contains, read: readAll })],
  // Go writes an empty list as null.
  ["g-set", shape({ add, read: takesNothing("read", readAll.responses, (value) => readList(value ?? [])) })],
  ["counter", shape({ add: takesNumber("add"), increment, read: takesNothing("read", "a number", readNumber) })],
  ["fetch-add", shape({ "fetch-add": takesNumber("fetch-add", "a number, the sum before it", unlessRefused(readNumber)) })],
  ["unique-ids", shape({ generate: takesNothing("generate", ONE, unlessRefused(readSingle)) })],
  ["mutex", shape({ acquire: mutexOperation("acquire"), release: mutexOperation("release") })],
  ["lock", shape({ acquire: takesOwner("acquire"), release: takesOwner("release") })],
  ["log", shape({ append: logAppend, read: logRead })],
  ["consensus", shape({ propose: takesValue("propose", ONE, unlessRefused(readSingle)) })],
]);

/** For a user's model: `{ f, value }`, and the key if the event has one. Responses are passed on unchanged. */
export function userModelShape(f: string): OperationShape {
  return {
    takes: "anything",
    input: (value, key) => (key === undefined ? { f, value } : { f, key, value }),
    responses: "anything",
    output: (value) => value,
  };
}
