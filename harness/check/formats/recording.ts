/** Converts recorded calls into the operations that a model checks: request, response and outcome. */

import type { Operation } from "../history.ts";
import { type FileEvent, FormatError, formatValue } from "./event.ts";
import { knownOperation, operationShape } from "./operation-names.ts";
import { type Call, type Calls, withArticle } from "./pairing.ts";
import { EqualObjects, isNullOrOk, type NegativeResponse, normalizeYesOrNo } from "./responses.ts";
import { DID_NOT_HAPPEN, type OperationShape, type Shape, userModelShape } from "./shape.ts";

/** An operation that knows where it was written down. */
export interface FileOperation extends Operation {
  /** The line of its invocation; 0 if it does not come from a file. */
  readonly line: number;
  /** The line of its completion, when it has one. */
  readonly returnedLine?: number;
}

/** How the values of a history are to be understood. */
export interface ValueSemantics {
  /** The name of the model: in a sentence. */
  readonly model: string;
  /** The operations that the model knows; `undefined` for a model of the user's own. */
  readonly shape: Shape | undefined;
  /** Whether a read that returned nil found no value, or says nothing. */
  readonly nilReads: "absent" | "unknown";
  /** A failed cas compared unequal, unless it carries an error; other failures did not happen. */
  readonly failedCasIsResponse: boolean;
  /** False when the operations have no lines. */
  readonly isFile: boolean;
}

/** Recorded operations, and how many of them no verdict can depend on. */
export interface FileHistory {
  /** Those that a model judges, in order of invocation. */
  readonly operations: readonly FileOperation[];
  /** Those that are recorded as not having happened. */
  readonly failed: readonly FileOperation[];
  /** Those that returned false although the model never refuses them: they did not happen. */
  readonly refused: readonly FileOperation[];
  /** Reads that returned nil where nil says nothing. */
  readonly nilReads: number;
  /** Those of them that are not among `operations`, because nil was their whole response. */
  readonly unjudgedReads: readonly FileOperation[];
  /** By operation, where the responses 0 or null were taken for no. */
  readonly negativeResponses: ReadonlyMap<string, NegativeResponse>;
  /** Operations whose outcome is unknown although their process went on. */
  readonly abandoned: number;
}

/** The operations that no model judges, each with its outcome. */
export function unjudgedOperations({ failed, refused, unjudgedReads }: FileHistory): FileOperation[] {
  return [
    ...failed,
    ...refused.map((operation): FileOperation => ({ ...operation, outcome: "fail" })),
    ...unjudgedReads.map((operation): FileOperation => ({ ...operation, outcome: "ok", output: null })),
  ];
}

type PartialOperation = { -readonly [Name in keyof FileOperation]: FileOperation[Name] };

/** @throws FormatError */
export function operationsOf(calls: Calls, meaning: ValueSemantics, timeIsNs: boolean): FileHistory {
  return new Interpreter(calls, meaning, timeIsNs).recording();
}

/** An event's value, and the key that Jepsen's independent histories write before it. */
interface Content {
  readonly key: unknown;
  readonly value: unknown;
}

/** Says what each call of one history means to its model. */
class Interpreter {
  readonly #calls: Calls;
  readonly #meaning: ValueSemantics;
  readonly #timeIsNs: boolean;
  readonly #hasKeys: boolean;
  /** True when false is a value that some operation puts in, and not the response "empty". Worked out when it first matters. */
  #falseIsHeld: boolean | undefined;
  readonly #negativeResponses: ReadonlyMap<string, NegativeResponse>;
  readonly #objects = new EqualObjects();
  #nilReads = 0;

  constructor(calls: Calls, meaning: ValueSemantics, timeIsNs: boolean) {
    this.#calls = calls;
    this.#meaning = meaning;
    this.#timeIsNs = timeIsNs;
    this.#hasKeys = meaning.shape !== undefined && areTuples(calls, meaning.model, meaning.shape);
    this.#negativeResponses = this.#findNegativeResponses();
  }

  recording(): FileHistory {
    const operations: FileOperation[] = [];
    const others = { failed: [] as FileOperation[], refused: [] as FileOperation[], nil: [] as FileOperation[] };
    let abandoned = 0;
    for (let i = 0; i < this.#calls.length; i++) {
      const call = this.#calls.get(i);
      const shape = this.#shapeOf(call.invocation);
      const operation = this.#asked(call, shape);
      if (call.isAbandoned) abandoned++;
      const what = this.#completedOperation(operation, call, shape);
      if (what !== "judged") {
        others[what].push(operation);
        continue;
      }
      operations.push(operation);
    }
    const { failed, refused, nil } = others;
    const nilReads = this.#nilReads + nil.length;
    return {
      operations,
      failed,
      refused,
      nilReads,
      unjudgedReads: nil,
      negativeResponses: this.#negativeResponses,
      abandoned,
    };
  }

  /** The operation as it was invoked, still open. */
  #asked({ process, invocation, completion, invoked, returned }: Call, shape: OperationShape): PartialOperation {
    const { line, f, at } = invocation;
    const { key, value } = this.#contentOf(invocation);
    const name = nameOf(key);
    // In Jepsen, an invocation may leave its value to its completion.
    const later =
      value === null && shape.isEchoed === true && completion?.type === "ok" ? this.#contentOf(completion).value : null;
    const given = later === null || typeof later === "boolean" ? value : later;
    const input = shape.input(given, name, process);
    if (input === undefined)
      throw new FormatError(
        line,
        `the value of ${withArticle(f)} to be ${shape.takes}`,
        describeFoundValue(given),
        "history-event",
      );
    if (name === undefined && shape.needsKey === true)
      throw new FormatError(line, `a key for ${withArticle(f)}`, "none", "history-event");
    const client = invocation.client ?? (typeof invocation.process === "string" ? invocation.process : undefined);
    // An operation with one time only is better shown without.
    const isTimed = this.#timeIsNs && at !== undefined && (completion === undefined || completion.at !== undefined);
    const written = this.#meaning.isFile ? line : 0;
    // Each form is a literal: a spread takes several times as long, and a field that is added later takes more room.
    let operation: PartialOperation;
    if (!isTimed) operation = { process, input, output: undefined, outcome: "info", invoked, returned: Infinity, line: written };
    else {
      const invokedAtUs = at / 1000;
      operation =
        completion?.type === "ok" && written > 0
          ? {
              process,
              input,
              output: undefined,
              outcome: "info",
              invoked,
              returned,
              line: written,
              invokedAtUs,
              returnedAtUs: Infinity,
              returnedLine: completion.line,
            }
          : {
              process,
              input,
              output: undefined,
              outcome: "info",
              invoked,
              returned: Infinity,
              line: written,
              invokedAtUs,
              returnedAtUs: Infinity,
            };
    }
    if (client !== undefined && client !== "") operation.client = client;
    if (this.#meaning.shape !== undefined && (input as { readonly f: string }).f !== f) operation.name = f;
    return operation;
  }

  /** Enters what the completion says. "failed", "nil" and "refused" are operations that are not to be judged. */
  #completedOperation(
    operation: PartialOperation,
    { invocation, completion, returned, isAbandoned }: Call,
    shape: OperationShape,
  ): "judged" | "failed" | "nil" | "refused" {
    if (completion === undefined) return "judged";
    const { type, f, line, at } = completion;
    // Only the value of an ok must be a tuple.
    const { key, value: response } = type === "ok" ? this.#contentOf(completion) : completion;
    if (key !== undefined) this.#requireSameKey(invocation, key, line);
    const { failedCasIsResponse, nilReads } = this.#meaning;
    const isResponse = type === "fail" && f === "cas" && failedCasIsResponse && completion.hasError !== true;
    // A failed cas without its value says neither that it compared unequal nor that it did not happen.
    if (type === "info" || (isResponse && !Array.isArray(completion.value))) {
      if (isAbandoned || type === "fail") operation.returned = returned;
      return "judged";
    }
    operation.returned = returned;
    if (this.#meaning.isFile) operation.returnedLine = line;
    if (at !== undefined && operation.invokedAtUs !== undefined) operation.returnedAtUs = at / 1000;
    if (type === "fail") {
      operation.outcome = isResponse ? "ok" : "fail";
      if (isResponse) operation.output = false;
      return isResponse ? "judged" : "failed";
    }
    const value =
      shape.mayBeNo === true
        ? normalizeYesOrNo(response, this.#contentOf(invocation).value, this.#negativeResponses.get(f))
        : response;
    if (value === null && (operation.input as { readonly f?: string }).f === "read" && nilReads === "unknown") return "nil";
    const isEmpty = value === false && shape.falseIsEmpty === true && !this.#holdsFalse();
    const output = shape.output(isEmpty ? null : value, operation.input);
    if (output === DID_NOT_HAPPEN) return "refused";
    if (output === undefined)
      throw new FormatError(
        line,
        `the result of ${withArticle(f)} to be ${shape.responses}`,
        formatValue(response),
        "history-event",
      );
    operation.outcome = "ok";
    operation.output = output;
    if (nilReads === "unknown" && shape.withoutNil !== undefined) {
      const known = shape.withoutNil(output);
      operation.output = known.output;
      this.#nilReads += known.count;
    }
    if (shape.amended !== undefined) operation.input = shape.amended(operation.input, value);
    return "judged";
  }

  /** A completion may leave out the key, but must not have another one. `line` is that of the completion. */
  #requireSameKey(invocation: FileEvent, key: unknown, line: number): void {
    const { key: invoked } = this.#hasKeys ? this.#contentOf(invocation) : invocation;
    if (key === invoked || nameOf(key) === nameOf(invoked)) return;
    const expected = invoked === undefined ? "no key" : `the key ${formatValue(nameOf(invoked))}`;
    const advice = invoked === undefined ? "; record the key in the invoke too" : "";
    const found = `${formatValue(nameOf(key))}${advice}`;
    throw new FormatError(line, `${expected}, as in line ${invocation.line}`, found, "history-event");
  }

  #holdsFalse(): boolean {
    if (this.#falseIsHeld !== undefined) return this.#falseIsHeld;
    this.#falseIsHeld = false;
    for (const { invocation } of this.#calls) if (invocation.value === false) this.#falseIsHeld = true;
    return this.#falseIsHeld;
  }

  #shapeOf({ f, line }: FileEvent): OperationShape {
    const { shape, model } = this.#meaning;
    return shape === undefined ? userModelShape(f) : knownOperation(model, shape, f, line);
  }

  #contentOf(event: FileEvent): Content {
    const { key, value } = this.#hasKeys ? splitTuple(event, this.#shapeOf(event)) : event;
    return { key, value: this.#meaning.shape === undefined ? value : this.#objects.of(value) };
  }

  /** By operation: which responses mean no. Numbers do when all are 0 or 1, and do not just repeat what was asked. */
  #findNegativeResponses(): ReadonlyMap<string, NegativeResponse> {
    const responses = new Map<string, unknown[]>();
    const others = new Set<string>();
    const mayHaveAny = [...(this.#meaning.shape?.values() ?? [])].some(({ digitsMeanNo }) => digitsMeanNo !== undefined);
    for (const { invocation, completion } of mayHaveAny ? this.#calls : []) {
      if (completion?.type !== "ok" || this.#shapeOf(invocation).digitsMeanNo === undefined) continue;
      const { f } = invocation;
      const { value } = this.#contentOf(completion);
      const known = responses.get(f);
      if (known === undefined) responses.set(f, [value]);
      else known.push(value);
      if (typeof value === "number" && value !== this.#contentOf(invocation).value) others.add(f);
    }
    const found = new Map<string, NegativeResponse>();
    for (const [f, all] of responses) {
      const shape = operationShape(this.#meaning.model, this.#meaning.shape!, f)!;
      const numbers = all.filter((response) => typeof response === "number");
      if (isNullOrOk(all)) found.set(f, null);
      else if (others.has(f) && numbers.every((one) => one === 0 || one === 1) && shape.digitsMeanNo!(numbers)) found.set(f, 0);
    }
    return found;
  }
}

/** Jepsen's independent histories write [key value] for the value. The first value that has a meaning decides for the whole file. */
function areTuples(calls: Calls, model: string, shape: Shape): boolean {
  for (const { invocation, completion } of calls) {
    const own = operationShape(model, shape, invocation.f);
    const value = invocation.value ?? (own?.isEchoed === true && completion?.type === "ok" ? completion.value : null);
    if (own === undefined || value === null) continue;
    if (!Array.isArray(value) || typeof value[0] === "object") return false;
    if (value.length !== 2) return own.takesPair === true && value.length === 3;
    if (own.takes === "anything") return value[1] === null;
    return own.input(value, "", 0) === undefined && own.input(value[1], "", 0) !== undefined;
  }
  return false;
}

/** A cas may be written as [key [from to]] or as [key from to]. */
function splitTuple({ line, value, f }: FileEvent, { takesPair }: OperationShape): Content {
  if (Array.isArray(value) && typeof value[0] !== "object") {
    if (value.length === 2) return { key: value[0], value: value[1] };
    if (value.length === 3 && takesPair === true) return { key: value[0], value: value.slice(1) };
  }
  throw new FormatError(
    line,
    `the value of ${withArticle(f)} to be [key ${takesPair === true ? "[from to]" : "value"}], as at the beginning of the file`,
    formatValue(value),
    "history-event",
  );
}

function nameOf(key: unknown): string | undefined {
  return key === undefined || typeof key === "string" ? key : JSON.stringify(key);
}

function describeFoundValue(value: unknown): string {
  const inexact = typeof value === "number" && Number.isInteger(value) && !Number.isSafeInteger(value);
  return inexact ? `${value}, which is too large to be exact; write it as a string` : formatValue(value);
}
