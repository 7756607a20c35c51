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

it("refuses a fraction of a microsecond, and a sequence number that it has not handed out", () => {
  const loop = new EventLoop({} as Budgets);
  loop.call(5, () => {});
  const event = loop.queue.pop();
  expect(() => loop.push(1.5, event)).toThrow("a whole microsecond");
  expect(() => loop.push(1, event, 7)).toThrow("handed out by the loop");
});

it("refuses to move time back, and to handle events after the end", () => {
  const loop = new EventLoop({} as Budgets);
  loop.call(5, () => {});
  const event = loop.queue.pop();
  loop.runUntil(10);
  loop.queue.push(9, 0, event);
  expect(() => loop.runUntil(20)).toThrow("virtual time never goes back");
  loop.close();
  expect(() => loop.runUntil(20)).toThrow("after the end of a run");
});
