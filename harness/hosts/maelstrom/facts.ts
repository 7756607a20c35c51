/** Reads the facts that a program in any language records, each as a line of its log: `seedquake-fact leader {"term": 3}`. */

import type { MachineContext } from "../../sim/servers/machine.ts";
import { shortened } from "../../text/data.ts";
import { isMap } from "../common/maelstrom/messages.ts";

/** A logger may put its own prefix, such as the time, before the word. */
const marker = /(?:^|\s)seedquake-fact(?:\s+|$)/;
const form = /^(?:("(?:[^"\\]|\\.)+")|([^\s"{]+))\s*(.*)$/s;

/** The fact in a line, or undefined if it has none. A string says what is wrong with it. */
export function readFact(line: string): { readonly name: string; readonly data: object } | string | undefined {
  const found = marker.exec(line);
  if (found === null) return undefined;
  const [, quoted, bare, rest = ""] = form.exec(line.slice(found.index + found[0].length).trim()) ?? [];
  if ((quoted ?? bare) === undefined) return "has no name";
  try {
    const data: unknown = rest === "" ? {} : JSON.parse(rest);
    if (isMap(data)) return { name: bare ?? (JSON.parse(quoted!) as string), data };
  } catch {}
  return "has something other than a JSON object after its name";
}

/** Records the fact in a line that the node has printed, if there is one. */
export function recordFact(ctx: MachineContext, line: string): void {
  const fact = readFact(line);
  if (typeof fact === "object") ctx.fact(fact.name, fact.data);
  if (typeof fact !== "string") return;
  const sentence = `${ctx.id} printed \`${shortened(line, 200)}\`, a fact that ${fact}; write for example seedquake-fact leader {"term": 3}`;
  ctx.breach({ sentence, code: "not-a-message", data: { node: ctx.id } });
}
