/** Parses a recorded history in any supported format into the operations that a model checks. */

import { csvReader } from "./csv.ts";
import { detectFormat, type FormatName, formatNames } from "./detect.ts";
import { ednReader } from "./edn.ts";
import { type EventReader, type FileEvent, FormatError, formatValue, type NemesisEvent, type Sink } from "./event.ts";
import { EventList } from "./event-list.ts";
import type { ChosenFields } from "./fields.ts";
import { jepsenTextReader } from "./jepsen-text.ts";
import { jsonLinesReader, jsonReader } from "./json.ts";
import { kvLogReader } from "./kv-log.ts";
import { refuseUnknownOperations } from "./operation-names.ts";
import { type Call, type Calls, callsOf, type SingleLineOperations, singleLineCalls } from "./pairing.ts";
import type { OrderedBy, RealTimeOrder } from "./real-time.ts";
import { type FileHistory, type FileOperation, operationsOf } from "./recording.ts";
import type { RecordOptions } from "./records.ts";
import { shapes } from "./shape.ts";

export { detectFormat, type FormatName, formatNames } from "./detect.ts";
export { FormatError } from "./event.ts";
export { type ChosenFields, type Role, roles } from "./fields.ts";
export { initialState } from "./initial.ts";
export type { OrderedBy } from "./real-time.ts";
export type { FileOperation } from "./recording.ts";

/** An event of the nemesis, and how many events of clients come before it. */
export interface RecordedFault extends NemesisEvent {
  readonly after: number;
}

/** A history as it was read, with what a verdict on it does not cover. */
export interface RecordedHistory extends FileHistory {
  /** The included model as whose operations it was read. For any other model it is "". */
  readonly vocabulary: string;
  readonly faults: readonly RecordedFault[];
  /** What the real-time order was taken from, and whether the lines are in a different order. */
  readonly order: Omit<RealTimeOrder, "numbers" | "loose">;
  /** Names of fields that have no meaning here, with the number of events that have them. */
  readonly unusedFields: ReadonlyMap<string, number>;
  /** Lines of a log that hold no event. */
  readonly unreadLines: number;
  /**
   * The operations with each overlapping all others that its times touch: only where clocks were so coarse that `operations`, which is one
   * possible order of the events, may be too strict.
   */
  readonly loose?: readonly FileOperation[];
  /** False for transactions of which only the completions are recorded, so that nothing is known of real time. */
  readonly hasInvocations?: false;
  /**
   * Present if reads of nil are left unjudged only because that is the format's default. It returns the history in which they found no
   * value, or undefined if the model has no such response.
   */
  withNilAsAbsent?(): RecordedHistory | undefined;
}

/** How a history is to be read. */
export interface Reading {
  readonly format: FormatName | "auto";
  /** One of our models, whose operations are known; another name stands for a model of the user's own. */
  readonly model: string;
  /** Which field holds what, where the names do not say so. */
  readonly columns?: ChosenFields;
  /** Whether a read that returned nil found no value, or says nothing, as in Knossos. Default: the latter in Jepsen's formats. */
  readonly nilReads?: "absent" | "unknown";
  /** What the real-time order is taken from. Default: the index, else the times, else the lines. */
  readonly order?: OrderedBy;
  /** False if the history does not come from a file, so that its operations have no lines. Default: true. */
  readonly isFile?: boolean;
  /** Takes the place of the model's own reading of values. */
  readonly packing?: Packing;
}

/** For histories too large to keep as they are. Elle's short forms are read too: completions alone, and events without a process. */
interface Packing {
  /** What is kept of an event's value. @throws FormatError */
  pack(event: FileEvent): unknown;
  /** @throws FormatError */
  operationOf(call: Call, timeIsNs: boolean): FileOperation;
}

const readers: Readonly<Record<FormatName, (sink: Sink, options: RecordOptions) => EventReader>> = {
  jsonl: jsonLinesReader,
  json: jsonReader,
  csv: csvReader,
  edn: ednReader,
  "jepsen-text": jepsenTextReader,
  "etcd-log": jepsenTextReader,
  "kv-log": kvLogReader,
};

/** Formats in which a read of nil says nothing unless the user says otherwise. */
const nilSaysNothing: ReadonlySet<FormatName> = new Set(["edn", "jepsen-text"]);

/** Most formats are recognised by this many characters; a log may begin with something else. */
const BEGINNING = 4096;
const LONGEST_BEGINNING = 1 << 24;

/** Reads one file, in pieces of any size. Errors in the file are thrown as FormatError. */
export class HistoryReader implements Sink {
  readonly #reading: Reading;
  #beginning = "";
  #detectAt = BEGINNING;
  #format: FormatName | undefined;
  #reader: EventReader | undefined;
  readonly #events = new EventList();
  readonly #whole: SingleLineOperations[] = [];
  readonly #faults: RecordedFault[] = [];
  readonly #unusedFields = new Map<string, number>();
  #timeIsNs = true;
  #unreadLines = 0;

  constructor(reading: Reading) {
    this.#reading = reading;
    if (reading.format !== "auto") this.#begin(reading.format);
  }

  feed(chunk: string): void {
    const reader = this.#reader;
    if (reader !== undefined) {
      if (this.#reading.format !== "auto" && this.#beginning === "") this.#beginning = chunk.slice(0, BEGINNING);
      this.#read(() => reader.feed(chunk));
      return;
    }
    this.#beginning += chunk;
    if (this.#beginning.length >= this.#detectAt) this.#detect(false);
  }

  /** The file has ended. */
  end(): RecordedHistory {
    if (this.#reader === undefined) this.#detect(true);
    this.#read(() => this.#reader!.end());
    const { model, order: wanted, packing } = this.#reading;
    const [events, whole] = [this.#events, this.#whole];
    if (events.length + whole.length === 0) throw new FormatError(0, "a history", "no client operations in it");
    const shape = shapes.get(model);
    if (shape !== undefined) {
      const firstEventOf = (f: string): number => events.numbers().findIndex((n) => events.name(n) === f);
      refuseUnknownOperations(events.names, (f) => events.line(firstEventOf(f)), model, shape);
      const names = whole.map(({ invocation }) => invocation.f);
      refuseUnknownOperations([...new Set(names)], (f) => whole[names.indexOf(f)]!.invocation.line, model, shape);
    }
    const lacksInvocations = packing !== undefined && whole.length === 0 && !events.numbers().some((n) => events.isInvocation(n));
    const calls =
      whole.length > 0
        ? singleLineCalls(whole, wanted)
        : lacksInvocations
          ? callsOf(this.#withInvocations(), "lines")
          : callsOf(events, wanted);
    const { nilReads } = this.#reading;
    if (nilReads !== undefined || shape === undefined || !nilSaysNothing.has(this.#format!))
      return this.#historyOf(calls, nilReads ?? "absent", lacksInvocations);
    const history = this.#historyOf(calls, "unknown", lacksInvocations);
    const withNilAsAbsent = (): RecordedHistory | undefined => {
      try {
        return this.#historyOf(calls, "absent", lacksInvocations);
      } catch (error) {
        if (error instanceof FormatError) return undefined;
        throw error;
      }
    };
    return history.nilReads === 0 ? history : { ...history, withNilAsAbsent };
  }

  #historyOf(calls: Calls, nilReads: "absent" | "unknown", lacksInvocations: boolean): RecordedHistory {
    const { model, packing, isFile = true } = this.#reading;
    const { numbers: _, loose, ...order } = calls.order;
    const meaning = { model, shape: shapes.get(model), nilReads, failedCasIsResponse: this.#format === "etcd-log", isFile };
    const recording =
      packing !== undefined ? packedRecording(calls, packing, this.#timeIsNs) : operationsOf(calls, meaning, this.#timeIsNs);
    return {
      ...recording,
      vocabulary: shapes.has(model) && packing === undefined ? model : "",
      faults: order.differs ? faultsInOrder(this.#faults, calls) : this.#faults,
      order,
      ...(lacksInvocations && { hasInvocations: false }),
      unusedFields: this.#unusedFields,
      unreadLines: this.#unreadLines,
      ...(loose && { loose: loosenPositions(recording.operations, loose) }),
    };
  }

  event(event: FileEvent): void {
    this.#events.add(this.#packed(event));
  }

  operation(invocation: FileEvent, completion: FileEvent | undefined): void {
    this.#whole.push({ invocation: this.#packed(invocation), completion: completion && this.#packed(completion) });
  }

  nemesis(event: NemesisEvent): void {
    this.#faults.push({ ...event, after: this.#events.length });
  }

  unusedField(name: string): void {
    this.#unusedFields.set(name, (this.#unusedFields.get(name) ?? 0) + 1);
  }

  unreadLine(): void {
    this.#unreadLines++;
  }

  timesHaveNoUnit(): void {
    this.#timeIsNs = false;
  }

  /** A reader makes each event for us alone, so its value can be replaced. */
  #packed(event: FileEvent): FileEvent {
    const { packing } = this.#reading;
    if (packing !== undefined) (event as { value: unknown }).value = packing.pack(event);
    return event;
  }

  /** The completions, each behind the invocation that it must have had. */
  #withInvocations(): EventList {
    const all = new EventList();
    for (let n = 0; n < this.#events.length; n++) {
      const event = this.#events.get(n);
      all.add({ ...event, type: "invoke", value: this.#askedIn(event) });
      all.add(event);
    }
    return all;
  }

  /** The value of the invocation that a completion must have had. */
  #askedIn(completion: FileEvent): unknown {
    return completion.type === "ok" ? completion.value : this.#reading.packing!.pack({ ...completion, type: "invoke" });
  }

  /** An error in a file whose format the user names may only mean that it has another one. */
  #read(part: () => void): void {
    try {
      part();
    } catch (error) {
      const { format } = this.#reading;
      if (!(error instanceof FormatError) || format === "auto") throw error;
      const likely = detectFormat(this.#beginning, true);
      if (likely !== undefined && readers[likely] !== readers[format])
        error.message += `; the file looks like ${likely}, so leave out --format ${format}`;
      throw error;
    }
  }

  #detect(isWhole: boolean): void {
    // Text from a README or a chat may have a fence around it, which is known whole.
    if (/^\s*```/.test(this.#beginning) && !isWhole) return;
    const text = withoutPreamble(this.#beginning);
    if (isWhole && text.trim() === "") throw new FormatError(0, "a history", "an empty file");
    const format = detectFormat(text, isWhole || text.length >= LONGEST_BEGINNING);
    if (format === undefined && !isWhole && text.length < LONGEST_BEGINNING) {
      this.#detectAt *= 4;
      return;
    }
    if (format === undefined) {
      const line = text.trimStart().split("\n")[0]!;
      const wanted = `a history in one of the formats ${formatNames.join(", ")} (--format says which)`;
      const isTable = /^[\w .-]+(?:[,;\t|][\w .-]+)+$/.test(line);
      throw new FormatError(
        1,
        wanted,
        `${formatValue(line)}${isTable ? "; if this is the header of a table, add --format csv" : ""}`,
      );
    }
    this.#beginning = "";
    this.#begin(format).feed(text);
  }

  #begin(format: FormatName): EventReader {
    const { columns, model } = this.#reading;
    const [onlyOperation, ...others] = shapes.get(model)?.keys() ?? [];
    this.#format = format;
    this.#reader = readers[format](this, {
      ...(columns && { columns }),
      isOwnModel: !shapes.has(model),
      mayLackProcess: this.#reading.packing !== undefined,
      ...(onlyOperation !== undefined && others.length === 0 && { onlyOperation }),
    });
    return this.#reader;
  }
}

function packedRecording(calls: Calls, packing: Packing, timeIsNs: boolean): FileHistory {
  const operations: FileOperation[] = [];
  let abandoned = 0;
  for (const call of calls) {
    operations.push(packing.operationOf(call, timeIsNs));
    if (call.isAbandoned) abandoned++;
  }
  return {
    operations,
    failed: [],
    refused: [],
    nilReads: 0,
    unjudgedReads: [],
    negativeResponses: new Map(),
    abandoned,
  };
}

/** Fences and comments around a history become empty lines, so that each line keeps its number. */
function withoutPreamble(text: string): string {
  const begins = text.replace(/^(?:[^\S\n]*(?:```[^\n]*|\/\/[^\n]*|#(?![{\w])[^\n]*)?\n)+/, (lines) =>
    lines.replace(/[^\n]/g, ""),
  );
  return /^\s*```/.test(text) ? begins.replace(/\n```\s*$/, "\n") : begins;
}

/** Faults by their time among the events, when the order of lines says nothing. */
function faultsInOrder(faults: readonly RecordedFault[], calls: Calls): readonly RecordedFault[] {
  const placed = faults.map((fault) =>
    fault.timeNs === undefined ? fault : { ...fault, after: calls.positionAfter(fault.timeNs) },
  );
  return placed.sort((a, b) => a.after - b.after || (a.timeNs ?? 0) - (b.timeNs ?? 0));
}

/** The same operations at their loose positions. Those of a process may touch there, so each counts as a process of its own. */
function loosenPositions(operations: readonly FileOperation[], positions: Int32Array): readonly FileOperation[] {
  const loose = operations.map((operation, process) => {
    const { invoked, returned, client = String(operation.process) } = operation;
    return {
      ...operation,
      process,
      client,
      invoked: positions[invoked]!,
      returned: returned === Infinity ? Infinity : positions[returned]!,
    };
  });
  return loose.sort((a, b) => a.invoked - b.invoked);
}
