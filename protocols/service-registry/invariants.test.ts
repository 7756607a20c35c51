import { expect, it } from "vitest";
import { named, Story } from "../testing/story.ts";
import { serviceRegistry } from "./index.ts";

const cluster = {
  nodes: ["registry1", "instance1", "instance2"],
  role: (node: string) => node.slice(0, -1),
  options: { lease: 1_000, rise: 2, fall: 3 },
};
const checking = (name: string): Story => new Story(named(serviceRegistry.invariants, name), cluster);
const work = { type: "work", assignment: "c1#1/1", cost: 5 };
const checked = (passed: boolean) => ({ instance: "instance1", passed });

it("lets a client ask a dead instance for a lease, and no longer", () => {
  const dead = (): Story =>
    checking("no traffic to the dead").at(100).crash("instance1").fact("registry1", "checked", checked(false));
  expect(dead().at(1_100).send("c1", "instance1", work).violations).toEqual([]);
  expect(dead().at(2_100).send("c1", "instance1", work).violations).toEqual([
    "c1 sent a request to instance1, which had been down for 2000 ms; a lease lasts 1000 ms.",
  ]);
  expect(dead().restart("instance1").at(2_100).send("c1", "instance1", work).violations).toEqual([]);
});

it("counts a drained instance among the dead, until it serves again", () => {
  const drained = (): Story => checking("no traffic to the dead").at(100).fact("instance2", "drained").at(3_000);
  expect(drained().send("c1", "instance2", work).violations).toHaveLength(1);
  expect(drained().fact("instance2", "serving").send("c1", "instance2", work).violations).toEqual([]);
});

it("waits at the end until everybody knows who serves", () => {
  const story = checking("everybody learns").fact("registry1", "knows", { instances: ["instance1", "instance2"] });
  story.fact("c1", "knows", { instances: ["instance1"] }).heal();
  expect(story.awaits).toBe(true);
  story.crash("instance2").fact("registry1", "knows", { instances: ["instance1"] });
  expect(story.awaits).toBe(false);
  expect(story.end().violations).toEqual([]);
  expect(story.restart("instance2").end().violations).toEqual([
    "registry1 knows instance1, although all faults have ended; in service: instance1, instance2.",
  ]);
});

it("rejects a client that sends no request although it knows an instance", () => {
  const story = checking("no outage by health checks").fact("c1", "nobody", { known: 0 });
  expect(story.violations).toEqual([]);
  expect(story.fact("c1", "nobody", { known: 2 }).violations).toHaveLength(1);
});

it("lets health change only after enough equal checks in a row", () => {
  const after = (...results: readonly boolean[]): Story =>
    results.reduce((story, passed) => story.fact("registry1", "checked", checked(passed)), checking("no flapping"));
  const instance = { instance: "instance1" };
  expect(after(false, false, false).fact("registry1", "failing", instance).violations).toEqual([]);
  expect(after(false, true, false).fact("registry1", "failing", instance).violations).toHaveLength(1);
  expect(after(false, true, true).fact("registry1", "passing", instance).violations).toEqual([]);
  expect(after(true).fact("registry1", "passing", instance).violations).toHaveLength(1);
});

it("allows an offer for a lease from the question that was answered", () => {
  const offer = (leftMs: number) => ({
    type: "catalogue",
    boot: 7,
    atMs: 700,
    offers: [{ instance: "instance1", passing: true, leftMs }],
  });
  const asked = checking("offers are leases").send("instance1", "registry1", { type: "alive", asked: { atMs: 300, boot: 7 } });
  expect(asked.send("registry1", "c1", offer(600)).violations).toEqual([]);
  expect(asked.send("registry1", "c1", offer(800)).violations).toEqual([
    "registry1 offers instance1 for another 800 ms, but the last health check that the instance answered was sent 400 ms ago; a lease lasts 1000 ms.",
  ]);
});

it("rejects a catalogue from a registry that has just started", () => {
  const story = (ms: number): Story =>
    checking("answers are complete")
      .fact("registry1", "started", { startedMs: 500 })
      .send("registry1", "c1", { type: "catalogue", atMs: 500 + ms, offers: [] });
  expect(story(1_000).violations).toEqual([]);
  expect(story(100).violations).toHaveLength(1);
});

it("rejects a client that numbers its watches from the start again after a crash", () => {
  const first = { type: "watch", number: 1 };
  const story = checking("watches differ").send("c1", "registry1", first).send("c2", "registry1", first);
  expect(story.codes).toEqual([]);
  expect(story.crash("c1").restart("c1").send("c1", "registry1", first).codes).toEqual(["number-reused"]);
});
