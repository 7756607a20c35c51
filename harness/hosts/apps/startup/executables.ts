/** What the start of a role has in common for all real executables, whatever their language. */

import type { MachineContext } from "../../../sim/servers/machine.ts";
import type { NativeRole } from "../../common/define.ts";
import type { Image } from "../../machine/disk/image.ts";
import type { MachineOptions } from "../../machine/options.ts";
import { watchCertificates } from "./certificates.ts";

/** The options of a machine that runs an executable with these fields and files. */
export function executableOptions(
  ctx: Pick<MachineContext, "id" | "role" | "epochMs">,
  { ports = {}, expectedExits }: Pick<NativeRole, "ports" | "expectedExits">,
  image: Image,
): Pick<MachineOptions, "image" | "executable" | "onFileAccess" | "onPrint"> {
  return { image, executable: { port: Object.values(ports)[0], expectedExits }, ...watchCertificates(ctx, image) };
}
