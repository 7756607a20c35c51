/** --shard: which part of the seeds this machine runs, given as 2/4 or read from the variables of the CI server. */

import type { Shard } from "../../campaign/journal/slices.ts";
import { UsageError } from "../usage.ts";

interface Server {
  readonly index: string;
  readonly of: string;
  /** The first index that the server uses. */
  readonly from: 0 | 1;
}

/** GitLab (`parallel: 4`), Kubernetes (an indexed Job sets only the index; pass its `completions` as JOB_COMPLETIONS), CircleCI, Buildkite. */
const servers: readonly Server[] = [
  { index: "CI_NODE_INDEX", of: "CI_NODE_TOTAL", from: 1 },
  { index: "JOB_COMPLETION_INDEX", of: "JOB_COMPLETIONS", from: 0 },
  { index: "CIRCLE_NODE_INDEX", of: "CIRCLE_NODE_TOTAL", from: 0 },
  { index: "BUILDKITE_PARALLEL_JOB", of: "BUILDKITE_PARALLEL_JOB_COUNT", from: 0 },
];

/** "2/4", or "auto". @throws UsageError */
export function readShard(text: string, env: Readonly<Record<string, string | undefined>>): Shard {
  if (text === "auto") return readCiShard(env);
  const [, index, of] = /^(\d{1,6})\/(\d{1,6})$/.exec(text) ?? [];
  const none = Number(index) > Number(of) && Number(of) > 0 ? `; there is no shard ${index} of ${of}` : "";
  return validateShard(Number(index), Number(of), `--shard ${text}: expected index/total, such as 2/4, or auto${none}`);
}

function readCiShard(env: Readonly<Record<string, string | undefined>>): Shard {
  const server = servers.find(({ index }) => env[index] !== undefined);
  if (server === undefined) {
    const names = servers.map(({ index }) => index).join(", ");
    throw new UsageError(
      `--shard auto: expected one of ${names} in the environment, found none; write the shard yourself, such as 2/4`,
      "shards",
    );
  }
  const [index, of] = [env[server.index]!, env[server.of]];
  if (of === undefined || of === "")
    throw new UsageError(
      `--shard auto: ${server.index} is ${index}, but ${server.of} is not set; set it to the number of shards, or write the shard yourself, such as 2/4`,
      "shards",
    );
  const message = `--shard auto: expected ${server.index} and ${server.of} to be an index (from ${server.from}) and a count, found "${index}" and "${of}"`;
  return validateShard(/^\d+$/.test(index) ? Number(index) - server.from + 1 : Number.NaN, Number(of), message);
}

function validateShard(index: number, of: number, otherwise: string): Shard {
  if (!Number.isSafeInteger(index) || !Number.isSafeInteger(of) || index < 1 || of < 1 || index > of)
    throw new UsageError(otherwise, "shards");
  return { index, of };
}
