/** Counts the assertions of one run that did not fail. */

import { maxAssertions, type ServerActivity } from "../../sim/servers/activity.ts";

export interface TalliedAssertion {
  readonly message: string;
  readonly kind: "always" | "sometimes" | "reachable" | "unreachable";
  /** Whether it should hold in some run. */
  readonly isGoal: boolean;
  /** Undefined for an entry of a catalog, which only declares it. */
  readonly holds: boolean | undefined;
}

export class AssertionTally {
  isSetupComplete = false;
  /** How often an assertion could have failed. An `unreachable` that holds never runs, so it counts whenever another runs. */
  checks = 0;
  /** By message: 1 if it has held, and otherwise 0. */
  private readonly held = new Map<string, number>();
  private readonly declared = new Set<string>();
  private lacksCatalog = false;
  private hasUnreachable = false;

  add({ message, kind, isGoal, holds }: TalliedAssertion): void {
    if (holds === undefined) {
      this.declared.add(message);
      this.hasUnreachable ||= kind === "unreachable";
    } else {
      if (kind === "always" || this.hasUnreachable) this.checks++;
      this.lacksCatalog ||= !this.declared.has(message);
    }
    if (holds === true) this.held.set(message, 1);
    else if (isGoal && !this.held.has(message)) this.held.set(message, 0);
  }

  result(): Pick<ServerActivity, "assertions" | "lacksCatalog"> {
    if (this.held.size === 0) return {};
    const assertions = Object.fromEntries([...this.held].slice(0, maxAssertions));
    return this.lacksCatalog ? { assertions, lacksCatalog: true } : { assertions };
  }
}
