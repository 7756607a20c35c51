import * as fc from "fast-check";
import { expect, it } from "vitest";
import { EventStreamParser } from "./event-source.ts";

it("reads the fields of the standard", () => {
  const parser = new EventStreamParser();
  expect(
    parser.read(": comment\nid: 1\ndata:a\ndata\n\nevent: x\n\nretry: 5\nretry: soon\ndata:  b\r\rid: 2\ndata: cut"),
  ).toEqual([
    { type: "message", data: "a\n", lastEventId: "1" },
    { type: "message", data: " b", lastEventId: "1" },
  ]);
  expect([parser.retryMs, parser.lastEventId]).toEqual([5, "1"]);
});

it("finds the same events however the stream is cut", () => {
  const piece = fc.constantFrom("data: a", "data", "id: 1", "event: e", ":", "\r", "\n", "\r\n", "\n\n");
  const property = fc.property(fc.array(piece, { maxLength: 30, size: "max" }), (pieces) => {
    const parser = new EventStreamParser();
    const text = pieces.join("");
    expect([...text].flatMap((character) => parser.read(character))).toEqual(new EventStreamParser().read(text));
  });
  fc.assert(property, { seed: 1 });
});
