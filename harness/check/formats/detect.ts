/** Detects the format of a history file from its beginning. */

import { headerOf } from "./csv.ts";
import { hasJepsenLines } from "./jepsen-text.ts";
import { tryParseJson } from "./json-text.ts";

/** The formats, by the name that --format takes. */
export const formatNames = ["jsonl", "json", "csv", "edn", "jepsen-text", "etcd-log", "kv-log"] as const;
export type FormatName = (typeof formatNames)[number];

/**
 * Detects the format from the start of a text. Undefined if the format is unknown, or if more text is needed.
 * @param isWhole true when that is all of the text
 */
export function detectFormat(beginning: string, isWhole = false): FormatName | undefined {
  const text = beginning.replace(/^(?:\s|;[^\n]*\n)+/, "");
  if (/^\{:process \d+, :type :\w+, :f :\w+, :key "/.test(text)) return "kv-log";
  if (/^(?:#[\w.\-/]+\s*)?[[(]?\s*(?:;[^\n]*\n\s*)*(?:#[\w.\-/]+\s*)?\{\s*:/.test(text) || /^[[(]\s*[\])]/.test(text))
    return "edn";
  if (/^\[?\s*\{\s*(?:["']|[A-Za-z_$][\w$]*\s*:)/.test(text)) return isJsonLines(text, isWhole) ? "jsonl" : "json";
  // Any line of a log may quote JSON, and JSON may quote a line of a log.
  const isJepsen = hasJepsenLines(text.replace(/\{\s*".*/g, "{}"));
  // The operations of a log may begin long after its first quotation.
  if (!isJepsen && !isWhole && /\bjepsen\.[a-z]/.test(text)) return undefined;
  if (!isJepsen && /^[^\n]{1,200}?\{\s*"[^\n]*\}\s*$/m.test(text) && !/^[^\n]*[,;\t]\s*"?\{/m.test(text)) return "jsonl";
  if (/^.*jepsen\.util\s+-\s/m.test(text)) return "etcd-log";
  if (hasJepsenLines(text)) return "jepsen-text";
  return looksLikeTable(text) ? "csv" : undefined;
}

/** True when the first line is a whole object. */
function isJsonLines(text: string, isWhole: boolean): boolean {
  const end = text.indexOf("\n");
  if (end === -1 && !isWhole) return !text.startsWith("[");
  const value = tryParseJson(end === -1 ? text : text.slice(0, end));
  if (value !== undefined) return !Array.isArray(value) && !isWrapper(value as object);
  // A line that was cut off is still a line; an object that goes on in the next one is not.
  return /^\{\s*"[^\n]*[^\s{[,][^\S\n]*$/m.test(text.slice(0, end === -1 ? undefined : end)) && !text.startsWith("[");
}

function isWrapper(value: object): boolean {
  return !("process" in value) && Object.values(value).some((one) => Array.isArray(one) && typeof one[0] === "object");
}

/** A header whose names are known; or else the same number of cells in each of the first rows. */
function looksLikeTable(text: string): boolean {
  if (headerOf(text) !== undefined) return true;
  // A cell within quotation marks may hold the delimiter.
  const [first, second] = text.replace(/"[^"\n]*"/g, '""').split(/\r?\n/);
  return [",", ";", "\t"].some((delimiter) => {
    const cells = first!.split(delimiter).length;
    return cells >= 4 && second !== undefined && second.split(delimiter).length === cells;
  });
}
