/**
 * Finds the statement with which a submit first stores its job.
 *
 * The problem: an app that stores an order and then enqueues it loses the job if it dies between the two. That gap is one round trip to
 * the database, which a kill at a random time seldom hits. A kill that waits for the first of the two statements always does.
 *
 * Example: of `BEGIN`, `INSERT ... (1001)`, `COMMIT` and a queue's script, it is the `COMMIT`. Without a transaction, it is the `INSERT`.
 */

import type { PlannedMoment } from "../../../faults/fault.ts";
import type { NodeId } from "../../../protocol.ts";
import type { Statement } from "../../../sim/model/trace.ts";

/** A kind of statement at one database, as a moment names it. */
export type CommitMoment = Pick<PlannedMoment, "what" | "name" | "by">;

interface Commit {
  readonly moment: CommitMoment;
  /** The texts and results of its writes. */
  readonly written: string;
  readonly atUs: number;
}

const beginnings = new Set(["BEGIN", "START"]);
const ends = new Set(["COMMIT", "END"]);

export class Commits {
  private readonly commits: Commit[] = [];
  /** By connection: what its open transaction has written. */
  private readonly open = new Map<number, string>();

  add(database: NodeId, { language, verb, text, result = "", connection, writes }: Statement, atUs: number): void {
    const written = `${this.open.get(connection) ?? ""}${writes === undefined ? "" : ` ${text} ${result}`}`;
    if (beginnings.has(verb) || (this.open.has(connection) && !ends.has(verb) && verb !== "ROLLBACK")) {
      this.open.set(connection, written);
      return;
    }
    this.open.delete(connection);
    if (written !== "" && verb !== "ROLLBACK")
      this.commits.push({ moment: { what: language, name: verb, by: database }, written, atUs });
  }

  /** The first that has the job's number, up to the response to its submit. */
  firstOf(job: unknown, untilUs: number): CommitMoment | undefined {
    return this.commits.find(({ written, atUs }) => atUs <= untilUs && written.split(/\D+/).includes(String(job)))?.moment;
  }
}
