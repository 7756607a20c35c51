import { expect, it } from "vitest";
import type { ContainerTraits } from "../../worlds/world.ts";
import { campaignOf, rowWith, runWith, scenarioWith, searchWith } from "../testing/store.ts";
import { droppedRequestWarnings } from "./dropped-requests.ts";

const rollout = rowWith({ name: "web:restart", service: "web", requests: { sent: 210, failed: 4 } });

it("names only what the pods lack", () => {
  const text = "warning: the rolling restart of web dropped 4 of 210 requests";
  const pod: ContainerTraits = {
    names: [],
    longestStopUs: 0,
    hasVolume: false,
    isReplacedAtStop: true,
    lacksForRollout: ["preStop delay"],
  };
  expect(droppedRequestWarnings([rollout], undefined)).toEqual([text]);
  expect(droppedRequestWarnings([rollout], new Map([["n1", pod]]))).toEqual([
    `${text}, perhaps because its pods have no preStop delay`,
  ]);
});

it("quotes the commonest error, also if the scenario fails", () => {
  const requests = { sent: 210, failed: 4, errors: [{ reason: "read ECONNRESET", count: 3 }] };
  const search = searchWith({ disruptions: [{ ...rollout, requests }] });
  const { notes } = campaignOf(scenarioWith(""), [{ ...runWith({ search }), verdict: "invalid" }]);
  expect(notes).toContain("warning: the rolling restart of web dropped 4 of 210 requests (3 x read ECONNRESET)");
});

it("says nothing of a kill, a lasting outage, a single replica or a clean rollout", () => {
  const rows = [
    rowWith({ ...rollout, resumption: { kind: "never", waitedUs: 1 } }),
    rowWith({ ...rollout, name: "web:kill" }),
    rowWith({ ...rollout, requests: { sent: 210, failed: 4, failedAfterFault: 2 } }),
    rowWith({ ...rollout, requests: { sent: 210, failed: 0 } }),
  ];
  expect(droppedRequestWarnings(rows, undefined)).toEqual([]);
});

it("recommends no-failures-in only where it is not set", () => {
  const rows = [
    rowWith({ ...rollout, requests: { sent: 210, failed: 0, resent: 1 } }),
    rowWith({ name: "db:idle-kill", service: "db", requests: { sent: 60, failed: 2 } }),
  ];
  const recommended = (listed: string) =>
    droppedRequestWarnings(rows, undefined, [{ figure: "no-failures-in", quantile: "max", most: 0, rows: [listed] }]).map(
      (text) => /no-failures-in: \[(.*?)\]/.exec(text)?.[1],
    );
  expect(recommended("web")).toEqual([undefined, "db:idle-kill"]);
  expect(recommended("db:idle-kill")).toEqual(["web:restart", undefined]);
});
