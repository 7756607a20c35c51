import { describe, expect, it } from "vitest";
import { named, Story } from "../testing/story.ts";
import { invariants } from "./invariants.ts";
import { invariants as swimInvariants } from "./swim/invariants.ts";

const cluster = { nodes: ["n1", "n2", "n3"] };
const times = { intervalMs: 100, shortestMs: 300, longestMs: 1_000, elapsedMs: 0 };
const heartbeat = { type: "heartbeat" };

describe("heartbeats", () => {
  const about = (name: string): Story => new Story(named(invariants, name), cluster).fact("n1", "watching", times);

  it("completeness fails when a silent server is not suspected within the bound", () => {
    const silent = (suspected: boolean): readonly string[] => {
      const story = about("completeness").at(100).fact("n1", "heard", { peer: "n3" });
      if (suspected) story.fact("n1", "suspect", { peer: "n2" }).fact("n1", "suspect", { peer: "n3" });
      for (let ms = 200; ms <= 1_600; ms += 100) story.at(ms).send("n1", "n2", heartbeat);
      return story.violations;
    };
    expect(silent(true)).toEqual([]);
    expect(silent(false)).toEqual(["n1 has heard nothing from n2 for 1600ms and does not suspect it; the bound is 1550ms."]);
  });

  it("silence before suspicion fails when a server is suspected too soon", () => {
    const suspectedAt = (elapsedMs: number): readonly string[] =>
      about("silence before suspicion")
        .fact("n1", "heard", { peer: "n2", elapsedMs: 500 })
        .fact("n1", "suspect", { peer: "n2", elapsedMs }).violations;
    expect(suspectedAt(800)).toEqual([]);
    expect(suspectedAt(700)).toEqual(["n1 suspects n2 after only 200ms without a heartbeat; the shortest timeout is 300ms."]);
  });

  it("accuracy in the end wants every server right about every other, and lets those that stay away be dead", () => {
    const story = about("accuracy in the end").crash("n2");
    expect(story.awaits).toBe(true);
    expect(story.end().violations).toEqual(["n1 still trusts n2, which is down."]);
    story.fact("n1", "suspect", { peer: "n2" }).fact("n3", "suspect", { peer: "n2" });
    expect(story.awaits).toBe(false);
    story.restart("n2");
    expect(story.end().violations.slice(1)).toEqual(["n1 still believes that n2 is down, although it is up."]);
  });
});

describe("SWIM", () => {
  const about = (name: string): Story =>
    new Story(named(swimInvariants, name), cluster)
      .fact("n1", "joined", { periodMs: 100, suspicionMs: 500 })
      .fact("n2", "joined", { periodMs: 100, suspicionMs: 500 });
  const view = (member: string, state: string, more: object = {}): object => ({
    ...{ member, state, incarnation: 0, own: true, elapsedMs: 0 },
    ...more,
  });
  const ping = (probe: number): { type: string } => ({ type: "ping", asker: "n1", probe, updates: [] }) as { type: string };

  it("completeness fails when a crashed member is not declared dead within the bound", () => {
    const story = about("completeness").at(0).send("n1", "n2", ping(1)).crash("n3");
    for (let ms = 100; ms <= 1_400; ms += 100) story.at(ms).send("n1", "n2", ping(ms));
    expect(story.violations).toEqual(["n3 has been down for 1400ms and n1 has not declared it dead; the bound is 1375ms."]);
  });

  it("a member must be suspected for the whole time before it is declared dead", () => {
    const dead = (elapsedMs: number): readonly string[] =>
      about("a chance to refute")
        .fact("n1", "view", view("n2", "suspect", { elapsedMs: 100 }))
        .fact("n1", "view", view("n2", "dead", { elapsedMs })).violations;
    expect(dead(600)).toEqual([]);
    expect(dead(599)).toHaveLength(1);
  });

  it("others must be asked before a suspicion, unless there are none", () => {
    const story = (): Story => about("others are asked first").send("n1", "n3", ping(1));
    expect(story().fact("n1", "view", view("n3", "suspect")).violations).toHaveLength(1);
    const asked = story().send("n1", "n2", { type: "ping-request", target: "n3" });
    expect(asked.fact("n1", "view", view("n3", "suspect")).violations).toEqual([]);
    const alone = story().fact("n1", "view", view("n2", "dead", { own: false }));
    expect(alone.fact("n1", "view", view("n3", "suspect")).violations).toEqual([]);
  });

  it("every other member has a turn", () => {
    const story = about("everybody has a turn");
    for (let probe = 1; probe <= 3; probe += 1) story.send("n1", "n2", ping(probe));
    expect(story.violations).toEqual(["n1 has sent 3 pings since its last one to n3."]);
  });

  it("an answer belongs to its ping", () => {
    const answered = (probe: number): readonly string[] =>
      about("the answer fits the ping")
        .send("n1", "n2", ping(2))
        .send("n2", "n1", { type: "ack", asker: "n1", probe })
        .fact("n1", "answered", { member: "n2" }).violations;
    expect(answered(2)).toEqual([]);
    expect(answered(1)).toEqual(["n1 considers its ping to n2 answered, but n2 has not answered it."]);
  });

  it("opinions change only forwards, and only a member begins its incarnations", () => {
    const newest = about("the newest update wins").fact("n1", "view", view("n2", "dead"));
    expect(newest.fact("n1", "view", view("n2", "alive")).violations).toHaveLength(1);
    const own = about("own incarnations").fact("n2", "alive", { incarnation: 1 });
    const update = (incarnation: number): object => ({ member: "n2", state: "alive", incarnation });
    expect(own.send("n1", "n3", { type: "ping", updates: [update(1)] }).violations).toEqual([]);
    expect(own.send("n1", "n3", { type: "ping", updates: [update(2)] }).violations).toEqual([
      "n1 reports incarnation 2 of n2, which has only reached incarnation 1.",
    ]);
  });
});
