/** One run of an app: creates the machines of its servers and clients, and holds what they share. */

import { resolve } from "node:path";
import { isFinalRequest } from "../../check/final-requests.ts";
import type { ClientContext, ClientPolicy, Context, NodeId, Options } from "../../protocol.ts";
import { profilesOf, worldOf } from "../../scenario/catalogue.ts";
import { type Cluster, defaultEpochMs } from "../../sim/index.ts";
import type { MachineContext } from "../../sim/servers/machine.ts";
import type { CommandSettings } from "../../workloads/servers/commands.ts";
import type { RunChoices } from "../../worlds/scenario.ts";
import type { Setup } from "../../worlds/world.ts";
import { clientOf } from "../clients/index.ts";
import type { RunInfo } from "../common/define.ts";
import type { Clients } from "../common/maelstrom/client.ts";
import { runInfoOf } from "../common/run-info.ts";
import { onClientExit } from "../containers/common/client-problems.ts";
import type { ContainerRun } from "../containers/common/platform.ts";
import { ComposeRun } from "../containers/compose/compose-run.ts";
import { Machine } from "../machine/machine.ts";
import type { Segment } from "../machine/network/tcp.ts";
import type { MachineOptions } from "../machine/options.ts";
import type { InstrumentHooks } from "../nodejs/app-process.ts";
import type { NodeMachineOptions } from "../nodejs/node-process.ts";
import type { Server } from "../simulated-databases/service.ts";
import { ServiceMachine } from "../simulated-databases/service-machine.ts";
import type { BundledApp, Environment } from "./bundled-app.ts";
import { ClientMachine, type ForApi } from "./client.ts";
import { CommandClient } from "./commands/client.ts";
import { CommandRun } from "./commands/command-run.ts";
import { Devices } from "./devices/devices.ts";
import { visibleFilesOf } from "./executables/visible.ts";
import { NativeClientMachine } from "./native/client.ts";
import type { NativeLaunch } from "./native/node.ts";
import { ProgramEnds } from "./program-ends.ts";
import type { Roles } from "./roles/index.ts";
import { runViewOf } from "./run-view.ts";
import { SpareMachine } from "./spare-machine.ts";
import { executableOptions } from "./startup/executables.ts";
import { isAwaited, Readiness } from "./startup/readiness.ts";
import { StatusRun } from "./status/status-run.ts";
import { effectNamesOf } from "./stubs/declared.ts";
import { AppDeployment } from "./upgrades/app-deployment.ts";
import { type RunOptions, releaseOf } from "./upgrades/release.ts";

export interface AppRunOptions {
  readonly setup: Setup;
  readonly cluster: Cluster;
  readonly seed: number;
  readonly choices: RunChoices;
  readonly onBoot: (node: NodeId) => void;
  readonly instruments: InstrumentHooks | undefined;
}

export class AppRun {
  readonly ends: ProgramEnds;
  readonly readiness: Readiness;
  /** The machines of the simulated databases and stubs. `readiness` has the others. */
  readonly services = new Map<NodeId, Machine>();
  /** Whether operations and faults wait until the clients are ready. */
  readonly waits: boolean;
  /** In a run with two versions. */
  readonly deployment: AppDeployment | undefined;
  /** Under the workload `commands`. */
  readonly commands: CommandRun | undefined;
  readonly devices: Devices | undefined;
  readonly status: StatusRun;
  private readonly app: BundledApp;
  private readonly roles: Roles;
  private readonly options: AppRunOptions;
  private readonly clients: Clients;
  readonly containers: ContainerRun;
  private readonly browsers: RunOptions["browsers"];
  private readonly info: RunInfo;
  /** The options that all its machines have. */
  private readonly machineOptions: BundledApp["machineOptions"];

  constructor(app: BundledApp, roles: Roles, options: AppRunOptions) {
    const { setup, cluster, instruments } = options;
    const { scenario, workload } = setup;
    this.app = app;
    this.roles = roles;
    this.options = options;
    this.info = runInfoOf(setup, cluster);
    this.ends = new ProgramEnds(setup, cluster);
    const view = runViewOf(app, options, (node) => this.readiness.machines.get(node));
    const installed = setup.old && scenario.old!.only !== "new" ? releaseOf(setup.old).platform : undefined;
    this.containers = app.platform?.createRun(view, installed) ?? new ComposeRun(view);
    cluster.orchestrator = this.containers;
    for (const effect of effectNamesOf(app.hosted)) cluster.stubs.effects.add(effect);
    this.machineOptions = { ...app.machineOptions, ...(app.hasContainers && { addressing: this.containers.addressing }) };
    this.readiness = new Readiness(scenario.clients, app.hasContainers ? this.containers : undefined, app.platform?.relays);
    this.devices = app.hosted.hasDevices && new Devices(app.firstRole, cluster, this.readiness);
    const needsStart = this.devices !== undefined || isAwaited(app.definition) || app.nativePrograms.length > 0;
    this.waits = needsStart && (instruments?.directedStarts.size ?? 0) === 0 && workload.runsToEnd !== true;
    this.clients = { workload: workload.name, names: scenario.clients, asked: new Map(), committed: new Map() };
    this.deployment = setup.old && new AppDeployment(setup, cluster);
    this.commands = workload.runsCommands && this.createCommandRun();
    this.status = this.createStatusRun();
    const wakeClient = app.definition.ready && (() => cluster.wake(scenario.clients[0]!));
    this.browsers = roles.openBrowsers?.(
      cluster,
      options.seed,
      profilesOf(worldOf(setup.protocol), scenario.servers),
      setup.old !== undefined,
    );
    cluster.takesRequests = (node) =>
      this.browsers?.isInUse(node) !== false &&
      this.devices?.isLoaded(node) !== false &&
      this.readiness.restarts.isReady(node, wakeClient);
  }

  /** The plan of a program that ends begins when that starts, which in a container may be long after the boot. */
  awaitTest(): void {
    const { setup, cluster } = this.options;
    if (setup.workload.runsToEnd !== true || !this.app.hasContainers) return;
    const tests = setup.scenario.servers.filter(({ role }) => role === this.app.firstRole);
    cluster.runWhile(2_000 * this.readiness.longestStartMs, () => tests.some(({ id }) => this.containers.isWaiting(id)));
  }

  /** Called for each server, and again after each power cut. `env`: what the scenario adds. */
  createServer(ctx: Context, env: Options): Machine {
    const { readiness } = this;
    const server = this.deployment?.serverOf(ctx.role) ?? this.roles.serverOf(ctx.role);
    if (server !== undefined) {
      const service = this.createService(ctx, server);
      this.services.set(ctx.id, service);
      return service;
    }
    const machine = this.createProgram(ctx, env);
    const isAsked = ctx.role === this.app.firstRole;
    readiness.restarts.servers.set(ctx.id, { isAsked, isFinished: () => machine.isFinished, isUp: () => machine.isUp });
    readiness.watch(machine);
    // Without clients that send requests, no container has to listen.
    const mustListen = isAsked && this.devices === undefined && (this.app.hosted.operates || !this.app.hasContainers);
    if (mustListen && !ctx.spares.includes(ctx.id)) readiness.servers.set(ctx.id, () => machine.isUp);
    return machine;
  }

  createClient(ctx: ClientContext, env: Options, given: ClientPolicy): ClientMachine | NativeClientMachine {
    const { app } = this;
    const policy: ClientPolicy = { ...given, role: given.role ?? app.firstRole };
    if (this.roles.nativeClient !== undefined && this.commands === undefined)
      return this.createNativeClient(ctx, env as Environment, policy);
    const options = this.clientOptions(env);
    if (this.commands !== undefined) {
      const awaited = isAwaited(app.definition) ? this.readiness : undefined;
      if (awaited === undefined) this.readiness.sessions.set(ctx.id, undefined);
      return new CommandClient(
        this.commands,
        this.options.cluster,
        ctx as ClientContext<Segment>,
        options,
        policy,
        awaited,
        undefined,
        this.info,
      );
    }
    const readiness = this.waits ? this.readiness : undefined;
    const isFinal = ({ id }: { readonly id: string }): boolean =>
      isFinalRequest(this.options.cluster.operations.findLast(({ request }) => request.id === id) ?? { id });
    const phases = { isFinal, hasHealed: (): boolean => this.options.cluster.healed };
    return new ClientMachine(ctx as ClientContext<Segment>, options, policy, readiness, this.forApi(), this.info, phases);
  }

  createStatusClient(ctx: Context): Machine {
    return this.status.createMachine(ctx, this.clientOptions(this.options.setup.scenario.options));
  }

  private clientOptions(env: Options): NodeMachineOptions {
    const { app } = this;
    return {
      ...this.machineOptions,
      program: app.programOf(app.hosted.client),
      // `operate` gets the scenario's variables, as in a live run. Other apps were released without them.
      env: () => ({ ...(app.hasExecutables && (env as Environment)), ...app.clientVariables() }),
      ...(app.hasContainers && { onExit: onClientExit }),
      image: app.emptyDisk,
      facts: app.definition.facts,
    };
  }

  private createStatusRun(): StatusRun {
    const { setup, cluster } = this.options;
    const target = this.app.hosted.connect?.target;
    const usualPorts = target
      ? [...Object.values(target.ports), target.port, ...Object.values(clientOf(target.scheme)!.schemes)]
      : [];
    const keepsConnection = target !== undefined && clientOf(target.scheme)!.isSelfRouting?.(target) !== true;
    const expected = {
      ports: new Map(Object.entries(target?.ports ?? {})),
      hasTls: this.app.hosted.connect?.tlsId !== undefined,
      scheme: target?.scheme,
    };
    return new StatusRun({
      setup,
      cluster,
      readiness: this.readiness,
      runInfo: this.info,
      usualPorts,
      keepsConnection,
      expected,
    });
  }

  private createCommandRun(): CommandRun {
    const { app, readiness } = this;
    const { setup, cluster } = this.options;
    const folders = new Map<string, string>();
    for (const [role, fields] of Object.entries(app.definition.roles))
      if ("commands" in fields) folders.set(role, visibleFilesOf(app).simulatedPathOf(resolve(app.from, fields.commands)));
    return new CommandRun(setup, { cluster, readiness, folders, settings: setup.scenario.workload.settings as CommandSettings });
  }

  private createService(ctx: Context, server: Server): Machine {
    const { app, deployment } = this;
    const options: Omit<NodeMachineOptions, "program"> = {
      ...this.machineOptions,
      onBoot: this.options.onBoot,
      instruments: this.options.instruments,
      onStatement: deployment && ((statement) => deployment.observe(ctx.id, statement)),
      onProcess: () => deployment?.endWaits(),
      env: () => ({}),
      image: server.image ?? app.emptyDisk,
    };
    return new ServiceMachine(ctx, server, options, this.options.cluster.stubs);
  }

  private createProgram(ctx: Context, env: Options): Machine {
    const ofRun: RunOptions = {
      onBoot: this.options.onBoot,
      instruments: this.options.instruments,
      facts: this.app.definition.facts,
      discovery: this.app.discovery,
      addressing: this.machineOptions.addressing,
      onProcess: (node, process) => {
        this.readiness.restarts.started(node, process);
        this.commands?.onProcess(node, process);
      },
      ...(ctx.role === this.devices?.role && { isHeld: () => this.devices!.isHeld(ctx.id) }),
      containers: this.containers,
      browsers: this.browsers,
      awaitsClients: () => this.waits && !this.readiness.areClientsReady,
    };
    if (this.deployment !== undefined) return this.deployment.machineOf(ctx, ofRun);
    const role = this.roles.roleOf(ctx, env, "new", this.options.setup.scenario.toleratesRecreation)!;
    const Kind = ctx.spares.includes(ctx.id) ? SpareMachine : Machine;
    const create = (more: Pick<MachineOptions, "onExit" | "supervisor"> = {}): Machine => {
      const own = role.machineOptions(ofRun);
      const onExit: MachineOptions["onExit"] = (...exit) => {
        own.onExit?.(...exit);
        more.onExit?.(...exit);
      };
      return new Kind(ctx, { ...own, image: role.firstDisk(ofRun), ...more, onExit });
    };
    return this.ends.follow(ctx.id, create) ?? create();
  }

  private createNativeClient(ctx: ClientContext, fromScenario: Environment, policy: ClientPolicy): NativeClientMachine {
    const { definition, hosted } = this.app;
    const program = this.roles.nativeClient!;
    const fields = definition.client!;
    const { directory } = hosted.nativeClient!;
    const launch: NativeLaunch = { app: definition, directory, version: "new", fromFile: {}, fromScenario };
    const machineCtx = ctx as unknown as MachineContext;
    const image = program.image(machineCtx, fields, { ...launch, onLine() {} });
    return new NativeClientMachine(ctx, {
      machine: { ...this.machineOptions, ...executableOptions(machineCtx, {}, image), facts: definition.facts },
      launch,
      start: (host, onLine) => program.launch(host, fields, { ...launch, onLine }),
      policy,
      clients: this.clients,
      readiness: this.readiness,
    });
  }

  private forApi(): ForApi | undefined {
    const { instruments, setup } = this.options;
    if (instruments === undefined) return undefined;
    const epochMs = setup.scenario.date?.epochMs ?? defaultEpochMs;
    return {
      portOf: (host) => this.readiness.ports.get(host)?.(),
      startNode: (client, node, watcher) => instruments.startNode(client, node, watcher),
      clockOf: (host) => epochMs + Math.floor(instruments.wallClockUs(host) / 1_000),
      began: (client) => instruments.began(client),
    };
  }
}
