/** Applies one migration file over a connection to PostgreSQL, as a migration tool does. It only exchanges bytes, so any socket can carry it. */

import type { MigrationOutcome } from "../../../worlds/upgrades/rollouts.ts";
import { letterOf, message, type Problem, problemOf, query, split, startup } from "../../common/postgres-wire.ts";
import type { SqlStatement } from "../postgres/sql-script.ts";

/** The statement cannot run in a transaction block, or uses an enum value that the same transaction has added. */
const needsAutocommit = ["25001", "55P04", "2D000"];
const lockTimeout = "55P03";
/** Invalid data, violated constraints and invalid SQL, which no outage causes. */
const ownError = /^(?:22|23|2B|42|0A|P0)/;

/** "retry": nothing was applied, and a later attempt may succeed. */
type FileOutcome = MigrationOutcome | "retry";
const retryMs = 500;

export class SqlSession {
  /** What the client sends first. */
  static readonly greeting = startup({ user: "postgres", database: "postgres", application_name: "migration" });
  outcome: FileOutcome | undefined;
  /** The statement that was sent last. */
  current: SqlStatement | undefined;
  private readonly script: readonly SqlStatement[];
  private queue: SqlStatement[];
  private isWrapped: boolean;
  private problem: Problem | undefined;
  private hasCommitted = false;
  private rest: Buffer = Buffer.alloc(0);

  /** The file runs in one transaction, unless it has its own or PostgreSQL refuses that. */
  constructor(script: readonly SqlStatement[]) {
    this.script = script;
    this.isWrapped = !script.some(({ text }) => /^(?:begin|start\s+transaction|commit)\b|^[^(']*\bconcurrently\b/i.test(text));
    this.queue = this.isWrapped ? [this.added("BEGIN"), ...script, this.added("COMMIT")] : [...script];
  }

  /** Applies the files in order. `converse` carries one session, and settles when its connection has ended. */
  static async applyAll(
    scripts: readonly (readonly SqlStatement[])[],
    converse: (session: SqlSession) => Promise<void>,
    sleep: (ms: number) => Promise<void>,
  ): Promise<MigrationOutcome> {
    for (let i = 0; i < scripts.length;) {
      const session = new SqlSession(scripts[i]!);
      await converse(session);
      session.closed();
      if (session.outcome === "done") i++;
      else if (session.outcome === "retry") await sleep(retryMs);
      else return session.outcome!;
    }
    return "done";
  }

  /** Takes bytes from the server, and returns those to send. */
  receive(bytes: Buffer): Buffer {
    const [messages, rest] = split(Buffer.concat([this.rest, bytes]));
    this.rest = rest;
    const error = messages.find((one) => letterOf(one) === "E");
    if (error !== undefined) this.problem = problemOf(error);
    const ready = messages.find((one) => letterOf(one) === "Z");
    return Buffer.concat(ready === undefined ? [] : this.next(ready.toString("latin1", 5) === "I"));
  }

  /** The connection has ended. */
  private closed(): void {
    const isRolledBack = this.current === undefined || (this.isWrapped && this.queue.length > 0);
    this.outcome ??= isRolledBack ? "retry" : { error: "its connection was closed", isCertain: false };
  }

  private next(isIdle: boolean): Buffer[] {
    const { problem, current } = this;
    this.problem = undefined;
    if (problem === undefined) this.hasCommitted ||= isIdle && !/^(?:set\b|rollback$|$)/i.test(current?.text ?? "");
    else if (this.isWrapped && needsAutocommit.includes(problem.code)) {
      this.isWrapped = false;
      this.queue = [this.added("ROLLBACK"), ...this.script];
    } else {
      const error = `${current?.file}:${current?.line}: ${problem.text} (${problem.code})`;
      this.outcome =
        problem.code === lockTimeout && !this.hasCommitted ? "retry" : { error, isCertain: ownError.test(problem.code) };
      return [];
    }
    this.current = this.queue.shift();
    if (this.current === undefined) {
      this.outcome = "done";
      return [];
    }
    const { text, rows } = this.current;
    return [query(text), ...(rows === undefined ? [] : [message("d", rows), message("c")])];
  }

  private added(text: string): SqlStatement {
    const { file, line } = this.script.at(-1)!;
    return { text, file, line };
  }
}
