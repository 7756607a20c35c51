/** The acceptor: A1 to A3 of "Paxos Made Moderately Complex", and what it may collect. */

import { describe, expect, it } from "vitest";
import { TORN } from "../../harness/protocol.ts";
import { ballot, Fixture, pvalue, write } from "./testing/fixture.ts";

const [b2, b3, b5] = [ballot(2, "n2"), ballot(3, "n3"), ballot(5, "n2")];
const acceptor = (options = {}): Fixture => Fixture.make(undefined, options).later(200);

describe("phase 1", () => {
  it("promises one ballot for all slots, on its disk first, and reports what it has accepted from there on", () => {
    const fixture = acceptor();
    for (const slot of [1, 2, 4]) fixture.commanded("n2", pvalue(slot, b2, write(slot, slot)));
    fixture.takeEffects();
    expect(fixture.scouted("n3", b3, 2).takeEffects()).toEqual([
      "write promised",
      "sync",
      'fact promised {"ballot":{"round":3,"leader":"n3"}}',
      "n3 <- P1b 3.n3 [2 2.n2 c1#2, 4 2.n2 c1#4]",
    ]);
  });

  it("answers a lower ballot with its promise", () => {
    const fixture = acceptor().scouted("n3", b3);
    fixture.takeEffects();
    expect(fixture.scouted("n2", b2).takeActions()).toEqual(["n2 <- preempted 3.n3"]);
  });

  it("answers the same scout again", () => {
    const fixture = acceptor().scouted("n3", b3);
    fixture.takeEffects();
    expect(fixture.scouted("n3", b3).takeEffects()).toEqual(["n3 <- P1b 3.n3 []"]);
  });
});

describe("loyalty", () => {
  it("turns others away for a while after a heartbeat, but not the leader itself", () => {
    const fixture = acceptor().heartbeat("n2", b2).later(199);
    fixture.takeEffects();
    expect(fixture.scouted("n3", b3).takeEffects()).toEqual(["sometimes scout turned away by the loyal"]);
    expect(fixture.scouted("n2", ballot(4, "n2")).takeActions().at(-1)).toBe("n2 <- P1b 4.n2 []");
    expect(fixture.later(1).scouted("n3", b5).takeActions()).not.toEqual([]);
  });

  it("outlives a restart: it may have acknowledged a heartbeat just before", () => {
    const fixture = acceptor().restarted();
    fixture.takeEffects();
    expect(fixture.later(199).scouted("n3", b3).takeActions()).toEqual([]);
    expect(fixture.later(1).scouted("n3", b3).takeActions()).not.toEqual([]);
  });
});

describe("phase 2", () => {
  it("accepts under its ballot, and says so after the sync", () => {
    const fixture = acceptor().scouted("n2", b2);
    fixture.takeEffects();
    expect(fixture.commanded("n2", pvalue(1, b2, write(7))).takeEffects()).toEqual([
      "append accepted",
      "sync",
      'fact accepted {"slot":1,"ballot":{"round":2,"leader":"n2"},"request":"c1#1"}',
      "n2 <- P2b 2.n2 1",
    ]);
  });

  it("promises a higher ballot under which it accepts, as if it had been asked to", () => {
    const fixture = acceptor().commanded("n2", pvalue(1, b5, write(7)));
    expect(fixture.takeActions().slice(0, 4)).toEqual(["write promised", "sync", "append accepted", "sync"]);
    expect(fixture.commanded("n3", pvalue(1, b3, write(8))).takeActions()).toEqual(["n3 <- preempted 5.n2"]);
  });

  it("acknowledges a duplicate again, and writes nothing", () => {
    const fixture = acceptor().commanded("n2", pvalue(1, b2, write(7)));
    fixture.takeEffects();
    expect(fixture.commanded("n2", pvalue(1, b2, write(7))).takeEffects()).toEqual(["n2 <- P2b 2.n2 1"]);
  });
});

describe("a checkpoint", () => {
  const full = (): Fixture => {
    const fixture = acceptor({ checkpoint: 2 });
    for (const slot of [1, 2, 3]) fixture.commanded("n2", pvalue(slot, b2, write(slot, slot)));
    fixture.takeEffects();
    return fixture.decided(1, write(1, 1));
  };

  it("is written with what stays accepted behind it, and synced, before the log is emptied", () => {
    const fixture = full();
    fixture.takeEffects();
    expect(fixture.decided(2, write(2, 2)).takeActions()).toEqual(["write checkpoint", "sync", "truncate accepted 0"]);
    expect(fixture.disk.records.get("checkpoint")).toMatchObject({ state: { slot: 2 }, accepted: [{ slot: 3 }] });
  });

  it("replaces the collected slots: a request for them gets the state", () => {
    const fixture = full().decided(2, write(2, 2));
    fixture.takeEffects();
    expect(fixture.scouted("n3", b3, 2).takeActions().at(-1)).toBe("n3 <- P1b 3.n3 behind 2 [3 2.n2 c1#3]");
    expect(fixture.scouted("n3", b3, 3).takeActions().at(-1)).toBe("n3 <- P1b 3.n3 [3 2.n2 c1#3]");
    expect(fixture.decided(3, write(3, 3)).scouted("n3", b3, 2).takeActions().at(-1)).toBe("n3 <- P1b 3.n3 behind 3 []");
  });

  it("says of a collected slot that it has accepted, and stores nothing: that is decided", () => {
    const fixture = full().decided(2, write(2, 2));
    fixture.takeEffects();
    expect(fixture.commanded("n3", pvalue(1, b3, write(1, 1))).takeActions()).toEqual(["n3 <- P2b 3.n3 1"]);
  });

  it("survives a crash that keeps the old log: what it covers is passed over", () => {
    const fixture = full();
    const log = [...fixture.disk.logs.get("accepted")!];
    fixture.decided(2, write(2, 2));
    fixture.disk.logs.set("accepted", log);
    const recovered = fixture.restarted().takeEffects()[0]!;
    expect(recovered).toContain('"slot":2');
    expect(recovered).toContain('"accepted":[{"slot":3,');
    expect(recovered).not.toContain('{"slot":1,');
  });
});

describe("after a restart", () => {
  it("has its promise and what it accepted, of each slot the highest", () => {
    const fixture = acceptor()
      .commanded("n2", pvalue(1, b2, write(1)))
      .commanded("n3", pvalue(1, b3, write(2, 1, "c2")));
    const again = fixture.scouted("n2", b5).restarted().later(200);
    again.takeEffects();
    expect(again.commanded("n3", pvalue(2, b3, null)).takeActions()).toEqual(["n3 <- preempted 5.n2"]);
    expect(again.scouted("n2", b5).takeActions()).toEqual(["n2 <- P1b 5.n2 [1 3.n3 c2#1]"]);
  });

  it("skips a torn entry, which was never acknowledged", () => {
    const fixture = acceptor().commanded("n2", pvalue(1, b2, write(1)));
    fixture.disk.logs.get("accepted")!.push(TORN);
    expect(fixture.restarted().later(200).scouted("n2", b5).takeActions().at(-1)).toBe("n2 <- P1b 5.n2 [1 2.n2 c1#1]");
  });
});
