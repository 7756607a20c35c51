/** Verdicts on histories as people record them: refusals, times, what shows nothing, and the same history in two formats. */

import { describe, expect, it } from "vitest";
import { HistoryReader, initialState, type Reading, type RecordedHistory } from "./formats/index.ts";
import { judgeRecorded } from "./judge-recorded.ts";
import type { Model } from "./model.ts";
import { models } from "./models/registry.ts";
import { remarks } from "./remarks.ts";
import { findLikelyCause } from "./search/near-cause.ts";
import { asEdn, asJsonLines, events } from "./testing/shorthand.ts";

function read(text: string, model: string, reading: Partial<Reading> = {}): RecordedHistory {
  const reader = new HistoryReader({ format: "auto", model, ...reading });
  reader.feed(text);
  return reader.end();
}

function verdict(text: string, model: string, initial?: string, reading: Partial<Reading> = {}): string {
  const first = initial === undefined ? undefined : (initialState(model, initial) as { readonly state: unknown });
  const judged: Model = { ...models[model]!, ...(first !== undefined && { init: first.state }) };
  return judgeRecorded(read(text, model, reading), judged).verdict;
}

const judge = (shorthand: string, model: string, initial?: string): string =>
  verdict(asJsonLines(events(shorthand)), model, initial);

describe("an answer of false", () => {
  it.each([
    // The operation did not happen, and that is an observation.
    ["cas-register", "0>write:1 0<1 1>cas:[5,6] 1<false 0>read 0<1", "valid"],
    ["cas-register", "0>write:5 0<5 1>cas:[5,6] 1<false 0>read 0<6", "invalid"],
    ["cas-register", "0>write:5 0<5 1>cas:[5,6] 1<false 0>read 0<5", "invalid"],
    ["cas-register", "0>write:5 0<5 1>cas:[5,6] 1<true 0>read 0<6", "valid"],
    ["cas-register", "0>write:5 1>cas:[5,6] 1<false 0<5 0>read 0<5", "valid"],
    ["mutex", "0>acquire 0<true 1>acquire 1<false 0>release 0<true 1>acquire 1<true", "valid"],
    ["mutex", "0>acquire 0<false", "invalid"],
    ["mutex", "0>acquire 0< 0>release 0< 1>acquire 1<false", "invalid"],
    ["mutex", "0>release 0<false 0>acquire 0<true", "valid"],
    ["mutex", "0>acquire 0<true 0>release 0<false", "invalid"],
    ["lock", '0>acquire:"a" 0<true 1>acquire:"b" 1<false 1>release:"b" 1<false 0>release:"a" 0<true', "valid"],
    ["lock", '0>acquire:"a" 0<true 0>release:"a" 0<true 1>acquire:"b" 1<false', "invalid"],
    ["lock", '0>acquire:"a" 0<true 1>release:"b" 1<true', "invalid"],
    ["set", "0>add:3 0<true 1>add:3 1<false 1>remove:3 1<true 0>remove:3 0<false", "valid"],
    ["set", "0>add:3 0<false", "invalid"],
    ["g-set", "0>add:3 0<true 1>add:3 1<false 1>read 1<[3]", "valid"],
    ["write-once", "0>write:3 0<true 1>write:4 1<false 1>read 1<3", "valid"],
    ["write-once", "0>write:3 0<false", "invalid"],
    // The model never refuses these: they did not happen, and show nothing.
    ["register", "0>write:1 0<1 1>write:2 1<false 0>read 0<1", "valid"],
    ["register", "0>write:1 0<1 1>write:2 1<false 0>read 0<2", "invalid"],
    ["kv", '0>put/x:"a" 0<true 1>put/x:"b" 1<false 0>get/x 0<"a"', "valid"],
    ["fifo-queue", "0>enqueue:1 0<true 1>enqueue:2 1<false 0>dequeue 0<1 0>dequeue 0<", "valid"],
    ["fifo-queue", "0>enqueue:1 0<true 1>enqueue:2 1<false 0>dequeue 0<1 0>dequeue 0<2", "invalid"],
    ["stack", "0>push:1 0<true 1>push:2 1<false 0>pop 0<1", "valid"],
    ["priority-queue", "0>insert:2 0<true 1>insert:1 1<false 0>delete-min 0<2", "valid"],
    ["counter", "0>add:2 0<true 1>add:3 1<false 0>read 0<2", "valid"],
    ["log", '0>append:"a" 0<0 1>append:"b" 1<false 0>read:0 0<[0,["a"]]', "valid"],
    ["multi-register", '0>txn:[["w","x",1]] 0<false 1>txn:[["r","x",null]] 1<[["r","x",1]]', "invalid"],
    // Nothing was there.
    ["fifo-queue", "0>dequeue 0<false 0>enqueue:1 0<1 0>dequeue 0<1", "valid"],
    ["fifo-queue", "0>enqueue:1 0<1 0>dequeue 0<false", "invalid"],
    ["stack", "0>push:1 0<1 0>pop 0<1 0>pop 0<false", "valid"],
    ["fifo-queue", "0>enqueue:false 0<false 0>dequeue 0<false", "valid"],
    // A boolean may only repeat what was asked.
    ["register", "0>write:true 0<true 0>write:false 0<false 0>read 0<false", "valid"],
  ])("%s: %s is %s", (model, shorthand, expected) => {
    expect(judge(shorthand, model)).toBe(expected);
  });

  // Words and digits of databases and other languages.
  it.each([
    ["cas-register", '0>write:5 0<5 1>cas:[5,6] 1<"false" 0>read 0<5', "invalid"],
    ["cas-register", '0>write:4 0<4 1>cas:[5,6] 1<"False" 0>read 0<4', "valid"],
    ["cas-register", '0>write:4 0<4 1>cas:[5,6] 1<"f" 0>read 0<4', "valid"],
    ["cas-register", "0>write:4 0<4 1>cas:[5,6] 1<0 0>cas:[4,6] 0<1 0>read 0<6", "valid"],
    ["mutex", "0>acquire 0<1 1>acquire 1<0 0>release 0<1 1>acquire 1<1", "valid"],
    ["mutex", "0>acquire 0<1 1>acquire 1<1", "invalid"],
    ["mutex", '0>acquire 0<"OK" 1>acquire 1< 0>release 0<1 1>acquire 1<"OK"', "valid"],
    ["lock", '0>acquire:"a" 0<"OK" 1>acquire:"b" 1< 0>release:"a" 0<1 0>release:"a" 0<0', "valid"],
    ["mutex", '0>acquire 0<"OK" 1>acquire 1<"OK"', "invalid"],
    ["lock", '0>acquire:"a" 0<1 1>acquire:"b" 1<0 0>release:"a" 0<1 1>acquire:"b" 1<1', "valid"],
    ["lock", '0>acquire:"a" 0<0 0>release:"a" 0<"a" 1>acquire:"b" 1<1', "valid"],
    ["lock", '0>acquire:"a" 0<1 0>release:"a" 0<"a" 1>acquire:"b" 1<1', "invalid"],
    ["set", "0>add:7 0<1 1>add:7 1<0 1>remove:7 1<1 1>remove:7 1<0", "valid"],
    ["set", "0>add:7 0<1 1>add:7 1<1", "invalid"],
    ["set", "0>add:7 0<7 1>add:1 1<1 1>add:1 1<1 0>contains:7 0<true", "valid"],
    ["write-once", "0>write:7 0<1 1>write:8 1<0 1>read 1<7", "valid"],
    // The length of a list, or the number of new fields.
    ["fifo-queue", "0>enqueue:7 0<1 0>enqueue:8 0<2 0>dequeue 0<7", "valid"],
    ["kv", '0>put/x:"a" 0<1 0>put/x:"b" 0<0 0>get/x 0<"b"', "valid"],
  ])("%s: %s is %s", (model, shorthand, expected) => {
    expect(judge(shorthand, model)).toBe(expected);
  });

  it("is distinguished from other answers of a cas", () => {
    expect(() => judge("0>write:4 0<4 1>cas:[5,6] 1<4", "cas-register")).toThrow(
      "expected the result of a cas to be true, false or the two values, found 4",
    );
  });

  it("is counted where the model never refuses", () => {
    const history = read(asJsonLines(events("0>enqueue:1 0<true 1>enqueue:2 1<false 0>dequeue 0<1")), "fifo-queue");
    expect(history.refused).toHaveLength(1);
    expect(remarks(history, "").join(" ")).toContain("1 operation that returned false");
  });
});

describe("recorded times", () => {
  const inTurn = "0>write:1@100 0<1@200 0>write:2@500 0<2@600 1>read@300 1<1@400";

  it.each([
    ["logs one behind the other", "cas-register", inTurn, "valid"],
    ["the same without times", "cas-register", inTurn.replaceAll(/@\d+/g, ""), "invalid"],
    ["a stale read in another file", "register", "1>read@700 1<1@800 0>write:1@100 0<1@200 0>write:2@500 0<2@600", "invalid"],
    ["other models", "fifo-queue", "0>enqueue:1@1 0<1@2 0>enqueue:2@5 0<2@6 1>dequeue@3 1<1@4", "valid"],
    ["a missing time (-1) leaves it to the lines", "register", "0>write:1@-1 0<1@200 1>read@100 1<1@150", "valid"],
    ["equal times overlap", "register", "0>write:1@10 0<1@20 1>read@20 1<@30", "valid"],
    ["a time later they do not", "register", "0>write:1@10 0<1@20 1>read@21 1<@30", "invalid"],
    ["but not within a process", "register", "0>write:1@10 0<1@20 0>read@20 0<@30", "invalid"],
    // Each read overlaps the other process's write, and each process its own order: some order of the events explains it.
    [
      "two processes that go on at the same time",
      "register",
      "0>write:1@10 0<1@20 1>write:2@10 1<2@20 0>read@20 0<2@30 1>read@20 1<2@30",
      "valid",
    ],
    [
      "what no order of them explains",
      "register",
      "0>write:1@10 0<1@20 1>write:2@10 1<2@20 0>read@20 0<3@30 1>read@20 1<2@30",
      "invalid",
    ],
  ])("%s", (_, model, shorthand, expected) => {
    expect(judge(shorthand, model)).toBe(expected);
  });

  it("decide the order when the newest line comes first", () => {
    const newest = events("1>write:1@10 1<1@20 0>read@30 0<1@40").toReversed();
    expect(verdict(asJsonLines(newest), "register")).toBe("valid");
    expect(verdict(asJsonLines(newest).replaceAll('"value":1,"time":40', '"value":null,"time":40'), "register")).toBe("invalid");
  });

  it("override the order of the lines, with a remark; an index overrides both", () => {
    const all = events(inTurn);
    expect(remarks(read(asJsonLines(all), "register"), "")).toEqual([
      "Events are ordered by the recorded times; the lines are in a different order.",
    ]);
    const indexed = all.map((event, index) => ({ ...event, index }));
    expect(verdict(asJsonLines(indexed), "register")).toBe("invalid");
    expect(remarks(read(asJsonLines(indexed), "register"), "")).toEqual([
      "Events are ordered by the index; the recorded times give a different order.",
    ]);
    const shuffled = [...indexed].reverse();
    expect(verdict(asJsonLines(shuffled), "register")).toBe("invalid");
    expect(remarks(read(asJsonLines(shuffled), "register"), "")).toEqual([
      "Events are ordered by the index; the lines are in a different order.",
      "Events are ordered by the index; the recorded times give a different order.",
    ]);
    expect(verdict(asJsonLines(all), "register", undefined, { order: "lines" })).toBe("invalid");
  });

  it("are ignored if some events lack them, with a remark if they contradict the order of the lines", () => {
    const text = asJsonLines(events("0>write:1@100 0<1@200 0>write:2@500 0<2@600 1>read@300 1<1"));
    expect(remarks(read(text, "register"), "")).toEqual([
      "Events are ordered by the lines, because 1 event has no time; the other times give a different order.",
    ]);
    expect(() => read(text, "register", { order: "time" })).toThrow(
      "expected a time for each event, as --order time requires, found none",
    );
    expect(() => read(text, "register", { order: "index" })).toThrow(
      "expected an index for each event, as --order index requires, found none",
    );
  });

  it.each([
    ["time", 1000, 1],
    ["time_ms", 1, 1000],
    ["timestamp", 1000, undefined],
    ["time", 0.5, undefined],
  ])("in a field %s count %d as %s microseconds", (name, time, expected) => {
    const text = asJsonLines(events(`0>write:1@1 0<1@2`)).replaceAll(/"time":\d/g, `"${name}":${time}`);
    expect(read(text, "register").operations[0]!.invokedAtUs).toBe(expected);
  });

  it("are exact when they count nanoseconds since 1970, and may be dates", () => {
    const since = (ns: number): string => `17000000000000${String(ns).padStart(5, "0")}`;
    const text = asJsonLines(events("0>write:1@1 0<1@2 1>read@3 1<@4")).replaceAll(
      /"time":(\d)/g,
      (_, ns: string) => `"time":${since(Number(ns))}`,
    );
    expect(verdict(text, "register")).toBe("invalid");
    const dated = text.replaceAll(/"time":\d+(\d)/g, '"time":"2026-12-19T00:00:0$1.000Z"');
    expect(verdict(dated, "register")).toBe("invalid");
    expect(read(dated, "register").operations[1]).toMatchObject({ invokedAtUs: 2_000_000, returnedAtUs: 3_000_000 });
  });
});

describe("a history that shows nothing", () => {
  it.each([
    ["no answer", "0>write:1 1>read", "unknown"],
    ["only unknown outcomes", "0>write:1 0? 1>read 1?", "unknown"],
    ["only a write that got a response", "0>write:1 0<1 1>read 1?", "unknown"],
    ["one read that got a response", "0>write:1 0? 1>read 1<1", "valid"],
  ])("%s: %s is %s", (_, shorthand, expected) => {
    expect(judge(shorthand, "register")).toBe(expected);
  });

  it("is one whose reads all returned nil, unless nil is declared to mean absent", () => {
    const text = asEdn(events("0>write:1 0? 1>read 1<"));
    expect(verdict(text, "register")).toBe("unknown");
    expect(verdict(text, "register", undefined, { nilReads: "absent" })).toBe("valid");
    const stale = asEdn(events("0>write:1 0<1 1>read 1<"));
    expect(verdict(stale, "register")).toBe("unknown");
    expect(remarks(read(stale, "register"), "--nil absent")).toEqual([
      "Not judged: 1 read that returned nil (if nil means that there was no value, add --nil absent).",
    ]);
    expect(verdict(stale, "register", undefined, { nilReads: "absent" })).toBe("invalid");
  });

  it("counts the input that was ignored", () => {
    const text = asJsonLines([
      { process: "nemesis", type: "info", f: "kill", value: null },
      ...events("0>write:1 0<1 0>read 0<1").map((event) => ({ ...event, tag: "x", error: "none" })),
    ]);
    expect(remarks(read(text, "register"), "")).toEqual([
      'Not judged: 1 event of the nemesis; the field "tag" (4 events), which has no meaning here.',
    ]);
  });
});

describe("objects as values", () => {
  it.each([
    ["fifo-queue", '0>enqueue:{"id":1,"to":"a"} 0< 0>enqueue:{"id":2} 0< 1>dequeue 1<{"to":"a","id":1}', "valid"],
    ["fifo-queue", '0>enqueue:{"id":1} 0< 0>enqueue:{"id":2} 0< 1>dequeue 1<{"id":2}', "invalid"],
    ["register", '0>write:{"n":1} 0< 1>read 1<{"n":1}', "valid"],
    ["register", '0>write:{"n":1} 0< 1>read 1<{"n":2}', "invalid"],
    ["set", '0>add:{"n":1} 0< 1>read 1<[{"n":1}]', "valid"],
  ])("%s: %s is %s", (model, shorthand, expected) => {
    expect(judge(shorthand, model)).toBe(expected);
    expect(verdict(asEdn(events(shorthand)), model)).toBe(expected);
  });
});

describe("Jepsen's rules", () => {
  it.each([
    ["fifo-queue", "0>enqueue 0<3 0>dequeue 0<3", "valid"],
    ["register", "0>write 0<3 1>read 1<3", "valid"],
    ["set", "0>add 0<3 1>contains:3 1<true", "valid"],
    ["counter", "0>add 0<3 1>read 1<3", "valid"],
    ["cas-register", "0>write:1 0<1 0>cas 0<[1,2] 1>read 1<2", "valid"],
    ["log", '0>append:"a" 0<0 1>read 1<[0,["a"]]', "valid"],
  ])("an invocation without a value takes it from its completion: %s, %s", (model, shorthand, expected) => {
    expect(judge(shorthand, model)).toBe(expected);
    expect(verdict(asEdn(events(shorthand)), model)).toBe(expected);
  });

  it("a process that continues after an unknown outcome is a new client, and its operation stays open", () => {
    const shorthand = "0>write:1 0? 0>read 0< 0>read 0<1";
    expect(judge(shorthand, "register")).toBe("valid");
    expect(judge("0>write:1 0? 0>read 0<1 0>read 0<", "register")).toBe("invalid");
    expect(read(asJsonLines(events(shorthand)), "register").abandoned).toBe(1);
  });

  it("transactions name their steps r and w, or read and write", () => {
    for (const [r, w] of [
      ["r", "w"],
      ["read", "write"],
    ]) {
      const shorthand = `0>txn:[["${w}","x",1],["${w}","y",2]] 0<[["${w}","x",1],["${w}","y",2]] 1>txn:[["${r}","x",null]] 1<[["${r}","x",`;
      for (const [found, expected] of [
        ["1]]", "valid"],
        ["2]]", "invalid"],
      ] as const) {
        const all = events(shorthand + found);
        expect(verdict(asJsonLines(all), "multi-register")).toBe(expected);
        expect(verdict(asEdn(all).replaceAll(/"(r|w|read|write)"/g, ":$1"), "multi-register")).toBe(expected);
      }
    }
  });

  it("a read of nil in a transaction means unknown in EDN and absent in JSON", () => {
    const all = events(
      '0>txn:[["w","x",1]] 0<[["w","x",1]] 1>txn:[["r","x",null],["r","y",null]] 1<[["r","x",null],["r","y",null]]',
    );
    expect(verdict(asJsonLines(all), "multi-register")).toBe("invalid");
    expect(verdict(asEdn(all), "multi-register")).toBe("unknown");
    expect(read(asEdn(all), "multi-register").nilReads).toBe(2);
    expect(verdict(asEdn(all), "multi-register", undefined, { nilReads: "absent" })).toBe("invalid");
  });

  it("a user's model gets the same data from EDN as from JSON Lines", () => {
    const all = events('0>move:{"from":{"name":"a"},"tags":[{"n":1}]} 0<{"left":{"a":3}} 1>read 1<');
    const both = [asJsonLines(all), asEdn(all)].map((text) => read(text, "").operations);
    expect(both[1]).toEqual(
      both[0]!.map((operation, i) => ({ ...operation, line: both[1]![i]!.line, returnedLine: both[1]![i]!.returnedLine })),
    );
    expect(both[0]![0]).toMatchObject({
      input: { f: "move", value: { from: { name: "a" }, tags: [{ n: 1 }] } },
      output: { left: { a: 3 } },
    });
    expect(Object.getPrototypeOf((both[1]![0]!.input as { value: object }).value)).toBe(Object.prototype);
  });
});

describe("the likely cause", () => {
  function cause(shorthand: string, model: string): string | undefined {
    const history = read(asJsonLines(events(shorthand)), model);
    return findLikelyCause(
      judgeRecorded(history, models[model]!),
      history,
      models[model]!,
      model,
      (value) => `--initial ${value}`,
    );
  }

  it.each([
    [
      "register",
      "0>write:7 0! 1>read 1<7",
      /^process 0, "write 7" \(lines 1-2\) would explain that result, but it is recorded as failed: .* record "info" instead\.$/,
    ],
    ["fifo-queue", "0>enqueue:7 0! 1>dequeue 1<7", /is recorded as failed/],
    ["set", "0>add:7 0! 1>read 1<[7]", /is recorded as failed/],
    ["cas-register", "0>write:1 0<1 0>cas:[1,2] 0! 1>read 1<2", /is recorded as failed/],
    [
      "register",
      '0>write:83 0<83 1>read 1<"83"',
      /returned "83", but the value written was 83: one is a string, the other a number\. Record both in one type\.$/,
    ],
    ["fifo-queue", '0>enqueue:83 0<83 1>dequeue 1<"83"', /Record both in one type/],
    [
      "register",
      "0>read 0<0 0>write:1 0<1 0>read 0<1",
      /^Nothing wrote 0 before that\. If the object held it from the start, add --initial 0\.$/,
    ],
    ["counter", "0>read 0<100 0>add:1 0<1 0>read 0<101", /--initial 100/],
    ["stack", "0>pop 0<5", /--initial \[5\]/],
    ["mutex", "0>release 0<", /^If it was held from the start, add --initial "locked"\.$/],
    ["lock", '0>release:"a" 0<', /--initial "a"/],
    ["set", "0>add:7 0! 0>add:8 0! 1>read 1<[7,8]", /"add 7" .* together with other operations that did not happen, but/],
    ["cas-register", "0>write:1 0! 0>cas:[1,2] 0! 1>read 1<2", /"cas .* together with other operations/],
    // No single value shows what is missing.
    ["mutex", "0>acquire 0! 0>release 0<", /^process 0, "acquire" .* is recorded as failed/],
    ["counter", "0>add:3 0! 0>add:4 0<4 0>read 0<7", /^process 0, "add 3" .* is recorded as failed/],
    ["register", "0>write:1 0<false 0>read 0<1", /^process 0, "write 1" .* but it returned false: it did not happen\.$/],
    ["register", "0>write:1 0<1 1>read 1<7 0>write:7 0<7", /^process 1, "read.* ended before process 0, "write 7.* began\. /],
    [
      "register",
      "0>write:1 0<1 1>read 1<7 0>write:7 0!",
      /ended before process 0, "write 7.* began\. The value may be left over/,
    ],
    ["register", '0>write:"01" 0< 0>read 0<1', /one is a number, the other a string/],
    ["register", '0>write:"abc" 0< 0>read 0<"abc "', /they differ in white space only/],
    ["register", '0>write:"Abc" 0< 0>read 0<"abc"', /they differ only in letter case/],
    ["register", '0>write:"\u00e9" 0< 0>read 0<"e\u0301"', /the same letters in two Unicode forms/],
    ["lock", '0>acquire:"a" 0<1 0>release:"a" 0<"a" 1>acquire:"b" 1<1', /If 0 and 1 mean no and yes here, record false and true/],
  ])("%s: %s", (model, shorthand, sentence) => {
    expect(cause(shorthand, model)).toMatch(sentence);
  });

  it("is not guessed for a mistake of the system", () => {
    expect(cause("0>write:1 0<1 0>write:2 0<2 1>read 1<1", "register")).toBe(undefined);
    expect(cause("0>write:1 0<1 1>read 1<9", "register")).toBe(undefined);
    // A stale read of a sum, which equals a later addition only by chance.
    expect(cause("0>add:1 0<1 0>add:1 0<1 0>add:1 0<1 1>read 1<2 0>add:2 0<2", "counter")).toBe(undefined);
    // The same with an earlier addition that failed.
    expect(cause("0>add:1 0<1 0>add:2 0<2 0>add:3 0! 0>add:4 0<4 1>read 1<3", "counter")).toBe(undefined);
    // An acknowledged value is missing, with or without the one that failed.
    expect(cause("0>add:1 0<1 0>add:7 0! 1>read 1<[7]", "set")).toBe(undefined);
    // The read is stale. The operation that failed has its value only by chance.
    expect(cause("0>write:1 0<1 1>cas:[2,4] 1! 0>write:4 0<4 0>write:2 0<2 2>read 2<4", "cas-register")).toBe(undefined);
    expect(cause("0>write:1 0<1 1>read 1<1", "register")).toBe(undefined);
    expect(cause('0>propose:"a" 1>propose:"b" 0<"a" 1<"b"', "consensus")).toBe(undefined);
  });
});
