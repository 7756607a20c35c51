/** Summarizes a Redis command and its reply, for reports and for faults that wait for a command. */

import { isUtf8 } from "node:buffer";
import type { Statement as Stated } from "../../../sim/model/trace.ts";
import { cut } from "../cut.ts";
import { sha1 } from "./commands/scripts.ts";
import { formatScore } from "./numbers.ts";
import { errorOf, type Reply } from "./resp.ts";
import type { Statement } from "./server.ts";

const [longestText, longestWord, longestResult, maxWords] = [300, 60, 90, 30];

/** Printable ASCII without spaces, which most words are. It is shown as it is. */
const plainWord = /^[!-~]+$/;

function wordText(word: string): string {
  if (word.length <= longestWord && plainWord.test(word)) return word;
  const bytes = Buffer.from(word, "latin1");
  if (!isUtf8(bytes)) return `(${bytes.length} bytes)`;
  const text = cut(bytes.toString(), longestWord);
  return /^\S+$/.test(text) ? text : JSON.stringify(text);
}

function replyText(reply: Reply): string {
  if (reply === null) return "nil";
  if (typeof reply !== "object") return typeof reply === "string" ? wordText(reply) : String(reply);
  if (Array.isArray(reply)) return `[${reply.slice(0, maxWords).map(replyText).join(", ")}]`;
  if (reply.kind === "null-array") return "nil";
  if (reply.kind === "double") return formatScore(reply.value);
  return "text" in reply ? reply.text : replyText(reply.items as Reply[]);
}

function countValues(reply: Reply): number {
  if (reply === null) return 0;
  if (typeof reply !== "object") return 1;
  if (Array.isArray(reply)) return reply.length;
  if (reply.kind === "null-array") return 0;
  return "items" in reply ? reply.items.length : 1;
}

function wordsOf(request: readonly string[]): string[] {
  return request.slice(0, maxWords).map((word, i) => (i === 0 ? wordText(word).toUpperCase() : wordText(word)));
}

function writeTexts(writes: Statement["writes"]): string[] {
  const texts: string[] = [];
  for (let at = 0; at < writes.length && texts.length < maxWords; at += 2 + Number(writes[at + 1]))
    texts.push(cut(wordsOf(writes.slice(at + 2, at + 2 + Number(writes[at + 1]))).join(" "), longestText));
  return texts;
}

export function describe({ request, keys, reply, writes }: Statement): Omit<Stated, "from" | "connection"> {
  const [verb, ...args] = wordsOf(request);
  const hasWritten = writes.length > 0;
  // A script's digest or its first comment would fill the line.
  if (verb!.startsWith("EVAL") && (request[1]?.length ?? 0) >= 40)
    args[0] = (verb!.startsWith("EVALSHA") ? args[0]! : sha1(request[1]!)).slice(0, 7);
  const error = reply === undefined ? undefined : errorOf(reply);
  const outcome =
    reply === undefined
      ? ({ result: "blocks", blocked: true } as const)
      : { result: cut(replyText(reply), longestResult), rowCount: countValues(reply) };
  return {
    language: "command",
    verb: verb!,
    text: cut([verb, ...args].join(" "), longestText),
    ...(error === undefined ? outcome : { error: cut(error, longestText) }),
    ...(keys.length === 0 ? {} : { [hasWritten ? "writes" : "reads"]: keys.slice(0, maxWords).map(wordText) }),
    ...(hasWritten && (verb!.startsWith("EVAL") || verb === "EXEC") && { innerWrites: writeTexts(writes) }),
  };
}
