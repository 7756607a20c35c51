/** Asks Redis and compatible servers for their roles. */

import type { Redis } from "ioredis";
import type { ServerStatus, StatusContext } from "../../common/define.ts";
import type { StatusFunction, Target } from "../client.ts";
import { scoped } from "../primaries.ts";
import { type Address, hostIn, type Identity } from "../routes.ts";
import { adviceOf, counted, remembered, statusThrough } from "../status.ts";
import { type ClusterNode, parseClusterNodes, type SlotRange } from "./cluster-nodes.ts";
import {
  type Command,
  type Credentials,
  countOnline,
  credentialsOf,
  type Driver,
  greeting,
  type Info,
  isError,
  isUnknownCommand,
  open,
  parseInfo,
  pipeline,
  replicasIn,
  sentinelCredentialsOf,
  setKeys,
  tlsOf,
  withoutRetries,
} from "./protocol.ts";
import type { Servers } from "./servers.ts";

/** By the field of INFO that has their version. All of them also have `redis_version`. */
const products = {
  valkey_version: "Valkey",
  kvrocks_version: "Kvrocks",
  dragonfly_version: "Dragonfly",
  garnet_version: "Garnet",
};
const kvrocksSync = "rocksdb.write_options.sync";
const settingNames = ["min-replicas-to-write", "appendonly", "appendfsync", kvrocksSync];

const isSentinel = (info: Info): boolean => (info["redis_mode"] ?? info["server_mode"]) === "sentinel";

function productOf(info: Info): Pick<ServerStatus, "product" | "version"> {
  const [field, product] = Object.entries(products).find(([name]) => name in info) ?? [];
  if (field !== undefined) return { product, version: info[field]!.replace(/^df-v/, "") };
  if ("# KeyDB" in info) return { product: "KeyDB", version: info["redis_version"] };
  return "redis_build_id" in info ? { product: "Redis", version: info["redis_version"] } : {};
}

/** The role of a server that should have the test's data. */
function roleOf(info: Info): ServerStatus | undefined {
  const { role, master_host: follows, master_link_status: link, loading } = info;
  // KeyDB's active replicas all accept writes.
  if (role === "active-replica") return { role: "peer" };
  if (role === "master") return { role: loading === "1" ? "detached" : "primary" };
  if (follows === undefined || link === undefined) return undefined;
  return { role: link === "up" ? "replica" : "detached", follows };
}

/** The slots that the responding node of Redis Cluster, or else its primary, owns. */
function slotRangesOf(nodes: readonly ClusterNode[]): readonly SlotRange[] {
  const own = nodes.find(({ isMyself }) => isMyself);
  const owner = nodes.find(({ id }) => id === own?.follows) ?? own;
  return owner?.slotRanges ?? [];
}

/** The primary to which the client writes, and the host at which it is reached. */
interface Primary {
  readonly host: string;
  readonly info: Info;
}

/** Whether a server is that primary or follows it, unlike a cache beside it. Undefined if nothing shows that. */
function sharesData(server: string, info: Info, primary: Primary, { nodeOf }: StatusContext): boolean | undefined {
  const [own, wanted] = [info, primary.info].map((one) => one["master_replid"]);
  if (own !== undefined && own === wanted) return true;
  const replicasOf = (one: Info) => replicasIn(one).flatMap((line) => nodeOf(/\bip=([^,]*)/.exec(line)?.[1] ?? "") ?? []);
  const members = [nodeOf(primary.host), ...replicasOf(primary.info)];
  const related = [server, nodeOf(info["master_host"] ?? ""), ...replicasOf(info)];
  if (related.some((node) => node !== undefined && members.includes(node))) return true;
  // A replica that has never synchronized has an ID of its own.
  return own !== undefined && wanted !== undefined && info["master_link_status"] !== "down" ? false : undefined;
}

async function identify(redis: Redis): Promise<Identity> {
  const [server, own] = await pipeline(redis, [
    ["info", "server"],
    ["client", "info"],
  ]);
  if (isError(server)) throw server;
  // CLIENT INFO came with Redis 6.2. In the list of all clients, ours is the one that runs CLIENT.
  const list = isError(own) ? await redis.call("client", "list").catch(() => "") : own;
  const [line, other] = String(list).match(/^.*\bcmd=client.*/gim) ?? [];
  const field = (name: string) => (other === undefined ? new RegExp(`\\b${name}=(\\S+)`).exec(line ?? "")?.[1] : undefined);
  const info = parseInfo(server);
  return {
    hosts: [hostIn(field("laddr"))],
    clientHost: hostIn(field("addr")),
    port: Number(info["tcp_port"]) || undefined,
    id: info["run_id"],
  };
}

/** A setting that CONFIG GET does not return gets no advice: the product lacks it, or the user may not see it. */
async function detailsOf(redis: Redis, info: Info, role: string, { options }: Target): Promise<Partial<ServerStatus>> {
  // These wait for no copies, so they return at once.
  const [wait, waitAof, ...values] = await pipeline(redis, [
    ["wait", 0, 1],
    ["waitaof", 0, 0, 1],
    ...settingNames.map((name): Command => ["config", "get", name]),
  ]);
  const [minReplicas, appendOnly, fsync, rocksSync] = values.map((pair) => (Array.isArray(pair) ? pair[1] : undefined));
  const waits = options["wait"] !== "off";
  const hasLog = info["aof_enabled"] === "1";
  const syncs = [
    hasLog && fsync === "always" && "appendfsync always",
    hasLog && waits && fsync !== "no" && !isUnknownCommand(waitAof) && "WAITAOF",
    rocksSync === "yes" && kvrocksSync,
  ];
  const sync = syncs.find(Boolean);
  const copies = waits && !isUnknownCommand(wait) ? countOnline(info) : 0;
  const parts = [
    copies > 0 && `a copy on ${counted(copies, "replica")} (WAIT)`,
    sync && `a sync to the primary's disk (${sync})`,
  ];
  const missing = [appendOnly === "no" && "appendonly yes", fsync !== undefined && fsync !== "always" && "appendfsync always"];
  const durable =
    !sync &&
    missing.some(Boolean) &&
    `Set ${missing.filter(Boolean).join(" and ")}, so that a write is on disk before it is acknowledged.`;
  const obtained = parts.filter(Boolean).join(" and ") || "only the primary's acknowledgement";
  // Without this, a reader takes what the client has waited for to be a property of the servers.
  const commands = [copies > 0 && "WAIT", sync === "WAITAOF" && sync].filter(Boolean).join(" or ");
  const caveat = commands && `. Most applications do not send ${commands}, so test with \`wait=off\` in \`connect\` too`;
  const replicated = [
    minReplicas === "0" &&
      "Set min-replicas-to-write to 1 or more and keep min-replicas-max-lag above 0, so that a primary without replicas stops accepting writes.",
    !waits && "Send WAIT after each write, since the primary acknowledges it before any replica has it.",
  ];
  return {
    ...(role === "primary" && { guarantee: obtained + caveat }),
    advice: adviceOf({
      failover: replicated.filter(Boolean).join(" "),
      restart: durable,
      "power-cut":
        rocksSync === "no" ? `Set ${kvrocksSync} to yes, so that a write is on disk before it is acknowledged.` : durable,
    }),
  };
}

class RedisRoles {
  private readonly target: Target;
  private readonly servers: Pick<Servers, "connect">;
  private readonly primary = remembered<Primary>();
  private readonly slots = remembered<number[]>();
  /** Whether each server should have the test's data. A server that loses it in a fault stays a member. */
  private readonly members = new Map<string, boolean | undefined>();

  constructor(target: Target, servers: Pick<Servers, "connect">) {
    this.target = target;
    this.servers = servers;
  }

  async ask(redis: Redis, { host }: Address, asked: StatusContext): Promise<ServerStatus | undefined> {
    const isBrief = !asked.needsDetails && this.members.get(host) === true;
    const responses = await pipeline(
      redis,
      isBrief
        ? [
            ["info", "replication"],
            ["info", "persistence"],
          ]
        : [["info"]],
    );
    const error = responses.find(isError);
    if (error !== undefined) throw error;
    const info = parseInfo(responses.join("\n"));
    const status = isSentinel(info) ? { role: "none" as const } : await this.roleFor(redis, host, info, asked);
    if (status === undefined || !asked.needsDetails) return status;
    return {
      ...status,
      ...productOf(info),
      ...(status.role !== "none" && (await detailsOf(redis, info, status.role, this.target))),
    };
  }

  private async roleFor(redis: Redis, host: string, info: Info, asked: StatusContext): Promise<ServerStatus | undefined> {
    const status = roleOf(info);
    if (status === undefined) return undefined;
    if (this.target.scheme === "redis+cluster") return this.roleInCluster(redis, host, info, status);
    if (this.members.get(host) === undefined) {
      const isNamed = this.target.scheme === "redis" && asked.servers.includes(host);
      this.members.set(host, isNamed || sharesData(host, info, await this.findPrimary(asked), asked));
    }
    const isMember = this.members.get(host);
    if (isMember === undefined) return undefined;
    return isMember ? status : { role: "none" };
  }

  private async roleInCluster(redis: Redis, host: string, info: Info, status: ServerStatus): Promise<ServerStatus> {
    if (info["cluster_enabled"] === "0") return { role: "none" };
    const wasMember = this.members.get(host) === true;
    // A replica that migrates to another shard has not failed.
    if (wasMember && status.role !== "primary") return status;
    const slots = await this.slots("", () =>
      Promise.all(setKeys.map(async (key) => Number(await redis.call("cluster", "keyslot", key)))),
    );
    const ranges = slotRangesOf(parseClusterNodes(await redis.call("cluster", "nodes"), host));
    const isMember = ranges.some(([first, last]) => slots.some((slot) => slot >= first && slot <= last));
    // A primary that has only given the test's slots to another shard has not failed.
    if (!isMember) return { role: wasMember && ranges.length === 0 ? "detached" : "none" };
    this.members.set(host, true);
    return status;
  }

  private findPrimary(asked: StatusContext): Promise<Primary> {
    const find = async (signal: AbortSignal): Promise<Primary> => {
      const redis = (await this.servers.connect(asked.servers[0]!, { ...asked, signal })) as Redis;
      return { host: redis.options.host!, info: parseInfo(await redis.info("replication")) };
    };
    return this.primary("", () => scoped(asked.signal, find));
  }
}

export function redisStatus(driver: Driver, target: Target, servers: Pick<Servers, "connect">): StatusFunction {
  const roles = new RedisRoles(target, servers);
  const own = credentialsOf(target.user, target.password);
  const ofSentinel = sentinelCredentialsOf(target);
  const logIn = (redis: Redis, { username, password }: Credentials): Promise<unknown> =>
    redis.call("auth", ...(username === undefined ? [] : [username]), password!);
  return statusThrough<Redis>(
    {
      greeting,
      async open(address, signal) {
        const tls = target.tls && (await tlsOf(target, address, signal));
        const redis = await open(new driver.Redis({ ...withoutRetries, ...address, ...tls }), signal);
        // A sentinel often has no password. Where one is needed and this fails, so does the next command.
        for (const credentials of [own, ofSentinel])
          if (credentials?.password !== undefined && (await logIn(redis, credentials).catch(() => false))) break;
        return redis;
      },
      identify,
      ask: (redis, address, asked) => roles.ask(redis, address, asked),
    },
    target,
  );
}
