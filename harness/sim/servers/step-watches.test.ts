import { expect, test } from "vitest";
import type { EventLoop } from "../core/loop.ts";
import { roots } from "../index.ts";
import type { StepPass } from "./disk-steps.ts";
import { StepWatches } from "./step-watches.ts";

/** Two appends in each of 500 ms, and a rename in every hundredth. Returns the passes at which the faults began, by their position. */
function play(seed: number, waiting: readonly Omit<StepPass, "by">[]) {
  const loop = { nowUs: 0, events: 0 };
  const steps = new StepWatches(loop as EventLoop, { roots: roots(seed) });
  const begun = new Map<number, StepPass>();
  const begin = (pass: StepPass): boolean => begun.set(loop.events, pass).size > 0;
  for (const [i, one] of waiting.entries())
    steps.add({ ...one, id: `f${i}`, untilUs: 500_000, kind: "crash", counts: () => true, begin });
  for (let ms = 0; ms < 500; ms++) {
    loop.nowUs = ms * 1_000;
    for (const name of ["append", "append", ...(ms % 100 === 50 ? ["rename"] : [])]) {
      loop.events++;
      for (const start of steps.pass("n1", name)) start();
    }
  }
  return begun;
}

const open = Array.from({ length: 10 }, (_, i) => ({ name: "rare", fromUs: i * 35_000, nth: 1 }));
const seeds = Array.from({ length: 60 }, (_, i) => i);

test("nearly all faults begin, and a rare step gets ten times its share of them", () => {
  const all = seeds.flatMap((seed) => [...play(seed, open).values()]);
  expect(all.length / (seeds.length * open.length)).toBeGreaterThan(0.95);
  expect(all.filter(({ name }) => name === "rename").length / all.length).toBeGreaterThan(10 * (5 / 1_005));
});

test("a recorded pass names the same place without the other faults", () => {
  for (const seed of seeds.slice(0, 5))
    for (const [position, pass] of play(seed, open)) expect([...play(seed + 1, [pass]).keys()]).toEqual([position]);
});

test("a step counts as tested only if its crash has begun", () => {
  const loop = { nowUs: 0, events: 0 };
  const steps = new StepWatches(loop as EventLoop, { roots: roots(1) });
  for (const name of ["skipped", "begun"]) {
    steps.add({
      id: name,
      name,
      fromUs: 0,
      untilUs: 1,
      nth: 1,
      kind: "crash",
      counts: () => true,
      begin: () => name === "begun",
    });
    loop.events++;
    for (const start of steps.pass("n1", name)) start();
  }
  expect(steps.coverage).toEqual({ ran: ["skipped", "begun"], crashed: ["begun"] });
});
