/** The cluster of one run, where a scenario gives a range of sizes such as `nodes: 3..5`, or leaves the number of clients open. */

import { stream } from "../../sim/index.ts";
import type { Scenario } from "../../worlds/scenario.ts";

/** One seed in so many has the extra clients. Not four, since every fourth seed also ends its run differently. */
const extraClientsEvery = 5;

/** The scenario with this many members of each role, which are the first ones. Spares stay. */
export function withMembers<Some extends Pick<Scenario, "servers">>(
  scenario: Some,
  counts: Readonly<Record<string, number>>,
): Some {
  const left = new Map(Object.entries(counts));
  const servers = scenario.servers.filter(({ role, spare }) => {
    const places = left.get(role);
    if (places === undefined || spare === true) return true;
    left.set(role, places - 1);
    return places > 0;
  });
  return { ...scenario, servers };
}

/** The scenario with the sizes that this root seed generates. A scenario without a range is returned as it is. */
export function sized(scenario: Scenario, rootSeed: number): Scenario {
  if (scenario.fewest === undefined) return scenario;
  const { fewest, extraClients, ...fixed } = scenario;
  const counts = Object.entries(fewest).map(([role, min]) => {
    const max = scenario.servers.filter((server) => server.role === role && server.spare !== true).length;
    return [role, min + (stream("size", role, rootSeed)() % (max - min + 1))];
  });
  const generated = withMembers(fixed, Object.fromEntries(counts));
  if (extraClients === undefined || rootSeed % extraClientsEvery !== 0) return generated;
  const clients = [...scenario.clients, ...extraClients];
  // Every client sends final requests after the faults, and a system that was fast enough for fewer of them must still be.
  const settleUs = Math.ceil((scenario.settleUs * clients.length) / scenario.clients.length);
  return { ...generated, clients, settleUs, hasExtraClients: true };
}
