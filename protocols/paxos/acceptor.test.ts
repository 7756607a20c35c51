/** The acceptor against §2.2 of "Paxos Made Simple". */

import { describe, expect, it } from "vitest";
import { TORN } from "../../harness/protocol.ts";
import { Fixture } from "./testing/fixture.ts";

const acceptor = (): Fixture => Fixture.of("acceptor1");

describe("phase 1(b)", () => {
  it("promises what is higher than all before, and has it on its disk before it answers", () => {
    expect(acceptor().prepared(1).takeEffects()).toEqual([
      "append ledger",
      "sync",
      'fact promised {"decree":"d1","ballot":{"round":1,"proposer":"proposer1"}}',
      "proposer1 <- promise 1.proposer1",
    ]);
  });

  it("reports the highest proposal that it has accepted", () => {
    const fixture = acceptor().accepts(1, 7).accepts(3, 8, "proposer2");
    fixture.takeEffects();
    expect(fixture.prepared(4).takeActions().at(-1)).toBe("proposer1 <- promise 4.proposer1, accepted 3.proposer2 8");
  });

  it("answers a prepare request that comes twice as the first time, and writes nothing", () => {
    const fixture = acceptor().prepared(2);
    fixture.takeEffects();
    expect(fixture.prepared(2).takeEffects()).toEqual(["proposer1 <- promise 2.proposer1"]);
  });

  it("refuses what is lower, and says what it has promised", () => {
    const fixture = acceptor().prepared(2, "proposer2");
    fixture.takeEffects();
    expect(fixture.prepared(2, "proposer1").takeEffects()).toEqual(["proposer1 <- reject 2.proposer1, promised 2.proposer2"]);
    expect(fixture.prepared(1, "proposer2").takeEffects()).toEqual(["proposer2 <- reject 1.proposer2, promised 2.proposer2"]);
  });
});

describe("phase 2(b)", () => {
  it("accepts unless it has promised a higher one; every learner is notified after the sync", () => {
    const fixture = acceptor().prepared(1);
    fixture.takeEffects();
    expect(fixture.accepts(1, 7).takeEffects()).toEqual([
      "append ledger",
      "sync",
      'fact accepted {"decree":"d1","ballot":{"round":1,"proposer":"proposer1"},"value":7}',
      "learner1 <- accepted 1.proposer1 7",
      "learner2 <- accepted 1.proposer1 7",
    ]);
  });

  it("refuses a proposal below its promise", () => {
    const fixture = acceptor().prepared(5, "proposer2");
    fixture.takeEffects();
    expect(fixture.accepts(4, 7).takeEffects()).toEqual(["proposer1 <- reject 4.proposer1, promised 5.proposer2"]);
  });

  it("promises what it accepts, though it was never asked to", () => {
    const fixture = acceptor().accepts(5, 7, "proposer2");
    fixture.takeEffects();
    expect(fixture.prepared(4).takeActions()).toEqual(["proposer1 <- reject 4.proposer1, promised 5.proposer2"]);
  });

  it("says again what it has accepted already, and writes nothing", () => {
    const fixture = acceptor().accepts(1, 7);
    fixture.takeEffects();
    expect(fixture.accepts(1, 7).takeEffects()).toEqual([
      "learner1 <- accepted 1.proposer1 7",
      "learner2 <- accepted 1.proposer1 7",
    ]);
  });
});

describe("after a restart", () => {
  it("says what its ledger holds, and keeps its promise", () => {
    const fixture = acceptor().accepts(1, 7).prepared(3, "proposer2").restarted();
    expect(fixture.takeEffects()).toEqual([
      'fact recovered {"votes":[{"decree":"d1","promised":{"round":3,"proposer":"proposer2"},"accepted":{"ballot":{"round":1,"proposer":"proposer1"},"value":7}}]}',
    ]);
    expect(fixture.accepts(2, 9).takeActions()).toEqual(["proposer1 <- reject 2.proposer1, promised 3.proposer2"]);
    expect(fixture.prepared(4).takeActions().at(-1)).toBe("proposer1 <- promise 4.proposer1, accepted 1.proposer1 7");
  });

  it("skips a torn entry, which was never acknowledged, and keeps later entries", () => {
    const fixture = acceptor().prepared(1);
    fixture.disk.logs.get("ledger")!.push(TORN);
    expect(fixture.restarted().prepared(1).takeActions()).toEqual(["proposer1 <- promise 1.proposer1"]);
    expect(fixture.restarted().prepared(3).restarted().accepts(2, 7).takeActions()).toEqual([
      "proposer1 <- reject 2.proposer1, promised 3.proposer1",
    ]);
  });
});
