/** P2c on proposals that it must accept and on those that it must reject. */

import { describe, expect, it } from "vitest";
import { named, Story } from "../testing/story.ts";
import { invariants } from "./invariants.ts";

const cluster = { nodes: ["a1", "a2", "a3"], role: () => "acceptor" };

class Synod extends Story {
  constructor() {
    super(named(invariants, "proposals follow promises"), cluster);
  }
  /** Promises proposal 5.p1, having accepted a value under a round of p2. */
  promise(acceptor: string, accepted?: readonly [round: number, value: number]): this {
    const proposal = accepted && { ballot: { round: accepted[0], proposer: "p2" }, value: accepted[1] };
    const ballot = { round: 5, proposer: "p1" };
    return this.send(acceptor, "p1", { type: "promise", decree: "d", ballot, accepted: proposal ?? null });
  }
  issue(value: number): readonly string[] {
    return this.fact("p1", "issued", { decree: "d", ballot: { round: 5, proposer: "p1" }, value }).violations;
  }
}

describe("numbers grow", () => {
  const story = (): Story => new Story(named(invariants, "numbers grow"), cluster).send("p1", "a1", asks(2));
  const asks = (round: number) => ({
    type: "prepare",
    decree: "d",
    ballot: { round, proposer: "p1" },
  });

  it("allows one number for all acceptors, and needs a higher one after a restart", () => {
    expect(story().send("p1", "a2", asks(2)).violations).toEqual([]);
    expect(story().restart("p1").send("p1", "a1", asks(3)).violations).toEqual([]);
    expect(story().restart("p1").send("p1", "a1", asks(2)).violations).toEqual([
      "p1 asked for promises on d with the number 2.p1, but had used 2.p1 before it crashed.",
    ]);
  });
});

describe("proposals follow promises", () => {
  it("needs the promises of a majority of the acceptors", () => {
    expect(new Synod().promise("a1").promise("a2").issue(7)).toEqual([]);
    expect(new Synod().promise("a1").promise("a1").issue(7)).toEqual([
      "p1 issued proposal 5.p1 on d with the promises of 1 acceptors, but a majority is 2.",
    ]);
  });

  it("needs the value of the highest-numbered proposal that they reported", () => {
    const reported = (): Synod => new Synod().promise("a1", [1, 8]).promise("a2", [3, 9]);
    expect(reported().issue(9)).toEqual([]);
    expect(reported().issue(8)).toEqual([
      "p1 issued proposal 5.p1 on d for 8, but the acceptors that promised it had reported 8 (1.p2), 9 (3.p2).",
    ]);
    expect(reported().issue(7)).toHaveLength(1);
  });

  it("allows what one majority allows, as the third promise may have been lost", () => {
    const three = (): Synod => new Synod().promise("a1").promise("a2").promise("a3", [3, 9]);
    expect(three().issue(7)).toEqual([]);
    expect(three().issue(9)).toEqual([]);
  });
});
