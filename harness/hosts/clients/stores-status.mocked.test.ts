/** The roles in etcd, MongoDB, NATS, Kafka and S3, from responses in the form that the real servers give. */

import { createHash } from "node:crypto";
import { afterEach, describe, expect, it, vi } from "vitest";
import { etcdStatus } from "./etcd/status.ts";
import { kafkaStatus } from "./kafka/status.ts";
import { mongodbStatus } from "./mongodb/status.ts";
import { natsStatus } from "./nats/status.ts";
import { s3Status } from "./s3/status.ts";
import { askerOf, clientAddress, rolesOf, targetWith } from "./testing/status.ts";

const network = vi.hoisted(() => ({ greeting: "" }));
vi.mock("node:net", async () => ({ connect: (await import("./testing/status.ts")).socketsThat(() => network.greeting) }));
afterEach(() => void vi.unstubAllGlobals());

const details = { needsDetails: true };

it("etcd: a member follows only while it knows a leader, and another cluster has no role", async () => {
  network.greeting = 'HTTP/1.0 200 OK\r\n\r\n{"etcdserver":"3.4.23"}';
  const member = (cluster_id: string, member_id: string, leader?: string) => ({
    header: { cluster_id, member_id },
    leader,
    version: "3.4.23",
  });
  const statuses: Record<string, object> = {
    a: member("1", "a", "a"),
    b: member("1", "b", "a"),
    c: member("1", "c"),
    d: member("2", "d", "d"),
    lb: member("1", "a", "a"),
  };
  const members = ["a", "b", "c", "d"].map((ID) => ({ ID, peerURLs: [`http://${ID}:2380`], isLearner: ID === "d" }));
  vi.stubGlobal("fetch", async (url: string) =>
    Response.json(url.endsWith("/list") ? { members } : statuses[new URL(url).hostname]),
  );
  const nodes = Object.keys(statuses);
  const ask = askerOf(etcdStatus(targetWith()), nodes);
  expect(await rolesOf(ask, nodes)).toBe("a primary, b replica of a, c detached, d none, lb proxy");
  expect(await ask("a", details)).toMatchObject({ version: "3.4.23", guarantee: "a copy on 2 of the 3 voting members" });
});

describe("MongoDB", () => {
  function askerFor(hellos: Record<string, object>, options = {}, version = "8.3.7") {
    network.greeting = "\0\0\0\0\0\0\0\0quak";
    const config: Record<string, object> = { databases: { primary: "s1" }, shards: { host: "rs/a:1,b:1" } };
    class MongoClient {
      readonly hello: object;
      constructor(url: string) {
        this.hello = hellos[new URL(url).hostname]!;
      }
      async connect(): Promise<void> {}
      async close(): Promise<void> {}
      db = () => ({
        command: async (command: object) => ("isMaster" in command ? this.hello : { you: `${clientAddress}:9`, version }),
        collection: (name: string) => ({ findOne: async () => config[name] }),
      });
    }
    return askerOf(mongodbStatus({ mongodb: { MongoClient } } as never, targetWith({ options })), Object.keys(hellos));
  }
  const a = { setName: "rs", ismaster: true };

  it.each([
    ["a secondary", { setName: "rs", secondary: true, primary: "a:1" }, "replica of a"],
    ["a secondary without a primary", { setName: "rs", secondary: true }, "detached"],
    ["a member in rollback", { setName: "rs", primary: "a:1" }, "detached"],
    ["an arbiter", { setName: "rs", arbiterOnly: true }, "none"],
    ["a primary of another shard", { setName: "other", ismaster: true }, "none"],
  ])("gives the role of %s, also behind mongos", async (_name, b, role) => {
    expect(await rolesOf(askerFor({ a, b }), ["a", "b"])).toBe(`a primary, b ${role}`);
    const router = { ismaster: true, msg: "isdbgrid" };
    expect(await rolesOf(askerFor({ router, a, b }), ["router", "a", "b"])).toBe(`router none, a primary, b ${role}`);
  });

  it("gives advice only for a weaker write concern", async () => {
    expect((await askerFor({ a })("a", details))!.advice).toEqual({});
    const weak = await askerFor({ a }, { w: "1", journal: "false" })("a", details);
    expect([weak!.guarantee, Object.keys(weak!.advice!)]).toEqual(["a copy on 1 member", ["failover", "restart", "power-cut"]]);
  });

  it.each([
    ["8.3.7", "majority", "a copy on the server", expect.stringContaining("w=1&journal=true")],
    ["8.3.7", "1", "a copy in the journal of the server", undefined],
    ["7.0.2", "majority", "a copy in the journal of the server", undefined],
  ])("knows whether a standalone server %s waits for its journal with w=%s", async (version, w, guarantee, advice) => {
    const status = await askerFor({ a: { ismaster: true } }, { w }, version)("a", details);
    expect([status!.guarantee, status!.advice!["power-cut"]]).toEqual([guarantee, advice]);
  });
});

it("NATS: a replica must be current in one of two polls, and reach a leader", async () => {
  network.greeting = 'INFO {"client_id":5}\r\n';
  let cluster: object | undefined = { leader: "name-a", replicas: [{ name: "name-b", current: true }] };
  const open = async ({ host }: { readonly host: string }) => ({
    info: { server_name: `name-${host}`, version: "2.10.4", jetstream: true, client_ip: clientAddress },
    request: async () =>
      cluster ? { json: () => ({ cluster, config: { num_replicas: 3 } }) } : Promise.reject(new Error("timeout")),
    async flush() {},
  });
  const nodes = ["a", "b", "c"];
  const ask = askerOf(natsStatus(targetWith(), "seedquake", open as never), nodes);
  expect(await ask("a", details)).toMatchObject({
    guarantee: "a copy on 2 of the stream's 3 servers",
    advice: { "power-cut": expect.stringContaining("sync_interval") },
  });
  expect(await rolesOf(ask, nodes)).toBe("a primary, b replica of a, c none");
  cluster = { leader: "name-a", replicas: [{ name: "name-b", current: false }] };
  expect(await rolesOf(ask, ["b", "b"])).toBe("b replica of a, b detached of a");
  cluster = undefined;
  expect(await rolesOf(ask, ["a"])).toBe("a detached");
});

it("Kafka: the role is that for the first partition, and a replica must be in sync", async () => {
  network.greeting = "\0\0\0\x7fquak";
  const brokers = ["a", "b", "c", "d"].map((host, nodeId) => ({ nodeId, host, port: 1 }));
  const partitionMetadata = [
    { partitionId: 1, leader: 3, isr: [3], replicas: [3] },
    { partitionId: 0, leader: 0, isr: [0, 1], replicas: [0, 1, 2] },
  ];
  const configEntries = Object.entries({ "min.insync.replicas": "1", "flush.messages": "1" }).map(
    ([configName, configValue]) => ({ configName, configValue }),
  );
  class Broker {
    async connect(): Promise<void> {}
    metadata = async () => ({ brokers, topicMetadata: [{ partitionMetadata }] });
    describeConfigs = async () => ({ resources: [{ configEntries }] });
  }
  const drivers = {
    "kafkajs/src/broker/index.js": { default: Broker },
    "kafkajs/src/network/connectionPool.js": {
      default: class {
        readonly pool = [];
      },
    },
    "kafkajs/src/network/socketFactory.js": { default() {} },
    "kafkajs/src/loggers/index.js": { default: { createLogger() {} } },
  };
  const nodes = ["a", "b", "c", "d", "lb"];
  const ask = askerOf(kafkaStatus(drivers as never, targetWith()), nodes);
  expect(await rolesOf(ask, nodes)).toBe("a primary, b replica of a, c detached of a, d none, lb proxy");
  expect(await ask("a", details)).toEqual({
    role: "primary",
    guarantee: "a copy on all in-sync replicas, at least 1 of 3, and a sync to disk (flush.messages=1)",
    advice: { failover: expect.stringContaining("min.insync.replicas=2") },
  });
});

it("S3: servers with the bucket are peers, and MinIO names the node that has responded", async () => {
  network.greeting = "HTTP/1.0 403 Forbidden\r\nX-Amz-Request-Id: 1\r\n\r\n";
  const minio = (node: string, server = "MinIO") => ({
    server,
    "x-amz-id-2": createHash("sha256").update(`${node}:1`).digest("hex"),
  });
  const headers: Record<string, Record<string, string>> = {
    lb: minio("a", "nginx"),
    a: minio("a"),
    other: minio("other"),
    web: { server: "nginx" },
  };
  vi.stubGlobal("fetch", async (url: string) => new Response("", { status: 403, headers: headers[new URL(url).hostname]! }));
  const nodes = Object.keys(headers);
  const ask = askerOf(
    s3Status(targetWith(), 9000, async ({ host }) => host !== "other"),
    nodes,
  );
  expect(await rolesOf(ask, nodes)).toBe("lb proxy, a peer, other none, web unknown");
});
