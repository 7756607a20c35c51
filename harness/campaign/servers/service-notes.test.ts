import { expect, it } from "vitest";
import type { Disruption } from "../../check/servers/disruptions.ts";
import type { SearchFigures } from "../../run/servers/metrics/search.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { serviceGaps, unreachedNotes } from "./service-notes.ts";

const unreached = { requests: 32, forUs: 13_100_000, hasOtherTraffic: false };
const marked = (service: string) => ({ service, unreached }) as Disruption;
const failing = (service: string) => ({ service, requests: { sent: 9, failed: 1 } }) as Disruption;

it("has one note for services with equal evidence, and mentions failed requests", () => {
  expect(unreachedNotes([marked("a"), marked("b"), marked("db"), failing("db"), failing("web")])).toEqual([
    expect.stringContaining(
      "depend on a or b, because 32 requests in 13 s without faults caused no traffic to a or b, so their rows",
    ),
    expect.stringContaining("no traffic to db. Requests failed in some of its rows"),
  ]);
});

it("notes a missing table only if the scenario has not asked for it", () => {
  const gapsOf = (isOptional: boolean, disruptions: Disruption[]) =>
    serviceGaps({ services: [], faults: [{ isOptional }] } as unknown as Scenario, { disruptions } as unknown as SearchFigures);
  expect(gapsOf(true, [])).toHaveLength(1);
  expect(gapsOf(false, [])[1]).toContain("not tested: the disruptions");
  expect(gapsOf(true, [failing("db")])).toEqual([expect.stringContaining("not tested: lost writes and background work")]);
});
