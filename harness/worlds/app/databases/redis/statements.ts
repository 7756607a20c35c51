/** A command and its reply in short, for stories and for faults that wait for one. */

import { isUtf8 } from "node:buffer";
import type { Statement as Stated } from "../../../../sim/model/trace.ts";
import { sha1 } from "./commands/scripts.ts";
import { formatScore } from "./numbers.ts";
import { errorOf, type Reply } from "./resp.ts";
import type { Statement } from "./server.ts";

const [longestText, longestWord, longestResult, mostWords] = [300, 60, 90, 30];

const cut = (text: string, most: number): string => (text.length > most ? `${text.slice(0, most - 3)}...` : text);

function wordText(word: string): string {
  const bytes = Buffer.from(word, "latin1");
  if (!isUtf8(bytes)) return `(${bytes.length} bytes)`;
  const text = cut(bytes.toString(), longestWord);
  return /^\S+$/.test(text) ? text : JSON.stringify(text);
}

function replyText(reply: Reply): string {
  if (reply === null) return "nil";
  if (typeof reply !== "object") return typeof reply === "string" ? wordText(reply) : String(reply);
  if (Array.isArray(reply)) return `[${reply.slice(0, mostWords).map(replyText).join(", ")}]`;
  if (reply.kind === "null-array") return "nil";
  if (reply.kind === "double") return formatScore(reply.value);
  return "text" in reply ? reply.text : replyText(reply.items as Reply[]);
}

export function describe({ request, keys, reply, hasWritten }: Statement): Omit<Stated, "from" | "connection"> {
  const [verb, ...args] = request.slice(0, mostWords).map((word, i) => (i === 0 ? wordText(word).toUpperCase() : wordText(word)));
  // A script's digest or its first comment would fill the line.
  if (verb!.startsWith("EVAL") && (request[1]?.length ?? 0) >= 40)
    args[0] = (verb!.startsWith("EVALSHA") ? args[0]! : sha1(request[1]!)).slice(0, 7);
  const error = reply === undefined ? undefined : errorOf(reply);
  const result = reply === undefined ? "blocks" : cut(replyText(reply), longestResult);
  return {
    language: "command",
    verb: verb!,
    text: cut([verb, ...args].join(" "), longestText),
    ...(error === undefined ? { result } : { error: cut(error, longestText) }),
    ...(keys.length === 0 ? {} : { [hasWritten ? "writes" : "reads"]: keys.slice(0, mostWords).map(wordText) }),
  };
}
