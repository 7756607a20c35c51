import { describe, expect, it } from "vitest";
import type { Op } from "./messages.ts";
import { mutants } from "./mutants.ts";
import { CoordinatorFixture, type Make, ParticipantFixture } from "./testing/fixture.ts";

/** The decision that a mutant gets wrong: some events, and their result with the correct node and with the mutant. */
interface Difference {
  readonly mutant: string;
  readonly of: string;
  story(make?: Make): unknown;
  readonly correct: unknown;
  readonly mutated: unknown;
}

const transfer: Op = { f: "transfer", from: "a1", to: "a2", amount: 30 };
const [one, two] = ["participant3", "participant1"] as const;
const debit = { changes: { a2: -30 } };
const ack = { type: "ack", txn: "t1" } as const;
const inquire = { type: "inquire", txn: "t1" } as const;

const differences: readonly Difference[] = [
  {
    mutant: "tells-before-it-logs",
    of: "whether a commit is on the log before it is sent",
    story: (make) => CoordinatorFixture.make(make).asks(transfer).votes("t1", true, one, two).takeActions().slice(4),
    correct: ["append committed t1", "sync", `${one} <- commit t1`, `${two} <- commit t1`, "reply c1#1 true"],
    mutated: [`${one} <- commit t1`, `${two} <- commit t1`, "reply c1#1 true", "append committed t1", "sync"],
  },
  {
    mutant: "aborts-in-doubt",
    of: "what it does when it has heard nothing for a while",
    story(make) {
      const fixture = ParticipantFixture.make(make).isAsked("t1", debit);
      fixture.takeEffects();
      return fixture.timerFires("in doubt t1", "t1").takeActions();
    },
    correct: ["coordinator <- inquire t1", "participant2 <- inquire t1"],
    mutated: ["append aborted t1", "sync"],
  },
  {
    mutant: "prepared-in-memory",
    of: "whether a yes is on the log",
    story: (make) => ParticipantFixture.make(make).isAsked("t1", debit).takeActions(),
    correct: ["append prepared t1", "sync", "coordinator <- vote t1 yes"],
    mutated: ["coordinator <- vote t1 yes"],
  },
  {
    mutant: "never-inquires",
    of: "whether it asks what became of its vote",
    story(make) {
      const fixture = ParticipantFixture.make(make).isAsked("t1", debit);
      fixture.takeEffects();
      return fixture.timerFires("in doubt t1", "t1").takeActions();
    },
    correct: ["coordinator <- inquire t1", "participant2 <- inquire t1"],
    mutated: [],
  },
  {
    mutant: "asks-only-who-pays",
    of: "whether it waits for the vote of who gets the money",
    story(make) {
      const fixture = CoordinatorFixture.make(make).asks(transfer);
      fixture.takeEffects();
      return fixture.votes("t1", true, one).takeActions().at(-1);
    },
    correct: undefined,
    mutated: "reply c1#1 true",
  },
  {
    mutant: "executes-retries",
    of: "what a request does that is sent again",
    story(make) {
      const fixture = CoordinatorFixture.make(make).asks(transfer);
      fixture.takeEffects();
      return fixture.asks(transfer).takeActions();
    },
    correct: [],
    mutated: ["append started t2", "sync", `${one} <- prepare t2 a1-30`, `${two} <- prepare t2 a2+30`],
  },
  {
    mutant: "counts-messages",
    of: "whether a doubled yes is two",
    story: (make) => CoordinatorFixture.make(make).asks(transfer).votes("t1", true, one, one).takeActions().slice(4),
    correct: [],
    mutated: ["append committed t1", "sync", `${one} <- commit t1`, `${two} <- commit t1`, "reply c1#1 true"],
  },
  {
    mutant: "forgets-once-told",
    of: "what it tells one who has not acknowledged",
    story: (make) =>
      CoordinatorFixture.make(make)
        .asks(transfer)
        .votes("t1", true, one, two)
        .receives(two, ack)
        .receives(one, inquire)
        .takeActions()
        .at(-1),
    correct: `${one} <- commit t1`,
    mutated: `${one} <- abort t1`,
  },
  {
    mutant: "presumes-too-early",
    of: "what it tells while votes are coming in",
    story(make) {
      const fixture = CoordinatorFixture.make(make).asks(transfer);
      fixture.takeEffects();
      return fixture.receives(one, inquire).takeActions();
    },
    correct: [],
    mutated: [`${one} <- abort t1`],
  },
  {
    mutant: "starts-unforced",
    of: "whether the start is durable before votes are asked for",
    story: (make) => CoordinatorFixture.make(make).asks(transfer).takeActions().slice(0, 2),
    correct: ["append started t1", "sync"],
    mutated: ["append started t1", `${one} <- prepare t1 a1-30`],
  },
  {
    mutant: "unlocks-when-voted",
    of: "whether two may spend the same money",
    story: (make) =>
      ParticipantFixture.make(make)
        .isAsked("t1", { changes: { a2: -60 } })
        .isAsked("t2", { changes: { a2: -60 } })
        .takeActions()
        .at(-1),
    correct: "coordinator <- vote t2 no",
    mutated: "coordinator <- vote t2 yes",
  },
  {
    mutant: "reads-unlock-when-voted",
    of: "whether an account may be changed under a read",
    story: (make) =>
      ParticipantFixture.make(make)
        .isAsked("t1", { reads: ["a2"] })
        .isAsked("t2", debit)
        .takeActions()
        .at(-1),
    correct: "coordinator <- vote t2 no",
    mutated: "coordinator <- vote t2 yes",
  },
  {
    mutant: "acknowledges-before-it-logs",
    of: "whether a commit is on the log before it is acknowledged",
    story: (make) => ParticipantFixture.make(make).isAsked("t1", debit).receivesDecision("commit", "t1").takeActions().slice(3),
    correct: ["append committed t1", "sync", "coordinator <- ack t1"],
    mutated: ["coordinator <- ack t1", "append committed t1", "sync"],
  },
  {
    mutant: "says-abort-without-aborting",
    of: "how it votes on what it has told another to abort",
    story: (make) => ParticipantFixture.make(make).receives("participant2", inquire).isAsked("t1", debit).takeActions().at(-1),
    correct: "coordinator <- vote t1 no",
    mutated: "coordinator <- vote t1 yes",
  },
  {
    mutant: "collapses-its-aborts",
    of: "how it votes on what it has aborted before another",
    story: (make) =>
      ParticipantFixture.make(make)
        .receives("participant2", inquire)
        .receives("participant2", { type: "inquire", txn: "t2" })
        .isAsked("t1", debit)
        .takeActions()
        .at(-1),
    correct: "coordinator <- vote t1 no",
    mutated: "coordinator <- vote t1 yes",
  },
  {
    mutant: "tells-abort-unforced",
    of: "whether an abort is on disk before another participant learns of it",
    story: (make) => ParticipantFixture.make(make).receives("participant2", inquire).takeActions(),
    correct: ["append aborted t1", "sync", "participant2 <- abort t1"],
    mutated: ["append aborted t1", "participant2 <- abort t1"],
  },
  {
    mutant: "takes-promises-for-decisions",
    of: "what one in doubt tells another",
    story(make) {
      const fixture = ParticipantFixture.make(make).isAsked("t1", debit);
      fixture.takeEffects();
      return fixture.receives("participant2", inquire).takeActions();
    },
    correct: [],
    mutated: ["participant2 <- commit t1"],
  },
];

describe.each(differences)("$mutant", ({ mutant, of, story, correct, mutated }) => {
  it(`differs in ${of}`, () => {
    const { create } = mutants.find(({ name }) => name === mutant)!;
    expect(story()).toEqual(correct);
    expect(story(create)).toEqual(mutated);
  });
});

it("every mutant has a test", () => {
  expect(mutants.map(({ name }) => name)).toEqual(differences.map(({ mutant }) => mutant));
});
