/** The decision that each mutant gets wrong: some events, and their result with the correct server and with the mutant. */

import { describe, expect, it } from "vitest";
import { mutants } from "./mutants.ts";
import { ballot, Fixture, type Make, pvalue, request, write } from "./testing/fixture.ts";

interface Difference {
  readonly mutant: string;
  readonly of: string;
  story(make?: Make): unknown;
  readonly correct: unknown;
  readonly mutated: unknown;
}

const [b0, b1, b2, b3, b5] = [ballot(0, "n3"), ballot(1), ballot(2, "n2"), ballot(3, "n3"), ballot(5, "n2")];
const lease = { reads: "lease" };
const read = { f: "read", key: "x" } as const;

/** What was sent to n2 last. */
const toN2 = (fixture: Fixture): string | undefined =>
  fixture
    .takeActions()
    .findLast((line) => line.startsWith("n2 <- "))
    ?.slice("n2 <- ".length);
const acceptor = (make?: Make, options = {}): Fixture => Fixture.make(make, options).later(200);
/** What it proposed to n2. */
const proposed = (fixture: Fixture): string[] => fixture.takeActions().filter((line) => line.startsWith("n2 <- P2a"));
const last = (fixture: Fixture): string | undefined => fixture.takeActions().at(-1);

const differences: readonly Difference[] = [
  {
    mutant: "promise-not-persisted",
    of: "whether a promise outlives a restart",
    story: (make) =>
      last(
        acceptor(make)
          .scouted("n2", b5)
          .restarted()
          .commanded("n3", pvalue(1, b3, write(1))),
      ),
    correct: "n3 <- preempted 5.n2",
    mutated: "n3 <- P2b 3.n3 1",
  },
  {
    mutant: "tells-before-it-syncs",
    of: "whether an acceptance is durable before it is sent",
    story: (make) =>
      acceptor(make)
        .scouted("n2", b2)
        .commanded("n2", pvalue(1, b2, write(1)))
        .takeActions()
        .slice(-3),
    correct: ["append accepted", "sync", "n2 <- P2b 2.n2 1"],
    mutated: ["n2 <- P1b 2.n2 []", "append accepted", "n2 <- P2b 2.n2 1"],
  },
  {
    mutant: "acceptance-is-no-promise",
    of: "whether to accept is to promise, also after a restart",
    story: (make) =>
      last(
        acceptor(make)
          .commanded("n2", pvalue(1, b5, write(1)))
          .restarted()
          .commanded("n3", pvalue(2, b3, null)),
      ),
    correct: "n3 <- preempted 5.n2",
    mutated: "n3 <- P2b 3.n3 2",
  },
  {
    mutant: "accepts-below-its-promise",
    of: "whether a promise binds",
    story: (make) =>
      last(
        acceptor(make)
          .scouted("n2", b5)
          .commanded("n3", pvalue(1, b3, write(1))),
      ),
    correct: "n3 <- preempted 5.n2",
    mutated: "n3 <- P2b 3.n3 1",
  },
  {
    mutant: "starts-afresh",
    of: "what a new leader proposes for a slot in which something was accepted",
    story: (make) =>
      proposed(
        Fixture.make(make)
          .timesOut()
          .promised("n1", b1)
          .promised("n2", b1, [pvalue(1, b0, write(1))]),
      ),
    correct: ["n2 <- P2a 1.n1 1 c1#1"],
    mutated: ["n2 <- P2a 1.n1 1 no-op"],
  },
  {
    mutant: "takes-the-lowest",
    of: "what it proposes when two were accepted",
    story(make) {
      const [low, high] = [pvalue(1, b0, write(1)), pvalue(1, ballot(0, "n4"), write(1, 1, "c4"))];
      return proposed(Fixture.make(make).timesOut().promised("n1", b1, [low]).promised("n2", b1, [high]));
    },
    correct: ["n2 <- P2a 1.n1 1 c4#1"],
    mutated: ["n2 <- P2a 1.n1 1 c1#1"],
  },
  {
    mutant: "leaves-holes",
    of: "what it does about a slot in which nothing was accepted",
    story: (make) => {
      const fixture = Fixture.make(make)
        .timesOut()
        .promised("n1", b1)
        .promised("n2", b1, [pvalue(2, b0, write(1))]);
      return fixture.takeActions().filter((line) => line.startsWith("n2 <- P2a"));
    },
    correct: ["n2 <- P2a 1.n1 1 no-op", "n2 <- P2a 1.n1 2 c1#1"],
    mutated: ["n2 <- P2a 1.n1 2 c1#1"],
  },
  {
    mutant: "skips-holes",
    of: "whether it waits for an earlier slot",
    story: (make) => Fixture.make(make).decided(2, write(1)).takeEffects(),
    correct: [],
    mutated: ['fact performed {"slot":1,"request":null}', 'fact performed {"slot":2,"request":"c1#1"}'],
  },
  {
    mutant: "half-is-a-quorum",
    of: "how many promises it waits for",
    story: (make) => toN2(Fixture.make(make).timesOut().promised("n1", b1)),
    correct: "P1a 1.n1 from 1",
    mutated: "heartbeat 1.n1 decided 0",
  },
  {
    mutant: "counts-messages",
    of: "how often it counts a doubled answer",
    story: (make) => toN2(Fixture.leading(make).asks({ f: "write", key: "x", value: 1 }).accepted(1, "n3", "n3")),
    correct: "P2a 1.n1 1 c1#1",
    mutated: "decision 1 c1#1",
  },
  {
    mutant: "executes-retries",
    of: "what a request does that is decided twice",
    story(make) {
      const cas = request({ f: "cas", key: "x", from: null, to: 1 });
      const fixture = Fixture.leading(make, { checkpoint: 2 }).knows(cas, cas);
      return (fixture.disk.records.get("checkpoint") as { state: { sessions: unknown } }).state.sessions;
    },
    correct: { c1: { serial: 1, result: true } },
    mutated: { c1: { serial: 1, result: false } },
  },
  {
    mutant: "checkpoint-without-sessions",
    of: "whether a checkpoint knows what was executed for whom",
    story(make) {
      const fixture = Fixture.make(make, { checkpoint: 1 }).knows(write(1)).restarted().timesOut();
      fixture.promised("n1", b1).promised("n2", b1);
      return last(fixture.asks({ f: "write", key: "x", value: 1 }));
    },
    correct: "reply c1#1 null",
    mutated: "n3 <- P2a 1.n1 2 c1#1",
  },
  {
    mutant: "collects-everything",
    of: "whether what is not decided stays",
    story(make) {
      const fixture = acceptor(make, { checkpoint: 1 })
        .commanded("n2", pvalue(2, b2, write(2, 2)))
        .decided(1, write(1));
      return last(fixture.scouted("n3", b3, 2));
    },
    correct: "n3 <- P1b 3.n3 [2 2.n2 c1#2]",
    mutated: "n3 <- P1b 3.n3 []",
  },
  {
    mutant: "installs-whatever-comes",
    of: "whether it goes back to a state that comes late",
    story(make) {
      const late = { slot: 1, store: {}, sessions: {} };
      const fixture = Fixture.make(make).knows(null, null).receives("n3", { type: "caught-up", state: late, decisions: [] });
      return fixture.heartbeat("n2", b2, 9).heartbeat("n2", b2, 9).takeActions().at(-1);
    },
    correct: "n2 <- catch-up from 3",
    mutated: "n2 <- catch-up from 2",
  },
  {
    mutant: "reads-alone",
    of: "whether it reads alone without a lease",
    story: (make) => last(Fixture.leading(make, lease).asks(read)),
    correct: "n3 <- P2a 1.n1 1 c1#1",
    mutated: "reply c1#1 null",
  },
  {
    mutant: "reads-before-it-is-settled",
    of: "whether it reads alone before it has executed what it inherited",
    story(make) {
      const fixture = Fixture.leading(make, lease, pvalue(1, b0, write(5, 1, "c2")));
      return last(fixture.acknowledged("n3", fixture.elapsed).asks(read));
    },
    correct: "n3 <- P2a 1.n1 2 c1#1",
    mutated: "reply c1#1 null",
  },
  {
    mutant: "disloyal-after-restart",
    of: "whom it lets in just after a restart",
    story(make) {
      const fixture = Fixture.make(make).heartbeat("n2", b2).restarted();
      fixture.takeEffects();
      return fixture.scouted("n3", b3).takeActions();
    },
    correct: [],
    mutated: ["write promised", "sync", "n3 <- P1b 3.n3 []"],
  },
  {
    mutant: "lease-without-clock-bound",
    of: "for how long it reads alone",
    story(make) {
      const fixture = Fixture.leading(make, lease);
      return last(fixture.acknowledged("n3", fixture.elapsed).later(190).asks(read));
    },
    correct: "n3 <- P2a 1.n1 1 c1#1",
    mutated: "reply c1#1 null",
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

it("every mutant has a test", () => {
  expect(differences.map(({ mutant }) => mutant)).toEqual(mutants.map(({ name }) => name));
});
