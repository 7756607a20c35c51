/** Mutants of the sharded store. Each changes one decision. */

import type { Mutant, Node } from "../../harness/protocol.ts";
import { type Decide, Group, type State } from "./group.ts";
import type { Handover, Prepare, Step } from "./messages.ts";
import { type Attempt, Server } from "./server.ts";

class DecisionNotReplicated extends Server {
  protected override decide(attempt: Attempt, decide: Decide): void {
    this.onDecided(decide, decide);
    super.decide(attempt, decide);
  }
}

class DecidesWithoutSession extends Server {
  protected override decide(_attempt: Attempt, decide: Decide): void {
    this.propose(decide);
  }
}

class AbortsAlone extends Server {
  protected override inquire({ txn }: Prepare): void {
    this.propose({ type: "Decision", txn, outcome: "abort" });
  }
}

class NeverInquires extends Server {
  protected override inquire(): void {}
}

class PreparesAgain extends Group {
  protected override hasSeen(state: State, txn: string): boolean {
    return super.hasSeen({ ...state, committed: [] }, txn);
  }
}

class TakesNoReadLocks extends Group {
  protected override conflicts(held: Step, wanted: Step): boolean {
    return held[0] === "append" && super.conflicts(held, wanted);
  }
}

class ServesWhatItGaveAway extends Group {
  protected override serves(state: State, shard: number): boolean {
    return super.serves(state, shard) || state.outgoing.some((handover) => handover.shard === shard);
  }
}

class MovesLockedShards extends Group {
  protected override isLocked(): boolean {
    return false;
  }
}

class DeletesBeforeInstalled extends Group {
  protected override keep(): readonly Handover[] {
    return [];
  }
}

class InstallsAgain extends Group {
  protected override isNews({ directory }: State, { shard, to }: Handover): boolean {
    return to.version >= directory[shard]!.version;
  }
}

function mutant(name: string, { server = Server, group = Group }, breaks: string): Mutant {
  return { name, breaks, create: (ctx, options) => new server(ctx, options, group) as Node };
}

export const mutants: readonly Mutant[] = [
  mutant(
    "decision-not-replicated",
    { server: DecisionNotReplicated },
    "The coordinator announces a commit before its group has logged it. Its successor presumes an abort (typical).",
  ),
  mutant(
    "decides-without-session",
    { server: DecidesWithoutSession },
    "Nothing remembers that a request was committed, so a retry commits it again (MongoDB had this after resharding: SERVER-54626).",
  ),
  mutant(
    "aborts-alone",
    { server: AbortsAlone },
    "A participant that has voted yes aborts after a time-out, while the others commit (the heuristic decisions of XA).",
  ),
  mutant(
    "never-inquires",
    { server: NeverInquires },
    "A participant that missed the decision keeps its locks for ever (abandoned transactions in Atomix, issue 360).",
  ),
  mutant(
    "prepares-again",
    { group: PreparesAgain },
    "A late copy of a Prepare is taken for new after the commit, and its writes are applied twice (typical).",
  ),
  mutant(
    "takes-no-read-locks",
    { group: TakesNoReadLocks },
    "What a transaction has only read may change before it commits, which allows read skew and write skew (typical).",
  ),
  mutant(
    "serves-what-it-gave-away",
    { group: ServesWhatItGaveAway },
    "A group accepts transactions on a shard until the new group confirms that it has it (typical).",
  ),
  mutant(
    "moves-locked-shards",
    { group: MovesLockedShards },
    "A shard moves without the writes of its prepared transactions, which then commit in the old group (typical).",
  ),
  mutant(
    "deletes-before-installed",
    { group: DeletesBeforeInstalled },
    "A group deletes a shard when it has sent it once. If that message is lost, so are the keys (typical).",
  ),
  mutant(
    "installs-again",
    { group: InstallsAgain },
    "A repeated handover overwrites what was written to the shard since the first (typical).",
  ),
];
