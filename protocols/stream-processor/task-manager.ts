/** A task manager: it runs the subtasks that the job's latest attempt gives to it. Its disk has nothing but the number of its boots. */

import type { Context, Node, NodeId, Options } from "../../harness/protocol.ts";
import type { Job, Message, ToTask } from "./messages.ts";
import { tickMs } from "./settings.ts";
import { Sink } from "./sink.ts";
import { Task } from "./task.ts";

/** Mutants replace these. */
export interface TaskParts {
  readonly task?: typeof Task;
  readonly sink?: typeof Sink;
}

export class TaskManager implements Node<Job | ToTask> {
  private readonly ctx: Context<Message>;
  private readonly options: Options;
  private readonly parts: TaskParts;
  private boot = 0;
  private attempt = 0;
  private readonly tasks = new Map<number, Task>();

  constructor(ctx: Context<Message>, options: Options, parts: TaskParts) {
    this.ctx = ctx;
    this.options = options;
    this.parts = parts;
  }

  onStart(): void {
    this.boot = (this.ctx.disk.read<number>("boot") ?? 0) + 1;
    this.ctx.disk.write("boot", this.boot);
    this.ctx.disk.sync();
    this.onTimer();
  }

  onTimer(): void {
    this.ctx.send(this.ctx.nodes("jobmanager")[0]!, { type: "Heartbeat", boot: this.boot });
    for (const task of this.tasks.values()) task.onTick();
    this.ctx.setTimer("tick", tickMs);
  }

  onMessage(_from: NodeId, message: Job | ToTask): void {
    if (message.type !== "Job") {
      this.tasks.get(message.subtask)?.onMessage(message);
      return;
    }
    if (message.attempt > this.attempt) this.deploy(message);
    if (message.attempt === this.attempt) for (const task of this.tasks.values()) task.onJob(message);
  }

  private deploy(job: Job): void {
    const { ctx } = this;
    const { task = Task, sink = Sink } = this.parts;
    this.attempt = job.attempt;
    this.tasks.clear();
    for (const [subtask, { node, boot }] of job.slots.entries())
      if (node === ctx.id && boot === this.boot)
        this.tasks.set(
          subtask,
          new task(ctx, job, subtask, new sink(ctx, job, subtask, this.options["sink"] === "transactional")),
        );
  }

  inspect(): unknown {
    return { attempt: this.attempt, subtasks: [...this.tasks.keys()] };
  }
}
