/** The story of a race that was found with tests: the statements that conflict on one screen, and all statements for the report. */

import type { FromTest } from "../../run/failure/failure.ts";
import type { TracedRun } from "../../run/run.ts";
import { cut } from "../../text/data.ts";
import { adviceLines, adviceOf } from "../words/findings.ts";
import { shellQuote } from "../words/names.ts";
import { visible } from "../words/text.ts";
import { wrapped } from "../words/wrap.ts";

const minTextWidth = 40;
/** With more statements than this, each gets only one line. */
const maxWithTwoLines = 3;

const oneLine = (text: string): string => visible(text.replace(/\s+/g, " ").trim());
/** An ORM lists every column, which would push the table and the condition out of the line. */
const withoutColumns = (text: string): string => text.replace(/^(SELECT )(?:(?! FROM )[^,(])*,.*?( FROM |$)/i, "$1...$2");

/** The conflicting statements, then the rows, the remedy, and the option that would hide the finding. */
export function conflictLines({ conflict = [] }: FromTest, { violation }: TracedRun, width: number): string[] {
  const sites = conflict.map(({ site = "" }) => visible(site));
  const siteWidth = Math.max(0, ...sites.map(({ length }) => length));
  const statements = conflict.flatMap(({ client, text }, i) => {
    const head = `${client}  ${siteWidth === 0 ? "" : `${sites[i]!.padEnd(siteWidth)}  `}`;
    const textWidth = Math.max(minTextWidth, width - head.length);
    const [first = "", ...rest] = wrapped(withoutColumns(oneLine(text)), "", "", textWidth);
    if (rest.length === 0 || conflict.length > maxWithTwoLines) return head + cut([first, ...rest].join(" "), textWidth);
    return [head + cut(first, textWidth), " ".repeat(head.length) + cut(rest.join(" "), textWidth)];
  });
  return ["", ...statements, ...adviceLines(adviceOf(violation), width)];
}

/** Empty unless rows that the requests append to one table are all the evidence. */
export function ignoreLines({ onlyTable }: FromTest, width: number): string[] {
  if (onlyTable === undefined) return [];
  return [
    `ignore    --ignore ${visible(shellQuote(onlyTable))}`,
    ...wrapped("if an extra row in this table does no harm", " ".repeat(10), " ".repeat(10), width),
  ];
}

export function allStatementLines({ trace, history }: TracedRun, width: number): string[] {
  const lines = trace.flatMap((record) => {
    if (record.kind !== "statement") return [];
    const { operation, text, site, blocked, error, result } = record;
    const outcome = blocked === true ? "waits for a lock" : (error ?? result);
    const client = history.find(({ id }) => id === operation)?.client ?? "";
    const whole = `${text}${outcome === undefined ? "" : ` -> ${outcome}`}${site === undefined ? "" : ` (${site})`}`;
    return wrapped(oneLine(whole), `  ${client}  `, " ".repeat(8), width);
  });
  return lines.length === 0 ? [] : ["All statements, in order:", ...lines, ""];
}
