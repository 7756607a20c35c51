/** A role or a client that is a Go package. */

import { fileURLToPath } from "node:url";
import type { StartFiles } from "../../machine/disk/image.ts";
import type { BundledApp } from "../bundled-app.ts";
import { FirstDisks } from "../executables/first-disk.ts";
import { launchGo } from "../go/machines.ts";
import type { HostedGoProgram } from "../go/prepare.ts";
import { hostNativeProgram, type NativeProgramHost } from "./native.ts";

export function hostGoProgram(
  app: BundledApp,
  program: HostedGoProgram,
  files: StartFiles,
  secretFiles: StartFiles,
): NativeProgramHost {
  const { folder } = app;
  const built = "unbuilt" in program ? undefined : { ...program, file: fileURLToPath(new URL(program.file, folder)) };
  const disks = new FirstDisks(files, secretFiles, built);
  const hosted = hostNativeProgram(app, disks, (host, launch) => launchGo(host, { ...launch, program, folder }));
  // Without the program there can be no setup, and the launch says why it is missing.
  return built === undefined ? { ...hosted, firstDisk: hosted.image } : hosted;
}
