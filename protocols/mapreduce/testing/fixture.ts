/** One node of MapReduce with its fake ctx, and methods that send it events. Two workers, and one reduce task a job. */

import type { Context, NodeId } from "../../../harness/protocol.ts";
import { FakeContext, FakeDisk } from "../../testing/fake-context.ts";
import { Master } from "../master.ts";
import type { Message } from "../messages.ts";
import type { Settings } from "../settings.ts";
import { Worker } from "../worker.ts";

const servers = { master: ["master1", "master2"], worker: ["worker1", "worker2"], storage: ["storage"] };
const settings: Settings = {
  reduceTasks: 1,
  taskTime: { min: 10, max: 10 },
  backupAfterMs: 200,
  pingMs: 50,
  workerTimeoutMs: 400,
  leaseMs: 10_000,
};

class Fixture {
  protected readonly ctx: FakeContext<Message>;

  constructor(id: NodeId) {
    this.ctx = new FakeContext<Message>({ id, servers, formatMessage }, new FakeDisk());
    Object.assign(this.ctx.random, { integer: (min: number) => min });
  }

  protected get given(): Context<Message, never> {
    return this.ctx as unknown as Context<Message, never>;
  }

  /** Messages and answers since the last call, but not what is sent all the time. */
  takeActions(): string[] {
    const { effects } = this.ctx;
    this.ctx.effects = [];
    return effects.filter((line) => /<-|^reply/.test(line) && !/ping|pong|checkpoint|become-master/.test(line));
  }
}

export class MasterFixture extends Fixture {
  private master: Master;
  private pings = 0;

  constructor() {
    super("master1");
    this.master = new Master(this.given, settings);
    this.master.onStart();
    this.isElected(1);
  }

  isElected(epoch: number): this {
    this.master.onMessage("storage", { type: "elected", epoch, checkpoint: [] });
    return this;
  }

  /** Only the disk is kept. */
  restarts(): this {
    this.master = new Master(this.given, settings);
    this.master.onStart();
    return this;
  }

  asks(...documents: string[]): this {
    this.master.onRequest({ id: "c1#1", client: "c1", serial: 1, op: { f: "count", documents } });
    return this;
  }

  /** The worker's next answer to a ping. */
  receives(worker: NodeId, running: string | null, done: readonly string[] = [], boot = 1): this {
    this.pings += 1;
    this.master.onMessage(worker, { type: "pong", boot, number: this.pings, running, done });
    return this;
  }

  /** An answer to a ping that an earlier master sent. */
  receivesLate(worker: NodeId, number: number): this {
    this.master.onMessage(worker, { type: "pong", boot: 1, number, running: null, done: [] });
    return this;
  }

  reads(file: string, counts: Readonly<Record<string, number>>): this {
    this.master.onMessage("storage", { type: "file-read", file, counts });
    return this;
  }

  after(ms: number): this {
    this.ctx.elapsedMs += ms;
    this.master.onTimer();
    return this;
  }
}

export class WorkerFixture extends Fixture {
  private readonly worker: Worker;

  constructor() {
    super("worker1");
    this.worker = new Worker(this.given, settings);
    this.worker.onStart();
  }

  receives(from: NodeId, message: Message): this {
    this.worker.onMessage(from, message);
    return this;
  }

  works(): this {
    this.worker.onTimer();
    return this;
  }
}

function formatMessage(message: Message): string {
  switch (message.type) {
    case "assign": {
      const { kind, number } = message.task;
      const from = message.task.kind === "reduce" ? ` from ${message.task.inputs.map(({ worker }) => worker).join(" ")}` : "";
      return `${message.attempt}: ${kind} ${number}${from}`;
    }
    case "read-region":
      return `read ${message.attempt}`;
    case "region":
      return `${message.attempt} ${JSON.stringify(message.counts)}`;
    case "write-file":
      return `write ${message.file} ${JSON.stringify(message.counts)}`;
    case "rename":
      return `rename ${message.file} to ${message.to}`;
    case "read-file":
      return `read ${message.file}`;
    default:
      return message.type;
  }
}
