/** A mutation: a bug that is planted in protocol code by changing one of its effects, described as plain data. */

import { effectKind } from "../contract/effects.ts";
import { channelNumber } from "../model/events.ts";
import type { DiskWrite } from "../node/disk.ts";
import { typeOf } from "../trace/moments.ts";

/**
 * What a mutation changes. Each operator stands for an error that real implementations have made: a forgotten line, or two lines in the
 * wrong order.
 *
 *     no-sync       the sync does nothing
 *     late-sync     the sync comes after the next messages of the same handler; a flush is not awaited
 *     no-write      the write, append or truncate is left out
 *     late-write    the write comes after the next messages of the same handler, behind its sync
 *     no-send       the message is not sent; for a broadcast, to no receiver
 *     no-reply      the client gets no response
 *     no-timer      the timer is not set
 *     no-cancel     the timer is not cancelled
 *     older         after a crash a record has its previous value, and a log lacks its last entry
 *     twice         a delivered message is handled a second time
 */
export const operators = [
  "no-sync",
  "late-sync",
  "no-write",
  "late-write",
  "no-send",
  "no-reply",
  "no-timer",
  "no-cancel",
  "older",
  "twice",
] as const;
export type Operator = (typeof operators)[number];

export interface Mutation {
  readonly operator: Operator;
  /** The type of the message, the kind of the response, or the name of the record, log or timer. "*": any. Empty for a sync. */
  readonly name: string;
  /** The line that calls ctx: "protocols/raft/part.ts:139". Absent for older and twice, which have no single line. */
  readonly site?: string;
  /** Limits the mutation to calls that came through this line. This is for a function with several callers. */
  readonly via?: string;
}

/**
 * Returns the id of a mutation, such as "no-write:copy@mine/mine.ts:88+mine/mine.ts:120". A mutation score lists this id, and
 * `replay --mutation` accepts it.
 */
export function mutationId({ operator, name, site, via }: Mutation): string {
  const place = site === undefined ? "" : `@${site}${via === undefined ? "" : `+${via}`}`;
  return `${operator}${name === "" ? "" : `:${name}`}${place}`;
}

const place = String.raw`[^@+]+:\d+`;
const form = new RegExp(String.raw`^([a-z-]+)(?::(.*?))?(?:@(${place})(?:\+(${place}))?)?$`);

/** Parses the id of a mutation. Returns undefined if the id is not valid. */
export function parseMutation(id: string): Mutation | undefined {
  const [, operator, name = "", site, via] = form.exec(id) ?? [];
  if (!isOperator(operator) || (site === undefined) !== (operator === "older" || operator === "twice")) return undefined;
  return { operator, name, ...(site === undefined ? {} : { site }), ...(via === undefined ? {} : { via }) };
}

function isOperator(text: string | undefined): text is Operator {
  return operators.some((operator) => operator === text);
}

/** The kinds of effects that a mutation can change. */
export type ActWord = "sync" | "write" | "send" | "reply" | "timer" | "cancel";

export interface Act {
  readonly word: ActWord;
  readonly name: string;
}

/** What an effect changes outside of the node's memory; undefined for facts, goals and log lines. */
export function actOf(kind: number, subject: unknown, detail: unknown, channel: number): Act | undefined {
  switch (kind) {
    case effectKind.sync:
    case effectKind.flush:
      return { word: "sync", name: "" };
    case effectKind.disk:
      return { word: "write", name: (subject as DiskWrite).name };
    case effectKind.send:
      if (channel === channelNumber.answer) return { word: "reply", name: (detail as { readonly kind: string }).kind };
      return { word: "send", name: channel === channelNumber.request ? "request" : typeOf(detail) };
    case effectKind.done:
      return { word: "reply", name: subject as string };
    case effectKind.setTimer:
      return { word: "timer", name: subject as string };
    case effectKind.cancelTimer:
      return { word: "cancel", name: subject as string };
    default:
      return undefined;
  }
}

/** The kind of effect that each operator changes. */
export const actOfOperator: Readonly<Record<Operator, ActWord | undefined>> = {
  "no-sync": "sync",
  "late-sync": "sync",
  "no-write": "write",
  "late-write": "write",
  "no-send": "send",
  "no-reply": "reply",
  "no-timer": "timer",
  "no-cancel": "cancel",
  older: undefined,
  twice: undefined,
};

/** Whether the mutation applies to an effect that this path of calls led to. */
export function matchesAct({ name, site, via }: Mutation, act: Act, path: () => readonly string[]): boolean {
  if (name !== "*" && name !== act.name) return false;
  const [first, ...callers] = path();
  return first === site && (via === undefined || callers.includes(via));
}
