/** The start of an app under the workload `commands`. A trial start makes the catalog, from which all other runs know what to wait for. */

import type { NodeId } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";
import type { CommandCatalog } from "../../../sim/servers/commands.ts";
import { parseDuration } from "../../../text/units.ts";
import type { CommandSettings } from "../../../workloads/servers/commands.ts";
import { ExecutableProcess } from "../../executables/process.ts";
import { activity } from "../../machine/activity.ts";
import type { Machine } from "../../machine/machine.ts";
import type { Process } from "../../machine/process.ts";
import { executableOf } from "../node-containers.ts";
import { longestStartMs, type Readiness } from "../startup/readiness.ts";
import { commandsAmong, listTemplateFiles, type TemplateFile, templatesFolder } from "./catalog.ts";
import { commandTimer, giveUp } from "./jobs.ts";

/** A trial start waits at least so long for `setup_complete`, and then up to the timeout while that costs few events. */
const patience = { us: longestStartMs * 1_000, events: 5_000 } as const;

const isSetupComplete = (): boolean => activity?.assertions.isSetupComplete === true;

export interface StartOptions {
  readonly cluster: Cluster;
  readonly readiness: Readiness;
  readonly settings: CommandSettings;
  /** By role: its field `commands`, as a path on its machines. */
  readonly folders: ReadonlyMap<string, string>;
}

export class CommandStart {
  private readonly options: StartOptions;
  private readonly timeoutUs: number;
  private readonly files = new Map<NodeId, TemplateFile[]>();

  constructor(options: StartOptions) {
    this.options = options;
    this.timeoutUs = parseDuration(options.settings.timeout)!;
  }

  /** In the trial start: looks at the files of a process before it runs, in case it soon ends. */
  onProcess(node: NodeId, process: Process): void {
    if (process instanceof ExecutableProcess) process.after(0, () => this.listFiles(node, process));
  }

  /** Performs the trial start. */
  makeCatalog(): CommandCatalog {
    const { cluster, settings, folders, readiness } = this.options;
    this.awaitServices(settings.ready === "setup-complete");
    const failure = cluster.stop && `the trial start, which looks for test commands, has failed: ${cluster.stop.sentence}`;
    const isWaiting = (): boolean => !isSetupComplete();
    cluster.runWhile(cluster.nowUs + patience.us, isWaiting);
    const maxEvents = cluster.events + patience.events;
    if (settings.ready === undefined) cluster.runWhile(this.timeoutUs, () => isWaiting() && cluster.events < maxEvents);
    // An entry script may have installed commands.
    for (const machine of this.members) {
      machine.deferred.push(() => this.listFiles(machine.id, machine.process));
      cluster.wake(machine.id, commandTimer);
    }
    cluster.runUntil(cluster.nowUs);
    const roles = [...new Set(this.members.map(({ ctx }) => ctx.role))];
    const nodesOf = (role: string): Machine[] => this.members.filter(({ ctx }) => ctx.role === role);
    const files = this.members.flatMap(({ id }) => this.files.get(id) ?? []);
    // A job may use the same image as the service in which the commands are meant to run.
    const usable = files.filter(({ node }) => !readiness.machines.get(node)!.isFinished);
    const lost = commandsAmong(files, settings.template, []).commands.find(
      ({ name }) => !usable.some((one) => one.name === name),
    );
    const ended =
      lost && `${lost.node} holds the test command ${lost.name}, but has exited; keep it running, as with \`sleep infinity\``;
    const declaring = this.members.flatMap(({ id, ctx }) => (folders.has(ctx.role) ? id : []));
    const found = commandsAmong(usable, settings.template, declaring);
    return {
      ...found,
      reportsSetup: isSetupComplete(),
      listeningRoles: roles.filter((role) => nodesOf(role).every(({ port }) => port !== undefined)),
      problem: failure ?? ended ?? found.problem,
    };
  }

  /** Runs until commands may begin, or ends the run without a verdict. */
  awaitReady({ reportsSetup, listeningRoles, problem }: CommandCatalog): void {
    const { cluster, settings } = this.options;
    const needsReport = settings.ready === undefined ? reportsSetup : settings.ready === "setup-complete";
    this.awaitServices(needsReport);
    if (problem !== undefined) giveUp(cluster, problem);
    // Under this seed another server may be the standby, so it is no error if one does not listen.
    const isDeaf = ({ ctx, port }: Machine): boolean => listeningRoles.includes(ctx.role) && port === undefined;
    cluster.runWhile(cluster.nowUs + patience.us, () => this.members.some(isDeaf));
  }

  private get members(): Machine[] {
    return [...this.options.readiness.machines.values()].filter(({ id, ctx }) => !ctx.spares.includes(id));
  }

  private listFiles(node: NodeId, ofMachine: Process | undefined): void {
    const process = executableOf(ofMachine);
    if (process === undefined) return;
    const role = this.options.cluster.role(node);
    const root = this.options.folders.get(role) ?? templatesFolder;
    this.files.set(
      node,
      listTemplateFiles(node, root, (folder) => process.list(folder)),
    );
  }

  private awaitServices(needsReport: boolean): void {
    const { cluster, settings } = this.options;
    cluster.runUntil(cluster.nowUs);
    cluster.runWhile(this.timeoutUs, () => this.whyNotReady(needsReport) !== undefined);
    const why = this.whyNotReady(needsReport);
    if (why !== undefined) giveUp(cluster, `the app was not ready after ${settings.timeout}: ${why}`);
  }

  private whyNotReady(needsReport: boolean): string | undefined {
    const { readiness } = this.options;
    const { containerProblem } = readiness;
    if (containerProblem !== undefined) return containerProblem;
    for (const { id, process, isFinished, executable, port } of this.members) {
      if (process === undefined && !isFinished) return `${id} is not running`;
      if (executable?.port !== undefined && port === undefined && readiness.servers.has(id))
        return readiness.portProblemOf(id) ?? `${id} is not listening on port ${executable.port}`;
    }
    if (readiness.sessions.size < readiness.clients.length) return "`ready` or `setup` of the app has not succeeded";
    return needsReport && !isSetupComplete() ? "no program has reported `setup_complete`" : undefined;
  }
}
