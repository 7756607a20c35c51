/** The row in which the host of a compose file reboots. */

import { rebootRow } from "../../../../check/servers/disruptions.ts";
import { longestStopOf } from "../stops.ts";
import { type Action, inapplicable, type RowDefinition, type Untested } from "./actions.ts";
import type { DisruptionRun } from "./disruption-run.ts";

/** The host is off for this long after its last container has ended, in µs. */
const offUs = 10_000_000;
const pollUs = 100_000;

/** A service that faults spare counts as running on another host. */
function reboot(run: DisruptionRun): Action | Untested {
  const { load, stage, list, plan } = run;
  const nodes = list.services!.flatMap((service) => service.nodes).filter((node) => run.permits("reboot", { nodes: [node] }));
  if (nodes.length === 0) return inapplicable("every service is excluded from this fault");
  const end = run.begin("reboot", { nodes });
  const hasStopped = (): boolean => nodes.every((node) => stage.isDown(node) || stage.isUp(node));
  load.writeUntil(hasStopped, stage.nowUs + 2 * longestStopOf(plan, nodes), pollUs);
  load.writeDuringOutage(run.endOfOutage(offUs));
  end();
  return { servers: nodes, outageEndUs: stage.nowUs };
}

export const rebootDefinition: RowDefinition = {
  service: rebootRow.service,
  label: () => rebootRow.label,
  othersShouldServe: false,
  play: reboot,
};
