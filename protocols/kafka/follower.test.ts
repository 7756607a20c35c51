import { describe, expect, it } from "vitest";
import { Fixture } from "./testing/fixture.ts";

const record = (offset: number, epoch: number, value: number) => ({ offset, epoch, value });
const records = [record(0, 1, 5), record(1, 1, 6), record(2, 2, 7)];

const following = (): Fixture => {
  const fixture = new Fixture().receivesLeaderAndIsr("broker2", 3, "broker2").gets({ offset: 0, lastEpoch: 0 }, { records });
  fixture.takeEffects();
  return fixture;
};

describe("a follower", () => {
  it("has records on disk before its next fetch promises them", () => {
    const fixture = following().gets({ offset: 3, lastEpoch: 2 }, { records: [record(3, 3, 8)] });
    expect(fixture.takeEffects()).toEqual(["append orders-0", "sync", "broker2 <- fetch from 4 after epoch 3"]);
  });

  it("removes only what the leader does not have, and asks again", () => {
    const fixture = following().gets({ offset: 3, lastEpoch: 2 }, { diverging: { epoch: 1, endOffset: 5 } });
    expect(fixture.takeEffects()).toEqual(["truncate orders-0 2", "sync", "broker2 <- fetch from 2 after epoch 1"]);
  });

  it("ignores an answer to an earlier fetch", () => {
    expect(following().gets({ offset: 0, lastEpoch: 0 }, { records }).takeEffects()).toEqual([]);
  });

  it("fetches again when an answer is missing", () => {
    expect(following().after(60).sent()).toEqual([]);
    expect(following().after(120).sent()).toEqual(["broker2 <- fetch from 3 after epoch 2"]);
  });

  it("keeps its records up to the first that a crash has torn or lost", () => {
    const fixture = following();
    fixture.disk.logs.set("orders-0", [records[0], { torn: true }, records[2]]);
    expect(fixture.restarted().takeEffects()).toContain("truncate orders-0 1");
  });
});
