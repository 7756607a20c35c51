/** Measures how long statements wait for the locks of a migration, including one that a server runs when it starts. */

import type { MigrationWait } from "../../../check/servers/recording.ts";
import type { NodeId } from "../../../protocol.ts";
import { migratorOf } from "../../../sim/model/rollout.ts";
import type { Statement } from "../../../sim/model/trace.ts";
import { schemaVerbs } from "../../../text/sql-verbs.ts";

const tableLockingVerbs = new Set([...schemaVerbs, "LOCK", "TRUNCATE", "REINDEX", "CLUSTER"]);

export class LockWaits {
  private readonly ended: MigrationWait[] = [];
  /** By connection. */
  private readonly open = new Map<number, { readonly sinceUs: number; lock(): string }>();
  /** The statements of the present stage that may hold locks. */
  private locking: Statement[] = [];
  private stage = 0;

  /** `stage`: that of the rollouts. */
  observe(database: NodeId, statement: Statement, atUs: number, stage: number): void {
    const { from, verb, connection, blocked, waitsFor, lockOn = "", writes } = statement;
    if (stage !== this.stage) [this.stage, this.locking] = [stage, []];
    const migrator = migratorOf(database);
    if (stage > 0 && (tableLockingVerbs.has(verb) || (from === migrator && writes !== undefined))) this.locking.push(statement);
    if (verb === "BEGIN") this.locking = this.locking.filter((one) => one.connection !== connection);
    const waiting = this.open.get(connection);
    if (waiting !== undefined && !blocked) {
      this.open.delete(connection);
      this.ended.push({ lock: waiting.lock(), waitedUs: atUs - waiting.sinceUs });
    }
    if (waiting !== undefined || waitsFor === undefined || from === migrator) return;
    // A statement is recorded when it ends, which may be after the wait has begun.
    const { locking } = this;
    const cause = () => locking.find((one) => one.from === waitsFor && one.text.includes(lockOn))?.text;
    if (cause() === undefined && waitsFor !== migrator) return;
    const lock = (): string => `lock${lockOn && ` on ${lockOn}`}${cause() === undefined ? "" : `, of the statement ${cause()}`}`;
    this.open.set(connection, { sinceUs: atUs, lock });
  }

  /** The database has restarted, or the run has ended. */
  endAll(atUs: number): readonly MigrationWait[] {
    for (const { lock, sinceUs } of this.open.values()) this.ended.push({ lock: lock(), waitedUs: atUs - sinceUs });
    this.open.clear();
    return this.ended;
  }
}
