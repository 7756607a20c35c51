import { expect, it } from "vitest";
import { clone } from "./clone.ts";

it("keeps files, cycles and shared parts, and calls a getter once", async () => {
  const file = new File(["text"], "a.txt", { type: "text/plain", lastModified: 5 });
  let reads = 0;
  const value = {
    list: [file],
    map: new Map([[1, file]]),
    self: {},
    get counted() {
      return { reads: ++reads };
    },
  };
  value.self = value;
  const copy = clone(value) as typeof value;
  const [first] = copy.list;
  expect([first!.name, first!.type, first!.lastModified, await first!.text()]).toEqual(["a.txt", "text/plain", 5, "text"]);
  expect([first === file, first === copy.map.get(1), copy.self === copy, reads]).toEqual([false, true, true, 1]);
});

it("copies plain data as structuredClone does", () => {
  const shared = { n: 1 };
  const sparse = Object.assign(new Array(3), { 1: -0, extra: undefined });
  const values = [{ a: [1, "b", null, { c: 2n }] }, sparse, JSON.parse('{ "__proto__": { "a": 1 } }'), { at: new Date(5) }];
  for (const value of values) expect(clone(value)).toStrictEqual(structuredClone(value));
  const [one, other] = clone([shared, shared]) as object[];
  expect([one === other, one === shared]).toEqual([true, false]);
  for (const part of [() => {}, Symbol(), new Proxy({}, {})]) expect(() => clone({ part })).toThrow("could not be cloned");
});

it("copies bytes with their whole buffer, as structuredClone does", () => {
  const whole = new Uint8Array([1, 2, 3, 4]);
  const describe = (view: Uint8Array) => [view.constructor, view.byteOffset, [...view], [...new Uint8Array(view.buffer)]];
  for (const view of [whole, whole.subarray(1, 3), Buffer.from(whole.buffer, 2), new Uint8Array(0)]) {
    const [copy] = clone([view]) as Uint8Array[];
    expect(describe(copy!)).toEqual(describe(structuredClone(view)));
    expect(copy!.buffer).not.toBe(view.buffer);
  }
  const [one, other] = clone([whole, whole.subarray(1)]) as Uint8Array[];
  expect(one!.buffer).toBe(other!.buffer);
  const growing = new Uint8Array(new ArrayBuffer(2, { maxByteLength: 4 }));
  expect((clone(growing) as typeof growing).buffer.resizable).toBe(true);
  whole.buffer.transfer();
  expect(() => clone(whole)).toThrow(expect.objectContaining({ name: "DataCloneError" }));
});

it("refuses the objects of the platform that a browser refuses, also inside others", () => {
  for (const part of [new URL("http://a/"), new Headers(), new AbortController().signal, new Event("x")])
    for (const value of [part, { list: [part] }, new Map([[1, part]])])
      expect(() => clone(value)).toThrow(expect.objectContaining({ name: "DataCloneError" }));
  expect(clone(Object.assign(new Error("x"), { response: new Response() }))).toEqual(new Error("x"));
});
