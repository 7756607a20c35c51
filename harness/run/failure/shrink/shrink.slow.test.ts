/** Shrinking of failures that are rare or large. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { loadScenario } from "../../../scenario/index.ts";
import { prepare } from "../../prepare.ts";
import { shrink, shrinkBudget } from "./shrink.ts";
import { catalogue, firstFailure, testShrunk } from "./testing/shrunk.ts";

describe.each([
  ["raft", "local-reads", 1],
  ["raft", "no-up-to-date-check", 1],
  ["raft", "acks-before-sync", 1],
  ["raft", "no-sessions", 1],
  // A rare one: the search begins where it was found last.
  ["abd-register", "counts-messages", 800],
])("%s %s, shrunk", testShrunk);

it("finishes within the budget of an expected violation that depends on many faults", () => {
  const path = join(import.meta.dirname, "../../../../scenarios/mutants/raft-never-falls-back.yaml");
  const deep = prepare({ ...loadScenario(readFileSync(path, "utf8"), path, catalogue), strategy: "random" }, catalogue);
  const lost = firstFailure(deep);
  const small = shrink(deep, catalogue, lost.seed, lost, shrinkBudget(true));
  expect([small.before.faults > 100, small.after.faults > 5, small.minimal]).toEqual([true, true, true]);
  expect(small.runs).toBeLessThan(shrinkBudget(true));
});
