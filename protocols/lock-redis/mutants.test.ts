import { expect, it } from "vitest";
import { FakeContext } from "../locking/testing/fake-context.ts";
import { lockRedis } from "./index.ts";
import { mutants } from "./mutants.ts";
import { single } from "./nodes.ts";
import { Client, options, type Parts, RedisServer, ResourceServer } from "./testing/nodes.ts";

/** The decision that a mutant gets wrong: some events, and their result with the correct nodes and with the mutant. */
interface Difference {
  readonly mutant: string;
  readonly of: string;
  story(parts: Parts): unknown;
  readonly correct: unknown;
  readonly mutated: unknown;
}

const answer = (server: RedisServer | ResourceServer): string | undefined => server.takeActions().at(-1);

const differences: readonly Difference[] = [
  {
    mutant: "setnx-expire-del",
    of: "whether who asks in vain renews the lease of who has it",
    story: (parts) => answer(new RedisServer(parts).set("c1#1.1").at(4_000).set("c2#1.1").at(6_000).set("c3#1.1")),
    correct: "c3 <- granted c3#1.1 2",
    mutated: "c3 <- taken c3#1.1",
  },
  {
    mutant: "setnx-expire-del",
    of: "whether a release frees the lock of another",
    story: (parts) => answer(new RedisServer(parts).set("c1#1.1").delete("c2#1.1").set("c3#1.1")),
    correct: "c3 <- taken c3#1.1",
    mutated: "c3 <- granted c3#1.1 2",
  },
  {
    mutant: "setnx-expire-del",
    of: "how soon it asks again, and when it loses its patience",
    story(parts) {
      const client = new Client(parts).asked().receives({ type: "taken", owner: "c1#1.1" });
      return [client.takeActions().at(-1), client.at(5_001).timerFires().takeActions().at(-1)];
    },
    correct: ["timer next 20ms", "timer next 100ms"],
    mutated: ["timer next 0ms", "fail c1#1: the lock was not to be had"],
  },
  {
    mutant: "release-without-owner-check",
    of: "whether a release frees the lock of another",
    story: (parts) => answer(new RedisServer(parts).set("c1#1.1").delete("c2#1.1").set("c3#1.1")),
    correct: "c3 <- taken c3#1.1",
    mutated: "c3 <- granted c3#1.1 2",
  },
  {
    mutant: "extension-without-owner-check",
    of: "whether an extension asks whose lock it is",
    story: (parts) => answer(new RedisServer(parts).set("c2#1.1").extend("c1#1.1")),
    correct: "c1 <- not-yours c1#1.1",
    mutated: "c1 <- extended c1#1.1 1",
  },
  {
    mutant: "extends-what-it-gave-up",
    of: "what it does with a lock that is granted when it has given up",
    story: (parts) => new Client(parts).asked({ lease: 6_000 }).timerFires().granted().takeActions().at(-1),
    correct: "redis <- delete-if-mine c1#1.1",
    mutated: "timer renew c1#1.1 2000ms",
  },
  {
    mutant: "lease-taken-whole",
    of: "whether it begins when most of its lease has passed",
    story: (parts) => new Client(parts).asked().at(4_900).granted().takeActions().at(-1),
    correct: "timer next 100ms",
    mutated: "timer next 300ms",
  },
  {
    mutant: "lock-only-in-memory",
    of: "whether the lock outlives a crash of the server",
    story: (parts) => answer(new RedisServer(parts).set("c1#1.1").restarted().set("c2#1.1")),
    correct: "c2 <- taken c2#1.1",
    mutated: "c2 <- granted c2#1.1 1",
  },
  {
    mutant: "answers-before-it-syncs",
    of: "whether a grant is durable before it is sent",
    story: (parts) => new RedisServer(parts).set("c1#1.1").takeActions(),
    correct: ["write lock c1#1.1 c1 1 5000", "sync", "c1 <- granted c1#1.1 1"],
    mutated: ["write lock c1#1.1 c1 1 5000", "c1 <- granted c1#1.1 1"],
  },
  {
    mutant: "expires-by-the-wall-clock",
    of: "whether a wall clock that jumps ends a lease",
    story(parts) {
      const server = new RedisServer(parts).set("c1#1.1");
      server.ctx.aheadMs += 10_000;
      return answer(server.set("c2#1.1"));
    },
    correct: "c2 <- taken c2#1.1",
    mutated: "c2 <- granted c2#1.1 2",
  },
  {
    mutant: "token-of-each-client",
    of: "whether the token of another client counts",
    story: (parts) => answer(new ResourceServer(parts).write("c2#1.1", 8, 4).write("c1#1.1", 7, 3)),
    correct: "c1 <- refused c1#1.1 4",
    mutated: "c1 <- accepted c1#1.1",
  },
  {
    mutant: "token-forgotten",
    of: "whether a token outlives a crash of the resource",
    story: (parts) => answer(new ResourceServer(parts).write("c2#1.1", 8, 4).restarted().write("c1#1.1", 7, 3)),
    correct: "c1 <- refused c1#1.1 4",
    mutated: "c1 <- accepted c1#1.1",
  },
  {
    mutant: "watchdog-never-restarts",
    of: "whether it extends the next lease after it has lost one",
    story(parts) {
      const client = new Client(parts).asked({ extend: true }).granted().timerFires("extend");
      client.receives({ type: "not-yours", owner: "c1#1.1" }).receives({ type: "released", owner: "c1#1.1" });
      client.asked({ extend: true }).granted(2).takeActions();
      return client
        .timerFires("extend")
        .takeActions()
        .some((line) => line.includes("extend-if-mine"));
    },
    correct: true,
    mutated: false,
  },
  {
    mutant: "retry-enters-twice",
    of: "whether one release frees a lock that was asked for twice",
    story: (parts) => answer(new RedisServer(parts).set("c1#1.1").set("c1#1.1").delete("c1#1.1").set("c2#1.1")),
    correct: "c2 <- granted c2#1.1 2",
    mutated: "c2 <- taken c2#1.1",
  },
  {
    mutant: "retry-enters-twice",
    of: "whether it asks twice, and extends what its release has left",
    story(parts) {
      const left = { type: "released", owner: "c1#1.1", stillHeld: true } as const;
      const did = new Client(parts).asked({}).timerFires().granted().timerFires().receives(left).takeActions();
      return ["set-nx", "extend-if-mine"].map((type) => did.filter((line) => line.includes(type)).length);
    },
    correct: [1, 0],
    mutated: [2, 1],
  },
  {
    mutant: "watchdog-outlives-failed-release",
    of: "whether a lock becomes free although its release was lost",
    story(parts) {
      const server = new RedisServer(parts).set("c1#1.1", 3_000);
      const client = new Client(parts).asked({ lease: 3_000, extend: true }).granted();
      // The link is down until 750 ms.
      for (let ms = 300; ms <= 700; ms += 100) client.at(ms).timerFires();
      let actions = client.takeActions();
      for (let ms = 1_000; ms <= 60_000 && actions.some((line) => line.startsWith("timer renew")); ms += 1_000) {
        actions = client.at(ms).timerFires("renew c1#1.1").takeActions();
        if (actions.some((line) => line.includes("extend-if-mine"))) server.at(ms).extend("c1#1.1", 0, 3_000);
      }
      return answer(server.at(60_000).set("c2#1.1"));
    },
    correct: "c2 <- granted c2#1.1 2",
    mutated: "c2 <- taken c2#1.1",
  },
  {
    mutant: "lease-in-the-wrong-unit",
    of: "whether a lock outlasts a delay of 50 ms",
    story(parts) {
      const effects = new Client(parts).asked({ extend: true }).granted().takeEffects();
      expect(effects).toContainEqual(expect.stringContaining("fact acquired c1#1.1 5000"));
      const leaseMs = Number(
        effects
          .find((line) => line.includes("set-nx"))!
          .split(" ")
          .at(-1),
      );
      return answer(new RedisServer(parts).set("c1#1.1", leaseMs).at(50).set("c2#1.1"));
    },
    correct: "c2 <- taken c2#1.1",
    mutated: "c2 <- granted c2#1.1 2",
  },
];

/** The classes with which a mutant replaces the correct ones. */
function partsOf(name: string): Parts {
  const { create, createClient } = mutants.find((mutant) => mutant.name === name)!;
  const classOf = <Part>(node: object): Part => node.constructor as Part;
  return {
    redis: classOf(create(new FakeContext("redis"), options)),
    resource: classOf(create(new FakeContext("resource"), options)),
    client: classOf(createClient!(new FakeContext("c1"), options, {}, lockRedis.client)),
  };
}

it.each(differences)("$mutant differs in $of", ({ mutant, story, correct, mutated }) => {
  expect(story(single)).toEqual(correct);
  expect(story(partsOf(mutant))).toEqual(mutated);
});

it("every mutant has a test", () => {
  expect(mutants.map(({ name }) => name)).toEqual([...new Set(differences.map(({ mutant }) => mutant))]);
});
