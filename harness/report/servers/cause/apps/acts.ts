/**
 * Turns the trace of a hosted app into the steps that its story can show: statements, requests that it served, file writes and facts.
 */

import type { TracedRun } from "../../../../run/run.ts";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import { eventWords, type RecordOf, sentText } from "../../../words/events.ts";
import { messageName } from "../../../words/messages.ts";
import { cut, formatData, visible } from "../../../words/text.ts";
import { libraryWords } from "./jobs.ts";
import { findLostResponses } from "./lost-responses.ts";
import { connectionOf, ownersOf } from "./owners.ts";

export interface Act {
  readonly record: RecordOf<"statement" | "fact">;
  /** "answer": to a client; "call": a response to another server; "stated": a fact that the app's file defines; "other": files and exits. */
  readonly kind: "statement" | "answer" | "call" | "stated" | "other";
  readonly who: string;
  readonly text: string;
  readonly site: string | undefined;
  /** The operation for which it happened. */
  readonly owner: string | undefined;
  /** Equal for acts that are the same in two runs, whatever their random ids and times. */
  readonly key: string;
  /** Whether it may have changed something. */
  readonly writes: boolean;
  /** It waited for a lock, failed, or its response was lost. */
  readonly isOdd: boolean;
  /** It only asked whether there is work, is the greeting of a driver, or belongs to the start. */
  readonly isRoutine: boolean;
}

const longestResponse = 60;
/** An act of a process's own accord that happens this often with the same outcome is a poll. */
const minPolls = 4;
const emptyBodies = new Set(["", "null", "[]", "{}"]);
const greetings = new Set(["INFO", "CLIENT", "HELLO", "AUTH", "PING", "PRAGMA", "SHOW"]);
const random = /\b[\da-f]{8}-[\da-f-]{8,}|\b[\da-f]{16,}|\d{4}-\d\d-\d\d[T ][\d:.+]*Z?|\b1\d{12}\b/gi;
const noOperations = { asked: (op: string) => op, outcome: () => "" };

/** Whether an act is background work that is no operation of the plan. */
export const isUnplanned = (owner: string | undefined): boolean => owner === undefined || owner.startsWith("job-");

export function actsOf({ trace, history, goals }: TracedRun): Act[] {
  const owners = ownersOf(trace);
  const isLost = findLostResponses(trace);
  const inWords = libraryWords(trace);
  const clients = new Set(history.map(({ client }) => client));
  const acts = trace.flatMap((record): Omit<Act, "key">[] => {
    const common = { owner: owners.get(record.n), site: record.site, who: record.node };
    if (record.kind === "statement") {
      const { verb, writes, reads, rowCount, blocked, error, waitsFor, from } = record;
      const words = inWords(record);
      if (words === "") return [];
      const isEmpty = rowCount === 0 || blocked === true || error !== undefined;
      const changes = (writes !== undefined && !isEmpty) || verb === "COMMIT" || verb === "END";
      const isOdd = waitsFor !== undefined || error !== undefined || (changes && isLost(record));
      const isGreeting =
        greetings.has(verb) || ((verb === "SELECT" || verb === "SET") && (reads ?? writes) === undefined && !isOdd);
      const isRoutine = isGreeting || (isUnplanned(common.owner) && !isOdd && !changes && (isEmpty || reads === undefined));
      return [
        {
          ...common,
          record,
          kind: "statement",
          who: from,
          text:
            words === undefined
              ? sentText(record, isLost(record))
              : `${words}${isLost(record) ? ", and the response is lost" : ""}`,
          writes: changes,
          isOdd,
          isRoutine,
        },
      ];
    }
    if (record.kind !== "fact" || record.page !== undefined) return [];
    const { text } = eventWords(record, noOperations);
    if (record.request === undefined) {
      const kind = goals.includes(record.name) ? "stated" : "other";
      return [{ ...common, record, kind, text, writes: kind === "other", isOdd: false, isRoutine: false }];
    }
    const { to, said } = responseOf(trace, record);
    const status = Number(record.name.slice(-3));
    const isCall = to !== undefined && !clients.has(to);
    const isIdle =
      Object.keys(Object(record.data)).length === 0 && emptyBodies.has(said) && status < 400 && common.owner === undefined;
    return [
      {
        ...common,
        record,
        kind: isCall ? "call" : "answer",
        text: `${text}${isCall && said !== "" ? ` ${shown(said)}` : ""}${to === undefined ? "" : `, requested by ${to}`}`,
        writes: !/^(?:GET|HEAD) /.test(record.request) && status < 300 && !isIdle,
        isOdd: status >= 500,
        isRoutine: isIdle,
      },
    ];
  });
  const keyed = acts.map((act) => ({ ...act, key: keyOf(act, trace) }));
  const times = countKeys(keyed);
  const isPoll = ({ owner, key, kind, isOdd }: Act): boolean =>
    isUnplanned(owner) && kind !== "stated" && !isOdd && times.get(key)! >= minPolls;
  // Migrations and the clients' setup come before the first operation and the first fault.
  const beginsAt = trace.find(({ kind }) => kind === "invoke" || kind === "fault")?.n ?? 0;
  // Queue libraries on several nodes collide while they create their tables, and expect that.
  const hasJobs = trace.some((record) => record.kind === "statement" && record.job !== undefined);
  const isStart = ({ record, kind, isOdd }: Act): boolean =>
    record.n < beginsAt && kind !== "stated" && kind !== "other" && (!isOdd || hasJobs);
  return keyed.map((act) => (isPoll(act) || isStart(act) ? { ...act, isRoutine: true } : act));
}

/** A text without its random ids and times. */
export const withoutRandom = (text: string): string => text.replace(random, "#");

export function countKeys(acts: readonly Act[]): Map<string, number> {
  const times = new Map<string, number>();
  for (const { key } of acts) times.set(key, (times.get(key) ?? 0) + 1);
  return times;
}

/** Servers of one role are interchangeable, and so are those who ask them. A fact is about its own node. */
function keyOf({ record, kind }: Omit<Act, "key">, trace: readonly TraceRecord[]): string {
  const parts =
    record.kind === "statement"
      ? [record.text, record.result, record.error, record.waitsFor !== undefined]
      : [
          kind === "stated" ? record.node : "",
          record.name,
          formatData(record.data),
          kind === "call" ? responseOf(trace, record).said : "",
        ];
  return withoutRandom(parts.join(" "));
}

/** Who asked, and the body of the response. The fact is stated just before the response's last bytes are sent. */
function responseOf(trace: readonly TraceRecord[], fact: RecordOf<"fact">): { readonly to?: string; readonly said: string } {
  for (let i = fact.n; trace[i]?.atUs === fact.atUs; i++) {
    const record = trace[i]!;
    const isResponse = record.kind === "send" && record.node === fact.node && record.tcp === "data" && connectionOf(record) < 0;
    if (isResponse && messageName(record) === fact.name.slice(-3))
      return { to: record.to, said: String(Object(record.message).says ?? "") };
  }
  const asked = trace[(fact.follows ?? fact.cause) - 1];
  return { ...(asked?.kind === "deliver" && messageName(asked) === fact.request && { to: asked.from }), said: "" };
}

function shown(said: string): string {
  try {
    return cut(formatData(JSON.parse(said)), longestResponse);
  } catch {
    return cut(visible(said), longestResponse);
  }
}
