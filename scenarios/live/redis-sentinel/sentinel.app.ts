/** A Redis primary with a replica, watched by three sentinels. Clients use ioredis, which asks the sentinels for the primary. */

import type { Redis } from "ioredis";
import { type CommandNode, defineApp } from "seedquake/app";
import { send } from "./resp.ts";

/** Redis writes an address as two words. */
const place = (node: CommandNode, of: string): string => node.address(of).replace(":", " ");
/** With --live, both kinds must tell others the port of their proxy, or the others would get past the faults. */
const publicPort = (node: CommandNode): string => node.address(node.id).split(":")[1]!;

function configure(node: CommandNode, lines: readonly string[]): Record<string, string> {
  const common = [`bind ${node.host}`, `port ${node.port()}`, "protected-mode no", `dir ${node.folder}`];
  return { "redis.conf": [...common, ...lines, ""].join("\n") };
}

const explain = (cause: unknown) => Promise.reject(new Error("ioredis cannot be loaded; run: npm install ioredis", { cause }));

let connection: Redis | undefined;

/** The library is imported here, so that the scenario can be listed without it. */
async function connect(sentinels: readonly string[]): Promise<Redis> {
  const { Redis } = await import("ioredis").catch(explain);
  connection ??= new Redis({
    name: "main",
    sentinels: sentinels.map((host) => ({ host, port: 26379 })),
    failoverDetector: true,
    // A command that is sent again could count twice.
    autoResendUnfulfilledCommands: false,
    maxRetriesPerRequest: 0,
  }).on("error", () => {});
  return connection;
}

export default defineApp({
  description: "a counter in Redis with Sentinel",
  roles: {
    sentinel: {
      executable: "redis-server",
      install: "sudo apt-get install redis-server",
      nodes: 3,
      ports: { client: 26379 },
      args: (node) => [`${node.folder}/redis.conf`, "--sentinel"],
      config(node) {
        const [primary, ...replicas] = node.nodes("redis");
        return configure(node, [
          `sentinel announce-ip ${node.host}`,
          `sentinel announce-port ${publicPort(node)}`,
          `sentinel monitor main ${place(node, primary!)} ${Math.floor(node.peers.length / 2) + 1}`,
          `sentinel down-after-milliseconds main ${node.env["DOWN_AFTER_MS"] ?? 30_000}`,
          "sentinel failover-timeout main 2000",
          // A sentinel would find them by itself, but looks only every 10 s.
          ...replicas.map((replica) => `sentinel known-replica main ${place(node, replica)}`),
        ]);
      },
    },
    redis: {
      executable: "redis-server",
      install: "sudo apt-get install redis-server",
      nodes: 2,
      ports: { client: 6379 },
      args: (node) => [`${node.folder}/redis.conf`],
      config: (node) =>
        configure(node, [
          'save ""',
          "repl-diskless-sync-delay 0",
          `replica-announce-port ${publicPort(node)}`,
          ...(node.index === 0 ? [] : [`replicaof ${place(node, node.peers[0]!)}`]),
        ]),
    },
  },
  facts: { "fail-over": /\+switch-master main/ },
  async ready({ servers, nodes, signal }) {
    const roles = await Promise.all(nodes("redis").map((redis) => send(redis, 6379, "ROLE", signal) as Promise<unknown[]>));
    const known = await Promise.all(
      servers.map((one) => send(one, 26379, "SENTINEL SENTINELS main", signal) as Promise<unknown[]>),
    );
    return roles.slice(1).every((role) => role[3] === "connected") && known.every(({ length }) => length === servers.length - 1);
  },
  async setup({ servers }) {
    await connect(servers);
  },
  async operate(op, { servers }) {
    const redis = await connect(servers);
    if (op.f === "read") return Number(await redis.get("total"));
    return void (await redis.incrby("total", op["value"] as number));
  },
});
