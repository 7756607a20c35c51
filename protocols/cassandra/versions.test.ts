/** Reconciling versions, and finding the ranges in which replicas differ. */

import { expect, it } from "vitest";
import { differences, leafOf, merkleTree } from "./merkle.ts";
import type { Cell } from "./messages.ts";
import { clockOf, reconcile, resolve } from "./versions.ts";

it("lets the greatest timestamp win in any order, be it a tombstone, and the node's name break a tie", () => {
  const value: Cell = { value: 1, timestamp: [5, "n1"] };
  const tombstone: Cell = { value: null, timestamp: [5, "n2"] };
  expect(reconcile([value], [tombstone])).toEqual([tombstone]);
  expect(reconcile([tombstone], [value], [tombstone])).toEqual([tombstone]);
});

it("keeps two writes of one coordinator as siblings, until a write that has read both replaces them whatever its timestamp", () => {
  const first: Cell = { value: [1], timestamp: [8, "n1"], dot: ["n1", 1], context: {} };
  const second: Cell = { value: [2], timestamp: [9, "n1"], dot: ["n1", 2], context: {} };
  const siblings = reconcile([first], [second]);
  expect(resolve(siblings)).toEqual([1, 2]);
  const merged: Cell = { value: [1, 2, 3], timestamp: [3, "n2"], dot: ["n2", 1], context: clockOf(siblings) };
  expect(reconcile(siblings, [merged])).toEqual([merged]);
});

it("finds the one leaf whose row differs or is missing", () => {
  const rows = Array.from({ length: 20 }, (_, i) => [`k${i}`, "old"] as [string, string]);
  const tree = merkleTree(rows);
  expect(differences(tree, merkleTree(rows.toReversed()))).toEqual([]);
  expect(differences(tree, merkleTree(rows.with(7, ["k7", "new"])))).toEqual([leafOf("k7")]);
  expect(differences(tree, merkleTree(rows.slice(1)))).toEqual([leafOf("k0")]);
});
