/** The matcher that checks a recorded history in vitest. */

import { describe, expect, it } from "vitest";
import { HistoryRecorder } from "./vitest.ts";

function stale(): HistoryRecorder {
  const history = new HistoryRecorder();
  history.invoke("anna", { f: "write", value: 1 }).ok();
  history.invoke("anna", { f: "write", value: 2 }).ok();
  history.invoke("ben", { f: "read" }).ok(1);
  return history;
}

describe("toBeLinearizable", () => {
  it("takes a recorder, or its events", () => {
    const history = new HistoryRecorder();
    history.invoke("anna", { f: "write", value: 1 }).ok();
    history.invoke("ben", { f: "read" }).ok(1);
    expect(history).toBeLinearizable("register");
    expect(history.events).toBeLinearizable("register");
    expect(stale()).not.toBeLinearizable("register");
  });

  it("says which answers cannot be correct", () => {
    expect(() => expect(stale()).toBeLinearizable("register")).toThrow(
      /linearizable \(register\), found it invalid\n\n.*read.*1/,
    );
  });

  it("takes a user's model and an initial value", () => {
    const counting = {
      name: "counting",
      init: 0,
      step: (state: unknown, _input: unknown, output: unknown) =>
        output === undefined || output === (state as number) + 1 ? (state as number) + 1 : undefined,
    };
    const history = new HistoryRecorder();
    history.invoke("anna", { f: "next" }).ok(1);
    history.invoke("anna", { f: "next" }).ok(2);
    expect(history).toBeLinearizable(counting);
    const read = new HistoryRecorder();
    read.invoke("anna", { f: "read" }).ok(7);
    expect(read).not.toBeLinearizable("register");
    expect(read).toBeLinearizable("register", { initial: 7 });
  });

  it("fails either way when it could not be decided", () => {
    const history = new HistoryRecorder();
    const open = Array.from({ length: 12 }, (_, i) => history.invoke(`c${i}`, { f: "cas", value: [i % 3, (i + 1) % 3] }));
    for (const operation of open) operation.ok();
    history.invoke("anna", { f: "read" }).ok(2);
    const little = { initial: 0, steps: 3 };
    expect(() => expect(history).toBeLinearizable("cas-register", little)).toThrow("found it unknown");
    expect(() => expect(history).not.toBeLinearizable("cas-register", little)).toThrow("found it unknown");
  });

  it("fails with the first error if every read threw", async () => {
    const history = new HistoryRecorder();
    history.invoke("anna", { f: "write", value: 1 }).ok();
    await history.record("ben", { f: "read" }, () => Promise.reject(new TypeError("misspelled")));
    expect(() => expect(history).toBeLinearizable("register")).toThrow(/found it unknown.*TypeError:\s+misspelled/s);
  });

  it("says what is wrong with what it is given", () => {
    const history = stale();
    expect(() => expect(history).toBeLinearizable("registr")).toThrow('there is no such model; did you mean "register"?');
    expect(() => expect([]).toBeLinearizable("register")).toThrow("toBeLinearizable: expected a history");
    const events = [{ process: 0, type: "ok", f: "read", value: 1 }] as const;
    expect(() => expect(events).toBeLinearizable("register")).toThrow("toBeLinearizable: ");
  });
});
