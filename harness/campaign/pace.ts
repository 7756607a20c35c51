/** Chooses the batch size of a campaign, and how many runs may be pending at once. Neither changes a result. */

import type { Tally } from "./executors/executor.ts";

/** A batch repeats its first seed, so this is also how often determinism is checked. */
export const largestBatch = 50;
/** Where runs are long, at most one in this many seeds is run again. */
const seedsPerRepetition = 20;
/** With "none", a run that took this long is not repeated to check its determinism, but only for the trace of a failure, which forks a kept boot. */
export const maxRepeatedMs = 30_000;

/** Where a campaign stands. */
export interface Standing {
  readonly workers: number;
  /** The runs that were handed out, and those of them that have come back. */
  readonly submitted: number;
  readonly done: number;
  readonly elapsedMs: number;
}

export interface Pace {
  /** The number of runs in the next task. */
  size(now: Standing): number;
  /** How many tasks may be pending. */
  ahead(now: Standing): number;
  learn?(tally: Tally): void;
}

/** Where a time ends the campaign, a batch is to take about this long, or one run. No job of a queue is meant to be shorter. */
const briefMs = 200;

/** Each worker gets at least four batches. */
export function batchSize(count: number, workers: number): number {
  return workers === 0 ? largestBatch : Math.max(1, Math.min(largestBatch, Math.ceil(count / (workers * 4))));
}

/**
 * Whether the next batch, with `size` of the campaign's `count` seeds, runs its first seed again. Short batches must not repeat more seeds
 * than full ones would, so only a batch in which a full one would have begun does.
 */
export function checksRepetition(size: number, count: number, { workers, submitted }: Standing, areRunsLong: boolean): boolean {
  const full = Math.max(batchSize(count, workers), areRunsLong ? seedsPerRepetition : 0);
  const nextFullStart = Math.ceil(submitted / full) * full;
  return nextFullStart < submitted + size;
}

/**
 * For this machine's threads, each of which has its next batch waiting. `areRunsLong`: a run takes seconds, so each is a batch of its own.
 * Otherwise minutes would pass without progress, and before a failure is reported.
 */
export function paceOfThreads(count: number, timeMs: number | undefined, areRunsLong = false): Pace {
  return {
    size({ workers, submitted, done, elapsedMs }) {
      if (areRunsLong) return 1;
      const whole = batchSize(count, workers);
      // The last batches are shorter, so that no worker waits long for another.
      const size = workers < 2 ? whole : Math.min(whole, Math.ceil(Math.max(whole / 8, (count - submitted) / (workers * 2))));
      if (timeMs === undefined) return size;
      return Math.max(1, Math.min(size, Math.floor((briefMs * done) / Math.max(1, workers * elapsedMs))));
    },
    ahead: ({ workers }) => Math.max(1, workers * 2),
  };
}

/** A job of a queue is to take about this long. It is what a killed worker loses, and how long a stopping one takes. */
const jobMs = 5_000;
/** A job takes the coordinator a few ms, so with thousands of threads jobs are longer. */
const maxJobsPerSecond = 200;
/** The runs of a job while their speed is not known. */
const firstJob = 10;
/** Results count in the order of their seeds. With so many jobs for each thread, the others go on while that of a lost worker returns. */
const maxAhead = 16;

/** For workers that come and go. Jobs get shorter towards the end, so that all finish together. `areRunsLong`: see `paceOfThreads`. */
export function paceOfQueue(count: number, timeMs: number | undefined, areRunsLong = false): Pace {
  let runMs: number | undefined;
  let jobs = 0;
  return {
    size({ workers, submitted, elapsedMs }) {
      const share = Math.ceil((count - submitted) / (workers * 3));
      if (runMs === undefined) return areRunsLong ? 1 : Math.min(share, firstJob);
      const leftMs = (timeMs ?? Number.POSITIVE_INFINITY) - elapsedMs;
      const wantedMs = Math.min(jobMs, share * runMs, leftMs / maxAhead);
      return Math.ceil(Math.max(briefMs, (workers * 1_000) / maxJobsPerSecond, wantedMs) / runMs);
    },
    ahead: ({ workers }) => Math.min(workers * maxAhead, workers * 2 + (jobs >> 2)),
    learn({ tookMs, part }) {
      jobs++;
      runMs = Math.max(0.01, tookMs / part.runs);
    },
  };
}
