/**
 * Names and decodes the messages in the trace of a protocol, a program or an app.
 *
 * The glue's `decodeMessage` is the user's code, and may use random numbers or change the library's state. So it is called only after a
 * traced run has ended, when the digest and the history are complete.
 */

import type { NodeId } from "../protocol.ts";
import type { Content } from "../sim/model/contents.ts";
import type { TraceRecord } from "../sim/model/trace.ts";
import { toDisplayValue } from "../sim/trace/shown.ts";
import { orElse } from "../text/or-else.ts";

export type Decoder = (message: unknown, from: NodeId, to: NodeId) => unknown;

/** What `decoder` returns as plain data, or else why it has failed. */
export function decodeSafely(decoder: Decoder | undefined, ...args: Parameters<Decoder>): Pick<Content, "decoded" | "problem"> {
  try {
    const result = decoder?.(...args);
    if (!(result instanceof Promise)) return result === undefined || result === null ? {} : { decoded: toDisplayValue(result) };
    result.catch(() => {});
    return { problem: "decodeMessage must not be async" };
  } catch (error) {
    return { problem: `decodeMessage threw ${orElse(() => String(error), "an error")}` };
  }
}

type Fields = Readonly<Record<string, unknown>>;

const hasFields = (message: unknown): message is Fields =>
  typeof message === "object" && message !== null && !Array.isArray(message);
const isWord = (value: unknown): value is string => typeof value === "string" && /^[a-z][a-z_.:/-]{0,29}$/i.test(value);

/** The share of a run's messages that must have a word in the field. */
const minShare = 0.9;

/**
 * The field that says of which kind each of these messages is. It is `type` or `kind` if nearly all have that. Otherwise it is the
 * first field that nearly all have, with at least two different words, none of which an operation has submitted.
 */
export function findNamingField(messages: readonly unknown[], trace: readonly TraceRecord[]): string | undefined {
  const all = messages.filter(hasFields);
  const isCommon = (field: string): boolean => all.filter((one) => isWord(one[field])).length >= minShare * all.length;
  const usual = ["type", "kind"].find(isCommon);
  if (usual !== undefined) return usual;
  const data = new Set(
    trace.flatMap((record) => (record.kind === "invoke" ? Object.values({ ...Object(record.input), f: 0 }) : record.node)),
  );
  return [...new Set(all.slice(0, 10).flatMap(Object.keys))].filter(isCommon).find((field) => {
    const words = new Set(all.map((one) => one[field]).filter(isWord));
    return words.size > 1 && words.isDisjointFrom(data);
  });
}

/** The word in that field, or else in `type`. */
export function nameIn(message: unknown, field = "type"): string | undefined {
  return hasFields(message) ? [message[field], message["type"]].find(isWord) : undefined;
}

/** Gives the messages between the nodes of a protocol or a program their `shown`. `servers`: those nodes. `originals`: see `binaryMessages` of Recorder. */
export function withShownMessages(
  trace: readonly TraceRecord[],
  servers: readonly NodeId[],
  decoder?: Decoder,
  originals?: ReadonlyMap<number, unknown>,
): TraceRecord[] {
  const sends = trace
    .filter((record) => record.kind === "send")
    .filter(({ channel, node, to }) => channel === "message" && servers.includes(node) && servers.includes(to));
  const field = findNamingField(
    sends.map(({ message }) => message),
    trace,
  );
  const shown = new Map<number, unknown>();
  for (const { n, message, node, to } of sends) {
    const { decoded, problem } = decodeSafely(decoder, originals?.get(n) ?? message, node, to);
    if (decoded !== undefined) shown.set(n, hasFields(decoded) ? decoded : { $message: decoded });
    else if (problem !== undefined && hasFields(message)) shown.set(n, { ...message, "(problem)": problem });
    else if (field !== undefined && field !== "type" && field !== "kind" && hasFields(message) && isWord(message[field])) {
      const { [field]: name, type, ...rest } = message;
      shown.set(n, { type: name, ...rest, ...(type !== undefined && { "(type)": type }) });
    }
  }
  return trace.map((record) => {
    const own = "channel" in record ? shown.get(record.kind === "send" ? record.n : record.cause) : undefined;
    return own === undefined ? record : { ...record, shown: own };
  });
}
