/** The spans that an app has exported with OTLP, from JSON or protobuf, as OTLP JSON. */

import type { MonitorEntry } from "../../check/checkers/recording.ts";

/** The fields of a message by their numbers: a name and a type. A type that ends with [] repeats. */
type Fields = Readonly<Record<number, readonly [name: string, type: string]>>;

const attributes = ["attributes", "KeyValue[]"] as const;

/** The part of opentelemetry-proto's trace.proto and common.proto that spans use. */
const messages: Readonly<Record<string, Fields>> = {
  Request: { 1: ["resourceSpans", "ResourceSpans[]"] },
  ResourceSpans: { 1: ["resource", "Resource"], 2: ["scopeSpans", "ScopeSpans[]"], 3: ["schemaUrl", "string"] },
  Resource: { 1: attributes },
  ScopeSpans: { 1: ["scope", "Scope"], 2: ["spans", "Span[]"], 3: ["schemaUrl", "string"] },
  Scope: { 1: ["name", "string"], 2: ["version", "string"], 3: attributes },
  Span: {
    1: ["traceId", "hex"],
    2: ["spanId", "hex"],
    3: ["traceState", "string"],
    4: ["parentSpanId", "hex"],
    5: ["name", "string"],
    6: ["kind", "enum"],
    7: ["startTimeUnixNano", "fixed64"],
    8: ["endTimeUnixNano", "fixed64"],
    9: attributes,
    11: ["events", "Event[]"],
    13: ["links", "Link[]"],
    15: ["status", "Status"],
  },
  Event: { 1: ["timeUnixNano", "fixed64"], 2: ["name", "string"], 3: attributes },
  Link: { 1: ["traceId", "hex"], 2: ["spanId", "hex"], 3: ["traceState", "string"], 4: attributes },
  Status: { 2: ["message", "string"], 3: ["code", "enum"] },
  KeyValue: { 1: ["key", "string"], 2: ["value", "AnyValue"] },
  AnyValue: {
    1: ["stringValue", "string"],
    2: ["boolValue", "bool"],
    3: ["intValue", "int64"],
    4: ["doubleValue", "double"],
    5: ["arrayValue", "ArrayValue"],
    6: ["kvlistValue", "KeyValueList"],
    7: ["bytesValue", "bytes"],
  },
  ArrayValue: { 1: ["values", "AnyValue[]"] },
  KeyValueList: { 1: ["values", "KeyValue[]"] },
};

/** An export that cannot be read gives none, as a collector would refuse it. */
export function exportedSpans({ isJson, body }: Extract<MonitorEntry, { kind: "spans" }>): readonly unknown[] {
  const bytes = Buffer.from(body, "latin1");
  try {
    const { resourceSpans } = (isJson ? JSON.parse(bytes.toString()) : decode(bytes, "Request")) as { resourceSpans?: unknown };
    return Array.isArray(resourceSpans) ? resourceSpans : [];
  } catch {
    return [];
  }
}

/** @throws RangeError for bytes that end early */
function decode(bytes: Buffer, type: string): object {
  const message: Record<string, unknown> = {};
  let at = 0;
  const varint = (): bigint => {
    let value = 0n;
    for (let shift = 0n, byte = 128; byte >= 128; shift += 7n) {
      byte = bytes.readUInt8(at++);
      value |= BigInt(byte & 127) << shift;
    }
    return value;
  };
  while (at < bytes.length) {
    const tag = Number(varint());
    const wire = tag & 7;
    const number = wire === 0 || wire === 2 ? varint() : 0n;
    const start = at;
    at += wire === 2 ? Number(number) : wire === 1 ? 8 : wire === 5 ? 4 : 0;
    const [name, written] = messages[type]![tag >>> 3] ?? [];
    if (name === undefined) continue;
    const value = readValue(written!.replace("[]", ""), number, bytes.subarray(start, at));
    if (!written!.endsWith("[]")) message[name] = value;
    else if (name in message) (message[name] as unknown[]).push(value);
    else message[name] = [value];
  }
  return message;
}

function readValue(type: string, number: bigint, bytes: Buffer): unknown {
  if (type === "enum") return Number(number);
  if (type === "bool") return number !== 0n;
  if (type === "int64") return String(BigInt.asIntN(64, number));
  if (type === "fixed64") return String(bytes.readBigUInt64LE());
  if (type === "double") return bytes.readDoubleLE();
  if (type in messages) return decode(bytes, type);
  return bytes.toString(type === "hex" ? "hex" : type === "bytes" ? "base64" : "utf8");
}
