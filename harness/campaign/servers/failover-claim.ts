/** What a campaign leaves open about the loss of a server. Each text continues "not tested: ". */

import type { SearchFigures } from "../../run/servers/metrics/search.ts";
import type { Scenario } from "../../worlds/scenario.ts";

const lostLeader = "`failover`, a leader that stays down";

/** The gaps that do not prevent a pass. */
export function untestedLoss(scenario: Scenario, search: SearchFigures): string[] {
  const { faults, servers, toleratesFailover } = scenario;
  if (scenario.services !== undefined) return [];
  if (toleratesFailover === true) {
    const isUnsure = (search.lostLeaders ?? 0) === 0 && mayHaveLostLeader(search);
    const unsure = `${lostLeader} (a server stayed down, but it is not known to have led)`;
    return [...(isUnsure ? [unsure] : []), ...indispensable(search)];
  }
  if (servers.length < 2 || (search.losses ?? 0) > 0 || !faults.some(({ isOptional }) => isOptional === true)) return [];
  // Traffic alone also suggests a failover where clients merely use another server.
  const hasFailedOver = search.statuses !== undefined && (search.failovers ?? 0) > 0;
  return [
    `a server that stays down (${hasFailedOver ? "another server has been seen to take over, so add " : ""}\`supports: [failover]\`)`,
  ];
}

/** Where no server says that it is the primary, there may be no leader at all, so the loss of any server has to do. */
function mayHaveLostLeader({ losses = 0, statuses }: SearchFigures): boolean {
  return losses > 0 && !Object.values(statuses?.byServer ?? {}).some(({ role }) => role === "primary");
}

/** Says why `supports: [failover]` was not tested, if that is so. It is tested by the loss of a server that leads. */
export function untestedFailover({ servers, services, workload }: Scenario, search: SearchFigures): string | undefined {
  const { lostLeaders = 0, losses = 0, disruptions = [] } = search;
  if (services !== undefined) {
    const reason = "each disrupted server of a service returns; list the fault `gone` for one that may stay down";
    return losses > 0 ? undefined : `\`supports: [failover]\`, because ${reason}`;
  }
  if (lostLeaders > 0 || mayHaveLostLeader(search)) return undefined;
  const unnamed = disruptions.find((row) => row.unnamed !== undefined)?.unnamed;
  if (unnamed !== undefined) {
    const advice = `Add ${unnamed.join(",")} to its hosts, or name the Sentinels, the proxy or the Service that your app uses`;
    return `\`failover\`, because clients cannot follow a takeover with this \`connect\`. ${advice}`;
  }
  const { resumption } = disruptions.find(({ name }) => name === "stays-down") ?? {};
  let reason =
    "that needs more runs under `faults: [tolerated]`, a leader with replicas, and clients that can use another server";
  if (servers.length < 2) reason = "there is no other server";
  else if (resumption?.kind === "untested") reason = resumption.reason;
  else if (losses > 0) reason = "a server stayed down, but it is not known to have led; more runs may be needed";
  else if (workload.name === "commands") reason = "with test commands, list the fault `gone` for a server that may be lost";
  return `${lostLeader} (${reason})`;
}

function indispensable({ indispensable: reasons = {} }: SearchFigures): string[] {
  return [...new Set(Object.values(reasons))].map((reason) => {
    const servers = Object.keys(reasons).filter((server) => reasons[server] === reason);
    return `the loss of ${servers.join(" or ")}, which the system cannot do without: ${reason}`;
  });
}
