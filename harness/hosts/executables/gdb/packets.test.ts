import fc from "fast-check";
import { expect, it } from "vitest";
import { escaped, framed, PacketReader, type Received } from "./packets.ts";

function read(...chunks: string[]): Received[] {
  const reader = new PacketReader();
  const all: Received[] = [];
  for (const chunk of chunks) {
    reader.add(chunk);
    for (let next = reader.next(); next !== undefined; next = reader.next()) all.push(next);
  }
  return all;
}

it("frames and escapes as GDB's manual prescribes", () => {
  expect(framed("OK")).toBe("$OK#9a");
  expect(framed("")).toBe("$#00");
  expect(escaped(Buffer.from("a#$}*"))).toBe("a}\x03}\x04}]}\n");
});

it("tells packets from acknowledgements, interrupts and wrong checksums", () => {
  expect(read("+$OK#9A-\x03$OK#00").map(({ kind }) => kind)).toEqual(["packet", "interrupt", "damaged"]);
  expect(read(`$${"x".repeat(300_000)}`, "$OK#9a").map(({ kind }) => kind)).toEqual(["damaged", "packet"]);
});

it("finds the same packets wherever the stream is split", () => {
  const property = fc.property(fc.array(fc.uint8Array()), fc.nat(), (contents, cut) => {
    const packets = contents.map((bytes) => escaped(Buffer.from(bytes)));
    const stream = packets.map(framed).join("+");
    const at = cut % (stream.length + 1);
    expect(read(stream.slice(0, at), stream.slice(at))).toEqual(packets.map((data) => ({ kind: "packet", data })));
  });
  fc.assert(property, { seed: 1 });
});
