/** Merges the containers of a pod with their images. The result depends on no run, so runs share it. */

import { dirname, join } from "node:path/posix";
import type { ListedImage } from "../../images/archive.ts";
import { ImageError } from "../../images/error.ts";
import { type FileTree, plainDirectory, textFile } from "../../images/file-tree.ts";
import { treeOf } from "../../images/store.ts";
import type { ContainerSpec, Mount, Startup } from "../common/spec.ts";
import { startupOf } from "../common/startup.ts";
import { StoredTree } from "../common/stored-tree.ts";
import {
  clusterDomain,
  dnsAddress,
  type PodContainer,
  type PodIdentity,
  type PodSpec,
  type VolumeFile,
} from "./manifests/model.ts";

/** A mount of a claim or an emptyDir. */
export interface WritableMount {
  readonly target: string;
  readonly volume: string;
  readonly subPath: string;
}

export interface ContainerFiles extends Pick<ContainerSpec, "image" | "tree" | "mounts"> {
  readonly stored: StoredTree;
  readonly volumes: readonly WritableMount[];
}

/** The pod's host name, and its qualified name if it has a subdomain. */
export function hostnamesOf({ hostname, subdomain, namespace }: PodSpec, { name }: PodIdentity): [string, string?] {
  const short = hostname ?? name.slice(0, 63);
  return subdomain === undefined ? [short] : [short, `${short}.${subdomain}.${namespace}.svc.${clusterDomain}`];
}

function ownNameOf(pod: PodSpec, identity: PodIdentity): string {
  const [short, qualified = short] = hostnamesOf(pod, identity);
  return pod.hasQualifiedHostname ? qualified : short;
}

/** A `subPath` that names neither a file nor a folder of the volume is an empty folder. */
function putFiles(
  tree: FileTree,
  target: string,
  subPath: string,
  files: readonly VolumeFile[],
  pod: PodSpec,
  identity: PodIdentity,
): void {
  tree.ensureDirectory(dirname(target));
  tree.remove(target);
  tree.ensureDirectory(target);
  for (const { path, contents, contentsIn, mode } of files) {
    if (subPath !== "" && path !== subPath && !path.startsWith(`${subPath}/`)) continue;
    const bytes = contentsIn?.(identity) ?? contents;
    // With an fsGroup, the kubelet lets that group read every file.
    const owner = pod.fsGroup === undefined ? { mode } : { gid: pod.fsGroup, mode: mode | 0o440 };
    const node = { ...textFile(bytes.toString("base64")), encoding: "base64", size: bytes.length, ...owner } as const;
    tree.put(join(target, path.slice(subPath.length)), node);
  }
}

export class PodImages {
  private readonly images: Readonly<Record<string, ListedImage>>;
  private readonly known = new Map<string, ContainerFiles>();

  /** `images`: by name. */
  constructor(images: Readonly<Record<string, ListedImage>>) {
    this.images = images;
  }

  /** The same images, for other manifests. */
  copy(): PodImages {
    return new PodImages(this.images);
  }

  has(image: string): boolean {
    return Object.hasOwn(this.images, image);
  }

  digestOf(image: string): string {
    return this.images[image]!.digest;
  }

  /** @throws ImageError */
  filesOf(pod: PodSpec, container: PodContainer, identity: PodIdentity): ContainerFiles {
    const key = JSON.stringify([pod.node, container.name, identity.name, identity.uid]);
    if (!this.known.has(key)) this.known.set(key, this.build(pod, container, identity));
    return this.known.get(key)!;
  }

  /** @throws ImageError */
  startupOf(pod: PodSpec, container: PodContainer, identity: PodIdentity): Startup {
    const { image, tree } = this.filesOf(pod, container, identity);
    const { command, args, env } = container.invocationIn(identity);
    const settings = {
      name: `the container ${container.name} (${container.place})`,
      entrypoint: command?.length ? command : undefined,
      command: args,
      environment: env,
      directory: container.directory,
      user: container.uid?.toString(),
      group: container.gid?.toString(),
      furtherGroups: [...(pod.fsGroup === undefined ? [] : [pod.fsGroup]), ...pod.supplementalGroups],
      hostname: ownNameOf(pod, identity),
      hasInit: false,
      hasInput: container.hasInput,
    };
    return startupOf(settings, image, tree);
  }

  private build(pod: PodSpec, container: PodContainer, identity: PodIdentity): ContainerFiles {
    const image = this.images[container.image];
    if (image === undefined) throw new ImageError(`the manifests have changed since the image ${container.image} was looked for`);
    const tree = treeOf(image);
    tree.put("/etc/hostname", textFile(`${ownNameOf(pod, identity)}\n`));
    tree.put("/etc/resolv.conf", textFile([`nameserver ${dnsAddress}`, ...pod.resolverLines, ""].join("\n")));
    tree.put("/etc/mtab", { ...plainDirectory, kind: "link", mode: 0o777, to: "/proc/mounts" });
    const mounts: Mount[] = [];
    const volumes: WritableMount[] = [];
    for (const mount of container.mounts.toSorted((a, b) => a.target.length - b.target.length)) {
      const volume = pod.volumes.get(mount.volume)!;
      const subPath = mount.subPathIn?.(identity) ?? mount.subPath;
      const target = tree.resolve(mount.target);
      mounts.push({ target, isReadOnly: mount.isReadOnly || volume.kind === "files" });
      if (volume.kind === "files") putFiles(tree, target, subPath, volume.files, pod, identity);
      else volumes.push({ target, volume: mount.volume, subPath });
      if (volume.kind !== "files" && tree.get(target) === undefined) tree.ensureDirectory(target);
    }
    // The volumes that an image declares end with the container, but are writable even with a read-only root.
    const declared = Object.keys(image.settings.Volumes ?? {}).map((path) => tree.ensureDirectory(path));
    for (const target of declared) if (!mounts.some((one) => one.target === target)) mounts.push({ target, isReadOnly: false });
    tree.ensureDirectory(container.directory || image.settings.WorkingDir || "/");
    return { image, tree, mounts, volumes, stored: new StoredTree(image, tree, []) };
  }
}
