/**
 * Ends the transactions with which a stopped tab blocks this one. Chromium looks at a transaction every 20 s, and aborts it once it has
 * been inactive and in the way of another tab three times. The database has no tasks of its own here, so the waiting tab does that.
 */

import type { Tab } from "../tab.ts";

/** What the watchdog needs from a transaction. */
interface Transaction {
  readonly progress: number;
  blockers(): Transaction[];
  timeOut(waiting: Transaction): void;
}

const periodMs = 20_000;
const maxStrikes = 3;

export class Watchdog {
  private readonly tab: Tab;
  /** The transactions of this tab that wait for their stores. */
  private readonly waiting = new Set<Transaction>();
  /** By transaction of another tab: at how many checks it has had this progress. */
  private readonly strikes = new WeakMap<Transaction, { readonly progress: number; readonly count: number }>();
  private isArmed = false;

  constructor(tab: Tab) {
    this.tab = tab;
  }

  watch(transaction: Transaction): void {
    this.waiting.add(transaction);
    this.arm();
  }

  forget(transaction: Transaction): void {
    this.waiting.delete(transaction);
  }

  private arm(): void {
    if (this.isArmed || this.waiting.size === 0) return;
    this.isArmed = true;
    this.tab.queueTask(() => this.check(), periodMs);
  }

  private check(): void {
    this.isArmed = false;
    const blockers = new Set([...this.waiting].flatMap((transaction) => transaction.blockers()));
    for (const blocker of blockers) {
      const { progress } = blocker;
      const earlier = this.strikes.get(blocker);
      const count = earlier?.progress === progress ? earlier.count + 1 : 1;
      this.strikes.set(blocker, { progress, count });
      const blocked = count >= maxStrikes && [...this.waiting].find((one) => one.blockers().includes(blocker));
      if (blocked) blocker.timeOut(blocked);
    }
    this.arm();
  }
}
