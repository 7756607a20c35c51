/** The maintenance of Redis, against servers with prepared responses. */

import { afterEach, describe, expect, it, vi } from "vitest";
import { NotDone } from "../../common/define.ts";
import { kindsOf } from "../maintenance.ts";
import { performWith, unavailable } from "../testing/fake-maintenance.ts";
import { targetWith } from "../testing/status.ts";
import { maintenance } from "./maintenance.ts";
import { Servers } from "./servers.ts";

afterEach(() => void vi.restoreAllMocks());

/** Every server has the same `responses`, by command, and responds to other commands with OK. */
function serversWith(responses: Record<string, unknown>, scheme = "redis") {
  const seen = { commands: [] as string[], keys: new Set<string>(), writtenBytes: 0 };
  const connectionTo = (host: string) => ({
    async call(...words: string[]) {
      seen.commands.push(`${host} ${words.join(" ")}`);
      const response = responses[words.join(" ")] ?? "OK";
      if (response instanceof Error) throw response;
      return response;
    },
    exists: async () => 0,
    async set(key: string, value: string) {
      seen.keys.add(key);
      seen.writtenBytes += value.length;
    },
    del: async (key: string) => seen.keys.delete(key),
  });
  vi.spyOn(Servers.prototype, "ask").mockImplementation(({ host }, _signal, use) => use(connectionTo(host) as never));
  const context = { drivers: {}, connection: connectionTo("a"), servers: ["a"], target: { scheme } };
  return { seen, perform: (name: string, fields?: object) => performWith(maintenance, name, context, fields) };
}

const replyError = (message: string): Error => Object.assign(new Error(message), { name: "ReplyError" });

describe("recycling the backlog", () => {
  it("overflows it, leaves no key, and counts only a later full synchronization", async () => {
    const responses = { "INFO replication": "repl_backlog_size:1048576", "INFO stats": "sync_full:2" };
    const { seen, perform } = serversWith(responses);
    const before = await perform("recycle-log");
    expect(seen.writtenBytes).toBeGreaterThan(1_048_576);
    expect([...seen.keys]).toEqual([]);
    expect(await perform("check-copy", { before })).toMatchObject({ isSeen: false });
    responses["INFO stats"] = "sync_full:3";
    expect(await perform("check-copy", { before })).toEqual({ isSeen: true });
  });

  it.each(["repl_backlog_size:16777217", "role:master"])("is unavailable with %s", async (info) => {
    await expect(serversWith({ "INFO replication": info }).perform("recycle-log")).rejects.toMatchObject(
      unavailable("the test overflows only a replication backlog of at most 16 MB"),
    );
  });
});

it("rewrites the append-only file only if there is one", async () => {
  const responses = { "INFO persistence": "aof_enabled:0" };
  const { seen, perform } = serversWith(responses);
  await expect(perform("rewrite-log")).rejects.toMatchObject(unavailable("the server has no append-only file"));
  responses["INFO persistence"] = "aof_enabled:1";
  await perform("rewrite-log");
  expect(seen.commands.filter((command) => !command.includes("INFO"))).toEqual(["a BGREWRITEAOF"]);
});

it.each([
  ["NOPERM no permissions", unavailable("the user has no right to BGSAVE")],
  ["ERR unknown command", unavailable("the server does not offer BGSAVE")],
  ["LOADING", { message: "LOADING" }],
])("distinguishes an unavailable snapshot from a failed one: %s", async (message, expected) => {
  const { perform } = serversWith({ "BGSAVE SCHEDULE": replyError(message) });
  await expect(perform("snapshot")).rejects.toMatchObject(expected);
});

describe("a switchover", () => {
  it("is not offered for servers that take their roles from their configuration", () => {
    const isOffered = (scheme: string) => "switchover" in kindsOf(maintenance, targetWith({ scheme }));
    expect(["redis", "redis+sentinel", "redis+cluster"].map(isOffered)).toEqual([false, true, true]);
  });

  it("in a cluster needs a replica that has not failed", async () => {
    const responses = { "CLUSTER NODES": "1 a:6379 master - 0 0 1 connected 0-16383\n2 b:6379 slave,fail 1" };
    const { seen, perform } = serversWith(responses, "redis+cluster");
    await expect(perform("switchover")).rejects.toMatchObject(unavailable("no primary has a replica"));
    responses["CLUSTER NODES"] += "\n3 c:6379 slave 1";
    await perform("switchover");
    expect(seen.commands.at(-1)).toBe("c CLUSTER FAILOVER");
  });

  it.each([
    ["ERR wrong number of arguments", "Sentinel has a coordinated failover only since Valkey 9"],
    ["NOGOODSLAVE No suitable replica", "NOGOODSLAVE"],
  ])("is not done if Sentinel responds with %s", async (message, reason) => {
    const responses = { "SENTINEL MASTERS": [["name", "main"]], "SENTINEL FAILOVER main COORDINATED": replyError(message) };
    const result = serversWith(responses, "redis+sentinel").perform("switchover");
    await expect(result).rejects.toThrow(NotDone);
    await expect(result).rejects.toThrow(reason);
  });
});
