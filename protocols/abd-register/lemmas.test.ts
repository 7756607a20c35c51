/** The lemmas of ABD on stories that they must accept and on those that they must reject. */

import { describe, expect, it } from "vitest";
import { named, Story } from "../testing/story.ts";
import { invariants } from "./invariants.ts";

const nodes = ["n1", "n2", "n3"];
const holds = (story: Story, node: string, counter: number, value: number): Story =>
  story.fact(node, "holds", { key: "", counter, writer: "n1", value });

describe("answers are stored", () => {
  const story = (): Story => new Story(named(invariants, "answers are stored"), { nodes });

  it("needs a majority with the value or a newer one, for reads and writes", () => {
    const stored = (): Story => holds(holds(story(), "n1", 1, 7), "n2", 2, 8);
    expect(stored().answer("c1", { f: "read" }, 7).violations).toEqual([]);
    expect(stored().answer("c1", { f: "read" }, 8).violations).toEqual([
      "c1's read of 8 has returned, but only 1 of 3 replicas hold that value or a newer one.",
    ]);
    expect(stored().answer("c1", { f: "write", value: 8 }, null).violations).toHaveLength(1);
  });

  it("has nothing to say of a register that was never written", () => {
    expect(story().answer("c1", { f: "read" }, null).violations).toEqual([]);
  });
});

describe("writers hold their timestamps", () => {
  const store = { type: "store", key: "", copy: { timestamp: { counter: 2, writer: "n1" }, value: 8 } };
  const story = (counter: number): Story =>
    holds(new Story(named(invariants, "writers hold their timestamps"), { nodes }), "n1", counter, 8);

  it("rejects a copy that is sent before its writer holds it", () => {
    expect(story(2).send("n1", "n2", store).violations).toEqual([]);
    expect(story(1).send("n2", "n3", store).violations).toEqual([]);
    expect(story(1).send("n1", "n2", store).violations).toEqual(["n1 sent its copy 2.n1, but holds 1.n1."]);
  });
});
