/** Sorted entries and store locks, each against a simple twin. */

import fc from "fast-check";
import { expect, it } from "vitest";
import { directions, Entries, type Entry, type UndoLog } from "./entries.ts";
import { everything } from "./keys.ts";
import { type Claim, StoreLocks } from "./locks.ts";

const small = fc.integer({ min: 0, max: 6 });
const pairs = fc.uniqueArray(fc.tuple(small, small), { selector: String, maxLength: 20 });

it("a range and a cursor visit what filtering a sorted list gives, and an undo restores the entries", () => {
  const property = fc.property(
    pairs,
    small,
    small,
    fc.boolean(),
    fc.constantFrom(...directions),
    (all, lower, size, open, way) => {
      const range = { lower, upper: lower + size + 1, lowerOpen: open, upperOpen: !open };
      const entries = new Entries();
      for (const [key, primaryKey] of all) entries.insert({ key, primaryKey, value: 0 }, []);
      const undo: UndoLog = [];
      for (const [key, primaryKey] of all.slice(0, 3)) entries.remove({ key, primaryKey }, undo);
      entries.insert({ key: 3.5, primaryKey: 0, value: 0 }, undo);
      for (const step of undo.reverse()) step();

      const sorted = all
        .toSorted()
        .filter(([key]) => (open ? key > lower && key <= range.upper : key >= lower && key < range.upper));
      const unique = sorted.filter(([key], i) => !way.endsWith("unique") || sorted[i - 1]?.[0] !== key);
      const expected = way.startsWith("prev") ? unique.reverse() : unique;
      const visited: Entry[] = [];
      for (let entry = entries.next(range, way); entry !== undefined; entry = entries.next(range, way, entry))
        visited.push(entry);
      expect(visited.map(({ key, primaryKey }) => [key, primaryKey])).toEqual(expected);
      expect(entries.within(range, way)).toEqual(visited);
      expect(entries.count(range)).toBe(sorted.length);
      expect(entries.count(everything)).toBe(all.length);
    },
  );
  fc.assert(property, { seed: 1, numRuns: 300 });
});

it("a transaction starts exactly when no earlier one conflicts with it", () => {
  const claim = fc.record({
    scope: fc.subarray(["a", "b", "c"], { minLength: 1 }),
    mode: fc.constantFrom("readonly", "readwrite"),
  });
  const conflict = (a: Claim, b: Claim): boolean =>
    (a.mode !== "readonly" || b.mode !== "readonly") && a.scope.some((store) => b.scope.includes(store));
  const property = fc.property(fc.array(fc.oneof(claim, claim, small), { minLength: 20, maxLength: 40 }), (steps) => {
    const locks = new StoreLocks<Claim>();
    const open: Claim[] = [];
    const started = new Set<Claim>();
    for (const step of steps) {
      if (typeof step !== "number") {
        open.push(step);
        if (locks.add(step)) started.add(step);
      } else for (const ended of open.splice(step, 1)) for (const freed of locks.remove(ended)) started.add(freed);
      const expected = open.map((one, i) => !open.slice(0, i).some((earlier) => conflict(earlier, one)));
      expect(open.map((one) => started.has(one))).toEqual(expected);
    }
  });
  fc.assert(property, { seed: 1, numRuns: 200 });
});
