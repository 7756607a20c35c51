/** The live run of an app, as the supervisor sees it. It connects the parts in app/, and passes the supervisor's events on to them. */

import { join } from "node:path";
import { migratorOf } from "../../../sim/model/rollout.ts";
import type { WriteNews } from "../../common/api-client/permits.ts";
import type { App } from "../../common/define.ts";
import type { PendingMigration } from "../../simulated-databases/upgrades/pending.ts";
import { DatabaseGate } from "../gate/gate.ts";
import type { AppFiles, NodeNews, Question, RunSpec } from "../orders.ts";
import { withStubPrograms } from "../stubs.ts";
import { applySql } from "../upgrades/apply-sql.ts";
import type { Member, Release, RunContext } from "./app/context.ts";
import { Launches } from "./app/launches.ts";
import { MemberFactory } from "./app/members.ts";
import { AppNetwork } from "./app/network.ts";
import { SetupProblems } from "./app/setup-problems.ts";
import { Startup } from "./app/startup.ts";
import { DatabaseUse } from "./database-use.ts";
import { Processes } from "./processes.ts";
import type { Supervisor } from "./supervisor.ts";

export class AppRun {
  readonly gate: DatabaseGate | undefined;
  private readonly run: RunContext;
  private readonly databaseUse: DatabaseUse;
  private readonly network: AppNetwork;
  private readonly launches: Launches;
  private readonly problems: SetupProblems;
  private readonly startup: Startup;

  constructor(supervisor: Supervisor, definition: App, files: AppFiles, spec: RunSpec, old?: Release) {
    const app = withStubPrograms(definition, join(files.kept, files.bundle));
    const members = new Map<string, Member>();
    const current: Release = { version: "new", app, files, env: spec.env };
    const releases = {
      new: current,
      old: old ? { ...old, app: withStubPrograms(old.app, join(files.kept, files.bundle)) } : current,
    };
    this.databaseUse = new DatabaseUse(app, { ...spec, env: releases.old.env }, releases.old.files, {
      pids: () => supervisor.pidsExcept((id) => members.get(id)?.service !== undefined || spec.clients.includes(id)),
      isOwnPort: (port) => this.network.claimed.has(port),
      fail: (sentence) => supervisor.fail(sentence),
    });
    const processes = new Processes(
      () => [...members.values()].filter(({ service }) => service === undefined).map(({ child }) => child),
      () => spec.clients.map((id) => supervisor.child(id)),
    );
    this.gate =
      spec.timings &&
      new DatabaseGate({
        timings: spec.timings,
        tell: (news) => supervisor.tell(news),
        isAccepting: () => supervisor.links.isRewriting(),
        processes,
      });
    this.run = { supervisor, spec, app, files, releases, members, gate: this.gate };
    this.network = new AppNetwork(this.run);
    this.launches = new Launches(this.run, this.network);
    this.problems = new SetupProblems(this.run, this.network);
    this.startup = new Startup(this.run, this.network, this.databaseUse);
  }

  /** Settles when clients can begin. @throws a sentence for the user */
  async begin(): Promise<void> {
    const { spec, supervisor } = this.run;
    this.databaseUse.begin();
    await this.network.open((member, port, real) => this.startup.open(member, port, real));
    const factory = new MemberFactory(this.run, this.network, this.launches, this.databaseUse, this.problems);
    for (const { id, role } of spec.servers)
      this.run.members.set(id, factory.create(id, role, this.run.releases.old.app.roles[role]!));
    for (const { service } of this.run.members.values())
      for (const { child } of this.run.members.values()) service?.checkEnv?.(child.launch.env);
    const { servers, asked, timeoutMs } = spec;
    const { guardsWrites } = this.databaseUse;
    const clients = spec.clients.map((id) => {
      if (this.run.app.client !== undefined) return factory.createNativeClient(id);
      const folder = supervisor.folderOf(id);
      const args = [
        join(this.run.files.kept, this.run.files.bundle),
        id,
        JSON.stringify({
          servers,
          asked,
          timeoutMs,
          isApi: this.gate !== undefined,
          guardsWrites,
          routes: this.network.guarded.get(id),
        }),
      ];
      const command = [process.execPath, join(__dirname, "live-client.cjs"), ...args];
      return supervisor.add(id, {
        command,
        cwd: folder,
        env: this.launches.underNode(id, folder, spec.env),
        messageChannel: "fourth",
      });
    });
    const refused = this.network.isolated?.watch();
    const withRefusals = (error: Error): Promise<never> =>
      Promise.reject(new Error([error.message, refused?.()].filter(Boolean).join("; ")));
    for (const group of this.startup.groups())
      await Promise.all(group.map((member) => this.startup.startFirst(member))).catch(withRefusals);
    this.databaseUse.clientsBegin();
    for (const client of clients) void client.start();
    for (const group of [clients.slice(0, 1), clients.slice(1)])
      await Promise.all(group.map((client) => this.startup.prepare(client))).catch(withRefusals);
  }

  start(id: string): Promise<void> {
    return this.startup.start(id);
  }

  async migrate(id: string, { scripts, runsSetup }: PendingMigration): Promise<void> {
    const { ports, runSetup } = this.run.members.get(id)!;
    let outcome = await applySql(ports![0]![1], scripts, (sql) => {
      const text = sql.replace(/\s+/g, " ").slice(0, 300);
      const statement = {
        language: "sql",
        verb: text.split(" ")[0]!.toUpperCase(),
        text,
        from: migratorOf(id),
        connection: 0,
      } as const;
      this.run.supervisor.tell({ kind: "statement", node: id, statement });
    });
    if (outcome === "done" && runsSetup)
      outcome = await runSetup!(this.run.releases.new).then(
        () => "done" as const,
        ({ message }: Error) => ({ error: message, isCertain: false }),
      );
    this.run.supervisor.tell({ kind: "migrated", database: id, outcome });
  }

  stopped(id: string): void {
    this.network.proxies.close(id);
    if (this.run.members.get(id)?.hasListened === true) this.network.isolated?.stopped(id);
  }

  writing(id: string): void {
    this.problems.requestBegins(id);
  }

  /** Looks at news of a node before the run gets it. */
  filter(given: NodeNews, pass: (news: NodeNews) => void): void {
    const news = this.problems.annotate(given);
    const member = this.run.members.get(news.node);
    this.startup.observe(news);
    if (news.kind === "exit") {
      this.stopped(news.node);
      pass({ ...news, isDone: news.code === 0 && member !== undefined && member.hasListened !== true });
    } else if (news.kind === "line" && news.text.startsWith('{"write"')) void this.permit(news.node, JSON.parse(news.text));
    else if (this.gate !== undefined && news.kind === "line" && news.text.startsWith('{"id"'))
      this.gate.responded(news.node, Number(/^[^{]*\{[^{]*\{"status":(\d+)/.exec(news.text)?.[1] ?? 0), () => {
        this.databaseUse.check(this.gate!);
        pass(news);
      });
    else pass(news);
  }

  private async permit(client: string, news: WriteNews): Promise<void> {
    const permit = await this.databaseUse.permit(news);
    this.run.supervisor.child(client).write(JSON.stringify({ ask: "permit", number: news.number, permit } satisfies Question));
  }
}
