/** Scout and commanders: C1 and C2 of "Paxos Made Moderately Complex". */

import { describe, expect, it } from "vitest";
import { ballot, Fixture, pvalue, write } from "./testing/fixture.ts";

const all = (words: string): string[] => ["n1", "n2", "n3"].map((server) => `${server} <- ${words}`);
const others = (words: string): string[] => all(words).slice(1);
const w = { f: "write", key: "x", value: 7 } as const;

describe("the scout", () => {
  it("takes a ballot that is on its own disk first, and asks for everything that it has not executed", () => {
    const fixture = Fixture.make().knows(write(1));
    fixture.takeEffects();
    expect(fixture.timesOut().takeActions()).toEqual(["write promised", "sync", ...all("P1a 1.n1 from 2")]);
  });

  it("takes a higher one each time, above all that it has heard of", () => {
    const fixture = Fixture.make()
      .timesOut()
      .receives("n3", { type: "preempted", ballot: ballot(8, "n3") });
    expect(fixture.goals()).toEqual(["dueling prepares"]);
    expect(fixture.timesOut().takeActions().at(-1)).toBe("n3 <- P1a 9.n1 from 1");
    fixture.heartbeat("n3", ballot(9, "n3")).scouted("n2", ballot(11, "n2"));
    expect(fixture.goals()).toContain("scout turned away by the loyal");
    expect(fixture.timesOut().takeActions().at(-1)).toBe("n3 <- P1a 12.n1 from 1");
    expect(fixture.restarted().timesOut().takeActions().at(-1)).toBe("n3 <- P1a 13.n1 from 1");
  });

  it("waits for a majority, counts a duplicated promise once, and none of another ballot", () => {
    const fixture = Fixture.make().timesOut();
    fixture.takeEffects();
    expect(fixture.promised("n2", ballot(1)).promised("n2", ballot(1)).promised("n3", ballot(0)).takeEffects()).toEqual([]);
    expect(fixture.promised("n3", ballot(1)).takeEffects()[0]).toBe('fact leader {"ballot":{"round":1,"leader":"n1"}}');
  });
});

describe("a new leader", () => {
  const adopting = (...reports: Parameters<Fixture["promised"]>[]): Fixture => {
    const fixture = Fixture.make().timesOut();
    fixture.takeEffects();
    for (const report of reports) fixture.promised(...report);
    return fixture;
  };

  it("proposes again, of each slot, what was accepted under the highest ballot, and fills the holes between with no-ops", () => {
    const fixture = adopting(
      ["n1", ballot(1), [pvalue(1, ballot(0, "n2"), write(1, 1)), pvalue(4, ballot(0, "n2"), write(4, 4))]],
      ["n3", ballot(1), [pvalue(1, ballot(0, "n3"), write(1, 1, "c3"))]],
    );
    expect(fixture.takeActions().filter((line) => line.startsWith("n2 <- P2a"))).toEqual([
      "n2 <- P2a 1.n1 1 c3#1",
      "n2 <- P2a 1.n1 2 no-op",
      "n2 <- P2a 1.n1 3 no-op",
      "n2 <- P2a 1.n1 4 c1#4",
    ]);
  });

  it("puts the next request behind all that", () => {
    const fixture = adopting(["n1", ballot(1), [pvalue(3, ballot(0, "n2"), write(1, 1))]], ["n3", ballot(1)]);
    fixture.takeEffects();
    expect(fixture.asks(w, 1, "c2").takeActions()).toEqual(all("P2a 1.n1 4 c2#1"));
  });

  it("starts from the state of whoever has collected what it asks for", () => {
    const state = { slot: 5, store: { x: 9 }, sessions: {} };
    const fixture = adopting(
      ["n1", ballot(1), [pvalue(2, ballot(0, "n2"), write(1, 1))]],
      ["n3", ballot(1), [pvalue(7, ballot(0, "n2"), write(7, 7))], state],
    );
    expect(fixture.takeActions().filter((line) => line.startsWith("n2 <- P2a"))).toEqual([
      "n2 <- P2a 1.n1 6 no-op",
      "n2 <- P2a 1.n1 7 c1#7",
    ]);
  });

  it("does not ask again about what it knows to be decided", () => {
    const fixture = Fixture.make().decided(2, write(2, 2)).timesOut();
    fixture.promised("n1", ballot(1)).promised("n3", ballot(1), [pvalue(2, ballot(0, "n2"), write(2, 2))]);
    expect(fixture.takeActions().filter((line) => line.startsWith("n2 <- P2a"))).toEqual(["n2 <- P2a 1.n1 1 no-op"]);
  });
});

describe("a commander", () => {
  it("has its command decided when a majority has accepted, and each acceptor counts once", () => {
    const fixture = Fixture.leading().asks(w);
    fixture.takeEffects();
    expect(fixture.accepted(1, "n3", "n3").takeEffects()).toEqual([]);
    expect(fixture.accepted(1, "n1").takeEffects()).toEqual([
      'fact decided {"slot":1,"ballot":{"round":1,"leader":"n1"},"request":"c1#1"}',
      ...others("decision 1 c1#1"),
      'fact performed {"slot":1,"request":"c1#1"}',
      "reply c1#1 null",
    ]);
  });

  it("does not wait for earlier slots, but its client does", () => {
    const fixture = Fixture.leading().asks(w).asks(w, 1, "c2");
    fixture.takeEffects();
    expect(fixture.accepted(2, "n1", "n3").takeActions()).toEqual(others("decision 2 c2#1"));
    expect(fixture.accepted(1, "n1", "n3").takeActions()).toEqual([
      ...others("decision 1 c1#1"),
      "reply c1#1 null",
      "reply c2#1 null",
    ]);
  });

  it("asks those again who are silent for a whole heartbeat", () => {
    const fixture = Fixture.leading().asks(w).accepted(1, "n1");
    fixture.takeEffects();
    expect(fixture.fires("heartbeat").takeActions()).toEqual(others("heartbeat 1.n1 decided 0"));
    expect(fixture.fires("heartbeat").takeActions()).toEqual([
      ...others("heartbeat 1.n1 decided 0"),
      ...others("P2a 1.n1 1 c1#1"),
    ]);
  });

  it("is gone when another server has a higher ballot", () => {
    const fixture = Fixture.leading().asks(w);
    fixture.takeEffects();
    expect(fixture.receives("n3", { type: "preempted", ballot: ballot(2, "n3") }).takeEffects()).toEqual([
      'fact stepped-down {"ballot":{"round":1,"leader":"n1"}}',
      "sometimes leader stepped down",
      "cancel heartbeat",
      "timer election 300ms",
    ]);
    expect(fixture.accepted(1, "n1", "n3").takeEffects()).toEqual([]);
    expect(fixture.receives("n3", { type: "preempted", ballot: ballot(1, "n0") }).takeEffects()).toEqual([]);
  });
});

describe("a request that comes twice", () => {
  it("is proposed once while it is undecided, and answered from the session afterwards", () => {
    const fixture = Fixture.leading().asks(w);
    fixture.takeEffects();
    expect(fixture.asks(w).takeEffects()).toEqual([]);
    fixture.accepted(1, "n1", "n2");
    fixture.takeEffects();
    expect(fixture.asks(w).takeEffects()).toEqual(["sometimes retried request answered from the session", "reply c1#1 null"]);
  });

  it("is proposed again by a server that leads again, as its outcome is unknown", () => {
    const fixture = Fixture.leading()
      .asks(w)
      .receives("n3", { type: "preempted", ballot: ballot(2, "n3") })
      .timesOut();
    fixture.promised("n1", ballot(3)).promised("n2", ballot(3));
    fixture.takeEffects();
    expect(fixture.asks(w).takeActions()).toEqual(all("P2a 3.n1 1 c1#1"));
  });

  it("is ignored when its client has sent a later request", () => {
    const fixture = Fixture.leading().knows(write(1, 2));
    fixture.takeEffects();
    expect(fixture.asks(w, 1).takeEffects()).toEqual([]);
  });
});

it("a read is a command like others", () => {
  const fixture = Fixture.leading().asks({ f: "read", key: "x" });
  expect(fixture.takeActions()).toEqual(all("P2a 1.n1 1 c1#1"));
  expect(fixture.accepted(1, "n1", "n2").takeActions().at(-1)).toBe("reply c1#1 null");
});
