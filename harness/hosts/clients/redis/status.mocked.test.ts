/** The roles, guarantees and advice of Redis and compatible servers, from responses in the form that the real servers give. */

import { EventEmitter } from "node:events";
import { describe, expect, it, vi } from "vitest";
import type { Target } from "../client.ts";
import { askerOf, clientAddress, rolesOf, targetWith } from "../testing/status.ts";
import { redis } from "./client.ts";

vi.mock("node:net", async () => ({ connect: (await import("../testing/status.ts")).socketsThat(() => "+PONG\r\n") }));

/** The response to each command that begins with the key. All others are unknown. */
type Server = Record<string, unknown>;

function setUp(servers: Record<string, Server>, target: Partial<Target> = {}) {
  const sent: string[] = [];
  class Redis extends EventEmitter {
    readonly options: { readonly host: string };
    constructor(options: { readonly host: string }) {
      super();
      this.options = options;
    }
    async connect(): Promise<void> {}
    disconnect(): void {}
    info = () => this.call("info");
    async call(...words: unknown[]): Promise<unknown> {
      const command = words.join(" ").toLowerCase();
      sent.push(command);
      const found = Object.entries(servers[this.options.host]!).find(([start]) => `${command} `.startsWith(`${start} `));
      return found?.[1] ?? Promise.reject(new Error(`ERR unknown command '${words[0]}'`));
    }
    pipeline() {
      const results: Promise<unknown[]>[] = [];
      const call = (...words: unknown[]) =>
        results.push(
          this.call(...words).then(
            (response) => [null, response],
            (error) => [error],
          ),
        );
      return { call, exec: () => Promise.all(results) };
    }
  }
  const functions = redis.create({ ioredis: { Redis } } as never, targetWith({ scheme: "redis", ...target }));
  return { functions, sent, ask: askerOf(functions.status, Object.keys(servers)) };
}

const server = (info: string, more: Server = {}): Server => ({
  info: info.replaceAll(" ", "\r\n"),
  "client info": `id=3 addr=${clientAddress}:4000 fd=8 cmd=client|info`,
  ...{ wait: 1, exists: 0, rpush: 1 },
  ...more,
});
const primary = "role:master master_replid:1 slave0:ip=b.ip,port=1,state=online";
const replica = (link: string, id = 1) => `role:slave master_host:a master_link_status:${link} master_replid:${id}`;
const kvrocks = "kvrocks_version:2.14.0 redis_version:4.0.0 role:master slave0:ip=b.ip,port=1,offset=0,lag=0";
const settings = (values: Record<string, string>): Server =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [`config get ${name}`, [name, value]]));

describe("roles", () => {
  it.each([
    ["a replica", replica("up"), "replica of a"],
    ["a replica that has never synchronized", replica("down", 2), "detached of a"],
    ["a primary that loads its data", "role:master master_replid:1 loading:1", "detached"],
    ["a cache", "role:master master_replid:2", "none"],
    ["a sentinel", "redis_mode:sentinel", "none"],
    ["a server without an ID that the primary does not list", "role:master", "unknown"],
  ])("of %s", async (_name, info, role) => {
    const { ask } = setUp({ a: server(primary), c: server(info) });
    expect(await rolesOf(ask, ["a", "c"])).toBe(`a primary, c ${role}`);
  });

  it("show a replica that returns as a second primary, with another ID", async () => {
    const servers = { a: server(primary), b: server(replica("up")) };
    const { ask } = setUp(servers);
    await ask("b");
    servers.b = server("role:master master_replid:2");
    expect(await rolesOf(ask, ["b"])).toBe("b primary");
  });

  it("are found behind Sentinel", async () => {
    const s = server("redis_mode:sentinel", { "sentinel masters": [["name", "m", "ip", "a", "port", "1"]] });
    const { ask } = setUp({ s, b: server(replica("up")), a: server(primary) }, { scheme: "redis+sentinel" });
    expect(await rolesOf(ask, ["s", "a", "b"])).toBe("s none, a primary, b replica of a");
  });

  it("in a cluster are those for the test's slots", async () => {
    const lines = [
      "A a:1@2 master - 0 0 1 connected 0 5-9",
      "B b:1@2 slave A 0 0 1 connected",
      "C c:1@2 master - 0 0 2 connected 10-99",
    ];
    const node = (own: number, info: string, all = lines) =>
      server(info, {
        "cluster keyslot": 7,
        "cluster nodes": all.map((line, i) => (i === own ? line.replace("@2 ", "@2 myself,") : line)).join("\n"),
      });
    const servers = { a: node(0, primary), b: node(1, replica("up")), c: node(2, "role:master") };
    const { ask } = setUp(servers, { scheme: "redis+cluster" });
    expect(await rolesOf(ask, ["a", "b", "c"])).toBe("a primary, b replica of a, c none");
    servers.a = node(0, "role:master", ["A a:1@2 master - 0 0 1 connected 0 5-6 8-9"]);
    expect(await rolesOf(ask, ["a"])).toBe("a none");
    servers.a = node(0, "role:master", ["A a:1@2 master - 0 0 1 connected"]);
    expect(await rolesOf(ask, ["a"])).toBe("a detached");
  });
});

describe("details", () => {
  const defaults = settings({ "min-replicas-to-write": "0", appendonly: "no", appendfsync: "everysec" });
  const logged = settings({ "min-replicas-to-write": "1", appendonly: "yes", appendfsync: "everysec" });
  const hasCopy = expect.stringMatching(/^a copy on 1 replica \(WAIT\)\. Most applications do not send WAIT, .* `wait=off`/);
  const detailsOf = (a: Server, options = {}) => setUp({ a }, { options }).ask("a", { needsDetails: true });

  it("name each setting that is not in effect", async () => {
    const durable = expect.stringContaining("appendonly yes and appendfsync always");
    expect(await detailsOf(server(`${primary} redis_version:7.0.15 redis_build_id:1`, defaults))).toEqual({
      ...{ role: "primary", product: "Redis", version: "7.0.15", guarantee: hasCopy },
      advice: { failover: expect.stringContaining("min-replicas-to-write"), restart: durable, "power-cut": durable },
    });
  });

  it("count WAITAOF only if the server has it and the client sends it", async () => {
    const valkey = server("valkey_version:9.1.0 role:master aof_enabled:1", { ...logged, waitaof: [0, 0] });
    expect(await detailsOf(valkey)).toEqual({
      role: "primary",
      product: "Valkey",
      version: "9.1.0",
      guarantee: expect.stringMatching(/^a sync to the primary's disk \(WAITAOF\)\. Most applications do not send WAITAOF,/),
      advice: {},
    });
    const alone = {
      guarantee: "only the primary's acknowledgement",
      advice: { restart: expect.stringMatching(/^Set appendfsync/) },
    };
    expect(await detailsOf(valkey, { wait: "off" })).toMatchObject(alone);
    expect(await detailsOf({ ...valkey, waitaof: undefined })).toMatchObject(alone);
  });

  it("advise WAIT against the losses of a failover only if the client does not send it", async () => {
    const a = server(primary, logged);
    expect((await detailsOf(a, { wait: "off" }))?.advice?.failover).toMatch(/^Send WAIT/);
    expect((await detailsOf(a))?.advice?.failover).toBeUndefined();
  });

  it("of Kvrocks have none of Redis's settings, and no copy without WAIT", async () => {
    const a = server(kvrocks, settings({ "rocksdb.write_options.sync": "no" }));
    expect(await detailsOf(a)).toEqual({
      ...{ role: "primary", product: "Kvrocks", version: "2.14.0", guarantee: hasCopy },
      advice: { "power-cut": expect.stringContaining("rocksdb.write_options.sync") },
    });
    expect(await detailsOf({ ...a, wait: undefined })).toMatchObject({ guarantee: "only the primary's acknowledgement" });
  });
});

it.each([
  [kvrocks, ["wait 1 0"]],
  [`${primary} slave1:ip=c.ip,port=1,state=wait_bgsave`, ["wait 1 0"]],
  ["role:master", []],
])("a write to a server with %s waits for the replicas that have the data", async (info, waits) => {
  const { functions, sent } = setUp({ a: server(info) });
  const asked = { servers: ["a"], client: "c1", nodes: () => ["a"], signal: new AbortController().signal, session: undefined };
  const connection = await functions.connect("a", asked);
  await functions.operate(
    { f: "add", value: 1 },
    { ...asked, server: "a", connection, run: { workload: "set-full", random: 0 } },
  );
  expect(sent.filter((command) => command.startsWith("wait"))).toEqual(waits);
});

it("a client follows a chain of replicas to the primary", async () => {
  const follower = (source: string) => server(`role:slave master_host:${source} master_port:6379`);
  const { functions } = setUp({ a: server("role:master"), b: follower("a"), c: follower("b") });
  const connection = await functions.connect("c", { servers: ["a", "b", "c"], signal: new AbortController().signal } as never);
  expect(connection).toMatchObject({ options: { host: "a" } });
});
