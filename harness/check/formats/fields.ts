/** Maps the fields of a record, or the columns of a table, to their meaning: by name, or as the user specifies. */

import { closest } from "../../text/suggest.ts";
import { FormatError } from "./event.ts";
import { unitNs } from "./times.ts";

/** What a field can hold. `call` and `return` are the times of an operation that is written in one line. */
export const roles = [
  "process",
  "type",
  "f",
  "key",
  "value",
  "output",
  "from",
  "to",
  "call",
  "return",
  "duration",
  "time",
  "index",
  "error",
] as const;
export type Role = (typeof roles)[number];

/** The field of each role, by its name in the file. */
export type ChosenFields = Readonly<Partial<Record<Role, string>>>;

/** How a sentence refers to a role. */
const meanings: Readonly<Record<Role, string>> = {
  process: "the client",
  type: "the type of an event (invoke, ok, fail, info)",
  f: "the name of the operation",
  key: "the key",
  value: "the value",
  output: "the result",
  from: "the value that a cas expects",
  to: "the value that a cas writes",
  call: "the time of the call",
  return: "the time of the return",
  duration: "how long it took",
  time: "the time",
  index: "the index",
  error: "the error",
};

/** Names for each role, lower case and without punctuation; an earlier one wins over a later one. */
const names: Readonly<Record<Role, readonly (string | readonly string[])[]>> = {
  process: [
    "process",
    ["client", "clientid"],
    ["thread", "threadid", "worker", "workerid", "session", "sessionid", "proc", "processid"],
  ],
  type: ["type", ["status", "outcome", "event"]],
  f: ["f", ["op", "operation", "method", "function", "command", "action"]],
  key: ["key", ["k", "register", "object"]],
  value: ["value", ["arg", "args", "argument", "arguments", "input", "val"]],
  output: ["output", ["result", "response", "answer", "reply"]],
  from: [["from", "expected"]],
  to: [["to", "desired"]],
  call: [
    "call",
    ["invoke", "invoked", "calltime", "invocation", "calledat", "invokedat"],
    ["start", "begin", "started", "starttime", "startedat", "begintime"],
  ],
  return: [
    "return",
    ["returned", "returntime", "completed", "completion", "returnedat", "completedat"],
    ["end", "finish", "ended", "finished", "endtime", "endedat", "finishedat"],
  ],
  duration: [["duration", "latency", "elapsed", "took"]],
  time: ["time", ["timestamp", "ts", "at"]],
  index: ["index"],
  error: [["error", "err", "exception"]],
};

/** Fields that recorders write and no verdict depends on. */
const known = new Set(["opindex", "node", "host", "position", "id", "latency", "duration", "debug", "line", "level", "logger"]);

/** The fields of an event in the words of Jepsen and of our own files, with those that no verdict depends on. */
export const eventFields: ReadonlySet<string> = new Set(
  "process type f key value time index client error op-index op_index exception node host position link debug latency clock-offsets txn-id final?".split(
    " ",
  ),
);

/** What the names of a record's fields, or the header of a table, stand for. */
export interface Fields {
  readonly chosen: ChosenFields;
  /** How many nanoseconds a unit of a time is, when the name of its field says so. */
  readonly unitNs: {
    readonly call: number | undefined;
    readonly return: number | undefined;
    readonly duration: number | undefined;
    readonly time: number | undefined;
  };
  /** Names that have no meaning here. */
  readonly unused: readonly string[];
  /** True when each record is a whole operation with its two times, false when it is one event. */
  readonly areOperations: boolean;
}

const byRole = new Map(Object.entries(names) as [Role, readonly (string | readonly string[])[]][]);

/** What is known of a record before its names are looked at. */
export interface FieldContext {
  /** What the user says of some roles. */
  readonly columns?: ChosenFields;
  /** True if it is an event, which has one time; undefined if that must be inferred from its field names. */
  readonly isEvent?: boolean | undefined;
  /** False when other records may have fields that this one lacks. */
  readonly isComplete?: boolean;
  /** True when operations need no name, for a model of the user's own judges them. */
  readonly isOwnModel?: boolean;
}

/** @throws FormatError when two fields may hold the same, or when one that is needed is not found: it is asked for by name */
export function fieldsOf(
  all: readonly string[],
  line: number,
  { columns = {}, isEvent, isComplete = true, isOwnModel = false }: FieldContext = {},
): Fields {
  const plain = new Map(all.map((name) => [name, plainName(name)]));
  const chosen: Partial<Record<Role, string>> = {};
  for (const [role, name] of Object.entries(columns) as [Role, string][]) {
    if (!all.includes(name))
      throw new FormatError(line, `a field called "${name}", which --columns names as ${role}`, formatNameList(all));
    chosen[role] = name;
  }
  const taken = new Set(Object.values(chosen));
  const find = (role: Role): string | undefined => {
    if (chosen[role] !== undefined) return chosen[role];
    for (const group of byRole.get(role)!) {
      const wanted = typeof group === "string" ? [group] : group;
      const found = all.filter((name) => !taken.has(name) && wanted.includes(plain.get(name)!));
      if (found.length > 1) {
        const which = found.map((name) => `"${name}"`).join(" and ");
        throw new FormatError(
          line,
          `one field with ${meanings[role]}`,
          `${which}; specify it with --columns ${role}=${quoteName(found[0]!)}`,
        );
      }
      if (found.length === 1) {
        chosen[role] = found[0]!;
        taken.add(found[0]!);
        return found[0];
      }
    }
    return undefined;
  };
  for (const role of roles) if (isEvent !== true || (role !== "call" && role !== "return" && role !== "duration")) find(role);
  const areOperations = chosen.call !== undefined || (chosen.return !== undefined && chosen.duration !== undefined);
  const needed: readonly Role[] = areOperations ? (isOwnModel ? [] : ["f"]) : ["f", "type", "process"];
  if (Object.keys(chosen).length === 0 && all.some((name) => /^-?\d/.test(name)))
    throw new FormatError(
      line,
      "a header that names the columns, such as client,op,value,call,return",
      `the values ${formatNameList(all)}`,
    );
  for (const role of needed) {
    if (chosen[role] !== undefined) continue;
    const hint = role === "type" ? ", or the times of the call and of the return: --columns call=NAME,return=NAME" : "";
    throw new FormatError(
      line,
      `a field with ${meanings[role]}`,
      `only ${formatNameList(all)}; specify it with --columns ${role}=NAME${hint}`,
    );
  }
  if (areOperations && isComplete && chosen.return === undefined && chosen.duration === undefined)
    throw missingReturnError(all, line);
  const unused = all.filter((name) => !taken.has(name) && !known.has(plain.get(name)!) && !eventFields.has(name));
  rejectTypos(unused, chosen, line, areOperations);
  return {
    chosen,
    unitNs: {
      call: unitOf(chosen.call),
      return: unitOf(chosen.return),
      duration: unitOf(chosen.duration),
      time: unitOf(chosen.time),
    },
    unused,
    areOperations,
  };
}

/** Refuses a field whose name is almost that of a missing one: ignoring it would silently change the verdict. */
function rejectTypos(unused: readonly string[], chosen: ChosenFields, line: number, areOperations: boolean): void {
  const missing = (["key", "value", "time", "index"] as const).filter((role) => chosen[role] === undefined);
  const others = (["process", "key", "value", "output", "return", "duration"] as const).filter(
    (role) => chosen[role] === undefined,
  );
  // Short words are near to too many others.
  const words = areOperations ? others.flatMap((role) => byRole.get(role)!.flat()).filter((word) => word.length > 4) : [];
  for (const name of unused) {
    const meant = closest(name, missing) ?? words.find((word) => isOneTypoApart(plainName(name), word));
    if (meant !== undefined)
      throw new FormatError(line, `a field called "${meant}", or a clearly different name`, `"${name}"; rename it`);
  }
}

/** True when one letter too many, too few or wrong, or two that changed places, make one word of the other. */
function isOneTypoApart(word: string, other: string): boolean {
  let [start, end] = [0, 0];
  while (start < word.length && word[start] === other[start]) start++;
  while (end < word.length - start && end < other.length - start && word.at(-1 - end) === other.at(-1 - end)) end++;
  const [left, right] = [word.slice(start, word.length - end), other.slice(start, other.length - end)];
  return (
    left.length + right.length === 1 ||
    (left.length === 1 && right.length === 1) ||
    (left.length === 2 && left === [...right].reverse().join(""))
  );
}

/** The error for operations of which none has a time of its return. */
export function missingReturnError(all: readonly string[], line: number): FormatError {
  return new FormatError(
    line,
    `a field with ${meanings.return}`,
    `only ${formatNameList(all)}; specify it with --columns return=NAME`,
  );
}

/** How many names of a header are known: this distinguishes a header from a title above it. */
export function countKnownNames(all: readonly string[]): number {
  const words = new Set([...byRole.values()].flat(2));
  return all.filter((name) => words.has(plainName(name))).length;
}

/** "Start (ms)", "start_ms" and "startMs" are "start". */
function plainName(name: string): string {
  const words = wordsOf(name);
  if (words.length > 1 && Object.hasOwn(unitNs, words.at(-1)!)) words.pop();
  return words.join("");
}

function unitOf(name: string | undefined): number | undefined {
  const last = name === undefined ? undefined : wordsOf(name).at(-1);
  return last !== undefined && Object.hasOwn(unitNs, last) ? unitNs[last] : undefined;
}

function wordsOf(name: string): string[] {
  const apart = name.replace(/([\p{Ll}\p{N}])(\p{Lu})/gu, "$1 $2").toLowerCase();
  return apart.split(/[^\p{L}\p{N}]+/u).filter((word) => word !== "");
}

function formatNameList(all: readonly string[]): string {
  const some = all
    .slice(0, 12)
    .map((name) => `"${name}"`)
    .join(", ");
  return all.length > 12 ? `${some}, ...` : some;
}

function quoteName(name: string): string {
  return /^[\w.-]+$/.test(name) ? name : `'${name.replaceAll("'", "")}'`;
}
