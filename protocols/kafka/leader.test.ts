import { describe, expect, it } from "vitest";
import { Fixture } from "./testing/fixture.ts";

const leading = (...isr: string[]): Fixture => {
  const fixture = new Fixture().receivesLeaderAndIsr("broker1", 1, "broker1", ...isr);
  fixture.takeEffects();
  return fixture;
};

describe("a leader", () => {
  it("acknowledges a record when every in-sync replica has fetched beyond it", () => {
    const fixture = leading("broker2", "broker3").produce(7);
    expect(fixture.takeEffects()).toEqual(["append orders-0", "sync"]);
    expect(fixture.fetches("broker2", 1, 1).sent()).toEqual([]);
    expect(fixture.fetches("broker3", 1, 1).sent()).toEqual([
      "broker2 <- records [], high watermark 1",
      "broker3 <- records [], high watermark 1",
      "c1 <- c1#7 at 0",
    ]);
  });

  it("refuses records while fewer than min.insync.replicas are in sync", () => {
    expect(leading().produce(7).sent()).toEqual(["c1 <- c1#7 NOT_ENOUGH_REPLICAS"]);
  });

  it("recognises a retry, and acknowledges it only when the first copy is committed", () => {
    const stamp = { producerId: "p", producerEpoch: 0, sequence: 0 };
    const fixture = leading("broker2").produce(7, { stamp });
    expect(fixture.produce(7, { stamp, correlationId: "again" }).sent()).toEqual([]);
    expect(fixture.fetches("broker2", 1, 1).sent()).toContain("c1 <- again at 0");
  });

  it("waits for a replica that it has proposed as in-sync, and for one that is still confirmed", () => {
    const fixture = leading("broker2").fetches("broker3", 0, 0);
    expect(fixture.sent()).toEqual(["controller <- in sync: broker1 broker2 broker3"]);
    expect(fixture.produce(7).fetches("broker2", 1, 1).sent()).not.toContain("c1 <- c1#7 at 0");
    expect(fixture.after(400).sent()).toContain("controller <- in sync: broker1 broker2");
    expect(fixture.receivesLeaderAndIsr("broker1", 1, "broker1", "broker2").sent()).toContain("c1 <- c1#7 at 0");
  });

  it("lets a follower join only when it has everything from before this epoch", () => {
    const before = leading("broker2").produce(7).produce(8);
    const fixture = before.restarted().receivesLeaderAndIsr("broker1", 2, "broker1", "broker2");
    fixture.takeEffects();
    expect(fixture.fetches("broker3", 1, 1).sent()).toEqual(["broker3 <- records [8], high watermark 0"]);
    expect(fixture.fetches("broker3", 2, 1).sent()).toEqual(["controller <- in sync: broker1 broker2 broker3"]);
  });

  it("tells a follower where their logs diverge", () => {
    const fixture = leading("broker2").produce(7).receivesLeaderAndIsr("broker1", 4, "broker1", "broker2").produce(8);
    fixture.takeEffects();
    expect(fixture.fetches("broker2", 3, 2).sent()).toEqual(["broker2 <- diverging: epoch 1 ends at 1"]);
  });
});
