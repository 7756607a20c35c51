/** The quick reader of events against its simple twin, JSON.parse. */

import fc from "fast-check";
import { expect, it } from "vitest";
import { FormatError, HistoryReader } from "./index.ts";
import { parseJson } from "./json-text.ts";
import { PlainEvents } from "./plain-events.ts";

const reader = new PlainEvents();
function read(line: string, end = "\n") {
  const before = "// é😀\n";
  reader.load(`${before}${line}${end}`);
  const next = reader.read(before.length);
  if (next !== -1) expect(next).toBe(before.length + line.length + end.length);
  return next === -1 ? undefined : reader.event;
}

const scalar = fc.oneof(fc.integer(), fc.constant(null), fc.string({ unit: fc.constantFrom(..."aAbB") }));
const fields = { process: scalar, type: scalar, f: scalar, key: scalar, time: fc.nat(), index: fc.nat() };
const event = fc.record(
  { ...fields, value: fc.oneof(scalar, fc.array(scalar, { minLength: 1 })) },
  { requiredKeys: ["process", "type"] },
);

it("reads plain events, also as Python writes them on Windows, and none that is cut off", () => {
  const reads = fc.property(event, (one) => {
    expect(read(JSON.stringify(one))).toEqual(one);
    expect(read(JSON.stringify(one).replace(/[,:]/g, "$& "), "\r\n")).toEqual(one);
    // The rest of the line is still in the reader's memory.
    const line = JSON.stringify(one);
    for (let length = line.length; length >= 0; length--) expect(read(line.slice(0, length), "")).toBeUndefined();
  });
  fc.assert(reads, { seed: 1, numRuns: 100 });
});

it("reads an edited line as JSON.parse does, or declines it", () => {
  const pieces = [...'{}[]",:\\ \t\r-0.enlsé😀', "", "null", "9007199254740993", '"client":"c",', '"f":1,'];
  const edits = fc.array(fc.tuple(fc.nat(), fc.nat(2), fc.constantFrom(...pieces)), { minLength: 1, maxLength: 2 });
  let accepted = 0;
  const agrees = fc.property(event, edits, (one, all) => {
    let line = JSON.stringify(one);
    for (const [at, cut, piece] of all) line = line.slice(0, at % line.length) + piece + line.slice((at % line.length) + cut);
    const found = read(line);
    if (found === undefined) return;
    accepted++;
    expect(found).toEqual(parseJson(line));
  });
  fc.assert(agrees, { seed: 1, numRuns: 3_000 });
  expect(accepted).toBeGreaterThan(100);
});

/** What reading a text in pieces of this size comes to: the history, or the error. */
function outcomeOf(text: string, size: number): unknown {
  try {
    const history = new HistoryReader({ format: "jsonl", model: "cas-register" });
    for (let at = 0; at < text.length; at += size) history.feed(text.slice(at, at + size));
    return history.end();
  } catch (error) {
    if (!(error instanceof FormatError)) throw error;
    return `${error.line}: ${error.message}`;
  }
}

it("gives the history or the error that the general reader gives, which takes all indented lines", () => {
  const step = fc.record({
    process: fc.constantFrom(0, 1, "a", "é"),
    end: fc.constantFrom("ok", "ok", "fail", "info"),
    value: fc.option(fc.nat(3)),
    time: fc.nat(2),
    slip: fc.option(fc.constantFrom({ f: "raed" }, { type: "ok" }, { time: 0 }, { value: [1] }, { key: "z" }), { freq: 2 }),
  });
  let histories = 0;
  const agrees = fc.property(fc.array(step, { minLength: 4 }), fc.integer({ min: 40, max: 400 }), (steps, size) => {
    const open = new Set<unknown>();
    let now = 0;
    const lines = steps.map(({ process, end, value, time, slip }, i) => {
      const key = typeof process === "number" ? "x" : "😀";
      const type = open.delete(process) ? end : open.add(process) && "invoke";
      now += time;
      return JSON.stringify({ process, type, f: process === 0 ? "read" : "write", key, value, time: now, ...(i === 3 && slip) });
    });
    const general = outcomeOf(lines.map((line) => ` ${line}\n`).join(""), 1e6);
    if (typeof general !== "string") histories++;
    expect(outcomeOf(lines.map((line) => `${line}\n`).join(""), size)).toEqual(general);
  });
  fc.assert(agrees, { seed: 1, numRuns: 300 });
  expect(histories).toBeGreaterThan(100);
  expect(histories).toBeLessThan(280);
});
