/** A Redis primary with a replica, watched by three sentinels. Clients ask a sentinel for the primary before each command. */

import { writeFileSync } from "node:fs";
import { type CommandNode, defineApp } from "seedquake/app";
import { send } from "./resp.ts";

/** Redis writes an address as two words. */
const place = (node: CommandNode, of: string): string[] => node.address(of).split(":");

/** Both kinds tell others the address of their proxy, or the others would get past the faults. */
function configure(node: CommandNode, lines: readonly string[]): string {
  const file = `${node.folder}/redis.conf`;
  writeFileSync(file, ["bind 127.0.0.1", `port ${node.port()}`, ...lines, ""].join("\n"));
  return file;
}

export default defineApp({
  description: "a counter in Redis with Sentinel",
  roles: {
    sentinel: {
      nodes: 3,
      ports: { client: 26379 },
      command(node) {
        const [primary, ...replicas] = node.nodes("redis");
        const file = configure(node, [
          "sentinel announce-ip 127.0.0.1",
          `sentinel announce-port ${place(node, node.id)[1]}`,
          `sentinel monitor main ${place(node, primary!).join(" ")} ${Math.floor(node.peers.length / 2) + 1}`,
          `sentinel down-after-milliseconds main ${node.env["DOWN_AFTER_MS"] ?? 30_000}`,
          "sentinel failover-timeout main 2000",
          // A sentinel would find them by itself, but looks only every 10 s.
          ...replicas.map((replica) => `sentinel known-replica main ${place(node, replica).join(" ")}`),
        ]);
        return ["redis-server", file, "--sentinel"];
      },
    },
    redis: {
      nodes: 2,
      ports: { client: 6379 },
      command: (node) => [
        "redis-server",
        configure(node, [
          'save ""',
          "repl-diskless-sync-delay 0",
          `replica-announce-port ${place(node, node.id)[1]}`,
          ...(node.id === node.peers[0] ? [] : [`replicaof ${place(node, node.peers[0]!).join(" ")}`]),
        ]),
      ],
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
  async operate(op, { servers, client, signal }) {
    const sentinel = servers[(Number(client.slice(1)) - 1) % servers.length]!;
    const [host, port] = (await send(sentinel, 26379, "SENTINEL GET-MASTER-ADDR-BY-NAME main", signal)) as [string, string];
    if (op.f === "read") return Number(await send(host, Number(port), "GET total", signal));
    return void (await send(host, Number(port), `INCRBY total ${op["value"]}`, signal));
  },
});
