/** Ends a search at the time limit with what it has so far. The runner stops between two executions, so no phase needs to check the clock. */

import type { Reruns } from "../../../check/checkers/reruns.ts";
import { notTested } from "../../../text/notes.ts";
import type { Measured } from "../coverage/with-code.ts";
import type { Experiment } from "../runner/runner.ts";
import { ScriptedRunner } from "../runner/scripted-runner.ts";
import { OutOfTimeError, SegmentMismatchError } from "../runner/segments.ts";

const triesPerUpdate = 5;

export class TimedSearch<Result extends Measured> {
  /** What the search is doing, for the progress line. */
  describeProgress = (): string => "discovering the requests";
  private readonly reruns: Reruns;
  private readonly onlyDiscovers: boolean;
  private discovered: Result | undefined;
  private remaining = "";
  private resultSoFar: (() => Result) | undefined;
  private hasSavedSegments = false;
  /** That of the part that ran last. */
  private runner: ScriptedRunner | undefined;

  /** `onlyDiscovers`: see `Workload.search`. */
  constructor(reruns: Reruns, onlyDiscovers: boolean) {
    this.reruns = reruns;
    this.onlyDiscovers = onlyDiscovers;
  }

  /** A search that only discovers has this result. It still finishes its segment, from which a later search continues. */
  afterDiscovery(result: () => Result): void {
    if (!this.onlyDiscovers) return;
    this.discovered = result();
    this.runner!.isLastSegment = true;
  }

  /** Sets what is reported if the time runs out from now on. `remaining`: what is then not tested, as in "the remaining faults". */
  ifCutShort(remaining: string, resultSoFar: () => Result): void {
    this.remaining = remaining;
    this.resultSoFar = resultSoFar;
  }

  /** Runs one part of the search, or takes its result or its first segments from the cache. `key` identifies the part there. */
  part(key: string, rewinds: boolean, experiment: (runner: ScriptedRunner) => Experiment<Result>): Result {
    const run = (usesCache: boolean): Result => {
      const runner = new ScriptedRunner(this.reruns, rewinds);
      this.runner = runner;
      const result = runner.run(this.withProgress(experiment(runner)), (index, execute) => {
        if (!usesCache) return execute();
        return this.reruns.keepSegment(`${key}, segment ${index}`, () => {
          const segment = execute();
          this.hasSavedSegments = true;
          return segment;
        });
      });
      return this.discovered ?? this.withCodeEvents(result);
    };
    const compute = (): Result => {
      try {
        return run(true);
      } catch (error) {
        if (!(error instanceof SegmentMismatchError)) throw error;
        return run(false);
      }
    };
    return this.onlyDiscovers ? compute() : this.reruns.keepOnDisk(key, compute);
  }

  /** The result of `search`, which calls `part`, or what it had when the time ran out. */
  resultOf(search: () => Result): Result {
    try {
      return search();
    } catch (error) {
      if (!(error instanceof OutOfTimeError) || this.resultSoFar === undefined) throw error;
      if (this.discovered !== undefined) return this.discovered;
      const result = this.withCodeEvents(this.resultSoFar());
      const advice = !this.reruns.hasDiskCache()
        ? "allow more time, since the search of this scenario is not cached"
        : this.hasSavedSegments
          ? "run the command again to continue the search"
          : "allow more time, since this was too short to save any progress";
      return {
        ...result,
        coverage: { ...result.coverage, cutShort: true },
        notes: [notTested(`${this.remaining}, because --time ended the search; ${advice}`), ...result.notes],
      };
    }
  }

  private *withProgress(experiment: Experiment<Result>): Experiment<Result> {
    let next = experiment.next();
    for (let tries = 1; next.done !== true; tries++) {
      next = experiment.next(yield next.value);
      if (tries % triesPerUpdate === 0) this.reruns.showProgress(`${tries} tries, ${this.describeProgress()}`);
    }
    return next.value;
  }

  /** A result that builds on that of an earlier part already has that part's events. */
  private withCodeEvents(result: Result): Result {
    return { ...result, codeEvents: [...(result.codeEvents ?? []), ...(this.runner?.code.events ?? [])] };
  }
}
