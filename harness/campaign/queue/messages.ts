/**
 * The messages between a coordinator and its workers, and their Redis keys. Messages are JSON: names, hashes, seeds and totals.
 * A worker reads scenarios and code from its own checkout.
 */

import type { StrategyName } from "../../scenario/index.ts";
import type { UsedImage } from "../../scenario/user-files.ts";
import type { RunInputs } from "../../sim/servers/inputs.ts";
import type { Tally } from "../executors/executor.ts";

/** BullMQ's keys begin with it too. Each campaign has a queue of its own, named by its id. */
export const prefix = "seedquake";

export const keys = {
  /** A set of ids. */
  campaigns: `${prefix}:campaigns`,
  /** An `Announcement`. It expires when its coordinator is gone. */
  announcement: (id: string): string => `${prefix}:${id}:announcement`,
  /** A hash with a `Presence` for each worker's name. The coordinator takes it away, and living workers write it again. */
  presence: (id: string): string => `${prefix}:${id}:presence`,
  /** A list of `Result`. */
  results: (id: string): string => `${prefix}:${id}:results`,
  /** What a worker makes again after its queue was removed. */
  leftovers: (id: string): string[] =>
    ["meta", "events", "stalled-check", "results", "presence"].map((name) => `${prefix}:${id}:${name}`),
} as const;

/** How often both sides renew what they have written. */
export const tickMs = 1_000;
/** What nobody renews expires after this long. */
export const expirySeconds = 30;

/** What must be equal on two machines, so that a seed gives the same run. */
export interface Installation {
  readonly node: string;
  /** Its version, and the hash of its code. */
  readonly seedquake: string;
  /** The name and hash of the lock file. */
  readonly packages: string;
}

export interface Announcement extends Installation {
  /** The scenario files, from the folder in which both sides were started. */
  readonly files: readonly string[];
  readonly strategy?: StrategyName | undefined;
  /** The hash of the code that they name. */
  readonly own?: string | undefined;
  /** That hash covers their digests too, but cannot tell which one differs. */
  readonly images?: readonly UsedImage[] | undefined;
  /** By `campaignKey`, which holds the hash of each. */
  readonly scenarios: readonly string[];
  /** One for each app. An app also depends on what no hash covers, such as its .env file. */
  readonly samples?: readonly Sample[];
}

/** A run of the coordinator, which a worker must be able to repeat. */
export interface Sample {
  /** By `campaignKey`. */
  readonly scenario: string;
  readonly seed: number;
  readonly digest: string;
  readonly inputs?: RunInputs | undefined;
}

/** A worker serves the campaign with so many threads, or says why it does not. */
export type Presence = { readonly threads: number } | { readonly refuses: string };

export interface Job {
  /** By `campaignKey`. */
  readonly scenario: string;
  readonly firstSeed: number;
  readonly count: number;
  readonly bail: boolean;
  readonly twice: boolean;
  /** See `BatchTask` for these two. */
  readonly once?: boolean | undefined;
  readonly knownStalls?: readonly string[] | undefined;
}

export interface Result {
  /** The job's id. */
  readonly id: string;
  readonly tally: Tally;
}
