import { expect, it } from "vitest";
import { casRegister, DidNotHappen, HistoryError, HistoryRecorder, keyValue, type Model, models, register } from "./index.ts";
import { checkLinearizable } from "./judge-events.ts";

async function recorded(read: (last: number) => Promise<unknown>): Promise<HistoryRecorder> {
  const history = new HistoryRecorder();
  for (const value of [1, 2, 3]) {
    await history.record("writer", { f: "write", value }, async () => {});
    await history.record("reader", { f: "read" }, () => read(value));
  }
  return history;
}

const own: Model<unknown, { f: string; value: unknown }> = {
  name: "register",
  init: null,
  step: (state, { f, value }, output) => (f === "write" ? value : output === undefined || output === state ? state : undefined),
};

it.each([register, casRegister, keyValue, models["register"]!, own] as Model[])(
  "judges a recorder and its events by $name (%#)",
  async (model) => {
    const oneTimeout = await recorded(async (last) => (last === 2 ? Promise.reject(new Error("timeout")) : last));
    expect(checkLinearizable(oneTimeout, model).verdict).toBe("valid");
    expect(checkLinearizable((await recorded(async () => 1)).events, model).verdict).toBe("invalid");
    for (const error of [new TypeError("gett is not a function"), new DidNotHappen("refused")]) {
      const { verdict, reason } = checkLinearizable(await recorded(() => Promise.reject(error)), model);
      expect(verdict).toBe("unknown");
      expect(reason).toContain(`no "read" succeeded, and no other result could have been wrong. The first one threw ${error}`);
    }
  },
);

it("still takes operations", () => {
  const read = { process: 0, input: { f: "read" }, output: 1, outcome: "ok", invoked: 0, returned: 1 } as const;
  expect(checkLinearizable([read], register).culprit).toBe(read);
});

it("throws a HistoryError for malformed events", () => {
  expect(() => checkLinearizable([{ process: 0, type: "ok", f: "read", value: 1 }], register)).toThrow(HistoryError);
});

it("is undecided if every read hangs", () => {
  const history = new HistoryRecorder();
  history.invoke("writer", { f: "write", value: 1 }).ok();
  history.invoke("reader", { f: "read" });
  expect(checkLinearizable(history, register).verdict).toBe("unknown");
});

it("counts only the responses that a user's model looks at", () => {
  const history = new HistoryRecorder();
  history.invoke("a", { f: "write", value: 1 }).ok("OK");
  history.invoke("a", { f: "read" }).info();
  expect(checkLinearizable(history, own).verdict).toBe("unknown");
  history.invoke("a", { f: "peek" }).ok(1);
  expect(checkLinearizable(history, own).verdict).toBe("valid");
});
