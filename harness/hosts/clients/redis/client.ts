/** The Redis client, for one primary with any replicas, for Sentinel, and for Redis Cluster. Its driver is ioredis. */

import type { Redis } from "ioredis";
import { type Asked, NotDone, type Operation } from "../../common/define.ts";
import type { BuiltInClient, ClientFunctions, Service, Suggestion, Target } from "../client.ts";
import { chainOf } from "../errors.ts";
import { readyWhen, sleep } from "../primaries.ts";
import { maintenance } from "./maintenance.ts";
import { needs } from "./needs.ts";
import {
  type Command,
  type Connection,
  countOnline,
  type Driver,
  defaultPort,
  greeting,
  isError,
  isForbidden,
  isUnknownCommand,
  parseInfo,
  pipeline,
  setKeys,
} from "./protocol.ts";
import { Servers } from "./servers.ts";
import { redisStatus } from "./status.ts";

/**
 * processCommand in Redis's server.c sends these errors in place of calling the command: for a slot that is elsewhere or unavailable,
 * on a replica, without enough replicas, memory or a working disk, while loading or running a script, and without permission.
 * Inside a script, scriptCall in script.c makes such checks before each command, and our only script writes once, at its end.
 */
const refusal = /^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN|READONLY|MASTERDOWN|NOREPLICAS|OOM|MISCONF|LOADING|BUSY|NOAUTH|NOPERM) /;

const catchUpPauseMs = 20;
/** One that fails is a read. */
const compareAndSet = `if (redis.call('GET', KEYS[1]) or 'null') ~= ARGV[1] then
  redis.call('INCR', KEYS[2])
  return 0
end
redis.call('SET', KEYS[1], ARGV[2])
return 1`;

/** WAIT covers only the client's last write and what came before. So each read also writes this key, which is in the same slot. */
const readsOf = (key: string): string => `{${key}}:reads`;

/** Returns the commands that wait until a write to this key is as safe as the server can make it. Each must return its first argument. */
async function waitsFor(connection: Connection, key: string): Promise<Command[]> {
  const [exists, replication, persistence, policy] = await pipeline(connection, [
    ["exists", key],
    ["info", "replication"],
    ["info", "persistence"],
    ["config", "get", "appendfsync"],
  ]);
  const error = [exists, replication, persistence].find(isError);
  if (error !== undefined) throw error;
  const info = parseInfo(`${replication}\n${persistence}`);
  // WAITAOF would never return. A server may refuse CONFIG.
  const neverSyncs = Array.isArray(policy) && policy[1] === "no";
  const replicas = countOnline(info);
  const waits: Command[] = [];
  // The timeout 0 leaves it to the client's own.
  if (info["aof_enabled"] === "1" && !neverSyncs) waits.push(["waitaof", 1, 0, 0]);
  if (replicas > 0) waits.push(["wait", replicas, 0]);
  return waits;
}

/** The primary has the write by now, so no error here is `NotDone`. */
async function confirm(connection: Connection, key: string, waits: readonly Command[]): Promise<void> {
  if (waits.length === 0) return;
  const [, ...counts] = await pipeline(connection, [["exists", key], ...waits]);
  for (const [i, [name, wanted]] of waits.entries()) {
    const [count] = [counts[i]].flat();
    // WAITAOF came with Redis 7.2, and some compatible servers lack WAIT. `status` reports what a write obtains without them.
    if (isUnknownCommand(count)) continue;
    if (isError(count)) throw count;
    if (Number(count) < Number(wanted)) throw new Error(`${name.toUpperCase()} confirmed ${count} of ${wanted} copies`);
  }
}

/** Reads and writes keys on one connection, with the guarantee of the connection string. */
class Store {
  private readonly connection: Connection;
  private readonly waits: boolean;

  constructor(connection: Connection, target: Target, waits = target.options["wait"] !== "off") {
    this.connection = connection;
    this.waits = waits;
  }

  async write(key: string, command: Command): Promise<unknown> {
    const [result] = await this.send(new Map([[key, [command]]]));
    return result;
  }

  /** Reads wait too, because they could otherwise return a value that a failover then loses. */
  read(keys: readonly string[], commandOf: (key: string) => Command): Promise<unknown[]> {
    const commandsOf = (key: string): Command[] => (this.waits ? [commandOf(key), ["incr", readsOf(key)]] : [commandOf(key)]);
    return this.send(new Map(keys.map((key) => [key, commandsOf(key)])));
  }

  /** Returns the response to the first command of each key. */
  private async send(batches: ReadonlyMap<string, readonly Command[]>): Promise<unknown[]> {
    const { connection } = this;
    const keys = [...batches.keys()];
    // Without this first request, a connection that is already broken would leave the outcome unknown.
    const prepare = (key: string) => (this.waits ? waitsFor(connection, key) : connection.exists(key).then(() => []));
    const waits = await Promise.all(keys.map(prepare)).catch((cause: unknown) => {
      throw new NotDone("the command was not sent", { cause });
    });
    // All are sent at once, so the waits use the same connections as the commands.
    const sent = Promise.all(keys.map((key) => pipeline(connection, batches.get(key)!)));
    const confirmed = Promise.all(keys.map((key, i) => confirm(connection, key, waits[i]!)));
    confirmed.catch(() => {});
    const responses = await sent;
    const error = responses.flat().find(isError);
    if (error !== undefined) throw refusal.test(error.message) ? new NotDone("the command was refused", { cause: error }) : error;
    await confirmed;
    return responses.map(([first]) => first);
  }
}

/** A list stands for the set, since it also shows an addition that took effect twice. */
async function operateOnSet({ f, value }: Operation, store: Store, keys: readonly string[]): Promise<unknown> {
  if (f === "read") {
    const lists = (await store.read(keys, (key) => ["lrange", key, 0, -1])) as string[][];
    return lists
      .flat()
      .map(Number)
      .sort((a, b) => a - b);
  }
  const key = keys[Number(value) % keys.length]!;
  await store.write(key, ["rpush", key, Number(value)]);
  return undefined;
}

/** Values are stored as JSON. `absent`: the value of a key that has none. */
async function operateOnKey(op: Operation, store: Store, absent: 0 | null): Promise<unknown> {
  const key = `seedquake:${op["key"] ?? "value"}`;
  const [value, from, to] = [op["value"], op["from"], op["to"]].map((one) => JSON.stringify(one)) as [string, string, string];
  if (op.f === "read") {
    const [text] = await store.read([key], () => ["get", key]);
    return text === null ? absent : JSON.parse(String(text));
  }
  if (op.f === "cas") return (await store.write(key, ["eval", compareAndSet, 2, key, readsOf(key), from, to])) === 1;
  if (op.f === "add") await store.write(key, ["incrby", key, value]);
  else await store.write(key, op["value"] === null ? ["del", key] : ["set", key, value]);
  return undefined;
}

function operate(op: Operation, store: Store, workload: string, keysOfSet: readonly string[]): Promise<unknown> {
  if (workload === "set-full") return operateOnSet(op, store, keysOfSet);
  return operateOnKey(op, store, workload.endsWith("counter") ? 0 : null);
}

/** Waits until a server has everything that the primary has now, so that its lag is not a violation. */
async function catchUp(server: Redis, primary: Connection, signal: AbortSignal): Promise<void> {
  const mark = `seedquake:mark:${crypto.randomUUID()}`;
  await primary.set(mark, 1);
  while ((await server.exists(mark)) === 0) {
    signal.throwIfAborted();
    await sleep(catchUpPauseMs);
  }
}

function create({ ioredis }: { readonly ioredis: Driver }, target: Target): ClientFunctions<Connection> {
  const servers = new Servers(ioredis, target);
  const keys = target.scheme === "redis+cluster" ? setKeys : setKeys.slice(0, 1);
  async function form(asked: Omit<Asked, "session">): Promise<void> {
    await servers.form(asked);
    if (target.user === undefined) return;
    // A user's ACL may forbid what every operation needs. This read changes no value of a workload.
    const store = new Store(await servers.connect(asked.servers[0]!, asked), target);
    await store
      .read(keys.slice(0, 1), (key) => ["exists", key])
      .catch((error: unknown) => {
        if (chainOf(error).some(isForbidden)) throw error;
      });
  }
  return {
    ready: readyWhen({ form, rejoin: (server, signal) => servers.ping(server, signal) }),
    connect: (server, asked) => servers.connect(server, asked),
    status: redisStatus(ioredis, target, servers),
    operate(op, { connection, run, servers: all, signal }) {
      const { replica } = op;
      const workload = run?.workload ?? "";
      if (typeof replica !== "string" || target.scheme !== "redis" || all.length === 1)
        return operate(op, new Store(connection, target), workload, keys);
      // A last read shows what this very server has.
      return servers.ask(servers.addressOf(replica), signal, async (redis) => {
        await catchUp(redis, connection, signal);
        return operate(op, new Store(redis, target, false), workload, keys);
      });
    },
  };
}

/** Returns a function that finds a setting among the arguments, in the files that they name, or in the variables of Bitnami's images. */
function settingsOf({ command, env, files = {} }: Service): (name: string, variable?: string) => string | undefined {
  const args = [...command, env["REDIS_ARGS"], env["REDIS_EXTRA_FLAGS"], env["VALKEY_EXTRA_FLAGS"]].join(" ");
  const named = Object.entries(files).flatMap(([path, text]) => (args.includes(path) ? text.replace(/^\s*#.*/gm, "") : []));
  const all = [args, ...named].join("\n");
  return (name, variable) => {
    const value = new RegExp(`(?:^\\s*|--)${name}[ =]+["']?([^\\s"']+)`, "m").exec(all)?.[1];
    // The container's shell fills in a variable.
    const filled = value?.replace(/^\$\{?(\w+)\}?$/, (_, own) => env[own] ?? "");
    return filled || env[`REDIS_${variable}`] || env[`VALKEY_${variable}`] || undefined;
  };
}

function suggest(service: Service): Suggestion | undefined {
  const { ports } = service;
  const command = service.command.join(" ");
  const product = service.image.split("/").at(-1)!;
  const isServer = /\b(?:redis|valkey|keydb)-(?:server|sentinel)\b/.test(command);
  const isTool = /\b(?:redis|valkey|keydb)-cli\b/.test(command) || /insight|commander|exporter|init/.test(product);
  const isNamed = /redis|valkey|keydb|dragonfly|kvrocks|garnet/.test(product);
  if (!isServer && (isTool || !(isNamed || ports.includes(6379) || ports.includes(26379)))) return undefined;
  const setting = settingsOf(service);
  const plainPort = setting("port", "PORT_NUMBER");
  // Bitnami's image turns the plain port off, unless it has another number.
  const isBitnamiTls = setting("tls-enabled", "TLS_ENABLED") === "yes" && plainPort === undefined;
  const hasOnlyTls = plainPort === "0" || isBitnamiTls;
  const port = Number(hasOnlyTls ? setting("tls-port", "TLS_PORT_NUMBER") : plainPort) || undefined;
  const scheme = hasOnlyTls ? "rediss" : "redis";
  if (/-sentinel\b/.test(`${command} ${product}`) || (ports.includes(26379) && !isServer))
    return { scheme: `${scheme}+sentinel`, port: port ?? 26379, password: setting("sentinel auth-pass \\S+", "MASTER_PASSWORD") };
  const isCluster = setting("cluster-enabled") === "yes" || product.includes("-cluster");
  return {
    scheme: isCluster ? `${scheme}+cluster` : scheme,
    port: port ?? (isServer || ports.includes(6379) ? 6379 : (ports[0] ?? 6379)),
    password: setting("requirepass", "PASSWORD"),
  };
}

export const redis: BuiltInClient<{ readonly ioredis: Driver }, Connection> = {
  name: "Redis",
  schemes: { redis: defaultPort, "redis+sentinel": 26379, "redis+cluster": defaultPort },
  aliases: {
    ...{ rediss: "redis?tls=true", valkey: "redis", valkeys: "redis?tls=true", "redis-sentinel": "redis+sentinel" },
    ...{ "rediss+sentinel": "redis+sentinel?tls=true", "rediss+cluster": "redis+cluster?tls=true" },
  },
  takesLonePassword: true,
  modules: ["ioredis"],
  options: { wait: ["on", "off"], sentinelUsername: "any", sentinelPassword: "any" },
  ignoredOptions:
    `family protocol client_name timeout socket_timeout socket_connect_timeout dial_timeout read_timeout write_timeout
    pool_size max_retries health_check_interval decode_responses`.split(/\s+/),
  needs,
  greeting,
  workloads: ["set-full", "counter", "g-counter", "register", "key-value", "cells"],
  findProblem({ scheme, path }) {
    if (scheme === "redis+sentinel" || path === undefined || path === "0") return undefined;
    if (scheme === "redis+cluster") return "Redis Cluster has only the database 0; remove the path";
    return /^\d+$/.test(path) ? undefined : `expected the number of a database as the path, found ${JSON.stringify(path)}`;
  },
  defaults: () => ({ workload: { "set-full": { operations: 60, within: "5s" } } }),
  guarantee({ options }) {
    if (options["wait"] === "off") return { summary: "the primary's acknowledgement alone", settings: ["wait=off"] };
    return {
      summary: "reads and writes that every connected replica has confirmed",
      settings: [
        "WAIT for all online replicas, if the server has any",
        "WAITAOF 1 0, if it has that command and syncs an append-only file",
      ],
    };
  },
  suggest,
  maintenance,
  isSelfRouting: ({ scheme }) => scheme === "redis+cluster",
  discoversPrimary: ({ scheme }) => scheme === "redis+cluster" || scheme === "redis+sentinel",
  create,
};
