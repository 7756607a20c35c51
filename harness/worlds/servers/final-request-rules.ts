/** How the final requests of a run are judged. That has changed with format 7, and this file chooses by the format. */

import { legacyOf } from "../../compat/formats.ts";
import type { Cluster } from "../../sim/index.ts";
import type { Setup } from "../world.ts";
import { ComparedRound } from "./each-server/compared-round.ts";
import type { Round, RoundOptions } from "./each-server/directed.ts";
import { Format6Round } from "./each-server/legacy/format-6-round.ts";

export interface FinalRequestRules {
  /** Whether runs are compared with a description of the system without faults. */
  readonly usesDescription: boolean;
  /** Whether the last reads get the extra time for a slow recovery too. */
  readonly extendsLastReads: boolean;
  /** When that extra time begins, given the time of the first final request and the end of the usual time, all in µs. */
  extraTimeFromUs(firstRequestUs: number, deadlineUs: number): number;
  createRound(setup: Setup, cluster: Cluster, options: RoundOptions, firstEffectUs: () => number): Round;
}

const current: FinalRequestRules = {
  usesDescription: true,
  extendsLastReads: true,
  extraTimeFromUs: (_firstRequestUs, deadlineUs) => deadlineUs,
  createRound: (setup, cluster, options) => new ComparedRound(setup, cluster, options),
};

const untilFormat6: FinalRequestRules = {
  usesDescription: false,
  extendsLastReads: false,
  extraTimeFromUs: (firstRequestUs) => firstRequestUs,
  createRound: (setup, cluster, options, firstEffectUs) =>
    new Format6Round(setup, cluster, { ...options, firstEffectUs: firstEffectUs() }),
};

export function finalRequestRulesOf(format: number): FinalRequestRules {
  return legacyOf(format).undescribedHealth ? untilFormat6 : current;
}
