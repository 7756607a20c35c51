/** The processes of an app in one run: how each role is started, in which order, and when it is ready. */

import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, statSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import type { Version } from "../../../sim/model/rollout.ts";
import { migratorOf } from "../../../sim/model/rollout.ts";
import { didYouMean } from "../../../text/suggest.ts";
import type { WriteNews } from "../../app/api-client/permits.ts";
import type { App, AppNode, AppRole, CommandNode, CommandRole, PostgresOptions, SetupCommand } from "../../app/define.ts";
import { readEnvFile } from "../../app/startup/env-files.ts";
import type { PendingMigration } from "../../app/upgrades/pending.ts";
import { liveDatabases } from "../databases/index.ts";
import { DatabaseGate } from "../gate/gate.ts";
import { dial, serve } from "../inside/guard.ts";
import type { Whereabouts } from "../inside/routes.ts";
import { IsolatedNetwork, serviceNodesOf } from "../isolation/network.ts";
import type { AppFiles, Cast, ClientResponse, NodeNews, Question } from "../orders.ts";
import { isStub, withStubPrograms } from "../stubs.ts";
import { applySql } from "../upgrades/apply-sql.ts";
import type { Child, Launch } from "./child.ts";
import { DatabaseUse } from "./database-use.ts";
import { diallerAmong } from "./family.ts";
import { copyProgram, removeProgram } from "./folders.ts";
import type { Destination } from "./links.ts";
import { Processes } from "./processes.ts";
import { findProgram } from "./programs.ts";
import { claimPorts, Proxies } from "./proxies.ts";
import { realServices } from "./real-services.ts";
import type { RealService } from "./services.ts";
import type { Supervisor } from "./supervisor.ts";

type Environment = Launch["env"];
type Role = App["roles"][string];

/** How long a role may take to get ready. A program under Node that clients do not ask may never listen, and gets only a moment. */
const patienceMs = { ready: 40_000, unasked: 1_500 };
const lookEveryMs = 25;
const setupTimeoutS = 600;

/** One version of the app. */
export interface Release {
  readonly version: Version;
  readonly app: App;
  readonly files: AppFiles;
  readonly env: Cast["env"];
}

/** A server of the run. */
interface Member {
  readonly child: Child;
  readonly role: string;
  /** The port that programs dial and the real one, the first of which shows that it is ready. Unknown for a program under Node. */
  readonly ports?: readonly (readonly [port: number, real: number])[];
  readonly service?: RealService;
  /** Leads to its first port through the gate. */
  readonly gated?: Destination | undefined;
  /** Whatever must be done before its first start, and after it. */
  before?(): Promise<void>;
  after?(): Promise<void>;
  /** For a database: runs the setup of this version. */
  runSetup?(release: Release): Promise<void>;
  isReady?: boolean;
  hasListened?: boolean;
}

export class AppRun {
  readonly gate: DatabaseGate | undefined;
  private readonly supervisor: Supervisor;
  private readonly app: App;
  private readonly files: AppFiles;
  private readonly cast: Cast;
  /** Servers first start with the old one. Without `old` in the scenario, both are the same. */
  private readonly releases: Readonly<Record<Version, Release>>;
  private readonly members = new Map<string, Member>();
  private readonly guarded = new Map<string, string>();
  private readonly sessions = new Map<string, ClientResponse>();
  private readonly databaseUse: DatabaseUse;
  private proxies!: Proxies;
  /** Only in an isolated run. */
  private network: IsolatedNetwork | undefined;
  /** By client: what isolation has refused since its request began. */
  private readonly refused = new Map<string, () => string | undefined>();
  /** By client: the table that a database without migrations has not found since its request began. */
  private readonly missingTables = new Map<string, string | undefined>();
  private hasUnattributed = false;
  private ports: number[] = [];
  private claimed: ReadonlySet<number> = new Set();
  private control = 0;

  constructor(supervisor: Supervisor, app: App, files: AppFiles, cast: Cast, old?: Release) {
    this.supervisor = supervisor;
    this.app = withStubPrograms(app, join(files.kept, files.bundle));
    this.files = files;
    this.cast = cast;
    const current: Release = { version: "new", app: this.app, files, env: cast.env };
    this.releases = {
      new: current,
      old: old ? { ...old, app: withStubPrograms(old.app, join(files.kept, files.bundle)) } : current,
    };
    this.databaseUse = new DatabaseUse(this.app, { ...cast, env: this.releases.old.env }, this.releases.old.files, {
      pids: () => supervisor.pidsExcept((id) => this.members.get(id)?.service !== undefined || cast.clients.includes(id)),
      isOwnPort: (port) => this.claimed.has(port),
      fail: (sentence) => supervisor.fail(sentence),
    });
    const processes = new Processes(
      () => [...this.members.values()].filter(({ service }) => service === undefined).map(({ child }) => child),
      () => cast.clients.map((id) => supervisor.child(id)),
    );
    this.gate =
      cast.timings &&
      new DatabaseGate({
        timings: cast.timings,
        tell: (news) => supervisor.tell(news),
        isAccepting: () => supervisor.links.isRewriting(),
        processes,
      });
  }

  /** Settles when clients can begin. @throws a sentence for the user */
  async begin(): Promise<void> {
    const { cast, supervisor } = this;
    this.databaseUse.begin();
    await this.openPorts();
    for (const { id, role } of cast.servers) this.members.set(id, this.memberOf(id, role, this.releases.old.app.roles[role]!));
    for (const { service } of this.members.values())
      for (const { child } of this.members.values()) service?.checkEnv?.(child.launch.env);
    const { servers, asked, timeoutMs } = cast;
    const { guardsWrites } = this.databaseUse;
    const clients = cast.clients.map((id) => {
      const folder = supervisor.folderOf(id);
      const args = [
        join(this.files.kept, this.files.bundle),
        id,
        JSON.stringify({ servers, asked, timeoutMs, isApi: this.gate !== undefined, guardsWrites, routes: this.guarded.get(id) }),
      ];
      const command = [process.execPath, join(__dirname, "live-client.cjs"), ...args];
      return supervisor.add(id, { command, cwd: folder, env: this.underNode(id, folder, cast.env), talks: "fourth" });
    });
    const refused = this.network?.watch();
    const withRefusals = (error: Error): Promise<never> =>
      Promise.reject(new Error([error.message, refused?.()].filter(Boolean).join("; ")));
    for (const group of this.groups()) await Promise.all(group.map((member) => this.startFirst(member))).catch(withRefusals);
    this.databaseUse.clientsBegin();
    for (const client of clients) void client.start();
    for (const group of [clients.slice(0, 1), clients.slice(1)])
      await Promise.all(group.map((client) => this.prepare(client))).catch(withRefusals);
  }

  /** Starts the process of a node, for the first time or again. */
  async start(id: string): Promise<void> {
    const child = this.supervisor.child(id);
    const member = this.members.get(id);
    void child.start();
    if (member === undefined) {
      this.ask(child, false);
      return;
    }
    const [first, ...others] = member.ports ?? [];
    // A server may need its peers before it takes clients.
    for (const [port, real] of others) await this.proxies.open(id, port, real);
    if (first !== undefined && member.service === undefined) void this.openWhenListening(member, first);
  }

  async migrate(id: string, { scripts, runsSetup }: PendingMigration): Promise<void> {
    const { ports, runSetup } = this.members.get(id)!;
    let outcome = await applySql(ports![0]![1], scripts, (sql) => {
      const text = sql.replace(/\s+/g, " ").slice(0, 300);
      const statement = {
        language: "sql",
        verb: text.split(" ")[0]!.toUpperCase(),
        text,
        from: migratorOf(id),
        connection: 0,
      } as const;
      this.supervisor.tell({ kind: "statement", node: id, statement });
    });
    if (outcome === "done" && runsSetup)
      outcome = await runSetup!(this.releases.new).then(
        () => "done" as const,
        ({ message }: Error) => ({ error: message, isCertain: false }),
      );
    this.supervisor.tell({ kind: "migrated", database: id, outcome });
  }

  stopped(id: string): void {
    this.proxies.close(id);
    if (this.members.get(id)?.hasListened === true) this.network?.stopped(id);
  }

  writing(id: string): void {
    this.missingTables.set(id, undefined);
    if (this.network !== undefined) this.refused.set(id, this.network.watch());
  }

  /** A response with an error is no finding if isolation has refused a connection during its request, or the tables were never created. */
  private withSetupProblem(news: NodeNews): NodeNews {
    if (news.kind !== "line" || !news.text.startsWith('{"id"')) return news;
    const sentence = this.refused.get(news.node)?.() ?? this.missingTables.get(news.node);
    if (sentence === undefined) return news;
    this.supervisor.tell({ kind: "log", node: news.node, text: `seedquake: ${sentence}` });
    const response = JSON.parse(news.text) as { readonly output?: { readonly status?: number; readonly hasErrors?: boolean } };
    const { output } = response;
    if (this.gate === undefined || !(Number(output?.status) >= 500 || output?.hasErrors === true)) return news;
    return { ...news, text: JSON.stringify({ ...response, output: { ...output, lacked: sentence } }) };
  }

  /** Looks at news of a node before the run gets it. */
  filter(given: NodeNews, pass: (news: NodeNews) => void): void {
    const news = this.withSetupProblem(given);
    const member = this.members.get(news.node);
    if (news.kind === "line" && /^\{"(?:un)?prepared"/.test(news.text) && !this.sessions.has(news.node))
      this.sessions.set(news.node, JSON.parse(news.text) as ClientResponse);
    if (news.kind === "log" && member?.service?.isReady.test(news.text)) this.open(member, ...member.ports![0]!);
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
    this.supervisor.child(client).write(JSON.stringify({ ask: "permit", number: news.number, permit } satisfies Question));
  }

  private async openPorts(): Promise<void> {
    const { servers, clients } = this.cast;
    const { roles } = this.app;
    const needs = (role: Role): number => ("command" in role ? 2 * Object.keys(role.ports ?? {}).length : 0) + 4;
    const underNode = [...servers.filter(({ role }) => "entry" in roles[role]!).map(({ id }) => id), ...clients];
    const setups = servers.filter(
      ({ role }) => `${role} setup` in { ...this.releases.old.files.entries, ...this.files.entries } && "service" in roles[role]!,
    );
    for (const id of [...underNode, ...setups.map(({ id }) => id)])
      this.guarded.set(id, join(this.supervisor.folder, `${id}.routes`));
    const firsts = Object.keys(roles).flatMap((role) =>
      this.nodes(role)
        .slice(0, 1)
        .map((id) => [role, id] as const),
    );
    const hostsOf = (role: Role): readonly string[] => ("service" in role ? (role.options as PostgresOptions) : role).hosts ?? [];
    const own = {
      names: Object.fromEntries([...firsts, ...servers.map(({ id }) => [id, id] as const)]),
      hosts: firsts.flatMap(([role, id]) => hostsOf(roles[role]!).map((host) => [host, id] as const)),
    };
    if (this.files.isolation !== undefined) this.network = new IsolatedNetwork(own, serviceNodesOf(this.app, servers));
    await this.network?.start();
    const count = servers.reduce((sum, { role }) => sum + needs(roles[role]!), 0);
    this.ports = await claimPorts(count, this.network?.reservedPorts);
    this.claimed = new Set(this.ports);
    const { names, hosts } = this.network?.routes ?? own;
    this.proxies = new Proxies({
      names,
      hosts,
      endpointsOf: (node, port) => this.network?.endpointsOf(node, port) ?? [],
      links: this.supervisor.links,
      guarded: this.guarded,
      takePort: () => this.takePort(),
      diallerOf: (socket) => this.diallerOf(socket),
    });
    const control = createServer((socket) => {
      createInterface({ input: socket })
        .on("error", () => {})
        .on("line", (line) => {
          const [, id = "", port, real] = /^\["([^"]+)",(\d+),(\d+)\]$/.exec(line) ?? [];
          const member = this.members.get(id);
          if (member !== undefined) this.open(member, Number(port), Number(real));
        });
    });
    this.control = await serve(control, 0);
  }

  private takePort(): number {
    const port = this.ports.shift();
    if (port === undefined) throw new Error("the commands request the addresses of more ports than the roles define");
    return port;
  }

  private diallerOf({ remotePort = 0, localPort = 0 }: Socket): string | undefined {
    const running = [...this.members.values()].filter(({ child, ports }) => child.pid !== undefined && ports !== undefined);
    // Looking through /proc takes milliseconds, and many apps connect once for each request.
    const programs = running.filter(({ service }) => service === undefined);
    if (this.gate !== undefined && programs.length === 1) return programs[0]!.child.id;
    if (localPort === 0) return programs.length === 1 ? programs[0]!.child.id : this.unattributed(programs);
    const pid = diallerAmong(
      running.map(({ child }) => child.pid!),
      remotePort,
      localPort,
    );
    return running.find(({ child }) => child.pid === pid)?.child.id;
  }

  /** Nothing tells which of several programs has connected to a Unix socket. */
  private unattributed([first]: readonly Member[]): undefined {
    if (first === undefined || this.hasUnattributed) return;
    this.hasUnattributed = true;
    const text = "seedquake: a program has connected to a database's Unix socket, where network faults do not affect it; use TCP";
    this.supervisor.tell({ kind: "log", node: first.child.id, text });
  }

  private nodes(role?: string): string[] {
    return this.cast.servers.filter((server) => role === undefined || server.role === role).map(({ id }) => id);
  }

  private memberOf(id: string, role: string, fields: Role): Member {
    const folder = this.supervisor.folderOf(id);
    const node: AppNode = { id, role, peers: this.nodes(role), nodes: (name) => this.nodes(name) };
    if ("service" in fields) return this.serviceOf(node, folder, fields.service, fields.options);
    if ("command" in fields) return this.commandOf(node, folder, fields);
    let installed = this.releases.old;
    const launch = (key: string): Launch => this.launchOf(installed, node, folder, key, installed.app.roles[role] as AppRole);
    this.supervisor.launchers.set(id, (version) => {
      if (this.releases[version] === installed) return child.launch;
      removeProgram(installed.files.entries[role]!, installed.files, folder);
      installed = this.releases[version];
      return launch(role);
    });
    const child = this.supervisor.add(id, launch(role));
    const before = () => this.supervisor.run(id, launch(`${role} setup`));
    return { child, role, ...(fields.setup !== undefined && { before }) };
  }

  private launchOf(
    release: Release,
    node: AppNode,
    folder: string,
    key: string,
    fields: Omit<AppRole, "entry">,
    more: Environment = {},
  ): Launch {
    const main = copyProgram(release.files.entries[key]!, release.files, folder);
    // The folders of a simulated machine.
    const moved = (text: string): string =>
      text.replace(/^(file:|sqlite:)?(?=\/(?:data|app|tmp)(?:\/|$))/, (scheme) => scheme + folder);
    const env = Object.entries({ ...more, ...this.envOf(release, node, fields) }).map(([name, value]) => [
      name,
      value && moved(value),
    ]);
    const args = key === node.role || "DATABASE_URL" in more ? (fields.args ?? []) : [];
    const observations = isStub(Object(fields).entry) ? undefined : this.files.observations;
    const own = this.underNode(node.id, folder, { NODE_ENV: "production", ...Object.fromEntries(env) }, observations);
    return { command: [process.execPath, main, ...args.map(moved)], cwd: join(folder, "app"), env: own };
  }

  private envOf<Node extends AppNode>(
    release: Release,
    node: Node,
    fields: { readonly env?: Environment | ((node: Node) => Environment); readonly envFile?: string },
  ): Environment {
    const { env, envFile } = fields;
    const filed = envFile === undefined ? {} : readEnvFile(resolve(release.files.from, envFile));
    return { ...filed, ...(typeof env === "function" ? env(node) : env), ...release.env };
  }

  /** Nothing but PATH comes from our own environment, where real credentials and proxies may be. */
  private plainEnv(id: string, folder: string): Environment {
    // With a new home folder, `go run` would download and compile everything at each start. A sandbox mounts the modules read-only.
    const go = this.network && {
      GOMODCACHE: process.env["GOMODCACHE"] ?? join(homedir(), "go/pkg/mod"),
      GOCACHE: join(this.files.kept, "go-build"),
    };
    return { PATH: process.env["PATH"], HOME: folder, TMPDIR: join(folder, "tmp"), TZ: "UTC", HOSTNAME: id, ...go };
  }

  private underNode(id: string, folder: string, env: Environment, observations?: string): Environment {
    for (const name of ["app", "data"]) mkdirSync(join(folder, name), { recursive: true });
    const where: Whereabouts = { id, folder, routes: this.guarded.get(id)!, control: this.control, observations };
    // Simulated programs have the global WebSocket, which Node 20 has only with this flag.
    const flags = "WebSocket" in globalThis ? "" : "--experimental-websocket";
    const preloads = ["live-preload.cjs", ...(observations === undefined ? [] : ["live-observer.cjs"])];
    const required = preloads.map((file) => `--require ${JSON.stringify(join(__dirname, file))}`).join(" ");
    const NODE_OPTIONS = `${required} ${flags} ${env["NODE_OPTIONS"] ?? ""}`;
    return { ...this.plainEnv(id, folder), ...env, NODE_OPTIONS, SEEDQUAKE_NODE: JSON.stringify(where) };
  }

  private commandOf(base: AppNode, folder: string, fields: CommandRole): Member {
    const { id, role } = base;
    const ports = Object.values(fields.ports ?? {}).map((port) => [port, this.takePort()] as const);
    for (const [port] of ports) this.proxies.sharedPort(id, port);
    const numberOf = (of: string, port: string | number | undefined): number => {
      const other = this.app.roles[this.cast.servers.find((server) => server.id === of)!.role]!;
      const named = ("command" in other ? other.ports : undefined) ?? {};
      const found = typeof port === "number" ? port : port === undefined ? Object.values(named)[0] : named[port];
      if (found !== undefined) return found;
      const hint =
        port === undefined || Object.keys(named).length === 0 ? "write its number" : didYouMean(String(port), Object.keys(named));
      throw new Error(`${of} has no port ${port === undefined ? "under `ports`" : `"${port}"`}; ${hint}`);
    };
    const place: Omit<CommandNode, "version" | "env"> = {
      ...base,
      folder,
      port(name) {
        const real = ports.find(([port]) => port === numberOf(id, name))?.[1];
        if (real === undefined) throw new Error(`${id} has no port ${name}; list it under \`ports\``);
        return real;
      },
      address: (name, port) => {
        const of = this.nodes().includes(name) ? name : this.nodes(name)[0];
        if (of === undefined) throw new Error(`there is no node "${name}"; ${didYouMean(name, this.nodes())}`);
        return `127.0.0.1:${this.proxies.sharedPort(of, numberOf(of, port))}`;
      },
    };
    const describe = (release: Release, own: CommandRole): Pick<Launch, "command" | "env"> => {
      const node = { ...place, version: release.version, env: release.env };
      try {
        const words = typeof own.command === "function" ? own.command(node) : own.command;
        if (!Array.isArray(words) || words.length === 0)
          throw new Error(`expected a list of strings, found ${JSON.stringify(words)}`);
        return { command: words.map(String), env: { ...this.plainEnv(id, folder), ...this.envOf(release, node, own) } };
      } catch (error) {
        throw new Error(`the command of the role ${role}: ${(error as Error).message}`);
      }
    };
    const launchOf = (version: Version): Launch => {
      const release = this.releases[version];
      const own = release.app.roles[role] as CommandRole;
      const { command, env } = withVariables(release.env, () => describe(release, own));
      const program = findProgram(`the role ${role}`, command[0]!, release.files.from);
      const cwd = this.folderOf(release, `the role ${role}`, own.cwd) ?? folder;
      return { command: [program, ...command.slice(1)], cwd, env };
    };
    this.supervisor.launchers.set(id, launchOf);
    return { child: this.supervisor.add(id, launchOf("old")), role, ports };
  }

  private folderOf({ files }: Release, whose: string, cwd: string | undefined): string | undefined {
    const folder = cwd === undefined ? undefined : resolve(files.from, String(cwd));
    if (folder !== undefined && !existsSync(folder))
      throw new Error(`${whose} starts in ${folder}, which does not exist; \`cwd\` counts from the file that defines the app`);
    return folder;
  }

  /** A setup command runs as a part of the app, so it gets the folder and the variables of the first role with `command`. */
  private setupLaunchOf(
    release: Release,
    { id, role }: AppNode,
    { command, cwd, env }: SetupCommand,
    server: Environment,
  ): Launch {
    const whose = `the setup of the role ${role}`;
    const first = this.cast.servers.find((one) => "command" in this.app.roles[one.role]!);
    const inherited =
      first &&
      (release === this.releases.old ? this.supervisor.child(first.id).launch : this.supervisor.launchers.get(first.id)!("new"));
    const place = this.supervisor.folderOf(`${id}.setup`);
    const [program, ...args] = command.map(String);
    return {
      command: [findProgram(whose, program!, release.files.from), ...args],
      cwd: this.folderOf(release, whose, cwd) ?? inherited?.cwd ?? place,
      env: { ...this.plainEnv(id, place), ...server, ...inherited?.env, ...env, ...release.env },
    };
  }

  /** The variables of all programs, and the `.env` files in their working directories. */
  private configuration(): string {
    const launches = [...this.members.values()].map(({ child }) => child.launch);
    const files = launches
      .map(({ cwd }) => join(cwd, ".env"))
      .filter((file) => statSync(file, { throwIfNoEntry: false })?.isFile());
    return [...launches.flatMap(({ env }) => Object.values(env)), ...files.map((file) => readFileSync(file, "utf8"))].join("\n");
  }

  private serviceOf(node: AppNode, folder: string, name: string, options: PostgresOptions): Member {
    const { id, role } = node;
    const { supervisor, releases } = this;
    const { files } = releases.old;
    const [real, env] = [this.takePort(), this.plainEnv(id, folder)];
    const run = (command: readonly string[], owner?: number) => supervisor.run(id, { command, cwd: folder, env, owner });
    const { setup } = options;
    const isCommand = typeof setup === "object" && "command" in setup;
    const inputs = createHash("sha256").update(JSON.stringify([files.bundle, files.from, role, releases.old.env]));
    const prepared = isCommand ? join(files.kept, `prepared-${inputs.digest("hex").slice(0, 16)}`) : undefined;
    const isPrepared = prepared !== undefined && existsSync(prepared);
    // Only PostgreSQL's prepared database is rewound, so the workload `api` needs every name to lead there.
    const keepsNames = this.network !== undefined && !(name === "postgres" && this.gate !== undefined);
    const site = { role, folder, from: files.from, kept: files.kept, real, run, isInspected: this.gate !== undefined, prepared };
    const service = realServices[name]!(options as never, { ...site, keepsNames });
    const { command, owner, farewell, stopSignal } = service;
    const child = supervisor.add(id, { command, cwd: folder, env, owner, farewell, stopSignal });
    const after = async (): Promise<void> => {
      await service.after?.();
      if (this.network !== undefined) await service.addUsersFrom?.(this.configuration());
      if (setup === undefined || isPrepared) return;
      await runSetup(releases.old);
      if (isCommand) await service.savePrepared?.();
    };
    const runSetup = async (release: Release): Promise<void> => {
      const setup = (Object(release.app.roles[role]).options as PostgresOptions).setup!;
      if (typeof setup === "object" && "command" in setup) {
        // PGPORT also applies to a URL of the project's own without a port, whose user only the proxy accepts.
        const variables = (port: number) =>
          this.network !== undefined && name === "postgres"
            ? service.clientEnv?.(id, service.port)
            : service.clientEnv?.("127.0.0.1", port);
        await this.databaseUse.runSetup(id, real, setup.command, (port) =>
          supervisor.run(id, this.setupLaunchOf(release, node, setup, variables(port) ?? {}), setupTimeoutS),
        );
        return;
      }
      // A program under Node gets what it gets in the simulation.
      const simulated = { DATABASE_URL: `postgres://postgres@${id}:${service.port}/postgres`, PGHOST: id, PGUSER: "postgres" };
      const server = name === "postgres" ? simulated : service.clientEnv?.(id, service.port);
      const place = supervisor.folderOf(`${id}.${release === releases.old ? "setup" : "upgrade"}`);
      await supervisor.run(
        id,
        this.launchOf(release, node, place, `${role} setup`, typeof setup === "string" ? {} : setup, server),
      );
    };
    const onMissingTable = (message: string): void => {
      // With migrations, a missing table is a bug of the app.
      if (setup !== undefined || [options.sql ?? []].flat().length > 0) return;
      const sentence = `${id} has no migrations (${message}); name them as \`sql\` or \`setup\` of the role ${role}`;
      for (const client of this.missingTables.keys()) this.missingTables.set(client, sentence);
    };
    const gated = this.gate?.add(id, real, liveDatabases[name]!.inspect(real), onMissingTable);
    return {
      child,
      role,
      ports: [[service.port, real]],
      service,
      gated,
      after,
      runSetup,
      before: async () => service.before?.(),
    };
  }

  /** Databases first, and then the roles from the last to the first, which faces the clients. Neighbours under Node start together. */
  private groups(): Member[][] {
    const all = [...this.members.values()].reverse();
    const groups = [all.filter(({ service }) => service !== undefined)];
    let last: Member | undefined;
    for (const member of all.filter(({ service }) => service === undefined)) {
      const joins = last !== undefined && (last.role === member.role || (last.ports === undefined && member.ports === undefined));
      if (joins) groups.at(-1)!.unshift(member);
      else groups.push([member]);
      last = member;
    }
    return groups;
  }

  private async startFirst(member: Member): Promise<void> {
    const { child, role, ports } = member;
    await member.before?.();
    await this.supervisor.inTurn(() => this.start(child.id));
    const mustListen = ports === undefined ? role === this.cast.asked && this.app.ready === undefined : ports.length > 0;
    const until = performance.now() + (mustListen ? patienceMs.ready : patienceMs.unasked);
    while (member.isReady !== true && child.code === undefined && performance.now() < until) await sleep(lookEveryMs);
    if (child.code !== undefined && (child.code !== 0 || mustListen)) {
      const hint = child.code === 0 ? "; a server must stay in the foreground" : "";
      throw this.supervisor.failureOf(child, `exited with code ${child.code} while it was starting${hint}`);
    }
    if (mustListen && member.isReady !== true) {
      const hint =
        ports === undefined || member.service !== undefined ? "" : "; its command must listen on 127.0.0.1 and node.port()";
      throw this.supervisor.failureOf(child, `did not listen within ${patienceMs.ready / 1000} s${hint}`);
    }
    await member.after?.();
  }

  private async openWhenListening(member: Member, [port, real]: readonly [number, number]): Promise<void> {
    for (const { pid } = member.child; pid !== undefined && member.child.pid === pid; await sleep(lookEveryMs)) {
      const probe = dial(real);
      const isOpen = await new Promise((done) => probe.on("connect", () => done(true)).on("error", () => done(false)));
      probe.destroy();
      if (isOpen) return this.open(member, port, real);
      this.network?.ownFailure();
    }
  }

  private open(member: Member, port: number, real: number): void {
    const { child, service } = member;
    const { pid } = child;
    void this.supervisor.inTurn(async () => {
      if (pid === undefined || child.pid !== pid) return;
      await this.proxies.open(child.id, port, this.databaseUse.observed(child.id, member.gated ?? real), service);
      this.supervisor.tell({ kind: "listens", server: child.id });
      member.isReady = true;
      member.hasListened = true;
    });
  }

  private ask(client: Child, isFirst: boolean): void {
    const response = this.sessions.get(this.cast.clients[0]!);
    const first = response !== undefined && "prepared" in response ? (response.prepared ?? undefined) : undefined;
    client.write(JSON.stringify({ ask: "prepare", isFirst, first } satisfies Question));
  }

  private async prepare(client: Child): Promise<void> {
    this.ask(client, client.id === this.cast.clients[0]);
    const until = performance.now() + 2 * patienceMs.ready;
    while (!this.sessions.has(client.id) && client.code === undefined && performance.now() < until) await sleep(lookEveryMs);
    const response = this.sessions.get(client.id);
    if (response === undefined)
      throw this.supervisor.failureOf(client, "did not finish the import of the app's file, or its `setup`");
    if ("unprepared" in response) throw new Error(`${client.id} could not begin: ${response.unprepared}`);
  }
}

/** An app's file may read `process.env` instead of `node.env`. */
function withVariables<Result>(env: Cast["env"], work: () => Result): Result {
  const before = process.env;
  process.env = { ...before, ...env };
  try {
    return work();
  } finally {
    process.env = before;
  }
}
