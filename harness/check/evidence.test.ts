import { expect, it } from "vitest";
import { HistoryReader, type Reading } from "./formats/index.ts";
import { checkLinearizable } from "./judge-events.ts";
import { judgeRecorded } from "./judge-recorded.ts";
import { models } from "./models/registry.ts";
import { asEdn, asJsonLines, events } from "./testing/shorthand.ts";

function resultOf(text: string, model: string, reading: Partial<Reading> = {}): string {
  const reader = new HistoryReader({ format: "auto", model, ...reading });
  for (const line of text.split(/(?<=\n)/)) reader.feed(line);
  const { verdict, observation } = judgeRecorded(reader.end(), models[model]!);
  return observation ?? verdict;
}

it.each([
  ["register", "0>write:1 0<1 0>write:2 0<2", "no-checkable-response"],
  ["register", "0>write:1 0<1 0>read 0<1", "valid"],
  ["counter", "0>increment 0<", "no-checkable-response"],
  ["set", "0>add:1 0<1", "no-checkable-response"],
  ["set", "0>add:1 0<true", "valid"],
  ["log", "0>append:1 0<", "no-checkable-response"],
  ["log", "0>append:1 0<0", "valid"],
  ["mutex", "0>acquire 0< 0>release 0<", "valid"],
  ["register", "0>write 0< 0>read 0<", "writes-without-values"],
  ["fifo-queue", "0>enqueue 0< 0>dequeue 0<", "writes-without-values"],
  ["register", "0>write:1 0<1 0>write 0< 0>read 0<", "valid"],
  ["register", "0>read 0<", "valid"],
])("%s: %s is %s", (model, shorthand, result) => {
  expect(resultOf(asJsonLines(events(shorthand)), model)).toBe(result);
});

it("leaves a history undecided only if its verdict depends on the meaning of nil", () => {
  const lost = asEdn(events("0>write:1 0<1 0>read 0<1 1>read 1<"));
  expect(resultOf(lost, "register")).toBe("ambiguous-nil");
  expect(resultOf(lost, "register", { nilReads: "unknown" })).toBe("valid");
  expect(resultOf(lost, "register", { nilReads: "absent" })).toBe("invalid");
  expect(resultOf(asEdn(events("1>read 1< 0>write:1 0<1 0>read 0<1")), "register")).toBe("valid");
  expect(resultOf(asEdn(events("0>add:1 0<1 0>read 0<1 1>read 1<")), "counter")).toBe("valid");
});

it("applies to the operations that a program passes to the library", () => {
  const verdictOf = (...calls: [input: object, output: unknown][]): string =>
    checkLinearizable(
      calls.map(([input, output], i) => ({
        process: 0,
        input,
        output,
        outcome: "ok" as const,
        invoked: 2 * i,
        returned: 2 * i + 1,
      })),
      models["register"]!,
    ).verdict;
  expect(verdictOf([{ f: "write", value: 1 }, "ok"])).toBe("unknown");
  expect(verdictOf([{ f: "write", value: null }, "ok"], [{ f: "read" }, null])).toBe("unknown");
  expect(verdictOf([{ f: "write", value: 1 }, "ok"], [{ f: "read" }, 1])).toBe("valid");
});

it.each([0, 100])("reads a jepsen.log whose other lines have maps and JSON, after %d lines of set-up", (setUp) => {
  const line = (logger: string, text: string): string => `2026-01-05 10:01:00,000{GMT}\tINFO\t[main] jepsen.${logger}: ${text}\n`;
  const operations = ["invoke\t:write\t1", "ok\t:write\t1", "invoke\t:read\tnil", "ok\t:read\t2"];
  const log = [
    line("db", "Setting up"),
    'clojure.lang.ExceptionInfo: no leader among {"n1" :follower}\n',
    line("db", 'status {"leader": "n1"}').repeat(setUp),
    line("util", ':nemesis\t:info\t:start\t[:isolated {"n1" #{"n2" "n3"}}]'),
    line("util", ':nemesis\t:info\t:kill\t{"n1" #object[java.lang.Object 0x1f "killed"], ...'),
    ...operations.map((operation) => line("util", `0\t:${operation}`)),
  ];
  expect(resultOf(log.join(""), "register")).toBe("invalid");
});
