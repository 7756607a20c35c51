import { expect, test } from "vitest";
import { kindOfFile, StepNames } from "./steps.ts";

test.each([
  ["/data/000012.log (2)", "*.log"],
  ["MANIFEST-000004", "MANIFEST-*"],
  ["0000000000000002-00000000000000af.wal", "*.wal"],
  ["snapshot.Xk3bQz", "snapshot.*"],
  ["/data/db/", "db/"],
])("the kind of %s is %s", (path, kind) => {
  expect(kindOfFile(path)).toBe(kind);
});

test("a step names the one before it, and only the first send after a call is a step", () => {
  const names: string[] = [];
  const steps = new StepNames((name) => names.push(name));
  steps.onSend();
  steps.onCall("write", "1.log");
  steps.onSend();
  steps.onSend();
  expect(names).toEqual(["write *.log", "send after write *.log"]);
});
