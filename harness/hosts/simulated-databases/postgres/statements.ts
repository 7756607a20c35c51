/**
 * Follows the messages of a PostgreSQL connection to find out which statement runs and what its result is. Reports show the
 * statements, and faults can wait for one.
 */

import { isUtf8 } from "node:buffer";
import type { SqlClauses, Statement } from "../../../sim/model/trace.ts";
import { letterOf, problemOf, split, stringsOf, valuesAt } from "../../common/postgres-wire.ts";
import { cut } from "../cut.ts";
import { clausesOf } from "../sql-clauses.ts";

const [longestText, longestValue, longestResult, rowsShown] = [300, 40, 90, 3];
/** In characters. The pattern that removes them needs memory for each line. */
const maxLeadingComments = 100_000;

function valueText(value: Buffer | undefined): string {
  if (value === undefined) return "NULL";
  if (!isUtf8(value) || value.some((byte) => byte < 9)) return cut(`0x${value.toString("hex", 0, longestValue)}`, longestValue);
  const text = cut(value.toString(), longestValue);
  return /^-?\d+(?:\.\d+)?$/.test(text) ? text : `'${text}'`;
}

interface Parsed {
  readonly text: string;
  readonly clauses: SqlClauses | undefined;
}

const unknownStatement: Parsed = { text: "", clauses: undefined };

/** Most clients send the same few texts again and again. Those with values in them may all differ, so the cache is bounded. */
const parsedTexts = new Map<string, Parsed>();
const [maxCachedTexts, longestCachedText] = [1_000, 10_000];

function parse(sql: string): Parsed {
  const known = parsedTexts.get(sql);
  if (known !== undefined) return known;
  const text = sql
    .slice(0, maxLeadingComments)
    .replace(/^(?:\s*--.*\n)+/, "")
    .slice(0, 4 * longestText)
    .replace(/\s+/g, " ")
    .trim();
  const parsed = { text, clauses: clausesOf(sql, "postgres") };
  if (parsedTexts.size === maxCachedTexts) parsedTexts.clear();
  if (sql.length <= longestCachedText) parsedTexts.set(sql, parsed);
  return parsed;
}

export class StatementReader {
  /** The statement that the backend has been given, with its parameters filled in. */
  text: string | undefined;
  clauses: SqlClauses | undefined;
  private readonly prepared = new Map<string, Parsed>();
  private readonly portals = new Map<string, Parsed>();
  private lastParsed: string | undefined;
  private rows: string[] = [];
  private tag: string | undefined;
  private error: string | undefined;
  private rest: Buffer = Buffer.alloc(0);
  private readonly valueText: (value: Buffer | undefined) => string;

  /** `decode`: the text of a binary value, if it is known. */
  constructor(decode: (value: Buffer) => string | undefined = () => undefined) {
    this.valueText = (value) => (value && decode(value)) ?? valueText(value);
  }

  /** The first word of the statement, in capitals. END is another word for COMMIT. */
  get verb(): string {
    const word = /^(?:\/\*.*?\*\/|[\s(])*([a-z]+)/i.exec(this.text ?? "")?.[1]?.toUpperCase() ?? "";
    return word === "END" ? "COMMIT" : word;
  }

  /** Takes a message of the client. */
  asked(whole: Buffer): void {
    const letter = letterOf(whole);
    if (!"QPBE".includes(letter)) return;
    const [first = "", second = ""] = stringsOf(whole, 2);
    if (letter === "Q") {
      const { text, clauses } = parse(first);
      [this.text, this.clauses] = [cut(text, longestText), clauses];
    } else if (letter === "E") ({ text: this.text, clauses: this.clauses } = this.portals.get(first) ?? unknownStatement);
    else if (letter === "P") {
      const parsed = parse(second);
      this.lastParsed = parsed.text;
      this.prepared.set(first, parsed);
    } else {
      const formats = whole.indexOf(0, whole.indexOf(0, 5) + 1) + 1;
      const values = formats + 2 > whole.length ? [] : valuesAt(whole, formats + 2 + 2 * whole.readUInt16BE(formats));
      const fill = (place: string, n: string): string =>
        Number(n) <= values.length ? this.valueText(values[Number(n) - 1]) : place;
      const { text, clauses } = this.prepared.get(second) ?? unknownStatement;
      this.portals.set(first, { text: cut(text.replace(/\$(\d+)/g, fill), longestText), clauses });
    }
  }

  /** Takes bytes of the server, and returns the messages that they complete. */
  answered(bytes: Buffer): Buffer[] {
    const [messages, rest] = split(this.rest.length === 0 ? bytes : Buffer.concat([this.rest, bytes]));
    this.rest = rest;
    for (const whole of messages) {
      const letter = letterOf(whole);
      if (letter === "D" && this.rows.length <= rowsShown)
        this.rows.push(`(${valuesAt(whole, 5).map(this.valueText).join(", ")})`);
      else if (letter === "C") [this.tag] = stringsOf(whole, 1);
      else if (letter === "E") {
        const { code, text } = problemOf(whole);
        this.error = cut(`${code} ${text}`, longestText);
        // A statement may fail when it is only prepared.
        this.text ??= this.lastParsed && cut(this.lastParsed, longestText);
      }
    }
    return messages;
  }

  get outcome(): Pick<Statement, "result" | "rowCount" | "rolledBack" | "error"> {
    if (this.error !== undefined) return { error: this.error };
    const rows = this.rows.map((row, i) => (i < rowsShown ? row : "...")).join(" ");
    const isSelect = this.tag?.startsWith("SELECT") === true;
    const result = isSelect ? rows || "no rows" : `${this.tag ?? ""} ${rows}`.trim();
    // The protocol's command tag ends with the number of rows, if the command has one: "UPDATE 2", "INSERT 0 2".
    const rowCount = /\d+$/.exec(this.tag ?? "")?.[0];
    return {
      ...(result !== "" && { result: cut(result, longestResult) }),
      ...(rowCount !== undefined && { rowCount: Number(rowCount) }),
      ...(this.verb === "COMMIT" && this.tag === "ROLLBACK" && { rolledBack: true }),
    };
  }

  /** The statement has ended. */
  clear(): void {
    [this.text, this.lastParsed, this.tag, this.error, this.rows] = [undefined, undefined, undefined, undefined, []];
    this.clauses = undefined;
  }
}
