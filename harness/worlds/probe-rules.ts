/** How the final requests of a run are judged. That has changed with format 7, and this file chooses by the format. */

import { legacyOf } from "../compat/formats.ts";
import type { Cluster } from "../sim/index.ts";
import type { Round, RoundOptions } from "./each-server/directed.ts";
import { ProbeRound } from "./each-server/legacy/probe-round.ts";
import { ServerProbes } from "./each-server/server-probes.ts";
import type { Setup } from "./world.ts";

export interface ProbeRules {
  /** Whether runs are compared with a description of the system without faults. */
  readonly usesDescription: boolean;
  /** Whether the last reads get the extra time for a slow recovery too. */
  readonly extendsLastReads: boolean;
  /** When that extra time begins, given the time of the first probe and the end of the usual time, all in µs. */
  extraTimeFromUs(firstProbeUs: number, deadlineUs: number): number;
  createRound(setup: Setup, cluster: Cluster, options: RoundOptions, firstEffectUs: () => number): Round;
}

const current: ProbeRules = {
  usesDescription: true,
  extendsLastReads: true,
  extraTimeFromUs: (_firstProbeUs, deadlineUs) => deadlineUs,
  createRound: (setup, cluster, options) => new ServerProbes(setup, cluster, options),
};

const untilFormat6: ProbeRules = {
  usesDescription: false,
  extendsLastReads: false,
  extraTimeFromUs: (firstProbeUs) => firstProbeUs,
  createRound: (setup, cluster, options, firstEffectUs) =>
    new ProbeRound(setup, cluster, { ...options, firstEffectUs: firstEffectUs() }),
};

export function probeRulesOf(format: number): ProbeRules {
  return legacyOf(format).undescribedHealth ? untilFormat6 : current;
}
