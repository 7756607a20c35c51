import { expect, it } from "vitest";
import type { Budgets } from "../model/budgets.ts";
import { InternalError } from "./assert.ts";
import { EventLoop } from "./loop.ts";

it("refuses an event in the past or without a time, and a pop from an empty queue", () => {
  const loop = new EventLoop({} as Budgets);
  loop.call(5, () => {});
  const event = loop.queue.pop();
  loop.runUntil(10);
  expect(() => loop.push(9, event)).toThrow(InternalError);
  expect(() => loop.push(Number.NaN, event)).toThrow(InternalError);
  expect(() => loop.queue.pop()).toThrow(InternalError);
  loop.push(10, event);
  expect(loop.queue.size).toBe(1);
});
