/** What one run of a hosted app is given, and what follows from that before it begins. */

import type { UrlScan } from "../../../sim/servers/url-scan.ts";
import { type Purpose, purposeOf } from "../../../worlds/purpose.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import type { Setup, WorldOptions } from "../../../worlds/world.ts";
import type { Hosting } from "../hosting.ts";

export interface RunInput {
  readonly setup: Setup;
  readonly plan: Plan;
  readonly seed: number;
  readonly options: WorldOptions;
  readonly hosting: Hosting | undefined;
  readonly purpose: Purpose;
  /** Whether the app has Linux servers. */
  readonly hasServers: boolean;
  /** Whether a hidden client asks the servers for their roles. */
  readonly asksRoles: boolean;
  readonly urlScan: UrlScan | undefined;
}

export function inputOf(setup: Setup, plan: Plan, seed: number, options: WorldOptions, hosting: Hosting | undefined): RunInput {
  const purpose = purposeOf(setup.scenario, options);
  const { script, runsToEnd } = setup.workload;
  const hasOrdinaryClients = (script ?? runsToEnd ?? options.driver?.isScripted) === undefined;
  return {
    setup,
    plan,
    seed,
    options,
    hosting,
    purpose,
    hasServers: setup.protocol.world?.hasCompleteServers === true,
    asksRoles: hosting?.hasStatus === true && hasOrdinaryClients && purpose.kind !== "form",
    urlScan: purpose.kind === "start" ? purpose.urlScan : undefined,
  };
}
