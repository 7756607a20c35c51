/** The Antithesis SDKs prefer a library to their output file. Where a machine has it, a stand-in passes their records on to that file. */

import { fileURLToPath } from "node:url";
import type { Task } from "../../syscalls/task.ts";
import { RealVolume } from "../../syscalls/tree/real-volume.ts";
import { Tree } from "../../syscalls/tree/tree.ts";
import { findPath } from "./folders.ts";

export const sdkLibraryPath = "/usr/lib/libvoidstar.so";
export const standInFile = fileURLToPath(new URL("../stub/native/voidstar", import.meta.url));

/** Other machines do not get it, because a statically linked program that finds it cannot load it, and then exits. */
export function replaceSdkLibrary(task: Task): void {
  const path = findPath(task, sdkLibraryPath)?.path;
  if (path !== undefined) task.kernel.part(Tree).mount(path, new RealVolume(path, standInFile, { isExecutable: true }));
}
