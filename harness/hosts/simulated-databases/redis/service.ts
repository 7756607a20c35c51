/** `redis()` as a service: checks its options, and starts the server in each new process. */

import type { RedisOptions } from "../../common/define.ts";
import type { Files } from "../../machine/disk/files.ts";
import { BundleError } from "../../nodejs/modules/bundle.ts";
import type { Service } from "../service.ts";
import { syncAfterMs } from "./append-only.ts";
import { startRedis } from "./hosted.ts";
import { RedisReplica } from "./replica.ts";

export const redisService: Service<RedisOptions, RedisOptions> = {
  async build(options, { app, role }) {
    const { appendfsync, replicas = 0 } = options;
    const refuse = (field: keyof RedisOptions, expected: string): never => {
      throw new BundleError(
        `${app}: expected ${expected} as \`${field}\` of the role ${role}, found ${JSON.stringify(options[field])}`,
      );
    };
    if (appendfsync !== undefined && !Object.keys(syncAfterMs).includes(appendfsync))
      refuse("appendfsync", '"always", "everysec" or "no"');
    if (replicas !== 0 && replicas !== 1) refuse("replicas", "0 or 1");
    const restart = appendfsync === undefined ? { loss: "it keeps no data without `appendfsync`" } : {};
    return { built: options, hasReplica: replicas === 1, restart };
  },

  load({ appendfsync, replicas }) {
    /** By machine, as a replica outlives the primary's process. */
    const replicaOf = new WeakMap<Files, RedisReplica>();
    return {
      start(proc, isPromoted) {
        const { files } = proc.host;
        if (replicas === 1 && !replicaOf.has(files)) replicaOf.set(files, new RedisReplica());
        const replica = replicaOf.get(files);
        if (isPromoted) replica?.promote();
        return startRedis(proc, appendfsync, replica);
      },
    };
  },
};
