/** Reads tables: a header, then one event or one operation a row. Commas, semicolons, tabs or bars between the cells. */

import { parse } from "csv-parse/sync";
import { type EventReader, FormatError, type Sink } from "./event.ts";
import { countKnownNames, type Fields, fieldsOf } from "./fields.ts";
import { refuseDeepNesting, tryParseJson } from "./json-text.ts";
import { isEvent, type RecordOptions, Records, type Row } from "./records.ts";

const delimiters = [",", ";", "\t", "|"] as const;
/** The maximum number of title rows and empty rows above the header. */
const HEADER_WITHIN = 10;

/** The delimiter under which one of the first rows reads as a header, and that row; undefined when none does. */
export function headerOf(beginning: string): { readonly delimiter: string; readonly row: number } | undefined {
  const lines = beginning.split(/\r?\n|\r/).slice(0, HEADER_WITHIN);
  let best: { readonly delimiter: string; readonly row: number; readonly count: number } | undefined;
  for (const delimiter of delimiters) {
    for (const [row, line] of lines.entries()) {
      const count = countKnownNames(line.split(delimiter).map((cell) => cell.replace(/^\s*"|"\s*$/g, "")));
      if (count >= 2 && count > (best?.count ?? 0)) best = { delimiter, row, count };
    }
  }
  return best;
}

interface Cells {
  readonly record: readonly string[];
  readonly info: { readonly lines: number };
}

/** Held whole: a table is read when the file has ended. */
export function csvReader(sink: Sink, options: RecordOptions = {}): EventReader {
  let text = "";
  return {
    feed(chunk) {
      text += chunk;
    },
    end() {
      const header = headerOf(text.slice(0, 1 << 16)) ?? { delimiter: likelyDelimiter(text), row: 0 };
      const rows = cellsOf(text, header.delimiter);
      const first = rows.findIndex(({ info }) => info.lines > header.row);
      const names = rows[first]?.record.map((name) => name.trim());
      if (names === undefined) throw new FormatError(1, "a table with a header", "an empty file");
      const isEvents = rows.slice(first + 1, first + 20).some(({ record }) => isEvent(Object.fromEntries(record.entries())));
      const fields = fieldsOf(
        names.filter((name) => name !== ""),
        rows[first]!.info.lines,
        { ...options, ...(isEvents && { isEvent: true }) },
      );
      const records = new Records(sink, options);
      for (const name of fields.unused) sink.unusedField(name);
      for (const { record, info } of rows.slice(first + 1)) {
        if (isRule(record)) continue;
        if (record.length === 1 && names.length > 1 && /^\(\d+ rows?\)$/.test(record[0]!.trim())) continue;
        records.take(rowOf(names, record, fields, info.lines, header.delimiter), info.lines, fields);
      }
      records.end();
    },
  };
}

/** An empty row, or the line that Markdown and psql draw below a header. */
function isRule(cells: readonly string[]): boolean {
  return cells.every((cell) => /^[-:+=\s]*$/.test(cell) && cell.trim() !== "-");
}

function cellsOf(text: string, delimiter: string): readonly Cells[] {
  try {
    // The library's types do not know that `info` changes what is returned.
    return parse(text, {
      delimiter,
      record_delimiter: ["\r\n", "\n", "\r"],
      relax_column_count: true,
      trim: true,
      skip_empty_lines: true,
      info: true,
    }) as unknown as readonly Cells[];
  } catch (error) {
    const { lines, message } = error as { readonly lines?: number; readonly message: string };
    throw new FormatError(lines ?? 0, "a table whose quotation marks are closed", message.replace(/\.$/, ""));
  }
}

function likelyDelimiter(text: string): string {
  const [first = ""] = text.trimStart().split("\n");
  const counts = delimiters.map((delimiter) => first.split(delimiter).length);
  return delimiters[counts.indexOf(Math.max(...counts))]!;
}

function rowOf(names: readonly string[], cells: readonly string[], { chosen }: Fields, line: number, delimiter: string): Row {
  if (cells.length > names.length && cells.slice(names.length).some((cell) => cell.trim() !== "")) {
    throw new FormatError(
      line,
      `${names.length} cells, as in the header`,
      `${cells.length}; put quotation marks around a cell that holds the delimiter, such as "[1,2]"`,
    );
  }
  const times = new Set([chosen.call, chosen.return, chosen.duration, chosen.time]);
  return Object.fromEntries(
    names.map((name, i) => [name, times.has(name) ? timeCell(cells[i], delimiter) : cellValue(cells[i] ?? "", line)]),
  );
}

/**
 * A time stays text, which can hold more digits than a number. Spreadsheets of some countries write a decimal comma, and then no comma
 * between cells; where there is one, a comma within a number only groups its digits.
 */
function timeCell(cell = "", delimiter = ","): string {
  const text = cell.trim().replace(/(?<=\d)[\s\u00a0\u202f](?=\d{3}(?!\d))/g, "");
  if (delimiter === "," && /^\d{1,3}(?:,\d{3})+(?:\.\d+)?$/.test(text)) return text.replaceAll(",", "");
  return text.replace(/^(-?\d+),(\d+)$/, "$1.$2");
}

/** What databases, spreadsheets and other languages write for these. */
const constants: ReadonlyMap<string, null | boolean> = new Map([
  ...["", "null", "nil", "None", "NULL", "\\N"].map((name) => [name, null] as const),
  ...["true", "TRUE", "True"].map((name) => [name, true] as const),
  ...["false", "FALSE", "False"].map((name) => [name, false] as const),
]);

/** What a cell holds. Different texts are different values, but for constants and for 1.0, which pandas writes for 1. */
function cellValue(cell: string, line: number): unknown {
  const text = cell.trim().replace(/^(-?(?:0|[1-9]\d*))\.0$/, "$1");
  const constant = constants.get(text);
  if (constant !== undefined) return constant;
  const number = Number(text);
  if (String(number) === text && Number.isFinite(number) && (!Number.isInteger(number) || Number.isSafeInteger(number)))
    return number;
  const pair = /^[[(]\s*(-?\d+|null|nil|None)[\s,;]+(-?\d+|null|nil|None)\s*[\])]$/.exec(text);
  if (pair !== null) return [cellValue(pair[1]!, line), cellValue(pair[2]!, line)];
  if (!/^[[{]/.test(text)) return text;
  refuseDeepNesting(text, line);
  return tryParseJson(text) ?? text;
}
