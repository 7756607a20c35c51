import { expect, it } from "vitest";
import { type Stretch, stretches } from "./journal/slices.ts";
import { SeedQueue } from "./seed-queue.ts";

function queueOf(recorded: Stretch[] = []) {
  const queue = new SeedQueue((start) => stretches(30, 10, undefined, [], undefined, start), recorded);
  while (queue.handOut(({ from }) => from));
  return queue;
}

it("hands out again exactly the seeds that it has taken back", () => {
  const queue = queueOf();
  expect(queue.takeOldest()).toEqual({ stretch: { from: 0, to: 10 }, result: 0 });
  expect([queue.takeBack(), queue.handedOut, queue.takeBack()]).toEqual([true, 10, false]);
  while (queue.handOut(({ from }) => from));
  expect([queue.takeOldest()?.result, queue.takeOldest()?.result, queue.takeOldest()]).toEqual([10, 20, undefined]);
});

it("refuses to count a seed twice", () => {
  const queue = queueOf([{ from: 25, to: 30 }]);
  queue.assertCountedOnce({ from: 0, to: 10 }, 10);
  expect(() => queue.assertCountedOnce({ from: 9, to: 10 }, 1)).toThrow("counted once");
  expect(() => queue.assertCountedOnce({ from: 10, to: 20 }, 11)).toThrow("counted once");
  expect(() => queue.assertCountedOnce({ from: 20, to: 30 }, 6)).toThrow("counted once");
});
