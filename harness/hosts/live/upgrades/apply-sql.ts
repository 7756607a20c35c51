/** Applies migration files to the real PostgreSQL of a run. */

import { setTimeout as sleep } from "node:timers/promises";
import type { MigrationOutcome } from "../../../worlds/upgrades/rollouts.ts";
import type { PendingMigration } from "../../simulated-databases/upgrades/pending.ts";
import { SqlSession } from "../../simulated-databases/upgrades/sql-session.ts";
import { dial } from "../inside/guard.ts";

/** `port`: the server's own. `onStatement` gets the text of each statement when it is sent. */
export function applySql(
  port: number,
  scripts: PendingMigration["scripts"],
  onStatement: (text: string) => void,
): Promise<MigrationOutcome> {
  const converse = (session: SqlSession) =>
    new Promise<void>((done) => {
      const socket = dial(port);
      socket.write(SqlSession.greeting);
      socket.on("data", (bytes: Buffer) => {
        const next = session.receive(bytes);
        if (session.outcome !== undefined) socket.destroy();
        if (next.length === 0) return;
        onStatement(session.current!.text);
        socket.write(next);
      });
      socket.on("error", () => {}).on("close", () => done());
    });
  return SqlSession.applyAll(scripts, converse, sleep);
}
