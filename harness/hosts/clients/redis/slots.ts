/** Moves a slot of Redis Cluster with the steps of `redis-cli --cluster reshard`. */

import type { Redis } from "ioredis";
import { NotDone } from "../../common/define.ts";
import { pick, UnavailableError } from "../maintenance.ts";
import { type Administrator, administer } from "./administrator.ts";
import type { ClusterNode } from "./cluster-nodes.ts";

const migrateTimeoutMs = 10_000;
const keysPerBatch = 100;

/** Moves the slot of one of the workload's keys to another primary, and returns its number. */
export async function moveSlot(admin: Administrator): Promise<number> {
  const primaries = await admin.clusterPrimaries();
  if (primaries.length < 2) throw new UnavailableError("the cluster has only one primary");
  for (const source of primaries) {
    const slot = await admin.at(source, findSlot);
    if (slot === undefined) continue;
    const destination = pick(primaries.filter((one) => one !== source));
    await admin.at(destination, (to) => admin.at(source, (from) => transfer(admin, slot, { from, to, source, destination })));
    return slot;
  }
  throw new NotDone("no primary has a key of the test");
}

async function findSlot(redis: Redis): Promise<number | undefined> {
  const keys = ((await administer(redis, "KEYS", "seedquake:*")) as string[]).sort();
  return keys.length === 0 ? undefined : Number(await administer(redis, "CLUSTER", "KEYSLOT", pick(keys)));
}

type Ends = Record<"from" | "to", Redis> & Record<"source" | "destination", ClusterNode>;

async function transfer({ asked }: Administrator, slot: number, { from, to, source, destination }: Ends): Promise<void> {
  const { user, password } = asked.target;
  const login = password === undefined ? [] : user === undefined ? ["AUTH", password] : ["AUTH2", user, password];
  const setSlot = (redis: Redis, ...args: string[]): Promise<unknown> => administer(redis, "CLUSTER", "SETSLOT", slot, ...args);
  const migrate = (keys: readonly string[]): Promise<unknown> =>
    administer(from, "MIGRATE", destination.host, destination.port, "", 0, migrateTimeoutMs, ...login, "KEYS", ...keys);
  // A user who may not migrate would leave the slot open.
  await migrate(["seedquake:absent"]).catch((error: unknown) => {
    if (error instanceof UnavailableError) throw error;
  });
  await setSlot(to, "IMPORTING", source.id);
  await setSlot(from, "MIGRATING", destination.id);
  for (;;) {
    const keys = (await administer(from, "CLUSTER", "GETKEYSINSLOT", slot, keysPerBatch)) as string[];
    if (keys.length === 0) break;
    await migrate(keys);
  }
  await setSlot(to, "NODE", destination.id);
  await setSlot(from, "NODE", destination.id);
}
