import { expect, it } from "vitest";
import type { ClientContext, Context, Mutant } from "../../harness/protocol.ts";
import { lockConsensus } from "./index.ts";
import type { LockOp } from "./messages.ts";
import { mutants } from "./mutants.ts";
import { Fixture } from "./testing/fixture.ts";

const options = {
  heartbeat: 100,
  "election-timeout": { min: 300, max: 600 },
  try: 200,
  "snapshot-every": 0,
  fencing: true,
  "back-off": { min: 50, max: 50 },
  patience: 2_000,
};

/** The decision that a mutant gets wrong: some events, and their result with the correct nodes and with the mutant. */
interface Difference {
  readonly mutant: string;
  story(make: Make): unknown;
  readonly correct: unknown;
  readonly mutated: unknown;
}

type Make = (id: string, more?: object) => Fixture;

const correct = making(lockConsensus);

function mutated(name: string): Make {
  return making(mutants.find((one) => one.name === name)!);
}

function making({ create, createClient }: Pick<Mutant, "create" | "createClient">): Make {
  return (id, more) =>
    started(id, (ctx) =>
      id === "c1"
        ? createClient!(ctx as ClientContext, { ...options, ...more }, {}, lockConsensus.client)
        : create(ctx as Context, { ...options, ...more }),
    );
}

function started(id: string, make: ConstructorParameters<typeof Fixture>[2]): Fixture {
  const fixture = new Fixture(id, id === "server1" ? ["server1"] : ["server1", "resource"], make);
  return id === "server1" ? fixture.after(700) : fixture;
}

const acquire = (by: string): LockOp => ({ f: "acquire", owner: `${by}!`, client: by, leaseMs: 1_000 });

/** The last thing that the server says when it is asked this. */
function ask(fixture: Fixture, by: string, serial: number, op: LockOp): string | undefined {
  return fixture
    .receives(by, { type: "ask", id: `${by}.${serial}`, serial, op })
    .takeActions()
    .at(-1);
}

function write(fixture: Fixture, token: number): string | undefined {
  return fixture
    .receives("c1", { type: "write", owner: `${token}`, value: 7, token })
    .takeActions()
    .at(-1);
}

const differences: readonly Difference[] = [
  {
    mutant: "replicas-expire-by-their-clocks",
    // Its own timer has not rung yet: nothing about the lease is in the log.
    story(make) {
      const fixture = make("server1");
      ask(fixture, "c1", 1, acquire("c1"));
      return ask(fixture.asleep(1_500), "c2", 1, acquire("c2"));
    },
    correct: "c2 <- answer id=c2.1 result={taken:1}",
    mutated: "c2 <- answer id=c2.1 result={granted:2}",
  },
  {
    mutant: "compares-two-clocks",
    // The lease was taken from a server whose stopwatch had gone on for longer than the next one's.
    story(make) {
      const before = make("server1").after(60_000);
      ask(before, "c1", 1, acquire("c1"));
      return ask(before.restarted().after(2_500), "c2", 1, acquire("c2"));
    },
    correct: "c2 <- answer id=c2.1 result={granted:2}",
    mutated: "c2 <- answer id=c2.1 result={taken:1}",
  },
  {
    mutant: "expires-whoever-holds",
    story(make) {
      const fixture = make("server1");
      ask(fixture, "c1", 1, acquire("c1"));
      ask(fixture, "c2", 1, { f: "expire", token: 0, extensions: 0 });
      return ask(fixture, "c2", 2, { f: "holder" });
    },
    correct: "c2 <- answer id=c2.2 result=1",
    mutated: "c2 <- answer id=c2.2 result=null",
  },
  {
    mutant: "expires-extended-leases",
    story(make) {
      const fixture = make("server1");
      ask(fixture, "c1", 1, acquire("c1"));
      ask(fixture, "c1", 2, { f: "extend", owner: "c1!" });
      ask(fixture, "c2", 1, { f: "expire", token: 1, extensions: 0 });
      return ask(fixture, "c2", 2, { f: "holder" });
    },
    correct: "c2 <- answer id=c2.2 result=1",
    mutated: "c2 <- answer id=c2.2 result=null",
  },
  {
    mutant: "tokens-in-memory",
    story(make) {
      const fixture = make("server1");
      ask(fixture, "c1", 1, acquire("c1"));
      ask(fixture, "c1", 2, { f: "release", owner: "c1!" });
      return ask(fixture.restarted().after(700), "c2", 1, acquire("c2"));
    },
    correct: "c2 <- answer id=c2.1 result={granted:2}",
    mutated: "c2 <- answer id=c2.1 result={granted:1}",
  },
  {
    mutant: "token-dies-with-the-lock",
    story(make) {
      const fixture = make("server1");
      ask(fixture, "c1", 1, acquire("c1"));
      ask(fixture, "c1", 2, { f: "release", owner: "c1!" });
      return ask(fixture, "c2", 1, acquire("c2"));
    },
    correct: "c2 <- answer id=c2.1 result={granted:2}",
    mutated: "c2 <- answer id=c2.1 result={granted:1}",
  },
  {
    mutant: "snapshot-without-the-count",
    story(make) {
      const fixture = make("server1", { "snapshot-every": 1 });
      ask(fixture, "c1", 1, acquire("c1"));
      ask(fixture, "c1", 2, { f: "release", owner: "c1!" });
      return ask(fixture.restarted().after(700), "c2", 1, acquire("c2"));
    },
    correct: "c2 <- answer id=c2.1 result={granted:2}",
    mutated: "c2 <- answer id=c2.1 result={granted:1}",
  },
  {
    mutant: "release-by-anybody",
    story(make) {
      const fixture = make("server1");
      ask(fixture, "c1", 1, acquire("c1"));
      return ask(fixture, "c2", 1, { f: "release", owner: "c2!" });
    },
    correct: "c2 <- answer id=c2.1 result=false",
    mutated: "c2 <- answer id=c2.1 result=true",
  },
  {
    mutant: "no-sessions",
    story(make) {
      const fixture = make("server1");
      ask(fixture, "c1", 1, acquire("c1"));
      return ask(fixture, "c1", 1, acquire("c1"));
    },
    correct: "c1 <- answer id=c1.1 result={granted:1}",
    mutated: "c1 <- answer id=c1.1 result={taken:1}",
  },
  {
    mutant: "lease-from-the-answer",
    story(make) {
      const fixture = make("c1").asked({ f: "use", lease: 1_000, hold: 300, write: "resource", value: 7 }).asleep(900);
      fixture.takeActions();
      return fixture.receives("server1", { type: "answer", id: "c1#1.1", result: { granted: 1 } }).takeEffects()[0];
    },
    correct: "server1 <- ask id=c1#1.2 serial=1048578 op={f:release,owner:c1#1.1}",
    mutated: "fact acquired owner=c1#1.1 leaseMs=1000 leftMs=990 token=1",
  },
  {
    mutant: "tokens-compared-as-text",
    story(make) {
      const fixture = make("resource");
      write(fixture, 9);
      return write(fixture, 10);
    },
    correct: "c1 <- accepted owner=10",
    mutated: "c1 <- refused owner=10 newest=9",
  },
  {
    mutant: "refuses-its-equal",
    story(make) {
      const fixture = make("resource");
      write(fixture, 9);
      return write(fixture, 9);
    },
    correct: "c1 <- accepted owner=9",
    mutated: "c1 <- refused owner=9 newest=9",
  },
  {
    mutant: "token-forgotten",
    story(make) {
      const fixture = make("resource");
      write(fixture, 9);
      return write(fixture.restarted(), 8);
    },
    correct: "c1 <- refused owner=8 newest=9",
    mutated: "c1 <- accepted owner=8",
  },
];

it.each(differences.map((one) => [one.mutant, one] as const))(
  "%s differs from the correct lock in one decision",
  (name, difference) => {
    expect(difference.story(correct)).toEqual(difference.correct);
    expect(difference.story(mutated(name))).toEqual(difference.mutated);
  },
);

it("answers-before-commit and looks-at-its-own-copy answer where no majority is asked", () => {
  const one = (name: string): Fixture => {
    const mutant = mutants.find((each) => each.name === name)!;
    return new Fixture("server1", ["server1", "server2", "server3"], (ctx) => mutant.create(ctx as Context, options));
  };
  expect(ask(one("answers-before-commit"), "c1", 1, acquire("c1"))).toBe("c1 <- answer id=c1.1 result={granted:1}");
  expect(ask(one("looks-at-its-own-copy"), "c1", 1, { f: "holder" })).toBe("c1 <- answer id=c1.1 result=null");
  const rightOne = new Fixture("server1", ["server1", "server2", "server3"], (ctx) =>
    lockConsensus.create(ctx as Context, options),
  );
  expect(ask(rightOne, "c1", 1, acquire("c1"))).toBeUndefined();
});

it("old-leader-extends promises a lease during which the next leader grants the lock", () => {
  const story = ({ create }: Pick<Mutant, "create">): unknown => {
    const boot = (id: string): Fixture =>
      new Fixture(id, ["server1", "server2", "server3"], (ctx) => create(ctx as Context, options));
    const elect = (one: Fixture, term: number): Fixture =>
      one.after(300).receives("server3", { type: "RequestVoteResponse", term, granted: true });
    const stored = (one: Fixture, term: number, index: number): Fixture =>
      one.receives("server3", { type: "AppendEntriesResponse", term, success: true, index, hint: index, round: 0 });
    // Times count from the grant, after which server1 is cut off. An extension at 550 ms lasts until 1550 ms.
    const old = elect(boot("server1"), 1);
    ask(old, "c1", 1, acquire("c1"));
    stored(old, 1, 2).after(550).takeActions();
    const extension = ask(old, "c1", 2, { f: "extend", owner: "c1!" });
    // server2 leads from 300 ms on, and grants the lock at 1300 ms.
    const request = { id: "c1.1", client: "c1", serial: 1, op: acquire("c1") };
    const entries = [
      { index: 1, term: 1, request: null },
      { index: 2, term: 1, request },
    ];
    const next = boot("server2");
    next.receives("server1", {
      type: "AppendEntries",
      term: 1,
      prevLogIndex: 0,
      prevLogTerm: 0,
      entries,
      leaderCommit: 2,
      round: 0,
    });
    stored(elect(next, 2), 2, 3).after(500);
    stored(next, 2, 3).after(500);
    ask(next, "c2", 1, acquire("c2"));
    expect(stored(next, 2, 5).takeActions()).toEqual(["c2 <- answer id=c2.1 result={granted:2}"]);
    return extension;
  };
  expect(story(lockConsensus)).toBeUndefined();
  expect(story(mutants.find(({ name }) => name === "old-leader-extends")!)).toBe("c1 <- answer id=c1.2 result=true");
});

it("failed-expiry-not-repeated keeps a lease that ends during a transfer to a server that is down", () => {
  const story = ({ create }: Pick<Mutant, "create">): unknown => {
    const one = new Fixture("server1", ["server1", "server2", "server3"], (ctx) => create(ctx as Context, options));
    const run = (ms: number): Fixture => {
      for (let passed = 0; passed < ms; passed += 100) {
        const index = one.disk.log("log").length;
        one
          .receives("server3", { type: "AppendEntriesResponse", term: 1, success: true, index, hint: index, round: 0 })
          .after(100);
      }
      return one;
    };
    one.after(300).receives("server3", { type: "RequestVoteResponse", term: 1, granted: true });
    ask(one, "c1", 1, acquire("c1"));
    run(800).ordered("transfer-leadership");
    ask(run(60_000), "c2", 1, acquire("c2"));
    return run(100).takeActions().at(-1);
  };
  expect(story(lockConsensus)).toBe("c2 <- answer id=c2.1 result={granted:2}");
  expect(story(mutants.find(({ name }) => name === "failed-expiry-not-repeated")!)).toBe("c2 <- answer id=c2.1 result={taken:1}");
});
