/** Warns of a hook that fails and of a stop that ends in a kill. Both are easy to miss, because the platform just goes on. */

import { formatUs } from "../../../text/units.ts";
import { recordObservation } from "../../machine/observed.ts";
import type { ProcessHost } from "../../machine/process.ts";

/** The subject comes first, so that reports can list all nodes with the same warning in one line. */
function warn({ id, mask }: ProcessHost, predicate: string, example?: string): void {
  recordObservation("unclean-stop", `${id} ${predicate}`, { item: id, ...(example && { example: mask?.(example) ?? example }) });
}

/** `hook`: such as "preStop hook of the container db". `problem`: how it has ended. */
export function warnOfFailedHook(host: ProcessHost, hook: string, problem: string): void {
  warn(host, `ran the ${hook}, which failed`, problem);
}

/** `cause`: what became of the stop signal. `container`: its name in a pod. */
export function warnOfKill(host: ProcessHost, graceMs: number, cause: string, container?: string): void {
  const place = container === undefined ? "" : `in the container ${container}, `;
  warn(host, `had to be killed after the grace period of ${formatUs(Math.round(1_000 * graceMs))}: ${place}${cause}`);
}
