/**
 * Detects state that outlives a run of a protocol, such as a variable at module level. Later runs
 * may all leave the same state behind, and then they repeat exactly. Only the first run has begun
 * without any, so that one is repeated.
 */

import { forReason } from "../../worlds/reasons.ts";
import type { Prepared } from "../prepared.ts";
import { type RunOptions, record } from "../simulate.ts";
import type { RunWatcher } from "../watchers.ts";

interface FirstRun {
  readonly prepared: Prepared;
  readonly seed: number;
  readonly options: RunOptions;
  readonly digest: string;
}

const codeOf = ({ mutant, protocol }: Prepared): object => mutant ?? protocol;

/** Remembers the first run of each protocol and mutant, which may be a dry run. */
export class FirstRuns {
  private readonly byCode = new Map<object, FirstRun>();

  readonly watcher: RunWatcher = {
    recorded: (prepared, seed, plan, options, digest) => {
      if (!prepared.world.repeats) return;
      // A process gets new modules in each run.
      if (prepared.world.policy.hasProcesses || this.byCode.has(codeOf(prepared))) return;
      // A run that its caller steers cannot be repeated from here.
      const { observer: _observer, beat: _beat, survey: _survey, ...plain } = options;
      if ((plain.step ?? plain.driver ?? plain.halt) !== undefined) return;
      this.byCode.set(codeOf(prepared), { prepared, seed, options: { ...plain, plan }, digest });
    },
  };

  forget(): void {
    this.byCode.clear();
  }

  /** Whether the first run of this code goes differently now. It takes one run. */
  hasLeaked(prepared: Prepared): boolean {
    const first = this.byCode.get(codeOf(prepared));
    if (first === undefined) return false;
    return forReason("determinism", () => record(first.prepared, first.seed, first.options)).digest !== first.digest;
  }
}
