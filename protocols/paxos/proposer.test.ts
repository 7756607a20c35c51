/** The proposer against §2.2, §2.4 and §2.5 of "Paxos Made Simple"; proposer2 is the one who presides. */

import { describe, expect, it } from "vitest";
import { Fixture, proposal } from "./testing/fixture.ts";

const proposer = (): Fixture => Fixture.of("proposer2");
const [a1, a2, a3] = ["acceptor1", "acceptor2", "acceptor3"] as const;
const toAll = (words: string): string[] => [a1, a2, a3].map((acceptor) => `${acceptor} <- ${words}`);

describe("phase 1(a)", () => {
  it("takes a number that is on its disk first, and asks all acceptors", () => {
    expect(proposer().asks(7).takeEffects()).toEqual([
      'fact requested {"decree":"d1","value":7}',
      "write tried d1",
      "sync",
      "timer retry d1 100ms",
      ...toAll("prepare 1.proposer2"),
    ]);
  });

  it("never takes a number twice, not even after a restart", () => {
    expect(proposer().asks(7).restarted().asks(8).takeActions().slice(-3)).toEqual(toAll("prepare 2.proposer2"));
  });

  it("lets a second client of the same decree wait for the same proposal", () => {
    const fixture = proposer().asks(7);
    fixture.takeEffects();
    expect(fixture.asks(8, 1, "c2").takeActions()).toEqual([]);
    expect(fixture.learned(7).takeActions()).toEqual(["reply c1#1 7", "reply c2#1 7"]);
  });
});

describe("phase 2(a)", () => {
  it("waits for a majority of acceptors, and counts a duplicated promise once", () => {
    const fixture = proposer().asks(7).promised(a1, 1).promised(a1, 1);
    expect(fixture.takeActions().slice(-3)).toEqual(toAll("prepare 1.proposer2"));
    expect(fixture.promised(a3, 1).takeEffects()).toEqual([
      'fact issued {"decree":"d1","ballot":{"round":1,"proposer":"proposer2"},"value":7}',
      ...toAll("accept 1.proposer2 7"),
    ]);
  });

  it("takes the value of the highest-numbered proposal that was reported, whoever reported it first", () => {
    for (const reports of [
      [proposal(3, 30), proposal(4, 40)],
      [proposal(4, 40), proposal(3, 30)],
      [null, proposal(4, 40)],
    ]) {
      const fixture = proposer().asks(7).promised(a1, 1, reports[0]!).promised(a2, 1, reports[1]!);
      expect(fixture.takeEffects()).toContain("sometimes recovered proposal");
      expect(fixture.promised(a3, 1).takeActions()).toEqual([]);
    }
    const fixture = proposer().asks(7).promised(a1, 1, proposal(3, 30)).promised(a2, 1, proposal(4, 40));
    expect(fixture.takeActions().slice(-3)).toEqual(toAll("accept 1.proposer2 40"));
  });

  it("hears no promise of an earlier proposal, and issues a proposal once", () => {
    const fixture = proposer().asks(7).timerFires("retry d1", "d1");
    fixture.takeEffects();
    expect(fixture.promised(a1, 1).promised(a2, 1).takeActions()).toEqual([]);
    expect(fixture.promised(a1, 2).promised(a2, 2).takeActions()).toHaveLength(3);
    expect(fixture.promised(a3, 2).takeActions()).toEqual([]);
  });
});

describe("a refusal", () => {
  const other = { round: 6, proposer: "proposer1" };

  it("ends the attempt; the next one comes after a while, with a number above", () => {
    const fixture = proposer().asks(7);
    fixture.takeEffects();
    expect(fixture.rejected(1, other).takeEffects()).toEqual(["sometimes dueling prepares", "timer retry d1 20ms"]);
    expect(fixture.promised(a1, 1).promised(a2, 1).takeEffects()).toEqual([]);
    expect(fixture.timerFires("retry d1", "d1").takeActions().slice(-3)).toEqual(toAll("prepare 7.proposer2"));
  });

  it("makes it wait longer each time, up to a bound", () => {
    const fixture = proposer().asks(7);
    const waits: string[] = [];
    for (let round = 1; round <= 7; round += 1) {
      fixture.takeEffects();
      fixture.rejected(round, { round, proposer: "proposer9" });
      waits.push(fixture.takeEffects().at(-1)!);
      fixture.timerFires("retry d1", "d1");
    }
    expect(waits.map((line) => line.split(" ").at(-1))).toEqual(["20ms", "40ms", "80ms", "160ms", "320ms", "320ms", "320ms"]);
  });

  it("that belongs to an earlier attempt is ignored", () => {
    const fixture = proposer().asks(7).timerFires("retry d1", "d1");
    fixture.takeEffects();
    expect(fixture.rejected(1, other).takeEffects()).toEqual([]);
  });
});

describe("silence", () => {
  it("ends an attempt, too, and the next one gets more time", () => {
    const fixture = proposer().asks(7);
    fixture.takeEffects();
    expect(fixture.timerFires("retry d1", "d1").takeEffects()).toEqual([
      "write tried d1",
      "sync",
      "timer retry d1 200ms",
      ...toAll("prepare 2.proposer2"),
    ]);
  });
});

describe("a decision", () => {
  it("is sent to waiting and later clients without another proposal", () => {
    const fixture = proposer().asks(7);
    fixture.takeEffects();
    expect(fixture.learned(5).takeEffects()).toEqual([
      "cancel retry d1",
      "sometimes somebody else's value was chosen",
      "reply c1#1 5",
    ]);
    expect(fixture.asks(9, 2).takeActions()).toEqual(["reply c1#2 5"]);
    expect(fixture.timerFires("retry d1", "d1").takeEffects()).toEqual([]);
  });
});

describe("the president", () => {
  it("is the last by name: others hand their clients over", () => {
    expect(Fixture.of("proposer1").asks(7).takeActions()).toEqual(["redirect c1#1 to proposer2"]);
  });

  it("is the next one when it was not heard for a while", () => {
    expect(Fixture.of("proposer1").later(151).asks(7).takeActions().slice(-3)).toEqual(toAll("prepare 1.proposer1"));
    const fixture = Fixture.of("proposer1").later(140).receives("proposer2", { type: "present" }).later(140);
    expect(fixture.asks(7).takeActions()).toEqual(["redirect c1#1 to proposer2"]);
  });

  it("hands its open requests over when a proposer with a later name returns", () => {
    const fixture = Fixture.of("proposer1").later(151).asks(7).receives("proposer2", { type: "present" });
    fixture.takeEffects();
    expect(fixture.timerFires("retry d1", "d1").takeActions()).toEqual(["redirect c1#1 to proposer2"]);
  });

  it("and all the others say at intervals that they are there", () => {
    expect(Fixture.of("proposer1").timerFires("presence").takeEffects()).toEqual(["proposer2 <- present", "timer presence 40ms"]);
  });
});
