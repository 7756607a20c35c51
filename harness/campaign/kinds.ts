/** What a kind of system adds to a campaign. A protocol needs next to nothing, and the others share the code in `servers/`. */

import type { FoundFailure } from "../run/failure/failure.ts";
import type { Prepared } from "../run/prepared.ts";
import type { KindNotes, Outcome } from "./campaign.ts";
import type { Dispatch, Steps } from "./dispatch.ts";
import type { Confirmed } from "./failure-groups.ts";
import { type ServerFailureOptions, ServerFailures } from "./servers/failures.ts";
import { serverNotes } from "./servers/notes.ts";
import type { CampaignTotals } from "./totals.ts";

export interface KindOptions extends ServerFailureOptions {
  /** It is asked before each batch and each failure. True ends the campaign, which keeps what it has found. */
  readonly interrupted?: () => boolean;
}

/** The steps around the shrinking of one campaign's failures, in their order. `parts` add up to the campaign so far. */
export interface FailureSteps {
  /** Reports what the runs have shown, before their failures delay the result. */
  announce(parts: readonly CampaignTotals[], willShrink: boolean): void;
  /** Traces and reports the failures whose shrinking takes long. */
  preview(all: readonly Confirmed[], parts: readonly CampaignTotals[]): Steps<void>;
  /** Makes the large cuts of one failure on all workers, and returns what is left to do. */
  firstCuts(one: Confirmed, all: readonly Confirmed[]): Steps<Confirmed>;
  /** Adds what the campaign's other runs contribute to the story. */
  withEvidence(found: FoundFailure, parts: readonly CampaignTotals[]): FoundFailure;
}

export interface CampaignKind {
  failureSteps(dispatch: Dispatch, prepared: Prepared, options: KindOptions): FailureSteps;
  notes(prepared: Prepared, outcome: Outcome, isPass: boolean): KindNotes;
}

/** Returns the value without waiting for a task. */
function* atOnce<T>(value: T): Steps<T> {
  yield* [];
  return value;
}

const protocol: CampaignKind = {
  failureSteps: () => ({ announce() {}, preview: () => atOnce(undefined), firstCuts: atOnce, withEvidence: (found) => found }),
  // With `strategy: reactive`, a protocol borrows the search of the servers.
  notes: (prepared, outcome, isPass) => (outcome.metrics.search === undefined ? {} : serverNotes(prepared, outcome, isPass)),
};

const servers: CampaignKind = {
  failureSteps: (dispatch, prepared, options) => new ServerFailures(dispatch, prepared, options),
  notes: serverNotes,
};

export const campaignKindOf = ({ world }: Prepared): CampaignKind => (world.policy.kind === "protocol" ? protocol : servers);
