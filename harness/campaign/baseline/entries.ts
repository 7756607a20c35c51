/** Describes what a campaign has found as entries of a baseline, and says which recorded entries accept them. This module is pure. */

import { causesOf, coversCause, findingIdOf, qualifiedCheck, violationShape } from "../../run/failure/identity.ts";
import { shapeIn, withoutEvents } from "../../run/failure/signature.ts";
import { limitName } from "../../scenario/index.ts";
import { fullName } from "../../worlds/scenario.ts";
import type { Campaign, Failure } from "../campaign.ts";
import { isExpected } from "../expectation.ts";
import { idOf } from "../failure-groups.ts";
import type { FailureEvidence, Replay } from "./evidence.ts";
import { exceededLimits } from "./figures.ts";
import type { BaselineEntry } from "./file.ts";

/** The baseline entries that this campaign needs to pass the gate. Empty if it is as expected or was interrupted. */
export function failuresOf(campaign: Campaign): readonly BaselineEntry[] {
  return currentEntries(campaign).map(({ failure: _failure, evidence: _evidence, ...entry }) => entry);
}

/** What a campaign found, as an entry. A violation also has its failure, and the evidence on it. */
export type CurrentEntry = BaselineEntry & { readonly failure?: Failure; readonly evidence?: FailureEvidence | undefined };

export function currentEntries(campaign: Campaign): readonly CurrentEntry[] {
  const { scenario, verdict, failures, code, moreCodes: [unjudged] = [] } = campaign;
  const own = { scenario: fullName(scenario) };
  switch (verdict) {
    case "as expected":
    case "interrupted":
      return [];
    case "violation": {
      const found = failures
        .filter(({ violation }) => !isExpected(scenario, violation))
        .map((failure) => ({
          ...own,
          verdict,
          ...fieldsOf(failure),
          failure,
          evidence: campaign.evidence?.get(idOf(failure)),
        }));
      const limits = exceededLimits(campaign).map((limit) => ({ ...own, verdict, check: `limit ${limitName(limit)}` }));
      return [...found, ...limits];
    }
    case "not found":
      return [{ ...own, verdict, ...(scenario.expect.kind === "violation" ? { check: scenario.expect.check } : {}) }];
    default:
      return [{ ...own, verdict, ...(code && { code }), ...(code === "not-judged" && unjudged && { unjudged }) }];
  }
}

/**
 * The fields that identify the entry of a failure. Two failures of one check may still be two bugs: their shrunk stories tell them apart.
 * One that was not shrunk has no such story. A search makes plans that need no shrinking, and their shape names the operation.
 */
export function fieldsOf(failure: Failure): Pick<BaselineEntry, "check" | "service" | "signature" | "cause"> {
  const { signature, shrinkRuns, minimal, fromTest, violation, scenario } = failure;
  const { service } = findingIdOf(violation, scenario.servers);
  const own = { check: qualifiedCheck(violation), ...(service !== undefined && { service }) };
  if (fromTest?.cause !== undefined) return { ...own, signature, cause: fromTest.cause };
  const cause = causesOf(violation);
  const hasStory = shrinkRuns > 0 || fromTest !== undefined;
  const identity = hasStory ? { signature } : minimal && { signature: violationShape(violation) };
  return { ...own, ...identity, ...(cause.length > 0 && { cause }) };
}

/** Whether the entry accepts this service and cause. */
export function coversOrigin(entry: BaselineEntry, { service, cause }: Pick<BaselineEntry, "service" | "cause">): boolean {
  return (entry.service ?? service) === service && coversCause(entry.cause, cause);
}

export function hasSameCheck(entry: BaselineEntry, found: CurrentEntry): boolean {
  return entry.scenario === found.scenario && entry.verdict === found.verdict && entry.check === found.check;
}

export function replayFor({ example }: BaselineEntry, { evidence }: CurrentEntry): Replay | undefined {
  return example && evidence?.replays.get(example);
}

/**
 * Whether a replay shows the failure to be the known bug, shows that bug to be gone, or shows neither.
 *
 * Stories alone cannot tell: one bug shows in several ways, and two bugs of one check often look alike. But while the known counterexample
 * fails, its bug is still there. Once it passes, a failure of the same check is another bug. Stories decide only where a change of timing
 * may have hidden the known one.
 */
export function conclusionOf({ result, error, story, seedsRepeat }: Replay): "same" | "gone" | "open" {
  if (result === "recurs") return "same";
  if (error === "renamed" || result === undefined || typeof result === "object") return "open";
  if (error !== "same") return "gone";
  if (result === "stale") return seedsRepeat === true ? "same" : "open";
  if (result === "retimed") return story === undefined ? "open" : story === "different" ? "gone" : "same";
  return story === "identical" ? "same" : "gone";
}

/** Whether the entry accepts what was found. A field that the entry lacks accepts any value. */
export function accepts(entry: BaselineEntry, found: CurrentEntry): boolean {
  const replay = replayFor(entry, found);
  if (!hasSameCheck(entry, found) || !coversOrigin(entry, found)) return false;
  if ((["code", "unjudged"] as const).some((key) => entry[key] !== undefined && entry[key] !== found[key])) return false;
  if (entry.signature === undefined) return true;
  if (replay !== undefined) return conclusionOf(replay) === "same";
  // The example was compared with this failure, and nothing has shown that they are one bug.
  if (entry.example !== undefined && found.evidence !== undefined) return false;
  // The finding of a search has only a shape, whereas its entry from 0.2.0 has a story too.
  return found.signature === undefined || [entry.signature, shapeIn(entry.signature)].includes(found.signature);
}

/** A search that --time has ended says nothing about the findings that it did not reach. */
export const isComplete = ({ verdict, coverage }: Campaign): boolean => verdict !== "interrupted" && coverage?.cutShort !== true;

/** Whether an entry is a known failure, and not the figures of a scenario. */
export const isFailureEntry = ({ figures }: BaselineEntry): boolean => figures === undefined;

/** The entry with the figures of a campaign's scenario. */
export function figuresEntryOf({ scenario }: Campaign, entries: readonly BaselineEntry[]): BaselineEntry | undefined {
  return entries.find((entry) => entry.scenario === fullName(scenario) && !isFailureEntry(entry));
}

/** "POST /pay: duplicate in payments". */
export const describeSignature = ({ signature, effect, cause }: Pick<BaselineEntry, "signature" | "effect" | "cause">): string =>
  [signature && withoutEvents(signature), effect ?? cause?.join("; ")].filter((part) => part !== undefined).join(": ");

/** "raft-harsh: linearizable is violated", "raft-harsh: inconclusive". */
export function describeBaselineEntry({ scenario, verdict, check, service, signature, effect, cause }: BaselineEntry): string {
  const where = service !== undefined && cause !== undefined && signature !== undefined ? ` by ${service}` : "";
  const which = signature === undefined ? "" : `${where} (${describeSignature({ signature, effect, cause })})`;
  if (check === undefined) return `${scenario}: ${verdict}`;
  return verdict === "violation" ? `${scenario}: ${check} is violated${which}` : `${scenario}: ${check} is ${verdict}`;
}
