/** The Redis client, for one primary with any replicas, for Sentinel, and for Redis Cluster. Its driver is ioredis. */

import type { Cluster, Redis, RedisOptions } from "ioredis";
import { type Asked, NotDone, type Operation } from "../common/define.ts";
import type { BuiltInClient, ClientFunctions, Service, Suggestion, Target } from "./client.ts";
import { readyWhen, sleep } from "./primaries.ts";

type Driver = typeof import("ioredis");
type Connection = Redis | Cluster;
type Command = readonly [name: string, ...args: (string | number)[]];
/** The response to INFO or CLUSTER INFO. */
type Info = Readonly<Record<string, string | undefined>>;

interface Address {
  readonly host: string;
  readonly port: number;
}

const withoutRetries = {
  lazyConnect: true,
  retryStrategy: () => null,
  maxRetriesPerRequest: 0,
  autoResendUnfulfilledCommands: false,
  // It would wait for a server that is loading, which then responds with LOADING.
  enableReadyCheck: false,
  disableClientInfo: true,
  // Servers before Redis 6, and many proxies, have no other.
  protocol: 2,
} as const;

/**
 * processCommand in Redis's server.c sends these errors in place of calling the command: for a slot that is elsewhere or unavailable,
 * on a replica, without enough replicas, memory or a working disk, while loading or running a script, and without permission.
 * Inside a script, scriptCall in script.c makes such checks before each command, and our only script writes once, at its end.
 */
const refusal = /^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN|READONLY|MASTERDOWN|NOREPLICAS|OOM|MISCONF|LOADING|BUSY|NOAUTH|NOPERM) /;

/** A replica tries to connect once a second, so a primary that has had the same replicas for longer has all of them. */
const settleMs = 1_500;
const catchUpPauseMs = 20;
/** Another node may have something on that port that never responds. */
const otherNodeTimeoutMs = 300;
const defaultPort = 6379;

/** A set is spread over these keys in a cluster. Their slots are evenly spaced, so each of up to six primaries has one. */
const setKeys = [12, 22, 0, 10, 72, 2].map((number) => `seedquake:set${number}`);

/** One that fails is a read. */
const compareAndSet = `if (redis.call('GET', KEYS[1]) or 'null') ~= ARGV[1] then
  redis.call('INCR', KEYS[2])
  return 0
end
redis.call('SET', KEYS[1], ARGV[2])
return 1`;

/** WAIT covers only the client's last write and what came before. So each read also writes this key, which is in the same slot. */
const readsOf = (key: string): string => `{${key}}:reads`;

function parseInfo(response: unknown): Info {
  const lines = String(response).split(/\r?\n/);
  return Object.fromEntries(lines.map((line) => line.split(/:(.*)/, 2)));
}

/** The lines of a primary about its replicas: "ip=10.0.0.2,port=6379,state=online,...". */
function replicasIn(info: Info): string[] {
  return Object.entries(info).flatMap(([name, line]) => (/^slave\d+$/.test(name) ? line! : []));
}

const isOnline = (replica: string): boolean => replica.includes("state=online");

/** Sentinel describes a primary as a list of names and values. */
function fieldsOf(list: readonly string[]): Info {
  return Object.fromEntries(list.flatMap((name, i) => (i % 2 === 0 ? [[name, list[i + 1]]] : [])));
}

/** ioredis rejects with "Connection is closed", and reports the reason only as an event. */
async function open<T extends Connection>(connection: T, signal: AbortSignal): Promise<T> {
  let reason: unknown;
  connection.on("error", (error: Error & { readonly lastNodeError?: Error }) => {
    reason ??= error.lastNodeError ?? error;
  });
  signal.throwIfAborted();
  const close = (): void => connection.disconnect();
  signal.addEventListener("abort", close);
  connection.once("end", () => signal.removeEventListener("abort", close));
  try {
    await connection.connect();
    return connection;
  } catch (error) {
    connection.disconnect();
    throw reason ?? error;
  }
}

/** Node warns if many connections listen to one signal. */
async function inTurn<Item, Result>(items: readonly Item[], ask: (item: Item) => Promise<Result>): Promise<Result[]> {
  const results: Result[] = [];
  for (const item of items) results.push(await ask(item));
  return results;
}

/** Opens connections, and finds out whether the servers have formed their cluster. */
class Servers {
  private readonly driver: Driver;
  private readonly target: Target;
  private readonly credentials: Pick<RedisOptions, "username" | "password">;
  /** How the servers last described themselves, and since when. */
  private last = { description: "", sinceMs: 0 };

  constructor(driver: Driver, target: Target) {
    const { user, password } = target;
    this.driver = driver;
    this.target = target;
    this.credentials = { ...(user !== undefined && { username: user }), ...(password !== undefined && { password }) };
  }

  async connect(server: string, { servers, signal }: Pick<Asked, "servers" | "signal">): Promise<Connection> {
    const address = this.addressOf(server);
    if (this.target.scheme === "redis+cluster") {
      const options = { lazyConnect: true, clusterRetryStrategy: () => null, maxRedirections: 0, retryDelayOnFailover: 0 };
      const redisOptions = { ...withoutRetries, ...this.credentials };
      return open(new this.driver.Cluster([address], { ...options, redisOptions }), signal);
    }
    if (this.target.scheme === "redis+sentinel") {
      const { ip, port } = await this.askSentinel(server, signal);
      return this.open({ host: ip!, port: Number(port) }, signal);
    }
    const redis = await this.open(address, signal);
    // A single host may be a proxy, which must not be bypassed.
    if (servers.length === 1) return redis;
    const { role, master_host: host, master_port: port } = parseInfo(await redis.info("replication"));
    if (role !== "slave") return redis;
    redis.disconnect();
    return this.open({ host: host!, port: Number(port) }, signal);
  }

  /** @throws until the servers have kept their roles for a while */
  async form({ servers, nodes, signal }: Omit<Asked, "session">): Promise<void> {
    const description = JSON.stringify(await this.describe(servers, signal));
    if (description !== this.last.description) this.last = { description, sinceMs: Date.now() };
    if (Date.now() - this.last.sinceMs < settleMs) throw new Error("the roles of the servers are still changing");
    const others = nodes().filter((node) => !servers.includes(node));
    await this.checkOtherReplicas(others, servers[0]!, signal);
  }

  addressOf(server: string): Address {
    return { host: server, port: this.target.portOf(server) };
  }

  private open(address: Address, signal: AbortSignal, options = this.credentials): Promise<Redis> {
    const db = this.target.scheme === "redis" ? Number(this.target.path ?? 0) : 0;
    return open(new this.driver.Redis({ ...withoutRetries, ...options, ...address, db }), signal);
  }

  async ping(server: string, signal: AbortSignal): Promise<void> {
    if (this.target.scheme === "redis+sentinel") await this.askSentinel(server, signal);
    else await this.ask(this.addressOf(server), signal, (redis) => redis.ping());
  }

  /** Uses a connection of its own. */
  async ask<T>(
    address: Address,
    signal: AbortSignal,
    use: (redis: Redis) => Promise<T>,
    credentials = this.credentials,
  ): Promise<T> {
    const redis = await this.open(address, signal, credentials);
    try {
      return await use(redis);
    } finally {
      redis.disconnect();
    }
  }

  /** What a sentinel knows of the primary. It gets the password only if it asks for one. */
  private async askSentinel(server: string, signal: AbortSignal): Promise<Info> {
    const { password, path } = this.target;
    const list = (redis: Redis): Promise<unknown> => redis.call("SENTINEL", "MASTERS");
    const lists = await this.ask(this.addressOf(server), signal, list, {}).catch((error: Error) => {
      if (password === undefined || !error.message.startsWith("NOAUTH")) throw error;
      return this.ask(this.addressOf(server), signal, list);
    });
    const all = (lists as string[][]).map(fieldsOf);
    const [primary, other] = all.filter(({ name }) => path === undefined || name === path);
    if (primary !== undefined && other === undefined) return primary;
    const names = all.map(({ name }) => name).join(", ") || "no primary";
    throw new Error(`${server} monitors ${names}; write the name of one primary as the path of the connection string`);
  }

  /** Returns what must stay the same for a while. @throws with what is still missing */
  private async describe(servers: readonly string[], signal: AbortSignal): Promise<unknown> {
    const { scheme } = this.target;
    if (scheme === "redis") return this.describeReplicas(servers, signal);
    if (scheme === "redis+sentinel") return inTurn(servers, (server) => this.describeSentinel(server, servers, signal));
    const views = await inTurn(servers, (server) => this.viewOfCluster(server, signal));
    if (new Set(views.map((view) => JSON.stringify(view))).size > 1)
      throw new Error("the servers disagree about the cluster's nodes");
    const infos = await inTurn(views[0]!, (node) => this.infoOf(node, signal));
    return [views[0], infos.map((info) => replicasIn(info).length)];
  }

  /** A primary does not know a replica that cannot attach, for example for lack of `masterauth`. So the other nodes are asked too. */
  private async checkOtherReplicas(others: readonly string[], server: string, signal: AbortSignal): Promise<void> {
    const { scheme, portOf } = this.target;
    if (scheme === "redis+cluster") return;
    const primaryPort = scheme === "redis" ? portOf(server) : Number((await this.askSentinel(server, signal))["port"]);
    const ports = [...new Set([primaryPort, defaultPort])];
    const check = async (address: Address): Promise<void> => {
      const timeout = AbortSignal.timeout(otherNodeTimeoutMs);
      const response = await this.ask(address, timeout, (redis) => redis.info("replication")).catch(() => "");
      if (parseInfo(response)["master_link_status"] === "down") throw new Error(`${address.host} ${isDetached}`);
    };
    await Promise.all(others.flatMap((host) => ports.map((port) => check({ host, port }))));
  }

  /** Clients of independent primaries would not see each other's writes. Several proxies may lead to the same one. */
  private async describeReplicas(servers: readonly string[], signal: AbortSignal): Promise<unknown> {
    const infos = await inTurn(servers, (server) => this.infoOf(this.addressOf(server), signal));
    const primaries = new Set(infos.flatMap((info) => (info["role"] === "master" ? [info["master_replid"]] : [])));
    if (primaries.size > 1)
      throw new Error(`${servers.join(", ")} have ${primaries.size} independent primaries; name only one and its replicas`);
    return infos.map((info) => replicasIn(info).length);
  }

  /** @throws unless the server has its data, and so do its replicas */
  private async infoOf(address: Address, signal: AbortSignal): Promise<Info> {
    const { scheme, options } = this.target;
    const look = async (redis: Redis): Promise<Info> => {
      // Some proxies refuse INFO, which only WAIT needs.
      if (scheme === "redis") await redis.exists(setKeys[0]!).catch(explainRedirect);
      return parseInfo(await redis.info().catch((error: Error) => (options["wait"] === "off" ? "" : Promise.reject(error))));
    };
    const info = await this.ask(address, signal, look);
    if (scheme === "redis" && info["cluster_enabled"] === "1") throw new Error(`${address.host} ${isClusterNode}`);
    if (info["loading"] === "1") throw new Error(`${address.host} is loading its data`);
    if (info["master_link_status"] === "down") throw new Error(`${address.host} ${isDetached}`);
    if (replicasIn(info).some((line) => /state=(?:wait_bgsave|send_bulk)/.test(line)))
      throw new Error(`a replica of ${address.host} has no data yet`);
    return info;
  }

  private async describeSentinel(server: string, servers: readonly string[], signal: AbortSignal): Promise<unknown> {
    const primary = await this.askSentinel(server, signal);
    if (primary["flags"] !== "master") throw new Error(`${server} describes its primary as ${primary["flags"]}`);
    const replicas = replicasIn(await this.infoOf({ host: primary["ip"]!, port: Number(primary["port"]) }, signal)).length;
    const sentinels = Number(primary["num-other-sentinels"]) + 1;
    if (sentinels < Math.max(servers.length, Number(primary["quorum"]))) throw new Error(`${server} does not know all sentinels`);
    if (Number(primary["num-slaves"]) < replicas) throw new Error(`${server} does not know all replicas`);
    return [primary["ip"], replicas, sentinels];
  }

  /** The nodes that a server knows, each with its primary. */
  private viewOfCluster(server: string, signal: AbortSignal): Promise<(Address & { readonly primary: string })[]> {
    return this.ask(this.addressOf(server), signal, async (redis) => {
      const { cluster_state: state } = parseInfo(await redis.call("CLUSTER", "INFO"));
      if (state !== "ok") throw new Error(`${server} has the cluster_state ${state}`);
      const lines = String(await redis.call("CLUSTER", "NODES"))
        .trim()
        .split("\n")
        .sort();
      return lines.map((line) => {
        const [, host, port, primary] = /^\S+ (\S*):(\d+)\S* \S+ (\S+)/.exec(line)!;
        // A node that has met no other does not know its own address.
        return { host: host || server, port: Number(port), primary: primary! };
      });
    });
  }
}

const isDetached = "is not connected to its primary";
const isClusterNode = "is a node of Redis Cluster; write the scheme redis+cluster";

function explainRedirect(error: Error): never {
  throw /^(?:MOVED|CLUSTERDOWN) /.test(error.message) ? new Error(`the server ${isClusterNode}`) : error;
}

/** Sends the commands on one connection: in a cluster, that to the owner of the first one's key. Returns a response or an error for each. */
async function pipeline(connection: Connection, commands: readonly Command[]): Promise<unknown[]> {
  const batch = connection.pipeline();
  for (const [name, ...args] of commands) batch.call(name, ...args);
  return (await batch.exec())!.map(([error, response]) => error ?? response);
}

const isError = (response: unknown): response is Error => response instanceof Error;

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
  const replicas = replicasIn(info).filter(isOnline).length;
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
    const isUnknown = isError(count) && /^ERR unknown command/i.test(count.message);
    // WAITAOF came with Redis 7.2.
    if (isUnknown && name === "waitaof") continue;
    if (isUnknown) throw new Error("the server has replicas, but no WAIT; add wait=off to the connection string");
    if (isError(count)) throw count;
    if (Number(count) < Number(wanted)) throw new Error(`${name.toUpperCase()} confirmed ${count} of ${wanted} copies`);
  }
}

/** Reads and writes keys on one connection, with the guarantee of the connection string. */
class Store {
  private readonly connection: Connection;
  private readonly waits: boolean;

  constructor(connection: Connection, waits: boolean) {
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

/** Waits until a server has everything that the primary has now, so that its lag is no violation. */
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
  return {
    ready: readyWhen({ form: (asked) => servers.form(asked), rejoin: (server, signal) => servers.ping(server, signal) }),
    connect: (server, asked) => servers.connect(server, asked),
    operate(op, { connection, run, servers: all, signal }) {
      const { replica } = op;
      const workload = run?.workload ?? "";
      if (typeof replica !== "string" || target.scheme !== "redis" || all.length === 1)
        return operate(op, new Store(connection, target.options["wait"] !== "off"), workload, keys);
      // A last read shows what this very server has.
      return servers.ask(servers.addressOf(replica), signal, async (redis) => {
        await catchUp(redis, connection, signal);
        return operate(op, new Store(redis, false), workload, keys);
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
  const port = Number(setting("port", "PORT_NUMBER")) || undefined;
  if (/-sentinel\b/.test(`${command} ${product}`) || (ports.includes(26379) && !isServer))
    return { scheme: "redis+sentinel", port: port ?? 26379, password: setting("sentinel auth-pass \\S+", "MASTER_PASSWORD") };
  const isCluster = setting("cluster-enabled") === "yes" || product.includes("-cluster");
  return {
    scheme: isCluster ? "redis+cluster" : "redis",
    port: port ?? (isServer || ports.includes(6379) ? 6379 : (ports[0] ?? 6379)),
    password: setting("requirepass", "PASSWORD"),
  };
}

export const redis: BuiltInClient<{ readonly ioredis: Driver }, Connection> = {
  name: "Redis",
  schemes: { redis: defaultPort, "redis+sentinel": 26379, "redis+cluster": defaultPort },
  modules: ["ioredis"],
  options: { wait: ["on", "off"] },
  workloads: ["set-full", "counter", "g-counter", "register", "key-value", "cells"],
  findProblem({ scheme, path }) {
    if (scheme === "redis+sentinel" || path === undefined || path === "0") return undefined;
    if (scheme === "redis+cluster") return "Redis Cluster has only the database 0; remove the path";
    return /^\d+$/.test(path) ? undefined : `expected the number of a database as the path, found ${JSON.stringify(path)}`;
  },
  defaults: () => ({ workload: { "set-full": { operations: 60, within: "5s" } } }),
  guarantee({ options }) {
    const documentedLoss =
      "Redis documents that a failover can lose acknowledged writes, even after WAIT, and that a crash loses those that were not synced; " +
      "min-replicas-to-write and appendfsync always make both rarer. check: [replicas-agree] allows such losses";
    if (options["wait"] === "off")
      return { summary: "the primary's acknowledgement alone", settings: ["wait=off"], documentedLoss };
    return {
      summary: "reads and writes that every connected replica has confirmed",
      settings: [
        "WAIT for all online replicas, if the server has any",
        "WAITAOF 1 0, if it has that command and syncs an append-only file",
      ],
      documentedLoss,
    };
  },
  suggest,
  create,
};
