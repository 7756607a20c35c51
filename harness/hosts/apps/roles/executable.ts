/** A role or a client that is an unchanged Linux executable. */

import type { StartFiles } from "../../machine/disk/image.ts";
import type { BundledApp } from "../bundled-app.ts";
import { FirstDisks } from "../executables/first-disk.ts";
import { launchExecutable } from "../executables/launch.ts";
import { hostNativeProgram, type NativeProgramHost } from "./native.ts";

export function hostExecutable(app: BundledApp, files: StartFiles, secretFiles: StartFiles): NativeProgramHost {
  return hostNativeProgram(app, new FirstDisks(files, secretFiles), launchExecutable);
}
