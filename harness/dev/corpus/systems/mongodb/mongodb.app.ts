/**
 * A sharded MongoDB: a router, a configuration server and two shards, each a replica set of one. Transactions use `snapshot` and
 * `majority`, and a commit with an unknown outcome is retried, as the drivers do.
 */

import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { type Document, Long, UUID } from "bson";
import { type CommandNode, defineApp } from "seedquake/app";
import { command } from "./mongodb-wire.ts";

const socketTimeoutMs = 300;
const setupTimeoutMs = 20_000;

const common = [
  "--bind_ip_all",
  "--port=27017",
  "--nounixsocket",
  "--quiet",
  "--setParameter=diagnosticDataCollectionEnabled=false",
];
const storage = [
  "--oplogSize=16",
  "--wiredTigerCacheSizeGB=0.25",
  "--wiredTigerEngineConfigString=log=(file_max=1MB,prealloc=false)",
];
const ports = { client: 27017 };

const mongod = (kind: string) => ({
  executable: "./release/bin/mongod",
  ports,
  args: (node: CommandNode) => [kind, `--replSet=${node.id}`, `--dbpath=${node.folder}`, ...storage, ...common],
});

async function administer(host: string, body: Document): Promise<void> {
  const response = await command(host, { ...body, $db: "admin" }, setupTimeoutMs);
  if (!response.ok && response.codeName !== "AlreadyInitialized") throw new Error(`${host}: ${response.errmsg}`);
}

/** A timeout or a broken connection gives an empty response. */
const route = (body: Document): Promise<Document> => command("router", body, socketTimeoutMs).catch(() => ({}));

let lsid: Document | undefined;
let txnNumber = 0;

export default defineApp({
  roles: {
    router: { executable: "./release/bin/mongos", ports, args: ["--configdb=config/config:27017", ...common] },
    config: mongod("--configsvr"),
    shard: { ...mongod("--shardsvr"), nodes: 2 },
  },
  timeoutMs: setupTimeoutMs,
  async ready({ nodes }) {
    for (const id of ["config", ...nodes("shard")])
      await administer(id, {
        replSetInitiate: { _id: id, configsvr: id === "config", members: [{ _id: 0, host: `${id}:27017` }] },
      });
    for (const id of nodes("shard")) await administer("router", { addShard: `${id}/${id}:27017` });
    await administer("router", { enableSharding: "test" });
    await administer("router", { shardCollection: "test.lists", key: { _id: "hashed" }, numInitialChunks: 2 });
  },
  async operate(op, { signal }) {
    lsid ??= { id: new UUID(randomUUID()) };
    const transaction = { lsid, txnNumber: Long.fromNumber(++txnNumber), autocommit: false };
    const steps: unknown[] = [];
    let recoveryToken: unknown;
    for (const [f, _id, value] of op["value"] as [string, string, unknown][]) {
      const append = { update: "lists", updates: [{ q: { _id }, u: { $push: { items: value } }, upsert: true }] };
      const start = steps.length === 0 && { startTransaction: true, readConcern: { level: "snapshot" } };
      const response = await route({
        ...(f === "r" ? { find: "lists", filter: { _id } } : append),
        ...transaction,
        ...start,
        $db: "test",
      });
      if (!response.ok || response.writeErrors) {
        await route({ abortTransaction: 1, ...transaction, $db: "admin" });
        return false;
      }
      recoveryToken = response.recoveryToken;
      steps.push([f, _id, f === "r" ? (response.cursor.firstBatch[0]?.items ?? []) : value]);
    }
    for (;;) {
      const response = await route({
        commitTransaction: 1,
        ...transaction,
        recoveryToken,
        writeConcern: { w: "majority" },
        $db: "admin",
      });
      if (response.ok && !response.writeConcernError) return steps;
      // This label means that the transaction has no effect, and that the client may run it again.
      if (response.errorLabels?.includes("TransientTransactionError")) return false;
      await sleep(100, undefined, { signal });
    }
  },
});
