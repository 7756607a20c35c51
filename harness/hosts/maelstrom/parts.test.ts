import { describe, expect, it } from "vitest";
import { stream } from "../../sim/index.ts";
import { type Envelope, readMessage, writeMessage } from "../common/maelstrom/messages.ts";
import { makeServices } from "./services.ts";
import { gridOf } from "./wire.ts";

function service(name: string) {
  const [own, nextRandom] = [makeServices().get(name)!, stream(name)];
  const random = { integer: (min: number, max: number) => min + (nextRandom() % (max - min + 1)) };
  return (from: string, type: string, fields: object = {}) => own({ type, key: "k", ...fields }, from, random);
}

describe("a message", () => {
  it("keeps every digit of a 64-bit id, and leaves texts and fractions alone", () => {
    const body = '{"type":"x","id":9223372036854775807,"text":"12345678901234567890","part":0.1234567890123456}';
    const line = `{"src":"n1","dest":"n2","body":${body}}`;
    expect(writeMessage({ ...(readMessage(line) as Envelope), id: 1 })).toBe(`${line.slice(0, -1)},"id":1}`);
  });

  it("is one line for every reader, whatever text it has", () => {
    const envelope = { id: 1, src: "n1", dest: "n2", body: { type: "edit", text: "a\u2028b\u2029c\u0085d\n\\\u2028" } };
    expect(writeMessage(envelope)).toMatch(/^[ -~]+$/);
    expect(readMessage(writeMessage(envelope))).toEqual(envelope);
  });

  it("that is none says why", () => {
    expect(
      ["hello", "{}{}", "[]", '{"src":"n1","body":{}}', '{"src":"n1","dest":"c1","body":{}}'].map((line) => readMessage(line)),
    ).toEqual([
      "is not JSON; print logs to stderr",
      "is not JSON; end each message with a line break",
      "is not an object with src, dest and body",
      'has no string as "dest"',
      'has no "body" with a "type"',
    ]);
  });
});

it("neighbours form a grid", () => {
  expect(gridOf(["a", "b", "c", "d", "e"])).toEqual({
    a: ["d", "b"],
    b: ["e", "a", "c"],
    c: ["b"],
    d: ["a", "e"],
    e: ["b", "d"],
  });
});

describe("the services", () => {
  it("lin-kv answers with Maelstrom's codes, and compares values whatever the order of their fields", () => {
    const ask = service("lin-kv");
    const responses = [
      ask("n1", "read"),
      ask("n1", "cas", { from: 1, to: 2 }),
      ask("n1", "cas", { from: 1, to: { a: 1, b: 2 }, create_if_not_exists: true }),
      ask("n2", "cas", { from: "1", to: 2 }),
      ask("n2", "cas", { from: { b: 2, a: 1 }, to: 3 }),
      ask("n2", "delete"),
    ];
    expect(responses.map(({ type, code }) => code ?? type)).toEqual([20, 20, "cas_ok", 22, "cas_ok", 10]);
    expect(ask("n3", "read")["value"]).toBe(3);
  });

  it("seq-kv shows a writer its own write, and a reader old values in their order", () => {
    const ask = service("seq-kv");
    const seen = Array.from({ length: 50 }, (_, value) => {
      ask("n1", "write", { value });
      expect(ask("n1", "read")["value"]).toBe(value);
      return (ask("n2", "read")["value"] ?? -1) as number;
    });
    expect(seen).toEqual(seen.toSorted((a, b) => a - b));
    expect(seen.some((value, i) => value < i)).toBe(true);
  });

  it("lww-kv may hide a write from its writer, and agrees in the end", () => {
    const ask = service("lww-kv");
    const fresh = Array.from({ length: 50 }, (_, value) => ask("n1", "write", { value }) && ask("n1", "read")["value"] === value);
    const last = Array.from({ length: 100 }, () => ask("n1", "read")["value"]).slice(50);
    expect([fresh.includes(false), new Set(last).size]).toEqual([true, 1]);
  });

  it("lin-tso counts", () => {
    const ask = service("lin-tso");
    expect(["n1", "n2", "n1"].map((node) => ask(node, "ts")["ts"])).toEqual([0, 1, 2]);
  });
});
