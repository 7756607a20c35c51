/** The supervisor's part in a run without isolation: it reads the agents' journal, and restores the files in it. See `SealSettings`. */

import { closeSync, fstatSync, mkdtempSync, openSync, readSync, realpathSync, rmSync } from "node:fs";
import { journalPrefix } from "../abandoned-journals.ts";
import type { SealOutcome } from "../order.ts";
import type { JournalEntry, SavedPath, SealSettings } from "../protocol.ts";
import { stampOf } from "../stamps.ts";
import { Restorer } from "./restore-paths.ts";
import { allowedCommands, scratchPaths, unrecordedPaths } from "./seal-rules.ts";
import { maxIdleMs } from "./watchdog.ts";

/** A client that has been blocked this often, in a test that has lasted this long, probably retries for ever. */
const retrying = { blocks: 5, ms: 20_000 };

type Checkpoint = Extract<JournalEntry, { readonly kind: "entered" | "exited" }>;

export interface SealOptions {
  readonly isWholeRun: boolean;
  readonly project: string;
  /** The journal lies outside this folder, which is removed first, so that the copies survive a restoration that fails. */
  readonly supervisorFolder: string;
  /** Those of seedquake's databases. */
  readonly ports: readonly number[];
}

export interface Ending {
  /** Whether the files must be restored even if no attempt can have changed one, because the run is not the tests' real one. */
  readonly mustUndo: boolean;
  /** That of the test command. */
  readonly pid: number | undefined;
  readonly wasKilled: boolean;
}

export class Seal {
  readonly settings: SealSettings;
  private readonly journal: number;
  private readonly restorer: Restorer;
  private readBytes = 0;
  private saved: SavedPath[] = [];
  /** What the current attempt has changed. */
  private ofAttempt: SavedPath[] = [];
  /** The stamps of the saved paths when the first attempt began. */
  private beforeAttempts: Map<string, string> | undefined;
  /** Each with the length that `saved` had at that time. */
  private readonly checkpoints: (Checkpoint & { readonly saved: number })[] = [];
  private readonly blocked = new Set<string>();
  private readonly left = new Set<string>();
  private progress = { steps: -1, atMs: 0, blocks: 0 };
  private output = { lines: 0, atMs: 0 };
  private isClosed = false;

  constructor({ isWholeRun, project, supervisorFolder, ports }: SealOptions) {
    const folder = realpathSync(mkdtempSync(`${journalPrefix(project)}${process.pid}-`));
    this.journal = openSync(`${folder}/journal`, "a+");
    this.restorer = new Restorer(folder);
    this.settings = {
      folder,
      isWholeRun,
      unrecorded: unrecordedPaths([folder, supervisorFolder]),
      allowed: allowedCommands(ports),
    };
  }

  attemptBegins(): void {
    this.read();
    this.beforeAttempts ??= new Map(this.saved.map(({ path }) => [path, stampOf(path)]));
  }

  /** Restores the files that the latest attempt has changed, so that the next one and the test find them as they were. @throws if that fails */
  undoAttempt(): void {
    this.read();
    const { left, failures } = this.restorer.restore(this.ofAttempt);
    for (const { path } of left) this.left.add(path);
    if (failures.length > 0) throw new Error(failures.join("; "));
    this.ofAttempt = [];
  }

  /** Whether the tests seem to wait for something that was blocked. `steps` grows with each test and attempt, and `lines` with their output. */
  isStuck(steps: number, lines: number, nowMs: number): boolean {
    this.read();
    if (steps !== this.progress.steps) this.progress = { steps, atMs: nowMs, blocks: 0 };
    if (lines !== this.output.lines) this.output = { lines, atMs: nowMs };
    const { atMs, blocks } = this.progress;
    if (blocks >= retrying.blocks) return nowMs - atMs > (steps > 0 ? retrying.ms : maxIdleMs);
    return this.blocked.size > 0 && nowMs - Math.max(atMs, this.output.atMs) > maxIdleMs;
  }

  /**
   * Restores either all files of a sealed run or none, since a teardown cannot be undone without its set-up. It restores none if the run
   * has had the tests' real effects and no file has changed since the first attempt. Later calls do nothing.
   */
  close({ mustUndo, pid, wasKilled }: Ending): SealOutcome | undefined {
    if (this.isClosed) return undefined;
    this.read();
    this.isClosed = true;
    closeSync(this.journal);
    const { restorer, beforeAttempts, settings } = this;
    const isWrapped = this.checkpoints[0]?.pid !== pid || pid === undefined;
    const { entries, isProven } = isWrapped ? this.ofTestsAlone(wasKilled) : { entries: this.saved, isProven: undefined };
    const changed = restorer.changed(entries).filter((path) => !scratchPaths.test(path));
    const mayBeOfAttempts = beforeAttempts !== undefined && changed.some((path) => beforeAttempts.get(path) !== stampOf(path));
    const isUndone = settings.isWholeRun && (mustUndo || mayBeOfAttempts || this.blocked.size > 0);
    const { left, failures } = isUndone ? restorer.restore(entries, isProven) : restorer.restore(this.ofAttempt);
    if (failures.length === 0) rmSync(settings.folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 20 });
    return {
      blocked: [...this.blocked].sort(),
      hasRestoredFiles: isUndone && changed.length > 0,
      isWrapped,
      left: [...new Set([...this.left, ...left.map(({ path }) => path)])],
      keptFolder: restorer.keptFolder,
      failures,
    };
  }

  /**
   * A wrapper script changes files unseen, after one process of the tests has exited and before the next has started. What it has made
   * of a path counts as that path's original state.
   */
  private ofTestsAlone(wasKilled: boolean): { entries: SavedPath[]; isProven(path: string): boolean } {
    const { saved, checkpoints } = this;
    const validFrom = new Map<string, number>();
    for (const [i, next] of checkpoints.slice(1).entries())
      for (const [path, stamp] of Object.entries(checkpoints[i]!.kind === "exited" ? checkpoints[i]!.stamps : {}))
        if (next.stamps[path] !== stamp) validFrom.set(path, next.saved);
    const lastSaved = new Map(saved.map(({ path }, i) => [path, i]));
    const isReplaced = (path: string): boolean => lastSaved.get(path)! < (validFrom.get(path) ?? 0);
    const last = checkpoints.at(-1);
    return {
      entries: saved.filter(({ path }, i) => isReplaced(path) || i >= (validFrom.get(path) ?? 0)),
      isProven: (path) => !isReplaced(path) && (last?.kind === "exited" ? last.stamps[path] === stampOf(path) : wasKilled),
    };
  }

  private read(): void {
    if (this.isClosed) return;
    const bytes = Buffer.alloc(fstatSync(this.journal).size - this.readBytes);
    const whole = bytes.subarray(0, readSync(this.journal, bytes, 0, bytes.length, this.readBytes)).lastIndexOf("\n") + 1;
    this.readBytes += whole;
    for (const line of bytes.toString("utf8", 0, whole).split("\n").slice(0, -1)) {
      let entry: JournalEntry;
      try {
        entry = JSON.parse(line) as JournalEntry;
      } catch {
        // A process that could not write its whole line has not changed the file either.
        continue;
      }
      if ("stamps" in entry) this.checkpoints.push({ ...entry, saved: this.saved.length });
      else if (entry.kind === "blocked") {
        this.blocked.add(entry.what);
        // Nothing waits for a datagram.
        if (entry.what !== "UDP") this.progress.blocks++;
      } else {
        this.saved.push({ ...entry, isOfAttempt: false });
        if (entry.isOfAttempt) this.ofAttempt.push(entry);
      }
    }
  }
}
