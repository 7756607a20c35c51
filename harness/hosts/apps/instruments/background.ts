/**
 * Recognizes the jobs of a hosted app, and decides when each may start. A job begins where the project's code is entered outside any request,
 * and comprises all asynchronous work that follows. A loop is cut into jobs where it waits for more work: at its timer, or in a blocking read.
 */

import { executionAsyncResource } from "node:async_hooks";
import type { BackgroundControl, IdleTimer, JobRun, JobSource } from "../../../check/checkers/background.ts";
import type { RequestStep } from "../../../check/checkers/instruments.ts";
import type { Statement } from "../../../sim/model/trace.ts";
import type { Hold } from "../../../worlds/servers/schedule.ts";
import type { Task } from "../../machine/loop.ts";
import { type AppProcess, currentProcess } from "../../nodejs/app-process.ts";
import { framesNow } from "../../nodejs/places.ts";
import { IdleTimers, kindOfTimer, type PendingTimer, type TimerRequest, type TimerSite } from "./idle-timers.ts";
import { Job } from "./job.ts";
import { Queues } from "./queues.ts";

export interface BackgroundSite {
  nowUs(): number;
  clockMs(): number;
  /** Does `work` in a handler of the process. */
  inside(proc: AppProcess, work: () => void): void;
  /** Lets go what is held in the process, as far as it is admitted now. Only inside one of its handlers. */
  release(proc: AppProcess): void;
  /** Whether a client has waited so long that its request probably depends on a job. */
  isRequestStalled(): boolean;
}

/** A loop that a library starts while the process starts must not count as a job of the code that set it up. */
const startUpMs = 1_000;
/** From the async hook to the project's code, through the frames of a driver or an ORM. `fetch` opens its socket deeper than that. */
const stackDepth = { usual: 24, inJob: 200 } as const;
/** A longer timer of a job is a timeout, and a library that queries less often does maintenance. */
const maxSleepMs = 9_999;
/** How often a job that may not start asks again, by mode. */
const retryMs = { free: 1, serial: 25, held: 500 } as const;
/** In the mode "serial", a job that does not end holds up the others only for this long. */
const maxTurnUs = 15_000_000;
/** A poller that finds nothing runs at most this often, and less often the longer nothing happens. */
const backOff = { minMs: 100, shareOfIdleTime: 0.25 } as const;

export class Background implements BackgroundControl {
  runs: Job[] = [];
  commits = 0;
  advancedMs = 0;
  hasEscaped = false;
  startJob: BackgroundControl["startJob"];
  private mode: keyof typeof retryMs = "free";
  private readonly site: BackgroundSite;
  private readonly idleTimers = new IdleTimers();
  private readonly queues = new Queues();
  /** By the id of an async context: the job that it is working on. A request is here once it has slept or responded. */
  private readonly jobs = new Map<string, Job>();
  /** What the libraries of each process do by themselves. It is never held. */
  private readonly libraries = new Map<AppProcess, Job>();
  private readonly active = new Set<Job>();
  private readonly members = new Map<string, Job>();
  /** By connection: who has sent last, and the timer that made a library do so. */
  private readonly senders = new Map<number, { readonly job: Job | undefined; readonly timer: PendingTimer | undefined }>();
  private readonly handles = new WeakMap<object, PendingTimer>();
  private readonly retrying = new Set<AppProcess>();
  /** The idle timer whose callback is running. */
  private firing: { readonly timer: PendingTimer; readonly atUs: number; readonly job: Job | undefined } | undefined;
  private detached: { id?: string; name?: string; node?: unknown; turn?: "open" | "over" | undefined } | undefined;
  /** The callback in which the latest context began. All that the project's code starts there is one job. */
  private entered: { readonly resource: object; readonly atUs: number; readonly context: string } | undefined;
  private hasBegun = false;
  private lastChangeUs = 0;
  private lastStartUs = 0;
  private count = 0;

  constructor(site: BackgroundSite) {
    this.site = site;
  }

  // What the instruments report

  started(proc: AppProcess): void {
    // A job that is held at its timer keeps its process alive, as the timer would.
    proc.handles.add(() => [...this.members.values()].some((job) => job.proc === proc));
  }

  /** Returns whether jobs are held, in which case the request may take longer. */
  began(id: string, { f, host }: Readonly<Record<string, unknown>>): boolean {
    this.hasBegun = true;
    this.lastChangeUs = this.site.nowUs();
    if (this.detached !== undefined && this.detached.id === undefined) this.detached = { id, name: `AFTER ${f}`, node: host };
    return this.mode === "held";
  }

  responded(request: string, proc: AppProcess): void {
    const known = this.jobs.get(request);
    if (this.detached?.id === request && this.detached.node === proc.host.id) {
      const job = this.newJob(this.detached.name!, "response", proc);
      for (const task of known?.sleeps ?? []) job.sleeps.add(task);
      job.state = "waiting";
      this.jobs.set(request, job);
      this.active.add(job);
      this.detached = undefined;
      this.retryLater(proc);
    } else if (known === undefined || known.id === request) {
      const rest = known ?? this.track(request, proc);
      rest.state = "running";
      this.touch(rest);
    }
  }

  /** The id of a new async context, if the project's code is running. Called for code that has no context. */
  enter(): string | undefined {
    const proc = currentProcess();
    if (proc?.host.instruments === undefined || !this.isUp(proc)) return undefined;
    const resource = executionAsyncResource();
    const atUs = this.site.nowUs();
    const begun = this.entered?.resource === resource && this.entered.atUs === atUs ? this.entered.context : undefined;
    const entry = framesNow(begun === undefined ? stackDepth.usual : stackDepth.inJob).findLast(({ isPackage }) => !isPackage);
    if (entry === undefined) return undefined;
    if (begun !== undefined) return begun;
    const fired = this.firingIn(proc)?.timer;
    if (fired !== undefined && kindOfTimer(fired) === "interval") {
      this.idleTimers.handOver(fired, entry.line);
      this.fire(fired, undefined);
    }
    const firing = this.firingIn(proc);
    const isCron = firing !== undefined && ["cron", "tick"].includes(kindOfTimer(firing.timer) ?? "");
    const context = `context-${++this.count}`;
    this.jobs.set(context, firing?.job ?? this.newJob(`JOB ${entry.line}`, isCron ? "cron" : "queue", proc));
    this.entered = { resource, atUs, context };
    return context;
  }

  /** The operation or job for which an async context works. */
  actorOf(context: string): string {
    return this.jobs.get(context)?.id ?? context;
  }

  /** Sets a timer. `sleep` sets it as a part of the context's current work. */
  timer(context: string | undefined, proc: AppProcess, request: TimerRequest, sleep: () => Task): Task {
    const { ms, run, isInterval } = request;
    if (proc.modules === 0) return sleep();
    const job = context === undefined ? undefined : (this.jobs.get(context) ?? this.track(context, proc));
    const needsSite = ms >= 1 && (job?.source !== "response" || ms <= maxSleepMs);
    const site = needsSite ? this.idleTimers.siteNow() : undefined;
    const repeated = this.firingIn(proc)?.timer;
    const idleSite =
      job === undefined
        ? (site ?? (isInterval && repeated?.delayMs === ms ? repeated.site : undefined))
        : this.loopOf(job, proc, site, ms);
    if (idleSite === undefined) {
      const task = sleep();
      if (ms <= maxSleepMs && (job?.source !== "response" || site?.isProject === true)) job?.sleeps.add(task);
      return task;
    }
    const setAtUs = this.site.nowUs();
    return this.idleTimers.set(
      proc,
      idleSite,
      request,
      (timer) => this.postponeMs(timer, setAtUs),
      (timer) => {
        this.fire(timer, context);
        run();
      },
    );
  }

  /** Whether the context may go on. If not, it is asked again later. */
  admits(context: string, proc: AppProcess, { kind }: Hold): boolean {
    const { detached } = this;
    if (detached?.id === context && kind === "send" && detached.turn !== "over") {
      // What a request sends in the same turn as its response belongs to the work after it.
      if (detached.turn === undefined)
        proc.loop.after(0, () => {
          detached.turn = "over";
          this.site.release(proc);
          detached.turn = undefined;
        });
      detached.turn = "open";
      return false;
    }
    const job = this.jobs.get(context);
    if (job === undefined || job.proc !== proc) return true;
    if (job.state === "running" || job.id === context || kind === "receive") this.touch(job);
    else if (this.mayStart(job)) this.start(job, this.mode === "held");
    else {
      job.state = "waiting";
      this.active.add(job);
      this.retryLater(proc);
      return false;
    }
    return true;
  }

  /** `context` is queued behind `first` on a connection. Returns whether that has been started to make way. */
  makeWay(first: string | undefined, context: string | undefined): boolean {
    const blocker = this.jobs.get(first ?? "");
    const job = this.jobs.get(context ?? "");
    if (blocker?.state !== "waiting" || context === undefined) return false;
    if (job !== undefined && job.id !== context && job.state !== "running") return false;
    this.start(blocker, this.mode === "held");
    return true;
  }

  /** The context has opened a connection, or written to it. */
  sent(context: string | undefined, proc: AppProcess, connection: number): void {
    if (context === undefined && this.isUp(proc) && !this.libraries.has(proc))
      this.libraries.set(proc, Object.assign(this.newJob("", "queue", proc), { state: "running" }));
    const job = context === undefined ? this.libraries.get(proc) : this.jobs.get(context);
    this.stopAwaiting(connection);
    this.senders.set(connection, { job, timer: this.firingIn(proc)?.timer });
    job?.awaited.add(connection);
    if (job !== undefined) this.touch(job);
  }

  received(connection: number): void {
    this.firing = undefined;
    this.stopAwaiting(connection);
  }

  /** Returns what the trace records about the statement's origin. */
  statement(context: string | undefined, statement: Statement, node: string): Pick<Statement, "job" | "queues" | "operation"> {
    if (context !== undefined) this.queues.noteUse(statement);
    const sender = statement.from === node ? undefined : this.senders.get(statement.connection);
    if (statement.blocked === true && sender !== undefined) this.stopAwaiting(statement.connection);
    const job = this.jobs.get(context ?? "");
    if (job !== undefined && job.id !== context) {
      const blocks = statement.blocked === true && statement.language === "command" && job.source !== "response";
      // A timer that the previous job left behind, such as that of an idle connection, may have started this one before it had any work.
      const hasStartedEarly = job.awaitsWorkOn === statement.connection && job.state === "running" && job.steps === 0;
      if (job.awaitsWorkOn === statement.connection) job.awaitsWorkOn = undefined;
      if (blocks || hasStartedEarly) {
        const next = this.newJob(job.name.replace(/^TIMER/, "JOB"), "queue", job.proc);
        if (blocks) next.awaitsWorkOn = statement.connection;
        this.jobs.set(context!, next);
        // The read waits for the next job, and is no part of this one.
        return { operation: this.actorOf(context!) };
      }
      return { job: job.name };
    }
    if (context !== undefined) return {};
    if (sender?.job?.name !== "") return { queues: this.queues.learnAtStart(statement) };
    const { timer } = sender;
    const isPoll =
      timer?.site.isProject === false && timer.delayMs <= maxSleepMs && (statement.reads ?? statement.writes) !== undefined;
    if (isPoll && statement.language === "sql") timer.site.makesSteps = true;
    return { queues: this.queues.learn(statement, isPoll) };
  }

  /** Returns false for a step that does not count: the blocking read that hands a loop its next job. */
  stepped(context: string, { commits, from, to, isQueue }: Omit<RequestStep, "turn">): boolean {
    const job = this.jobs.get(context);
    if (job === undefined || job.id === context) return true;
    if (job.state !== "running" && from !== to) return false;
    // An embedded database is used without sending anything, so the job could not be held.
    if (job.state !== "running") this.start(job, this.mode === "held");
    if (job.steps++ === 0) this.runs.push(job);
    if (job.timer !== undefined) job.timer.site.makesSteps = true;
    if (commits && isQueue !== true) {
      job.commits++;
      this.commits++;
      this.lastChangeUs = this.site.nowUs();
      this.hasEscaped ||= job.hasEscaped;
    }
    return true;
  }

  // BackgroundControl

  setMode(mode: Background["mode"]): void {
    this.hasBegun = true;
    this.mode = mode;
    if (mode === "held") return;
    this.members.clear();
    this.detached = undefined;
  }

  detachNextRequest(): void {
    this.detached = {};
  }

  get isBusy(): boolean {
    return this.busyJobs().length > 0;
  }

  get clockMs(): number {
    return this.site.clockMs();
  }

  reset(): void {
    this.runs = [];
    this.commits = 0;
    this.hasEscaped = false;
  }

  timers(): IdleTimer[] {
    return this.idleTimers.all().flatMap((timer) => {
      const kind = kindOfTimer(timer);
      if (kind === undefined) return [];
      const { site, proc, task, delayMs, dueAtMs } = timer;
      const reschedule = (ms: number): void =>
        this.site.inside(proc, () => {
          timer.isHurried = ms === 0;
          if (this.idleTimers.all().includes(timer)) proc.loop.move(task, ms);
        });
      const handle = { kind, name: site.name, node: proc.host.id, delayMs, dueAtMs, makesSteps: site.makesSteps, reschedule };
      this.handles.set(handle, timer);
      return [handle];
    });
  }

  waiting(): Job[] {
    return [...this.active].filter(({ state, proc }) => state === "waiting" && !proc.dead);
  }

  release(run: JobRun): void {
    const job = run as Job;
    this.start(job, false);
    this.site.inside(job.proc, () => this.site.release(job.proc));
  }

  isQueue(table: string): boolean {
    return this.queues.has(table);
  }

  adopt(id: string, job: JobRun | IdleTimer): void {
    if ("reschedule" in job) {
      this.handles.get(job)!.member = id;
      job.reschedule(0);
    } else {
      this.members.set(id, Object.assign(job as Job, { id }));
      this.release(job);
    }
  }

  isRunning(id: string): boolean {
    return this.members.get(id)?.isBusy(this.site.nowUs()) === true;
  }

  /** Whether the context is that of a job, as opposed to a request. */
  isJob(context: string): boolean {
    return this.actorOf(context) !== context;
  }

  private isUp(proc: AppProcess): boolean {
    return this.hasBegun && proc.modules > 0 && proc.host.elapsed() - proc.startedMs >= startUpMs;
  }

  private newJob(name: string, source: JobSource, proc: AppProcess): Job {
    return new Job(`job-${++this.count}`, name, source, proc);
  }

  /** Follows a request only to know when its work is done. It keeps its id, and is never held here. */
  private track(request: string, proc: AppProcess): Job {
    const job = new Job(request, request, "response", proc);
    this.jobs.set(request, job);
    return job;
  }

  private firingIn(proc: AppProcess): Background["firing"] {
    return this.firing?.timer.proc === proc && this.firing.atUs === this.site.nowUs() ? this.firing : undefined;
  }

  /** The site of the loop whose next round this timer awaits; undefined if the job only sleeps. */
  private loopOf(job: Job, proc: AppProcess, site: TimerSite | undefined, ms: number): TimerSite | undefined {
    if (site?.isProject !== true || job.source === "response" || job.proc !== proc) return undefined;
    const { timer, steps, commits } = job;
    if (site === timer?.site) return site;
    const before = job.sleptAt.get(site);
    job.sleptAt.set(site, { steps, commits });
    const hasSuccessor = this.idleTimers.all().some((other) => other.site === timer?.site && other.proc === proc);
    if (hasSuccessor) return undefined;
    if (site.isIdle) return site;
    if (timer === undefined) return undefined;
    const isIdleRound = before !== undefined && before.steps < steps && before.commits === commits;
    return ms === timer.delayMs || isIdleRound || (ms > maxSleepMs && steps > 0 && commits === 0) ? timer.site : undefined;
  }

  /** Holding a timer instead of its job keeps the rounds of an interval from piling up, each with a connection. */
  private postponeMs({ site, isHurried }: PendingTimer, setAtUs: number): number {
    if (isHurried || this.mode === "free" || !site.makesSteps) return 0;
    const gapMs = Math.max(backOff.minMs, ((setAtUs - this.lastChangeUs) / 1_000) * backOff.shareOfIdleTime);
    const earlyMs = Math.floor(gapMs - (this.site.nowUs() - setAtUs) / 1_000);
    if (earlyMs > 0) return Math.min(earlyMs, 5_000);
    return !site.isProject || this.mayStart(undefined) ? 0 : retryMs[this.mode];
  }

  private fire(timer: PendingTimer, context: string | undefined): void {
    const { site, proc, member, isHurried } = timer;
    const job = site.isProject && this.isUp(proc) ? this.newJob(site.name, "timer", proc) : undefined;
    this.firing = { timer, atUs: this.site.nowUs(), job };
    if (job === undefined) return;
    job.timer = timer;
    if (context !== undefined) this.jobs.set(context, job);
    if (member !== undefined) this.members.set(member, Object.assign(job, { id: member }));
    if (site.makesSteps || isHurried) this.start(job, this.mode === "held" && !isHurried);
  }

  private mayStart(job: Job | undefined): boolean {
    if (this.mode === "free") return true;
    if (this.mode === "held" && !this.site.isRequestStalled()) return false;
    const [next = job] = this.waiting();
    const isAlone = next === job && this.busyJobs().every(({ name }) => name === "");
    return isAlone || this.site.nowUs() - this.lastStartUs > maxTurnUs;
  }

  private start(job: Job, hasEscaped: boolean): void {
    job.state = "running";
    job.hasEscaped = hasEscaped;
    this.lastStartUs = this.site.nowUs();
    this.touch(job);
  }

  private touch(job: Job): void {
    job.lastActiveUs = this.site.nowUs();
    if (job.state === "running") this.active.add(job);
  }

  private stopAwaiting(connection: number): void {
    const job = this.senders.get(connection)?.job;
    job?.awaited.delete(connection);
    if (job !== undefined) this.touch(job);
  }

  private busyJobs(): Job[] {
    const nowUs = this.site.nowUs();
    for (const job of this.active) if (job.proc.dead || (job.state === "running" && !job.isBusy(nowUs))) this.active.delete(job);
    return [...this.active].filter(({ state }) => state === "running");
  }

  private retryLater(proc: AppProcess): void {
    if (this.retrying.has(proc)) return;
    this.retrying.add(proc);
    proc.loop.after(retryMs[this.mode], () => {
      this.retrying.delete(proc);
      this.site.release(proc);
    });
  }
}
