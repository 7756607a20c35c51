/**
 * What the browser of a profile has not yet written to its disk, and so loses when it is killed or loses power.
 *
 * A page sees each of its writes at once, so the storages are changed at once too. This file keeps a way to undo each write until Chromium
 * would have made it durable:
 *
 *     localStorage   a batch is written 5 s after its first change, and at most once for each minute since the origin was opened
 *     cookies        a batch is written 30 s after its first change
 *     IndexedDB      a commit reaches the operating system at once, which writes it within 30 s. A strict commit syncs all earlier ones
 *     OPFS           the same for each change. A flush syncs the earlier changes of its file, and those of all directories
 *
 * For example, a page sets an item at 1 s, 4 s and 7 s. The first two are written at 6 s, and the third at 61 s. A kill at 20 s loses only
 * the third. Each storage loses its latest writes, and never one without those that followed it.
 */

import { listWords } from "../../text/lists.ts";

/** A write that is not durable yet. Its times are those of the run, in µs. */
export interface PendingWrite {
  /** When the page began it. Absent if the page did not make it, as for a cookie that a server has set. */
  readonly beganAtUs?: number;
  readonly atUs: number;
  /** What it has changed, such as `"cursor"`. Called only in a run with a trace. */
  subject(): string;
  undo(): void;
}

/** A change in OPFS. */
export interface FileChange extends PendingWrite {
  /** Undefined for the change of a directory. */
  readonly file: object | undefined;
}

/** How a browser ends without warning. `lostUs`: the age up to which the operating system loses writes, which is 0 for a kill. */
export interface BrowserCrash {
  readonly cause: "kill" | "power-cut";
  readonly lostUs: number;
}

/** What a crash has undone, by storage. */
export type Loss = Readonly<Record<"localStorage" | "cookies" | "transactions" | "files", readonly PendingWrite[]>>;

const secondUs = 1_000_000;
/** Linux writes changed pages back after this time. */
export const writeBackUs = 30 * secondUs;
const maxSubjects = 3;

/** Writes that the browser collects in its memory. */
class Batch {
  private writes: PendingWrite[] = [];
  private dueUs = 0;
  private count = 0;
  private readonly dueAfter: (firstUs: number, earlierBatches: number) => number;

  constructor(dueAfter: Batch["dueAfter"]) {
    this.dueAfter = dueAfter;
  }

  add(write: PendingWrite): void {
    if (write.atUs >= this.dueUs) {
      this.writes = [];
      this.dueUs = this.dueAfter(write.atUs, this.count++);
    }
    this.writes.push(write);
  }

  pendingAt(nowUs: number): readonly PendingWrite[] {
    return nowUs < this.dueUs ? this.writes : [];
  }
}

/** Adds a write to those of its origin that the operating system has in its memory, and drops those that it has written by now. */
function addUnsynced<Write extends PendingWrite>(byOrigin: Map<string, Write[]>, origin: string, write: Write): void {
  const writes = byOrigin.get(origin) ?? [];
  byOrigin.set(origin, writes);
  writes.push(write);
  while (writes[0]!.atUs <= write.atUs - writeBackUs) writes.shift();
}

const cookieBatch = (): Batch => new Batch((firstUs) => firstUs + 30 * secondUs);

export class ProfileDisk {
  /** By origin. */
  private readonly items = new Map<string, Batch>();
  private readonly commits = new Map<string, PendingWrite[]>();
  private readonly fileChanges = new Map<string, FileChange[]>();
  private cookies = cookieBatch();

  /** A page of this origin has loaded. */
  openOrigin(origin: string, nowUs: number): void {
    if (this.items.has(origin)) return;
    this.items.set(origin, new Batch((firstUs, earlier) => Math.max(firstUs + 5 * secondUs, nowUs + earlier * 60 * secondUs)));
  }

  addItem(origin: string, write: PendingWrite): void {
    this.items.get(origin)!.add(write);
  }

  addCookie(write: PendingWrite): void {
    this.cookies.add(write);
  }

  addCommit(origin: string, write: PendingWrite): void {
    addUnsynced(this.commits, origin, write);
  }

  addFileChange(origin: string, change: FileChange): void {
    addUnsynced(this.fileChanges, origin, change);
  }

  syncFile(origin: string, file: object): void {
    const others = this.fileChanges.get(origin)?.filter((change) => change.file !== undefined && change.file !== file);
    this.fileChanges.set(origin, others ?? []);
  }

  syncCommits(origin: string): void {
    this.commits.delete(origin);
  }

  /** The browser writes what it has in its memory, as it does when its last tab has gone. */
  flush(): void {
    this.items.clear();
    this.cookies = cookieBatch();
  }

  /** Undoes the writes that are lost. No page may be running. */
  crash({ cause, lostUs }: BrowserCrash, nowUs: number): Loss {
    const latest = (byOrigin: ReadonlyMap<string, readonly PendingWrite[]>): PendingWrite[] =>
      lostUs === 0 ? [] : [...byOrigin.values()].flat().filter(({ atUs }) => atUs > nowUs - lostUs);
    const loss: Loss = {
      localStorage: [...this.items.values()].flatMap((batch) => batch.pendingAt(nowUs)),
      cookies: this.cookies.pendingAt(nowUs),
      transactions: latest(this.commits),
      files: latest(this.fileChanges),
    };
    for (const write of Object.values(loss).flat().reverse()) write.undo();
    this.flush();
    if (cause === "power-cut") for (const unsynced of [this.commits, this.fileChanges]) unsynced.clear();
    return loss;
  }
}

/** For example: `the last 2 writes to localStorage ("a", "b") and the last change of a cookie (id)`. */
export function describeLoss({ localStorage, cookies, transactions, files }: Loss): string {
  const part = (writes: readonly PendingWrite[], singular: string, plural: string): string[] => {
    if (writes.length === 0) return [];
    const subjects = [...new Set(writes.map((write) => write.subject()))];
    const more = subjects.length > maxSubjects ? ` and ${subjects.length - maxSubjects} more` : "";
    const what = writes.length === 1 ? singular : `${writes.length} ${plural}`;
    return [`the last ${what} (${subjects.slice(0, maxSubjects).join(", ")}${more})`];
  };
  return listWords([
    ...part(localStorage, "write to localStorage", "writes to localStorage"),
    ...part(transactions, "commit to IndexedDB", "commits to IndexedDB"),
    ...part(files, "unflushed change in OPFS", "unflushed changes in OPFS"),
    ...part(cookies, "change of a cookie", "changes of cookies"),
  ]);
}
