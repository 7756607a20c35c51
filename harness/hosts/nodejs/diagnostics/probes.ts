/**
 * Distinguishes a dependency's probe from a use of something that the simulation lacks.
 *
 * The problem: many packages try a call while they load, such as starting a child process to find the C library, and do without it if it
 * fails. That says nothing about the program. But if the program itself needs the call, the code behind it is untested.
 *
 * A *probe* is a call that a package makes while its module is evaluated, or in work that it has deferred to before the process serves.
 * Every other call is a *use*. So is a probe that makes the package fail to load, unless another package catches that while it loads.
 *
 * Example: `try { require("sharp") } catch {}` loads an add-on while sharp is evaluated, which is a probe at first. In a package's top-level
 * code it stays one. In the project's own file it becomes a use, because the program goes on without sharp.
 */

import type { AppProcess } from "../app-process.ts";
import { isInPackage } from "../modules/resolve.ts";
import { isForOwnCode } from "../places.ts";

export const isServing = ({ hasListened, host }: AppProcess): boolean => hasListened || host.udp.open > 0 || host.isClient;

export const isLoadingPackage = ({ evaluating }: AppProcess): boolean => isInPackage(evaluating.at(-1) ?? "");

/** Whether the call that is being made is a probe. */
export function isProbe(proc: AppProcess): boolean {
  return proc.evaluating.length > 0 ? isLoadingPackage(proc) : !isServing(proc) && !isForOwnCode();
}
