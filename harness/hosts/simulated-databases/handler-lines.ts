/** Gives statements the line of the handler that made them, instead of the one line of a helper such as `db.query` through which all pass. */

import type { TraceRecord } from "../../sim/model/trace.ts";
import { callerMark, columnMark } from "../nodejs/places.ts";

const withoutLiterals = (text: string): string => text.replace(/'(?:[^']|'')*'?|\d+/g, "?");
const lineOf = (call: string): string => call.split(columnMark)[0]!;
const fileOf = (call: string): string => lineOf(call).replace(/:\d+$/, "");

/** Replaces each site that lists callers by a single line: the innermost that is no wrapper. */
export function withHandlerLines(trace: readonly TraceRecord[]): TraceRecord[] {
  const wrappers = findWrappers(trace);
  const innermost = new Set(trace.map(({ site }) => site?.split(callerMark)[0]));
  const helperFiles = new Set([...wrappers].filter((call) => innermost.has(call)).map(fileOf));
  return trace.map((record) => {
    if (record.site?.includes(columnMark) !== true) return record;
    const calls = record.site.split(callerMark);
    const own = calls.filter((call) => !wrappers.has(call));
    // A helper writes BEGIN and COMMIT itself, so only its file shows that the line is no handler's.
    const namesData = record.kind === "statement" && (record.reads ?? record.writes) !== undefined;
    const outside = own.find((call) => !helperFiles.has(fileOf(call)));
    const call = (namesData ? undefined : outside) ?? own[0] ?? calls.find((one) => fileOf(one) !== fileOf(calls[0]!));
    return { ...record, site: lineOf(call ?? calls[0]!) };
  });
}

/** A call is a wrapper if its caller decides the statement: two ways of reaching it have no statement in common. */
function findWrappers(trace: readonly TraceRecord[]): ReadonlySet<string> {
  const statements = new Map<string, Map<string, Set<string>>>();
  for (const record of trace) {
    if (record.kind !== "statement" || record.site === undefined) continue;
    const lines = record.site.split(callerMark);
    for (const [i, line] of lines.entries()) {
      const byCallers = statements.get(line) ?? new Map<string, Set<string>>();
      const callers = lines
        .slice(i + 1)
        .map((caller) => `${caller},`)
        .join("");
      if (callers === "") continue;
      statements.set(
        line,
        byCallers.set(callers, (byCallers.get(callers) ?? new Set<string>()).add(withoutLiterals(record.text))),
      );
    }
  }
  // Long lists of callers are cut short, so one that begins with the other may be the same.
  const isWrapper = (ways: readonly (readonly [callers: string, texts: ReadonlySet<string>])[]): boolean =>
    ways.some(([one, own]) =>
      ways.some(([other, theirs]) => !one.startsWith(other) && !other.startsWith(one) && own.isDisjointFrom(theirs)),
    );
  return new Set([...statements].flatMap(([call, byCallers]) => (isWrapper([...byCallers]) ? [call] : [])));
}
