/**
 * One subtask of the job `source -> keyBy -> sum -> sink`. Its source reads one partition and sends each event to the subtask that has the
 * key, so the operator has one input channel for each source. Channels number their elements, to deliver them once and in order.
 */

import { type Context, never } from "../../harness/protocol.ts";
import { hash } from "../load-balancer/index.ts";
import type { Element, Event, Job, Message, Snapshot, ToTask } from "./messages.ts";
import type { Sink } from "./sink.ts";

interface Output {
  /** How many elements the receiver has, and those after them. */
  first: number;
  elements: Element[];
}

export interface Input {
  count: number;
  /** Received, and not yet processed. */
  readonly queue: Element[];
  /** The last barrier that came through this channel. */
  barrier: number;
}

export class Task {
  private readonly ctx: Context<Message>;
  protected readonly job: Job;
  private readonly subtask: number;
  private readonly sink: Sink;
  private readonly outputs: readonly Output[];
  protected readonly inputs: readonly Input[];

  // The source.
  protected offset: number;
  /** The last barrier that it emitted, and where. */
  protected emitted: { readonly checkpoint: number; readonly offset: number };

  // The operator.
  protected sums: Snapshot["sums"];
  protected checkpoint: number;
  /** Its part of that checkpoint, until that is complete. */
  private snapshot: Snapshot | undefined;

  constructor(ctx: Context<Message>, job: Job, subtask: number, sink: Sink) {
    this.ctx = ctx;
    this.job = job;
    this.subtask = subtask;
    this.sink = sink;
    const { id, snapshots } = job.restore;
    this.offset = snapshots[subtask]?.offset ?? 0;
    this.sums = snapshots[subtask]?.sums ?? {};
    this.checkpoint = id;
    this.emitted = { checkpoint: id, offset: this.offset };
    this.outputs = job.slots.map(() => ({ first: 0, elements: [] }));
    this.inputs = job.slots.map(() => ({ count: 0, queue: [], barrier: id }));
  }

  onTick(): void {
    const { ctx, job, subtask, offset } = this;
    ctx.send(ctx.nodes("broker")[0]!, { type: "Fetch", attempt: job.attempt, subtask, offset });
    this.flush();
    this.sink.resend();
    this.acknowledge();
  }

  onJob({ triggered, completed }: Job): void {
    if (completed >= this.checkpoint) this.snapshot = undefined;
    this.sink.notifyCheckpointComplete(completed);
    if (triggered <= this.emitted.checkpoint) return;
    this.emitted = { checkpoint: triggered, offset: this.offset };
    for (const { elements } of this.outputs) elements.push({ checkpoint: triggered });
    this.flush();
  }

  onMessage(message: ToTask): void {
    if (!this.isCurrent(message)) return;
    switch (message.type) {
      case "Fetched":
        if (message.offset !== this.offset) return;
        this.offset += message.events.length;
        for (const event of message.events) this.outputs[hash(event.key) % this.outputs.length]!.elements.push(event);
        this.flush();
        break;
      case "Buffer":
        this.onBuffer(message.from, message.first, message.elements);
        break;
      case "Received": {
        const output = this.outputs[message.from]!;
        output.elements = output.elements.slice(Math.max(0, message.count - output.first));
        output.first = Math.max(output.first, message.count);
        break;
      }
      case "PreCommitted":
        this.sink.onPreCommitted(message.txn);
        this.acknowledge();
        break;
      case "Committed":
        this.sink.onCommitted(message.txns);
        break;
      default:
        never(message);
    }
  }

  protected isCurrent({ attempt }: ToTask): boolean {
    return attempt === this.job.attempt;
  }

  private flush(): void {
    const { attempt, slots } = this.job;
    for (const [subtask, { first, elements }] of this.outputs.entries())
      if (elements.length > 0)
        this.ctx.send(slots[subtask]!.node, {
          type: "Buffer",
          attempt,
          subtask,
          from: this.subtask,
          first,
          elements: [...elements],
        });
  }

  private onBuffer(from: number, first: number, elements: readonly Element[]): void {
    const input = this.inputs[from]!;
    const fresh = first > input.count ? [] : elements.slice(input.count - first);
    input.queue.push(...fresh);
    input.count += fresh.length;
    const { attempt, slots } = this.job;
    this.ctx.send(slots[from]!.node, { type: "Received", attempt, subtask: from, from: this.subtask, count: input.count });
    this.process();
  }

  // ---- Alignment (§3.2.2) ---------------------------------------------------------------------------------------

  private process(): void {
    for (;;) {
      const input = this.inputs.find((one) => one.queue.length > 0 && !this.isBlocked(one));
      if (input === undefined) break;
      const element = input.queue.shift()!;
      if ("key" in element) this.add(element);
      else {
        input.barrier = element.checkpoint;
        if (this.inputs.every(({ barrier }) => barrier > this.checkpoint)) this.takeSnapshot();
      }
    }
    if (this.inputs.some(({ queue }) => queue.length > 0)) this.ctx.sometimes("events waited for alignment");
  }

  /** What follows a barrier will be replayed, so it waits until the barrier has come through all channels. */
  protected isBlocked({ barrier }: Input): boolean {
    return barrier > this.checkpoint;
  }

  private add({ key, value }: Event): void {
    const sum = (this.sums[key] ?? 0) + value;
    this.sums = { ...this.sums, [key]: sum };
    this.sink.write([key, value, sum]);
  }

  /** Its own source is one of the inputs, so that has emitted this barrier. */
  private takeSnapshot(): void {
    this.checkpoint += 1;
    this.snapshot = { offset: this.offsetToKeep(), sums: this.sums, pending: this.sink.preCommit(this.checkpoint) };
    this.acknowledge();
  }

  protected offsetToKeep(): number {
    return this.emitted.offset;
  }

  private acknowledge(): void {
    const { ctx, job, subtask, checkpoint, snapshot } = this;
    if (snapshot !== undefined && this.sink.isFlushed)
      ctx.send(ctx.nodes("jobmanager")[0]!, {
        type: "AcknowledgeCheckpoint",
        attempt: job.attempt,
        subtask,
        checkpoint,
        snapshot,
      });
  }
}
