/** Gives statements the line of the handler that made them, instead of the one line of a helper such as `db.query` through which all pass. */

import type { TraceRecord } from "../../../sim/model/trace.ts";
import { callerMark } from "../places.ts";

const withoutLiterals = (text: string): string => text.replace(/'(?:[^']|'')*'?|\d+/g, "?");
const fileOf = (line: string): string => line.replace(/:\d+$/, "");

/** Replaces each site that lists callers by a single line: the innermost that is no wrapper. */
export function withHandlerLines(trace: readonly TraceRecord[]): TraceRecord[] {
  const wrappers = findWrappers(trace);
  return trace.map((record) => {
    if (record.site?.includes(callerMark) !== true) return record;
    const lines = record.site.split(callerMark);
    const innermost = lines[0]!;
    const site = lines.find((line) => !wrappers.has(line)) ?? lines.find((line) => fileOf(line) !== fileOf(innermost));
    return { ...record, site: site ?? innermost };
  });
}

/** A line is a wrapper if its caller decides the statement: two ways of calling it have no statement in common. */
function findWrappers(trace: readonly TraceRecord[]): ReadonlySet<string> {
  const statements = new Map<string, Map<string, Set<string>>>();
  for (const record of trace) {
    if (record.kind !== "statement" || record.site === undefined) continue;
    const lines = record.site.split(callerMark);
    for (const [i, line] of lines.entries()) {
      const byCallers = statements.get(line) ?? new Map<string, Set<string>>();
      const callers = lines.slice(i + 1).join();
      if (callers === "") continue;
      statements.set(
        line,
        byCallers.set(callers, (byCallers.get(callers) ?? new Set<string>()).add(withoutLiterals(record.text))),
      );
    }
  }
  const isWrapper = (sets: readonly ReadonlySet<string>[]): boolean =>
    sets.some((one) => sets.some((other) => ![...one].some((text) => other.has(text))));
  return new Set([...statements].flatMap(([line, byCallers]) => (isWrapper([...byCallers.values()]) ? [line] : [])));
}
