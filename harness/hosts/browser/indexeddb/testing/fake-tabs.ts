/** Tabs of one profile on a virtual clock, with nothing but IndexedDB. Use them inside `inMacrotask`. */

import { stream } from "../../../../sim/core/chance.ts";
import { drain } from "../../../../sim/tasks/drain.ts";
import { EventLoop } from "../../../machine/loop.ts";
import type { StorageNote, Tab, TabEnding } from "../../tab.ts";
import { ProfileDatabases } from "../databases.ts";

export class FakeProfile {
  nowMs = 0;
  isFull = false;
  readonly loop = new EventLoop(() => this.nowMs);
  readonly databases = new ProfileDatabases({ isFull: () => this.isFull });
  readonly notes: StorageNote[] = [];
  readonly errors: unknown[] = [];
  readonly random: () => number;

  constructor(seed = 1) {
    this.random = stream(seed);
  }

  open(id: string): FakeTab {
    return new FakeTab(this, id);
  }

  /** Runs tasks until `isDone`, until none is left, or for `ms`. */
  run(isDone = (): boolean => false, ms = 1_000): void {
    const end = this.nowMs + ms;
    while (!isDone() && this.loop.next !== undefined && this.loop.next <= end) {
      this.nowMs = this.loop.next;
      this.loop.takeDue()!.run!();
    }
  }
}

export class FakeTab implements Tab {
  readonly id: string;
  readonly globals: Record<string, unknown>;
  isAlive = true;
  private readonly profile: FakeProfile;
  private readonly afterwards: (() => void)[] = [];
  /** The tasks that became due while it is stopped. */
  private held: (() => void)[] | undefined;

  constructor(profile: FakeProfile, id: string) {
    this.profile = profile;
    this.id = id;
    this.globals = profile.databases.globalsFor(this);
  }

  /** Runs a task at once. */
  task(work: () => void): void {
    work();
    drain();
    for (const callback of this.afterwards.splice(0)) callback();
  }

  /** Runs code of the page as a task. Its global variables are in `globals`. */
  evaluate(code: string): void {
    this.task(() => new Function("globals", `with (globals) { ${code} }`)(this.globals));
  }

  end(how: TabEnding): void {
    this.isAlive = false;
    this.profile.databases.endTab(this, how);
  }
  stop(): void {
    this.held = [];
  }
  resume(): void {
    const held = this.held ?? [];
    this.held = undefined;
    for (const work of held) this.queueTask(work);
  }

  queueTask(work: () => void, delayMs = 0): void {
    this.profile.loop.after(delayMs, () => {
      if (this.held !== undefined) this.held.push(work);
      else if (this.isAlive) this.task(work);
    });
  }
  afterTask(work: () => void): void {
    this.afterwards.push(work);
  }
  random(): number {
    return this.profile.random() / 2 ** 32;
  }
  now(): number {
    return this.profile.nowMs;
  }
  get nowUs(): number {
    return this.profile.nowMs * 1_000;
  }
  reportError(error: unknown): void {
    this.profile.errors.push(error);
  }
  sourceLine(): string {
    return "page.js:1";
  }
  note(event: StorageNote): void {
    this.profile.notes.push(event);
  }
}
