/**
 * Reads what the segments of a trace carry, for reports: bodies of requests and responses, and WebSocket messages, which travel
 * masked and compressed.
 */

import { isUtf8 } from "node:buffer";
import { constants, inflateRawSync } from "node:zlib";
import type { NodeId } from "../../../protocol.ts";
import { type Content, textContent } from "../../../sim/model/contents.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { orElse } from "../../../text/or-else.ts";
import { type Decoder, decodeSafely, findNamingField, nameIn } from "../../../worlds/message-names.ts";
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
  /** The method and target of the last HTTP request, or the status of the last response. */
  head?: string;
}

interface Reading {
  readonly says: string;
  /** When the same message went over an earlier connection. */
  readonly firstSentUs?: number;
  /** The WebSocket messages that it completes, or else its part of a body or of a stream. */
  readonly messages: readonly Buffer[];
  readonly head: string | undefined;
  /** On a WebSocket: its HTTP head, if any, and the messages that it completes. A frame would hide a secret from the mask. */
  readonly unframed?: string;
}

const httpHead = /^(?:HTTP\/1\.1 \d{3}|[A-Z]+ \S+ HTTP\/1\.[01]\r\n)/;
const http2Preface = "PRI * HTTP/2.0";
const maxTextLength = 400;
const windowBytes = 32_768;
const none = Buffer.alloc(0);

export interface TranscriptOptions {
  /** Whether the segments between these nodes get their `contents`. */
  keepsContents(from: NodeId, to: NodeId): boolean;
  /** Gets the bytes of each binary message among those. */
  readonly decoder?: Decoder | undefined;
}

type DataSegment = Segment & { readonly kind: "data" };

/** Reads the segments of a trace, which it gets in order. */
class Reader {
  private readonly streams = new Map<number, Stream>();
  private readonly upgraded = new Set<number>();
  private readonly multiplexed = new Set<number>();
  private readonly firstSent = new Map<string, { readonly c: number; readonly atUs: number }>();

  /** A segment first appears in the trace when it is sent, so the segments of a stream are read in order. */
  readingOf(segment: DataSegment, record: TraceRecord): Reading {
    const stream = this.streams.get(segment.c) ?? {
      readings: new Map(),
      rest: none,
      fragments: [],
      isCompressed: false,
      window: none,
    };
    this.streams.set(segment.c, stream);
    if (!stream.readings.has(segment.n)) stream.readings.set(segment.n, this.read(segment, stream, record));
    return stream.readings.get(segment.n)!;
  }

  private read(segment: DataSegment, stream: Stream, { node, atUs }: TraceRecord): Reading {
    const { upgraded, multiplexed, firstSent } = this;
    const { c } = segment;
    let bytes = Buffer.from(segment.bytes, "latin1");
    const isHttp = !upgraded.has(Math.abs(c)) && httpHead.test(segment.bytes);
    if (isHttp) {
      bytes = bytes.subarray(bytes.indexOf("\r\n\r\n") + 4);
      stream.head = /^[A-Z]+ \S+(?= HTTP)/.exec(segment.bytes)?.[0] ?? segment.type;
    }
    if (isHttp && segment.bytes.startsWith("HTTP/1.1 101")) upgraded.add(Math.abs(c));
    const isFramed = upgraded.has(Math.abs(c));
    const messages = isFramed ? readFrames(stream, bytes) : [withoutChunking(bytes)];
    const says = messages.map(inWords).join(" ").slice(0, maxTextLength);
    // A head without a body is a message too, unless it only opens a WebSocket.
    const isBare = isHttp && !/^(?:upgrade|transfer-encoding):|^content-length: *[1-9]/im.test(segment.bytes);
    const reading = {
      says,
      messages: messages.filter(({ length }) => length > 0 || isBare),
      head: isFramed ? undefined : stream.head,
      ...(isFramed && {
        unframed: segment.bytes.slice(0, segment.bytes.length - bytes.length) + Buffer.concat(messages).toString("latin1"),
      }),
    };
    // HTTP/2 sends the same preface, settings and pings on every connection.
    if (segment.bytes.startsWith(http2Preface)) multiplexed.add(Math.abs(c));
    if (isHttp || says === "" || multiplexed.has(Math.abs(c))) return reading;
    const key = `${node} ${Buffer.concat(messages).toString("latin1")}`;
    const first = firstSent.get(key) ?? { c, atUs };
    firstSent.set(key, first);
    return first.c === c || first.atUs === atUs ? reading : { ...reading, firstSentUs: first.atUs };
  }
}

/** Returns an app's trace with what the simulator cannot know: the kind of each segment, what it `says`, and which crashes are power cuts. */
export function withTranscript(trace: readonly TraceRecord[], options?: TranscriptOptions): TraceRecord[] {
  const reader = new Reader();
  const contents = options && findContents(trace, reader, options);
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
    const reading = reader.readingOf(segment, record);
    const { says, firstSentUs, unframed = segment.bytes } = reading;
    return {
      ...record,
      tcp: segment.bytes === "" ? "probe" : "data",
      message: { ...segment, bytes: unframed, says, ...(firstSentUs !== undefined && { firstSentUs }) },
      ...(contents?.has(reading) && { contents: contents.get(reading)! }),
    };
  });
}

/** The connections of a simulated database are left out, since the trace has their statements. */
function findContents(trace: readonly TraceRecord[], reader: Reader, options: TranscriptOptions): Map<Reading, Content[]> {
  const ofDatabases = new Set(trace.flatMap((record) => (record.kind === "statement" ? record.connection : [])));
  const found = new Map<Reading, Content[]>();
  for (const record of trace) {
    if (record.kind !== "send" || Object(record.message).kind !== "data") continue;
    const segment = record.message as DataSegment;
    const reading = reader.readingOf(segment, record);
    if (found.has(reading) || ofDatabases.has(Math.abs(segment.c)) || !options.keepsContents(record.node, record.to)) continue;
    const contentOf = (bytes: Buffer): Content => {
      const name = reading.head === undefined ? {} : { name: reading.head };
      if (isText(bytes)) return { ...textContent(bytes.toString().trim()), ...name };
      const decoded = decodeSafely(options.decoder, new Uint8Array(bytes), record.node, record.to);
      return { ...textContent(bytes.toString("latin1"), true), size: bytes.length, ...name, ...decoded };
    };
    if (reading.messages.length > 0) found.set(reading, reading.messages.map(contentOf));
  }
  const dataOf = ({ text, decoded }: Content): unknown =>
    decoded ?? (text.startsWith("{") ? orElse((): unknown => JSON.parse(text), undefined) : undefined);
  const unnamed = [...found.values()].flat().filter(({ name }) => name === undefined);
  const field = findNamingField(unnamed.map(dataOf), trace);
  const withName = (content: Content): Content => {
    const name = content.name ?? nameIn(dataOf(content), field);
    return name === undefined ? content : { ...content, name };
  };
  return new Map([...found].map(([reading, all]) => [reading, all.map(withName)]));
}

const isText = (bytes: Buffer): boolean => isUtf8(bytes) && !bytes.some((byte) => byte < 9);

function inWords(bytes: Buffer): string {
  return isText(bytes) ? bytes.toString().trim() : `${bytes.length} bytes`;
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
