/** Words the scenarios that did not run, for all reporters. */

import type { SkippedScenario, Suite } from "../../campaign/campaign.ts";
import { fullName } from "../../worlds/scenario.ts";
import { whyNotRun } from "./sentences.ts";
import { visible } from "./text.ts";

const labelOf = (isError: boolean): string => (isError ? "could not run" : "skipped");

/** "kafka skipped: the role broker needs ...". */
export function describeSkipped({ scenario, reason, isError }: SkippedScenario): string {
  return visible(`${fullName(scenario)} ${labelOf(isError)}: ${reason}`);
}

/** "1 could not run" and "2 skipped", where there are any. */
export function skippedCounts(skipped: readonly Pick<SkippedScenario, "isError">[] = []): string[] {
  return [true, false].flatMap((isError) => {
    const { length } = skipped.filter((one) => one.isError === isError);
    return length === 0 ? [] : [`${length} ${labelOf(isError)}`];
  });
}

/** "skipped, and so not tested: kafka, etcd". No line if there are none. */
export function skippedLine({ skipped = [] }: Suite): string[] {
  const names = skipped.map(({ scenario }) => fullName(scenario));
  return names.length === 0 ? [] : [visible(`skipped, and so not tested: ${names.join(", ")}`)];
}

/** The scenarios that did not get their turn, and those that were skipped. */
export function withoutCampaign(suite: Suite): SkippedScenario[] {
  const { notRun = [], skipped = [] } = suite;
  return [...notRun.map((scenario) => ({ scenario, reason: whyNotRun(suite), isError: false })), ...skipped];
}
