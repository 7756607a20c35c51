import { expect, it } from "vitest";
import type { RecordedOperation } from "../../check/checkers/recording.ts";
import type { Disruption } from "../../check/servers/disruptions.ts";
import { cutMark, resentMark } from "../../check/servers/requests.ts";
import type { Limit } from "../../worlds/scenario.ts";
import { exceedsLimit } from "../metrics/figures.ts";
import { withRequestErrors } from "./request-errors.ts";

const rollout: Disruption = {
  name: "web:restart",
  label: "web: rolling restart",
  resumption: { kind: "uninterrupted" },
  requests: { sent: 3, failed: 0 },
};
const history = ["", resentMark, cutMark].map(
  (mark, invokedAtUs) => ({ invokedAtUs, outcome: "ok", output: `HTTP 200${mark}` }) as RecordedOperation,
);
const failedRequests = { figure: "failed-requests", quantile: "max", most: 0 } as Limit;
const noFailures = { figure: "no-failures-in", quantile: "max", most: 0, rows: ["web"] } as Limit;
const counted = (...limits: Limit[]): Disruption => withRequestErrors(rollout, { fromUs: 0, toUs: 9 }, history, limits);

it("counts requests that were sent again as successes", () => {
  expect(counted(failedRequests).requests).toEqual({ sent: 3, failed: 0, resent: 2 });
});

it("counts a request that was left waiting for no-failures-in, but not for failed-requests beside it", () => {
  const row = counted(failedRequests, noFailures);
  expect(row.requests).toMatchObject({ failed: 1, cut: 1, resent: 1 });
  expect([exceedsLimit([noFailures], [row]), exceedsLimit([failedRequests], [row])]).toEqual([true, false]);
});
