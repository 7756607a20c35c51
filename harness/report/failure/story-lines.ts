/** Turns a trace record into a story line: its importance, who acted, and what happened. */

import type { TraceRecord } from "../../sim/model/trace.ts";
import { messageName } from "../words/messages.ts";
import type { OperationWords } from "../words/operations.ts";
import { orderText } from "../words/order-text.ts";
import { count, formatData, ms, visible, wordsOf } from "../words/text.ts";

/** Priorities for when not everything fits. Lower ranks are kept first. */
export const rank = { violation: 0, fault: 1, operation: 2, fact: 3, faultyMessage: 4, message: 5 } as const;
export type Rank = (typeof rank)[keyof typeof rank];

export interface StoryLine {
  /** The number of its record in the trace. */
  readonly n: number;
  readonly atUs: number;
  readonly rank: Rank;
  readonly who: string;
  /** What happened. For a message this is only its name; receivers and fate are added when it is printed. */
  readonly text: string;
  /** For a fact or an answer: the sender of the message that led to it. */
  readonly from?: string;
  /** Data was lost on a disk, which may break promises anywhere in the cluster. */
  readonly loses?: true;
  /** Marks the begin or end of an interval, such as a crash and its restart. Both lines are shown, or neither. */
  readonly lasting?: { readonly what: string; readonly ends: boolean };
  /**
   * Dropped if not everything fits, because a later line repeats it. Set on the beginning of a fault whose crash came
   * later.
   */
  readonly spare?: true;
  readonly message?: { readonly to: readonly string[]; readonly fate: string };
  /** For a fact: its statement, trigger and source location. `text` contains all three. */
  readonly parts?: { readonly what: string; readonly why: string; readonly where: string };
  /** Lines with the same key between two events of more weight are one line, with how often it happened. */
  readonly fold?: string;
  readonly times: number;
  /** The operation that begins or ends here. */
  readonly op?: { readonly id: string; readonly ends: boolean };
}

type Send = Extract<TraceRecord, { kind: "send" }>;

const fates = { lost: "is lost", cut: "is cut off", held: "is held back", doubled: "is sent twice" } as const;

/** How a fault tampered with the message before it was sent. */
function lieOf({ meant, again }: Send): string | undefined {
  return again === true ? "is replayed" : meant === undefined ? undefined : "is falsified";
}

const unsent = { unconnected: ", unconnected", "half-open": ", the connection is half-open" } as const;

/** What the network did to a message. Only faults cut and hold; loss and doubling may be the ordinary network. */
function sendLine(record: Send): StoryLine | undefined {
  const { n, atUs, node, to, channel, message, fate, by, why } = record;
  const lie = lieOf(record);
  if (fate === "sent" && lie === undefined) return undefined;
  const became = [...(lie === undefined ? [] : [lie]), ...(fate === "sent" ? [] : [fates[fate]])].join(" and ");
  const blame = by === undefined || by.length === 0 ? "" : ` (${visible(by.join(", "))})`;
  const isOrdinary = blame === "" && (fate === "lost" || fate === "doubled");
  const text = messageName(channel, message);
  return {
    n,
    atUs,
    rank: isOrdinary ? rank.message : rank.faultyMessage,
    who: node,
    text,
    message: { to: [to], fate: `${became}${why === undefined ? "" : unsent[why]}${blame}` },
    fold: `${node} ${text} ${became}${blame}`,
    times: 1,
  };
}

/** Shortens a source location to "raft.ts:214". */
function lineOf(site: string): string {
  return visible(site.slice(site.lastIndexOf("/") + 1));
}

type Crash = Extract<TraceRecord, { kind: "crash" }>;

/**
 * `begun`: the description of the fault that begins with this crash. It is included unless it names the node itself.
 */
function crashText({ node, lost, torn, cut, by, why, site }: Crash, begun: string | undefined): string {
  const next = site === undefined ? "" : `, before ${lineOf(site)}`;
  const place =
    cut === undefined
      ? ""
      : ` in its handler of ${visible(cut.handler.trim())}, after ${cut.after} of ${count(cut.of, "effect")}${next}`;
  const gone = lost === 0 ? "" : `; ${count(lost, "unsynced write")} lost`;
  const half = torn === 0 ? "" : `; ${count(torn, "append")} torn`;
  const more = begun === undefined || wordsOf(begun).has(node) ? "" : `: ${visible(begun)}`;
  const blame = by === "" ? "" : ` (${visible(by)}${more})`;
  const died = why === undefined ? "" : `: ${visible(why)}`;
  return `crashes${place}${died}${gone}${half}${blame}`;
}

/** How a story finds what led to a record. */
export interface Causes {
  of(n: number): TraceRecord | undefined;
  /** Whether this delivery is of a message that had come before: its second copy. */
  cameAgain(n: number): boolean;
  /** The description of this fault if it begins with a crash. The crash's line then reports it. */
  begunWith(id: string): string | undefined;
}

/** A message that was in flight this long is shown with its send time. */
const longUnderWayUs = 100_000;

/** What a node was handling when it stated a fact. The trigger often explains the bug. */
function trigger(cause: TraceRecord | undefined, causes: Causes): string {
  // A process of an app has one timer without a name, for whatever it waits for.
  if (cause?.kind === "timer") return cause.name === "" ? "" : `, on its ${visible(cause.name)} timer`;
  if (cause?.kind !== "deliver") return "";
  const sent = causes.of(cause.cause);
  const old = sent !== undefined && cause.atUs - sent.atUs >= longUnderWayUs ? `, sent at ${ms(sent.atUs)} ms` : "";
  const copy = causes.cameAgain(cause.n) ? "a second copy of " : "";
  return `, on ${copy}${messageName(cause.channel, cause.message)} from ${cause.from}${old}`;
}

const breaks = { crash: "the other end crashed", "time-out": "nothing arrived for too long", fault: "broken" } as const;

function fromOf(from: string | undefined): Pick<StoryLine, "from"> {
  return from === undefined ? {} : { from };
}

/** The line of a record; `undefined` when a story does without it. */
export function storyLine(record: TraceRecord, operations: OperationWords, causes: Causes): StoryLine | undefined {
  const { n, atUs, node } = record;
  const line = (own: Rank, who: string, text: string): StoryLine => ({ n, atUs, rank: own, who, text, times: 1 });
  const lasting = (what: string, ends: boolean) => ({ lasting: { what: `${what} ${node}`, ends } });
  switch (record.kind) {
    case "fault":
      return record.phase === "begin"
        ? { ...line(rank.fault, "fault", `${visible(record.id)} begins: ${visible(record.what)}`), ...lasting(record.id, false) }
        : { ...line(rank.fault, "fault", `${visible(record.id)} ends`), ...lasting(record.id, true) };
    case "heal":
      return line(rank.fault, "heal", "all faults end");
    case "crash": {
      const loses = record.lost + record.torn > 0 ? ({ loses: true } as const) : {};
      return { ...line(rank.fault, node, crashText(record, causes.begunWith(record.by))), ...loses, ...lasting("down", false) };
    }
    case "restart":
      return { ...line(rank.fault, node, "restarts"), ...lasting("down", true) };
    case "wipe":
      return { ...line(rank.fault, node, "has its disk wiped"), loses: true };
    case "disk":
      return { ...line(rank.fault, node, `${visible(record.says)} (${visible(record.by)})`), loses: true };
    case "pause":
      return { ...line(rank.fault, node, "is paused"), ...lasting("asleep", false) };
    case "resume":
      return { ...line(rank.fault, node, "resumes"), ...lasting("asleep", true) };
    case "order":
      return line(rank.fault, node, orderText(record.order));
    case "connect":
      return line(rank.message, node, `is connected to ${record.peer}`);
    case "disconnect": {
      const blame = record.by === undefined ? "" : ` (${visible(record.by.join(", "))})`;
      return line(rank.fact, node, `loses its connection to ${record.peer}: ${breaks[record.why]}${blame}`);
    }
    case "invoke":
      return { ...line(rank.operation, node, `invokes ${operations.asked(record.op)}`), op: { id: record.op, ends: false } };
    case "return": {
      const answer = causes.of(record.cause);
      const by = answer?.kind === "deliver" && record.outcome === "ok" ? answer.from : undefined;
      const text = `${operations.asked(record.op)} ${operations.outcome(record)}${by === undefined ? "" : `, from ${by}`}`;
      return { ...line(rank.operation, node, text), ...fromOf(by), op: { id: record.op, ends: true } };
    }
    case "fact": {
      const data = formatData(record.data ?? {});
      const name = visible(record.name);
      // For an HTTP request, the body goes before the status: POST /counter/add {by: 3} -> 200.
      const what = data === "{}" ? name : name.replace(/(?= -> \d+$)|$/, () => ` ${data}`);
      const cause = causes.of(record.cause);
      const why = trigger(cause, causes);
      const where = record.site === undefined ? "" : ` (${lineOf(record.site)})`;
      return {
        ...line(rank.fact, node, `${what}${why}${where}`),
        ...fromOf(cause?.kind === "deliver" ? cause.from : undefined),
        parts: { what, why, where },
        fold: `${node} fact ${name}`,
      };
    }
    case "send":
      return sendLine(record);
    case "deliver": {
      const send = causes.of(record.cause);
      if (send?.kind !== "send" || send.fate !== "held") return undefined;
      const name = messageName(record.channel, record.message);
      return line(rank.faultyMessage, node, `receives ${name} from ${record.from}, held back since ${ms(send.atUs)} ms`);
    }
    case "violation":
      return line(rank.violation, "", `${visible(record.check)} is violated`);
    default:
      return undefined;
  }
}
