/** Decides when the transactions of a database start: each waits for all earlier ones on its stores, unless both only read. */

export interface Claim {
  readonly scope: readonly string[];
  readonly mode: string;
}

export class StoreLocks<T extends Claim> {
  /** For each store, the unfinished transactions in the order of their creation. */
  private readonly queues = new Map<string, Set<T>>();

  /** Returns whether it may start at once. */
  add(claim: T): boolean {
    for (const store of claim.scope) this.queues.set(store, (this.queues.get(store) ?? new Set<T>()).add(claim));
    return this.mayRun(claim);
  }

  /** Returns transactions that may run, among them all that were waiting only for this one. */
  remove(claim: T): T[] {
    const candidates = new Set<T>();
    for (const store of claim.scope) {
      const queue = this.queues.get(store)!;
      const [first] = queue;
      queue.delete(claim);
      const [next] = queue;
      // One of several readers frees nothing.
      if (claim.mode === "readonly" && (first !== claim || next?.mode === "readonly")) continue;
      for (const holder of this.holdersOf(store)) candidates.add(holder);
    }
    return [...candidates].filter((candidate) => this.mayRun(candidate));
  }

  /** The transactions that no other precedes on one of these stores. */
  holders(stores: Iterable<string> = this.queues.keys()): T[] {
    return [...stores].flatMap((store) => this.holdersOf(store));
  }

  private holdersOf(store: string): T[] {
    const holders: T[] = [];
    for (const claim of this.queues.get(store)!) {
      if (claim.mode !== "readonly") return holders.length === 0 ? [claim] : holders;
      holders.push(claim);
    }
    return holders;
  }

  private mayRun(claim: T): boolean {
    return claim.scope.every((store) => {
      for (const earlier of this.queues.get(store)!) {
        if (earlier === claim) break;
        if (earlier.mode !== "readonly" || claim.mode !== "readonly") return false;
      }
      return true;
    });
  }
}
