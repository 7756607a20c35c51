import { expect, it } from "vitest";
import type { HealthyStatuses } from "../../../sim/servers/roles.ts";
import { findIndispensable, findUnnamed } from "./losses.ts";
import { storesOf } from "./primaries.ts";

const statuses: HealthyStatuses = {
  proxy: { role: "proxy", port: 1 },
  db1: { role: "primary", port: 1 },
  db2: { role: "replica", follows: "db1", port: 1 },
  shard: { role: "primary", port: 1 },
  cache: { role: "primary", port: 1 },
  "cache-copy": { role: "replica", follows: "cache", port: 1 },
};

it("leaves a store of the same kind out of the test's data if no write has reached it", () => {
  expect(storesOf(statuses, ["db1", "shard"])).toEqual(["db1", "db2", "shard"]);
});

it("names the servers that cannot be lost, but never a primary with a replica", () => {
  const evidence = {
    groups: [["proxy"], ["db1", "db2", "shard"], ["lock"]],
    entries: ["proxy"],
    asked: ["proxy"],
    routing: "named" as const,
    statuses,
    stores: ["db1", "db2", "shard"],
    outages: new Map([
      ["db1", undefined],
      ["lock", undefined],
    ]),
    losses: [],
  };
  expect(findIndispensable(evidence.groups.flat(), evidence)).toEqual({
    proxy: "clients connect only through it",
    shard: "it has no replica",
    lock: "writes failed while it was cut off",
  });
});

it.each([
  ["all servers", "named", ["db1", "db2", "db3"], false, []],
  ["a Service", "named", ["service"], false, []],
  ["Sentinels", "discovered", ["s1", "s2"], false, []],
  ["Sentinels beside some servers", "discovered", ["db1", "db2"], false, []],
  ["the Sentinel beside the primary", "discovered", ["db1"], true, ["db2", "db3"]],
  ["the primary", "named", ["db1"], true, ["db2", "db3"]],
  ["some servers", "named", ["db1", "db2"], true, ["db3"]],
  ["all servers, and the app's own client", undefined, ["db1", "db2", "db3"], true, []],
] as const)("decides whether a primary with every request may go, given %s", (_, routing, asked, isSpared, unnamed) => {
  const stores = ["db1", "db2", "db3"];
  const evidence = { groups: [stores], entries: ["db1"], routing, asked, statuses, stores, outages: new Map(), losses: [] };
  expect(findIndispensable(["db1", "db2"], evidence)).toEqual(isSpared ? { db1: "clients connect only through it" } : {});
  expect(findUnnamed(evidence)).toEqual(unnamed);
});
