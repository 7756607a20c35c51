/** The machine that migrates a database during a run, as an ordinary client: first the new SQL files, then the new setup program. */

import type { Context, NodeId } from "../../../protocol.ts";
import type { MachineOrder } from "../../../sim/servers/machine.ts";
import type { MigrationOutcome } from "../../../worlds/upgrades/rollouts.ts";
import { usualFolders } from "../../machine/disk/folders.ts";
import { makeImage } from "../../machine/disk/image.ts";
import { Machine } from "../../machine/machine.ts";
import { type AppProcess, currentProcess } from "../../nodejs/app-process.ts";
import { type NodeMachineOptions, withNode } from "../../nodejs/node-process.ts";
import type { PendingMigration } from "../../simulated-databases/upgrades/pending.ts";
import { SqlSession } from "../../simulated-databases/upgrades/sql-session.ts";

export interface MigrationJob {
  readonly database: NodeId;
  readonly port: number;
  readonly scripts: PendingMigration["scripts"];
  readonly setup: NodeMachineOptions | undefined;
  /** For how long the database has had no work from this machine, in ms. */
  idleMs(): number;
}

const pollMs = 500;
/** A setup program that leaves its connections open counts as done after this long without a statement, as it does before the runs. */
const quietMs = 10_000;

export class Migrator extends Machine {
  outcome: MigrationOutcome | undefined;
  private readonly job: MigrationJob;
  private readonly printed: string[] = [];

  constructor(ctx: Context, job: MigrationJob) {
    const start = (values: readonly unknown[]): Promise<unknown> => this.migrate(currentProcess()!, values);
    const takeExit = (code: number, error: unknown): void => this.setupExited(code, error);
    const options = { env: () => ({}), image: makeImage(usualFolders), ...job.setup, program: { file: "", start }, takeExit };
    super(ctx, withNode(ctx.id, options));
    this.job = job;
  }

  /** It starts on the order "migrate". */
  override onStart(): void {}

  override onOrder(order: string, meaning?: MachineOrder): void {
    if (order === "migrate") this.attend(() => this.boot());
    else super.onOrder(order, meaning);
  }

  /** There is only this server, whatever the project's configuration calls it. */
  override resolve(): NodeId {
    return this.job.database;
  }

  override print(line: string): void {
    this.printed.push(line);
    super.print(line);
  }

  private setupExited(code: number, error: unknown): void {
    const why =
      error === undefined ? `exited with code ${code}: ${this.printed.slice(-3).join(" ").slice(0, 400)}` : `threw ${error}`;
    this.end(code === 0 && error === undefined ? "done" : { error: `its setup ${why}`, isCertain: false });
  }

  private end(outcome: MigrationOutcome): void {
    this.outcome ??= outcome;
    this.stop();
  }

  private async migrate(proc: AppProcess, values: readonly unknown[]): Promise<unknown> {
    const { scripts, setup, idleMs } = this.job;
    const staysAlive = (): boolean => true;
    proc.handles.add(staysAlive);
    const sleep = (ms: number) => new Promise<void>((done) => proc.after(ms, done));
    const outcome = await SqlSession.applyAll(scripts, (session) => this.converse(session), sleep);
    if (outcome !== "done") return this.end(outcome);
    proc.handles.delete(staysAlive);
    const endIfQuiet = (): void => (idleMs() >= quietMs ? this.end("done") : void this.kernel.after(pollMs, endIfQuiet));
    if (setup !== undefined) this.kernel.after(quietMs, endIfQuiet);
    return setup?.program.start(values);
  }

  private converse(session: SqlSession): Promise<void> {
    return new Promise((done) => {
      const close = (): void => {
        connection.close();
        done();
      };
      const connection = this.tcp.connect(this.job.database, this.job.port, {
        connected: () => connection.write(SqlSession.greeting),
        drained() {},
        data(bytes) {
          const next = session.receive(bytes);
          if (session.outcome !== undefined) close();
          else if (next.length > 0) connection.write(next);
        },
        ended: close,
        failed: close,
      });
    });
  }
}
