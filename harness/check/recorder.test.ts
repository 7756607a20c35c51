/** Recording a user's test: invocations and returns, in order. */

import { describe, expect, it } from "vitest";
import { HistoryReader } from "./formats/index.ts";
import { checkLinearizable } from "./linearizable.ts";
import { models } from "./models/registry.ts";
import { DidNotHappen, HistoryRecorder } from "./recorder.ts";

function verdict(history: HistoryRecorder, model: string): string {
  const reader = new HistoryReader({ format: "jsonl", model });
  reader.feed(history.jsonl);
  return checkLinearizable(reader.end().operations, models[model]!).verdict;
}

describe("a recorder of histories", () => {
  it("records the operations of a test against a real system", async () => {
    let stored: unknown = null;
    const history = new HistoryRecorder();
    const write = (client: string, value: number): Promise<void> =>
      history.record(client, { f: "write", value }, async () => {
        await Promise.resolve();
        stored = value;
      });
    const read = (client: string): Promise<void> => history.record(client, { f: "read" }, () => Promise.resolve(stored));
    await Promise.all([write("anna", 1), read("ben"), write("carl", 2)]);
    await read("ben");
    expect(history.events).toHaveLength(8);
    expect(verdict(history, "register")).toBe("valid");
  });

  it("records a stale read so that the checker rejects it", () => {
    const history = new HistoryRecorder();
    history.invoke("anna", { f: "write", value: 1 }).ok();
    history.invoke("anna", { f: "write", value: 2 }).ok();
    history.invoke("ben", { f: "read" }).ok(1);
    expect(verdict(history, "register")).toBe("invalid");
  });

  it("treats an error as an unknown outcome, unless it says that nothing happened", async () => {
    const history = new HistoryRecorder();
    await history.record("anna", { f: "write", value: 1 }, () => Promise.reject(new Error("socket hang up")));
    await history.record("anna", { f: "write", value: 2 }, () => Promise.reject(new DidNotHappen("refused")));
    history.invoke("ben", { f: "read" }).ok(1);
    expect(history.events.map(({ process, type }) => `${process} ${type}`)).toEqual([
      ...["0 invoke", "0 info", "1 invoke", "1 fail"],
      ...["2 invoke", "2 ok"],
    ]);
    expect(verdict(history, "register")).toBe("valid");
    history.invoke("ben", { f: "read" }).ok(2);
    expect(verdict(history, "register")).toBe("invalid");
  });

  it("lets a client do one thing at a time, and an operation end once", () => {
    const history = new HistoryRecorder();
    const read = history.invoke("anna", { f: "read" });
    expect(() => history.invoke("anna", { f: "read" })).toThrow('anna invokes "read" while its "read" is open');
    read.ok(null);
    expect(() => read.fail()).toThrow('the "read" of anna has already returned');
  });

  it("keeps a copy of what it is given, as plain data", () => {
    const history = new HistoryRecorder();
    const items = [1];
    history.invoke("anna", { f: "read" }).ok(items);
    items.push(2);
    history.invoke("anna", { f: "read" }).ok(new Set([1, 2]));
    history
      .invoke("anna", { f: "read" })
      .ok({ total: 9007199254740993n, at: new Map([["x", Number.NaN]]), raw: Buffer.from("é") });
    expect(history.events.filter(({ type }) => type === "ok").map(({ value }) => value)).toEqual([
      [1],
      [1, 2],
      { total: "9007199254740993", at: { x: "NaN" }, raw: "é" },
    ]);
    expect(() => history.invoke("ben", { f: "write", value: () => 1 })).toThrow(
      "a history can hold only plain data, not a function",
    );
  });

  it("has the clients' names in its sentences", () => {
    const history = new HistoryRecorder();
    history.invoke("anna", { f: "read" }).ok(7);
    const reader = new HistoryReader({ format: "jsonl", model: "register" });
    reader.feed(history.jsonl);
    expect(checkLinearizable(reader.end().operations, models["register"]!).reason).toContain("process anna");
  });
});
