/** Finds which messages a scenario allows a strategy to lose or to delay, and which links to cut. */

import type { Params } from "../../../faults/fault.ts";
import { formatLink, type Links } from "../../../faults/links.ts";
import type { MessageFilter } from "../../../faults/message-filter.ts";
import { type Groups, linksBetween } from "../../../faults/sides.ts";
import type { FaultItem } from "../../../worlds/scenario.ts";
import type { Route } from "../../common/census.ts";
import { Chance } from "../../common/chance.ts";
import type { PlanContext } from "../../common/context.ts";

/** A route, and what may happen to its messages. */
export interface Lane extends Route {
  readonly link: string;
  readonly mayLose: boolean;
  /** The longest hold of the scenario that can delay its messages. 0 if there is none. */
  readonly maxDelayUs: number;
  /** The partitions that may cut its link. */
  readonly cutBy: readonly FaultItem[];
}

/** The occurrences that are generated of each item, to learn which links it can strike. */
const samples = 30;

/** The lanes that the planning runs have used. Faults that choose their target during the run, such as `leader`, allow nothing. */
export function findLanes(context: PlanContext): readonly Lane[] {
  const { scenario, source, allowsReordering } = context;
  const chance = new Chance("lanes allowed");
  const occurrences = scenario.faults
    .filter(({ fault, when }) => "every" in when && ["loss", "hold", "partition"].includes(fault))
    .flatMap((item) => Array.from({ length: samples }, () => ({ item, params: source.params(chance.next, item.id) })));
  // A stream retransmits a lost message with growing pauses, so steady loss would become an outage of any length.
  const isDatagram = allowsReordering === true;
  const losesAny = isDatagram && scenario.weather.lossPpm > 0;
  const servers = new Set(scenario.servers.map(({ id }) => id));
  const routes = context.counts().routes.filter(({ from, to }) => from !== to && servers.has(from) && servers.has(to));
  return routes.map((route) => {
    const striking = occurrences.filter(({ params }) => strikes(params, route));
    const of = (word: string): typeof striking => striking.filter(({ item }) => item.fault === word);
    // A listed partition cuts a whole side. To cut one of its links is a new schedule, unless any message may be lost anyway.
    const cutBy = of("partition").flatMap(({ item }) => (item.for && (item.isOptional === true || losesAny) ? item : []));
    return {
      ...route,
      link: formatLink(route),
      mayLose: losesAny || (isDatagram && of("loss").some(({ params }) => params["ppm"] !== 0)),
      maxDelayUs: Math.max(0, ...of("hold").map(({ item }) => item.for?.maxUs ?? 0)),
      cutBy: [...new Set(cutBy)],
    };
  });
}

function strikes(params: Params, route: Route): boolean {
  const { from, to, type } = route;
  const aim = params as MessageFilter & (Links | { readonly groups: Groups; readonly direction: "in" | "out" | "both" });
  if (aim.types !== undefined && !aim.types.includes(type)) return false;
  if ("links" in aim) return aim.links.includes(formatLink(route));
  if ("groups" in aim)
    return linksBetween(aim.groups, aim.direction, () => false).some((link) => link.from === from && link.to === to);
  if (!("nodes" in aim)) return false;
  return (aim.direction !== "in" && aim.nodes.includes(from)) || (aim.direction !== "out" && aim.nodes.includes(to));
}
