/**
 * The workers that run on the machine of one tab, beside its page and also while it has none.
 *
 * The machine asks for one task at a time. Of the tasks that are due together, those of the page run first. What decides the interleaving is
 * the seeded time that a message, the start of a worker and each request to the browser take.
 *
 * Shared and service workers belong to the profile. Once a machine has run one, a pause of its tab no longer halts the machine. It stops only
 * the page and the dedicated workers: their tasks do not run, and what their sockets report is *held* until the pause is over.
 *
 * Such a pause has had an effect only if something has had to wait. So the machine still wakes for the first of their tasks, to report that.
 */

import type { NodeId } from "../../../protocol.ts";
import type { PageFact } from "../../../sim/model/pages.ts";
import { tickMs } from "../../machine/loop.ts";
import type { Process, ProcessHost, Threads } from "../../machine/process.ts";
import { currentProcess } from "../../nodejs/app-process.ts";
import type { WorkerEnding, WorkerKind } from "../tab.ts";

/** The process in which a worker runs. */
export interface ResidentProcess extends Pick<Process, "nextMs" | "runDue"> {
  readonly load: {
    readonly activeAtUs: number | undefined;
    emptyInbox(): void;
    refresh(): void;
    state(fact: PageFact, describe: () => { readonly text: string }): void;
  };
  end(how: WorkerEnding): void;
}

/** A worker, as its machine sees it. */
export interface Resident {
  readonly kind: WorkerKind;
  /** When its next task is due, in ms of the machine's stopwatch. */
  readonly nextMs: number | undefined;
  /** Starts it if it is new, and schedules the tasks that others have posted. */
  emptyInbox(): void;
  runDue(): boolean;
  end(how: "power-cut"): void;
}

/** The machines of all tabs. */
export interface TabMachines {
  /** Makes one look for new tasks. */
  wake(tab: NodeId): void;
  isPaused(tab: NodeId): boolean;
  /** Its pause has had an effect. */
  noteHeldBack(tab: NodeId): void;
}

export class TabThreads implements Threads {
  /** Undefined while it has no power. */
  machine: ProcessHost | undefined;
  /** Set with `machine`. A worker can start workers, so its code cannot import its own process. */
  launch: ((resident: Resident) => ResidentProcess) | undefined;
  readonly residents = new Set<Resident>();
  /** Set when a task has changed what the profile shares, so that the machine's handler must end before the next task. */
  mustYield = false;
  lastSerial = 0;
  worksDuringPause = false;
  /** Whether a task of the page or of a dedicated worker has become due in this pause. */
  private hasOverdueTask = false;
  private readonly id: NodeId;
  private readonly tabs: TabMachines;
  private readonly deferred: (() => void)[] = [];
  private readonly held: (() => void)[] = [];

  constructor(id: NodeId, tabs: TabMachines) {
    this.id = id;
    this.tabs = tabs;
  }

  get isProcessPaused(): boolean {
    return this.worksDuringPause && this.tabs.isPaused(this.id);
  }

  /** Whether what a socket of the page or of a dedicated worker reports must be passed to `hold`. */
  get isHolding(): boolean {
    return this.held.length > 0 || this.isProcessPaused;
  }

  /** Whether the machine need not wake for the tasks of the page and of the dedicated workers. */
  get ignoresPausedTasks(): boolean {
    return this.hasOverdueTask && this.isProcessPaused;
  }

  get nextMs(): number | undefined {
    let next = this.deferred.length > 0 ? this.machine?.elapsed() : undefined;
    for (const { nextMs } of this.hasOverdueTask ? this.awake : this.residents)
      if (nextMs !== undefined && (next === undefined || nextMs < next)) next = nextMs;
    return next;
  }

  private get awake(): Iterable<Resident> {
    return this.isProcessPaused ? [...this.residents].filter(({ kind }) => kind !== "dedicated") : this.residents;
  }

  add(resident: Resident): void {
    this.residents.add(resident);
    this.worksDuringPause ||= resident.kind !== "dedicated";
    this.wake();
  }

  /** Does `work` in a handler of the machine when the pause is over. */
  hold(work: () => void): void {
    this.held.push(work);
    this.noteWaiting();
  }

  /** Something has arrived for the page or for a dedicated worker. */
  noteWaiting(): void {
    if (this.isProcessPaused) this.tabs.noteHeldBack(this.id);
  }

  /** `atMs`: a time of the machine's stopwatch. */
  isDue(atMs: number | undefined): boolean {
    return atMs !== undefined && atMs <= this.machine!.elapsed() + tickMs;
  }

  /** Makes the machine look for new tasks. It does so anyway after each task of its own. */
  wake(): void {
    if (currentProcess()?.host.id !== this.id) this.tabs.wake(this.id);
  }

  /** Does `work` in a handler of the machine, unless that loses its power first. */
  defer(work: () => void): void {
    if (this.machine !== undefined && this.deferred.push(work) === 1) this.wake();
  }

  runDue(page: Process | undefined): boolean {
    if (this.isProcessPaused) this.watchPausedTasks(page);
    else this.hasOverdueTask = false;
    if (this.held.length > 0 && !this.isProcessPaused) for (const work of this.held.splice(0)) work();
    if (this.residents.size === 0 && this.deferred.length === 0) return this.runPage(page);
    for (const work of this.deferred.splice(0)) work();
    for (const resident of this.awake) resident.emptyInbox();
    const { mustYield } = this;
    if (this.runPage(page)) return true;
    if (!mustYield) for (const resident of this.awake) if (resident.runDue()) return true;
    return false;
  }

  cutPower(): void {
    this.machine = undefined;
    this.deferred.length = 0;
    this.held.length = 0;
    this.mustYield = false;
    for (const resident of [...this.residents]) resident.end("power-cut");
  }

  private watchPausedTasks(page: Process | undefined): void {
    if (this.hasOverdueTask) return;
    const paused = [page, ...[...this.residents].filter(({ kind }) => kind === "dedicated")];
    this.hasOverdueTask = paused.some((one) => this.isDue(one?.nextMs));
    if (this.hasOverdueTask) this.noteWaiting();
  }

  private runPage(page: Process | undefined): boolean {
    if (!this.isProcessPaused && page?.runDue() === true) return true;
    this.mustYield = false;
    return false;
  }
}
