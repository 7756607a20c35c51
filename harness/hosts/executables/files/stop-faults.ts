/** The program with which a test asks for a period without faults. It passes the request on through the file for assertions. */

import { fileURLToPath } from "node:url";
import type { Kernel } from "../../syscalls/kernel.ts";
import { RealVolume } from "../../syscalls/tree/real-volume.ts";
import { Tree } from "../../syscalls/tree/tree.ts";

const path = "/.seedquake/stop-faults";
export const stopFaultsFile = fileURLToPath(new URL("../stub/native/stop-faults", import.meta.url));

/** Mounts the program, and returns the variable that names it. */
export function mountStopFaults(kernel: Kernel): Record<string, string> {
  kernel.part(Tree).mount(path, new RealVolume(path, stopFaultsFile, { isExecutable: true }));
  return { ANTITHESIS_STOP_FAULTS: path };
}
