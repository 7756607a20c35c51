/**
 * Chooses the caller that reports show with a line in a helper. All transactions or requests of a program may begin at one line of a
 * function such as `put` or `post`, so that line alone says nothing about any of them.
 */

import type { TraceRecord } from "../../../sim/model/trace.ts";
import { callerMark } from "../places.ts";

const fileOf = (line: string): string => line.slice(0, line.lastIndexOf(":"));

/** A line and those of its callers, from the innermost outwards. Until the run has ended, `caller` has all of them. */
function stackOf(record: TraceRecord): string[] | undefined {
  const { line, caller } = Object(record.kind === "fact" ? record.page : record.kind === "send" ? record.message : undefined);
  return typeof line === "string" && typeof caller === "string" ? [line, ...caller.split(callerMark)] : undefined;
}

/** The first line at which this stack parts from another way to its innermost line, or else the first one in another file. */
function chooseCaller(stack: readonly string[], ways: readonly (readonly string[])[]): string | undefined {
  const parting = stack.findIndex((line, i) => ways.some((other) => (other[i] ?? line) !== line));
  const outside = stack.findIndex((line) => fileOf(line) !== fileOf(stack[0]!));
  return stack[outside === -1 ? parting : Math.max(outside, parting)];
}

/** Leaves a single `caller` in the facts of tabs and in the segments that begin requests, and none unless the line is in a helper. */
export function withCallers(trace: readonly TraceRecord[]): TraceRecord[] {
  const distinct = new Map(trace.map(stackOf).flatMap((stack) => (stack === undefined ? [] : [[stack.join(), stack] as const])));
  const ways = Map.groupBy([...distinct.values()], ([line]) => line!);
  return trace.map((record) => {
    const stack = stackOf(record);
    if (stack === undefined) return record;
    const caller = chooseCaller(stack, ways.get(stack[0]!)!);
    const replace = <Part>({ caller: _all, ...part }: Part & { caller?: string }) => ({ ...part, ...(caller && { caller }) });
    if (record.kind === "fact") return { ...record, page: replace(record.page!) };
    return record.kind === "send" ? { ...record, message: replace(Object(record.message)) } : record;
  });
}
