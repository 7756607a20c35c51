/** Finds the primary for the Redis client, and waits until the servers have formed their cluster. */

import type { Redis } from "ioredis";
import type { Asked } from "../../common/define.ts";
import type { Target } from "../client.ts";
import { PermanentError } from "../errors.ts";
import { findPrimary } from "../primaries.ts";
import { type Address, otherNodeTimeoutMs } from "../routes.ts";
import { tlsOptionsFor } from "../tls.ts";
import { parseClusterNodes } from "./cluster-nodes.ts";
import {
  type Connection,
  type Credentials,
  credentialsOf,
  credentialsOfWord,
  type Driver,
  defaultPort,
  greeting,
  type Info,
  isForbidden,
  open,
  parseInfo,
  replicasIn,
  sentinelCredentialsOf,
  setKeys,
  tlsOf,
  withoutRetries,
} from "./protocol.ts";

/** A replica tries to connect once a second, so a primary that has had the same replicas for longer has all of them. */
const settleMs = 1_500;
/** Misconfigured replicas may follow each other in a cycle. */
const maxChainLength = 8;

/** Sentinel describes a primary as a list of names and values. */
function fieldsOf(list: readonly string[]): Info {
  return Object.fromEntries(list.flatMap((name, i) => (i % 2 === 0 ? [[name, list[i + 1]]] : [])));
}

/** Node warns if many connections listen to one signal. */
async function inTurn<Item, Result>(items: readonly Item[], ask: (item: Item) => Promise<Result>): Promise<Result[]> {
  const results: Result[] = [];
  for (const item of items) results.push(await ask(item));
  return results;
}

/** Opens connections, and finds out whether the servers have formed their cluster. */
export class Servers {
  private readonly driver: Driver;
  private readonly target: Target;
  private readonly credentials: Credentials;
  /** What a server has accepted, if the credentials are one word. */
  private accepted: Credentials | undefined;
  /** All servers that this client has heard of. A last read lists only the one to be read. */
  private readonly known = new Set<string>();
  /** How the servers last described themselves, and since when. */
  private last = { description: "", sinceMs: 0 };

  constructor(driver: Driver, target: Target) {
    this.driver = driver;
    this.target = target;
    this.credentials = credentialsOf(target.user, target.password);
  }

  async connect(server: string, { servers, signal }: Pick<Asked, "servers" | "signal">): Promise<Connection> {
    const address = this.addressOf(server);
    for (const one of servers) this.known.add(one);
    if (this.target.scheme === "redis+cluster") {
      const options = { lazyConnect: true, clusterRetryStrategy: () => null, maxRedirections: 0, retryDelayOnFailover: 0 };
      const tls = this.target.tls && (await tlsOf(this.target, address, signal));
      const credentials = this.target.mayBeUser ? await this.credentialsFor(address, signal) : this.credentials;
      const redisOptions = { ...withoutRetries, ...credentials, ...tls };
      return open(new this.driver.Cluster([address], { ...options, redisOptions }), signal);
    }
    if (this.target.scheme === "redis+sentinel") {
      const { ip, port } = await this.askSentinel(server, signal);
      return this.open({ host: ip!, port: Number(port) }, signal);
    }
    // A single host may be a proxy, which must not be bypassed.
    if (servers.length === 1) return this.open(address, signal);
    return this.openPrimary(address, signal, maxChainLength);
  }

  /** A replica may follow another replica. */
  private async openPrimary(address: Address, signal: AbortSignal, maxHops: number): Promise<Redis> {
    const redis = await this.open(address, signal);
    if (maxHops === 0) return redis;
    const response = await redis.info("replication").catch((error: unknown) => {
      if (!isForbidden(error)) throw error;
    });
    if (response === undefined) return this.findPrimaryByHello(redis, signal);
    const { role, master_host: host, master_port: port } = parseInfo(response);
    if (role !== "slave") return redis;
    redis.disconnect();
    return this.openPrimary({ host: host!, port: Number(port) }, signal, maxHops - 1).catch((error: NodeJS.ErrnoException) => {
      // The error is reported as one of the server that the client has asked first.
      if (error.syscall !== undefined) error.message += `, which ${address.host} follows`;
      throw error;
    });
  }

  /** INFO is in the ACL category @dangerous. Every user may send HELLO, which has the role, but not the source of a replica. */
  private async findPrimaryByHello(first: Redis, signal: AbortSignal): Promise<Redis> {
    const isPrimary = async (redis: Redis) => fieldsOf((await redis.call("HELLO", "2")) as string[])["role"] === "master";
    if (await isPrimary(first)) return first;
    first.disconnect();
    return findPrimary([...this.known], signal, async (server, until) => {
      const redis = await this.open(this.addressOf(server), until);
      return (await isPrimary(redis)) ? redis : undefined;
    });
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

  private async credentialsFor(address: Address, signal: AbortSignal): Promise<Credentials> {
    const { target } = this;
    const tls = await tlsOptionsFor(target, greeting, address, signal);
    this.accepted ??= await credentialsOfWord(target.password!, address, signal, tls);
    return this.accepted ?? this.credentials;
  }

  private async open(address: Address, signal: AbortSignal, credentials?: Credentials): Promise<Redis> {
    const options = credentials ?? (this.target.mayBeUser ? await this.credentialsFor(address, signal) : this.credentials);
    const tls = this.target.tls && (await tlsOf(this.target, address, signal));
    const db = this.target.scheme === "redis" ? Number(this.target.path ?? 0) : 0;
    return open(new this.driver.Redis({ ...withoutRetries, ...options, ...address, ...tls, db }), signal);
  }

  async ping(server: string, signal: AbortSignal): Promise<void> {
    if (this.target.scheme === "redis+sentinel") await this.askSentinel(server, signal);
    else await this.ask(this.addressOf(server), signal, (redis) => redis.ping());
  }

  /** Uses a connection of its own. */
  async ask<T>(address: Address, signal: AbortSignal, use: (redis: Redis) => Promise<T>, credentials?: Credentials): Promise<T> {
    const redis = await this.open(address, signal, credentials);
    try {
      return await use(redis);
    } finally {
      redis.disconnect();
    }
  }

  /** A sentinel gets the password only if it asks for one. */
  atSentinel<T>(server: string, signal: AbortSignal, use: (redis: Redis) => Promise<T>): Promise<T> {
    const credentials = sentinelCredentialsOf(this.target) ?? this.credentials;
    return this.ask(this.addressOf(server), signal, use, {}).catch((error: Error) => {
      if (credentials.password === undefined || !error.message.startsWith("NOAUTH")) throw error;
      return this.ask(this.addressOf(server), signal, use, credentials);
    });
  }

  /** What a sentinel knows of the primary. */
  async askSentinel(server: string, signal: AbortSignal): Promise<Info> {
    const { path } = this.target;
    const lists = await this.atSentinel(server, signal, (redis) => redis.call("SENTINEL", "MASTERS"));
    const all = (lists as string[][]).map(fieldsOf);
    const [primary, other] = all.filter(({ name }) => path === undefined || name === path);
    if (primary !== undefined && other === undefined) return primary;
    const names = all.map(({ name }) => name).join(", ") || "no primary";
    throw new PermanentError(`${server} monitors ${names}; write the name of one primary as the path of the connection string`);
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
      throw new Error(`${servers.join(", ")} have ${primaries.size} independent primaries. ${unreplicatedAdvice}`);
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
    if (scheme === "redis" && info["cluster_enabled"] === "1") throw new PermanentError(`${address.host} ${isClusterNode}`);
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
      const nodes = parseClusterNodes(await redis.call("CLUSTER", "NODES"), server);
      return nodes.map(({ host, port, follows }) => ({ host, port, primary: follows }));
    });
  }
}

const unreplicatedAdvice =
  "If they should replicate, their configuration is wrong: check `replicaof`. If they are separate stores, test each by itself";
const isDetached = "is not connected to its primary";
const isClusterNode = "is a node of Redis Cluster; write the scheme redis+cluster";

function explainRedirect(error: Error): never {
  throw /^(?:MOVED|CLUSTERDOWN) /.test(error.message) ? new PermanentError(`the server ${isClusterNode}`) : error;
}
