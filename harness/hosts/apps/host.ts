/** Turns a bundled app into a `System`, the form in which scenarios, runs, shrinking and reports use it. */

import { readFileSync } from "node:fs";
import { dirname, posix, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { ClientContext, Context, NodeId, Options } from "../../protocol.ts";
import type { MachineContext } from "../../sim/contract/machine.ts";
import { defaultEpochMs } from "../../sim/index.ts";
import type { Version } from "../../sim/model/rollout.ts";
import { programsIn, type ResultCache, type System } from "../../worlds/world.ts";
import type { App, AppNode, AppRole, NativeRole } from "../common/define.ts";
import { maskOf, readEnvFile } from "../common/env-files.ts";
import { selectorOf } from "../common/facts.ts";
import { type HostName, indexOfNode } from "../common/hosts.ts";
import type { Clients } from "../common/maelstrom/client.ts";
import { peersOf } from "../common/peers.ts";
import { makeSetups } from "../databases/migration.ts";
import type { BuiltMigrations, Server } from "../databases/service.ts";
import { ServiceMachine } from "../databases/service-machine.ts";
import { embeddedSqlite } from "../databases/sqlite/index.ts";
import { decodeFiles, type Image, makeImage, type StartFiles } from "../machine/disk/image.ts";
import { home, Machine, type MachineOptions, usualFolders } from "../machine/machine.ts";
import type { Segment } from "../machine/network/tcp.ts";
import { starts } from "../machine/restart-invariant.ts";
import type { ProbeHooks } from "../nodejs/app-process.ts";
import { scanProject } from "../nodejs/coverage/scan.ts";
import { readDefinition } from "../nodejs/describe.ts";
import { warnOfMissed } from "../nodejs/diagnostics/missed.ts";
import { dropNotices, printNotices } from "../nodejs/diagnostics/notices.ts";
import { canDrain } from "../nodejs/drain.ts";
import { learnUsualHeaders } from "../nodejs/fetch/plain-request.ts";
import { leadGlobals } from "../nodejs/globals.ts";
import { type NodeMachineOptions, withNode } from "../nodejs/node-process.ts";
import { type BundledProgram, loadProgram } from "../nodejs/program.ts";
import { Discovery } from "../nodejs/scraper/discovery.ts";
import { ClientMachine, type ForApi } from "./client.ts";
import { visibleFilesOf } from "./executables/visible.ts";
import { goCapabilities } from "./go/capabilities.ts";
import { codeMapsOf } from "./go/coverage.ts";
import { NativeClientMachine } from "./native/client.ts";
import type { NativeLaunch } from "./native/node.ts";
import {
  type HostedNative,
  hostExecutable,
  hostGoProgram,
  type NativeProgramHost,
  nativeCapabilities,
} from "./native/programs.ts";
import { ProgramEnds } from "./program-ends.ts";
import { cacheOfApp } from "./results/inputs.ts";
import { services } from "./services.ts";
import { SpareMachine } from "./spare-machine.ts";
import { executableOptions } from "./startup/executables.ts";
import { isAwaited, Readiness } from "./startup/readiness.ts";
import { AppDeployment } from "./upgrades/app-deployment.ts";
import { loadMigrations } from "./upgrades/database-release.ts";
import { compareReleases, type DatabaseRelease, type Release, type RoleRelease, type RunOptions } from "./upgrades/release.ts";
import { type Hosting, worldOfApp } from "./world.ts";

/** What is known of an app once it has been bundled: plain data, written into the bundle of the user's own files. */
export interface HostedApp {
  readonly name: string;
  readonly description: string;
  readonly timeoutMs: number;
  /** Whether its file has `operate`. */
  readonly operates: boolean;
  /** The bundle of the app's definition file. It is in the same folder as the module that contains this data. */
  readonly client: string;
  readonly nativeClient?: HostedNative;
  readonly roles: readonly (HostedRole | HostedNativeRole | HostedService)[];
  /** The names of its facts. */
  readonly facts: readonly string[];
  readonly maintenance: readonly string[];
  readonly doesNotTolerate: readonly string[];
  readonly hosts: readonly HostName[];
  /** The project's folder, relative to the working directory. */
  readonly root: string;
}

export interface HostedRole {
  readonly name: string;
  readonly nodes: number;
  readonly program: string;
  /** The path of the entry file on the simulated disk. */
  readonly entry: string;
  /** The file with the initial contents of the role's disk. */
  readonly files: string;
  /** Paths from the project's folder: its `envFile`, and that one together with the .env files among its `files`. */
  readonly envFile?: string;
  readonly secretFiles: readonly string[];
  /** The program that prepares that disk. */
  readonly setup?: {
    readonly program: string;
    readonly entry: string;
    readonly argv: readonly string[];
    readonly fingerprint: string;
  };
}

export interface HostedNativeRole extends HostedNative, Pick<HostedRole, "name" | "nodes" | "envFile" | "secretFiles"> {}

export interface HostedService {
  readonly name: string;
  readonly service: string;
  /** What the service's build gave. */
  readonly built: unknown;
  /** Whether it has a replica that can take over. */
  readonly hasReplica: boolean;
  readonly migrations?: BuiltMigrations | undefined;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** `folder`: the URL of the bundle of the user's own files, whose folder contains the bundled programs. */
export function hostApp(hosted: HostedApp, folder: string): System {
  const own = hosted.roles.filter((role) => "files" in role);
  const nativeRoles = own.filter((role) => "directory" in role);
  const natives: readonly HostedNative[] = [...nativeRoles, ...(hosted.nativeClient ? [hosted.nativeClient] : [])];
  const goPrograms = natives.flatMap(({ go }) => go ?? []);
  const hasExecutables = goPrograms.length < natives.length;
  const servers = new Map<string, Server>();
  const [root, from] = [resolve(hosted.root), resolve(dirname(hosted.name))];
  const variables = new Map(
    own.map(({ name, envFile }) => [name, envFile === undefined ? {} : readEnvFile(resolve(root, envFile))]),
  );
  const secrets = own.flatMap(({ secretFiles }) => secretFiles.map((file) => readEnvFile(resolve(root, file))));
  const mask = maskOf(secrets);
  let definition: App | undefined;
  let run:
    | (ReturnType<Hosting["begin"]> & {
        readonly probe: ProbeHooks | undefined;
        readonly onBoot: (node: NodeId) => void;
        readonly clients: Clients;
        readonly epochMs: number;
      })
    | undefined;
  const discovery = new Discovery();
  const world = worldOfApp({
    root,
    mask,
    hasNativePrograms: natives.length > 0,
    createMonitor: (ctx, monitored) => discovery.createMonitor(ctx, monitored),
    begin(setup, onBoot, probe, cluster) {
      const { scenario } = setup;
      const waits = (isAwaited(definition!) || natives.length > 0) && (probe?.directedStarts.size ?? 0) === 0;
      run = {
        ends: new ProgramEnds(setup, cluster),
        readiness: new Readiness(scenario.clients),
        waits: waits && setup.workload.runsToEnd !== true,
        probe,
        onBoot,
        epochMs: scenario.date?.epochMs ?? defaultEpochMs,
        clients: { workload: setup.workload.name, names: scenario.clients, asked: new Map(), committed: new Map() },
        deployment: setup.old && new AppDeployment(setup, cluster),
      };
      const { restarts } = run.readiness;
      const wakeClient = definition!.ready && (() => cluster.wake(scenario.clients[0]!));
      cluster.takesRequests = (node) => restarts.isReady(node, wakeClient);
      return run;
    },
  });
  const refuses = (fault: string, role: string): string | undefined =>
    fault === "fail-over" && !hosted.roles.some((one) => one.name === role && "hasReplica" in one && one.hasReplica)
      ? `only a database with a replica can fail over, and ${role} is none; name a role such as postgres({ replicas: 1 })`
      : fault === "gone" && hosted.nativeClient !== undefined && role === hosted.roles[0]!.name
        ? "such a client keeps asking the server that it is given, so it would never get a response; use partition or kill, which end"
        : world.refuses(fault, role);
  const programs = new Map<string, BundledProgram>();
  const programOf = (file: string): BundledProgram => {
    const program = programs.get(file) ?? loadProgram(fileURLToPath(new URL(file, folder)), embeddedSqlite);
    programs.set(file, program);
    return program;
  };
  let cache: readonly [ResultCache | undefined] | undefined;
  // A result may contain the values of .env files, in any encoding, so nothing is kept for an app that has one.
  const cacheOf = (): ResultCache | undefined => {
    if (own.some(({ secretFiles }) => secretFiles.length > 0)) return undefined;
    // Executables are not part of the description, so two projects with the same one may run different programs.
    const description = JSON.stringify(hasExecutables ? [hosted, root] : hosted);
    cache ??= [cacheOfApp({ ownBundle: folder, description, programs, programOf })];
    return cache[0];
  };
  const images = new Map<string, Image>();
  const nativeHosts = new Map<HostedNative, NativeProgramHost>();
  const visible = visibleFilesOf({ root, from });
  const filesOf = ({ files }: { readonly files: string }): StartFiles => decodeFiles(readFileSync(new URL(files, folder)));
  const loadNative = (native: HostedNative, files: StartFiles, hidden: StartFiles): void => {
    nativeHosts.set(
      native,
      native.go ? hostGoProgram(native.go, [...files, ...hidden], folder) : hostExecutable(visible, files, hidden),
    );
  };
  const loadRoles = async (): Promise<void> => {
    if (hosted.nativeClient !== undefined) loadNative(hosted.nativeClient, filesOf(hosted.nativeClient), []);
    for (const role of hosted.roles) {
      if ("service" in role)
        servers.set(role.name, await (await services[role.service]!()).load(role.built, new URL(".", folder)));
      else {
        const hidden = role.secretFiles.map((file) => [posix.join(home, file), readFileSync(resolve(root, file))] as const);
        if ("directory" in role) loadNative(role, filesOf(role), hidden);
        else images.set(role.name, makeImage(usualFolders, [...filesOf(role), ...hidden]));
      }
    }
  };
  let loaded: Promise<void> | undefined;
  const afterSetup = makeSetups();
  const empty = makeImage(usualFolders);
  const shared = { discovery, hosts: hosted.hosts, roles: hosted.roles.map(({ name }) => name), mask };
  /** `added`: what the scenario puts into the environment. */
  const optionsFor = (ctx: Context, file: string, role?: AppRole, added: Environment = {}): NodeMachineOptions => {
    const image = images.get(ctx.role) ?? empty;
    const env = (): Environment => ({
      ...variables.get(ctx.role),
      ...(typeof role?.env === "function" ? role.env(nodeOf(ctx)) : role?.env),
      ...added,
    });
    return {
      ...shared,
      program: programOf(file),
      env,
      image,
      facts: definition?.facts,
      ...(role?.args === undefined ? {} : { argv: role.args }),
    };
  };
  const forApi: ForApi = {
    portOf: (host) => run?.readiness.ports.get(host)?.(),
    startNode: (client, node, watcher) => run!.probe!.startNode(client, node, watcher),
    clockOf: (host) => run!.epochMs + Math.floor(run!.probe!.wallClockUs(host) / 1_000),
    began: (client) => run?.probe?.began(client) === true,
  };
  const provided = hosted.roles.filter((role) => "service" in role);
  const databases = new Map<string, DatabaseRelease>();
  const nodeRole = (ctx: Context, role: HostedRole, env: Environment): RoleRelease => {
    const options = {
      ...optionsFor(ctx, role.program, definition!.roles[ctx.role] as AppRole, env),
      entry: role.entry,
      missed: warnOfMissed(ctx.role, root, from),
    };
    const setup = role.setup && { ...options, ...role.setup, program: programOf(role.setup.program) };
    return {
      image: options.image,
      machineOptions: (ofRun) => withNode(ctx.id, { ...options, ...ofRun }),
      setup: setup && { fingerprint: setup.fingerprint, launcher: (ofRun) => withNode(ctx.id, { ...setup, ...ofRun }).launch },
      firstDisk: () => (setup === undefined ? options.image : afterSetup(ctx, setup)),
    };
  };
  const nativeLaunch = ({ directory }: HostedNative, env: Options, version: Version = "new"): NativeLaunch => ({
    app: definition!,
    directory,
    version,
    fromFile: {},
    fromScenario: env as Environment,
  });
  const nativeRole = (ctx: MachineContext, role: HostedNativeRole, env: Options, version?: Version): RoleRelease => {
    const program = nativeHosts.get(role)!;
    const fields = definition!.roles[role.name] as NativeRole;
    const launch = { ...nativeLaunch(role, env, version), fromFile: variables.get(role.name)! };
    const image = program.image(ctx, fields, launch);
    return {
      image,
      machineOptions: (ofRun) => ({
        ...shared,
        ...ofRun,
        ...executableOptions(ctx, fields, image),
        diskModel: "ext4",
        isExternal: true,
        launch: (host) => program.launch(host, fields, launch),
        isAppStarting: () => run?.waits === true && !run.readiness.areClientsReady,
      }),
      setup: undefined,
      firstDisk: () => program.firstDisk(ctx, fields, launch),
    };
  };
  const release: Release = {
    services: Object.fromEntries(provided.map(({ name, service }) => [name, service])),
    define() {
      definition ??= readDefinition(programOf(hosted.client));
    },
    serverOf: (role) => servers.get(role),
    roleOf(ctx, env, version) {
      const role = own.find(({ name }) => name === ctx.role);
      return (
        role &&
        ("directory" in role ? nativeRole(ctx as MachineContext, role, env, version) : nodeRole(ctx, role, env as Environment))
      );
    },
    databaseOf(role) {
      const built = provided.find(({ name }) => name === role)?.migrations;
      if (built !== undefined && !databases.has(role)) databases.set(role, loadMigrations(built, folder, programOf));
      return databases.get(role);
    },
  };
  const machineOf = (ctx: Context, env: Options): Machine => {
    const ofRun: RunOptions = {
      onBoot: run?.onBoot,
      probe: run?.probe,
      facts: definition!.facts,
      discovery,
      onProcess: (node, process) => run?.readiness.restarts.started(node, process),
    };
    if (run?.deployment !== undefined) return run.deployment.machineOf(ctx, ofRun);
    const role = release.roleOf(ctx, env)!;
    const Kind = ctx.spares.includes(ctx.id) ? SpareMachine : Machine;
    const create = (more: Pick<MachineOptions, "onExit" | "supervisor"> = {}): Machine => {
      const own = role.machineOptions(ofRun);
      const onExit: MachineOptions["onExit"] = (...exit) => {
        own.onExit?.(...exit);
        more.onExit?.(...exit);
      };
      return new Kind(ctx, { ...own, image: role.firstDisk(), ...more, onExit });
    };
    return run?.ends?.follow(ctx.id, create) ?? create();
  };
  const system = programsIn(
    {
      ...world,
      ...(natives.length > 0 && nativeCapabilities(nativeRoles.length === own.length)),
      ...(goPrograms.length > 0 &&
        goCapabilities(
          goPrograms,
          nativeRoles.flatMap(({ go, name }) => (go ? name : [])),
        )),
      ...(goPrograms.length > 0 && { codeMaps: () => codeMapsOf(goPrograms, folder) }),
      executableRoles: nativeRoles.flatMap(({ go, name }) => (go ? [] : name)),
      ...(hasExecutables && { hasExecutables }),
      cache: cacheOf,
      scanProject: (loadedFiles) => scanProject(root, from, loadedFiles),
      refuses,
      serviceRoles: provided.map(({ name }) => name),
      secrets,
      compareVersions: (old) => compareReleases(old, release),
    },
    {
      name: hosted.name,
      description: hosted.description,
      roles: hosted.roles.map((role) => ({
        name: role.name,
        min: 1,
        ...("nodes" in role ? { default: role.nodes } : { default: 1, max: 1 }),
      })),
      client: {
        target: hosted.nativeClient === undefined ? "any" : "sticky",
        tryMs: hosted.timeoutMs,
        timeoutMs: hosted.timeoutMs,
        retry: false,
      },
      load: () => (loaded ??= loadRoles()),
      surround() {
        if (loaded === undefined)
          throw new Error(`${hosted.name} was imported only to be described, and cannot run in this thread`);
        if (!canDrain()) throw new Error(misplaced);
        release.define();
        learnUsualHeaders();
        dropNotices();
        discovery.clear();
        const restoreGlobals = leadGlobals();
        return () => {
          restoreGlobals();
          printNotices(fileURLToPath(new URL(".", folder)), mask);
        };
      },
      create(ctx: Context, options) {
        const deployment = run?.deployment;
        const server = deployment?.serverOf(ctx.role) ?? servers.get(ctx.role);
        if (server !== undefined)
          return new ServiceMachine(ctx, server, {
            ...shared,
            onBoot: run?.onBoot,
            probe: run?.probe,
            onStatement: deployment && ((statement) => deployment.observe(ctx.id, statement)),
            onProcess: () => deployment?.endWaits(),
            env: () => ({}),
            image: server.image ?? empty,
          });
        const machine = machineOf(ctx, options);
        run?.readiness.restarts.servers.set(ctx.id, {
          isAsked: ctx.role === hosted.roles[0]!.name,
          isFinished: () => machine.isFinished,
          isUp: () => machine.isUp,
        });
        run?.readiness.watch(machine);
        if (ctx.role === hosted.roles[0]!.name && !ctx.spares.includes(ctx.id))
          run?.readiness.servers.set(ctx.id, () => machine.isUp);
        return machine;
      },
      createClient(ctx: ClientContext, options, _settings, given) {
        const policy = { ...given, role: given.role ?? hosted.roles[0]!.name };
        if (hosted.nativeClient !== undefined) {
          const [program, fields] = [nativeHosts.get(hosted.nativeClient)!, definition!.client!];
          const launch = nativeLaunch(hosted.nativeClient, options);
          const machineCtx = ctx as unknown as MachineContext;
          const image = program.image(machineCtx, fields, { ...launch, onLine() {} });
          return new NativeClientMachine(ctx, {
            machine: { ...shared, ...executableOptions(machineCtx, {}, image), facts: definition!.facts },
            launch,
            start: (host, onLine) => program.launch(host, fields, { ...launch, onLine }),
            policy,
            clients: run!.clients,
            readiness: run!.readiness,
          });
        }
        const readiness = run?.waits === true ? run.readiness : undefined;
        return new ClientMachine(
          ctx as ClientContext<Segment>,
          // `operate` gets the scenario's variables, as in a live run. Other apps were released without them.
          optionsFor(ctx, hosted.client, undefined, hasExecutables ? (options as Environment) : {}),
          policy,
          readiness,
          run?.probe && forApi,
        );
      },
      workloads: hosted.operates ? [] : ["api", "exit-status"],
      invariants: [starts],
      goals: [...new Set([...hosted.facts, ...hosted.maintenance])],
      maintenance: hosted.maintenance,
      doesNotTolerate: hosted.doesNotTolerate,
      // A fact named like a role gets no selector, so that the name still targets the role.
      selectors: Object.fromEntries(
        hosted.facts.filter((fact) => !hosted.roles.some(({ name }) => name === fact)).map((fact) => [fact, selectorOf(fact)]),
      ),
    },
  );
  return Object.assign(system, { release });
}

/** How long a client waits for a response, in ms, unless the app overrides it. */
export const defaultClientMs = 2_000;

const misplaced =
  "a run of an app was started inside a promise callback (after an await), where Node cannot run the app's own promises; start it in a setImmediate callback, or use runScenarios, which does so";

function nodeOf(ctx: Context): AppNode {
  const index = indexOfNode(ctx.id, [...ctx.nodes(ctx.role), ...ctx.spares]);
  return { id: ctx.id, role: ctx.role, index, ...peersOf(ctx as MachineContext), nodes: (role) => ctx.nodes(role) };
}
