/** Looks at the threads and goroutines of the servers when a run is over. */

import type { Recording } from "../../../check/checkers/recording.ts";
import type { NodeId } from "../../../protocol.ts";
import { deadlockIn } from "../../../sim/servers/goroutines.ts";
import { listGoroutines } from "../../go/goroutines.ts";
import { listThreads } from "../executables/launch.ts";
import { runningGoProcesses } from "../go/machines.ts";
import type { RunInput } from "./input.ts";
import type { RunParts } from "./parts.ts";

/** Lists the threads of the servers for a trace. After a run that has settled, a cycle of locks among them is a deadlock. */
export function withThreads(
  { setup, options, hasServers }: RunInput,
  { cluster, recovery, stacks }: RunParts,
  recording: Recording,
): Recording {
  const { driver, trace, lingersUs } = options;
  const findsDeadlocks = hasServers && driver?.isScripted !== true && recording.settled !== undefined && !recording.stop;
  const hanging = recovery.hangingServer;
  if (trace !== true && !findsDeadlocks && hanging === undefined) return recording;
  if (lingersUs !== undefined) cluster.linger(lingersUs);
  const isListed = (node: NodeId): boolean => cluster.isUp(node) && setup.scenario.servers.some(({ id }) => id === node);
  const goroutines = [
    ...listGoroutines(runningGoProcesses().filter(([node]) => isListed(node))),
    ...listThreads(isListed, (node) => stacks !== undefined || node === hanging),
  ];
  // A server with damaged files may stop responding.
  const deadlock = findsDeadlocks ? deadlockIn(goroutines.filter(({ node }) => !cluster.damagedServers.has(node))) : undefined;
  const waitsIn = goroutines.find(({ node }) => node === hanging)?.groups[0]?.stack[0]?.name;
  return {
    ...recording,
    ...(trace === true && goroutines.length > 0 && { goroutines }),
    ...(deadlock && { deadlock }),
    ...(waitsIn !== undefined && { waitsIn }),
  };
}
