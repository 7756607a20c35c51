/** Finds the services that have fallen silent in any run, and whose work nothing checks. */

import type { Observation } from "../observations/observation.ts";
import type { Scenario } from "../worlds/scenario.ts";

/** A round trip shows whether the work of a silent service is still done. */
export function uncheckedWork({ roundTrip }: Scenario, observations: readonly Observation[]): Observation[] {
  if (roundTrip !== undefined) return [];
  const services = observations.flatMap(({ code, place }) => (code === "stopped-traffic" ? place! : []));
  return [...new Set(services)].map((place) => ({
    code: "unchecked-work",
    text: `${place} fell silent after a disruption, and no request shows whether it still does its work; add a round trip with \`write\` and \`read\``,
    place,
  }));
}
