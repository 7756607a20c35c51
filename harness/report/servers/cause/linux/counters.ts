/** Finds the numbers in a server's log that had grown before a crash and are lower after it, such as a term that was not stored. */

import type { TraceRecord } from "../../../../sim/model/trace.ts";
import { numbersIn } from "./focus.ts";

interface PrintedLine {
  readonly record: TraceRecord;
  readonly text: string;
}

/** These get new numbers after every restart. */
const transientId = /\b(?:pid|process|thread|worker|connection|client|session|port|fd)\W{1,3}\d/i;

/** The only number of a line. Of several, it is unknown which one counts something. */
function numberOf({ text }: PrintedLine): number | undefined {
  const numbers = numbersIn(text).map(Number);
  return numbers.length === 1 && Number.isSafeInteger(numbers[0]) && !transientId.test(text) ? numbers[0] : undefined;
}

function onlyGrows(values: readonly number[]): boolean {
  return values.at(-1)! > values[0]! && values.every((value, i) => i === 0 || value >= values[i - 1]!);
}

/** By the first line with the lower number: the last number before the crash. */
export function decreasedCounters<Line extends PrintedLine>(
  trace: readonly TraceRecord[],
  byPattern: Iterable<readonly Line[]>,
): Map<Line, number> {
  const crashes = trace.filter(({ kind }) => kind === "crash");
  const decreased = new Map<Line, number>();
  if (crashes.length === 0) return decreased;
  const counted = [...byPattern].filter(([first]) => numberOf(first!) !== undefined);
  for (const same of counted.flatMap((lines) => [...Map.groupBy(lines, ({ record }) => record.node).values()])) {
    const ownCrashes = crashes.filter(({ node }) => node === same[0]!.record.node);
    const numbered = same.filter((line) => numberOf(line) !== undefined);
    const byProcess = Map.groupBy(numbered, ({ record }) => String(ownCrashes.filter(({ n }) => n < record.n).length));
    let earlier: number[] = [];
    for (const own of byProcess.values()) {
      const values = own.map((line) => numberOf(line)!);
      if (onlyGrows(earlier) && values[0]! < earlier.at(-1)!) decreased.set(own[0]!, earlier.at(-1)!);
      earlier = values;
    }
  }
  return decreased;
}
