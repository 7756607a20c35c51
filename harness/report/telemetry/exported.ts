/** The spans that an app has exported with OTLP, from JSON or protobuf, as OTLP JSON. */

import protobuf from "protobufjs";
import type { MonitorEntry } from "../../check/checkers/recording.ts";

/** The part of opentelemetry-proto's trace.proto and common.proto that spans use. */
const schema = `syntax = "proto3";
  message Request { repeated ResourceSpans resource_spans = 1; }
  message ResourceSpans { Resource resource = 1; repeated ScopeSpans scope_spans = 2; string schema_url = 3; }
  message Resource { repeated KeyValue attributes = 1; }
  message ScopeSpans { Scope scope = 1; repeated Span spans = 2; string schema_url = 3; }
  message Scope { string name = 1; string version = 2; repeated KeyValue attributes = 3; }
  message Span {
    bytes trace_id = 1; bytes span_id = 2; string trace_state = 3; bytes parent_span_id = 4; string name = 5; int32 kind = 6;
    fixed64 start_time_unix_nano = 7; fixed64 end_time_unix_nano = 8; repeated KeyValue attributes = 9;
    repeated Event events = 11; repeated Link links = 13; Status status = 15;
  }
  message Event { fixed64 time_unix_nano = 1; string name = 2; repeated KeyValue attributes = 3; }
  message Link { bytes trace_id = 1; bytes span_id = 2; string trace_state = 3; repeated KeyValue attributes = 4; }
  message Status { string message = 2; int32 code = 3; }
  message KeyValue { string key = 1; AnyValue value = 2; }
  message AnyValue { oneof value {
    string string_value = 1; bool bool_value = 2; int64 int_value = 3; double double_value = 4;
    ArrayValue array_value = 5; KeyValueList kvlist_value = 6; bytes bytes_value = 7;
  } }
  message ArrayValue { repeated AnyValue values = 1; }
  message KeyValueList { repeated KeyValue values = 1; }`;
let request: protobuf.Type | undefined;

/** An export that cannot be read gives none, as a collector would refuse it. */
export function exportedSpans({ isJson, body }: Extract<MonitorEntry, { kind: "spans" }>): readonly unknown[] {
  const bytes = Buffer.from(body, "latin1");
  try {
    const { resourceSpans } = (isJson ? JSON.parse(bytes.toString()) : decode(bytes)) as { resourceSpans?: unknown };
    return Array.isArray(resourceSpans) ? resourceSpans : [];
  } catch {
    return [];
  }
}

/** @throws if the bytes are malformed */
function decode(bytes: Buffer): object {
  request ??= protobuf.parse(schema).root.lookupType("Request");
  const text = JSON.stringify(request.toObject(request.decode(bytes), { longs: String, bytes: String }));
  // OTLP JSON differs from the JSON of protobuf in one way: its IDs are hexadecimal.
  return JSON.parse(text, (key, value) => (key.endsWith("Id") ? Buffer.from(value, "base64").toString("hex") : value));
}
