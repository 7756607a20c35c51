import { expect, it } from "vitest";
import { describeServerFault } from "./fault-words.ts";

it.each([
  [{ kill: ["n1", "n2"], between: "handlers", spread: "5ms" }, "kill: [n1, n2], spread: 5ms"],
  [{ kill: "n1", between: "persists" }, "kill: n1, while it writes to disk"],
  [{ "power-cut": "n1", cut: { handler: "timer", after: 3 } }, "power-cut: n1, between two system calls"],
  [{ "delay-thread": "n1", count: 2, pick: 71, by: "1ms" }, "delay-thread: n1, by: 1ms"],
])("words %j for the operator of a server", (item, expected) => {
  expect(describeServerFault(item)).toBe(expected);
});
