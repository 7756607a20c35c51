/**
 * Shrinks on several threads, with the result of one. All threads make the same search, and share the results of its runs. One that meets
 * a run which another is making guesses that it passes, as most candidates do, and goes on to the next. When a guess was wrong, it repeats
 * the search from the shared results. A result counts only if no guess went into it.
 */

import type { Sharing } from "../../run/failure/sharing.ts";
import type { Run } from "../../run/run.ts";

/** The runs of one analysis, as all its threads see them. */
export interface Board {
  /** "mine": nobody has begun it, so the caller is to make it. "taken": another thread is making it. */
  claim(name: string): Run | "mine" | "taken";
  /** Ends a claim. Without a run, each thread has to make it by itself. */
  post(name: string, run: Run | undefined): void;
  /** Waits until the run is no longer taken, for at most this long. */
  wait(name: string, ms: number): void;
}

export interface SpeculationOptions {
  /** The run that is analysed. */
  readonly failed: Run;
  readonly nowMs: () => number;
  readonly interrupted: () => boolean;
  /** A helper ends as soon as it is interrupted. The thread whose result counts goes on with what it has. */
  readonly isHelper: boolean;
}

/** Thrown through the search, between two of its runs. */
const wrongGuess = Symbol("wrong guess");
export const dismissed = Symbol("dismissed");

/** A run of another thread is waited for three times as long as the longest own one, and this much more. That thread may have been ended. */
const patienceMs = 500;

/** Repeating may take a third as long as the own runs, and this much more. */
const freeMs = 200;

export class Speculation implements Sharing {
  private readonly board: Board;
  private readonly options: SpeculationOptions;
  private readonly known = new Map<string, Run>();
  private readonly others = new Map<string, unknown>();
  /** The guesses of this pass whose runs are not known yet; undefined outside a phase. */
  private guesses: Set<string> | undefined;
  private hasGuessed = false;
  /** Runs that took too long elsewhere. */
  private readonly overdue = new Set<string>();
  /** When the pass began that has not come to a new run yet. */
  private repeatsSinceMs: number | undefined;
  private readonly spentMs = { running: 0, repeating: 0, longest: 0 };

  constructor(board: Board, options: SpeculationOptions) {
    this.board = board;
    this.options = options;
  }

  /** For the search. While it repeats what it has done before, an interrupt would lose that. */
  readonly interrupted = (): boolean => this.repeatsSinceMs === undefined && this.options.interrupted();

  run(name: string, make: () => Run): Run {
    const known = this.known.get(name);
    if (known !== undefined) return known;
    const { nowMs, interrupted, isHelper, failed } = this.options;
    if (isHelper && interrupted()) throw dismissed;
    this.checkGuesses();
    let found = this.board.claim(name);
    if (found === "taken" && !this.overdue.has(name) && !interrupted()) {
      // In a long search of short runs, repeating costs more than guessing gains.
      if (this.guesses !== undefined && this.spentMs.repeating <= this.spentMs.running / 3 + freeMs) {
        this.guesses.add(name);
        this.hasGuessed = true;
        const { violation: _, ...passed } = failed;
        return { ...passed, verdict: "valid", events: 0 };
      }
      found = this.waitFor(name);
    }
    if (typeof found === "string") {
      this.endRepeating();
      const [isMine, begunMs] = [found === "mine", nowMs()];
      let made: Run | undefined;
      try {
        made = make();
      } finally {
        if (isMine) this.board.post(name, made);
      }
      this.spentMs.running += nowMs() - begunMs;
      this.spentMs.longest = Math.max(this.spentMs.longest, nowMs() - begunMs);
      found = made;
    }
    this.known.set(name, found);
    return found;
  }

  phase<T>(work: () => T): T {
    for (;;) {
      const guesses = new Set<string>();
      this.guesses = guesses;
      this.hasGuessed = false;
      try {
        const result = work();
        if (!this.hasGuessed) return result;
      } catch (error) {
        // Any other error may come of a guess too. If not, it comes again.
        if (error === dismissed || !this.hasGuessed) throw error;
        if (error === wrongGuess) guesses.clear();
      } finally {
        this.guesses = undefined;
        this.endRepeating();
      }
      for (const name of guesses) if (!this.options.interrupted()) this.remember(name, this.waitFor(name));
      this.repeatsSinceMs = this.options.nowMs();
    }
  }

  kept<T>(name: string, make: () => T): T {
    if (!this.others.has(name)) {
      this.endRepeating();
      this.others.set(name, make());
    }
    return this.others.get(name) as T;
  }

  private checkGuesses(): void {
    for (const name of this.guesses ?? []) {
      const found = this.board.claim(name);
      if (found === "taken") continue;
      this.remember(name, found);
      if (found === "mine" || found.violation !== undefined) throw wrongGuess;
      this.guesses!.delete(name);
    }
  }

  private waitFor(name: string): ReturnType<Board["claim"]> {
    this.endRepeating();
    this.board.wait(name, 3 * this.spentMs.longest + patienceMs);
    const found = this.board.claim(name);
    if (found === "taken") this.overdue.add(name);
    return found;
  }

  private remember(name: string, found: ReturnType<Board["claim"]>): void {
    if (typeof found !== "string") this.known.set(name, found);
  }

  private endRepeating(): void {
    if (this.repeatsSinceMs !== undefined) this.spentMs.repeating += this.options.nowMs() - this.repeatsSinceMs;
    this.repeatsSinceMs = undefined;
  }
}
