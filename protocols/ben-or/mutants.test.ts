import { describe, expect, it } from "vitest";
import { mutants } from "./mutants.ts";
import { type Make, Server } from "./testing/server.ts";

/** The decision that a mutant gets wrong: some events, and their result with the correct server and with the mutant. */
interface Difference {
  readonly mutant: string;
  story(make?: Make): unknown;
  readonly correct: unknown;
  readonly mutated: unknown;
}

/** A server that holds 1 and has said so. */
function asked(make?: Make, servers = 5): Server {
  const server = new Server(servers, make).isAsked(1);
  server.takeEffects();
  return server;
}

/** It has then heard 1 and 0, and proposed nothing; its coins fall on 0. */
function proposing(make?: Make): Server {
  const server = asked(make).receives("report", 1, "n2 1", "n3 0");
  server.coins = [0, 0];
  server.takeEffects();
  return server;
}

const differences: readonly Difference[] = [
  {
    mutant: "majority-of-those-heard",
    story: (make) => asked(make).receives("report", 1, "n2 1", "n3 0").sent(),
    correct: ["all <- proposal 1: ?"],
    mutated: ["all <- proposal 1: 1"],
  },
  {
    mutant: "half-is-a-majority",
    story: (make) => asked(make, 4).receives("report", 1, "n2 1", "n3 0").sent(),
    correct: ["all <- proposal 1: ?"],
    mutated: ["all <- proposal 1: 1"],
  },
  {
    mutant: "decides-on-t",
    story: (make) => proposing(make).receives("proposal", 1, "n2 1", "n3 1").sent(),
    correct: ["all <- report 2: 1"],
    mutated: ["all <- decided 1", "reply c1#1 1"],
  },
  {
    mutant: "decides-on-reports",
    story: (make) => asked(make).receives("report", 1, "n2 1", "n3 1").sent(),
    correct: ["all <- proposal 1: 1"],
    mutated: ["all <- decided 1", "reply c1#1 1"],
  },
  {
    mutant: "flips-always",
    story: (make) => proposing(make).receives("proposal", 1, "n2 1", "n3 ?").sent(),
    correct: ["all <- report 2: 1"],
    mutated: ["all <- report 2: 0"],
  },
  {
    mutant: "keeps-its-value",
    story: (make) => proposing(make).receives("proposal", 1, "n2 ?", "n3 ?").sent(),
    correct: ["all <- report 2: 0"],
    mutated: ["all <- report 2: 1"],
  },
  {
    mutant: "mixes-rounds",
    story: (make) => asked(make).receives("report", 3, "n2 1", "n3 1").sent(),
    correct: [],
    mutated: ["all <- proposal 1: 1"],
  },
  {
    mutant: "counts-messages",
    story: (make) => asked(make).receives("report", 1, "n2 1", "n2 1").sent(),
    correct: [],
    mutated: ["all <- proposal 1: 1"],
  },
  {
    mutant: "says-before-it-persists",
    story: (make) =>
      new Server(5, make)
        .isAsked(1)
        .takeEffects()
        .filter((line) => !line.startsWith("fact"))
        .slice(1),
    correct: ["log report 1: 1", "sync", "all <- report 1: 1"],
    mutated: ["all <- report 1: 1", "log report 1: 1", "sync"],
  },
  {
    mutant: "forgets-in-a-crash",
    story: (make) => asked(make).restarted().isAsked(0).sent().at(-1),
    correct: "all <- report 1: 1",
    mutated: "all <- report 1: 0",
  },
  {
    mutant: "silent-once-decided",
    story(make) {
      const server = asked(make).receivesDecision(1);
      server.takeEffects();
      return server.receives("report", 1, "n5 0").sent();
    },
    correct: ["n5 <- decided 1"],
    mutated: [],
  },
  {
    mutant: "leaves-those-behind",
    story(make) {
      const server = proposing(make).receives("proposal", 1, "n2 ?", "n3 ?");
      server.takeEffects();
      return server.receives("report", 1, "n5 0").sent();
    },
    correct: ["n5 <- report 1: 1"],
    mutated: [],
  },
  { mutant: "says-it-once", story: (make) => asked(make).timerFires().sent(), correct: ["all <- report 1: 1"], mutated: [] },
];

describe.each(differences)("$mutant", ({ mutant, story, correct, mutated }) => {
  it("differs in the decision that it gets wrong", () => {
    const { create } = mutants.find(({ name }) => name === mutant)!;
    const make = ((ctx) => create(ctx as never, { repeat: 50 })) as Make;
    expect(story()).toEqual(correct);
    expect(story(make)).toEqual(mutated);
  });
});

it("every mutant has a test", () => {
  expect(mutants.map(({ name }) => name)).toEqual(differences.map(({ mutant }) => mutant));
});
