/** Reads a capture with a decoder of its own. pcap.slow.test.ts has tshark do that. */

import { linkSync, mkdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { StatedFact, TraceRecord } from "../../../../sim/model/trace.ts";
import { scratchFolder } from "../testing/scratch.ts";
import { type Conversation, captureTraffic } from "../testing/traffic.ts";
import { Capture } from "./capture.ts";
import { checkCaptureFile, writeCaptureFile } from "./capture-file.ts";
import { encodePcapng } from "./pcapng.ts";

function* framesOf(file: Buffer): Generator<{ atUs: number; packet: Buffer; options: string }> {
  for (let at = 0; at < file.length;) {
    const block = file.subarray(at, at + file.readUInt32LE(at + 4));
    at += block.length;
    expect([block.length % 4, block.readUInt32LE(block.length - 4)]).toEqual([0, block.length]);
    if (block.readUInt32LE(0) !== 6) continue;
    const end = 28 + block.readUInt32LE(20);
    yield { atUs: block.readUInt32LE(16), packet: block.subarray(28, end), options: block.toString("utf8", end) };
  }
}

/** Like a dissector, it knows a connection only by its addresses and ports, and expects new data in order. */
function conversationsOf(file: Buffer): Conversation[] {
  const all: Conversation[] = [];
  const streams = new Map<string, { conversation: Conversation; side: keyof Conversation; first: number }>();
  for (const { packet } of framesOf(file)) {
    if (packet[9] !== 6) continue;
    const [from, to] = [0, 1].map((i) => `${packet.readUInt32BE(12 + 4 * i)}:${packet.readUInt16BE(20 + 2 * i)}`);
    const [seq, flags, data] = [packet.readUInt32BE(24), packet[33]!, packet.toString("latin1", 40)];
    const [own, peer] = [streams.get(`${from} ${to}`), streams.get(`${to} ${from}`)];
    if (flags === 0x02 && own?.first !== seq + 1) {
      all.push({ request: "", response: "" });
      streams.set(`${from} ${to}`, { conversation: all.at(-1)!, side: "request", first: seq + 1 });
    }
    if (flags === 0x12) streams.set(`${from} ${to}`, { conversation: peer!.conversation, side: "response", first: seq + 1 });
    if (flags !== 0x18) continue;
    const { conversation, side, first } = own!;
    const offset = (seq - first) >>> 0;
    if (offset === conversation[side].length) conversation[side] += data;
    expect(conversation[side].slice(offset, offset + data.length)).toBe(data);
    expect((packet.readUInt32BE(28) - peer!.first) >>> 0).toBeLessThanOrEqual(conversation[peer!.side].length + 1);
  }
  return all;
}

describe("a capture", () => {
  it.each([1, 2, 3, 4, 5])("has the bytes of each connection in order, at seed %i", (seed) => {
    const { file, conversations } = captureTraffic(seed);
    expect(conversationsOf(file)).toEqual(conversations);
    expect(conversations[0]!.request.length).toBeGreaterThan(150_000);
  });

  it("has an echo request as an ICMP packet", () => {
    const bytes = "\x08\0\xf7\xfd\0\x01\0\x01";
    const message = { kind: "datagram", type: "ICMP", c: 0, n: 1, port: 0, local: 0, bytes };
    const send = { kind: "send", channel: "message", n: 1, atUs: 0, node: "n1", to: "n2", message } as TraceRecord;
    const capture = new Capture([send], (node) => `10.0.0.${node.slice(1)}`);
    const { packet } = [...framesOf(Buffer.concat([...capture.blocks()]))].at(-1)!;
    expect([packet[9], packet.toString("latin1", 20)]).toEqual([1, bytes]);
  });

  it("has the addresses that the nodes had when each packet was sent", () => {
    const message = { kind: "datagram", c: 0, n: 1, port: 7, local: 7, bytes: "x" };
    const send = { kind: "send", channel: "message", node: "n1", to: "n2", message };
    const event = { kind: "address", previous: "10.0.0.2", address: "10.0.0.9" };
    const records = [send, { kind: "log", node: "n2", message: "moves", event }, send];
    const trace = records.map((record, i) => ({ ...record, n: i + 1, atUs: i }) as TraceRecord);
    const capture = new Capture(trace, (node) => (node === "n1" ? "10.0.0.1" : "10.0.0.9"));
    const targets = [...framesOf(Buffer.concat([...capture.blocks()]))].map(({ packet }) => packet.subarray(16, 20).join("."));
    expect(targets).toEqual(["192.0.2.1", "10.0.0.2", "192.0.2.1", "10.0.0.9"]);
  });

  it("begins at time zero, and has comments on faults and on the packets that they drop", () => {
    const frames = [...framesOf(captureTraffic(1).file)];
    const timeOf = (comment: RegExp): number | undefined => frames.find(({ options }) => comment.test(options))?.atUs;
    expect(frames[0]!.atUs).toBe(0);
    expect(timeOf(/fault begins: n2 cannot reach n1/)).toBe(1_500_000);
    expect(timeOf(/dropped: the link is cut.*fault: n2 cannot reach n1/s)).toBeGreaterThanOrEqual(1_500_000);
    expect(timeOf(/dropped at 3.051s: the receiver is down/)).toBe(3_050_000);
    expect(timeOf(/the real ports are 40000 and 7777/)).toBe(3_100_000);
  });

  const place = { n: 1, atUs: 5, node: "n1", cause: 0 };
  function framesAfterStart(record: TraceRecord): { packet: Buffer; options: string }[] {
    const capture = new Capture([record], (node) => `10.0.0.${node.slice(1)}`);
    return [...framesOf(Buffer.concat([...capture.blocks()]))].slice(1);
  }

  it("has the reset of a connection whose SYN a kill has taken back", () => {
    const message = { kind: "reset", type: "reset", c: 7, n: 0 };
    const frames = framesAfterStart({ ...place, kind: "send", channel: "message", to: "n2", fate: "sent", message });
    expect(frames.map(({ packet }) => packet[33])).toEqual([0x14]);
  });

  it("has the exits of servers, and no other facts", () => {
    const commentsOf = (fact: StatedFact): string[] =>
      framesAfterStart({ ...place, kind: "fact", ...fact, data: undefined }).map(({ options }) => options);
    expect(commentsOf({ name: "exits with code 3", exit: { code: 3 } })).toEqual([
      expect.stringContaining("n1 exits with code 3"),
    ]);
    expect(commentsOf({ name: "leads" })).toEqual([]);
  });
});

// Only Linux servers have this feature.
describe.runIf(process.platform === "linux")("the file of a capture", () => {
  const blocks = (): Buffer[] => [...encodePcapng([], [])];

  it("is private, and replaces an earlier capture without changing its other names", () => {
    const path = join(scratchFolder(), "run.pcapng");
    const earlier = Buffer.concat([...blocks(), Buffer.from("earlier")]);
    writeFileSync(path, earlier, { mode: 0o644 });
    linkSync(path, `${path}.kept`);
    writeCaptureFile(path, blocks());
    expect([readFileSync(path), statSync(path).mode & 0o777]).toEqual([Buffer.concat(blocks()), 0o600]);
    expect(readFileSync(`${path}.kept`)).toEqual(earlier);
  });

  it("replaces nothing else", () => {
    const at = join.bind(undefined, scratchFolder());
    const foreign = Buffer.from(Buffer.concat(blocks()).toString("latin1").replace("seedquake", "Wireshark"), "latin1");
    writeFileSync(at("foreign"), foreign);
    writeFileSync(at("empty"), "");
    writeCaptureFile(at("ours"), blocks());
    symlinkSync(at("ours"), at("link"));
    symlinkSync(at("nothing"), at("dangling"));
    mkdirSync(at("folder"));
    const refusals = {
      foreign: "another file",
      empty: "another file",
      link: "a symbolic link",
      dangling: "a symbolic link",
      folder: "a folder",
      "new/": "no file name",
      "missing/run.pcapng": "ENOENT",
      "empty/run.pcapng": "ENOTDIR",
    };
    for (const [name, found] of Object.entries(refusals)) {
      expect(() => checkCaptureFile(at(name)), name).toThrow(`found ${found}`);
      expect(() => writeCaptureFile(at(name), blocks()), name).toThrow(`found ${found}`);
    }
    expect(readFileSync(at("foreign"))).toEqual(foreign);
  });
});
