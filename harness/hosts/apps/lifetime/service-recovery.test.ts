/** Recovery demands less of the servers of an HTTP service than of those of a store. */

import { expect, it } from "vitest";
import { starts } from "../../machine/restart-invariant.ts";
import { describeServers } from "./description.ts";
import { Recovery } from "./recovery.ts";
import { FakeCluster, FakeServer, second } from "./testing/fakes.ts";

const watch = { forUs: 10 * second, maxEvents: Number.POSITIVE_INFINITY };
const services = [{ name: "web", nodes: ["web"] }];

type Change = (server: FakeServer, cluster: FakeCluster) => void;

function createServer(): FakeServer {
  return Object.assign(new FakeServer("web", [80, 9100]).withChild("worker"), { clientPort: undefined });
}

function isBlamed(change: Change, isService: boolean): boolean {
  const [server, cluster] = [createServer(), new FakeCluster()];
  change(server, cluster);
  const healthy = describeServers({ servers: [] }, new FakeCluster(), [createServer()], watch);
  const scenario = { settleUs: 20 * second, ...(isService && { services }) };
  new Recovery({ healthy, invariants: [starts], scenario }, cluster, () => [server]).awaitServers(watch);
  return cluster.stop !== undefined;
}

it.each<[string, Change, boolean]>([
  ["a worker", (server) => server.processes.pop(), false],
  ["a second port", (server) => server.listen(80), false],
  ["every port", (server) => server.listen(), true],
])("judges a server that lacks %s", (_name, change, asService) => {
  expect([isBlamed(change, false), isBlamed(change, true)]).toEqual([true, asService]);
});

it.each([
  [160 * second, false],
  [undefined, true],
])("waits beyond its limit only for a back-off of Docker: %s", (restartsAtUs, expected) => {
  const change: Change = (server, cluster) => {
    server.listen();
    cluster.at(100, () => Object.assign(server, { restartsAtUs }));
    cluster.at(161, () => server.listen(80));
  };
  expect(isBlamed(change, true)).toBe(expected);
});
