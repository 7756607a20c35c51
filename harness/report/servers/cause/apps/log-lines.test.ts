import { expect, test } from "vitest";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import type { CauseStep } from "../../../cause/step.ts";
import type { Act } from "./acts.ts";
import { logSteps } from "./log-lines.ts";

const log = (ms: number, node: string, message: string) => ({ ms, node, kind: "log", message });
const trace = [
  log(1, "db", "listening on port 80"),
  { ms: 10, node: "c1", kind: "invoke" },
  log(20, "db", "long ago"),
  log(800, "c1", "compacts up to 5"),
  log(810, "db", "copied 1 key"),
  log(820, "db", '{"level":"info","msg":"compaction done","revision":5}'),
  log(830, "db", "copied 2 key"),
  log(840, "other", "is not concerned"),
  log(850, "db", "became leader"),
  { ms: 850, node: "db", kind: "fact", name: "leader" },
  { ms: 900, node: "db", kind: "crash", how: "kill" },
  { ms: 950, node: "db", kind: "restart" },
  log(951, "db", "listening on port 81"),
  log(952, "db", "resumes a compaction"),
].map(({ ms, ...rest }, i) => ({ n: i + 1, cause: 0, atUs: ms * 1_000, ...rest })) as unknown as TraceRecord[];
const crash = [{ n: 11 }] as CauseStep[];
const story = (faults: CauseStep[], acts: Act[]) =>
  logSteps(trace, faults, acts, new Set(["c1"])).map(({ who, text }) => `${who} ${text}`);

test("a crash gets the lines just before it, once each, and those that only the restart prints", () => {
  expect(story(crash, [])).toEqual([
    "c1 logs: compacts up to 5",
    "db logs: compaction done {revision: 5}",
    "db logs: copied 2 key",
    "db logs: resumes a compaction",
  ]);
});

test("there are no lines without a crash, or for a server whose statements the story can show", () => {
  expect(story([], [])).toEqual([]);
  expect(story(crash, [{ kind: "statement", who: "db" }] as Act[])).toEqual([]);
});
