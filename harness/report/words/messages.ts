/** What a message is called in a story or a timeline. */

import type { Carried } from "../../sim/model/trace.ts";
import { fields, formatData, visible } from "./text.ts";

function field(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null ? (value as Readonly<Record<string, unknown>>)[name] : undefined;
}

/** A protocol's message by its `type`, a request by what is asked, a response by what it says. */
export function messageName({ channel, message }: Carried): string {
  switch (channel) {
    case "message": {
      const type = field(message, "type") ?? message;
      return typeof type === "string" ? visible(type) : "message";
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

/**
 * The fields of a protocol's message other than `type`. Empty for requests and responses, which the clients' columns
 * show.
 */
export function messageDetail({ channel, message, tcp }: Carried): string {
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
