/** Formats the messages of verdicts, naming the operations involved. */

import type { Operation } from "./history.ts";
import type { Model } from "./model.ts";
import { fingerprint } from "./search/fingerprint.ts";

/** "process 3, "read x -> 4" in [812.000 ms, 830.000 ms]", or "(lines 7-8)" where there are no times. */
export function formatOperation(operation: Operation, model: Model): string {
  return `process ${operation.client ?? operation.process}, "${describeOperation(operation, model)}" ${formatInterval(operation)}`;
}

/** "read x -> 4", with the name that the history has for the operation. */
export function describeOperation({ name, input, output, outcome }: Operation, model: Model): string {
  if (model.describe !== undefined) {
    const words = model.describe(input, outcome === "ok" ? output : undefined);
    const own = (input as { readonly f?: string } | null)?.f;
    return name !== undefined && own !== undefined && words.startsWith(own) ? name + words.slice(own.length) : words;
  }
  return outcome === "ok" ? `${formatValue(input)} -> ${formatValue(output)}` : formatValue(input);
}

/** In time when the operation knows its times, else by its lines, or else in positions. */
function formatInterval({ invoked, returned, outcome, invokedAtUs, returnedAtUs, line = 0, returnedLine }: Operation): string {
  const isOpen = returned === Infinity || outcome === "info";
  if (invokedAtUs === undefined && line > 0) return `(${formatLines(line, returnedLine)})`;
  if (invokedAtUs === undefined) return `at positions [${invoked}, ${isOpen ? "never" : returned}]`;
  const end = returned === Infinity || returnedAtUs === undefined ? "never" : formatMilliseconds(returnedAtUs);
  return `in [${formatMilliseconds(invokedAtUs)}, ${end}]`;
}

/** "line 7", "lines 7-8" */
export function formatLines(line: number, returnedLine = line): string {
  return returnedLine === line ? `line ${line}` : `lines ${line}-${returnedLine}`;
}

/** "812.000 ms", "never"; what is shorter than a microsecond in nanoseconds. */
export function formatMilliseconds(us: number): string {
  if (!Number.isFinite(us)) return "never";
  return us > 0 && us < 1 ? `${Math.round(us * 1000)} ns` : `${(us / 1000).toFixed(3)} ms`;
}

/** "2", "2 or 3", "one of 5 states" */
export function listStates(states: readonly unknown[], model: Model): string {
  const words = states.map((state) => model.describeState?.(state) ?? formatValue(state));
  if (words.length > 4) return `one of ${words.length === 16 ? "many" : words.length} states`;
  return words.length < 2 ? words.join("") : `${words.slice(0, -1).join(", ")} or ${words.at(-1)}`;
}

function formatValue(value: unknown): string {
  // The elements of a set are fingerprints already.
  const text = value instanceof Set ? `{${[...value].join(", ")}}` : (fingerprint(value) ?? String(value));
  return text.length <= 60 ? text : `${text.slice(0, 57)}...`;
}

/** Follows the remark that a read ended before the write of its value began. */
export const earlyReadAdvice = "The value may be left over from an earlier test, or the recorded order may be wrong.";
