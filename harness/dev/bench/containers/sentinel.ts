/** Three Redis servers and three Sentinels with fixed addresses, and a plain client for them. */

import { Redis } from "ioredis";
import { type System, subnet } from "./system.ts";

const stores = ["redis1", "redis2", "redis3"];
const entries = ["sentinel1", "sentinel2", "sentinel3"];
const firstPrimary = `${subnet}.11 6379`;

/** The server keeps the configuration that it rewrites on its volume. */
function service(host: number, settings: readonly string[], flag = ""): object {
  const text = ["protected-mode no", ...settings, ""].join("\\n");
  const configure = `[ -s my.conf ] || { printf '${text}' > my.conf; sync; }`;
  return {
    command: ["sh", "-c", `${configure}; exec redis-server my.conf ${flag}`],
    networks: { default: { ipv4_address: `${subnet}.${host}` } },
  };
}

const storeSettings = (index: number): string[] => ["appendonly yes", ...(index > 0 ? [`replicaof ${firstPrimary}`] : [])];
const sentinelSettings = [
  `sentinel monitor main ${firstPrimary} 2`,
  "sentinel down-after-milliseconds main 5000",
  "sentinel failover-timeout main 10000",
];

function connect(host: string, port: number, signal: AbortSignal): Redis {
  signal.throwIfAborted();
  const redis = new Redis(port, host, { retryStrategy: () => null, enableReadyCheck: false, protocol: 2, disconnectTimeout: 0 });
  signal.addEventListener("abort", () => redis.disconnect());
  return redis.on("error", () => {});
}

/** Returns a function that looks up what this Sentinel knows about the primary. */
async function describePrimary(host: string, signal: AbortSignal): Promise<(field: string) => string> {
  const list = (await connect(host, 26379, signal).call("SENTINEL", "MASTER", "main")) as string[];
  return (field) => list[list.indexOf(field) + 1]!;
}

export const sentinel: System = {
  title: "Redis with Sentinel",
  program: "redis-server",
  services: Object.fromEntries([
    ...stores.map((name, i) => [name, service(11 + i, storeSettings(i))]),
    ...entries.map((name, i) => [name, service(21 + i, sentinelSettings, "--sentinel")]),
  ]),
  connect: `redis+sentinel://${entries}/main?wait=off`,
  entries,
  stores,
  async open(host, signal) {
    // Sentinel's documentation prescribes this command for clients.
    const [primary] = (await connect(host, 26379, signal).call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "main")) as string[];
    const redis = connect(primary!, 6379, signal);
    return {
      host: primary!,
      add: (value) => redis.sadd("numbers", value),
      read: async () => (await redis.smembers("numbers")).map(Number),
      async recycleLog() {
        for (let i = 0; i < 10; i++) await redis.set("bulk", "x".repeat(128 * 1_024));
        await redis.del("bulk");
      },
    };
  },
  async roleOf(host, signal) {
    const info = await connect(host, 6379, signal).info("replication");
    if (info.includes("role:master")) return "primary";
    return info.includes("master_link_status:up") ? "replica" : "detached";
  },
  async isReady(host, signal) {
    const field = await describePrimary(host, signal);
    return Number(field("num-slaves")) >= 2 && Number(field("num-other-sentinels")) >= 2;
  },
};
