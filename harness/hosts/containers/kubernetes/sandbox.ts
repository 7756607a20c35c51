/** What the containers of one pod share until it is deleted or its node reboots: its identity, its volumes and its network. */

import { DiskError } from "../../../protocol.ts";
import { isWithin } from "../../common/paths.ts";
import type { ExecutableOptions } from "../../executables/process.ts";
import { FileError } from "../../machine/disk/file-error.ts";
import type { Files } from "../../machine/disk/files.ts";
import type { ProcessHost } from "../../machine/process.ts";
import type { ContainerMount, NameDirectory, Sandbox } from "../../syscalls/container.ts";
import { sharedMemoryFolder } from "../../syscalls/tree/disk-volume.ts";
import { containerOf, fileAt, tmpfsAt } from "../common/launch.ts";
import { type NodeDisk, noFiles } from "../common/node-disk.ts";
import { withVariables } from "../common/startup.ts";
import type { PodContainer, PodIdentity, PodSpec, Volume } from "./manifests/model.ts";
import { hostnamesOf, type PodImages, type WritableMount } from "./pod-images.ts";

export interface SandboxOptions {
  readonly spec: PodSpec;
  readonly identity: PodIdentity;
  readonly images: PodImages;
  readonly disk: NodeDisk;
  readonly names: NameDirectory;
  /** It follows the names of the folders that end with the pod. */
  readonly suffix: string;
  /** The folder of each claim on the disk, by the name of the claim. A pod adds its new ones. */
  readonly claims: Map<string, string>;
  readonly hasQuickSyncs: boolean;
  /** What the scenario adds to every container. */
  readonly env: Readonly<Record<string, unknown>>;
}

/** The name of a volume's folder on the node's disk, which stories show. */
export const folderOf = (name: string, { kind }: Volume): string => `${kind}:${name}`;

const isInMemory = (volume: Volume): boolean => volume.kind === "emptyDir" && volume.isInMemory;

/** A fault of the disk leaves the mount without its folder, so that the container fails as it would on its first file. */
function createFolders(files: Files, root: string, subPath: string): void {
  let path = root;
  try {
    for (const name of subPath.split("/").filter(Boolean)) {
      path = `${path}/${name}`;
      if (files.find(files.split(path), false) === undefined) files.create(path, "directory", 0o777);
    }
  } catch (error) {
    if (!(error instanceof DiskError || error instanceof FileError)) throw error;
  }
}

/** The kubelet gives a volume to the `fsGroup` whenever it mounts it. Here only the root changes, unless a fault of the disk prevents that. */
function restoreGroup(files: Files, root: string, fsGroup: number): void {
  try {
    const { mode, gid } = files.must(root);
    const shared = mode | 0o2770;
    if (gid !== fsGroup || mode !== shared) files.chmod(root, shared, { gid: fsGroup });
  } catch (error) {
    if (!(error instanceof DiskError || error instanceof FileError)) throw error;
  }
}

export class PodSandbox implements Sandbox {
  readonly parts = new Map<object, unknown>();
  readonly sharedMemory: Files;
  private readonly host: ProcessHost;
  private readonly options: SandboxOptions;
  private readonly inMemory = new Map<string, Files>();

  /** `isNewPod`: false after a reboot, which keeps the emptyDirs on disk. */
  constructor(host: ProcessHost, options: SandboxOptions, isNewPod: boolean) {
    this.host = host;
    this.options = options;
    this.sharedMemory = tmpfsAt(sharedMemoryFolder, host).files;
    const { spec, disk } = options;
    disk.isAttachedChangeable = true;
    const owner = spec.fsGroup === undefined ? { mode: 0o777, gid: 0 } : { mode: 0o2777, gid: spec.fsGroup };
    for (const [name, volume] of spec.volumes) {
      if (volume.kind === "files") continue;
      const folder = this.folderOf(name);
      if (isInMemory(volume)) this.inMemory.set(name, tmpfsAt(`/${folder}`, host).files);
      else if (!disk.isAttached(folder) || (isNewPod && volume.kind === "emptyDir")) disk.attach(folder, noFiles, owner);
      else if (spec.fsGroup !== undefined) restoreGroup(host.files, `/${folder}`, spec.fsGroup);
    }
  }

  /** Gives the container a new root. `host`: the machine as that container sees it. */
  optionsOf(container: PodContainer, host: ProcessHost): ExecutableOptions {
    const { spec: pod, identity, images, disk, names, env, hasQuickSyncs } = this.options;
    const { stored, volumes, ...files } = images.filesOf(pod, container, identity);
    const startup = withVariables(images.startupOf(pod, container, identity), env);
    const written = [fileAt("/etc/hosts", this.hostLines(), host), fileAt("/dev/termination-log", [], host)];
    const ofKubelet = written.filter(({ target }) => !files.mounts.some((mount) => isWithin(target, mount.target)));
    const placement = {
      root: disk.attach(`container:${container.name}${this.options.suffix}`, stored),
      mounts: [...volumes.map((mount) => this.mountOf(mount)), ...ofKubelet],
      names,
      sandbox: this,
      hasQuickSyncs,
    };
    const spec = { ...files, name: container.name, startup, hasReadOnlyRoot: container.hasReadOnlyRoot };
    return { argv: startup.argv, env: startup.env, volumes: [], container: containerOf(spec, host, placement) };
  }

  private folderOf(name: string): string {
    const { spec, suffix, claims } = this.options;
    const volume = spec.volumes.get(name)!;
    const usual = folderOf(name, volume);
    if (volume.kind !== "claim") return usual + suffix;
    const key = volume.claimName;
    if (!claims.has(key)) claims.set(key, [...claims.values()].includes(usual) ? `${usual}~${key}` : usual);
    return claims.get(key)!;
  }

  private mountOf({ target, volume, subPath }: WritableMount): ContainerMount {
    const { host } = this;
    const root = `/${this.folderOf(volume)}`;
    const files = this.inMemory.get(volume) ?? host.files;
    createFolders(files, root, subPath);
    const source = subPath === "" ? root : `${root}/${subPath.replace(/\/+$/, "")}`;
    return { target, files, source, ...(files === host.files ? { diskName: host.id } : { diskName: root, isTmpfs: true }) };
  }

  private hostLines(): string[] {
    const { spec, identity } = this.options;
    const own = hostnamesOf(spec, identity).toReversed();
    const aliases = spec.hostAliases.map(({ address, names }) => [address, ...names].join("\t"));
    return ["127.0.0.1\tlocalhost", [identity.address, ...own].join("\t"), ...aliases];
  }
}
