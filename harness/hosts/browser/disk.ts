/**
 * What the browser of a profile has not yet written to its disk, and so loses when it is killed or loses power.
 *
 * A page sees each of its writes at once, so the storages are changed at once too. This file keeps a way to undo each write until Chromium
 * would have made it durable:
 *
 *     localStorage   a batch is written 5 s after its first change, and at most once for each minute since the origin was opened
 *     cookies        a batch is written 30 s after its first change
 *     IndexedDB      a commit reaches the operating system at once, which writes it within 30 s. A strict commit syncs all earlier ones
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

/** How a browser ends without warning. `lostUs`: the age up to which the operating system loses writes, which is 0 for a kill. */
export interface BrowserCrash {
  readonly cause: "kill" | "power-cut";
  readonly lostUs: number;
}

/** What a crash has undone, by storage. */
export type Loss = Readonly<Record<"localStorage" | "cookies" | "transactions", readonly PendingWrite[]>>;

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

const cookieBatch = (): Batch => new Batch((firstUs) => firstUs + 30 * secondUs);

export class ProfileDisk {
  /** By origin. */
  private readonly items = new Map<string, Batch>();
  private readonly commits = new Map<string, PendingWrite[]>();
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
    const commits = this.commits.get(origin) ?? [];
    this.commits.set(origin, commits);
    commits.push(write);
    while (commits[0]!.atUs <= write.atUs - writeBackUs) commits.shift();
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
    const loss: Loss = {
      localStorage: [...this.items.values()].flatMap((batch) => batch.pendingAt(nowUs)),
      cookies: this.cookies.pendingAt(nowUs),
      transactions: lostUs === 0 ? [] : [...this.commits.values()].flat().filter(({ atUs }) => atUs > nowUs - lostUs),
    };
    for (const write of Object.values(loss).flat().reverse()) write.undo();
    this.flush();
    if (cause === "power-cut") this.commits.clear();
    return loss;
  }
}

/** For example: `the last 2 writes to localStorage ("a", "b") and the last change of a cookie (id)`. */
export function describeLoss({ localStorage, cookies, transactions }: Loss): string {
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
    ...part(cookies, "change of a cookie", "changes of cookies"),
  ]);
}
