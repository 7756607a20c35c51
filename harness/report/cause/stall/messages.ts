/** Describes a series of similar messages or log lines as one. */

import type { Carried } from "../../../sim/model/trace.ts";
import type { RecordOf } from "../../words/events.ts";
import { bareContentOf, formatBareContent, layersOf, messageName, ownNameOf, wrapperFieldOf } from "../../words/messages.ts";
import { cut, fields, formatData, visible } from "../../words/text.ts";
import { shortValue } from "./fields.ts";

const longestContent = 130;
const longestField = 60;
const longestLine = 200;

/** The fields of a message without its name, and without the message that it wraps. */
function ownFields(layer: unknown, depth: number): [string, unknown][] {
  const omitted = [ownNameOf(layer)?.[0], wrapperFieldOf(layer, depth)];
  return fields(layer as object).filter(([name]) => !omitted.includes(name));
}

/** What a message says, without the fields that only address it. */
function contentOf(record: Carried): [string, unknown][] {
  const { channel, tcp, shown: message = record.message } = record;
  if (typeof message !== "object" || message === null || Array.isArray(message)) return [];
  const all = fields(message);
  if (tcp !== undefined) return all.filter(([name, value]) => name === "says" && value !== "");
  const envelope = { message: ["type", "msg_id", "in_reply_to"], answer: ["request", "kind"], request: undefined }[channel];
  if (envelope === undefined) return [];
  const own = channel === "message" ? layersOf(message).flatMap(ownFields) : all;
  return own.filter(([name]) => !envelope.includes(name));
}

/** A text with its numbers left out, so that the lines of one log statement are equal. */
export const shapeOf = (text: string): string => text.replace(/\d+/g, "#").slice(0, longestLine);

/** Equal for messages that have the same name, flags and reason. An acceptance and a refusal are different kinds. */
export function kindOfMessage(record: Carried): string {
  const flags = contentOf(record).flatMap(([name, value]) => {
    if (typeof value === "boolean") return [`${name} ${value}`];
    return ["reason", "code"].includes(name) || (name === "says" && messageName(record) === "data") ? [shapeOf(`${value}`)] : [];
  });
  return [messageName(record), ...flags].join("|");
}

/** "Append {term: 3..9, index: 5}": a field that differs among the messages is shown with its first and last number, or its last value as an example. */
export function describeMessages(series: readonly Carried[], longest = longestContent): string {
  const last = series.at(-1)!;
  const bare = bareContentOf(last);
  if (bare !== undefined) {
    const text = formatBareContent(bare);
    const isExample = text !== formatBareContent(bareContentOf(series[0]!));
    return `${messageName(last)} ${isExample ? "e.g. " : ""}${cut(text, longest)}`;
  }
  const first = new Map(contentOf(series[0]!));
  const content = contentOf(last).map(([name, value]) => {
    if (last.tcp !== undefined) return JSON.stringify(visible(cut(String(value), longestContent)));
    const was = first.get(name);
    const text = shortValue(value, longestField);
    if (formatData(was) === formatData(value)) return `${visible(name)}: ${text}`;
    return `${visible(name)}: ${typeof was === "number" && typeof value === "number" ? `${formatData(was)}..` : "e.g. "}${text}`;
  });
  if (content.length === 0) return messageName(last);
  if (last.tcp !== undefined) return `${messageName(last)} ${content[0]}`;
  // If not all fields fit, the short ones are kept, and at least one.
  let room = longest;
  const kept = new Set(
    content
      .toSorted((a, b) => a.length - b.length)
      .filter(({ length }, i) => {
        room -= length;
        return room >= 0 || i === 0;
      }),
  );
  const shown = content.filter((field) => kept.has(field));
  return `${messageName(last)} {${[...shown, ...(shown.length < content.length ? ["..."] : [])].join(", ")}}`;
}

export function logText({ message, data }: RecordOf<"log">): string {
  return visible(cut(data === undefined ? String(message) : `${message} ${formatData(data)}`, longestLine));
}

export const times = (count: number): string => (count === 1 ? "once" : `${count} times`);
