import { describe, expect, it } from "vitest";
import type { NodeId } from "../../harness/protocol.ts";
import { Balancer } from "./balancer.ts";
import { FakeContext } from "./testing/fake-context.ts";
import { Story } from "./testing/story.ts";
import { Worker } from "./worker.ts";

describe("the balancer", () => {
  it("sends a request to a worker, counts it there, and down again when it answers", () => {
    const story = new Story().asked();
    expect(story.takeEffects()).toEqual(["worker1 <- work c1#1/1 20", "fact assigned c1#1/1 worker1 800", "loads 1 0 0"]);
    expect(story.done("worker1", "c1#1/1").takeEffects()).toEqual([
      "fact over c1#1/1 worker1 done",
      "reply c1#1 worker1",
      "fact answered c1#1",
      "loads 0 0 0",
    ]);
  });

  it("sends the next to whoever has the fewest open", () => {
    const story = new Story().asked().asked().asked().asked();
    expect(story.loads()).toBe("loads 2 1 1");
    story.done("worker3", "c1#3/1").takeEffects();
    expect(story.asked().takeActions()).toEqual(["worker3 <- work c1#5/1 20"]);
  });

  it("takes an answer once, and none that it does not wait for", () => {
    const story = new Story().asked().done("worker1", "c1#1/1");
    story.takeEffects();
    expect(story.done("worker1", "c1#1/1").takeEffects()).toEqual(["sometimes answer that nobody waits for", "loads 0 0 0"]);
  });

  it("gives back what has timed out, and tries it at another worker, and then no more", () => {
    const story = new Story().asked();
    story.takeEffects();
    const allLive = (ms: number): Story => story.checksAt(ms).alive("worker1").alive("worker2").alive("worker3");
    expect(allLive(300).takeActions()).toEqual([]);
    allLive(600).checksAt(700).takeEffects();
    expect(story.checksAt(800).takeEffects()).toEqual([
      "all <- check 800/1",
      "timer check 100ms",
      "fact over c1#1/1 worker1 timed out",
      "sometimes request tried again",
      "worker2 <- work c1#1/2 20",
      "fact assigned c1#1/2 worker2 1600 worker1",
      "loads 0 1 0",
    ]);
    for (const ms of [900, 1_200, 1_500]) allLive(ms).takeEffects();
    expect(story.checksAt(1_600).takeActions()).toEqual([]);
  });

  it("marks a silent worker dead, clears its load, and retries its requests elsewhere", () => {
    const story = new Story().asked();
    story.takeEffects();
    const effects = story.markDead("worker1").takeEffects();
    expect(effects.slice(effects.indexOf("fact dead worker1"))).toEqual([
      "fact dead worker1",
      "sometimes worker held for dead",
      "fact over c1#1/1 worker1 worker lost it",
      "sometimes request tried again",
      "worker2 <- work c1#1/2 20",
      "fact assigned c1#1/2 worker2 1200 worker1",
      "all <- check 400/1",
      "timer check 100ms",
      "loads 0 1 0",
    ]);
    expect(story.asked().asked().takeActions()).toEqual(["worker3 <- work c1#2/1 20", "worker2 <- work c1#3/1 20"]);
  });

  it("does not retry at a worker that it is about to mark dead too", () => {
    const story = new Story().asked();
    story.checksAt(200).alive("worker3").takeEffects();
    expect(story.checksAt(400).takeActions()).toEqual(["worker3 <- work c1#1/2 20"]);
  });

  it("takes it back when it is heard of again", () => {
    const story = new Story().markDead("worker1");
    story.takeEffects();
    expect(story.alive("worker1").takeEffects()).toEqual(["fact alive worker1", "loads 0 0 0"]);
    expect(story.asked().takeActions()).toEqual(["worker1 <- work c1#1/1 20"]);
  });

  it("notices that a worker has started again, and forgotten its work", () => {
    const story = new Story().alive("worker1", 1).asked();
    story.takeEffects();
    expect(story.alive("worker1", 1).takeActions()).toEqual([]);
    expect(story.alive("worker1", 2).takeActions()).toEqual(["worker2 <- work c1#1/2 20"]);
  });

  it("marks no worker dead after its own pause", () => {
    expect(new Story().sleepsUntil(2_000).asked().takeActions()).toEqual(["worker1 <- work c1#1/1 20"]);
  });

  it("ignores health answers that are very late, or meant for its earlier incarnation", () => {
    const story = new Story().markDead("worker1");
    expect(story.alive("worker1", 1, { atMs: 0 }).asked().takeActions()).toEqual(["worker2 <- work c1#1/1 20"]);
    expect(story.alive("worker1", 1, { boot: 9 }).asked().takeActions()).toEqual(["worker3 <- work c1#2/1 20"]);
    expect(story.alive("worker1").asked().takeActions()).toEqual(["worker1 <- work c1#3/1 20"]);
  });

  it("gives back what a broken connection had, tries it elsewhere, and takes the worker back when it answers a check", () => {
    const story = new Story().asked();
    story.takeEffects();
    expect(story.disconnected("worker1").takeEffects()).toEqual([
      "sometimes connection lost with open requests",
      "fact dead worker1",
      "sometimes worker held for dead",
      "fact over c1#1/1 worker1 worker lost it",
      "sometimes request tried again",
      "worker2 <- work c1#1/2 20",
      "fact assigned c1#1/2 worker2 800 worker1",
      "loads 0 1 0",
    ]);
    expect(story.alive("worker1").asked().takeActions()).toEqual(["worker1 <- work c1#2/1 20"]);
  });

  it("gives nothing new to a worker that drains, and waits for what that one has", () => {
    const story = new Story().asked().drains("worker1").asked().asked().asked();
    expect(story.loads()).toBe("loads 1 2 1");
    expect(story.done("worker1", "c1#1/1").takeActions()).toEqual(["reply c1#1 worker1"]);
  });

  it("uses draining workers when no other is alive", () => {
    const story = new Story().drains("worker1").drains("worker2").drains("worker3");
    story.takeEffects();
    expect(story.asked().takeActions()).toEqual(["worker1 <- work c1#1/1 20"]);
  });

  it("keeps the requests of a key together, unless that were too many for one worker", () => {
    const story = new Story(Balancer, "hash");
    const first = story.asked("k1").takeActions()[0]!.split(" ")[0]!;
    expect(story.asked("k1").takeActions()[0]).not.toContain(first);
    story.done(first as NodeId, "c1#1/1");
    story.takeEffects();
    expect(story.asked("k1").takeActions()[0]).toContain(first);
  });

  it("refuses a request when no worker is alive, for then it has surely not happened", () => {
    const story = new Story().checksAt(400);
    story.takeEffects();
    expect(story.asked().takeActions()).toEqual(["fail c1#1: no worker is in service"]);
  });
});

describe("a worker", () => {
  const working = (): { readonly ctx: FakeContext; readonly worker: Worker } => {
    const ctx = new FakeContext("worker1", "worker");
    const worker = new Worker(ctx);
    worker.onStart();
    return { ctx, worker };
  };

  it("does one request after the other, each for as long as it costs", () => {
    const { ctx, worker } = working();
    worker.onMessage("balancer", { type: "work", assignment: "c1#1/1", cost: 20 });
    worker.onMessage("balancer", { type: "work", assignment: "c2#1/1", cost: 30 });
    expect(ctx.effects).toEqual(["timer done 20ms"]);
    worker.onTimer();
    worker.onTimer();
    expect(ctx.effects.slice(1)).toEqual(["balancer <- done c1#1/1", "timer done 30ms", "balancer <- done c2#1/1"]);
  });

  it("does not queue a message that was duplicated", () => {
    const { ctx, worker } = working();
    for (let i = 0; i < 2; i++) worker.onMessage("balancer", { type: "work", assignment: "c1#1/1", cost: 20 });
    worker.onTimer();
    expect(ctx.effects).toEqual(["timer done 20ms", "balancer <- done c1#1/1"]);
    expect(worker.inspect()).toEqual({ queue: [] });
  });

  it("says that it is there, and since which start", () => {
    const { ctx, worker } = working();
    worker.onMessage("balancer", { type: "check", asked: { atMs: 7, boot: 3 } });
    expect(ctx.effects).toEqual(["balancer <- alive 1 7/3 false"]);
  });
});
