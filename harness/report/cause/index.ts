/**
 * The cause of a reported run, computed once for all reports. A `Cause` is what the manual calls a story. Other files import the
 * type from here.
 */

import type { TracedRun } from "../../run/run.ts";
import { partOf } from "../missing.ts";
import type { ReportedRun } from "../reported-run.ts";
import type { Setting } from "../reporter.ts";
import { wordsOf } from "../reporter.ts";
import { visible } from "../words/text.ts";
import { causeOf } from "./cause.ts";
import type { Cause } from "./model.ts";

export { excerptLines, excerptsOf } from "./excerpts.ts";
export { causeLines } from "./lines.ts";
export type { Cause } from "./model.ts";

const known = new WeakMap<TracedRun, Cause | undefined>();

/** Returns undefined if nothing was violated, and for an unconfirmed finding, which has no trace. */
export function causeFor({ scenario, run, folder, failure }: ReportedRun, setting: Setting): Cause | undefined {
  if (run.violation === undefined || failure?.unconfirmed === true) return undefined;
  if (!known.has(run)) {
    const words = wordsOf(scenario, setting);
    const isShrunk = (failure?.shrinkRuns ?? 0) > 0;
    const explain = (): Cause | undefined => causeOf(run, words, run.correct, failure?.minimal, isShrunk, scenario);
    const cause = partOf(setting, `${folder}, cause`, explain);
    const place = cause?.isRemedyASetting && setting.placeOfSettings?.(scenario);
    known.set(run, cause && place ? { ...cause, remedy: `${cause.remedy} ${visible(place)}` } : cause);
  }
  return known.get(run);
}

/** What went wrong, in a sentence. */
export function headlineFor(reported: ReportedRun, setting: Setting): string {
  // A nondeterministic run may have no violation when it is rerun for its trace. Its failure still has the sentence.
  const violation = reported.run.violation ?? reported.failure?.violation;
  const mark = reported.failure?.unconfirmed === true ? "not replayed: " : "";
  return causeFor(reported, setting)?.headline ?? `${mark}${visible(violation?.sentence ?? "")}`;
}
