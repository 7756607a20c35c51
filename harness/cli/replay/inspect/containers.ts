/** Checks the container that an option names, as in `--exec db-0/sentinel`. */

import type { NodeContainer } from "../../../hosts/apps/node-containers.ts";
import { UsageError } from "../../usage.ts";

export interface NodeParts {
  /** Empty unless the node is a pod. */
  readonly containers: readonly string[];
  /** Whether the node only stands for a Service. */
  readonly isProxy: boolean;
}

/** @throws UsageError unless the node has that container, or any process if none is named */
export function checkContainer(flag: string, { node, container }: NodeContainer, { containers, isProxy }: NodeParts): void {
  if (isProxy)
    throw new UsageError(`${flag}: expected a pod, but ${node} stands for a Service; name one of its pods`, "option-value");
  if (container === undefined || containers.includes(container)) return;
  const advice = containers.length === 0 ? `it is not a pod, so write ${flag} ${node}` : `it has ${containers.join(", ")}`;
  throw new UsageError(`${flag}: expected a container of ${node}, found ${container}; ${advice}`, "option-value");
}
