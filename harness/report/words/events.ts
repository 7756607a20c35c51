/** Formats each kind of trace record, in the same way for all reports. Stories, causes, timelines and pages all take it from here. */

import type { TraceRecord } from "../../sim/model/trace.ts";
import type { afterUnlock } from "../../sim/servers/delays.ts";
import { containerOf, isOfPlatform } from "../servers/words/containers.ts";
import { withFewBytes } from "./bytes.ts";
import { messageDetail, messageName } from "./messages.ts";
import { count, cut, formatData, formatRoughDuration, visible } from "./text.ts";

export type RecordOf<K extends TraceRecord["kind"]> = Extract<TraceRecord, { kind: K }>;

export interface OperationWords {
  /** "write x = 7" */
  asked(op: string): string;
  /** "-> ok", "-> failed: not the leader", "-> unknown: no response within 500 ms": what comes after `asked`. */
  outcome(returned: RecordOf<"return">): string;
}

export interface EventWords {
  /** Its symbol in a timeline. Empty for what concerns the whole cluster. */
  readonly sign: string;
  /** What happened, as a sentence without the name of the node: "is paused". */
  readonly text: string;
  /** The same for a narrow column or the side of a symbol. */
  readonly label: string;
}

/** The key to the signs. ASCII only, because timelines are read in editors, terminals and mails. */
export const legend: readonly string[] = [
  "->  sends      =>  sends, arrives twice   -h  sends, held back      -x  sends, lost      -/  sends, cut off",
  "<-  receives   x-  arrives, not received  @   timer                 w a t  disk: write, append, truncate; s  sync",
  "[   invokes    ]   returns                *   fact                  !   goal             #   log",
  "X   crash (x while down)                  ^   start, restart        Z   pause (z while paused)",
  "<>  is connected                          ><  loses its connection                 o   order             c   clock",
];

const sendSigns = { sent: "->", doubled: "=>", lost: "-x", cut: "-/", held: "-h" } as const;
const fates = { lost: "is lost", cut: "is cut off", held: "is held back", doubled: "is duplicated" } as const;
const unsent = { unconnected: ", unconnected", "half-open": ", the connection is half-open" } as const;
const drops = { down: "is down", cut: "is cut off", broken: "has lost the connection", full: "has a full queue" } as const;
const breaks = { crash: "the other end crashed", "time-out": "timed out", fault: "broken" } as const;
const stops = { crash: "crashes", "power-cut": "loses power", kill: "is killed", terminate: "has stopped" } as const;

const say = (sign: string, text: string, label = text): EventWords => ({ sign, text, label });
const versionText = ({ version }: RecordOf<"start" | "restart">): string =>
  version === undefined ? "" : ` (${version} version)`;
const withData = (text: string, data: unknown): string => (data === undefined ? text : `${text} ${formatData(data)}`);

export function eventWords(record: TraceRecord, operations: OperationWords): EventWords {
  switch (record.kind) {
    case "start":
      return say("^", `starts${versionText(record)}`);
    case "send": {
      const fate = fateText(record);
      const text = `sends ${messageName(record)} to ${record.to}${fate === "" ? "" : `, which ${fate}`}`;
      return say(sendSigns[record.fate], text, `${record.to} ${messageName(record)} ${messageDetail(record)}`.trimEnd());
    }
    case "deliver":
      return say("<-", receiptText(record), `${record.from} ${messageName(record)} ${messageDetail(record)}`.trimEnd());
    case "drop":
      return say(
        "x-",
        `misses ${messageName(record)} from ${record.from}: ${dropText(record)}`,
        `${record.from} ${messageName(record)}`,
      );
    case "connect":
      return say("<>", `is connected to ${record.peer}`, record.peer);
    case "disconnect": {
      const { peer, why, by } = record;
      return say("><", `loses its connection to ${peer}: ${breaks[why]}${blame(by)}`, `${peer} ${why}`);
    }
    case "order": {
      // An image may name another signal.
      if (record.order === "SIGTERM") return say("o", "receives its stop signal", "stop signal");
      if (record.breaks === undefined) return say("o", `receives the order ${visible(record.order)}`, visible(record.order));
      const { peer, heard } = record.breaks;
      return say("><", `loses its connections to ${peer}${heard ? "" : ", which does not notice"}`, `${peer} fault`);
    }
    case "timer":
      return say("@", timerText(record), withData(visible(record.name), record.data));
    case "write":
      return say("w", `writes ${visible(record.record)}`, `${visible(record.record)} ${formatData(withFewBytes(record.value))}`);
    case "append":
      return say(
        "a",
        `appends to ${visible(record.log)}`,
        `${visible(record.log)}[${record.index}] ${formatData(withFewBytes(record.value))}`,
      );
    case "truncate":
      return say("t", `truncates ${visible(record.log)} to ${record.length}`, `${visible(record.log)} to ${record.length}`);
    case "sync":
      return say("s", `syncs ${record.of === undefined ? "its disk" : visible(record.of)}`, "sync");
    case "fact":
      return say("*", factText(record));
    case "statement":
      return say("*", `runs for ${record.from}: ${statementText(record)}`, `${record.from} ${statementText(record)}`);
    case "goal":
      return say("!", `reaches the goal "${visible(record.name)}"`, visible(record.name));
    case "log":
      return say("#", logText(record), withData(visible(record.message), record.data));
    case "crash": {
      const { how = "crash" } = record;
      const cut = record.losses === undefined ? record.cut : undefined;
      return say(
        "X",
        crashText(record),
        `${stops[how]}${cut === undefined ? "" : ` ${cut.after}/${cut.of} ${visible(cut.handler)}`}`,
      );
    }
    case "restart":
      return say("^", `restarts${versionText(record)}`);
    case "wipe":
      return say("X", "has its disk wiped");
    case "disk":
      return say("X", `${visible(record.says)}${blame([record.by])}`, visible(record.says));
    case "delay": {
      const { call } = record;
      const place = `for ${formatRoughDuration(record.forUs)} ${call ?? `at ${visible(record.line)}`}`;
      const who = record.thread === undefined ? "a goroutine" : `its thread ${visible(record.thread)}`;
      const occasion = call === undefined ? describeOccasion(record.operation) : "";
      return say("z", `has ${who} delayed ${place}${occasion}`, `delayed ${place}`);
    }
    case "pause":
      return say("Z", "is paused");
    case "resume":
      return say("^", "resumes");
    case "clock":
      return say("c", `has its clocks at ${clockText(record)}${blame([record.by ?? ""])}`, `clock ${clockText(record)}`);
    case "invoke":
      return say("[", `invokes ${operations.asked(record.op)}`, operations.asked(record.op));
    case "return": {
      const outcome = operations.outcome(record);
      return say("]", `${operations.asked(record.op)} ${outcome}`, outcome);
    }
    case "fault":
      if (record.id === "")
        return say("", record.phase === "begin" ? visible(record.what) : `the ${record.fault ?? "fault"} ends`);
      return say("", `${visible(record.id)} ${record.phase === "begin" ? `begins: ${visible(record.what)}` : "ends"}`);
    case "heal":
      return say("", "all faults end", "heal: all faults end");
    case "violation": {
      const text = `${visible(record.check)} is violated`;
      return say("", text, `${text}: ${visible(record.sentence)}`);
    }
  }
}

function timerText({ name, data, settles }: RecordOf<"timer">): string {
  // A process of an app has one timer without a name, for whatever it waits for.
  if (!settles) return name === "" ? "continues" : `acts on its ${visible(name)} timer`;
  if (name !== "timeout") return name === "flushed" ? "ends a flush" : "ends a sleep";
  const { type, to } = data as { readonly type: string; readonly to: string };
  return `times out on its call ${visible(type)} to ${to}`;
}

/** " (crash-1)": the faults that are responsible, if any. */
function blame(by: readonly string[] = []): string {
  const names = by.filter((id) => id !== "").join(", ");
  return names === "" ? "" : ` (${visible(names)})`;
}

/** "is falsified and is lost (liar)": what became of a message. Empty for one that was simply sent. */
export function fateText({ fate, why, by, meant, again }: RecordOf<"send">): string {
  const lie = again === true ? ["is replayed"] : meant === undefined ? [] : ["is corrupted"];
  const became = [...lie, ...(fate === "sent" ? [] : [fates[fate]])].join(" and ");
  return became === "" ? "" : `${became}${why === undefined ? "" : unsent[why]}${blame(by)}`;
}

/** "n2 is down": why a message was lost at its receiver. */
export function dropText({ node, why }: RecordOf<"drop">): string {
  return `${node} ${drops[why]}`;
}

/** "receives Vote {term: 2} from n1" */
export function receiptText(record: RecordOf<"deliver">, detail = ""): string {
  return `receives ${messageName(record)}${detail === "" ? "" : ` {${detail}}`} from ${record.from}`;
}

/** "on Vote from n1", "on its election timer": what a node was handling. Empty if that says nothing. */
export function occasionText(record: TraceRecord | undefined, adjective = ""): string {
  if (record?.kind === "timer" && record.settles) return `when it ${timerText(record)}`;
  if (record?.kind === "timer") return record.name === "" ? "" : `on its ${visible(record.name)} timer`;
  return record?.kind === "deliver" ? `on ${adjective}${messageName(record)} from ${record.from}` : "";
}

/** "leader {term: 2}". The body of an HTTP request goes before the status: "POST /add {by: 3} -> 200". */
function logText(record: RecordOf<"log">): string {
  if (isOfPlatform(record) || isTimeoutNote(record)) return visible(record.message);
  const container = containerOf(record);
  return `logs${container === undefined ? "" : ` in the container ${visible(container)}`}: ${visible(record.message)}`;
}

function factText(record: RecordOf<"fact">): string {
  const { name, data, request = name, page } = record;
  if (page !== undefined) return visible(page.text);
  const container = containerOf(record);
  if (container !== undefined) return `the container ${visible(container)} ${visible(name)}`;
  const shown = formatData(data ?? {});
  return shown === "{}" ? visible(name) : `${visible(request)} ${shown}${visible(name.slice(request.length))}`;
}

/** A statement is cut to this length, so that its outcome fits into the line. */
const longestStatement = 100;

/** Cuts each UUID to its beginning, which is enough to know it again. */
export function withShortIds(text: string): string {
  return text.replace(/\b([\da-f]{8})(?:-[\da-f]{4}){3}-[\da-f]{12}\b/g, "$1...");
}

/** Leaves out what ORMs are long-winded about, such as the columns of a SELECT. */
function shortStatement({ text, language, reads = [] }: RecordOf<"statement">): string {
  const plain = withShortIds(visible(text));
  if (plain.length <= longestStatement || language !== "sql") return cut(plain, longestStatement);
  const unquoted = plain.replace(/'[^']*'|["`](\w+)["`]/g, (whole, name?: string) => name ?? whole);
  const [, select, from] = /^(select)\s.*?(?:\s(from\s.*))?$/i.exec(unquoted) ?? [];
  const tables = from ?? (reads.length === 0 ? undefined : `from ${visible(reads.join(", "))} ...`);
  return cut(select === undefined || tables === undefined ? unquoted : `${select} ... ${tables}`, longestStatement);
}

/** "update accounts ... -> UPDATE 1", "update accounts ... -> waits for api1's lock on accounts" */
function statementText(record: RecordOf<"statement">): string {
  const outcome = record.waitsFor === undefined ? (record.error ?? record.result) : waitText(record);
  const text = shortStatement(record);
  return outcome === undefined || outcome === record.verb ? text : `${text} -> ${visible(outcome)}`;
}

function waitText({ from, waitsFor, lockOn }: RecordOf<"statement">): string {
  const lock = waitsFor === from ? "another connection's lock" : `${waitsFor}'s lock`;
  return `waits for ${lock}${lockOn === undefined ? "" : ` on ${lockOn}`}`;
}

/** A statement as its sender's act: "runs ...", "waits for api1's lock on accounts: ...". `isLost`: its response never reached the sender. */
export function sentText(record: RecordOf<"statement">, isLost: boolean): string {
  const text = shortStatement(record);
  if (record.waitsFor !== undefined) return `${visible(waitText(record))}: ${text}`;
  const hasEffect = record.verb === "COMMIT" ? !record.rolledBack : record.writes !== undefined;
  if (!isLost || !hasEffect || record.error !== undefined) return `runs ${statementText(record)}`;
  return record.verb === "COMMIT"
    ? "COMMIT took effect, its response was lost"
    : `runs ${text}; it took effect, its response was lost`;
}

/** Shortens a source location to "raft.ts:214", and one in a dependency to "sharedb/lib/client/doc.js:12". */
export function shortSite(site: string): string {
  if (site.startsWith("node_modules/")) return visible(site.slice("node_modules/".length));
  return visible(site.slice(site.lastIndexOf("/") + 1));
}

/** "db.js:4", or for a line in a helper, "db.js:4, called from page.js:19". */
export function placeText(site: string, caller: string | undefined): string {
  return caller === undefined ? shortSite(site) : `${shortSite(site)}, called from ${shortSite(caller)}`;
}

/** A line of a Go dependency begins with its import path, of which the last folder is enough: "server/stream.go:5344". */
export function withoutImportPath(line: string): string {
  return visible(line.replace(/^[^/]*\.[^/]*\/(?:.*\/)?([^/]+\/[^/]+)$/, "$1"));
}

/** The label of the step in which a flush makes writes durable. */
const flushHandler = "timer disk.flush";

/** `fault`: the description of the fault, to show beside its id. `unsynced`: how many writes could have been lost. */
export function crashText(
  { how, lost, torn, cut, by, why, site, losses }: RecordOf<"crash">,
  { fault, unsynced = 0 }: { readonly fault?: string | undefined; readonly unsynced?: number } = {},
): string {
  const next = site === undefined ? "" : `, before ${shortSite(site)}`;
  const isInFlush = cut?.handler === flushHandler;
  // The effects of an app are those of its jobs, such as a charge.
  const unit = how === undefined ? "effect" : "action";
  const inHandler =
    cut === undefined
      ? ""
      : isInFlush
        ? ` just ${cut.after === 1 ? "before" : "after"} its flush${site === undefined ? "" : ` at ${shortSite(site)}`} is complete`
        : ` in its handler of ${visible(cut.handler.trim())}, after ${cut.after} of ${count(cut.of, unit)}${next}`;
  // A Linux server has no handlers.
  const inServer = site === undefined ? "" : ` at ${shortSite(site)}`;
  const place = losses === undefined ? inHandler : inServer;
  const share = unsynced > lost + torn ? `${lost} of ${unsynced} unsynced writes` : count(lost, "unsynced write");
  // The files of an app are kept as logs, so each of its writes is an append to the simulated disk.
  const half = torn === 0 ? "" : `; ${count(torn, how === undefined ? "append" : "write")} torn`;
  const died = why === undefined ? "" : `: ${visible(why)}`;
  const blamed = blame([fault === undefined || by === "" ? by : `${by}: ${fault}`]);
  return `${stops[how ?? "crash"]}${place}${died}${lost === 0 ? "" : `; ${share} lost`}${half}${blamed}`;
}

/** "+200 ms", "-1.5 s, 5000 ppm fast": how wrong the clocks of a node are. */
export function clockText({ offsetUs, ppm, frozen }: Pick<RecordOf<"clock">, "offsetUs" | "ppm" | "frozen">): string {
  const size = Math.abs(offsetUs);
  const offset = `${offsetUs < 0 ? "-" : "+"}${size >= 1_000_000 ? `${size / 1_000_000} s` : `${size / 1000} ms`}`;
  const still = frozen === undefined ? "" : `, ${frozen === "both" ? "both are" : `the ${frozen} is`} frozen`;
  return ppm === 0 ? `${offset}${still}` : `${offset}, ${Math.abs(ppm)} ppm ${ppm < 0 ? "slow" : "fast"}${still}`;
}

function describeOccasion(operation: string): string {
  return operation === ("the code after an unlock" satisfies typeof afterUnlock) ? ", after an unlock" : `, before ${operation}`;
}

/** Whether the simulator has logged this line about the timeout of a call or a quorum. */
export function isTimeoutNote({ event }: RecordOf<"log">): boolean {
  return event?.kind === "uncaught" || event?.kind === "awaited-later";
}

/** The caller of a write to the disk, if its line is in a helper that other lines call too. */
export function callerOfSharedWrite(trace: readonly TraceRecord[], write: TraceRecord): string | undefined {
  const callerOf = (one: TraceRecord): string | undefined =>
    one.kind === "write" || one.kind === "append" ? one.caller : undefined;
  const caller = callerOf(write);
  if (caller === undefined) return undefined;
  return trace.some((one) => one.site === write.site && (callerOf(one) ?? caller) !== caller) ? caller : undefined;
}
