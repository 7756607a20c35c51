/** The decision that each mutant gets wrong: some events, and their result with the correct node and with the mutant. */

import { describe, expect, it } from "vitest";
import { mutants } from "./mutants.ts";
import { Fixture, type Make, proposal } from "./testing/fixture.ts";

interface Difference {
  readonly mutant: string;
  readonly of: string;
  story(make?: Make): unknown;
  readonly correct: unknown;
  readonly mutated: unknown;
}

const acceptor = (make?: Make): Fixture => Fixture.of("acceptor1", make);
const proposer = (make?: Make): Fixture => Fixture.of("proposer2", make);
const learner = (make?: Make): Fixture => Fixture.of("learner1", make);
const [a1, a2] = ["acceptor1", "acceptor2"] as const;
/** What was sent last, to whomever. */
const last = (fixture: Fixture): string =>
  fixture
    .takeActions()
    .at(-1)!
    .replace(/^\w+ <- /, "");

const differences: readonly Difference[] = [
  {
    mutant: "promise-not-persisted",
    of: "what it accepts after a restart",
    story: (make) => last(acceptor(make).prepared(5, "proposer2").restarted().accepts(4, 7)),
    correct: "reject 4.proposer1, promised 5.proposer2",
    mutated: "accepted 4.proposer1 7",
  },
  {
    mutant: "acceptance-not-persisted",
    of: "what it reports after a restart",
    story: (make) => last(acceptor(make).accepts(1, 7).restarted().prepared(2)),
    correct: "promise 2.proposer1, accepted 1.proposer1 7",
    mutated: "promise 2.proposer1",
  },
  {
    mutant: "tells-before-it-syncs",
    of: "whether a promise is durable before it is sent",
    story: (make) => acceptor(make).prepared(1).takeActions(),
    correct: ["append ledger", "sync", "proposer1 <- promise 1.proposer1"],
    mutated: ["append ledger", "proposer1 <- promise 1.proposer1"],
  },
  {
    mutant: "accepts-below-its-promise",
    of: "whether a promise binds",
    story: (make) => last(acceptor(make).prepared(5, "proposer2").accepts(4, 7)),
    correct: "reject 4.proposer1, promised 5.proposer2",
    mutated: "accepted 4.proposer1 7",
  },
  {
    mutant: "proposes-its-own",
    of: "what it proposes when something was reported",
    story: (make) => last(proposer(make).asks(7).promised(a1, 1).promised(a2, 1, proposal(4, 40))),
    correct: "accept 1.proposer2 40",
    mutated: "accept 1.proposer2 7",
  },
  {
    mutant: "adopts-the-lowest",
    of: "what it proposes when two were reported",
    story: (make) => last(proposer(make).asks(7).promised(a1, 1, proposal(4, 40)).promised(a2, 1, proposal(3, 30))),
    correct: "accept 1.proposer2 40",
    mutated: "accept 1.proposer2 30",
  },
  {
    mutant: "shared-numbers",
    of: "whose number it is",
    story: (make) => last(proposer(make).asks(7)),
    correct: "prepare 1.proposer2",
    mutated: "prepare 1.anybody",
  },
  {
    mutant: "number-used-again",
    of: "which number it takes after a restart",
    story: (make) => last(proposer(make).asks(7).restarted().asks(7)),
    correct: "prepare 2.proposer2",
    mutated: "prepare 1.proposer2",
  },
  {
    mutant: "half-is-a-quorum",
    of: "how many promises it waits for",
    story: (make) => last(proposer(make).asks(7).promised(a1, 1)),
    correct: "prepare 1.proposer2",
    mutated: "accept 1.proposer2 7",
  },
  {
    mutant: "promises-counted-as-messages",
    of: "how often it counts a doubled promise",
    story: (make) => last(proposer(make).asks(7).promised(a1, 1).promised(a1, 1)),
    correct: "prepare 1.proposer2",
    mutated: "accept 1.proposer2 7",
  },
  {
    mutant: "late-promises-count",
    of: "whether it counts promises for its proposal before",
    story: (make) => last(proposer(make).asks(7).timerFires("retry d1", "d1").promised(a1, 1).promised(a2, 1)),
    correct: "prepare 2.proposer2",
    mutated: "accept 2.proposer2 7",
  },
  {
    mutant: "never-waits-longer",
    of: "how long it waits the third time",
    story(make) {
      const fixture = proposer(make).asks(7).timerFires("retry d1", "d1").timerFires("retry d1", "d1");
      return fixture.takeEffects().findLast((line) => line.startsWith("timer"));
    },
    correct: "timer retry d1 400ms",
    mutated: "timer retry d1 100ms",
  },
  {
    mutant: "acceptances-counted-by-value",
    of: "whether one value under two numbers is chosen",
    story: (make) => learner(make).accepted(a1, 1, 7).accepted(a2, 2, 7).takeActions().length,
    correct: 0,
    mutated: 3,
  },
  {
    mutant: "acceptances-counted-as-messages",
    of: "whether a doubled acceptance is two",
    story: (make) => learner(make).accepted(a1, 1, 7).accepted(a1, 1, 7).takeActions().length,
    correct: 0,
    mutated: 3,
  },
];

describe.each(differences.map((difference) => [difference.mutant, difference] as const))(
  "%s",
  (name, { of, story, correct, mutated }) => {
    const { create } = mutants.find((mutant) => mutant.name === name)!;

    it(`differs from the correct protocol in ${of}`, () => {
      expect(story()).toEqual(correct);
      expect(story(create)).toEqual(mutated);
    });
  },
);

it("every mutant has a test, here or in articles.test.ts", () => {
  const ofArticles = ["no-proposal-numbers", "one-acceptance-decides", "never-decides"];
  const names = mutants.map(({ name }) => name).filter((name) => !ofArticles.includes(name));
  expect(differences.map(({ mutant }) => mutant)).toEqual(names);
});
