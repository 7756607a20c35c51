/**
 * Reads what the segments of a trace carry, for reports: bodies of requests and responses, and WebSocket messages, which travel
 * masked and compressed.
 */

import { isUtf8 } from "node:buffer";
import { constants, inflateRawSync } from "node:zlib";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import type { Segment } from "../../machine/network/tcp.ts";
import { withAttributions } from "./attribution.ts";

/** One direction of a connection. */
interface Stream {
  /** What is added to each segment, by its number. */
  readonly readings: Map<number, Reading>;
  /** The beginning of a frame whose rest is to come. */
  rest: Buffer;
  fragments: Buffer[];
  isCompressed: boolean;
  /** The last bytes before compression, to which the next message may refer. */
  window: Buffer;
}

interface Reading {
  readonly says: string;
  /** When the same message went over an earlier connection. */
  readonly firstSentUs?: number;
}

const httpHead = /^(?:HTTP\/1\.1 \d{3}|[A-Z]+ \S+ HTTP\/1\.[01]\r\n)/;
const http2Preface = "PRI * HTTP/2.0";
const maxTextLength = 400;
const windowBytes = 32_768;
const none = Buffer.alloc(0);

/** Returns an app's trace with what the simulator cannot know: the kind of each segment, what it `says`, and which crashes are power cuts. */
export function withTranscript(trace: readonly TraceRecord[]): TraceRecord[] {
  const streams = new Map<number, Stream>();
  const upgraded = new Set<number>();
  const multiplexed = new Set<number>();
  const firstSent = new Map<string, { readonly c: number; readonly atUs: number }>();
  const read = (segment: Segment & { kind: "data" }, stream: Stream, { node, atUs }: TraceRecord): Reading => {
    const { c } = segment;
    let bytes = Buffer.from(segment.bytes, "latin1");
    const isHttp = !upgraded.has(Math.abs(c)) && httpHead.test(segment.bytes);
    if (isHttp) bytes = bytes.subarray(bytes.indexOf("\r\n\r\n") + 4);
    if (isHttp && segment.bytes.startsWith("HTTP/1.1 101")) upgraded.add(Math.abs(c));
    const messages = upgraded.has(Math.abs(c)) ? readFrames(stream, bytes) : [withoutChunking(bytes)];
    const says = messages.map(inWords).join(" ").slice(0, maxTextLength);
    // HTTP/2 sends the same preface, settings and pings on every connection.
    if (segment.bytes.startsWith(http2Preface)) multiplexed.add(Math.abs(c));
    if (isHttp || says === "" || multiplexed.has(Math.abs(c))) return { says };
    const key = `${node} ${Buffer.concat(messages).toString("latin1")}`;
    const first = firstSent.get(key) ?? { c, atUs };
    firstSent.set(key, first);
    return first.c === c || first.atUs === atUs ? { says } : { says, firstSentUs: first.atUs };
  };
  return withAttributions(trace).map((record) => {
    if (record.kind === "crash" && record.why === undefined) return { how: "power-cut", ...record };
    if (!("channel" in record)) return record;
    const segment = record.message as Segment;
    if (segment.kind === "datagram")
      return {
        ...record,
        message: { type: segment.type, port: segment.port, says: inWords(Buffer.from(segment.bytes, "latin1")) },
      };
    if (segment.kind !== "data") return { ...record, tcp: segment.kind };
    const stream = streams.get(segment.c) ?? {
      readings: new Map(),
      rest: none,
      fragments: [],
      isCompressed: false,
      window: none,
    };
    streams.set(segment.c, stream);
    // A segment first appears in the trace when it is sent, so segments are read in order.
    if (!stream.readings.has(segment.n)) stream.readings.set(segment.n, read(segment, stream, record));
    return {
      ...record,
      tcp: segment.bytes === "" ? "probe" : "data",
      message: { ...segment, ...stream.readings.get(segment.n) },
    };
  });
}

function inWords(bytes: Buffer): string {
  const isText = isUtf8(bytes) && !bytes.some((byte) => byte < 9);
  return isText ? bytes.toString().trim() : `${bytes.length} bytes`;
}

function withoutChunking(bytes: Buffer): Buffer {
  const [, body] = /^[\da-f]+\r\n(.*?)\r\n(?:0\r\n\r\n)?$/s.exec(bytes.toString("latin1")) ?? [];
  return body === undefined ? bytes : Buffer.from(body, "latin1");
}

/** The messages that these bytes complete (RFC 6455, section 5.2). */
function readFrames(stream: Stream, bytes: Buffer): Buffer[] {
  const messages: Buffer[] = [];
  stream.rest = Buffer.concat([stream.rest, bytes]);
  while (stream.rest.length >= 2) {
    const frame = stream.rest;
    const [head, short, isMasked] = [frame[0]!, frame[1]! & 127, frame[1]! > 127];
    const maskAt = short === 127 ? 10 : short === 126 ? 4 : 2;
    const start = maskAt + (isMasked ? 4 : 0);
    if (frame.length < start) break;
    const end = start + (short === 127 ? frame.readUIntBE(4, 6) : short === 126 ? frame.readUInt16BE(2) : short);
    if (frame.length < end) break;
    stream.rest = frame.subarray(end);
    const opcode = head & 15;
    if (opcode >= 8) continue;
    if (opcode !== 0) stream.isCompressed = (head & 64) !== 0;
    stream.fragments.push(
      Buffer.from(frame.subarray(start, end).map((byte, i) => (isMasked ? byte ^ frame[maskAt + (i % 4)]! : byte))),
    );
    if (head < 128) continue;
    const whole = Buffer.concat(stream.fragments.splice(0));
    messages.push(stream.isCompressed ? inflate(stream, whole) : whole);
  }
  return messages;
}

/** permessage-deflate (RFC 7692). Bytes that cannot be inflated stay as they are. */
function inflate(stream: Stream, bytes: Buffer): Buffer {
  try {
    const plain = inflateRawSync(bytes, { dictionary: stream.window, finishFlush: constants.Z_SYNC_FLUSH });
    stream.window = Buffer.concat([stream.window, plain]).subarray(-windowBytes);
    return plain;
  } catch {
    return bytes;
  }
}
