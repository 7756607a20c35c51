/**
 * One life of a worker of any kind, from its start to its end.
 *
 * A worker is a process of its own, with its own globals, tasks and sockets. It runs on the machine of the tab that has started it, as it shares
 * that tab's renderer in Chromium. It does not depend on that tab's page: whoever starts it decides when it ends. Only a power cut of the
 * machine and the end of the whole browser end every worker.
 *
 * Any tab may start a worker, post to it or end it. All that needs the worker's machine waits for a handler of that machine.
 */

import type { PageLoad } from "../page-load.ts";
import type { Profile, TabSlot } from "../profile.ts";
import type { WorkerEnding, WorkerIdentity, WorkerKind } from "../tab.ts";
import type { WorkerScope } from "./load.ts";
import type { WorkerScript } from "./scripts.ts";
import type { Resident, ResidentProcess } from "./threads.ts";

export interface WorkerOptions {
  readonly kind: WorkerKind;
  readonly url: URL;
  readonly name: string;
  readonly type: "classic" | "module";
  readonly script: WorkerScript;
  /** The events of its global object that have an attribute such as `onmessage`. */
  readonly events: readonly string[];
  /** The globals that only this kind has. Called in the worker, before its script. */
  globals(scope: WorkerScope): Record<string, unknown>;
  /** Only for a service worker. Once it has been installed, it can import only the scripts that it has imported before. */
  isInstalled?(): boolean;
  /** Called in the worker after the synchronous part of its script. */
  onEvaluated?(failure: { readonly error: unknown } | undefined): void;
  /** Gets an error that the worker has not handled, and calls `report` unless another scope handles it. */
  forwardError?(init: Readonly<Record<string, unknown>>, report: () => void): void;
}

/** It is the same in both versions of an upgrade. */
function labelOf({ kind, url, name }: WorkerOptions, { run }: PageLoad): string {
  const file = url.protocol.startsWith("http") ? run.deployment.withoutHash(url).pathname.split("/").at(-1)! : "";
  return [kind === "dedicated" ? "" : kind, "worker", file || name].filter((word) => word !== "").join(" ");
}

export class WorkerThread implements Resident, WorkerIdentity {
  readonly kind: WorkerKind;
  readonly label: string;
  readonly serial: number;
  readonly options: WorkerOptions;
  /** The page or worker that has started it, which may have ended. */
  readonly from: PageLoad;
  /** The tab on whose machine it runs. */
  readonly slot: TabSlot;
  readonly onEnd: ((how: WorkerEnding) => void)[] = [];
  /** Set while its script runs, and from then on. */
  scope: WorkerScope | undefined;
  isAlive = true;
  private readonly profile: Profile;
  private pauses = 0;
  /** For each pause that has not held back a task yet: its `onHeldBack`. */
  private readonly withoutEffect = new Set<() => void>();
  private process: ResidentProcess | undefined;
  /** What has been posted before its script has run. Undefined afterwards. */
  private early: (() => void)[] | undefined = [];

  constructor(from: PageLoad, options: WorkerOptions) {
    this.kind = options.kind;
    this.label = labelOf(options, from);
    this.options = options;
    this.from = from;
    this.profile = from.profile;
    this.slot = [from.slot, ...from.profile.slots].find(({ threads }) => threads.machine !== undefined) ?? from.slot;
    this.serial = ++this.slot.threads.lastSerial;
    this.profile.workers.add(this);
    this.slot.threads.add(this);
  }

  get nextMs(): number | undefined {
    return this.pauses > 0 && this.withoutEffect.size === 0 ? undefined : this.process?.nextMs;
  }

  get activeAtUs(): number | undefined {
    return this.process?.load.activeAtUs;
  }

  pause(onHeldBack: () => void): () => void {
    const { threads } = this.slot;
    const note = (text: string): void =>
      threads.defer(() => this.isAlive && this.process?.load.state("worker-pause", () => ({ text })));
    if (this.pauses++ === 0) note("is paused");
    this.withoutEffect.add(onHeldBack);
    return () => {
      this.withoutEffect.delete(onHeldBack);
      if (--this.pauses === 0) note("continues");
    };
  }

  /** Runs `work` as a task of the worker, after its script and after all that was posted before. It is dropped if the worker ends first. */
  post(work: (scope: WorkerScope) => void, delayMs = 0): void {
    const send = (): void => this.scope!.load.post("message", () => work(this.scope!), delayMs);
    if (this.early === undefined) send();
    else this.early.push(send);
  }

  /** Its script has run. */
  open(): void {
    const { early = [] } = this;
    this.early = undefined;
    for (const send of early) send();
  }

  /** The worker's own `close()`, which lets the running task finish. */
  close(): void {
    const { load } = this.scope!;
    load.isLeaving = true;
    load.afterTask(() => this.end("close"));
  }

  /** It runs no more code, and releases its locks, transactions and sockets. */
  end(how: WorkerEnding): void {
    if (!this.isAlive) return;
    this.isAlive = false;
    this.profile.workers.delete(this);
    this.slot.threads.residents.delete(this);
    this.process?.end(how);
    for (const listener of this.onEnd.splice(0)) listener(how);
  }

  refresh(): void {
    this.process?.load.refresh();
  }

  emptyInbox(): void {
    this.process ??= this.slot.threads.launch!(this);
    this.process.load.emptyInbox();
  }

  runDue(): boolean {
    if (this.pauses === 0) return this.process?.runDue() === true;
    if (this.slot.threads.isDue(this.nextMs)) {
      for (const onHeldBack of this.withoutEffect) onHeldBack();
      this.withoutEffect.clear();
    }
    return false;
  }
}
