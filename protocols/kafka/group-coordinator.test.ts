import { describe, expect, it } from "vitest";
import { assign, OFFSETS } from "./group-state.ts";
import { Fixture } from "./testing/fixture.ts";

const joins = (fixture: Fixture, client: string, generation = 0): Fixture =>
  fixture.receives(client, { type: "JoinGroup", member: `${client}-1`, generation });
const commits = (fixture: Fixture, client: string, generation: number, offset: number): Fixture =>
  fixture.receives(client, {
    type: "OffsetCommit",
    correlationId: `${client} commits ${offset}`,
    member: `${client}-1`,
    generation,
    offsets: { "orders-0": offset },
  });
const beats = (fixture: Fixture, client: string, generation: number): Fixture =>
  fixture.receives(client, { type: "Heartbeat", member: `${client}-1`, generation });

/** broker1 coordinates, and broker2 has everything that it fetches. */
const coordinating = (): Fixture => {
  const fixture = new Fixture(undefined, OFFSETS).receivesLeaderAndIsr("broker1", 1, "broker1", "broker2");
  joins(fixture, "c1").fetches("broker2", 1, 1);
  return fixture;
};
const toClients = (fixture: Fixture): string[] => fixture.sent().filter((line) => /^c\d/.test(line));

describe("the group coordinator", () => {
  it("begins a generation when the other replicas know it", () => {
    const fixture = joins(new Fixture(undefined, OFFSETS).receivesLeaderAndIsr("broker1", 1, "broker1", "broker2"), "c1");
    expect(toClients(fixture)).toEqual([]);
    expect(toClients(fixture.fetches("broker2", 1, 1))).toEqual(['c1 <- generation 1 {"orders-0":0}']);
  });

  it("rebalances when a member comes, after the others have joined again", () => {
    const fixture = joins(coordinating(), "c2");
    fixture.sent();
    expect(toClients(beats(fixture, "c1", 1))).toEqual(["c1 <- join again"]);
    expect(toClients(joins(fixture, "c1", 1).fetches("broker2", 2, 1))).toEqual([
      'c1 <- generation 2 {"orders-0":0}',
      "c2 <- generation 2 {}",
    ]);
    expect(toClients(beats(fixture, "c1", 2))).toEqual(["c1 <- go on"]);
  });

  it("acknowledges offsets when the other replicas know them, and only of the current generation", () => {
    const fixture = coordinating();
    fixture.sent();
    expect(toClients(commits(fixture, "c1", 1, 5))).toEqual([]);
    expect(toClients(fixture.fetches("broker2", 2, 1))).toEqual(["c1 <- c1 commits 5 ok"]);
    expect(toClients(commits(fixture, "c1", 0, 7))).toEqual(["c1 <- c1 commits 7 ILLEGAL_GENERATION"]);
  });

  it("goes on after a fail-over with the generation and the offsets of its predecessor", () => {
    const before = commits(coordinating(), "c1", 1, 5);
    const fixture = before.restarted().receivesLeaderAndIsr("broker1", 2, "broker1", "broker2");
    fixture.sent();
    expect(toClients(beats(fixture, "c1", 1))).toEqual([]);
    expect(toClients(beats(fixture.fetches("broker2", 2, 1), "c1", 1))).toEqual(["c1 <- go on"]);
    expect(toClients(joins(fixture, "c1", 1).fetches("broker2", 3, 2))).toEqual(['c1 <- generation 2 {"orders-0":5}']);
  });

  it("gives the partitions of a silent member to the others", () => {
    const fixture = joins(joins(coordinating(), "c2"), "c1", 1).fetches("broker2", 2, 1);
    for (let i = 0; i < 8; i++) beats(fixture.after(100), "c2", 2);
    fixture.sent();
    expect(toClients(joins(fixture, "c2", 2).fetches("broker2", 3, 1))).toEqual(['c2 <- generation 3 {"orders-0":0}']);
  });
});

describe("the assignment", () => {
  it("gives every partition to one member, in turn", () => {
    expect(assign(["p0", "p1", "p2"], ["b", "a"])).toEqual({ a: ["p0", "p2"], b: ["p1"] });
    expect(assign(["p0"], ["a", "b"])).toEqual({ a: ["p0"], b: [] });
  });
});
