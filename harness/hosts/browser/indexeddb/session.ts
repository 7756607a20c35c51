/** One tab's use of IndexedDB: its classes, and the tasks in which it gets results and events. */

import { stream } from "../../../sim/core/chance.ts";
import { drain } from "../../../sim/tasks/drain.ts";
import type { Tab } from "../tab.ts";
import { type Classes, makeClasses } from "./bindings.ts";
import { toDictionary, toText } from "./idl.ts";
import { Watchdog } from "./watchdog.ts";

interface Versions {
  readonly oldVersion: number;
  readonly newVersion: number | null;
}

type VersionChangeEventClass = new (type: string, versions: Versions) => Event;

/** In microseconds. A request takes about as long as in Chromium, and a commit as a write to a fast disk. */
const latencies = { request: [100, 500], commit: [500, 4_000], slowCommit: [4_000, 10_000] } as const;

/** What each further record of a cursor's batch adds. */
const furtherRecordMs = 0.02;

export class Session {
  readonly tab: Tab;
  readonly classes: Classes = makeClasses();
  readonly VersionChangeEvent = makeVersionChangeEvent();
  readonly watchdog: Watchdog;
  hasEnded = false;
  /** How many of its transactions may write, and are neither committed nor aborted. */
  openWriters = 0;
  private readonly inbox = new Set<() => void>();
  private readonly cleanups: (() => void)[] = [];
  /** A stream of its own, because other tabs' tasks draw from it too. */
  private readonly random: () => number;

  constructor(tab: Tab) {
    this.tab = tab;
    this.watchdog = new Watchdog(tab);
    this.random = stream("indexeddb", tab.random());
  }

  /**
   * Runs `work` in a later task of the tab, after all that was posted before it. Any tab may call it.
   * `records`: how many a cursor fetches for it. With 0, it needs no round trip to the database.
   */
  post(work: () => void, records = 1): void {
    if (this.hasEnded) return;
    const roundTripMs = this.delayMs("request");
    const delayMs = records === 0 ? 0 : roundTripMs + (records - 1) * furtherRecordMs;
    this.inbox.add(() => work());
    this.tab.queueTask(() => {
      const [first] = this.inbox;
      this.inbox.delete(first!);
      first!();
    }, delayMs);
  }

  /** Runs `commit` in a task of its own, so that a fault can fall before and after it. */
  queueCommit(commit: () => void): void {
    if (this.hasEnded) return;
    this.tab.queueTask(commit, this.delayMs(this.random() % 10 === 0 ? "slowCommit" : "commit"));
  }

  /** Calls `cleanup` when the page's code next returns to the event loop. */
  atCheckpoint(cleanup: () => void): void {
    if (this.cleanups.push(cleanup) === 1) this.tab.afterTask(() => this.cleanUp());
  }

  /** A microtask checkpoint, which follows each listener that the browser has called. */
  checkpoint(): void {
    drain();
    this.cleanUp();
  }

  private cleanUp(): void {
    for (const cleanup of this.cleanups.splice(0)) cleanup();
  }

  private delayMs(kind: keyof typeof latencies): number {
    const [min, max] = latencies[kind];
    return (min + (this.random() % (max - min))) / 1000;
  }
}

function makeVersionChangeEvent(): VersionChangeEventClass {
  class IDBVersionChangeEvent extends Event {
    readonly #versions: Versions;

    constructor(...args: [type: string, init?: Versions]) {
      if (args.length < 1) throw new TypeError("Failed to construct 'IDBVersionChangeEvent': 1 argument required.");
      const init = toDictionary(args[1]);
      super(toText(args[0]), init);
      const { oldVersion = 0, newVersion = null } = init;
      this.#versions = { oldVersion: Number(oldVersion), newVersion: newVersion === null ? null : Number(newVersion) };
    }

    get oldVersion(): number {
      return this.#versions.oldVersion;
    }
    get newVersion(): number | null {
      return this.#versions.newVersion;
    }
  }
  Object.defineProperties(IDBVersionChangeEvent.prototype, {
    oldVersion: { enumerable: true },
    newVersion: { enumerable: true },
    [Symbol.toStringTag]: { value: "IDBVersionChangeEvent", configurable: true },
  });
  // The bundle may rename the class.
  return Object.defineProperties(IDBVersionChangeEvent, { name: { value: "IDBVersionChangeEvent" }, length: { value: 1 } });
}
