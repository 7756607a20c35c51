/** Words the result of a command that a platform runs inside a container, such as a check or a hook. */

import type { SpawnedExit } from "../../executables/tasks/spawned.ts";
import { describeExit } from "../../machine/process.ts";

/** "exits with code 1: connection refused". */
export function describeResult(exit: SpawnedExit): string {
  return exit.limit ?? [describeExit(exit), exit.lastLine].filter(Boolean).join(": ");
}
