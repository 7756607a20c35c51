/** Each lemma of the election on a story that it must accept and on one that it must reject. */

import { describe, expect, it } from "vitest";
import { named, Story } from "../testing/story.ts";
import { lemmas } from "./lemmas.ts";

const cluster = { nodes: ["server1", "server2", "server3"], role: () => "server", options: { reign: 300 } };

class Servers extends Story {
  constructor(lemma: string) {
    super(named(lemmas, lemma), cluster);
  }
  vote(node: string, candidate: string, epoch: number, nth = 1): this {
    return this.send(node, candidate, { type: "vote", epoch, nth });
  }
  elected(node: string, epoch: number): this {
    return this.fact(node, "coordinator", { epoch });
  }
}

describe("one vote an epoch", () => {
  it("also counts a coordinator's vote for itself", () => {
    const story = (): Servers => new Servers("one vote an epoch").vote("server1", "server2", 1);
    expect(story().vote("server1", "server2", 1).vote("server1", "server3", 2).violations).toEqual([]);
    expect(story().crash("server1").vote("server1", "server3", 1).violations).toHaveLength(1);
    expect(story().elected("server1", 1).violations).toEqual([
      "server1 voted for server1 in epoch 1, in which it had already voted for server2.",
    ]);
  });

  it("does not count votes for a server that is already elected", () => {
    const story = new Servers("one vote an epoch").vote("server1", "server2", 1).elected("server3", 1);
    expect(story.vote("server1", "server3", 1).violations).toEqual([]);
    expect(story.vote("server1", "server4", 1).violations).toHaveLength(1);
  });
});

describe("elected by a majority", () => {
  it("counts voters, not votes", () => {
    const story = (): Servers => new Servers("elected by a majority");
    expect(story().vote("server1", "server2", 1).elected("server2", 1).violations).toEqual([]);
    expect(story().elected("server2", 1).violations).toEqual([
      "server2 became coordinator in epoch 1 with the votes of 1 of 3 servers.",
    ]);
  });
});

describe("no vote during a term", () => {
  const story = (): Servers =>
    new Servers("no vote during a term")
      .at(1_000)
      .send("server2", "server1", { type: "alive", epoch: 1, nth: 9 })
      .at(1_040)
      .send("server1", "server2", { type: "heard", epoch: 1, nth: 9 });

  it("counts from when the coordinator sent the heartbeat", () => {
    expect(story().at(1_300).vote("server1", "server3", 2).violations).toEqual([]);
    expect(story().at(1_290).vote("server1", "server3", 2).violations).toHaveLength(1);
    expect(story().at(1_100).vote("server1", "server2", 2).violations).toEqual([]);
  });
});
