/** Who leads, who is redirected, and what a leader may read alone. */

import { describe, expect, it } from "vitest";
import { ballot, Fixture, pvalue, write } from "./testing/fixture.ts";

const w = { f: "write", key: "x", value: 7 } as const;
const r = { f: "read", key: "x" } as const;

describe("a server that follows", () => {
  it("scouts when it has heard no leader for its time-out, and not before", () => {
    const fixture = Fixture.make().later(299).fires("election");
    expect(fixture.takeEffects()).toEqual(["timer election 1ms"]);
    expect(fixture.later(1).fires("election").takeActions().at(-1)).toBe("n3 <- P1a 1.n1 from 1");
  });

  it("waits again after each heartbeat", () => {
    const fixture = Fixture.make().later(200).heartbeat("n2", ballot(1, "n2")).later(200);
    fixture.takeEffects();
    expect(fixture.fires("election").takeEffects()).toEqual(["timer election 100ms"]);
  });

  it("redirects to the leader, and keeps the latest request of each client until it knows one", () => {
    const fixture = Fixture.make().asks(w, 1).asks(w, 2).asks(w, 1, "c2").asks(w, 1);
    expect(fixture.takeActions()).toEqual([]);
    expect(fixture.heartbeat("n2", ballot(1, "n2")).takeActions()).toEqual([
      "redirect c1#2 to n2",
      "redirect c2#1 to n2",
      "n2 <- heartbeat-ack 1.n2",
    ]);
    expect(fixture.asks(w, 3).takeActions()).toEqual(["redirect c1#3 to n2"]);
  });

  it("preempts a leader with a lower ballot", () => {
    const fixture = Fixture.make().heartbeat("n2", ballot(4, "n2"));
    fixture.takeEffects();
    expect(fixture.heartbeat("n3", ballot(3, "n3")).takeEffects()).toEqual(["n3 <- preempted 4.n2"]);
    expect(Fixture.make().later(200).scouted("n2", ballot(5, "n2")).heartbeat("n3", ballot(3, "n3")).takeActions().at(-1)).toBe(
      "n3 <- preempted 5.n2",
    );
  });
});

describe("a leader", () => {
  it("proposes what its clients asked before it led", () => {
    const fixture = Fixture.make().asks(w).timesOut().promised("n1", ballot(1)).promised("n2", ballot(1));
    expect(fixture.takeActions().slice(-3)).toEqual(["n1 <- P2a 1.n1 1 c1#1", "n2 <- P2a 1.n1 1 c1#1", "n3 <- P2a 1.n1 1 c1#1"]);
  });

  it("follows another with a higher ballot", () => {
    const fixture = Fixture.leading();
    expect(fixture.heartbeat("n2", ballot(2, "n2")).goals()).toEqual(["leader stepped down"]);
    expect(fixture.asks(w).takeActions()).toEqual(["redirect c1#1 to n2"]);
  });

  it("gives up when no majority has answered for longer than an election takes", () => {
    const fixture = Fixture.leading().acknowledged("n2", 1_500).later(499).fires("heartbeat");
    expect(fixture.takeActions()).toEqual(["n2 <- heartbeat 1.n1 decided 0", "n3 <- heartbeat 1.n1 decided 0"]);
    expect(fixture.later(2).fires("heartbeat").takeEffects()).toContain("sometimes leader stepped down");
  });
});

describe("reads under a lease", () => {
  const lease = { reads: "lease" };
  const value = (fixture: Fixture): string => fixture.takeActions().at(-1)!;

  it("are answered by the leader alone for 90 % of the time for which acceptors are loyal, from the sending of the heartbeat", () => {
    const fixture = Fixture.leading(undefined, lease);
    fixture.acknowledged("n3", fixture.elapsed).later(179).asks(r);
    expect(fixture.takeEffects()).toEqual(["sometimes read under a lease", "reply c1#1 null"]);
    expect(value(fixture.later(1).asks(r, 2))).toBe("n3 <- P2a 1.n1 1 c1#2");
  });

  it("go through the log before anybody has acknowledged a heartbeat, and where the option says so", () => {
    expect(value(Fixture.leading(undefined, lease).asks(r))).toBe("n3 <- P2a 1.n1 1 c1#1");
    const fixture = Fixture.leading();
    expect(value(fixture.acknowledged("n3", fixture.elapsed).asks(r))).toBe("n3 <- P2a 1.n1 1 c1#1");
  });

  it("go through the log until everything is executed that earlier leaders may have decided", () => {
    const fixture = Fixture.leading(undefined, lease, pvalue(1, ballot(0, "n2"), write(5, 1, "c2")));
    fixture.acknowledged("n3", fixture.elapsed).asks(r);
    expect(value(fixture)).toBe("n3 <- P2a 1.n1 2 c1#1");
    fixture.accepted(1, "n1", "n3");
    expect(value(fixture.asks(r, 2))).toBe("reply c1#2 5");
  });

  it("count an acknowledgement from the sending, and a later one that comes first from the later sending", () => {
    const fixture = Fixture.leading(undefined, lease);
    const at = fixture.elapsed;
    fixture
      .acknowledged("n2", at)
      .acknowledged("n2", at - 100)
      .later(179)
      .asks(r);
    expect(value(fixture)).toBe("reply c1#1 null");
  });
});
