import { expect, it } from "vitest";
import type { Disruption } from "../../check/servers/disruptions.ts";
import { resumedLate } from "./late-resumption.ts";

const row: Disruption = {
  name: "db:kill",
  label: "db: is killed and restarts",
  servers: ["db"],
  resumption: { kind: "never", waitedUs: 40 },
  afterFaultUs: 30,
  requests: { sent: 4, failed: 2, failedAfterFault: 1 },
};

/** One request is sent every 10 µs, and the row covers the first four. */
const historyOf = (outcomes: string) =>
  [...outcomes].map(
    (one, i) => ({ outcome: one === "+" ? "ok" : "info", invokedAtUs: 10 * i, returnedAtUs: 10 * i + 1 }) as const,
  );

it("times a replica that has recovered during the final requests", () => {
  expect(resumedLate(row, 40, historyOf("-+-+-+-+++"), 3)).toMatchObject({
    resumption: { kind: "resumed", afterUs: 71 },
    afterFaultUs: 61,
    requests: { sent: 8, failed: 4, failedAfterFault: 3 },
  });
});

it("keeps never if only some of the final requests succeed", () => {
  expect(resumedLate(row, 40, historyOf("-----++-++"), 3)).toBeUndefined();
});
