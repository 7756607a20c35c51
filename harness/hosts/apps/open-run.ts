/** Opens the traced runs of apps to the tools of `replay` that look inside them. */

import type { NodeId } from "../../protocol.ts";
import type { Cluster } from "../../sim/index.ts";
import type { ContainerRun } from "../containers/common/platform.ts";
import type { Machine } from "../machine/machine.ts";

/** A run in progress. */
export interface OpenRun {
  readonly cluster: Cluster;
  /** The latest machine of each server that runs a program. A power cut replaces it. */
  readonly machines: ReadonlyMap<NodeId, Machine>;
  readonly containers?: ContainerRun | undefined;
}

/** Any of its methods may throw to abandon the run. */
export interface RunInspector {
  /** Called before the first node boots. */
  begin(run: OpenRun): void;
  /** Called after the last event, while the processes still exist. */
  end(run: OpenRun, digest: string): void;
}

/** Set during `inspectRuns`. */
export let runInspector: RunInspector | undefined;

/** Does `work`, which must be synchronous, and shows the inspector each traced run that it makes. */
export function inspectRuns<T>(inspector: RunInspector, work: () => T): T {
  runInspector = inspector;
  try {
    return work();
  } finally {
    runInspector = undefined;
  }
}
