import { expect, it } from "vitest";
import type { HealthyStatuses } from "../../sim/model/roles.ts";
import { findIndispensable } from "./losses.ts";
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
    findsOtherServers: true,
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

it("may lose a primary that has got every request, if the clients can turn to its replica", () => {
  const servers = ["db1", "db2"];
  const evidence = {
    groups: [servers],
    entries: ["db1"],
    asked: servers,
    statuses,
    stores: servers,
    outages: new Map(),
    losses: [],
  };
  const spared = { db1: "clients connect only through it" };
  expect(findIndispensable(servers, { ...evidence, findsOtherServers: true })).toEqual({});
  expect(findIndispensable(servers, { ...evidence, findsOtherServers: false })).toEqual(spared);
  expect(findIndispensable(servers, { ...evidence, findsOtherServers: true, asked: ["db1"] })).toEqual(spared);
  expect(findIndispensable(servers, { ...evidence, findsOtherServers: true, stores: [...servers, "db3"] })).toEqual(spared);
});
