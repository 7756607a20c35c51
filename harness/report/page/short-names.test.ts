import { expect, it } from "vitest";
import { shortNames } from "./short-names.ts";

it("keeps names apart, wherever they differ", () => {
  expect(shortNames(["c1", "release-redis-node-0", "release-redis-node-1"], 10)).toEqual(["c1", "…node-0", "…node-1"]);
  expect(shortNames(["east-redis-node-0", "west-redis-node-0"], 10)).toEqual(["east-redis-node-0", "west-redis-node-0"]);
});
