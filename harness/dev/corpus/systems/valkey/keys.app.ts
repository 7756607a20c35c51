/** The same cluster with several keys. `migrate` moves the slot of each key to a random primary, so that migrations cross. */

import { type Asked, defineApp } from "seedquake/app";
import cluster, { port, route } from "./cluster.app.ts";
import { send } from "./resp.ts";

const keys = new Set<string>();

/** Every server is asked, and all but the slot's owner refuse. */
export async function migrate(key: string, { servers, signal }: Asked): Promise<void> {
  const target = servers[Math.floor(Math.random() * servers.length)]!;
  const id = await send(target, port, "CLUSTER MYID", signal);
  const slot = await send(target, port, `CLUSTER KEYSLOT ${key}`, signal);
  const command = `CLUSTER MIGRATESLOTS SLOTSRANGE ${slot} ${slot} NODE ${id}`;
  await Promise.allSettled(servers.map((server) => send(server, port, command, signal)));
}

export default defineApp({
  ...cluster,
  async operate(op, asked) {
    if (op.f === "migrate") {
      await Promise.allSettled([...keys].map((key) => migrate(key, asked)));
      return undefined;
    }
    keys.add(String(op["key"]));
    const command = op.f === "read" ? `GET ${op["key"]}` : `SET ${op["key"]} ${op["value"]}`;
    const reply = await route(asked.servers[0]!, command, asked.signal);
    if (op.f !== "read") return undefined;
    return reply === null ? null : Number(reply);
  },
});
