/** The findings that do not end a run, because a baseline knows them. */

import type { Stop } from "../model/budgets.ts";
import { type FindingId, findingIdOf, findingKey, isAmong, type Reported, type Servers } from "../model/finding-id.ts";

/** Keeps the first occurrence of each known finding in one run, and what its symptom needs. */
export class KnownFindings {
  /** When a crash first lost a write after which its node had sent a message, in µs. */
  exposedLossUs: number | undefined;
  private readonly patterns: readonly FindingId[];
  private readonly servers: Servers;
  private readonly clock: { readonly nowUs: number };
  private readonly firsts = new Map<string, Stop>();

  constructor(patterns: readonly FindingId[], servers: Servers, clock: { readonly nowUs: number }) {
    this.patterns = patterns;
    this.servers = servers;
    this.clock = clock;
  }

  /** The known findings that have occurred so far, in order. */
  get occurred(): readonly Stop[] {
    return [...this.firsts.values()];
  }

  has(violation: Reported): boolean {
    return isAmong(this.patterns, findingIdOf(violation, this.servers));
  }

  noteExposedLoss(): void {
    this.exposedLossUs ??= this.clock.nowUs;
  }

  add(violation: Reported & Pick<Stop, "sentence">): void {
    const key = findingKey(findingIdOf(violation, this.servers));
    if (!this.firsts.has(key)) this.firsts.set(key, { family: "invariant", ...violation, atUs: this.clock.nowUs });
  }
}
