/**
 * The workers that run on the machine of one tab, beside its page and also while it has none.
 *
 * The machine asks for one task at a time. Of the tasks that are due together, those of the page run first. What decides the interleaving is
 * the seeded time that a message, the start of a worker and each request to the browser take.
 */

import type { NodeId } from "../../../protocol.ts";
import type { PageFact } from "../../../sim/model/pages.ts";
import type { Process, ProcessHost, Threads } from "../../machine/process.ts";
import { currentProcess } from "../../nodejs/app-process.ts";
import type { WorkerEnding } from "../tab.ts";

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
  /** When its next task is due, in ms of the machine's stopwatch. */
  readonly nextMs: number | undefined;
  /** Starts it if it is new, and schedules the tasks that others have posted. */
  emptyInbox(): void;
  runDue(): boolean;
  end(how: "power-cut"): void;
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
  private readonly id: NodeId;
  private readonly wakeMachine: () => void;
  private readonly deferred: (() => void)[] = [];

  constructor(id: NodeId, wakeMachine: () => void) {
    this.id = id;
    this.wakeMachine = wakeMachine;
  }

  get nextMs(): number | undefined {
    let next = this.deferred.length > 0 ? this.machine?.elapsed() : undefined;
    for (const { nextMs } of this.residents) if (nextMs !== undefined && (next === undefined || nextMs < next)) next = nextMs;
    return next;
  }

  /** Makes the machine look for new tasks. It does so anyway after each task of its own. */
  wake(): void {
    if (currentProcess()?.host.id !== this.id) this.wakeMachine();
  }

  /** Does `work` in a handler of the machine, unless that loses its power first. */
  defer(work: () => void): void {
    if (this.machine !== undefined && this.deferred.push(work) === 1) this.wake();
  }

  runDue(page: Process | undefined): boolean {
    if (this.residents.size === 0 && this.deferred.length === 0) return this.runPage(page);
    for (const work of this.deferred.splice(0)) work();
    for (const resident of this.residents) resident.emptyInbox();
    const { mustYield } = this;
    if (this.runPage(page)) return true;
    if (!mustYield) for (const resident of this.residents) if (resident.runDue()) return true;
    return false;
  }

  cutPower(): void {
    this.machine = undefined;
    this.deferred.length = 0;
    this.mustYield = false;
    for (const resident of [...this.residents]) resident.end("power-cut");
  }

  private runPage(page: Process | undefined): boolean {
    if (page?.runDue() === true) return true;
    this.mustYield = false;
    return false;
  }
}
