/** The form of the rules that decide a campaign's verdict. */

import type { Code } from "../../codes.ts";
import type { Classified } from "../../observations/notes.ts";
import type { CountedObservation } from "../../observations/observation.ts";
import type { Prepared } from "../../run/prepared.ts";
import type { CampaignTotals } from "../totals.ts";

/** How a campaign has ended. */
export interface Ending {
  /** Runs are missing, as the campaign was interrupted. */
  readonly interrupted: boolean;
  /** How many runs were to be made; undefined where only a time ends the campaign. */
  readonly asked?: number | undefined;
  /** The first seed. Default: 1. */
  readonly baseSeed?: number;
}

export type CampaignObservation = Classified & CountedObservation;

export interface Objection {
  /** Absent for a violation that `seedquake explain` does not know. */
  readonly code?: Code | undefined;
  readonly reason: string;
  /** The goals or faults that it concerns. A baseline accepts each of them separately. */
  readonly subjects?: readonly string[];
  /** A further code that the reason names. */
  readonly cause?: Code | undefined;
}

/** Judges one aspect of a campaign, and returns nothing if it has no objection. It cannot assume that other rules have none. */
export type Rule = (
  prepared: Prepared,
  totals: CampaignTotals,
  ending: Ending,
  observations: readonly CampaignObservation[],
) => Objection | undefined;
