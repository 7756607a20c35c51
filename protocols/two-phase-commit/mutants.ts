/** Mutants of two-phase commit. Each changes one decision. */

import type { Context, Mutant, Options } from "../../harness/protocol.ts";
import { Coordinator, type Started, type Transaction } from "./coordinator.ts";
import { type Decision, homeOf, type Inquire, type Txn, type Work } from "./messages.ts";
import { Participant } from "./participant.ts";

class SendsBeforeLogging extends Coordinator {
  protected override commit(transaction: Transaction): void {
    this.close(transaction);
    this.sendCommit(transaction);
    this.logCommit(transaction);
  }
}

class ExecutesRetries extends Coordinator {
  protected override isRetry(): boolean {
    return false;
  }
}

class CountsMessages extends Coordinator {
  protected override isUnanimous({ participants, yes }: Transaction): boolean {
    return yes.length === participants.length;
  }
}

class AsksOnlyWhoPays extends Coordinator {
  protected override isUnanimous(transaction: Transaction): boolean {
    const { request, yes } = transaction;
    const { op } = request;
    if (op.f === "read") return super.isUnanimous(transaction);
    return yes.includes(homeOf(op.from, this.ctx.nodes("participant")));
  }
}

class ForgetsAfterSending extends Coordinator {
  protected override sendCommit(transaction: Transaction): void {
    super.sendCommit(transaction);
    this.forget(transaction.txn);
  }
}

class PresumesTooEarly extends Coordinator {
  protected override onInquire(from: string, { txn }: Inquire): void {
    this.ctx.send(from, { type: this.committed.has(txn) ? "commit" : "abort", txn });
  }
}

class StartsUnforced extends Coordinator {
  protected override logStart(started: Started): void {
    this.log.append(started);
  }
}

class AbortsInDoubt extends Participant {
  protected override onInDoubt(txn: Txn): void {
    this.abortDurably(txn);
  }
}

class PreparedInMemory extends Participant {
  protected override logPrepared(): void {}
}

class NeverInquires extends Participant {
  protected override onInDoubt(): void {}
}

class UnlocksWhenVoted extends Participant {
  protected override conflicts(): boolean {
    return false;
  }
}

class ReadsUnlockWhenVoted extends Participant {
  protected override conflicts(holder: Work, other: Work): boolean {
    return super.conflicts({ ...holder, reads: [] }, other);
  }
}

class AcknowledgesBeforeItLogs extends Participant {
  protected override onCommit(_from: string, { txn }: Decision): void {
    this.acknowledge(txn);
    this.commit(txn);
  }
}

class SaysAbortWithoutAborting extends Participant {
  protected override onInquire(from: string, { txn }: Inquire): void {
    if (this.prepared.has(txn)) return;
    this.ctx.send(from, { type: this.outcomes.get(txn) ?? "abort", txn });
  }
}

class SendsAbortUnforced extends Participant {
  protected override abortDurably(txn: Txn): void {
    if (!this.outcomes.has(txn)) this.abort(txn);
  }
}

class TakesPromisesForDecisions extends Participant {
  protected override onInquire(from: string, inquire: Inquire): void {
    if (this.prepared.has(inquire.txn)) this.ctx.send(from, { type: "commit", txn: inquire.txn });
    else super.onInquire(from, inquire);
  }
}

class CollapsesItsAborts extends Participant {
  protected override abort(txn: Txn): void {
    super.abort(txn);
    this.collapse(txn);
  }
  protected override abortDurably(txn: Txn): void {
    super.abortDurably(txn);
    this.collapse(txn);
  }
  private collapse(latest: Txn): void {
    for (const [txn, outcome] of this.outcomes) if (outcome === "abort" && txn !== latest) this.outcomes.delete(txn);
  }
}

type Replacements = { readonly coordinator: typeof Coordinator } | { readonly participant: typeof Participant };

function mutant(name: string, replacement: Replacements, breaks: string): Mutant {
  const { coordinator, participant } = { coordinator: Coordinator, participant: Participant, ...replacement };
  return {
    name,
    breaks,
    create: (ctx: Context, options: Options) =>
      ctx.role === "coordinator" ? new coordinator(ctx, options) : new participant(ctx, options),
  };
}

export const mutants: readonly Mutant[] = [
  {
    ...mutant(
      "tells-before-it-logs",
      { coordinator: SendsBeforeLogging },
      "The coordinator sends a commit before it is in its log, so after a crash in between it presumes that a transaction was aborted that a participant has committed (horizontal-scaling-convex #101).",
    ),
    id: "T01",
  },
  {
    ...mutant(
      "aborts-in-doubt",
      { participant: AbortsInDoubt },
      "A participant that has voted yes and receives no decision for a while aborts on its own, although others may have committed (a heuristic decision, infinispan #18143).",
    ),
    id: "T02",
  },
  {
    ...mutant(
      "prepared-in-memory",
      { participant: PreparedInMemory },
      "A participant votes yes without logging it, so after a crash it has nothing to commit and holds no locks (horizontal-scaling-convex #101).",
    ),
    id: "T03",
  },
  {
    ...mutant(
      "never-inquires",
      { participant: NeverInquires },
      "A participant in doubt never asks. Presumed abort sends an abort at most once, so its accounts can stay locked for ever (horizontal-scaling-convex #158, atomix #360).",
    ),
    id: "T05",
  },
  {
    ...mutant(
      "asks-only-who-pays",
      { coordinator: AsksOnlyWhoPays },
      "Commits as soon as the paying account's participant has voted, on the assumption that a receiver never refuses: the read-only and one-phase optimisations, misapplied to a participant that writes.",
    ),
    id: "T08",
  },
  mutant(
    "executes-retries",
    { coordinator: ExecutesRetries },
    "A retried request is executed again, so money is transferred twice.",
  ),
  mutant(
    "counts-messages",
    { coordinator: CountsMessages },
    "Counts votes instead of voters, so a duplicated yes replaces a missing one (as votes in akka-raft).",
  ),
  mutant(
    "forgets-once-told",
    { coordinator: ForgetsAfterSending },
    "The coordinator forgets a commit without waiting for acknowledgements, so a participant that missed it receives the presumed abort (the end record of Mohan, Lindsay and Obermarck prevents this).",
  ),
  mutant(
    "presumes-too-early",
    { coordinator: PresumesTooEarly },
    "The coordinator presumes an abort for every transaction that has not committed, even while its votes are outstanding.",
  ),
  mutant(
    "starts-unforced",
    { coordinator: StartsUnforced },
    "The start record is not synced before votes are requested, so a restarted coordinator reuses a transaction's name and executes a request again.",
  ),
  mutant(
    "unlocks-when-voted",
    { participant: UnlocksWhenVoted },
    "Locks are released with the vote instead of the outcome, so a second transaction spends money that was promised to the first.",
  ),
  mutant(
    "reads-unlock-when-voted",
    { participant: ReadsUnlockWhenVoted },
    "Read locks are released with the vote while other participants have not read yet, so a read sees half of a transfer (the read-only optimisation without its condition that all locks are held).",
  ),
  mutant(
    "acknowledges-before-it-logs",
    { participant: AcknowledgesBeforeItLogs },
    "A participant acknowledges a commit before logging it, so after a crash it asks the coordinator, which has forgotten the transaction.",
  ),
  mutant(
    "says-abort-without-aborting",
    { participant: SaysAbortWithoutAborting },
    "A participant that has not voted answers an inquiry with abort but does not abort itself, so it can still vote yes later.",
  ),
  mutant(
    "collapses-its-aborts",
    { participant: CollapsesItsAborts },
    "A participant keeps only the record of its latest abort, so a late request for its vote on an earlier one finds nothing, and it votes yes (TiKV issue 7364).",
  ),
  {
    ...mutant(
      "tells-abort-unforced",
      { participant: SendsAbortUnforced },
      "A participant that has not voted answers an inquiry with abort without forcing its own abort to disk, so after a crash it can vote yes. Presumed abort saves this record only where no one but the coordinator learns of the abort.",
    ),
    needs: {
      scenario: "mutants/two-phase-commit-forgets-its-word.yaml",
      why: "it must receive an inquiry first, crash, and receive the request for its vote late; the general scenario needs several hundred runs",
    },
  },
  mutant(
    "takes-promises-for-decisions",
    { participant: TakesPromisesForDecisions },
    "A participant that is itself in doubt answers an inquiry with commit because both have voted yes, although a third one may not have.",
  ),
];
