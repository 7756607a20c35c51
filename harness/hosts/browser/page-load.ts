/**
 * One load of a page in a tab: its task queues, and what its APIs need from the simulation.
 *
 * Each tab is a machine of its own, and never runs another's code. To reach another tab, it puts a task into that tab's inbox and wakes its
 * machine, so that a pause delays the task and a kill drops it.
 *
 * A machine runs all due tasks in one handler, and a fault begins only among the effects of that handler, when the tasks have already run.
 * So after a task that has changed what the profile shares, the handler ends: see `mustYield` of `TabThreads`. A reload that is aimed at a commit then comes
 * before the next task. A kill among the handler's effects loses only packets and responses, as a real one may.
 */

import type { NodeId } from "../../protocol.ts";
import { finish, hashText, mix } from "../../sim/core/chance.ts";
import type { PageEvent, PageFact } from "../../sim/model/pages.ts";
import type { ProcessHost } from "../machine/process.ts";
import { type AppProcess, currentProcess } from "../nodejs/app-process.ts";
import type { Code } from "../nodejs/modules/code.ts";
import { callerMark, callersNow, followLines, isInPackage, lineNow } from "../nodejs/places.ts";
import type { BrowserRun } from "./browser-run.ts";
import { contentsOf, describeFirstWrite, describeNote } from "./indexeddb/notes.ts";
import type { Neighbour, Profile, TabSlot } from "./profile.ts";
import { ScriptGlobals } from "./script-globals.ts";
import type { StorageNote, TabEnding, WorkerIdentity } from "./tab.ts";

/** This many tasks in a row take no time, and each further one takes 1 ms. Otherwise a page that polls by messages would stop the clock. */
const freeTasks = 5_000;

/** The tasks of one source keep their order. */
export type TaskSource = "page" | "broadcast" | "storage" | "lock" | "blob" | "file" | "message" | "network";

interface Posted {
  readonly work: () => void;
  readonly delayMs: number;
  readonly source: TaskSource | undefined;
}

export class PageLoad implements Neighbour {
  readonly id: NodeId;
  readonly app: AppProcess;
  readonly machine: ProcessHost;
  readonly profile: Profile;
  readonly slot: TabSlot;
  readonly url: URL;
  /** What relative URLs are resolved against. Without a <base> element it is `url` itself, which follows the route. */
  baseUrl: URL;
  /** Undefined for a page. */
  readonly worker: WorkerIdentity | undefined;
  /** What the page has been told so far. */
  isHidden: boolean;
  isOnline: boolean;
  /** Whether it has begun to reload or close, or is a worker that has called `close()`. */
  isLeaving = false;
  /** Whether its last events have been fired. Only IndexedDB may still get tasks. */
  isUnloaded = false;
  /** The bundle of the page, with its workers. A worker has that of the page which has named its script. */
  site: Code | undefined;
  readonly scriptGlobals = new ScriptGlobals();
  /** Set if a service worker gets the request for this page, whose script waits until then. */
  navigation: Promise<void> | undefined;
  /** Gets an error that a worker of this scope has not handled, and calls `report` unless this scope handles it. */
  onWorkerError: (init: Readonly<Record<string, unknown>>, report: () => void) => void = (_, report) => report();
  /** Called in a task after each change of `isHidden` or `isOnline`. */
  readonly onVisibility: (() => void)[] = [];
  readonly onNetwork: (() => void)[] = [];
  /** Called when the page runs no more code, to release what it holds in its profile. */
  readonly onEnd: ((how: TabEnding) => void)[] = [];
  readonly run: BrowserRun;
  private readonly inbox: { readonly posted: Posted; readonly atUs: number }[] = [];
  private readonly afterTasks: (() => void)[] = [];
  /** By source: when its last task is due, in ms. */
  private readonly lastDueMs = new Map<TaskSource, number>();
  private readonly burst = { atMs: -1, tasks: 0 };
  private readonly draws = { atMs: -1, count: 0 };
  /** False once the tab has ended outside any handler, where no fact can be stated. */
  private hasContext = true;

  constructor(run: BrowserRun, machine: ProcessHost, app: AppProcess, url: URL, worker?: WorkerIdentity) {
    this.worker = worker;
    this.run = run;
    this.id = machine.id;
    this.machine = machine;
    this.app = app;
    this.url = url;
    this.baseUrl = url;
    ({ profile: this.profile, slot: this.slot } = run.placeOf(machine.id));
    this.isHidden = this.isToBeHidden;
    this.isOnline = this.slot.offlineBy.size === 0;
    app.afterAct = () => {
      for (let work = this.afterTasks.shift(); work !== undefined; work = this.afterTasks.shift()) work();
    };
  }

  get isAlive(): boolean {
    return !this.app.dead;
  }

  private get isToBeHidden(): boolean {
    return this.worker === undefined && this.slot.isHidden;
  }

  get nowUs(): number {
    return this.run.cluster.nowUs;
  }

  /** Whether the run keeps a trace, and so needs sentences and lines. */
  get isTraced(): boolean {
    return this.run.cluster.isTracing;
  }

  /** Whether a fault has filled the disk of this tab's machine. */
  get isDiskFull(): boolean {
    return this.machine.ctx.drive().lackOfSpace("the profile") !== undefined;
  }

  queueTask(work: () => void, delayMs = 0): void {
    this.enqueue({ work, delayMs, source: undefined });
  }

  /** Like `queueTask`, for a task that runs after the earlier ones of its source, and never in a page that has been unloaded. */
  post(source: TaskSource, work: () => void, delayMs = 0): void {
    this.enqueue({ work: () => this.isUnloaded || work(), delayMs, source });
  }

  /** How long the next message from another process of the browser takes, in ms. */
  hopMs(): number {
    return 0.05 + this.random() * this.profile.maxHopMs;
  }

  afterTask(work: () => void): void {
    this.afterTasks.push(work);
  }

  /** It depends on the time, and not on earlier calls, so that removing one operation from a plan changes little else. */
  random(): number {
    const { draws } = this;
    const atMs = Math.floor(this.run.cluster.nowUs / 1_000);
    draws.count = draws.atMs === atMs ? draws.count + 1 : 0;
    draws.atMs = atMs;
    return (
      finish(
        mix(
          mix(mix(hashText(this.worker === undefined ? this.id : `${this.id} ${this.worker.serial}`), this.run.seed), atMs),
          draws.count,
        ),
      ) / 4_294_967_296
    );
  }

  now(): number {
    return this.machine.elapsed() - this.app.startedMs;
  }

  reportError(error: unknown): void {
    this.app.threw(error, false);
  }

  sourceLine(): string | undefined {
    const line = this.isTraced ? lineNow() : undefined;
    // A package has deferred this call, so the stack lacks the page's line. Following promises finds it for later calls, but is slow.
    if (line !== undefined && isInPackage(line)) followLines();
    const caller = line === undefined ? undefined : callersNow();
    return caller === undefined ? line : `${line}${callerMark}${caller}`;
  }

  note(note: StorageNote): void {
    if (note.mode !== "readonly" && note.abortReason === undefined) this.writeToDisk(note);
    const isRead = note.mode === "readonly" || (!note.hasWrites && note.abortReason === undefined);
    const fact = isRead ? "storage-read" : note.abortReason === undefined ? "storage-commit" : "storage-abort";
    const whose = note.tab === this.id ? "" : `, which ${note.tab} began`;
    this.state(fact, () => {
      const used = note.accesses().filter(({ action }) => isRead || action !== "read");
      const stores = used.length === 0 ? note.stores : [...new Set(used.map(({ store }) => store))];
      return { text: `${describeNote(note)}${whose}`, line: note.line, stores, ...(!isRead && { contents: contentsOf(note) }) };
    });
    if (fact === "storage-commit" && note.tab === this.id && note.isOverlapping === true)
      this.state("overlapping-commit", () => ({ text: "has a further transaction that is not committed yet" }));
  }

  /** States a fact. Call it in a task of this tab, or while it ends. `describe` is called only in a run with a trace. */
  state(fact: PageFact, describe: () => Omit<PageEvent, "profile">, data?: object): void {
    if (!this.hasContext) return;
    const { profile, worker } = this;
    const event = this.isTraced
      ? { ...withCaller(describe()), profile: profile.name, ...(worker && { worker: worker.label }) }
      : undefined;
    this.record(fact, event, data);
  }

  protected record(fact: PageFact, event: PageEvent | undefined, data?: object): void {
    this.machine.ctx.pageFact(fact, event, data);
    this.slot.threads.mustYield ||= fact !== "storage-read";
  }

  refresh(): void {
    const [isHidden, isOnline] = [this.isToBeHidden, this.slot.offlineBy.size === 0];
    this.post("page", () => {
      if (isHidden === this.isHidden) return;
      this.machine.ctx.noteLife(isHidden ? "hidden" : "shown");
      this.state("page-visibility", () => ({ text: isHidden ? "is hidden" : "is visible again" }));
      this.setHidden(isHidden);
    });
    this.post("page", () => {
      if (isOnline === this.isOnline) return;
      this.isOnline = isOnline;
      this.state("page-network", () => ({ text: isOnline ? "is online again" : "goes offline" }));
      for (const listener of this.onNetwork) listener();
    });
  }

  setHidden(isHidden: boolean): void {
    if (isHidden === this.isHidden) return;
    this.isHidden = isHidden;
    for (const listener of this.onVisibility) listener();
  }

  /**
   * Call it in a handler of this tab's machine, whose clock decides when the tasks are due. A task's delay also passes while the tab is stopped.
   * So a resumed tab gets what was posted meanwhile before the response to any new request, such as that for a lock.
   */
  emptyInbox(): void {
    if (this.inbox.length === 0) return;
    const { nowUs } = this;
    for (const { posted, atUs } of this.inbox.splice(0))
      this.schedule({ ...posted, delayMs: Math.max(0, posted.delayMs - (nowUs - atUs) / 1_000) });
  }

  /** A power cut happens outside the handlers of the tab's machine. */
  end(how: TabEnding, isPowerCut: boolean): void {
    this.hasContext = !isPowerCut;
    this.slot.load = undefined;
    this.slot.departure = undefined;
    if (how === "close") this.slot.sessions.clear();
    this.slot.isOpen = how !== "close";
    for (const release of this.onEnd.splice(0)) release(how);
    this.run.pageEnded(this, how, isPowerCut);
  }

  private writeToDisk(note: StorageNote): void {
    const { disk } = this.profile;
    if (note.unsynced === undefined) disk.syncCommits(this.url.origin);
    else if (note.hasWrites)
      disk.addCommit(this.url.origin, { ...note.unsynced, atUs: this.nowUs, subject: () => describeFirstWrite(note) });
  }

  private enqueue(posted: Posted): void {
    if (!this.isAlive) return;
    if (currentProcess() === this.app) {
      this.emptyInbox();
      this.schedule(posted);
      return;
    }
    if (this.worker === undefined || this.worker.kind === "dedicated") this.slot.threads.noteWaiting();
    if (this.inbox.push({ posted, atUs: this.nowUs }) === 1) this.slot.threads.wake();
  }

  private schedule({ work, delayMs, source }: Posted): void {
    const { burst, lastDueMs } = this;
    const nowMs = this.machine.elapsed();
    burst.tasks = nowMs - burst.atMs < 0.01 ? burst.tasks + 1 : 0;
    const penaltyMs = burst.tasks > freeTasks && delayMs === 0 ? 1 : 0;
    burst.atMs = nowMs + penaltyMs;
    // The margin covers the rounding of the difference.
    const behindMs = source === undefined ? 0 : (lastDueMs.get(source) ?? 0) - nowMs + 1e-7;
    const { dueMs } = this.app.loop.after(Math.max(delayMs + penaltyMs, behindMs), work);
    if (source !== undefined) lastDueMs.set(source, dueMs);
  }
}

/** Separates a line from those of its callers, which `sourceLine` has joined to it. */
function withCaller(event: Omit<PageEvent, "profile">): Omit<PageEvent, "profile"> {
  const [line, ...callers] = event.line?.split(callerMark) ?? [];
  return callers.length === 0 ? event : { ...event, line, caller: callers.join(callerMark) };
}
