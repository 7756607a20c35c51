/** Byte arrays in messages, on the disk and in the trace. Nobody may see a change that another holder makes. */

import { expect, it } from "vitest";
import { falsifyMessage } from "../network/falsify.ts";
import { alone, run } from "../testing/async-world.ts";
import { records } from "../testing/world.ts";
import { freezeAndHash } from "./plain.ts";

it("each receiver gets the bytes as they were sent", async () => {
  const seen = [];
  const receiver = () => ({
    onMessage(_from, { parts: [bytes] }) {
      seen.push([bytes.constructor.name, ...bytes]);
      bytes.fill(9);
    },
  });
  const n1 = (ctx) => ({
    onStart() {
      const message = { type: "data", parts: [Buffer.from([1, 2])] };
      ctx.broadcast(message);
      message.parts[0][0] = 3;
      ctx.send("n2", message);
      message.parts[0].fill(8);
    },
  });
  const cluster = await run({ n1, n2: receiver, n3: receiver });
  expect(seen.map(String)).toEqual(["Buffer,1,2", "Buffer,1,2", "Buffer,3,2"]);
  expect(records(cluster, "deliver").map(({ message }) => message.parts[0])).toEqual(["bytes:0102", "bytes:0102", "bytes:0302"]);
});

it("a call and its response are copied", async () => {
  const [asked, kept] = [Uint8Array.of(1), Uint8Array.of(2)];
  const seen = [];
  await run({
    n1: (ctx) => ({
      async onStart() {
        const call = ctx.rpc("n2", { type: "get", asked }, { timeoutMs: 50 });
        asked.fill(7);
        seen.push(await call);
      },
    }),
    n2: () => ({
      onMessage(_from, message) {
        seen.push(message.asked);
        setImmediate(() => kept.fill(7));
        return kept;
      },
    }),
  });
  expect(seen).toEqual([Uint8Array.of(1), Uint8Array.of(2)]);
});

it("the disk, timers and facts keep what they were given", async () => {
  const seen = [];
  const n1 = (ctx) => {
    const log = ctx.disk.log("log");
    const read = () => [ctx.disk.read("record").bytes, log.get(0), log.entries()[0]];
    return {
      onStart() {
        const bytes = Uint8Array.of(1);
        ctx.disk.write("record", { bytes });
        log.append(bytes);
        ctx.setTimer("later", 1, bytes);
        ctx.fact("stored", { bytes, large: new Uint8Array(1_000) });
        for (const one of [bytes, ...read()]) one.fill(7);
      },
      onTimer: (_name, data) => void seen.push(data, ...read()),
    };
  };
  const cluster = await run({ n1 });
  expect(seen).toEqual(Array(4).fill(Uint8Array.of(1)));
  expect(records(cluster, "fact")[0].data).toEqual({
    bytes: "bytes:01",
    large: expect.stringMatching(/^bytes:0{64}\.\.\. \(1000 bytes, hash/),
  });
});

it("the hash follows the contents, also inside frozen data", () => {
  const data = { inner: Object.freeze({ bytes: Uint8Array.of(1, 2) }) };
  const before = freezeAndHash(data);
  expect(freezeAndHash({ inner: { bytes: Buffer.from([1, 2]) } })).toBe(before);
  data.inner.bytes.reverse();
  expect(freezeAndHash(data)).not.toBe(before);
});

it("a Byzantine fault flips one bit of a copy", () => {
  const bytes = new Uint8Array(4);
  const forged = falsifyMessage({ type: "data", bytes }, 12_345, 8).message.bytes;
  expect([
    forged.constructor,
    [...forged]
      .map((byte) => byte.toString(2))
      .join("")
      .match(/1/g),
    bytes,
  ]).toEqual([Uint8Array, ["1"], new Uint8Array(4)]);
});

it("a result for a client has none, as the checkers of histories compare plain values", async () => {
  const { stop } = await alone((ctx) => ctx.reply({ id: "c1#1", client: "c1" }, new Uint8Array(1)));
  expect(stop?.sentence).toContain("passed a Uint8Array to ctx.reply");
});
