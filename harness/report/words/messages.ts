/** What a message is called in a story or a timeline. */

import type { Carried } from "../../sim/model/trace.ts";
import { fields, formatData, visible } from "./text.ts";

function field(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null ? (value as Readonly<Record<string, unknown>>)[name] : undefined;
}

/** Libraries name their messages by one of these fields. */
const namingFields = ["type", "kind"];
const maxWrappers = 3;

export function ownNameOf(message: unknown): readonly [field: string, name: string | number] | undefined {
  const found = namingFields.find((name) => ["string", "number"].includes(typeof field(message, name)));
  return found === undefined ? undefined : [found, field(message, found) as string | number];
}

/** The field that holds a wrapped message: the only one with an object, if that has a name or wraps a further message. */
export function wrapperFieldOf(message: unknown, depth = 0): string | undefined {
  if (depth === maxWrappers || !isObject(message)) return undefined;
  const [only, other] = Object.keys(message).filter((key) => isObject(field(message, key)));
  if (only === undefined || other !== undefined) return undefined;
  const inner = field(message, only);
  return (ownNameOf(inner) ?? wrapperFieldOf(inner, depth + 1)) === undefined ? undefined : only;
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** A message and those that it wraps, from the outermost inwards. */
export function layersOf(message: unknown, depth = 0): unknown[] {
  const wrapper = wrapperFieldOf(message, depth);
  return [message, ...(wrapper === undefined ? [] : layersOf(field(message, wrapper), depth + 1))];
}

/** "raft/AppendEntries" for a wrapped message, and "message/3" for one whose type is a number. */
function typeName(message: unknown): string {
  const names = layersOf(message).flatMap((layer) => ownNameOf(layer)?.[1] ?? []);
  return [...(typeof names[0] === "string" ? [] : ["message"]), ...names].join("/");
}

/** A protocol's message by its `type` and those of the messages that it wraps, a request by what is asked, a response by what it says. */
export function messageName({ channel, message, tcp, shown = message, contents }: Carried): string {
  switch (channel) {
    case "message": {
      if (typeof message === "string") return visible(message);
      if (tcp === undefined) return visible(typeName(shown));
      // The other fields of a segment belong to TCP.
      const name = String(field(message, "type") ?? "message");
      // Faults name a request without the tokens in its path, but a reader needs its ids. Its bytes are masked.
      const request = name.includes("*") ? /^[A-Z]+ [^ ?]+/.exec(String(field(message, "bytes")))?.[0] : undefined;
      if (request !== undefined) return visible(request);
      return visible(name === "message" ? (contents?.[0]?.name ?? name) : name);
    }
    case "request": {
      const f = field(field(message, "op"), "f");
      return typeof f === "string" && f !== "request" ? `request ${visible(f)}` : "request";
    }
    case "answer": {
      const kind = field(message, "kind");
      return typeof kind === "string" ? `answer ${visible(kind)}` : "answer";
    }
  }
}

/** The content of a message that has no fields, such as a string or a list. `seedquake/node` sends it in the field `$message`. */
export function bareContentOf({ channel, message, tcp, shown = message }: Carried): unknown {
  return channel !== "message" || tcp !== undefined || wrapperFieldOf(shown) !== undefined ? undefined : field(shown, "$message");
}

/** A string is written as in JavaScript. It often holds JSON, whose quotes need no escapes between single ones. */
export function formatBareContent(content: unknown): string {
  if (typeof content !== "string") return formatData(content);
  const quoted = visible(JSON.stringify(content));
  return content.includes('"') && !content.includes("'") ? `'${quoted.slice(1, -1).replaceAll('\\"', '"')}'` : quoted;
}

/**
 * The fields of a protocol's message other than `type`. Empty for requests and responses, which the clients' columns
 * show.
 */
export function messageDetail(record: Carried): string {
  const { channel, tcp, shown: message = record.message } = record;
  const bare = bareContentOf(record);
  if (bare !== undefined) return formatBareContent(bare);
  if (channel !== "message" || typeof message !== "object" || message === null || Array.isArray(message)) return "";
  const says = tcp !== undefined ? String(field(message, "says") ?? "") : undefined;
  const content = says === undefined ? message : parsePayload(says);
  if (content === undefined) return visible(says!);
  return fields(content)
    .filter(([key, value]) => key !== "type" || value !== field(message, "type"))
    .map(([key, value]) => `${visible(key)} ${formatData(value)}`)
    .join(", ");
}

/** Whether TCP sends this for itself, and no program ever sees it. */
export function isBookkeeping({ tcp }: Carried): boolean {
  return tcp === "ack" || tcp === "probe";
}

/** Parses a segment's payload if it is a JSON object. The segment's other fields belong to TCP. */
function parsePayload(bytes: unknown): object | undefined {
  if (typeof bytes !== "string" || !bytes.startsWith("{")) return undefined;
  try {
    return JSON.parse(bytes) as object;
  } catch {
    return undefined;
  }
}
