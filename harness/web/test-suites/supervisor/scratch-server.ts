/**
 * A second PostgreSQL server for tests that run inside a transaction, whose rows no other connection can see. It starts from a copy of the
 * first server's files, so it has the same databases, roles and extensions, and none of the uncommitted rows.
 */

import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { postgresClient } from "../../../hosts/live/databases/postgres/client.ts";
import { startServer } from "../../../hosts/live/isolation/databases.ts";
import type { Supervisor } from "../../../hosts/live/supervisor/supervisor.ts";

const id = "postgres-copy";

export class ScratchServer {
  port = 0;
  isStale = true;
  private readonly supervisor: Supervisor;
  private isRunning = false;

  constructor(supervisor: Supervisor) {
    this.supervisor = supervisor;
  }

  /** Copies the server at `sourcePort` again if the copy is stale, and returns whether it did. The source's clients must be idle. */
  async update(sourcePort: number): Promise<boolean> {
    if (!this.isStale) return false;
    const { supervisor } = this;
    if (this.isRunning) await supervisor.child(id).end();
    const kept = join(supervisor.folder, "copied");
    for (const folder of [kept, supervisor.folderOf(id)]) rmSync(folder, { recursive: true, force: true });
    const source = postgresClient(sourcePort);
    await source.query("CHECKPOINT").finally(() => source.close());
    const filter = (path: string): boolean => !path.endsWith("postmaster.pid");
    cpSync(join(supervisor.folderOf("postgres"), "data"), join(kept, "postgres"), { recursive: true, filter });
    this.isRunning = true;
    await startServer(supervisor, { service: "postgres", real: this.port, kept }, id);
    this.isStale = false;
    return true;
  }
}
