/** Keeps track of the real processes behind the machines of a run, and ends them. */

import type { NodeId } from "../../../protocol.ts";
import type { Process } from "../../machine/process.ts";
import { noticeItem } from "../../nodejs/diagnostics/notices.ts";
import { afterRun } from "../../nodejs/leftovers.ts";
import type { MissingOptions } from "../../syscalls/exits/missing.ts";

/** The container is "" unless the node is a pod. */
type NodeProcess = readonly [node: NodeId, process: Process, container: string];

/** The latest process of each node in the current run, or of each of its containers. */
const processes = new Map<string, NodeProcess>();
/** The missing features that the program of each node has done without in the current run. */
const survived = new Map<NodeId, Set<string>>();

/** Those that are running now, by their nodes. */
export function runningProcesses(): readonly NodeProcess[] {
  return [...processes.values()].filter(([, process]) => !process.isDead);
}

function endAll(): void {
  for (const [, process] of processes.values()) process.kill();
  processes.clear();
  survived.clear();
}

/** Makes sure that a new process ends with the run. `container`: its name, if the node has several. */
export function register<P extends Process>(node: NodeId, process: P, container = ""): P {
  const key = `${node} ${container}`;
  if (processes.size === 0) afterRun(endAll);
  // A power cut discards a machine without telling its process.
  processes.get(key)?.[1].kill();
  processes.set(key, [node, process, container]);
  return process;
}

/** How a node's program reports what the simulated Linux lacks. `program`: its name in an observation. */
export function missingOptionsOf(node: NodeId, program: string): MissingOptions {
  if (!survived.has(node)) survived.set(node, new Set());
  return {
    survived: survived.get(node),
    onUnsupported: (what, isUse) =>
      noticeItem(
        isUse === true ? "unsupported-system-call" : "absent-feature",
        `${program} has used ${what}, which the simulated machine does not have, and got an error`,
        what,
      ),
  };
}
