/** The quick reader of events against its simple twin, JSON.parse. */

import fc from "fast-check";
import { expect, it } from "vitest";
import { parseJson } from "./json-text.ts";
import { PlainEvents } from "./plain-events.ts";

const reader = new PlainEvents();
const read = (line: string) => reader.read(`\n${line}\n"}\n`, 1, line.length + 1);

const scalar = fc.oneof(fc.integer(), fc.constant(null), fc.string({ unit: fc.constantFrom(..."aAbBé😀") }));
const fields = { process: scalar, type: scalar, f: scalar, key: scalar, time: fc.nat(), index: fc.nat() };
const event = fc.record(
  { ...fields, value: fc.oneof(scalar, fc.array(scalar, { minLength: 1 })) },
  { requiredKeys: ["process", "type"] },
);

it("reads plain events, also as Python writes them", () => {
  const reads = fc.property(event, (one) => {
    expect(read(JSON.stringify(one))).toEqual(one);
    expect(read(JSON.stringify(one).replace(/[,:]/g, "$& "))).toEqual(one);
  });
  fc.assert(reads, { seed: 1, numRuns: 300 });
});

it("reads an edited line as JSON.parse does, or declines it", () => {
  const pieces = [...'{}[]",:\\ \t\r-0.en', "", "null", "9007199254740993", '"client":"c",', '"f":1,'];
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
