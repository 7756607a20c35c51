/** Tests that successive copies of a value share their unchanged parts, and are still what a fresh copy would be. */

import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { DisplayCopier } from "./shown.ts";

/** The simple twin, which copies everything every time. */
function plainCopy(value: unknown, above: readonly object[] = []): unknown {
  if (typeof value === "number") return Number.isFinite(value) ? value : String(value);
  if (typeof value === "symbol" || typeof value === "function") return `(${typeof value})`;
  if (typeof value !== "object" || value === null) return value;
  if (above.includes(value)) return "(again)";
  if (above.length === 8) return "...";
  if (ArrayBuffer.isView(value)) return `(${value.byteLength} bytes)`;
  const copy = (inner: unknown): unknown => plainCopy(inner, [...above, value]) ?? null;
  if (Array.isArray(value) || value instanceof Set) {
    const items = Array.isArray(value) ? value : [...value];
    const kept = items.slice(0, 200).map(copy);
    return items.length > 200 ? [...kept, `... ${items.length - 200} more`] : kept;
  }
  const all = (value instanceof Map ? [...value] : Object.entries(value)).filter(
    ([, inner]) => inner !== undefined && typeof inner !== "function",
  );
  const kept = all.slice(0, 200).map(([key, inner]) => [typeof key === "string" ? key : JSON.stringify(copy(key)), copy(inner)]);
  return Object.fromEntries(all.length > 200 ? [...kept, ["...", `${all.length - 200} more`]] : kept);
}

const leaves = [0, -0, 1, "1", Number.NaN, null, undefined, () => 1, new Uint8Array(2)];

/** Puts `item` into a collection, or removes what has that key. */
function edit(target: object, key: number, item: unknown, isRemoval: boolean): void {
  if (Array.isArray(target)) {
    if (isRemoval) target.splice(key, 1);
    else target[key] = item;
  } else if (target instanceof Set) {
    if (isRemoval) target.delete([...target][key]);
    else target.add(item);
  } else if (target instanceof Map) {
    if (isRemoval) target.delete(key);
    else target.set(key, item);
  } else if (isRemoval) Reflect.deleteProperty(target, `k${key}`);
  else Reflect.set(target, `k${key}`, item);
}

describe("successive copies", () => {
  it("equal fresh copies, and keep their contents when the value changes", () => {
    const step = fc.record({ target: fc.nat(), item: fc.nat(), key: fc.nat(3), isRemoval: fc.boolean() });
    const property = fc.property(fc.array(step, { maxLength: 40, size: "max" }), (steps) => {
      const long = Array.from({ length: 200 }, (_, i) => i + 2);
      const parts: object[] = [{}, {}, [], [], new Map(), new Set(), new Set(long), new Map(long.map((i) => [i, i]))];
      const items = [...leaves, ...parts.slice(0, 6)];
      const copier = new DisplayCopier();
      const pairs = steps.map(({ target, item, key, isRemoval }) => {
        edit(parts[target % parts.length]!, key, items[item % items.length], isRemoval);
        return [copier.copy(parts), plainCopy(parts)];
      });
      for (const [copy, fresh] of pairs) expect(JSON.stringify(copy)).toBe(JSON.stringify(fresh));
      expect(pairs.at(-1)?.[0]).toStrictEqual(pairs.at(-1)?.[1]);
    });
    fc.assert(property, { seed: 1, numRuns: 60 });
  });

  it("share the entries of a table that have moved", () => {
    const table = new Map<string, object>();
    const copier = new DisplayCopier();
    const entries = new Set<unknown>();
    for (let id = 0; id < 100; id++) {
      table.set(`call${id}`, { id });
      table.delete(`call${id - 20}`);
      for (const entry of Object.values(copier.copy(table) as object)) entries.add(entry);
    }
    expect(entries.size).toBe(100);
  });
});

it("shows a Map whose keys are or contain bigints", () => {
  const map = new Map<unknown, string>().set(1n, "a").set([2n], "b");
  expect(new DisplayCopier().copy(map)).toEqual({ 1: "a", '["2"]': "b" });
});
