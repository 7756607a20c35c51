/** The same cluster, in which the first request moves an empty slot from redis2 to redis1 while redis4 replaces redis1. */

import { setTimeout as sleep } from "node:timers/promises";
import { defineApp } from "seedquake/app";
import app, { route } from "./cluster.app.ts";
import { send } from "./resp.ts";

const slot = 6000;
let isDone = false;

async function importDuringFailover(signal: AbortSignal): Promise<void> {
  const sourceId = await send("redis2", signal, "CLUSTER MYID");
  const targetId = await send("redis1", signal, "CLUSTER MYID");
  await send("redis1", signal, `CLUSTER SETSLOT ${slot} IMPORTING ${sourceId}`);
  await send("redis2", signal, `CLUSTER SETSLOT ${slot} MIGRATING ${targetId}`);
  await send("redis4", signal, "CLUSTER FAILOVER");
  await sleep(Math.random() * 4);
  await send("redis1", signal, `CLUSTER SETSLOT ${slot} NODE ${targetId}`);
  await send("redis2", signal, `CLUSTER SETSLOT ${slot} NODE ${targetId}`);
}

export default defineApp({
  ...app,
  maintenance: [],
  async operate(_op, { server, signal }) {
    // This key is in a slot of redis1.
    await route(server, "INCR b", signal);
    if (isDone) return undefined;
    isDone = true;
    await importDuringFailover(signal);
    return undefined;
  },
});
