/**
 * The global file system, which the paper takes for granted (GFS): files that survive every crash, and an atomic rename.
 *
 * It also keeps the master's checkpoint, and gives the role of master to one node at a time. Google used Chubby for that.
 */

import type { Context, Ms, Node, NodeId } from "../../harness/protocol.ts";
import type { Counts } from "../../harness/workloads/word-count.ts";
import { addCounts } from "./counts.ts";
import type { BecomeMaster, Message, Rename, SavedJob, WriteFile } from "./messages.ts";
import type { Settings } from "./settings.ts";

interface Master {
  readonly holder: NodeId | null;
  readonly epoch: number;
}

/** By part. A part that is written again replaces itself. */
type File = Readonly<Record<string, Counts>>;

export class Storage implements Node<Message> {
  protected readonly ctx: Context<Message>;
  private readonly settings: Settings;
  private master: Master = { holder: null, epoch: 0 };
  private leaseUntilMs: Ms = 0;

  constructor(ctx: Context<Message>, settings: Settings) {
    this.ctx = ctx;
    this.settings = settings;
  }

  /** The master may have been confirmed just before the crash, so it keeps its role for a whole lease. */
  onStart(): void {
    const master = this.ctx.disk.read<Master>("master");
    if (master === undefined) return;
    this.master = master;
    this.leaseUntilMs = this.ctx.elapsed() + this.settings.leaseMs;
  }

  onMessage(from: NodeId, message: Message): void {
    const { ctx } = this;
    switch (message.type) {
      case "write-file":
        this.write(message);
        ctx.send(from, { type: "written", file: message.file, part: message.part });
        break;
      case "rename":
        this.rename(message);
        ctx.send(from, { type: "renamed", to: message.to });
        break;
      case "read-file": {
        const content = this.read(message.file);
        if (content !== undefined)
          ctx.send(from, { type: "file-read", file: message.file, counts: addCounts(Object.values(content)) });
        break;
      }
      case "become-master":
        this.onBecomeMaster(from, message);
        break;
      case "checkpoint":
        if (message.epoch !== this.master.epoch) break;
        ctx.disk.write("checkpoint", message.jobs);
        ctx.disk.sync();
        break;
      default:
        throw new Error(`${from} sent the file system a ${message.type}, which is not for it`);
    }
  }

  // Files

  private read(file: string): File | undefined {
    return this.ctx.disk.read<File>(`file ${file}`);
  }

  private write({ file, part, counts }: WriteFile): void {
    this.ctx.disk.write(`file ${file}`, { ...this.read(file), [part]: counts });
    this.ctx.disk.sync();
  }

  /** Several executions of a task may rename their files, and requests may arrive twice. The content is the same each time. */
  private rename({ file, to }: Rename): void {
    if (this.read(to) !== undefined) return;
    const content = this.read(file) ?? {};
    this.ctx.disk.write(`file ${to}`, content);
    this.ctx.disk.sync();
    this.ctx.fact("output", { file: to, counts: addCounts(Object.values(content)) });
  }

  // The master

  private onBecomeMaster(from: NodeId, { epoch }: BecomeMaster): void {
    const { master } = this;
    const remains = master.holder === from && master.epoch === epoch;
    if (!remains && master.holder !== from && this.ctx.elapsed() < this.leaseUntilMs) return;
    if (!remains) {
      this.master = { holder: from, epoch: master.epoch + 1 };
      this.ctx.disk.write("master", this.master);
      this.ctx.disk.sync();
    }
    this.leaseUntilMs = this.ctx.elapsed() + this.settings.leaseMs;
    const checkpoint = remains ? [] : (this.ctx.disk.read<readonly SavedJob[]>("checkpoint") ?? []);
    this.ctx.send(from, { type: "elected", epoch: this.master.epoch, checkpoint });
  }

  inspect(): unknown {
    return { master: this.master.holder, epoch: this.master.epoch };
  }
}
