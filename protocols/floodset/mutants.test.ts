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

function asked(make?: Make): Server {
  const server = new Server(2, make).isAsked(5);
  server.takeEffects();
  return server;
}

const differences: readonly Difference[] = [
  {
    mutant: "f-rounds",
    story: (make) => asked(make).roundEnds(2).takeSent().at(-1),
    correct: "all <- 5",
    mutated: "reply c1#1 5",
  },
  {
    mutant: "floods-once",
    story: (make) => asked(make).receives("n2", 3).roundEnds().takeEffects().slice(1),
    correct: ["timer round d1 20ms", "all <- 5 3"],
    mutated: ["timer round d1 20ms"],
  },
  {
    mutant: "first-value-wins",
    story: (make) => asked(make).receives("n2", 3).roundEnds(3).takeSent().at(-1),
    correct: "reply c1#1 3",
    mutated: "reply c1#1 5",
  },
  {
    mutant: "ends-rounds-early",
    story: (make) => asked(make).receives("n2", 5).receives("n3", 5).takeSent(),
    correct: [],
    mutated: ["all <- 5"],
  },
  {
    mutant: "one-delay-a-round",
    story: (make) => new Server(2, make).isAsked(5).takeEffects().at(-2),
    correct: "timer round d1 20ms",
    mutated: "timer round d1 10ms",
  },
  {
    mutant: "takes-late-inputs",
    story: (make) => asked(make).roundEnds(2).isAsked(1).roundEnds().takeSent().at(-1),
    correct: "reply c1#2 5",
    mutated: "reply c1#2 1",
  },
  {
    mutant: "takes-part-at-once",
    story: (make) => asked(make).restarted().isAsked(1).takeSent(),
    correct: ["redirect c1#1"],
    mutated: ["all <- 1"],
  },
  {
    mutant: "decision-in-memory",
    story: (make) => asked(make).roundEnds(3).restarted().waits().isAsked(1).takeSent(),
    correct: ["reply c1#1 5"],
    mutated: ["all <- 1"],
  },
];

describe.each(differences)("$mutant", ({ mutant, story, correct, mutated }) => {
  it("differs in the decision that it gets wrong", () => {
    const { create } = mutants.find(({ name }) => name === mutant)!;
    const make = ((ctx, options) => create(ctx as never, options)) as Make;
    expect(story()).toEqual(correct);
    expect(story(make)).toEqual(mutated);
  });
});

it("every mutant has a test", () => {
  expect(mutants.map(({ name }) => name)).toEqual(differences.map(({ mutant }) => mutant));
});
