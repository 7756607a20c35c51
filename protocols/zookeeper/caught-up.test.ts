import { expect, it } from "vitest";
import { Story } from "../testing/story.ts";
import { caughtUp } from "./caught-up.ts";

const ahead = (): Story => new Story(caughtUp, { nodes: ["s1", "s2"] }).fact("s1", "delivered", { index: 3 });

it("waits for a server that lacks what was committed before the heal, but not for later transactions", () => {
  const healed = ahead().heal().fact("s1", "delivered", { index: 4 });
  expect(healed.awaits).toBe(true);
  expect(healed.fact("s2", "delivered", { index: 3 }).awaits).toBe(false);
});

it("blames a restarted server that delivers nothing, unless it stays away", () => {
  const restarted = (): Story => ahead().fact("s2", "delivered", { index: 3 }).crash("s2").restart("s2");
  expect(restarted().heal().end().violations).toEqual([expect.stringContaining("s2 has delivered 0")]);
  expect(restarted().heal("s2").end().violations).toEqual([]);
});
