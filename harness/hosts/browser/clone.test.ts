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
