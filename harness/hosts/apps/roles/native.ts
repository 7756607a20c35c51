/** What roles that are Go programs and roles that are executables have in common. */

import type { MachineContext } from "../../../sim/servers/machine.ts";
import type { NativeRole } from "../../common/define.ts";
import type { NativeFields } from "../../common/native-roles.ts";
import type { Image } from "../../machine/disk/image.ts";
import type { ProcessHost } from "../../machine/process.ts";
import type { BundledApp } from "../bundled-app.ts";
import type { FirstDisks } from "../executables/first-disk.ts";
import type { ExecutableLaunch } from "../executables/launch.ts";
import { visibleFilesOf } from "../executables/visible.ts";
import type { HostedNativeRole } from "../hosted-app.ts";
import type { LineProcess } from "../native/client.ts";
import type { NativeLaunch } from "../native/node.ts";
import { executableOptions } from "../startup/executables.ts";
import type { RoleHost } from "./role-host.ts";

/** `fields` is the role or the client in the app's file. */
export interface NativeProgramHost {
  /** The node's files, without what a setup writes. @throws CannotHostError */
  image(ctx: MachineContext, fields: NativeFields, launch: NativeLaunch): Image;
  /** @throws CannotHostError */
  firstDisk(ctx: MachineContext, fields: NativeFields, launch: NativeLaunch): Image;
  /** @throws CannotHostError */
  launch(host: ProcessHost, fields: NativeFields, launch: NativeLaunch): LineProcess;
}

export function hostNativeProgram(
  app: BundledApp,
  disks: FirstDisks,
  start: (host: ProcessHost, launch: ExecutableLaunch) => LineProcess,
): NativeProgramHost {
  const visible = visibleFilesOf(app);
  return {
    image: (ctx, fields, launch) => disks.configured(ctx, { ...launch, visible, fields }),
    firstDisk: (ctx, fields, launch) => disks.afterSetup(ctx, { ...launch, visible, fields, mask: app.machineOptions.mask }),
    launch: (host, fields, launch) => start(host, { ...launch, visible, fields }),
  };
}

export function loadNativeRole(app: BundledApp, role: HostedNativeRole, program: NativeProgramHost): RoleHost {
  const fromFile = app.variablesOf(role);
  return {
    releaseOn(ctx, fromScenario, version) {
      const fields = app.definition.roles[role.name] as NativeRole;
      const { addressing } = app.machineOptions;
      const launch: NativeLaunch = {
        app: app.definition,
        addressing,
        directory: role.directory,
        version,
        fromFile,
        fromScenario,
      };
      const image = program.image(ctx, fields, launch);
      return {
        image,
        machineOptions: (ofRun) => ({
          ...app.machineOptions,
          ...ofRun,
          ...executableOptions(ctx, fields, image),
          diskModel: "ext4",
          isExternal: true,
          launch: (host) => program.launch(host, fields, launch),
          isAppStarting: ofRun.awaitsClients,
        }),
        setup: undefined,
        firstDisk: () => program.firstDisk(ctx, fields, launch),
      };
    },
  };
}
