/** The learner against §2.3 of "Paxos Made Simple". */

import { describe, expect, it } from "vitest";
import { Fixture } from "./testing/fixture.ts";

const learner = (): Fixture => Fixture.of("learner1");
const [a1, a2, a3] = ["acceptor1", "acceptor2", "acceptor3"] as const;

describe("a learner", () => {
  it("considers a proposal chosen when a majority has accepted it, and notifies proposers and other learners", () => {
    const fixture = learner().accepted(a1, 1, 7);
    expect(fixture.takeEffects()).toEqual([]);
    expect(fixture.accepted(a3, 1, 7).takeEffects()).toEqual([
      'fact learned {"decree":"d1","ballot":{"round":1,"proposer":"proposer1"},"value":7}',
      "proposer1 <- learned 1.proposer1 7",
      "proposer2 <- learned 1.proposer1 7",
      "learner2 <- learned 1.proposer1 7",
    ]);
  });

  it("counts one acceptor once", () => {
    expect(learner().accepted(a1, 1, 7).accepted(a1, 1, 7).takeEffects()).toEqual([]);
  });

  it("counts each number on its own, even when the value is the same", () => {
    expect(learner().accepted(a1, 1, 7).accepted(a2, 2, 7).takeEffects()).toEqual([]);
    expect(learner().accepted(a1, 1, 7).accepted(a2, 1, 7, "proposer2").takeEffects()).toEqual([]);
  });

  it("announces the value once, and again when a later proposal shows that a proposer has missed it", () => {
    const fixture = learner().accepted(a1, 1, 7).accepted(a2, 1, 7);
    fixture.takeEffects();
    expect(fixture.accepted(a3, 1, 7).takeEffects()).toEqual([]);
    expect(fixture.accepted(a3, 2, 7, "proposer2").takeEffects()).toEqual([
      "proposer1 <- learned 1.proposer1 7",
      "proposer2 <- learned 1.proposer1 7",
    ]);
  });

  it("believes another learner", () => {
    expect(learner().learned(7).takeActions()).toEqual([]);
    expect(learner().learned(7).takeEffects()[0]).toBe("sometimes learned from another learner");
  });

  it("knows nothing after a restart, and learns it again from later acceptances", () => {
    const fixture = learner().accepted(a1, 1, 7).accepted(a2, 1, 7).restarted();
    expect(fixture.accepted(a1, 4, 7).accepted(a2, 4, 7).takeActions().at(-1)).toBe("learner2 <- learned 4.proposer1 7");
  });
});
