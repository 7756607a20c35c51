/** What a pass leaves open about the loss of a server. */

import type { SearchFigures } from "../../run/servers/metrics/search.ts";
import { warning } from "../../text/notes.ts";
import type { Scenario } from "../../worlds/scenario.ts";

/** The warning that the connection string has kept `failover` from being tested, if it has. */
export function connectWarnings(search: SearchFigures | undefined): string[] {
  const unnamed = search?.disruptions?.find((row) => row.unnamed !== undefined)?.unnamed;
  if (unnamed === undefined) return [];
  const advice = `Add ${unnamed.join(",")} to its hosts, or name the Sentinels, the proxy or the Service that your app uses`;
  return [warning(`\`failover\` was not tested, because clients cannot follow a takeover with this \`connect\`. ${advice}`)];
}

/** Each text continues "not tested: ". */
export function untestedLoss(scenario: Scenario, search: SearchFigures): string[] {
  const { faults, servers, toleratesFailover } = scenario;
  if (scenario.services !== undefined) {
    const reason = "each disrupted server of a service returns; list the fault `gone` for one that may stay down";
    return toleratesFailover === true && (search.losses ?? 0) === 0 ? [`\`supports: [failover]\`, because ${reason}`] : [];
  }
  if (toleratesFailover === true) return [...untestedClaim(scenario, search), ...indispensable(search)];
  if (servers.length < 2 || (search.losses ?? 0) > 0 || !faults.some(({ isOptional }) => isOptional === true)) return [];
  // Traffic alone also suggests a failover where clients merely use another server.
  const hasFailedOver = search.statuses !== undefined && (search.failovers ?? 0) > 0;
  return [
    `a server that stays down (${hasFailedOver ? "another server has been seen to take over, so add " : ""}\`supports: [failover]\`)`,
  ];
}

/** The claim is tested only by the loss of a server that leads. */
function untestedClaim(
  { servers, workload }: Scenario,
  { lostLeaders = 0, losses = 0, disruptions = [] }: SearchFigures,
): string[] {
  if (lostLeaders > 0) return [];
  const { resumption } = disruptions.find(({ name }) => name === "stays-down") ?? {};
  let reason =
    "that needs a few runs under `faults: [tolerated]`, a leader with replicas, and clients that can use another server";
  if (servers.length < 2) reason = "there is no other server";
  else if (resumption?.kind === "untested") reason = resumption.reason;
  else if (losses > 0) reason = "a server stayed down, but it is not known to have led";
  else if (workload.name === "commands") reason = "with test commands, list the fault `gone` for a server that may be lost";
  return [`\`failover\`, a leader that stays down (${reason})`];
}

function indispensable({ indispensable: reasons = {} }: SearchFigures): string[] {
  return [...new Set(Object.values(reasons))].map((reason) => {
    const servers = Object.keys(reasons).filter((server) => reasons[server] === reason);
    return `the loss of ${servers.join(" or ")}, which the system cannot do without: ${reason}`;
  });
}
