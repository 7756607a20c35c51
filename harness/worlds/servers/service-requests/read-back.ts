/** Reads the acknowledged values of a round trip until all have come back, or their time is up. */

import type { Op, RoundTrip } from "../../../workloads/workload.ts";

/** It sends the reads, and lets time pass. All times are virtual, in µs. */
export interface Reader {
  nowUs(): number;
  /** Returns the result of the read, or undefined if it has failed. */
  read(op: Op): unknown;
  /** Returns false if the run has ended. */
  wait(us: number): boolean;
}

export interface ReadBackOptions extends Pick<RoundTrip, "readsEachValue"> {
  readonly jobs: readonly number[];
  /** An earlier wait has not brought these back, so they get no further time. */
  readonly overdue?: ReadonlySet<number>;
  /** The time is up when no value has come back for so long, in µs. So a worker may have a long backlog. */
  readonly patienceUs: number;
  /** Without faults, the response of a read has a value so many times. */
  readonly shown?: number | undefined;
}

export interface ReadBack {
  /** By job: how often its value has come back. */
  readonly found: ReadonlyMap<number, number>;
  readonly missing: readonly number[];
  /** The reads of these jobs have kept failing. */
  readonly unread: readonly number[];
}

/** The pause between two rounds begins with this, in µs, and then doubles. */
const firstPauseUs = 250_000;
/** A round ends after so many failures in a row. */
const maxFailures = 3;
/** Reads that fail at the deadline get so many rounds, since a pool may still have dead connections. */
const lastRounds = 8;

class Poll {
  readonly found = new Map<number, number>();
  /** The latest reads of these jobs were overdue, and have not shown them. */
  readonly missing = new Set<number>();
  private readonly reader: Reader;
  private readonly options: ReadBackOptions;

  constructor(reader: Reader, options: ReadBackOptions) {
    this.reader = reader;
    this.options = options;
  }

  get open(): number[] {
    return this.options.jobs.filter((job) => !this.found.has(job) && !this.missing.has(job));
  }

  /** Reads each open value once. */
  round(isLate: boolean): void {
    const { readsEachValue, overdue, shown = 1 } = this.options;
    let failures = 0;
    for (const jobs of readsEachValue ? this.open.map((job) => [job]) : [this.open]) {
      const isOverdue = isLate || jobs.every((job) => overdue?.has(job));
      const op = {
        f: "done",
        ...(readsEachValue && { job: jobs[0] }),
        ...(shown > 1 && { shown }),
        ...(isOverdue && { isOverdue }),
      };
      const result = this.reader.read(op);
      failures = result === undefined ? failures + 1 : 0;
      if (failures === maxFailures) return;
      if (result !== undefined) this.note(jobs, Array.isArray(result) ? result : [], isOverdue);
    }
  }

  private note(jobs: readonly number[], result: readonly unknown[], isOverdue: boolean): void {
    for (const job of jobs) {
      const times = result.filter((one) => one === job).length;
      if (times > 0) this.found.set(job, times);
      else if (isOverdue) this.missing.add(job);
    }
  }
}

export function readBack(reader: Reader, options: ReadBackOptions): ReadBack {
  const { patienceUs, overdue } = options;
  const poll = new Poll(reader, options);
  let deadlineUs = reader.nowUs() + patienceUs;
  for (let pauseUs = firstPauseUs, lateRounds = 0; poll.open.length > 0 && lateRounds < lastRounds; pauseUs *= 2) {
    const isLate = reader.nowUs() >= deadlineUs;
    const before = poll.found.size;
    poll.round(isLate);
    if (poll.found.size > before) {
      [deadlineUs, lateRounds] = [reader.nowUs() + patienceUs, 0];
      for (const job of poll.missing) if (!overdue?.has(job)) poll.missing.delete(job);
    } else if (isLate) lateRounds++;
    // A list that has only old losses left needs one more read, which is marked as overdue.
    const needsTime = poll.open.some((job) => !overdue?.has(job)) || poll.found.size === before;
    const leftUs = Math.max(firstPauseUs, deadlineUs - reader.nowUs());
    if (poll.open.length > 0 && needsTime && !reader.wait(Math.min(pauseUs, leftUs))) break;
  }
  return { found: poll.found, missing: [...poll.missing], unread: poll.open };
}
