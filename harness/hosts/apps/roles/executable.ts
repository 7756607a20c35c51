/** A role or a client that is an unchanged Linux executable. */

import type { ExecutableRole } from "../../common/define.ts";
import type { StartFiles } from "../../machine/disk/image.ts";
import type { BundledApp } from "../bundled-app.ts";
import { FirstDisks } from "../executables/first-disk.ts";
import { launchExecutable } from "../executables/launch.ts";
import { visibleFilesOf } from "../executables/visible.ts";
import type { NativeLaunch } from "../native/node.ts";
import type { NativeProgramHost } from "./native.ts";

export function hostExecutable(app: BundledApp, files: StartFiles, secretFiles: StartFiles): NativeProgramHost {
  const visible = visibleFilesOf(app);
  const disks = new FirstDisks(files, secretFiles);
  const complete = (fields: object, launch: NativeLaunch) => ({ ...launch, visible, fields: fields as ExecutableRole });
  return {
    image: (ctx, fields, launch) => disks.configured(ctx, complete(fields, launch)),
    firstDisk: (ctx, fields, launch) => disks.afterSetup(ctx, complete(fields, launch)),
    launch: (host, fields, launch) => launchExecutable(host, complete(fields, launch)),
  };
}
