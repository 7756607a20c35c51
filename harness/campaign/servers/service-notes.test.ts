import { expect, it } from "vitest";
import type { Disruption } from "../../check/servers/disruptions.ts";
import type { SearchFigures } from "../../run/servers/metrics/search.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { serviceGaps, unreachedWarnings } from "./service-notes.ts";

const unreached = { requests: 32, forUs: 13_100_000, hasOtherTraffic: false };
const marked = (service: string) => ({ service, unreached }) as Disruption;
const failing = (service: string) => ({ service, requests: { sent: 9, failed: 1 } }) as Disruption;

it("warns once of services with equal evidence, and mentions failed requests", () => {
  expect(unreachedWarnings([marked("a"), marked("b"), marked("db"), failing("db"), failing("web")])).toEqual([
    expect.stringContaining("warning: 32 requests in 13 s without faults caused no traffic to a or b, so their rows"),
    expect.stringContaining("no traffic to db. Requests failed in some of its rows"),
  ]);
});

it("warns of a pass without a table, unless the scenario lists its own faults", () => {
  const gapsOf = (isOptional: boolean, disruptions: Disruption[]) =>
    serviceGaps({ services: [], faults: [{ isOptional }] } as unknown as Scenario, { disruptions } as unknown as SearchFigures);
  expect(gapsOf(true, [])[1]).toContain("warning: no run has tested the disruptions");
  expect(gapsOf(false, [])[1]).toContain("not tested: the disruptions");
  expect(gapsOf(true, [failing("db")])).toEqual([expect.stringContaining("not tested: lost writes and background work")]);
});
