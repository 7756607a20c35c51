/** The figures on a campaign's operations, as the console, Markdown and HTML all show them. */

import type { Campaign } from "../../campaign/campaign.ts";
import { percent } from "./text.ts";

export interface OperationShare {
  /** "76.1%" */
  readonly percent: string;
  readonly outcome: "succeeded" | "answered";
  /** Whether that is less than half. */
  readonly isLow: boolean;
}

/**
 * For Linux servers, the share of the operations sent that succeeded, since an error of theirs tests
 * nothing. Otherwise, the share of those planned that got a response. Undefined without operations.
 */
export function operationShare({ operations, metrics }: Campaign): OperationShare | undefined {
  const { asked, ok, fail, info } = operations;
  const hasServers = metrics.facts !== undefined;
  const [part, whole] = hasServers ? [ok, ok + fail + info] : [ok + fail, asked];
  if (whole === 0) return undefined;
  const outcome = hasServers ? "succeeded" : "answered";
  return { percent: percent(part, whole), outcome, isLow: part < whole / 2 };
}

/** "76.1% succeeded", for the column "operations". Empty without operations. */
export function operationsCell(campaign: Campaign): string {
  const share = operationShare(campaign);
  return share === undefined ? "" : `${share.percent} ${share.outcome}`;
}
