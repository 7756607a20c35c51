/** The scenario as vitest tests, and a test of a history that the test itself records. */

import { HistoryRecorder, scenarios } from "seedquake/vitest";
import { expect, it } from "vitest";

await scenarios(new URL("mirror.yaml", import.meta.url));

it("judges what your own clients saw", async () => {
  let stored = 0;
  const history = new HistoryRecorder();
  await history.record("anna", { f: "write", value: 1 }, async () => {
    stored = 1;
  });
  await history.record("ben", { f: "read" }, async () => stored);
  expect(history).toBeLinearizable("register");
});
