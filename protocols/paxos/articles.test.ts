/** What the articles' classes do, line by line, when two clients ask two of them. */

import { describe, expect, it } from "vitest";
import { mutants } from "./mutants.ts";
import { Fixture } from "./testing/fixture.ts";

const [a1, a2, a3] = ["acceptor1", "acceptor2", "acceptor3"] as const;

/** A node of the article's. */
function createFixture(article: string, id: string): Fixture {
  return Fixture.of(id, mutants.find(({ name }) => name === article)!.create);
}

describe("the acceptor that they have in common", () => {
  it("takes whatever comes, in any order, and keeps nothing on its disk", () => {
    const acceptor = createFixture("no-proposal-numbers", a1).accepts(5, 7, "proposer2").accepts(1, 8);
    expect(acceptor.takeActions()).toEqual(["proposer2 <- accepted 5.proposer2 7", "proposer1 <- accepted 1.proposer1 8"]);
    expect(acceptor.restarted().takeEffects()).toEqual([]);
  });
});

describe("no-proposal-numbers", () => {
  it("proposes at once, and has decided when more than half of the nodes have its value", () => {
    const proposer = createFixture("no-proposal-numbers", "proposer1").asks(7).accepted(a1, 1, 7);
    expect(proposer.takeActions()).toEqual([a1, a2, a3].map((acceptor) => `${acceptor} <- accept 1.proposer1 7`));
    expect(proposer.accepted(a2, 1, 7).takeActions()).toEqual(["reply c1#1 7"]);
  });

  it("decides something else at the next proposer, to which the same nodes say yes again", () => {
    expect(
      createFixture("no-proposal-numbers", "proposer2").asks(8).accepted(a1, 1, 8).accepted(a2, 1, 8).takeActions().at(-1),
    ).toBe("reply c1#1 8");
  });

  it("answers ever after with the first of what it has accepted", () => {
    const proposer = createFixture("no-proposal-numbers", "proposer1").asks(7).accepted(a1, 1, 7).accepted(a2, 1, 7).asks(8, 2);
    proposer.takeEffects();
    expect(proposer.accepted(a1, 2, 8).takeActions()).toEqual(["reply c1#2 7"]);
  });
});

describe("one-acceptance-decides", () => {
  it("has learned its own value as soon as one node has accepted it", () => {
    expect(createFixture("one-acceptance-decides", "proposer1").asks(7).accepted(a3, 1, 7).takeActions().at(-1)).toBe(
      "reply c1#1 7",
    );
  });
});

describe("never-decides", () => {
  it("has decided nothing when all nodes have accepted: a number is not in a list of pairs", () => {
    const proposer = createFixture("never-decides", "proposer1").asks(7);
    proposer.takeEffects();
    expect(proposer.accepted(a1, 1, 7).accepted(a2, 1, 7).accepted(a3, 1, 7).takeEffects()).toEqual([]);
  });
});
