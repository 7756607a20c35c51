/** What the storage of a profile needs from a tab, and what it reports about itself. */

/** One load of one page. */
export interface Tab {
  readonly id: string;
  readonly isAlive: boolean;
  /**
   * Runs `work` later as a task of its own in this tab, and then its microtasks; never if the tab has ended. May be called from
   * another tab. `delayMs` may be a fraction, and is not throttled in a hidden tab.
   */
  queueTask(work: () => void, delayMs?: number): void;
  /** Calls `work` once the current task of this tab and its microtasks have ended. */
  afterTask(work: () => void): void;
  /** Seeded, in [0, 1). */
  random(): number;
  /** The page's `performance.now()`. */
  now(): number;
  /** The time of the run, which all tabs share, in µs. */
  readonly nowUs: number;
  /** Reports an uncaught error in a listener. */
  reportError(error: unknown): void;
  /** The user's line that is calling. Cheap when the run has no trace. */
  sourceLine(): string | undefined;
  /** For stories, and as a moment for faults. Called only in a task of this tab, or while it ends. */
  note(event: StorageNote): void;
}

/** "worker": it was a worker, and has ended in any way. */
export type TabEnding = "reload" | "close" | "kill" | "worker";

export type WorkerKind = "dedicated" | "shared" | "service";

/** "close": by itself. "orphan": the pages that used it have gone. "stop": the browser has stopped an idle service worker. The last three are those of a service worker too. */
export type WorkerEnding = "terminate" | "close" | "orphan" | "stop" | "kill" | "power-cut" | "timeout" | "redundant" | "failure";

export interface WorkerIdentity {
  readonly kind: WorkerKind;
  /** Its name in stories and facts: "shared worker sync.js". */
  readonly label: string;
  /** Counts the workers that its machine has had, so that each draws random numbers of its own. */
  readonly serial: number;
}

/** One request of a transaction. */
export interface StorageAccess {
  readonly action: "read" | "put" | "delete" | "clear";
  readonly store: string;
  /** The key or range as text, such as `"cursor"` or `1 to 5`. Absent for a whole store. */
  readonly key: string | undefined;
  /** What a put writes. */
  readonly value?: unknown;
}

/** An IndexedDB transaction that has ended, or the deletion of a database. */
export interface StorageNote {
  /** The id of the tab that began it. Another tab gets the note if it has waited for this commit, or held up this deletion. */
  readonly tab: string;
  readonly database: string;
  readonly mode: "readonly" | "readwrite" | "versionchange" | "delete";
  /** False if it has only read, whatever its mode allows. */
  readonly hasWrites: boolean;
  /** Whether its tab has another transaction that may write, and has not ended. */
  readonly isOverlapping?: boolean;
  readonly stores: readonly string[];
  /** The line that began it. */
  readonly line: string | undefined;
  /** Why it was aborted, such as "its tab was reloaded". Absent if it was committed. */
  readonly abortReason: string | undefined;
  /** Set for a commit that the browser does not sync: when the transaction began, in µs of the run, and what reverts it. Any other commit syncs. */
  readonly unsynced?: { readonly beganAtUs: number; undo(): void };
  /** Its requests in order. They are formatted at each call, so that runs without a trace do not pay for it. */
  accesses(): readonly StorageAccess[];
}
