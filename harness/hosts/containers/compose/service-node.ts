/** The nodes of a role that run one Docker container each: services of a compose file, or a role with `image`. */

import { createHash } from "node:crypto";
import type { NodeId } from "../../../protocol.ts";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import type { Version } from "../../../sim/model/rollout.ts";
import type { MachineContext } from "../../../sim/servers/machine.ts";
import type { BundledApp } from "../../apps/bundled-app.ts";
import { hostOf } from "../../apps/executables/first-disk.ts";
import { noteInput } from "../../apps/executables/inputs.ts";
import { startExecutable } from "../../apps/executables/launch.ts";
import { cachedSetup } from "../../apps/executables/setup-cache.ts";
import type { HostedNativeRole } from "../../apps/hosted-app.ts";
import { fromAppFile, nativeNodeOf } from "../../apps/native/node.ts";
import { missingOptionsOf } from "../../apps/native/processes.ts";
import type { RoleHost } from "../../apps/roles/role-host.ts";
import { executableOptions } from "../../apps/startup/executables.ts";
import type { RoleRelease, RunOptions } from "../../apps/upgrades/release.ts";
import type { ComposeRole, ImageRole } from "../../common/define.ts";
import type { ExecutableOptions, ExecutableProcess } from "../../executables/process.ts";
import type { FileTree } from "../../images/file-tree.ts";
import type { Image } from "../../machine/disk/image.ts";
import type { MachineOptions } from "../../machine/options.ts";
import type { ProcessHost } from "../../machine/process.ts";
import { containerOf, type Placement } from "../common/launch.ts";
import { withVariables } from "../common/startup.ts";
import { StoredTree } from "../common/stored-tree.ts";
import type { ComposeRun } from "./compose-run.ts";
import type { Composition } from "./composition.ts";
import { withEngineFiles } from "./engine.ts";
import { type FirstStart, rehearseFirstStart } from "./first-start.ts";
import { withContainerId } from "./host-names.ts";
import { imageNodeOf, specOfImageNode } from "./image-role.ts";
import { dockerDirectory } from "./names.ts";
import { isRepeated, type ServiceSpec } from "./spec.ts";

type Fields = Partial<ComposeRole>;

/** One version of one node. It serves all runs in which the node has the same settings. */
class ServiceNode {
  private readonly app: BundledApp;
  private readonly spec: ServiceSpec;
  private readonly fields: Fields;
  private readonly version: Version;
  private readonly stored: StoredTree;
  private readonly image: Image;
  private firstStart: FirstStart | undefined;
  /** The runs that begin from it. */
  private readonly runs = new WeakMap<ComposeRun, FirstStart>();

  constructor(app: BundledApp, spec: ServiceSpec, fields: Fields, version: Version, tree: FileTree) {
    this.app = app;
    this.spec = spec;
    this.fields = fields;
    this.version = version;
    this.stored = new StoredTree(spec.image, tree, spec.mounts);
    this.image = { names: new Map(), contents: new Map(), stored: this.stored };
  }

  releaseOn(ctx: MachineContext): RoleRelease {
    return {
      image: this.image,
      setup: undefined,
      machineOptions: (run) => this.machineOptions(ctx, run),
      firstDisk: (run) => {
        const containers = run.containers as ComposeRun;
        // Hooks run beside the entry script, so nothing of it can be skipped.
        if (!containers.view.isFirstStart && this.spec.postStart.length === 0) {
          this.firstStart ??= this.rehearse(ctx);
          this.runs.set(containers, this.firstStart);
        }
        return containers.add(
          this.spec,
          ctx.drive().direct!,
          { ...this.image, ...this.runs.get(containers)?.[0] },
          this.noteRead,
        );
      },
    };
  }

  private machineOptions(ctx: MachineContext, run: RunOptions): MachineOptions {
    const { spec } = this;
    const containers = run.containers as ComposeRun;
    return {
      ...this.app.machineOptions,
      ...run,
      ...executableOptions(ctx, this.fields, this.image),
      diskModel: "ext4",
      isExternal: true,
      isAppStarting: run.awaitsClients,
      onFileAccess: this.noteRead,
      control: containers.controlOf(spec, this.stored),
      launch: (host) => this.launch(host, containers),
      onExit: (exit, isTerminating) => containers.onExit(spec, exit, isTerminating),
      isRepeated: isRepeated(spec, containers.view.testsService),
      isDone: () => containers.isDone(spec),
      startWhen: (boot) => {
        if (!containers.mayStart(spec, this.runs.get(containers)?.[1]?.elapsedMs ?? 0)) return false;
        boot();
        return true;
      },
    };
  }

  private launch(host: ProcessHost, containers: ComposeRun): ExecutableProcess {
    const { spec } = this;
    const skipped = containers.isWaiting(spec.node) ? this.runs.get(containers)?.[1] : undefined;
    this.noteInput(`the image of ${spec.name}`, spec.image.digest);
    for (const id of skipped?.read ?? []) this.noteRead(id);
    for (const line of skipped?.printed ?? []) host.print(line);
    for (const what of skipped?.unsupported ?? []) missingOptionsOf(host.id, `the role ${host.ctx.role}`).onUnsupported?.(what);
    const isHarmed = this.app.platform?.unharmed.includes(spec.node) !== true;
    const placement = { ...containers.placementOf(spec, host, isHarmed), hasQuickSyncs: containers.view.testsService };
    const options = this.processOptions(containers.named(spec), host, placement, (node) => containers.isStopped(node));
    const process = startExecutable(host, { ...options, checkpoint: skipped?.checkpoint });
    containers.onLaunch(spec, process, host);
    return process;
  }

  private processOptions(
    spec: ServiceSpec,
    host: ProcessHost,
    placement: Placement,
    isStopped: (node: NodeId) => boolean,
  ): ExecutableOptions {
    const { argv, env } = spec.startup;
    const names = dockerDirectory(spec.names, host, isStopped);
    return {
      argv,
      env,
      volumes: [],
      cpus: this.fields.cpus,
      container: containerOf(spec, host, { ...placement, names, isStopped }),
    };
  }

  private rehearse(ctx: MachineContext): FirstStart {
    const { id, epochMs } = ctx;
    const { addressing: first, hosts = [] } = this.app.machineOptions;
    const { containerId } = this.spec;
    const addressing = first && containerId ? { ...first, aliases: new Map(first.aliases).set(containerId, id) } : first;
    const servers = ctx.servers.map((server) => ({ id: server, role: ctx.roleOf(server) }));
    const place = { id, servers, epochMs, hosts };
    const sharedFolders = this.spec.mounts.flatMap(({ home, target }) => (home ? target : []));
    const run = (): FirstStart =>
      rehearseFirstStart({
        ...place,
        addressing,
        mask: this.app.machineOptions.mask,
        image: this.image,
        sharedFolders,
        processOptions: (host, mounts) => this.processOptions(this.spec, host, { mounts }, () => false),
      });
    const { tree: _tree, names: visible = [], ...settings } = this.spec;
    const names = addressing && [...addressing.addresses, ...addressing.aliases];
    const key = JSON.stringify([place, names, [...visible], settings, this.fields.cpus]);
    const secrets = this.app.secrets.length === 0 ? undefined : JSON.stringify(this.app.secrets);
    return cachedSetup(createHash("sha256").update(key).digest("hex"), [this.stored], run, secrets);
  }

  private readonly noteRead = (id: string): void => {
    const hash = this.stored.hashOfMounted(id);
    if (hash !== undefined) this.noteInput(`${this.spec.name}:${id}`, hash);
  };

  private noteInput(name: string, hash: string): void {
    noteInput(this.version === "old" ? `${name} (old)` : name, hash);
  }
}

export function loadServiceRole(app: BundledApp, role: HostedNativeRole): RoleHost {
  const fromFile = app.variablesOf(role);
  const nodes = new Map<string, ServiceNode>();
  return {
    releaseOn(ctx, fromScenario, version, toleratesRecreation) {
      const fields = (app.definition.roles[role.name] ?? {}) as ImageRole;
      const host = hostOf(ctx, app.machineOptions);
      const node = nativeNodeOf(host, { app: app.definition, version, fromScenario });
      const own = role.image && fromAppFile(host, () => imageNodeOf(fields, node, fromFile));
      const key = JSON.stringify([ctx.id, ctx.servers, ctx.epochMs, version, fromScenario, own, toleratesRecreation]);
      if (!nodes.has(key)) {
        const spec = own
          ? fromAppFile(host, () => specOfImageNode(own, role.image!))
          : (app.platform as Composition).specs.get(ctx.id);
        if (spec === undefined) throw new CannotHostError(`${app.hosted.name} has no service for the node ${ctx.id}`);
        // The name of the service is easier to read in logs, but it would still resolve after a recreation.
        const named = toleratesRecreation ? withContainerId(spec, 0) : spec;
        const complete = { ...named, startup: withVariables(named.startup, fromScenario) };
        nodes.set(key, new ServiceNode(app, complete, fields, version, withEngineFiles(complete, node.host)));
      }
      return nodes.get(key)!.releaseOn(ctx);
    },
  };
}
