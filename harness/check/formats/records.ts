/** Converts JSON objects and table rows to events; each record is one event or one whole operation. */

import { formatMilliseconds } from "../sentences.ts";
import {
  clientProcess,
  type EventType,
  eventType,
  FormatError,
  formatValue,
  operationName,
  outcomes,
  type Sink,
} from "./event.ts";
import { type ChosenFields, eventFields, type Fields, fieldsOf, missingReturnError } from "./fields.ts";
import { nemesisEvent, Times } from "./times.ts";

/** An object of a JSON file, or a row of a table by the names of its columns. */
export type Row = Readonly<Record<string, unknown>>;

/** How the records of a file are to be read. */
export interface RecordOptions {
  /** What the user says of some fields. */
  readonly columns?: ChosenFields;
  /** True when operations need no name, for a model of the user's own judges them. */
  readonly isOwnModel?: boolean;
  /** The name of operations without one, when the model has only one. */
  readonly onlyOperation?: string;
  /** True when maps of EDN without a process are all of one process. */
  readonly mayLackProcess?: boolean;
}

/** Reads the records of one file. */
export class Records {
  readonly #sink: Sink;
  readonly #columns: ChosenFields | undefined;
  readonly #isOwnModel: boolean;
  readonly #onlyOperation: string | undefined;
  readonly #times = new Times();
  readonly #fields = new Map<string, Fields>();
  #open: { readonly names: readonly string[]; readonly line: number } | undefined;
  #hasReturns = false;
  #areEvents: boolean | undefined;
  /** True once the name of a field said the unit of its times. */
  #hasUnit = false;
  /** Fields that the user named and no record has had yet. */
  readonly #missing: Set<string>;

  constructor(sink: Sink, { columns, isOwnModel = false, onlyOperation }: RecordOptions = {}) {
    this.#sink = sink;
    this.#columns = columns;
    this.#isOwnModel = isOwnModel;
    this.#onlyOperation = onlyOperation;
    this.#missing = new Set(Object.values(columns ?? {}));
  }

  /** @param fields of a table, whose header says them once. @throws FormatError */
  take(record: Row, line: number, fields?: Fields): void {
    if (fields === undefined && this.#columns === undefined && isNativeRecord(record)) {
      this.takeOurs(record, line);
      return;
    }
    if (fields !== undefined) this.#missing.clear();
    const found = fields ?? this.#fieldsOf(record, line);
    if (found.areOperations) this.#operation(record, line, found);
    else this.#event(record, line, found);
  }

  /** The file has ended. @throws FormatError */
  end(): void {
    if (this.#times.hasFractions && !this.#hasUnit) this.#sink.timesHaveNoUnit();
    const [missing] = this.#missing;
    if (missing !== undefined)
      throw new FormatError(0, `a field called "${missing}", which --columns names`, "none in the whole file");
    if (this.#open !== undefined && !this.#hasReturns) throw missingReturnError(this.#open.names, this.#open.line);
  }

  #fieldsOf(record: Row, line: number): Fields {
    this.#areEvents ??= isEvent(record);
    const names = Object.keys(record);
    for (const name of this.#missing) if (name in record) this.#missing.delete(name);
    const key = names.join("\n");
    let fields = this.#fields.get(key);
    if (fields === undefined) {
      fields = fieldsOf(names, line, {
        columns: presentFields(this.#columns, names),
        isEvent: this.#areEvents,
        isComplete: false,
        isOwnModel: this.#isOwnModel || this.#onlyOperation !== undefined,
      });
      this.#fields.set(key, fields);
    }
    for (const name of fields.unused) this.#sink.unusedField(name);
    return fields;
  }

  /** An event in the words of our own files. The record is not kept. @throws FormatError */
  takeOurs(record: Row, line: number): void {
    const { type, f, key, value, time, index, client, error } = record;
    const process = clientProcess(record["process"], line);
    if (process === undefined) {
      this.#nemesis(f, value, time, line);
      return;
    }
    this.#sink.event({
      line,
      process,
      client: typeof client === "string" ? client : undefined,
      type: eventType(type, line),
      f: operationName(f, line, this.#onlyOperation),
      key: key ?? undefined,
      value: value ?? null,
      at: this.#times.of(time, line),
      index: indexOf(index),
      hasError: error !== undefined && error !== null,
    });
  }

  #event(record: Row, line: number, { chosen, unitNs }: Fields): void {
    const get = (name: string | undefined): unknown => (name === undefined ? undefined : record[name]);
    const process = clientProcess(get(chosen.process), line);
    if (unitNs.time !== undefined) this.#hasUnit = true;
    const unit = unitNs.time ?? 1;
    if (process === undefined) {
      this.#nemesis(get(chosen.f), get(chosen.value), get(chosen.time), line, unit);
      return;
    }
    const at = this.#times.of(get(chosen.time), line);
    // A field "time" without a unit holds nanoseconds, as in Jepsen; others may hold anything.
    if (at !== undefined && unitNs.time === undefined && !this.#times.isNs && !/^time$/i.test(chosen.time!))
      this.#sink.timesHaveNoUnit();
    const type = eventType(get(chosen.type), line);
    const output = get(chosen.output) ?? undefined;
    const { client, error } = record;
    this.#sink.event({
      line,
      process,
      client: typeof client === "string" && chosen.process !== "client" ? client : undefined,
      type,
      f: operationName(get(chosen.f), line, this.#onlyOperation),
      key: get(chosen.key) ?? undefined,
      value: (type === "invoke" ? undefined : output) ?? readArgument(record, chosen),
      at: at === undefined || this.#times.isNs ? at : at * unit,
      index: indexOf(get(chosen.index)),
      hasError: error !== undefined && error !== null,
    });
  }

  #operation(record: Row, line: number, fields: Fields): void {
    const { chosen } = fields;
    const get = (name: string | undefined): unknown => (name === undefined ? undefined : record[name]);
    const process = chosen.process === undefined ? "" : clientProcess(get(chosen.process), line);
    if (process === undefined) {
      this.#nemesis(get(chosen.f), get(chosen.value), undefined, line);
      return;
    }
    if (chosen.return === undefined && chosen.duration === undefined) this.#open ??= { names: Object.keys(record), line };
    else this.#hasReturns = true;
    const { called, returned } = this.#interval(record, line, fields);
    const value = readArgument(record, chosen);
    const output = get(chosen.output) ?? undefined;
    const status = get(chosen.type) ?? undefined;
    // A column "result" may hold the outcome, and not the response.
    const saysOutcome = status === undefined && (output === "ok" || output === "fail" || output === "info");
    // What ended in an error, and says no more, may have happened.
    const ended = status === undefined && isError(get(chosen.error)) ? "info" : readOutcome(status, line);
    const type = returned === undefined ? undefined : saysOutcome ? output : ended;
    const f = chosen.f === undefined && this.#isOwnModel ? "" : operationName(get(chosen.f), line, this.#onlyOperation);
    const common = { line, process, f, key: get(chosen.key) ?? undefined };
    const response = chosen.output === undefined || saysOutcome ? value : (output ?? null);
    this.#sink.operation(
      { ...common, type: "invoke", value, at: called },
      type === undefined ? undefined : { ...common, type, value: response, at: returned },
    );
  }

  /** When an operation was called and when it returned, in nanoseconds if the unit is known. @throws FormatError */
  #interval(
    record: Row,
    line: number,
    { chosen, unitNs }: Fields,
  ): { readonly called: number; readonly returned: number | undefined } {
    const timeOf = (role: "call" | "return"): number | undefined => {
      const name = chosen[role];
      const time = name === undefined ? undefined : this.#times.of(record[name], line);
      // The unit of one end is that of both; a date is read as nanoseconds.
      return time === undefined || this.#times.isNs ? time : time * (unitNs[role] ?? unitNs.call ?? unitNs.return ?? 1);
    };
    const [call, end] = [timeOf("call"), timeOf("return")];
    if (unitNs.call !== undefined || unitNs.return !== undefined) this.#hasUnit = true;
    const hasUnit = this.#times.isNs || unitNs.call !== undefined || unitNs.return !== undefined;
    const isNeeded = chosen.duration !== undefined && (call === undefined || end === undefined);
    const duration = isNeeded ? lengthOf(record[chosen.duration!], line) : undefined;
    const length = duration === undefined ? undefined : duration * (unitNs.duration ?? 1);
    if (duration !== undefined && hasUnit !== (unitNs.duration !== undefined)) {
      const bare = hasUnit ? chosen.duration : (chosen.call ?? chosen.return);
      throw new FormatError(line, `the unit of "${bare}" in its name, such as ${bare}_ms`, "none");
    }
    const called = call ?? (end !== undefined && length !== undefined ? end - length : undefined);
    const returned = end ?? (call !== undefined && length !== undefined ? call + length : undefined);
    if (called === undefined) throw new FormatError(line, "the time of the call", "none");
    if (returned !== undefined && returned < called)
      throw new FormatError(
        line,
        "an operation to return after its call",
        `a return that is ${hasUnit ? formatMilliseconds((called - returned) / 1000) : called - returned} earlier`,
        "history-order",
      );
    if (!hasUnit) this.#sink.timesHaveNoUnit();
    return { called, returned };
  }

  #nemesis(f: unknown, value: unknown, time: unknown, line: number, unit = 1): void {
    this.#sink.nemesis(nemesisEvent(f, value, this.#times, time, line, unit));
  }
}

/** True for an event that has only fields that we know. */
function isNativeRecord(record: Row): boolean {
  if (!("process" in record && "type" in record)) return false;
  for (const name in record) if (!eventFields.has(name)) return false;
  return true;
}

/** True for the first event of a history, which can only be an invocation, or one of the nemesis. */
export function isEvent(record: Row): boolean {
  return Object.values(record).some((value) => typeof value === "string" && /^:?(?:invoke|nemesis)$/i.test(value));
}

/** The argument of an operation. That of a cas may be split over two fields. */
function readArgument(record: Row, { value, from, to }: ChosenFields): unknown {
  const given = value === undefined ? undefined : record[value];
  if (given !== undefined && given !== null) return given;
  if (from === undefined || to === undefined) return null;
  const pair = [record[from] ?? null, record[to] ?? null];
  return pair[0] === null && pair[1] === null ? null : pair;
}

/** How long something took, in its own unit; undefined when there is nothing. @throws FormatError */
function lengthOf(value: unknown, line: number): number | undefined {
  if (value === undefined || value === null || value === "") return undefined;
  const length = Number(value);
  if (length >= 0 && length < Infinity) return length;
  throw new FormatError(line, "how long the operation took, as a number", formatValue(value), "history-event");
}

function isError(value: unknown): boolean {
  return value !== undefined && value !== null && value !== false && value !== "";
}

function readOutcome(status: unknown, line: number): EventType {
  if (status === undefined) return "ok";
  const found = outcomes.get(String(status).toLowerCase().replace(/^:/, ""));
  if (found !== undefined) return found;
  throw new FormatError(
    line,
    "the outcome to be ok, fail (it did not happen) or info (it may have happened)",
    formatValue(status),
    "history-event",
  );
}

function indexOf(value: unknown): number | undefined {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 0 ? value : undefined;
}

/** Those of the chosen fields that a record has. */
function presentFields(columns: ChosenFields | undefined, names: readonly string[]): ChosenFields {
  return Object.fromEntries(Object.entries(columns ?? {}).filter(([, name]) => names.includes(name)));
}
