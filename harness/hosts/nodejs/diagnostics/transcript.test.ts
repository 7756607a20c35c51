/** The frames are the examples of RFC 6455, section 5.7, and RFC 7692, section 7.2.3. */

import { expect, it } from "vitest";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { withTranscript } from "./transcript.ts";

function sent(c: number, ...frames: string[]): TraceRecord[] {
  const all = ["HTTP/1.1 101 Switching Protocols\r\n\r\n", ...frames.map((hex) => Buffer.from(hex, "hex").toString("latin1"))];
  return all.map((bytes, n) => {
    const message = { kind: "data", type: n === 0 ? "101" : "message", c, n, bytes, ack: 0 };
    return { n, atUs: c * 100 + n, node: "a", cause: 0, kind: "send", channel: "message", fate: "sent", to: "b", message };
  });
}

const read = (trace: readonly TraceRecord[], field: string): unknown[] =>
  withTranscript(trace).map((record) => (record as unknown as { message: Record<string, unknown> }).message[field]);

it.each([
  ["masked", ["818537fa213d7f9f4d5158"], ["Hello"]],
  ["cut by TCP", ["818537fa", "213d7f9f4d5158"], ["", "Hello"]],
  ["in fragments around a ping", ["010348656c", "8900", "80026c6f"], ["", "", "Hello"]],
  ["compressed with the window of the one before", ["c107f248cdc9c90700", "c105f200110000"], ["Hello", "Hello"]],
  ["long and binary", [`827e0100${"00".repeat(256)}`], ["256 bytes"]],
])("reads a message that is %s", (_, frames, says) => {
  expect(read(sent(1, ...frames), "says")).toEqual(["", ...says]);
});

it("notes a message that is sent again over a new connection, and not one that is repeated on the same", () => {
  const trace = [...sent(1, "810141", "810141"), ...sent(2, "810142", "810141")];
  expect(read(trace, "firstSentUs").map((us) => us ?? "-")).toEqual(["-", "-", "-", "-", "-", 101]);
});

it("keeps each WebSocket message of a segment, but not the handshake, and decodes the binary ones", () => {
  const trace = withTranscript(sent(1, "81014182020001"), {
    keepsContents: () => true,
    decoder: (bytes) => ({ type: "pair", last: Object(bytes)[1] }),
  });
  expect(trace.map((record) => "contents" in record && record.contents)).toEqual([
    false,
    [{ text: "A" }, { text: "\x00\x01", isBinary: true, size: 2, name: "pair", decoded: { type: "pair", last: 1 } }],
  ]);
});
