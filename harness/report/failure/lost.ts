/** Describes a failing run's point of no return, and which parts the failure needs. */

import type { Need } from "../../run/failure/necessity.ts";
import type { NoReturn, Share } from "../../run/failure/no-return.ts";
import type { TracedRun } from "../../run/run.ts";
import { isOfApp } from "../../run/run.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { isHiddenId, withoutFaultIds, withRoundedShares } from "../cause/unnamed.ts";
import { messageName } from "../words/messages.ts";
import { count, cut, ms, visible } from "../words/text.ts";

/** When at least this share of the continuations fails, the run counts as lost. */
const lostFrom = 0.95;
/** A summary names so many parts in each of its lists. */
const maxNamed = 12;
const longest = { part: 28, what: 52, line: 200 } as const;

/**
 * "Point of no return: n1's crash at 386.000 ms. With different random choices from just before it, 12 of 100 runs failed; from just after it,
 * 100 of 100." `isTitled`: it stands under that heading already.
 */
export function noReturnSentence(noReturn: NoReturn | undefined, run: TracedRun, isTitled = false): string | undefined {
  if (noReturn === undefined) return undefined;
  const { jump, prefixes } = noReturn;
  const [first] = prefixes;
  if (jump === undefined) {
    if (first === undefined || first.of === 0) return undefined;
    return isLost(first)
      ? `No event was decisive: with different random choices from the start, ${formatFailedRuns(first)} failed too.`
      : `No single event was decisive: with different random choices from the start, ${formatFailedRuns(first)} failed.`;
  }
  const record = run.trace[jump.n - 1];
  const event = record === undefined ? "an event" : nameEvent(withoutFaultIds(run, record));
  const how = isLost(jump.after) ? (isTitled ? "" : "Point of no return: ") : "Turning point: ";
  return `${how}${event} at ${ms(jump.atUs)} ms. With different random choices from just before it, ${formatFailedRuns(jump.before)} failed; from just after it, ${jump.after.failed} of ${jump.after.of}.`;
}

function isLost({ failed, of }: Share): boolean {
  return failed >= of * lostFrom;
}

function formatFailedRuns({ failed, of }: Share): string {
  return `${failed} of ${count(of, "run")}`;
}

/** Names an event with a noun phrase: "n1's crash". */
function nameEvent(record: TraceRecord): string {
  const { node } = record;
  switch (record.kind) {
    case "deliver":
      return `${node}'s receipt of ${messageName(record)} from ${record.from}`;
    case "drop":
      return `the loss of ${messageName(record)} on its way to ${node}`;
    case "timer":
      return `${node}'s timer ${visible(record.name)}`.trimEnd();
    case "fact":
      return `${node}'s ${visible(record.name)}`;
    case "fault":
      return `the ${record.phase} of ${visible(record.id) || `the ${record.fault}`}`;
    case "return":
      return `the end of ${node}'s operation ${visible(record.op)}`;
    case "invoke":
      return `${node}'s operation ${visible(record.op)}`;
    case "pause":
      return `${node}'s pause`;
    case "resume":
      return `${node}'s resumption`;
    default:
      return `${node}'s ${record.kind}`;
  }
}

/** The parts of a story with what happens without each, a line each. Generated ids are omitted. */
export function needLines(needs: readonly Need[], run: TracedRun): string[] {
  const nameOf = ({ part, kind, id = "" }: Need): string => {
    if (kind === "operation" && isOfApp(run) && /^o\d+$/.test(id)) return "operation";
    if (!isHiddenId(run, id)) return part;
    return kind === "duration" ? "its duration" : "fault";
  };
  const rows = needs.map(({ what, without }, i) => ({
    part: cut(visible(nameOf(needs[i]!)), longest.part),
    what: cut(visible(withRoundedShares(what)), longest.what),
    without: visible(without),
  }));
  const width = (of: (row: (typeof rows)[number]) => string): number => Math.max(0, ...rows.map((row) => of(row).length));
  const [parts, whats] = [width(({ part }) => part), width(({ what }) => what)];
  return rows.map(({ part, what, without }) => cut(`${part.padEnd(parts)}  ${what.padEnd(whats)}  ${without}`, longest.line));
}

/** "9 of 10 parts: fault nap, operation o3, ...; without effect: length of nap". */
export function needsInShort(needs: readonly Need[], run: TracedRun): string {
  const nameOf = ({ part, id = "" }: Need): string =>
    isHiddenId(run, id) ? part.replace(id, run.plan.faults.find((fault) => fault.id === id)?.fault ?? "fault") : part;
  function named(list: readonly Need[]): string {
    const names = list.slice(0, maxNamed).map((need) => visible(nameOf(need)));
    return `${names.join(", ")}${list.length > maxNamed ? ` and ${list.length - maxNamed} more` : ""}`;
  }
  const needed = needs.filter((need) => need.needed);
  const idle = needs.filter((need) => !need.needed);
  const whole = `${needed.length} of ${count(needs.length, "part")}: ${named(needed)}`;
  return idle.length === 0 ? whole : `${whole}; without effect: ${named(idle)}`;
}

/** The curve, as a page draws it. */
export function curve({ prefixes, jump }: NoReturn): {
  readonly points: readonly { readonly atUs: number; readonly failed: number; readonly of: number }[];
  readonly jump?: { readonly n: number; readonly atUs: number };
} {
  const points = prefixes.map(({ atUs, failed, of }) => ({ atUs, failed, of }));
  return jump === undefined ? { points } : { points, jump: { n: jump.n, atUs: jump.atUs } };
}
