import { expect, test } from "vitest";
import type { Draft } from "./draft.ts";
import { idle } from "./idle.ts";

/** `idleUs`: the work of one idle second. */
function longestRunUs(idleUs: number): number {
  const draft = {
    plan: { operations: [], faults: [], healAtUs: 0 },
    app: { costs: { idleUs } },
    chance: { odds: () => false },
    share: () => 0,
    inTurn: (times: number[]) => Math.max(...times),
  } as unknown as Draft;
  idle(draft);
  return draft.plan.healAtUs;
}

test("servers with fast timers idle only as long as the budget of events allows", () => {
  expect(longestRunUs(0)).toBe(620_000_000);
  expect(longestRunUs(600_000)).toBe(100_000_000);
});
