/** Describes the state of each process of an app when a job, request or node got stuck. Such a failure is an event that did not happen. */

import type { TracedRun } from "../../../run/run.ts";
import { isOfApp } from "../../../run/run.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { type RecordOf, shortSite } from "../../words/events.ts";
import { count, cut, ms, visible } from "../../words/text.ts";
import { connectionOf } from "../cause/apps/owners.ts";
import { type FailingStatement, failingStatements } from "./failing-statements.ts";

const longestStatement = 100;
const longestError = 200;
/** For each process and peer. */
const maxStatements = 3;

/** A connection that the running process of a node has opened. */
interface Link {
  readonly attempt: RecordOf<"send">;
  isAccepted: boolean;
  /** Whether the process that accepted it has ended, which the other one may not know yet. */
  isOrphaned?: true;
  end?: { readonly atUs: number; readonly how: string };
  /** The BEGIN of its open transaction. */
  begin?: RecordOf<"statement"> | undefined;
  last?: RecordOf<"statement">;
  /** The last command that has waited for data, such as BLPOP. */
  lastWait?: RecordOf<"statement">;
}

/** Whether the violation is about something that never happened: a response, a job, a start or a promised fact. */
export function isStuck({ story, violation }: TracedRun): boolean {
  if (!isOfApp({ story }) || violation === undefined) return false;
  const { family, check, code } = violation;
  return family === "liveness" || code === "missing" || code === "cannot-start" || (check === "done-once" && code === "lost");
}

interface ConnectionState {
  readonly lines: readonly string[];
  /** Whether it has no open connection to one of the peers that it has tried, a statement that keeps failing, or no longer waits for data. */
  readonly isSuspect: boolean;
}

const isOpen = ({ isAccepted, end }: Link): boolean => isAccepted && end === undefined;

/** Sentences about the failing statements, connections and transactions of each node's last process, by node. Clients are left out. */
export function connectionStates(run: TracedRun): ReadonlyMap<string, ConnectionState> {
  const { trace, history, violation } = run;
  const clients = new Set(history.map(({ client }) => client));
  const links = new Map<number, Link>();
  for (const record of trace) if (record.atUs <= violation!.atUs && !clients.has(record.node)) follow(links, record);
  const states = new Map<string, ConnectionState>();
  const failing = failingStatements(run).filter(({ last }) => !clients.has(last.from));
  for (const [node, own] of Map.groupBy(failing, ({ last }) => last.from))
    states.set(node, { lines: own.slice(0, maxStatements).map(describeFailing), isSuspect: true });
  const targetOf = ({ attempt }: Link): string => `${attempt.node} ${attempt.to}`;
  for (const target of new Set([...links.values()].map(targetOf))) {
    const own = [...links.values()].filter((link) => targetOf(link) === target);
    const { node, to } = own[0]!.attempt;
    // A pool closes a connection after an error, so the lack of one says nothing.
    if (!own.some(isOpen) && failing.some(({ last }) => last.from === node && last.node === to)) continue;
    const accepted = [...links.values()].filter((link) => targetOf(link) === `${to} ${node}` && isOpen(link) && !link.isOrphaned);
    const incoming = to === node ? 0 : accepted.length;
    const { lines = [], isSuspect = false } = states.get(node) ?? {};
    const endedWait = describeEndedWait(own);
    states.set(node, {
      lines: [...lines, ...describe(own, incoming), ...endedWait],
      isSuspect: isSuspect || endedWait.length > 0 || (!own.some(isOpen) && incoming === 0),
    });
  }
  return states;
}

function follow(links: Map<number, Link>, record: TraceRecord): void {
  const { node, atUs } = record;
  if (record.kind === "crash" || (record.kind === "fact" && record.exit !== undefined)) {
    // The attempts of a process that never runs again may be why it ended.
    for (const link of links.values()) if (link.attempt.node === node) link.end ??= { atUs, how: "ended with its process" };
    for (const link of links.values()) if (link.attempt.to === node && link.isAccepted) link.isOrphaned = true;
  } else if (record.kind === "order" && record.breaks !== undefined) {
    for (const link of links.values())
      if (link.attempt.node === node && link.attempt.to === record.breaks.peer) link.end ??= { atUs, how: "broken by a fault" };
  } else if (record.kind === "statement" && record.from !== node) {
    const link = links.get(record.connection);
    if (link === undefined) return;
    link.last = record;
    if (record.blocked && record.language !== "sql") link.lastWait = record;
    if (record.language !== "sql") return;
    if (/^(?:BEGIN|START)$/.test(record.verb) && !/;\s*(?:commit|end|rollback)\W*$/i.test(record.text)) link.begin ??= record;
    if (/^(?:COMMIT|ROLLBACK|ABORT)$/.test(record.verb) && !/^rollback\b.*\bto\b/i.test(record.text)) link.begin = undefined;
  } else if (record.kind === "send" || record.kind === "deliver") {
    const number = connectionOf(record);
    if (record.kind === "send" && record.tcp === "connect" && !links.has(number))
      links.set(number, { attempt: record, isAccepted: false });
    const link = links.get(Math.abs(number));
    if (link?.attempt.node !== node) return;
    if (record.tcp === "accept") link.isAccepted = true;
    const by = record.kind === "send" ? node : record.from;
    if (record.tcp === "end") link.end ??= { atUs, how: `closed by ${by}` };
    if (record.tcp === "reset") link.end ??= { atUs, how: Object(record.message).refused ? "refused" : `reset by ${by}` };
  }
}

const siteOf = ({ site }: TraceRecord): string => (site === undefined ? "" : ` (${shortSite(site)})`);
const quote = (record: RecordOf<"statement">): string => `${visible(cut(record.text, longestStatement))}${siteOf(record)}`;

function describeFailing({ last, sinceUs, times }: FailingStatement): string {
  const subject = `a ${last.language === "sql" ? "statement" : "command"} on ${last.node}`;
  const period = `${times} times from ${ms(sinceUs)} to ${ms(last.atUs)} ms`;
  return `${subject} keeps failing after the faults, ${period}: ${quote(last)} -> ${visible(cut(last.error!, longestError))}`;
}

/** A worker that has lost the connection on which it waits for jobs looks healthy, because its other connections are open. */
function describeEndedWait(links: readonly Link[]): string[] {
  const waited = links.filter(({ lastWait }) => lastWait !== undefined).sort((a, b) => a.lastWait!.atUs - b.lastWait!.atUs);
  const { lastWait, end } = waited.at(-1) ?? {};
  if (lastWait === undefined || end === undefined || waited.some(isOpen)) return [];
  const how = end.how.replace(/^(?!ended)/, "was ");
  return [
    `no longer waits on ${lastWait.node}: its last blocking command was ${quote(lastWait)} at ${ms(lastWait.atUs)} ms, and that connection ${how} at ${ms(end.atUs)} ms`,
  ];
}

/** `links`: from one node to one peer, oldest first. `incoming`: how many open connections the node has accepted from that peer. */
function describe(links: readonly Link[], incoming: number): string[] {
  const { attempt, isAccepted, end } = links.at(-1)!;
  const { to } = attempt;
  const open = links.filter(isOpen);
  const outcome =
    end === undefined
      ? isAccepted
        ? "still open"
        : "no response"
      : `${isAccepted ? "accepted, then " : ""}${end.how} at ${ms(end.atUs)} ms`;
  const statements = open.flatMap(({ begin, last }) => {
    if (last === undefined) return [];
    const waiting = `waiting${last.waitsFor === undefined ? "" : ` for a lock of ${last.waitsFor}`} since ${ms(last.atUs)} ms`;
    if (begin === undefined) return last.blocked ? [`${waiting} on ${to}: ${quote(last)}`] : [];
    const latest = last.blocked ? waiting : `last statement at ${ms(last.atUs)} ms`;
    const error = last.error === undefined ? "" : ` -> ${visible(cut(last.error, longestStatement))}`;
    return [`transaction open on ${to} since ${ms(begin.atUs)} ms; ${latest}: ${quote(last)}${error}`];
  });
  const total = open.length + incoming;
  const omitted = statements.length - maxStatements;
  return [
    `last connection attempt to ${to}:${Object(attempt.message).port} at ${ms(attempt.atUs)} ms${siteOf(attempt)}: ${outcome}`,
    `${total === 0 ? "no open connection" : count(total, "open connection")} to ${to}${incoming === 0 ? "" : ` (${incoming} opened by ${to})`}`,
    ...statements.slice(0, maxStatements),
    ...(omitted > 0 ? [`${count(omitted, "more connection")} to ${to} in a transaction or waiting`] : []),
  ];
}
