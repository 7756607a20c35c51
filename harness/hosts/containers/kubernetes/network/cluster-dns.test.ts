/** The cluster's name server, as Node's resolver reads its responses. */

import { createSocket } from "node:dgram";
import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import { expect, it, onTestFinished } from "vitest";
import type { Kernel } from "../../../syscalls/kernel.ts";
import { responseTo } from "../../../syscalls/sockets/dns.ts";
import { FakeCluster, service, statefulSet } from "../testing/fake-cluster.ts";

const domain = "default.svc.cluster.local";

async function start(headless: object = {}) {
  const alias = { type: "ExternalName", externalName: `db.${domain}` };
  const services = [service("db", { clusterIP: "10.96.0.50" }), service("peers", { clusterIP: "None", ...headless })];
  const cluster = new FakeCluster([statefulSet("db"), ...services, service("alias", alias)]).startAll();
  const kernel = { container: { names: cluster.plane.addressing.dns } } as unknown as Kernel;
  const socket = createSocket("udp4", (query, { port }) => socket.send(responseTo(query, kernel)!, port, "127.0.0.1"));
  onTestFinished(() => void socket.close());
  await once(socket.bind(0, "127.0.0.1"), "listening");
  /** A new one has no cache of its own. */
  function resolver(): Resolver {
    const one = new Resolver();
    one.setServers([`127.0.0.1:${socket.address().port}`]);
    return one;
  }
  const addressesOf = (name: string): Promise<unknown> =>
    resolver()
      .resolve4(name)
      .then(
        (addresses) => addresses.sort().join(" "),
        ({ code }) => code,
      );
  return { cluster, resolver, addressesOf };
}

it.each([
  [`db.${domain}`, "10.96.0.50"],
  [`DB.${domain}`, "10.96.0.50"],
  [`alias.${domain}`, "10.96.0.50"],
  [`peers.${domain}`, "10.244.1.2 10.244.2.2"],
  [`db-1.peers.${domain}`, "10.244.1.2"],
  [`10-244-1-2.db.${domain}`, "10.244.1.2"],
  ["10-244-9-9.default.pod.cluster.local", "10.244.9.9"],
  [`kubernetes.${domain}`, "10.96.0.1"],
  [`db-0.peers.${domain}`, "ENOTFOUND"],
  [`db-1.db.${domain}`, "ENOTFOUND"],
  [`db-1.${domain}`, "ENOTFOUND"],
  [`xdb.${domain}`, "ENOTFOUND"],
  ["db.other.svc.cluster.local", "ENOTFOUND"],
  ["db.example", "ENOTFOUND"],
])("resolves %s to %s while db-0 is unready", async (name, expected) => {
  const { cluster, addressesOf } = await start();
  cluster.setReady("db-0", false).wait(1);
  expect(await addressesOf(name)).toBe(expected);
});

it("has no name for a headless Service without a ready pod, and no IPv6 address for one with", async () => {
  const { cluster, resolver, addressesOf } = await start();
  await expect(resolver().resolve6(`peers.${domain}`)).rejects.toMatchObject({ code: "ENODATA" });
  cluster.setReady("db-0", false).terminate("db-1").remove("db-2").wait(6);
  expect(await addressesOf(`peers.${domain}`)).toBe("ENOTFOUND");
  expect(cluster.plane.addressing.dns.absentNodeOf(`db-2.peers.${domain}`)).toBe("db-2");
});

it("lists unready and terminating pods with publishNotReadyAddresses", async () => {
  const { cluster, addressesOf } = await start({ publishNotReadyAddresses: true });
  cluster.setReady("db-0", false).terminate("db-1").remove("db-2").wait(1);
  expect(await addressesOf(`peers.${domain}`)).toBe("10.244.0.2 10.244.1.2");
});

it("has SRV records with the ports of the pods, or with that of a ClusterIP", async () => {
  const { cluster, resolver } = await start();
  cluster.setReady("db-1", false).wait(1);
  const locationsOf = async (name: string): Promise<string[]> =>
    (await resolver().resolveSrv(`${name}.${domain}`)).map((one) => `${one.name}:${one.port}`).sort();
  const pods = [`db-0.peers.${domain}:6000`, `db-2.peers.${domain}:6000`];
  expect([await locationsOf("_sql._tcp.peers"), await locationsOf("peers")]).toEqual([pods, pods]);
  expect(await locationsOf("_sql._tcp.db")).toEqual([`db.${domain}:5432`]);
  await expect(locationsOf("_sql._udp.peers")).rejects.toMatchObject({ code: "ENOTFOUND" });
});

it("has PTR records for ClusterIPs and ready pods", async () => {
  const { cluster, resolver } = await start();
  cluster.setReady("db-0", false).wait(1);
  expect(await resolver().resolvePtr("2.1.244.10.in-addr.arpa")).toEqual([`db-1.peers.${domain}`]);
  expect(await resolver().resolvePtr("50.0.96.10.in-addr.arpa")).toEqual([`db.${domain}`]);
  await expect(resolver().resolvePtr("2.0.244.10.in-addr.arpa")).rejects.toMatchObject({ code: "ENOTFOUND" });
});

it.each([
  [0, 5],
  [2, 30],
])("caches a name and its absence (draw: %i) for %i s", async (drawn, ttl) => {
  const { cluster, resolver, addressesOf } = await start();
  Object.assign(cluster, { isCalm: false, drawn });
  const name = `db-0.peers.${domain}`;
  expect(await resolver().resolve4(name, { ttl: true })).toEqual([{ address: "10.244.0.2", ttl }]);
  const seen: unknown[] = [];
  for (const change of [() => cluster.remove("db-0"), () => cluster.boot("db-0").setReady("db-0")]) {
    change().wait(ttl - 0.1);
    seen.push(await addressesOf(name));
    cluster.wait(0.1);
    seen.push(await addressesOf(name));
  }
  expect(seen).toEqual(["10.244.0.2", "ENOTFOUND", "ENOTFOUND", cluster.addressOf("db-0")]);
});

it("caches nothing in some runs", async () => {
  const { cluster, addressesOf } = await start();
  Object.assign(cluster, { isCalm: false, drawn: 1 });
  expect(await addressesOf(`db-0.peers.${domain}`)).toBe("10.244.0.2");
  cluster.setReady("db-0", false).wait(0.1);
  expect(await addressesOf(`db-0.peers.${domain}`)).toBe("ENOTFOUND");
});
