/** Finds the process of a node in which commands run and debuggers look. A pod has one for each container. */

import { ExecutableProcess } from "../executables/process.ts";
import type { Process } from "../machine/process.ts";

/** A node, and for a pod one of its containers. Default: the main one. */
export interface NodeContainer {
  readonly node: string;
  readonly container?: string | undefined;
}

/** `process`: that of a machine. Undefined if the container does not run now, or if there is no executable. */
export function executableOf(process: Process | undefined, container?: string): ExecutableProcess | undefined {
  const { containers } = process ?? {};
  const own = containers === undefined ? process : containers.running.get(container ?? containers.names[0]!);
  return own instanceof ExecutableProcess ? own : undefined;
}
