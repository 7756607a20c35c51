import { expect, it } from "vitest";
import type { Violation } from "../../../run/run.ts";
import type { NodeGoroutines } from "../../../sim/servers/goroutines.ts";
import { run } from "../../testing/sample.ts";
import { goroutineStory } from "./goroutines.ts";

const idle: NodeGoroutines = {
  node: "db2",
  groups: [{ count: 1, threads: ["server"], waits: "in epoll_wait", isInCall: true, stack: [{ name: "main", line: "" }] }],
  cycle: [],
  omitted: 0,
  hasDied: false,
};
const stall: Violation = { family: "liveness", check: "liveness", sentence: "stuck", atUs: 1 };
const lost: Violation = { family: "invariant", check: "starts", code: "cannot-start", sentence: "lost", atUs: 1 };

function linesFor(violation: Violation, threads = idle): string[] {
  return goroutineStory({ ...run, violation, goroutines: [threads] }, "db2").sections.flatMap(({ lines }) => lines);
}

it("lists the threads of a server that may hang", () => {
  const lines = ["[1] 1 thread (server) waits in epoll_wait, called by main"];
  expect(linesFor(stall)).toEqual(lines);
  expect(linesFor({ ...stall, lostPrimary: "db1", waitsIn: "main" })).toEqual(lines);
  expect(linesFor({ ...lost, data: { node: "db2" } })).toEqual(lines);
});

it("leaves out idle threads if the server responds, or if no server took over", () => {
  expect(linesFor({ ...lost, data: { node: "db2", responds: true } })).toEqual([]);
  expect(linesFor({ ...stall, lostPrimary: "db1", data: { node: "db2" } })).toEqual([]);
});

it("shows a deadlock even then", () => {
  expect(linesFor({ ...stall, lostPrimary: "db1" }, { ...idle, cycle: [0] })).toHaveLength(1);
});
