/** Raft classes as they appear in introductory articles; what those omit is taken from the correct implementation. */

import type { Mutant } from "../../../harness/protocol.ts";
import type { Entry } from "../messages.ts";
import { defineMutant, MutantBase } from "./wrong.ts";

/**
 *     def append_entries(self, term, previous_log_term, entries):        def commit(self):
 *         for entry in entries:                                              if self.log[self.commit_index] == self.current_term.value:
 *             self.log.append(entry)                                             self.commit_index += 1
 */
class Article extends MutantBase {
  protected override isOutdated(): boolean {
    return false;
  }
  protected override matches(): boolean {
    return true;
  }
  protected override store(_prevLogIndex: number, entries: readonly Entry[]): void {
    this.append(entries.map((entry, i) => ({ ...entry, index: this.log.lastIndex + 1 + i })));
  }
  protected override append(entries: readonly Entry[]): void {
    super.append(entries);
    if (this.isLeader) this.advanceCommit();
  }
  /** Commits without asking any server for a copy. */
  protected override advanceCommit(): void {
    let index = this.commitIndex;
    while (this.log.termAt(index + 1) === this.currentTerm) index += 1;
    if (index === this.commitIndex) return;
    this.ctx.fact("committed", { index, term: this.currentTerm });
    this.learnCommitted(index);
  }
}

/**
 *     def elect(self, n):                     def commit(self, n, f):
 *         if not self.isLeader(n):                if not self.isCommitted(n, f):
 *             self.leader = n                         self.committed[n] = f
 *             return self.follow(n)                   return True
 */
class SecondArticle extends MutantBase {
  /** Every candidate becomes leader. */
  protected override votesOf(servers: readonly string[]): number {
    return servers.length;
  }
  /** One server is enough to commit. */
  protected override mayCommit(): boolean {
    return true;
  }
  protected override quorum(): number {
    return 1;
  }
}

const articles = {
  scenario: "raft-without-majority.yaml",
  why: "the general harsh scenario finds it at once; this one shows it with hardly any faults",
};

export const articleMutants: readonly Mutant[] = [
  {
    ...defineMutant(
      "commits-without-copies",
      undefined,
      "A follower appends whatever it receives, whoever sent it and whatever comes before it, and a leader commits entries of its own term without asking whether any follower has a copy (folklore: simplified Raft classes in introductory articles).",
      Article,
      articles,
    ),
  },
  {
    ...defineMutant(
      "leads-without-votes",
      undefined,
      "Every candidate becomes leader without any vote, and an entry is committed as soon as one server has it (folklore: simplified Raft classes in introductory articles).",
      SecondArticle,
      articles,
    ),
  },
];
