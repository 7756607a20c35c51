/** Mutants of the stream processor. Each changes one decision. */

import type { Mutant } from "../../harness/protocol.ts";
import { Broker } from "./broker.ts";
import { JobManager } from "./job-manager.ts";
import type { Pending, Snapshot, ToTask } from "./messages.ts";
import { create, type Parts } from "./nodes.ts";
import { Sink } from "./sink.ts";
import { Task } from "./task.ts";

class DoesNotAlign extends Task {
  protected override isBlocked(): boolean {
    return false;
  }
}

class KeepsALaterOffset extends Task {
  protected override offsetToKeep(): number {
    return this.offset;
  }
}

class ListensToOldAttempts extends Task {
  protected override isCurrent(message: ToTask): boolean {
    return message.type === "Buffer" || super.isCurrent(message);
  }
}

class ForgetsPendingCommits extends Sink {
  protected override recover(): readonly Pending[] {
    return [];
  }
}

class DoesNotFlush extends Sink {
  override get isFlushed(): boolean {
    return true;
  }
}

class ReusesTransactionIds extends Sink {
  protected override nameOf(checkpoint: number, { subtask }: { readonly subtask: number }): string {
    return super.nameOf(checkpoint, { attempt: 0, subtask });
  }
}

class CommitsTwice extends Broker {
  protected override isCommitted(): boolean {
    return false;
  }
}

class NotifiesBeforeStoring extends JobManager {
  protected override store(): void {
    this.ctx.disk.write("checkpoint", this.latest);
  }
}

class CompletesWithOldSnapshots extends JobManager {
  protected override snapshotOf(subtask: number): Snapshot | undefined {
    return super.snapshotOf(subtask) ?? this.latest.snapshots[subtask];
  }
}

function mutant(name: string, parts: Parts, breaks: string): Mutant {
  return { name, breaks, create: (ctx, options) => create(ctx, options, parts) };
}

export const mutants: readonly Mutant[] = [
  mutant(
    "does-not-align",
    { task: DoesNotAlign },
    "Events that follow a barrier get into its snapshot, and count again when they are replayed (Flink's mode AT_LEAST_ONCE).",
  ),
  mutant(
    "keeps-a-later-offset",
    { task: KeepsALaterOffset },
    "The source's position is taken later than its barrier, so the events in between are not replayed (like Flink CDC, issue 2538).",
  ),
  mutant(
    "listens-to-old-attempts",
    { task: ListensToOldAttempts },
    "A task accepts buffers from a task of an earlier attempt that still runs (typical).",
  ),
  mutant(
    "forgets-pending-commits",
    { sink: ForgetsPendingCommits },
    "A restored sink does not commit the transactions of its checkpoint, whose rows are then never written again (typical).",
  ),
  mutant(
    "does-not-flush",
    { sink: DoesNotFlush },
    "A checkpoint is acknowledged while its rows are still on their way to the broker (typical).",
  ),
  mutant(
    "reuses-transaction-ids",
    { sink: ReusesTransactionIds },
    "A new attempt names its transactions as the failed one did, and commits what that one had left open (typical).",
  ),
  mutant(
    "commits-twice",
    { broker: CommitsTwice },
    "A commit is not idempotent, so its repetition after a restart writes the rows again (typical).",
  ),
  mutant(
    "notifies-before-storing",
    { jobManager: NotifiesBeforeStoring },
    "Sinks hear of a checkpoint that is not yet durable. The job goes back to an earlier one, and writes their rows again (typical).",
  ),
  mutant(
    "completes-with-old-snapshots",
    { jobManager: CompletesWithOldSnapshots },
    "A subtask that has not answered is filled in from the previous checkpoint, so the snapshots are not of one cut (typical).",
  ),
];
