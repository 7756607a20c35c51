/** Whether a server keeps running: since its last failure, its processes have been up for twice as long as before that. */

import type { Exit } from "../../machine/process.ts";

/** The uptime that is needed after a restart at least, and at most after a failure that a fault may explain, or after any other. In µs. */
export const probationUs = { min: 500_000, afterFault: 60_000_000, max: 300_000_000 } as const;

/** An exit that the server did not plan, and with which it has not merely replaced a process that had served. */
export interface Failure {
  readonly atUs: number;
  readonly exit: Exit;
  /** How many processes in a row have failed. */
  readonly times: number;
}

export class Stability {
  readonly failures: Failure[] = [];
  starts = 0;
  /** Undefined while it is down. */
  private startedUs: number | undefined;
  /** Set while it waits for its restart after an expected exit. That counts as uptime, since a standby may exit at once. */
  private standingBySinceUs: number | undefined;
  private upUs = 0;
  private neededUs = 0;
  private failuresInARow = 0;
  private readonly longestProbationUs: number;

  constructor(longestProbationUs: number = probationUs.max) {
    this.longestProbationUs = longestProbationUs;
  }

  get isStandingBy(): boolean {
    return this.standingBySinceUs !== undefined;
  }

  isStable(nowUs: number): boolean {
    return this.starts > 0 && this.uptimeUs(nowUs) >= this.neededUs;
  }

  onStart(nowUs: number): void {
    // A fault has ended the last process.
    if (this.startedUs !== undefined) this.beginProbation(this.isStable(nowUs) ? 0 : this.neededUs);
    this.upUs += nowUs - (this.standingBySinceUs ?? nowUs);
    this.standingBySinceUs = undefined;
    this.starts++;
    this.startedUs = nowUs;
  }

  /** "expected": a failure that its role lists, such as that of a standby which finds its place taken. `hasHealed`: all faults have ended. */
  onExit(nowUs: number, exit: Exit, kind: "orderly" | "expected" | "failure", hasHealed: boolean): void {
    this.upUs = this.uptimeUs(nowUs);
    this.startedUs = undefined;
    if (kind === "expected") this.standingBySinceUs = nowUs;
    this.failuresInARow = kind === "orderly" ? 0 : this.failuresInARow + 1;
    if (kind !== "orderly") this.failures.push({ atUs: nowUs, exit, times: this.failuresInARow });
    const maxUs = hasHealed && this.starts > 1 ? probationUs.max : probationUs.afterFault;
    if (kind === "failure") this.beginProbation(Math.min(maxUs, this.longestProbationUs, 2 * this.upUs));
  }

  private beginProbation(neededUs: number): void {
    this.neededUs = Math.max(probationUs.min, neededUs);
    this.upUs = 0;
  }

  private uptimeUs(nowUs: number): number {
    return this.upUs + (this.startedUs === undefined ? 0 : nowUs - this.startedUs);
  }
}
