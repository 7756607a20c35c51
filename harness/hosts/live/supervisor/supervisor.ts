/** Owns the processes, ports and folders of one run, carries out its orders, and leaves nothing of it behind. */

import { chmodSync, mkdirSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import type { Version } from "../../../sim/model/rollout.ts";
import type { PendingMigration } from "../../simulated-databases/upgrades/pending.ts";
import type { DatabaseGate } from "../gate/gate.ts";
import type { News, NodeNews, Order } from "../orders.ts";
import { Child, type Launch } from "./child.ts";
import { heirsOf, signal } from "./family.ts";
import { Links } from "./links.ts";

/** What an app does beyond starting and stopping processes. */
export interface Hooks {
  /** Only for the workload `api`. */
  readonly gate: DatabaseGate | undefined;
  start(id: string): Promise<void>;
  stopped(id: string): void;
  /** Reports its outcome as news. */
  migrate(id: string, migration: PendingMigration): Promise<void>;
  /** Called before a line is written to the node's process. */
  writing(id: string): void;
  /** Calls `pass` with the news for the run, at once or later. */
  filter(news: NodeNews, pass: (news: NodeNews) => void): void;
}

const marker = "SEEDQUAKE_RUN";

export class Supervisor {
  readonly folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-live-")));
  readonly links = new Links((by) => this.effect(by));
  /** What the run has not fetched yet. */
  readonly news: News[] = [];
  onNews: () => void = () => {};
  hooks: Hooks | undefined;
  /** For the nodes that have a version: prepares their next start. */
  readonly launchers = new Map<string, (version: Version) => Launch>();
  private readonly children = new Map<string, Child>();
  private readonly jobs = new Set<Child>();
  private turn: Promise<unknown> = Promise.resolve();
  private hasStarted = false;
  private isOver = false;

  constructor() {
    // A server may run as another user, who must reach its folder and need not see the others.
    chmodSync(this.folder, process.getuid?.() === 0 ? 0o711 : 0o700);
  }

  folderOf(id: string): string {
    const folder = join(this.folder, encodeURIComponent(id));
    mkdirSync(join(folder, "tmp"), { recursive: true });
    return folder;
  }

  /** `onLog` gets each line that the process prints. */
  add(id: string, launch: Launch, onLog?: (line: string) => void): Child {
    const pass = (news: NodeNews): void => {
      if (news.kind === "log") onLog?.(news.text);
      // The code that starts an app reports a failed start.
      if (news.kind !== "exit" || news.isDone || this.hasStarted || this.hooks === undefined) this.tell(news);
    };
    const child = new Child(id, this.marked(launch), (news) =>
      this.hooks === undefined ? pass(news) : this.hooks.filter(news, pass),
    );
    this.children.set(id, child);
    return child;
  }

  child(id: string): Child {
    return this.children.get(id)!;
  }

  /** The running processes of nodes and of setup programs, without their descendants. */
  pidsExcept(isLeftOut: (id: string) => boolean): number[] {
    return [...this.children.values(), ...this.jobs].flatMap(({ id, pid }) => (isLeftOut(id) ? [] : (pid ?? [])));
  }

  /** Runs a program to its end, as part of this node. @throws when it fails */
  async run(id: string, launch: Launch, timeoutS = 60): Promise<void> {
    if (this.isOver) throw new Error("the run is over");
    const job = new Child(
      `${basename(launch.name ?? launch.command[launch.command[0] === process.execPath ? 1 : 0]!)}, for ${id},`,
      this.marked(launch),
      (news) => {
        if (news.kind === "log") this.tell({ ...news, node: id });
      },
    );
    this.jobs.add(job);
    const timer = setTimeout(() => void job.kill(), timeoutS * 1_000);
    await job.start();
    clearTimeout(timer);
    if (job.code !== 0)
      throw this.failureOf(job, job.code === undefined ? `did not end within ${timeoutS} s` : `exited with code ${job.code}`);
  }

  failureOf({ id, printed }: Child, what: string): Error {
    const last = printed.map((line) => line.trim().slice(0, 300)).filter((line) => line !== "");
    return new Error(`${id} ${what}${last.length === 0 ? "" : `; its last output was: ${last.join(" | ")}`}`);
  }

  started(): void {
    this.hasStarted = true;
    const dead = [...this.children.values()].find(({ code }) => code !== undefined && code !== 0);
    if (dead === undefined) this.tell({ kind: "started" });
    else this.fail(this.failureOf(dead, `exited with code ${dead.code} before the first operation`));
  }

  fail(error: unknown): void {
    const sentence = error instanceof Error ? error.message : String(error);
    this.tell({ kind: "failed", sentence });
  }

  /** Does `work` after all earlier work, so that no process starts before the one in its place has died. */
  inTurn(work: () => unknown): Promise<unknown> {
    this.turn = this.turn.then(() => this.isOver || work()).catch((error: unknown) => this.fail(error));
    return this.turn;
  }

  async obey(order: Order): Promise<void> {
    if (order.kind === "gate") return this.hooks?.gate?.obey(order.order);
    if (order.kind === "link") return this.links.set(order.from, order.to, order);
    if (order.kind === "reset") return this.links.reset(order.node, order.peer, order.heard, order.by);
    const child = this.child(order.node);
    switch (order.kind) {
      case "write":
        this.hooks?.writing(child.id);
        return child.write(order.line);
      case "pause":
        return child.signal("SIGSTOP");
      case "resume":
        return child.signal("SIGCONT");
      case "terminate":
        return child.signal("SIGTERM");
      case "kill":
        this.hooks?.stopped(child.id);
        return child.kill();
      case "migrate":
        return void this.hooks!.migrate(child.id, order.migration);
      case "start":
        await child.kill();
        if (order.version !== undefined && this.launchers.has(child.id))
          child.launch = this.marked(this.launchers.get(child.id)!(order.version));
        return this.hooks === undefined ? void child.start() : this.hooks.start(child.id);
    }
  }

  /** Synchronous, so that it also works when the process exits. The ports go with this process. */
  cleanUp(): void {
    this.isOver = true;
    for (const child of [...this.children.values(), ...this.jobs]) void child.kill();
    for (const pid of heirsOf(`${marker}=${this.folder}`)) signal(pid, "SIGKILL");
    // A process that is dying may still create a file.
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 20 });
  }

  /** Like `cleanUp`, and waits until the processes are gone. */
  async end(): Promise<void> {
    this.isOver = true;
    await Promise.all([...this.children.values(), ...this.jobs].map((child) => child.end()));
    this.cleanUp();
  }

  private marked(launch: Launch): Launch {
    return { ...launch, env: { ...launch.env, [marker]: this.folder } };
  }

  private effect(by: string): void {
    if (!this.news.some((news) => news.kind === "effect" && news.by === by)) this.news.push({ kind: "effect", by });
  }

  tell(news: News): void {
    this.news.push(news);
    this.onNews();
  }
}
