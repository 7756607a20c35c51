/** Searches the steps, operations and events of a run, including the contents of its messages. */

import type { TraceRecord } from "../../../sim/model/trace.ts";
import { isBookkeeping } from "../../words/messages.ts";
import { contentOf } from "../causes.ts";
import { describeRecord } from "../describe.ts";
import { payloadOf } from "../payload.ts";
import type { Report } from "./report.ts";
import type { Target } from "./selection.ts";

/** The keys and values of some data, without quotes or escapes. */
function wordsIn(value: unknown): string {
  if (typeof value !== "object" || value === null) return value === undefined ? "" : String(value);
  return (Array.isArray(value) ? value : Object.entries(value).flat()).map(wordsIn).join(" ");
}

function textOf(record: TraceRecord, { view, operations }: Report): string {
  const content = "tcp" in record && record.channel === "message" ? Object.values(payloadOf(record) ?? {}) : contentOf(record);
  const written = record.kind === "fact" ? Object(record).contents : undefined;
  return wordsIn([describeRecord(record, view, operations), content, written, record.site]);
}

/** Returns a function that finds everything with all words of a query, in any case: first steps, then operations, then events. */
export function searchIn(report: Report): (query: string) => Target[] {
  let index: readonly (readonly [Target, string])[] | undefined;
  const build = (): NonNullable<typeof index> =>
    [
      ...report.steps.map(
        ({ who, text, aside, changes, details }, i) => [{ step: i + 1 }, wordsIn([who, text, aside, changes, details])] as const,
      ),
      ...report.history.operations.map(({ id, client, text }) => [{ operation: id }, wordsIn([id, client, text])] as const),
      ...report.view.records
        .filter((record) => !("channel" in record && isBookkeeping(record)))
        .map((record) => [{ event: record.n }, textOf(record, report)] as const),
    ].map(([target, text]) => [target, text.toLowerCase()]);
  return (query) => {
    const words = query.toLowerCase().split(/\s+/);
    index ??= build();
    return index.flatMap(([target, text]) => (words.every((word) => text.includes(word)) ? [target] : []));
  };
}
