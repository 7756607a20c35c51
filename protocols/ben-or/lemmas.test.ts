/** The lemmas of Ben-Or's protocol on stories that they must accept and on those that they must reject. */

import { describe, expect, it } from "vitest";
import { named, Story } from "../testing/story.ts";
import { invariants } from "./invariants.ts";

const nodes = ["n1", "n2", "n3"];

describe("proposals behind a decision", () => {
  const story = (...proposers: string[]): readonly string[] => {
    const round = new Story(named(invariants, "proposals behind a decision"), { nodes });
    for (const node of proposers) round.fact(node, "proposal", { key: "d", round: 1, value: 1 });
    return round.fact("n1", "decided", { key: "d", round: 1, value: 1 }).violations;
  };

  it("needs more than t servers that have proposed the value", () => {
    expect(story("n1", "n2")).toEqual([]);
    expect(story("n2", "n2")).toEqual(["n1 decided 1 in round 1 of d, which 1 of 3 servers had proposed."]);
  });
});

describe("all decide", () => {
  const story = (): Story =>
    new Story(named(invariants, "all decide"), { nodes }).fact("n1", "report", { key: "d", round: 1, value: 1 }).heal();

  it("waits for every server that took part before the heal and is up", () => {
    expect(story().awaits).toBe(true);
    expect(story().crash("n1").awaits).toBe(false);
    expect(story().fact("n1", "decided", { key: "d", value: 1 }).awaits).toBe(false);
    expect(story().end().violations).toEqual(["n1 took part in d before the heal, and has not decided it by the end."]);
  });
});
