/** The containers of a compose file, with their files. Each thread builds this itself, because it holds secrets. */

import { readFileSync, statSync } from "node:fs";
import { dirname, posix, relative, resolve } from "node:path";
import type { Observation } from "../../../observations/observation.ts";
import type { NodeId } from "../../../protocol.ts";
import type { ComposeSettings } from "../../../scenario/servers/compose.ts";
import { credentialsInSecret } from "../../../text/credentials.ts";
import type { Variables } from "../../../text/secrets.ts";
import type { ContainerTraits } from "../../../worlds/world.ts";
import { templatesFolder } from "../../apps/commands/catalog.ts";
import { threadData } from "../../common/thread-data.ts";
import { parseVariables } from "../../common/variables.ts";
import type { ListedImage } from "../../images/archive.ts";
import { BindMounts, type Listings, type Owner, stampOf } from "../../images/compose/bind-mounts.ts";
import type { Service } from "../../images/compose/model.ts";
import { namesByContainer } from "../../images/compose/names.ts";
import { outlineOf } from "../../images/compose/outline.ts";
import { publicNamesOf } from "../../images/compose/public-names.ts";
import { type ComposeFile, type ComposeRequest, readCompose } from "../../images/compose/read.ts";
import { addressingOf, type Instance, instancesOf } from "../../images/compose/topology.ts";
import { ImageError, NotInstalledError } from "../../images/error.ts";
import { type FileTree, plainDirectory, textFile } from "../../images/file-tree.ts";
import { treeOf } from "../../images/store.ts";
import type { Addressing } from "../../machine/network/addressing.ts";
import type { Platform, RunView } from "../common/platform.ts";
import type { Mount } from "../common/spec.ts";
import { ComposeRun } from "./compose-run.ts";
import { exclusionsAmong } from "./exclusions.ts";
import { longestStopUsOf } from "./hooks.ts";
import { placeSharedVolumes } from "./shared-volumes.ts";
import { addressPoolOf, processOf, type ServiceSpec } from "./spec.ts";

/** `missing`: set if Compose is not installed, so that `project` is only an outline. */
type ReadFile = ComposeFile & { readonly missing?: string };
type SharedFile = ReadFile & { readonly listings: Listings };

function readOrOutline(request: ComposeRequest, { install }: ComposeSettings): ReadFile {
  try {
    return readCompose(request);
  } catch (error) {
    if (!(error instanceof NotInstalledError) || install === undefined) throw error;
    return { project: outlineOf(request.files), variables: {}, secrets: [], secretFiles: [], unset: [], missing: error.message };
  }
}

/** Workers get the result from the main thread. `isFresh`: reads the files in any case. @throws ImageError */
export function composeFileOf(settings: ComposeSettings, isFresh = false): SharedFile {
  const request = { ...settings, files: settings.file.map((file) => resolve(file)) };
  const key = `seedquake compose ${JSON.stringify(request)}`;
  if (isFresh || !threadData.has(key)) threadData.set(key, { ...readOrOutline(request, settings), listings: new Map() });
  return threadData.get(key) as SharedFile;
}

export class Composition implements Platform {
  readonly specs: ReadonlyMap<NodeId, ServiceSpec>;
  readonly addressing: Addressing;
  readonly unharmed: Platform["unharmed"];
  readonly allowedFaults: Platform["allowedFaults"];
  readonly auxiliary: readonly NodeId[];
  readonly secrets: Variables[];
  readonly publicNames: readonly string[];
  readonly observations: Observation[] = [];
  private readonly file: SharedFile;
  private readonly instances: readonly Instance[];
  private readonly binds: BindMounts;
  private readonly ignored: readonly string[];
  private readonly rolling: readonly string[];

  /** `images`: by service. @throws ImageError */
  constructor(settings: ComposeSettings, images: Readonly<Record<string, ListedImage>>, file = composeFileOf(settings)) {
    const path = resolve(settings.file[0]!);
    this.file = file;
    this.rolling = settings.rolling ?? [];
    this.secrets = [...this.file.secrets];
    this.publicNames = publicNamesOf(this.file.project.services);
    this.instances = instancesOf(this.file.project);
    this.addressing = addressingOf(this.file.project);
    const sources = (settings.ignore ?? []).filter((one) => /^[./]/.test(one));
    this.ignored = sources.map((source) => resolve(dirname(path), source));
    this.binds = new BindMounts(path, { ...this.file, readable: settings.readable ?? [], ignored: this.ignored });
    const names = namesByContainer(this.file.project);
    const specs = this.instances.map((one) => ({ ...this.specOf(one, images[one.name]!), names: names.get(one.node)! }));
    this.specs = new Map(specs.map((spec) => [spec.node, spec]));
    this.secrets.push(...this.binds.envFiles.values());
    ({ unharmed: this.unharmed, allowedFaults: this.allowedFaults } = exclusionsAmong(specs, settings.unharmed));
    this.auxiliary = [...this.unharmed, ...this.allowedFaults.keys()];
    placeSharedVolumes(specs, this.auxiliary);
  }

  get traits(): ReadonlyMap<NodeId, ContainerTraits> {
    const traitsOf = (spec: ServiceSpec): ContainerTraits => ({
      service: spec.name,
      names: [spec.name],
      longestStopUs: longestStopUsOf(spec),
      hasVolume: spec.mounts.some(
        ({ isReadOnly, isVolume, source }) => !isReadOnly && (isVolume === true || source !== undefined),
      ),
      isReplacedAtStop: false,
      addressPool: addressPoolOf(spec),
      ...(!this.rolling.includes(spec.name) && this.deploymentOf(spec)),
    });
    return new Map([...this.specs].map(([node, spec]) => [node, traitsOf(spec)]));
  }

  /** What Compose stops together with this container. A container with test commands is part of the test, and runs on. */
  private deploymentOf({ name }: ServiceSpec): Pick<ContainerTraits, "stopsWithReplicas" | "dependents" | "isHealthAwaited"> {
    const dependents = [...this.specs.values()].filter(
      (one) => one.service.depends_on[name]?.restart === true && !one.hasCommands,
    );
    return {
      stopsWithReplicas: true,
      dependents: dependents.map(({ node }) => node),
      isHealthAwaited: dependents.some(({ service }) => service.depends_on[name]!.condition === "service_healthy"),
    };
  }

  initialFiles(): ReturnType<Platform["initialFiles"]> {
    return new Map([...this.specs].map(([node, spec]) => [node, [spec]]));
  }

  createRun(view: RunView): ComposeRun {
    return new ComposeRun(view, this.addressing);
  }

  private specOf(instance: Instance, image: ListedImage): ServiceSpec {
    const { name, service } = instance;
    const tree = treeOf(image);
    const process = processOf(instance, image, tree);
    const { uid, gid } = process.startup.credentials;
    const owner = { uid: uid[0], gid: gid[0] };
    const temporary = (service.tmpfs ?? []).map((one) => ({ type: "tmpfs" as const, target: one.split(":")[0]! }));
    const listed = [...service.volumes, ...temporary];
    const inherited = Object.keys(image.settings.Volumes ?? {})
      .filter((target) => !listed.some((one) => tree.resolve(one.target) === tree.resolve(target)))
      .map((target) => ({ type: "volume" as const, target }));
    const volumes = [...inherited, ...listed].sort((a, b) => a.target.length - b.target.length);
    const mounts = volumes.map((volume) => this.mount(name, volume, tree, owner));
    const granted = [...this.grant(instance, "configs", tree, owner), ...this.grant(instance, "secrets", tree, owner)];
    const dependsOn = this.instances.flatMap((other) => {
      const { condition, required } = service.depends_on[other.name] ?? {};
      return condition === undefined ? [] : [[other.node, condition, required !== false] as const];
    });
    return {
      ...instance,
      image,
      tree,
      ...process,
      mounts: [...mounts, ...granted],
      dependsOn,
      awaitedAs: this.instances.flatMap((other) => other.service.depends_on[name]?.condition ?? []),
      hasCommands: (tree.children(tree.resolve(templatesFolder))?.size ?? 0) > 0,
      stamp: stampOf([this.binds.stamps.splice(0), granted.map(({ target }) => tree.get(target))]),
    };
  }

  private mount(name: string, volume: Service["volumes"][number], tree: FileTree, owner: Owner): Mount {
    const { type, source } = volume;
    const target = tree.resolve(volume.target);
    const isReadOnly = volume.read_only === true;
    if (type !== "bind") {
      tree.ensureDirectory(target);
      if (type === "tmpfs" || volume.volume?.nocopy === true) tree.empty(target);
      return {
        target,
        isReadOnly,
        isTmpfs: type === "tmpfs",
        isVolume: type === "volume",
        source: source && (this.file.project.volumes[source]?.name ?? source),
      };
    }
    const path = resolve(source!);
    const real = this.binds.locate(`the service ${name} mounts`, path);
    if (real !== undefined) this.binds.copy(real, tree, target, owner);
    else if (tree.get(target)?.kind !== "file") {
      tree.empty(target);
      tree.put(target, { ...plainDirectory, ...owner });
    }
    if (real === undefined && !this.ignored.includes(path)) {
      const text = `the bind mount ${relative(process.cwd(), path)} does not exist, so nothing is copied to ${target}`;
      // A folder that the service only writes to is usually missing at first.
      const isInput = isReadOnly || tree.get(target)?.kind === "file";
      this.observations.push({ code: isInput ? "platform-difference" : "platform-advice", text });
    }
    return { target, isReadOnly, source: tree.get(target)?.kind === "directory" ? path : undefined };
  }

  private grant({ name, service }: Instance, kind: "secrets" | "configs", tree: FileTree, owner: Owner): Mount[] {
    return service[kind].map(({ source, target: written = source, uid = owner.uid, gid = owner.gid, mode }) => {
      const { file, content, environment = "" } = this.file.project[kind][source] ?? {};
      const target = tree.resolve(posix.resolve(kind === "secrets" ? "/run/secrets" : "/", written));
      const real = file && this.binds.locate(`the service ${name} has among its ${kind}`, file);
      const text = real && statSync(real).isFile() ? readFileSync(real, "utf8") : (content ?? this.file.variables[environment]);
      if (text === undefined) throw new ImageError(`${source} among the ${kind} of the service ${name} has no file or value`);
      if (kind === "secrets") {
        const inside = credentialsInSecret(text).map((password) => ({ [`SECRET_${source}_PASSWORD`]: password }));
        this.secrets.push({ [`SECRET_${source}`]: text.trim() }, parseVariables(text), ...inside);
      }
      if (real) this.binds.copy(real, tree, target, owner);
      const node = real ? tree.get(target)! : { ...textFile(text), mode: 0o444 };
      tree.put(target, {
        ...node,
        uid: Number(uid) >>> 0,
        gid: Number(gid) >>> 0,
        mode: typeof mode === "string" ? Number.parseInt(mode, 8) : (mode ?? node.mode),
      });
      return { target, isReadOnly: true };
    });
  }
}
