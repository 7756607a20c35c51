import { expect, it } from "vitest";
import type { Context } from "../../harness/protocol.ts";
import { mutants } from "./mutants.ts";
import { server } from "./nodes.ts";
import { Master, options } from "./testing/master.ts";

/** The decision that a mutant of the cell gets wrong: some events, and their result with the correct server and with the mutant. */
interface Difference {
  readonly mutant: string;
  story(make: (ctx: Context) => ReturnType<typeof server>): unknown;
  readonly correct: unknown;
  readonly mutated: unknown;
}

type Make = Parameters<Difference["story"]>[0];

const opened = (make: Make): Master => new Master(make).opened("c1", "c2");
const wrote = (master: Master): boolean => master.takeEffects().some((line) => line.startsWith("fact written"));

const differences: readonly Difference[] = [
  {
    mutant: "no-lock-delay",
    story: (make) => opened(make).acquire("c1").keptFor(1_100, "c2").acquire("c2").takeEffects().at(-1),
    correct: "c2 answer {taken:1}",
    mutated: "c2 answer {granted:2}",
  },
  {
    mutant: "generation-not-raised",
    story: (make) =>
      opened(make)
        .acquire("c1")
        .call("c1", { f: "release", session: "c1", file: "f1", generation: 1 })
        .acquire("c2")
        .takeEffects()
        .at(-1),
    correct: "c2 answer {granted:2}",
    mutated: "c2 answer {granted:1}",
  },
  {
    mutant: "inherits-no-leases",
    story: (make) => opened(make).restarted(make).call("c1", { f: "read", session: "c1", file: "f1" }, 2).takeEffects(),
    correct: [],
    mutated: ["c1 answer gone"],
  },
  {
    mutant: "opens-at-once",
    story: (make) => opened(make).restarted(make).call("c1", { f: "read", session: "c1", file: "f1" }, 2).takeEffects(),
    correct: [],
    mutated: ["c1 answer {value:null,generation:0}, cacheable"],
  },
  {
    mutant: "takes-old-epochs",
    story: (make) => opened(make).restarted(make).keepAlive("c1", 5).takeEffects(),
    correct: ["c1 <- new-epoch epoch=2"],
    mutated: [],
  },
  {
    mutant: "writes-at-once",
    story: (make) => wrote(opened(make).read("c1").write("c2", 7)),
    correct: false,
    mutated: true,
  },
  {
    mutant: "cachable-while-writing",
    story(make) {
      const master = opened(make).read("c1").write("c2", 7);
      master.takeEffects();
      return master.read("c2").takeEffects();
    },
    correct: ["c2 answer {value:null,generation:0}"],
    mutated: ["c2 answer {value:null,generation:0}, cacheable"],
  },
  {
    mutant: "takes-any-acknowledgement",
    story(make) {
      const master = opened(make).read("c1").write("c2", 7).write("c2", 8).keepAlive("c1", 1).read("c1").keepAlive("c1", 2);
      master.takeEffects();
      return wrote(master.write("c2", 9));
    },
    correct: false,
    mutated: true,
  },
  {
    mutant: "announces-too-early",
    story(make) {
      const master = opened(make).read("c1").keepAlive("c1");
      master.takeEffects();
      return master.write("c2", 7).takeEffects()[0];
    },
    correct: "c1 kept after 0, invalidate f1 0",
    mutated: "c1 kept after 0, modified f1 1, invalidate f1 0",
  },
];

it.each(differences.map((one) => [one.mutant, one] as const))(
  "%s differs from the correct cell in one decision",
  (name, difference) => {
    const mutant = mutants.find((one) => one.name === name)!;
    expect(difference.story((ctx) => server(ctx, options))).toEqual(difference.correct);
    expect(difference.story((ctx) => mutant.create(ctx, options))).toEqual(difference.mutated);
  },
);
