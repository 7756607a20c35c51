/** Valkey Cluster with three primaries and no replicas. `migrate` makes each of them hand one slot to the next. */

import { lookup } from "node:dns/promises";
import { type Asked, defineApp } from "seedquake/app";
import { send } from "./resp.ts";

export const port = 6379;
const slots = 16_384;
const firstSlotOf = (index: number): number => Math.ceil((index * slots) / 3);

/** Follows one redirection. */
export async function route(server: string, command: string, signal: AbortSignal): Promise<unknown> {
  return send(server, port, command, signal).catch((error: Error) => {
    const owner = /^MOVED \d+ (.+):/.exec(error.message)?.[1];
    if (owner === undefined) throw error;
    return send(owner, port, command, signal);
  });
}

let isFormed = false;

async function ready({ servers, signal }: Asked): Promise<boolean> {
  if (!isFormed) {
    for (const [i, server] of servers.entries()) {
      await send(server, port, `CLUSTER SET-CONFIG-EPOCH ${i + 1}`, signal);
      await send(server, port, `CLUSTER ADDSLOTSRANGE ${firstSlotOf(i)} ${firstSlotOf(i + 1) - 1}`, signal);
    }
    for (const server of servers.slice(1))
      await send(servers[0]!, port, `CLUSTER MEET ${(await lookup(server)).address} ${port}`, signal);
    isFormed = true;
  }
  for (const server of servers) {
    const ranges = await send(server, port, "CLUSTER SLOTS", signal);
    if (!Array.isArray(ranges) || ranges.length < servers.length) return false;
  }
  return true;
}

async function migrate({ servers, signal }: Asked): Promise<void> {
  const ids = await Promise.all(servers.map((server) => send(server, port, "CLUSTER MYID", signal)));
  const offset = Math.floor(Math.random() * 1_000);
  const migrations = servers.map((server, i) => {
    const slot = firstSlotOf(i) + offset;
    return send(server, port, `CLUSTER MIGRATESLOTS SLOTSRANGE ${slot} ${slot} NODE ${ids[(i + 1) % ids.length]}`, signal);
  });
  await Promise.all(migrations);
}

export default defineApp({
  roles: {
    valkey: {
      executable: "./release/bin/valkey-server",
      nodes: 3,
      ports: { client: port, bus: 16379 },
      config: (node) => ({
        "valkey.conf": [
          `bind ${node.host}`,
          `port ${node.port("client")}`,
          `cluster-port ${node.port("bus")}`,
          `dir ${node.folder}`,
          "protected-mode no",
          "cluster-enabled yes",
          "appendonly yes",
          "appendfsync always",
          "crash-memcheck-enabled no",
        ].join("\n"),
      }),
      args: (node) => [`${node.folder}/valkey.conf`],
    },
  },
  timeoutMs: 500,
  maintenance: ["migrate"],
  facts: { paused: /Pausing writes/ },
  ready,
  async operate(op, asked) {
    if (op.f === "migrate") return migrate(asked);
    const command = op.f === "read" ? "GET x" : `SET x ${op["value"]}`;
    const reply = await route(asked.servers[0]!, command, asked.signal);
    if (op.f !== "read") return undefined;
    return reply === null ? null : Number(reply);
  },
});
