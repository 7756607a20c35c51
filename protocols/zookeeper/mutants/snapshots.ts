/** Mutants of snapshots and of the synchronisation by SNAP. */

import type { Mutant } from "../../../harness/protocol.ts";
import { History } from "../history.ts";
import type { Snap, Snapshot } from "../messages.ts";
import { Server } from "../server.ts";
import { apply } from "../tree.ts";
import { mutant } from "./define.ts";

class HistoryThatMaySkipSaving extends History {
  saves = true;

  protected override save(saved: object): void {
    if (this.saves) super.save(saved);
  }
}

class SnapNotSaved extends Server {
  protected override readonly history: HistoryThatMaySkipSaving = new HistoryThatMaySkipSaving(this.ctx.disk);

  protected override onSnap(snap: Snap): void {
    this.history.saves = false;
    super.onSnap(snap);
    this.history.saves = true;
  }
}

class SnapshotsItsWholeLog extends Server {
  protected override recover(): void {
    super.recover();
    const { history } = this;
    if (this.snapCount === 0) return;
    const tree = history.after(0).reduce((before, { zxid, txn }) => apply(before, zxid, txn), history.snapshot.tree);
    history.replace({ index: history.length, zxid: history.lastZxid, tree }, []);
  }
}

class SnapKeepsOldZnodes extends Server {
  protected override restore(snapshot: Snapshot): void {
    const { znodes } = this.tree;
    super.restore(snapshot);
    this.tree = { ...this.tree, znodes: { ...znodes, ...this.tree.znodes } };
  }
}

const needs = { scenario: "zookeeper-snapshots.yaml", why: "the general scenario takes no snapshots" };

export const snapshotMutants: readonly Mutant[] = [
  mutant(
    "snap-not-saved",
    SnapNotSaved,
    "A follower acknowledges a history whose snapshot is not durable, so a crash takes it back before that snapshot (ZOOKEEPER-2872).",
  ),
  mutant(
    "snapshots-its-whole-log",
    SnapshotsItsWholeLog,
    "A server that starts applies its whole log and takes a snapshot, with transactions that were never committed and cannot be truncated any more (typical).",
  ),
  mutant(
    "snap-keeps-old-znodes",
    SnapKeepsOldZnodes,
    "A snapshot is loaded over the old tree, so znodes that were deleted meanwhile stay (typical).",
  ),
].map((one) => ({ ...one, needs }));
