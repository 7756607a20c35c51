/** A role or a client that is a Go package. */

import type { GoClient } from "../../common/define.ts";
import { makeImage, type StartFiles } from "../../machine/disk/image.ts";
import { usualFolders } from "../../machine/machine.ts";
import type { BundledApp } from "../bundled-app.ts";
import { launchGo } from "../go/machines.ts";
import type { HostedGoProgram } from "../go/prepare.ts";
import type { NativeProgramHost } from "./native.ts";

export function hostGoProgram({ folder }: BundledApp, program: HostedGoProgram, files: StartFiles): NativeProgramHost {
  const image = makeImage(usualFolders, files);
  return {
    image: () => image,
    firstDisk: () => image,
    launch: (host, fields, launch) => launchGo(host, { ...launch, program, folder, fields: fields as GoClient }),
  };
}
