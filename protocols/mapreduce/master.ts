/**
 * The master: gives map and reduce tasks to workers, and executes again what was lost.
 *
 * The output of a map task lies on its worker's local disk. So when a worker fails, its completed map tasks are executed again, and reduce
 * tasks in progress are told where the new output is. Near the end of a job, tasks that run for long get a backup execution; whichever
 * finishes first counts (section 3.6).
 *
 * The paper aborts the computation if the master fails, and describes checkpoints as the alternative. Here they are used: another master goes
 * on from the last checkpoint. What it does not know of is executed again, which changes nothing: tasks are deterministic.
 */

import type { Context, Ms, Node, NodeId, Request } from "../../harness/protocol.ts";
import type { Counts, CountWords } from "../../harness/workloads/word-count.ts";
import { addCounts } from "./counts.ts";
import { isCompleted, type Job, loadJob, newJob, saveJob, type TaskState } from "./job.ts";
import {
  type Attempt,
  type Elected,
  type FileRead,
  type Input,
  type Message,
  outputFile,
  type Pong,
  type Task,
} from "./messages.ts";
import type { Settings } from "./settings.ts";

interface WorkerState {
  boot: number;
  /** The latest ping that it has answered. */
  answered: number;
  heardMs: Ms;
  alive: boolean;
  /** It said that it has nothing to do. */
  idle: boolean;
  /** Its latest task, with the latest ping and the number of lost workers before that. */
  assigned:
    | { readonly attempt: Attempt; readonly kind: Task["kind"]; readonly ping: number; readonly losses: number }
    | undefined;
}

export class Master implements Node<Message, CountWords> {
  protected readonly ctx: Context<Message, Counts>;
  protected readonly settings: Settings;
  /** 0: another node is the master. */
  protected epoch = 0;
  private electedMs: Ms = 0;
  /** By client, as each waits for one job at a time. */
  private readonly jobs = new Map<NodeId, Job>();
  private readonly workers = new Map<NodeId, WorkerState>();
  protected attempts = 0;
  private pings = 0;
  private losses = 0;

  constructor(ctx: Context<Message, Counts>, settings: Settings) {
    this.ctx = ctx;
    this.settings = settings;
  }

  onStart(): void {
    this.onTimer();
  }

  onRequest(request: Request<CountWords>): void {
    if (this.epoch === 0) {
      this.ctx.redirect(request);
      return;
    }
    const { client, serial } = request;
    const known = this.jobs.get(client);
    if (known !== undefined && serial < known.request.serial) return;
    if (known?.request.serial === serial) this.finish(known);
    else {
      this.jobs.set(client, newJob(request, this.settings.reduceTasks));
      this.schedule();
    }
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.type === "elected") this.onElected(message);
    else if (message.type === "pong") this.onPong(from, message);
    else if (message.type === "file-read") this.onFileRead(message);
    else throw new Error(`${from} sent the master a ${message.type}, which is not for it`);
  }

  onTimer(): void {
    const nowMs = this.ctx.elapsed();
    if (this.epoch > 0 && nowMs - this.electedMs > this.settings.leaseMs) this.epoch = 0;
    const [storage] = this.ctx.nodes("storage");
    this.ctx.send(storage!, { type: "become-master", epoch: this.epoch });
    if (this.epoch > 0) {
      this.checkWorkers(nowMs);
      this.preemptReducers();
      this.schedule();
      for (const job of this.jobs.values()) this.readOutputs(job);
      this.ctx.send(storage!, { type: "checkpoint", epoch: this.epoch, jobs: [...this.jobs.values()].map(saveJob) });
    }
    this.ctx.setTimer("ping", this.settings.pingMs);
  }

  // Fail-over

  private onElected({ epoch, checkpoint }: Elected): void {
    if (epoch === this.epoch) {
      this.electedMs = this.ctx.elapsed();
      return;
    }
    // A late message may name an epoch that this node held before it restarted or its lease ended. Taking it again would reuse names of attempts.
    if (epoch <= (this.ctx.disk.read<number>("epoch") ?? 0)) return;
    this.ctx.disk.write("epoch", epoch);
    this.ctx.disk.sync();
    this.electedMs = this.ctx.elapsed();
    this.epoch = epoch;
    this.attempts = 0;
    this.pings = 0;
    this.ctx.fact("master", { epoch });
    if (epoch > 1) this.ctx.sometimes("second master elected");
    this.jobs.clear();
    for (const saved of checkpoint) this.jobs.set(saved.request.client, loadJob(saved));
    if (checkpoint.some(({ maps, reduces }) => maps.some((output) => output !== null) && reduces.includes(false)))
      this.ctx.sometimes("job continued from a checkpoint");
    for (const worker of this.ctx.nodes("worker"))
      this.workers.set(worker, {
        boot: 0,
        answered: 0,
        heardMs: this.electedMs,
        alive: true,
        idle: false,
        assigned: undefined,
      });
  }

  // Workers

  private checkWorkers(nowMs: Ms): void {
    for (const [id, worker] of this.workers) {
      if (!worker.alive || nowMs - worker.heardMs <= this.settings.workerTimeoutMs) continue;
      worker.alive = false;
      this.ctx.sometimes("worker failed");
      this.handleLostWorker(id);
    }
    this.pings += 1;
    this.ctx.broadcast({ type: "ping", epoch: this.epoch, number: this.pings }, this.ctx.nodes("worker"));
  }

  private onPong(from: NodeId, { boot, number, running, done }: Pong): void {
    const worker = this.workers.get(from);
    if (this.epoch === 0 || worker === undefined || boot < worker.boot || number < worker.answered) return;
    if (boot > worker.boot) {
      worker.boot = boot;
      this.handleLostWorker(from, boot);
    }
    // A late answer to the ping of an earlier master may have a higher number, which must not make all further answers look old.
    worker.answered = Math.min(number, this.pings);
    worker.heardMs = this.ctx.elapsed();
    worker.alive = true;
    for (const attempt of done) this.complete(attempt, from);
    const { assigned } = worker;
    if (assigned !== undefined && running !== assigned.attempt && (done.includes(assigned.attempt) || number > assigned.ping)) {
      this.end(assigned.attempt);
      worker.assigned = undefined;
    }
    // A task from an earlier master, or from before this one considered the worker dead, may be replaced by another.
    worker.idle = running === null || running !== worker.assigned?.attempt;
    this.schedule();
  }

  /**
   * The worker has failed, or has started again as `boot`. Its completed map tasks are executed again, as nobody can read their output any
   * more. That is also checked when a new master hears of a worker for the first time, since the checkpoint is older.
   */
  private handleLostWorker(id: NodeId, boot?: number): void {
    const worker = this.workers.get(id)!;
    this.losses += 1;
    if (worker.assigned !== undefined) this.end(worker.assigned.attempt);
    worker.assigned = undefined;
    for (const { maps, reduces } of this.jobs.values()) {
      if (isCompleted(reduces)) continue;
      for (const task of maps) {
        if (task.output?.worker !== id || !this.isLost(task.output, boot)) continue;
        this.ctx.sometimes("completed map task executed again");
        task.completed = false;
        task.output = undefined;
      }
    }
  }

  protected isLost(output: Input, boot: number | undefined): boolean {
    return output.boot !== boot;
  }

  // Tasks

  /**
   * A reduce task from before the loss of a worker may wait for its output, even if nobody needs the result any more. If all workers have such
   * tasks, none is free to make the output again. They lose their tasks then, as reducers do in Hadoop.
   */
  private preemptReducers(): void {
    const living = [...this.workers.values()].filter(({ alive }) => alive);
    if (!living.every(({ assigned }) => assigned?.kind === "reduce" && assigned.losses < this.losses)) return;
    for (const worker of living) {
      this.end(worker.assigned!.attempt);
      worker.assigned = undefined;
    }
  }

  /** Gives every idle worker a task. */
  private schedule(): void {
    for (const [id, worker] of this.workers) {
      if (!worker.alive || !worker.idle || worker.assigned !== undefined) continue;
      const next = this.nextTask(id);
      if (next === undefined) continue;
      const [job, task] = next;
      const attempt = this.nameAttempt();
      if (task.executions.size > 0) this.ctx.sometimes("backup task started");
      task.executions.set(attempt, { worker: id, sinceMs: this.ctx.elapsed() });
      worker.assigned = { attempt, kind: task.kind, ping: this.pings, losses: this.losses };
      this.ctx.send(id, { type: "assign", epoch: this.epoch, attempt, task: this.describe(job, task) });
    }
    this.stateStragglers();
  }

  /** With the epoch, as a later master counts from 1 again. */
  protected nameAttempt(): Attempt {
    this.attempts += 1;
    return `${this.epoch}.${this.attempts}`;
  }

  /** An idle task, or else a straggler. */
  private nextTask(worker: NodeId): readonly [Job, TaskState] | undefined {
    const ready = [...this.jobs.values()].flatMap((job) => this.readyTasks(job).map((task) => [job, task] as const));
    return (
      ready.find(([, { executions }]) => executions.size === 0) ??
      ready.find(([, task]) => this.needsBackup(task) && [...task.executions.values()].every((one) => one.worker !== worker))
    );
  }

  /** Reduce tasks need the output of all map tasks. */
  protected readyTasks({ maps, reduces }: Job): readonly TaskState[] {
    return (isCompleted(maps) ? reduces : isCompleted(reduces) ? [] : maps).filter(({ completed }) => !completed);
  }

  protected needsBackup(task: TaskState): boolean {
    return this.isStraggler(task);
  }

  private isStraggler({ executions }: TaskState): boolean {
    const [only, ...more] = executions.values();
    return only !== undefined && more.length === 0 && this.ctx.elapsed() - only.sinceMs > this.settings.backupAfterMs;
  }

  /** For the invariant: who has nothing to do, and what waits for one worker. */
  private stateStragglers(): void {
    const idle = [...this.workers].filter(([, { alive, idle, assigned }]) => alive && idle && assigned === undefined);
    for (const job of this.jobs.values())
      for (const task of this.readyTasks(job)) {
        if (!this.isStraggler(task)) continue;
        const worker = [...task.executions.values()][0]!.worker;
        const free = idle.map(([id]) => id).filter((id) => id !== worker);
        if (free.length > 0)
          this.ctx.fact("straggler", { job: job.request.id, kind: task.kind, number: task.number, worker, free });
      }
  }

  private describe(job: Job, { kind, number }: TaskState): Task {
    const { id, op } = job.request;
    if (kind === "reduce") return { kind, job: id, number, inputs: this.inputsOf(job) };
    return { kind, job: id, number, document: op.documents[number]!, regions: job.reduces.length };
  }

  protected inputsOf({ maps }: Job): readonly Input[] {
    return maps.flatMap(({ output }) => (output === undefined ? [] : [output]));
  }

  /** The first execution that finishes counts. */
  private complete(attempt: Attempt, worker: NodeId): void {
    for (const job of this.jobs.values())
      for (const task of [...job.maps, ...job.reduces]) {
        if (!task.executions.has(attempt)) continue;
        task.executions.delete(attempt);
        if (task.completed) continue;
        if (task.executions.size > 0) this.ctx.sometimes("one of two executions finished first");
        task.completed = true;
        if (task.kind === "map") {
          task.output = { worker, boot: this.workers.get(worker)!.boot, attempt };
          this.notifyReducers(job);
        } else this.readOutputs(job);
      }
  }

  /** Reduce tasks in progress may wait for output that was lost. */
  private notifyReducers(job: Job): void {
    if (!isCompleted(job.maps)) return;
    for (const task of job.reduces)
      for (const [attempt, { worker }] of task.executions)
        this.ctx.send(worker, { type: "assign", epoch: this.epoch, attempt, task: this.describe(job, task) });
  }

  private end(attempt: Attempt): void {
    for (const { maps, reduces } of this.jobs.values())
      for (const { executions } of [...maps, ...reduces]) executions.delete(attempt);
  }

  // The output

  private readOutputs({ request, reduces, outputs }: Job): void {
    if (!isCompleted(reduces)) return;
    for (const { number } of reduces)
      if (!outputs.has(number))
        this.ctx.send(this.ctx.nodes("storage")[0]!, { type: "read-file", file: outputFile(request.id, number) });
  }

  private onFileRead({ file, counts }: FileRead): void {
    for (const job of this.jobs.values()) {
      const reduce = job.reduces.find(({ number }) => outputFile(job.request.id, number) === file);
      if (reduce === undefined || job.outputs.has(reduce.number)) continue;
      job.outputs.set(reduce.number, counts);
      this.finish(job);
    }
  }

  /** Answers the client, if everything is there. */
  private finish({ request, reduces, outputs }: Job): void {
    if (outputs.size === reduces.length) this.ctx.reply(request, addCounts([...outputs.values()]));
  }

  inspect(): unknown {
    const jobs = [...this.jobs.values()].map(({ request, maps, reduces }) => {
      const done = (tasks: readonly TaskState[]): string =>
        `${tasks.filter(({ completed }) => completed).length} of ${tasks.length}`;
      return [request.id, `map tasks ${done(maps)}, reduce tasks ${done(reduces)}`];
    });
    return { epoch: this.epoch, ...Object.fromEntries(jobs) };
  }
}
