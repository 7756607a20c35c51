/**
 * The executor of a queue. It hands a campaign's runs to workers on other machines, and leaves shrinking and all else to this machine's
 * threads. It alone knows which jobs are open, so Redis may lose everything: what is missing there is added again, and a result counts once.
 */

import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { Queue } from "bullmq";
import { countOf } from "../../text/count.ts";
import { visible } from "../../text/data.ts";
import { formatUs } from "../../text/units.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { Executor, OnCosts, ShrinkProgress, Tally } from "../executors/executor.ts";
import { type ExecutorOptions, openExecutor } from "../executors/open.ts";
import type { BatchTask, ResultOf, Task } from "../executors/tasks.ts";
import { campaignKey } from "../journal/journal.ts";
import type { Address } from "./address.ts";
import { Connection, ignore, type Libraries, loadLibraries } from "./connection.ts";
import { type Announcement, expirySeconds, type Job, keys, type Presence, prefix, type Result, tickMs } from "./messages.ts";

export interface CoordinatorOptions {
  readonly address: Address;
  /** May make runs on this machine. */
  readonly announce: (executor: Executor) => Promise<Announcement>;
  /** After this long without a sign of a worker, the campaign is lost. */
  readonly timeoutMs: number;
  readonly threads: ExecutorOptions;
  readonly say: (line: string) => void;
}

interface OpenJob {
  readonly id: string;
  readonly task: BatchTask;
  readonly data: Job;
  resolve(tally: Tally | undefined): void;
}

/** A worker that has been silent for this long does not count. */
const goneMs = 5 * tickMs;
/** Redis holds so many jobs for each thread: the one that it works at, and its next. */
const jobsOfThread = 2;
const jobOptions = { attempts: 3, removeOnComplete: true } as const;

export class Coordinator implements Executor {
  /** Why the campaign cannot be finished, as the first half of a sentence. */
  lost: string | undefined;
  private readonly options: CoordinatorOptions;
  private readonly libraries: Libraries;
  private readonly id = randomUUID();
  private link: { readonly connection: Connection; readonly queue: Queue<Job> } | undefined;
  private local: Executor | undefined;
  /** Jobs that Redis has not been given yet, in order. */
  private backlog: OpenJob[] = [];
  private readonly sent = new Map<string, OpenJob>();
  private readonly present = new Map<string, { readonly threads: number; readonly seenMs: number }>();
  private threads = 0;
  private readonly refusals = new Set<string>();
  /** What the server replied to the last command that failed. */
  private failure: string | undefined;
  /** When a worker was last known to be of use. */
  private heardMs = 0;
  private isWaiting = false;
  private wasShort = false;
  private jobs = 0;
  private isCut = false;
  private isClosed = false;

  /** @throws QueueError when BullMQ is not installed */
  constructor(options: CoordinatorOptions) {
    this.options = options;
    this.libraries = loadLibraries();
  }

  get workers(): number {
    return Math.max(1, this.threads);
  }

  /** "3 workers with 24 threads" */
  get workerSummary(): string {
    return `${countOf(this.present.size, "worker")} with ${countOf(this.threads, "thread")}`;
  }

  /** Announces the campaign, and waits for its first worker, unless it is lost or interrupted before. @throws QueueError */
  async open(interrupted: () => boolean): Promise<void> {
    const { address, say } = this.options;
    const announcement = await this.announce(interrupted);
    const connection = new Connection(this.libraries, address, say);
    const queue = this.queueOf(this.id, connection);
    this.link = { connection, queue };
    this.heardMs = performance.now();
    void this.repeat(() => this.tick(connection, queue, announcement), tickMs / 4);
    void this.repeat(async () => this.checkPatience(), tickMs / 4);
    const listener = connection.duplicate();
    void this.repeat(async () => this.take((await listener.blpop(keys.results(this.id), 5))?.[1]), 0);
    this.removeAbandoned(connection).catch(ignore);
    while (this.threads === 0 && this.lost === undefined && !interrupted()) {
      if (connection.refusal !== undefined) throw connection.refusal;
      await sleep(50);
    }
  }

  /** The text of the announcement. Until the campaign begins, nobody else passes on an interrupt. */
  private async announce(interrupted: () => boolean): Promise<string> {
    const poll = setInterval(() => interrupted() && this.cutShort(), tickMs / 10);
    return JSON.stringify(await this.options.announce(this).finally(() => clearInterval(poll)));
  }

  submit<T extends Task>(task: T, onCosts?: OnCosts): Promise<ResultOf<T>> {
    this.local ??= openExecutor(this.options.threads);
    if (this.isCut) this.local.cutShort?.();
    return this.local.submit(task, onCosts);
  }

  tally(task: BatchTask): Promise<Tally | undefined> {
    if (this.isCut) return Promise.resolve(undefined);
    const { scenario, firstSeed, count, bail = false, twice = false, once, knownStalls } = task;
    return new Promise((resolve) => {
      const data = { scenario: campaignKey(scenario), firstSeed, count, bail, twice, once, knownStalls };
      this.backlog.push({ id: `job-${this.jobs++}`, task, data, resolve });
      this.feed();
    });
  }

  dropBatches(scenario: Scenario): void {
    this.drop(({ task }) => task.scenario === scenario);
    this.local?.dropBatches?.(scenario);
  }

  cutShort(): void {
    this.isCut = true;
    this.drop(() => true);
    this.local?.cutShort?.();
  }

  shrinking(scenario: Scenario): readonly ShrinkProgress[] {
    return this.local?.shrinking?.(scenario) ?? [];
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.all([this.local?.close(), this.link?.connection.close(this.remove(this.id, this.link.connection))]);
  }

  private queueOf(id: string, { redis }: Connection): Queue<Job> {
    // The connection reports its own errors. Nobody reads the events.
    const options = { connection: redis, prefix, streams: { events: { maxLen: 100 } } };
    return new this.libraries.bullmq.Queue<Job>(id, options).on("error", ignore);
  }

  /** A step that fails is simply made again: the server may be full, read-only or starting. */
  private async repeat(step: () => Promise<void>, pauseMs: number): Promise<void> {
    while (!this.isClosed) {
      try {
        await step();
        if (pauseMs > 0) await sleep(pauseMs);
      } catch (error) {
        this.noteFailure(error as Error);
        if (!this.isClosed) await sleep(tickMs);
      }
    }
  }

  /** Sends the next jobs. One whose time is over is dropped, and so are all behind it, so the seeds that count have no gap. */
  private feed(): void {
    const jobs: OpenJob[] = [];
    while (this.backlog.length > 0 && this.sent.size < this.workers * jobsOfThread) {
      const job = this.backlog.shift()!;
      if (performance.timeOrigin + performance.now() >= (job.task.untilMs ?? Number.POSITIVE_INFINITY)) job.resolve(undefined);
      else {
        this.sent.set(job.id, job);
        jobs.push(job);
      }
    }
    this.send(jobs);
  }

  /** BullMQ ignores a job whose id it has. One that does not arrive is missed by `findMissing`. */
  private send(jobs: readonly OpenJob[]): void {
    if (jobs.length === 0) return;
    const all = jobs.map(({ id, data }) => ({ name: "runs", data, opts: { ...jobOptions, jobId: id } }));
    this.link!.queue.addBulk(all).catch((error: Error) => this.noteFailure(error));
  }

  private drop(isOne: (job: OpenJob) => boolean): void {
    for (const job of this.backlog.filter(isOne)) job.resolve(undefined);
    this.backlog = this.backlog.filter((job) => !isOne(job));
    for (const job of [...this.sent.values()].filter(isOne)) {
      this.sent.delete(job.id);
      job.resolve(undefined);
      this.link!.queue.remove(job.id).catch(ignore);
    }
  }

  private take(text: string | undefined): void {
    if (text === undefined) return;
    const { id, tally } = JSON.parse(text) as Result;
    const job = this.sent.get(id);
    // A job that was done twice has its result already.
    if (job === undefined) return;
    for (const [, { first }] of tally.part.kinds) this.options.threads.onViolation?.(job.task.scenario, first);
    this.sent.delete(id);
    this.heardAt(performance.now());
    job.resolve(tally);
    this.feed();
  }

  private async tick({ redis }: Connection, queue: Queue<Job>, text: string): Promise<void> {
    const announcement = keys.announcement(this.id);
    if ((await redis.expire(announcement, expirySeconds)) === 0 && !this.isClosed)
      await redis.set(announcement, text, "EX", expirySeconds);
    if (this.isClosed) return;
    await redis.sadd(keys.campaigns, this.id);
    const presence = keys.presence(this.id);
    const [[error, found]] = (await redis.multi().hgetall(presence).del(presence).exec()) as [[Error | null, object]];
    if (error !== null) throw error;
    for (const [name, said] of Object.entries(found)) this.hear(name, JSON.parse(said as string) as Presence);
    this.countWorkers();
    this.feed();
    const isAtWork = this.sent.size === 0 || (await this.findMissing(redis, queue)) > 0;
    // Workers that are there are of no use if they get no job.
    if (isAtWork) for (const { seenMs } of this.present.values()) this.heardAt(seenMs);
  }

  private heardAt(ms: number): void {
    if (ms <= this.heardMs) return;
    this.heardMs = ms;
    this.failure = undefined;
  }

  private noteFailure({ message }: Error): void {
    const { address, say } = this.options;
    const isNews = this.failure === undefined && this.link!.connection.trouble === undefined && !this.isClosed;
    if (isNews) say(visible(`${address.shown}: ${message}; trying again`));
    this.failure = message;
  }

  private hear(name: string, presence: Presence): void {
    if ("threads" in presence) this.present.set(name, { threads: presence.threads, seenMs: performance.now() });
    else if (!this.refusals.has(presence.refuses)) {
      this.refusals.add(presence.refuses);
      this.options.say(visible(`the worker ${name} rejected this campaign: ${presence.refuses}`));
    }
  }

  private countWorkers(): void {
    for (const [name, { seenMs }] of this.present) if (performance.now() - seenMs > goneMs) this.present.delete(name);
    this.threads = [...this.present.values()].reduce((sum, { threads }) => sum + threads, 0);
  }

  /** Adds the open jobs again if Redis has too few, twice in a row: once may be a result that is on its way. Returns how many are being done. */
  private async findMissing(redis: Connection["redis"], queue: Queue<Job>): Promise<number> {
    const open = this.sent.size;
    const [counts, results] = await Promise.all([
      queue.getJobCounts("waiting", "active", "failed"),
      redis.llen(keys.results(this.id)),
    ]);
    const { waiting = 0, active = 0, failed = 0 } = counts;
    const isShort = waiting + active + results < Math.min(open, this.sent.size);
    if (isShort && this.wasShort) this.send([...this.sent.values()]);
    this.wasShort = isShort && !this.wasShort;
    for (const job of failed === 0 ? [] : await queue.getFailed()) {
      if (!this.sent.has(job.id!)) continue;
      const { firstSeed, count } = job.data;
      this.lose(
        `no worker could finish the seeds ${firstSeed} to ${firstSeed + count - 1} (${visible(job.failedReason.split("\n")[0]!)})`,
      );
    }
    return active;
  }

  private checkPatience(): void {
    const { address, timeoutMs, say } = this.options;
    this.countWorkers();
    // Shrinking needs no worker.
    if (this.jobs > 0 && this.sent.size + this.backlog.length === 0) this.heardMs = performance.now();
    const silentMs = performance.now() - this.heardMs;
    const trouble = this.link!.connection.trouble ?? this.failure;
    const wasWaiting = this.isWaiting;
    this.isWaiting = silentMs > goneMs && trouble === undefined && this.link!.connection.wasReady;
    if (this.isWaiting && !wasWaiting)
      say(`waiting for a worker: start \`seedquake worker --queue ${address.shown}\` in a checkout`);
    if (silentMs < timeoutMs) return;
    const time = formatUs(timeoutMs * 1_000);
    if (trouble !== undefined) this.lose(`${address.shown} could not be used for ${time} (${trouble})`);
    else this.lose(`no worker has picked up this campaign for ${time}`);
  }

  private lose(why: string): void {
    this.lost ??= why;
    this.cutShort();
  }

  /** A coordinator that was killed has left its jobs behind. */
  private async removeAbandoned(connection: Connection): Promise<void> {
    const { redis } = connection;
    for (const id of await redis.smembers(keys.campaigns))
      if (id !== this.id && (await redis.exists(keys.announcement(id))) === 0) await this.remove(id, connection);
  }

  private async remove(id: string, connection: Connection): Promise<void> {
    await connection.redis.del(keys.announcement(id), keys.presence(id), keys.results(id));
    await this.queueOf(id, connection).obliterate({ force: true });
    await connection.redis.srem(keys.campaigns, id);
  }
}
