/** What the runs of containers depend on beyond the description of their app, which leaves out secrets and mounted files. */

import { statSync } from "node:fs";
import type { Platform } from "../../containers/common/platform.ts";
import { openedUserFiles } from "../../containers/common/stored-tree.ts";
import { Composition } from "../../containers/compose/composition.ts";
import type { PodIdentity } from "../../containers/kubernetes/manifests/model.ts";
import { PodPlatform } from "../../containers/kubernetes/platform.ts";
import { hashOfContents } from "../../executables/files/hashes.ts";
import { readRange } from "../../syscalls/tree/real-volume.ts";

/** Real paths, each with the hash of its contents. */
export type MountedFiles = readonly (readonly [path: string, hash: string | undefined])[];

const anyPod: PodIdentity = { name: "pod", uid: "uid", address: "10.0.0.1", hostAddress: "10.0.0.2" };

/** All settings of the containers, with secret values, and the names and sizes of mounted files. Undefined for an unknown platform. */
export function describePlatform(platform: Platform): string | undefined {
  const { addressing } = platform;
  if (platform instanceof PodPlatform) return textOf([addressing, platform.manifests]);
  if (!(platform instanceof Composition)) return undefined;
  return textOf([addressing, [...platform.specs.values()].map(({ tree: _tree, ...settings }) => settings)]);
}

/** The functions of the manifests give what depends on a pod's identity, such as its environment. */
function textOf(data: unknown): string {
  return JSON.stringify(data, (_key, value) => {
    if (value instanceof Map || value instanceof Set) return [...value];
    return typeof value === "function" ? value(anyPod) : value;
  });
}

/** A mount may be a whole project, so only the files that this thread's runs have opened count. */
export function openedMounts(): MountedFiles {
  return openedUserFiles().map(([path, file]) => [path, ifReadable(() => hashOfContents(file))]);
}

export function areMountsUnchanged(files: MountedFiles): boolean {
  const hashOf = (realPath: string): string =>
    hashOfContents({ realPath, size: statSync(realPath).size, readAt: (at, length) => readRange(realPath, at, length) });
  return files.every(([path, hash]) => hash !== undefined && hash === ifReadable(() => hashOf(path)));
}

/** Undefined for a file that is gone, or has changed during the command. */
function ifReadable(hash: () => string): string | undefined {
  try {
    return hash();
  } catch {
    return undefined;
  }
}
