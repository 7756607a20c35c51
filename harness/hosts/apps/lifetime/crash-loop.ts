/** Decides which starts of a container are not worth simulating, because the last ones have failed alike and left the same files. */

import { causeOf } from "../../machine/crash.ts";
import type { EndedProcess } from "../../machine/supervisor.ts";

/** So many starts in a row must have failed alike. */
const minFailures = 3;
/** A process that lasts this long has started, in µs. A last start that is shorter ends within the default `settle`. */
export const longestFailedStartUs = 20_000_000;

interface FailedStart {
  readonly exit: EndedProcess;
  readonly cause: string;
  readonly startedUs: number;
}

export class CrashLoop {
  private failures: FailedStart[] = [];
  private isPastDeadline = false;
  private hasSkipped = false;
  /** It is true from a skipped start until a later one has failed too. */
  private awaitsProof = false;
  private hasChangedAfterSkip = false;

  /** It is true unless every skipped start would have failed, as far as the later ones show. */
  get isInDoubt(): boolean {
    return this.awaitsProof || this.hasChangedAfterSkip;
  }

  /** Returns the exit that the next start would repeat. `isDisturbedSince` tells whether anything around it has changed, from a time in µs. */
  repeatedExit(isDisturbedSince: (sinceUs: number) => boolean): EndedProcess | undefined {
    const first = this.failures.at(-minFailures);
    if (first === undefined || this.isPastDeadline || isDisturbedSince(first.startedUs)) return undefined;
    return this.failures.at(-1)!.exit;
  }

  /** `files`: a hash of those that it has left. A start that changes them may prepare the success of a later one. */
  onFailedStart(exit: EndedProcess, startedUs: number, files: string): void {
    const cause = `${files} ${exit.hasListened} ${causeOf(exit)}`;
    if (cause !== this.failures[0]?.cause) this.onChange();
    this.failures.push({ exit, cause, startedUs });
    this.awaitsProof = false;
  }

  /** A process has responded, has lasted, has contacted another server, or has ended in another way. */
  onChange(): void {
    this.failures = [];
    this.hasChangedAfterSkip ||= this.hasSkipped;
  }

  onSkip(): void {
    this.hasSkipped = true;
    this.awaitsProof = true;
  }

  /** The next start is made in any case, since a lock may have expired. */
  onDeadline(): void {
    this.isPastDeadline = true;
  }
}
