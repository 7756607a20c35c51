import { expect, it } from "vitest";
import { firedClass, Listeners, propagate } from "./listeners.ts";

/** What the listeners of a target and of its parent see, in two dispatches of one event. */
function observe(event: Event): unknown[] {
  const seen: unknown[] = [];
  const path = ["child", "parent"].map((name) => ({ object: { name }, listeners: new Listeners() }));
  const note = (): number =>
    seen.push([event.target, event.currentTarget, event.eventPhase, event.isTrusted, event.timeStamp, event.cancelBubble]);
  for (const { listeners } of path) for (const capture of [true, false]) listeners.add("x", note, capture);
  for (const isTrusted of [true, false]) {
    propagate(event, path, { isTrusted, timeStamp: 5, reportError: (error) => seen.push(error), afterListener: () => true });
    note();
    path[0]!.listeners.add("x", () => event.stopPropagation());
  }
  return [...seen, event.constructor, String(event)];
}

it("dispatches an event of a fired class like any other", () => {
  const seen = observe(new (firedClass(Event))("x", { bubbles: true }));
  expect(seen).toEqual(observe(new Event("x", { bubbles: true })));
  expect(seen[0]).toEqual([{ name: "child" }, { name: "parent" }, 1, true, 5, false]);
  expect(seen).toHaveLength(11);
});
