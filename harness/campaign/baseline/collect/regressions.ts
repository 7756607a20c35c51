/** A regression tests one check, and ends at its first failure. A known bug must hide nothing of it. */

import { bareCheck } from "../../../run/failure/identity.ts";
import { withKnown } from "../../../run/known-findings.ts";
import type { Scenario } from "../../../scenario/index.ts";
import { countOf } from "../../../text/count.ts";
import { fullName } from "../../../worlds/scenario.ts";
import type { Campaign } from "../../campaign.ts";
import type { CampaignOptions } from "../../options.ts";
import { isFailureEntry } from "../entries.ts";
import type { BaselineEntry } from "../file.ts";
import type { Runner } from "./runner.ts";

/** Whether the scenario is a regression that was saved for another check. `kind` is as `qualifiedCheck` returns it. */
function isOtherCheck({ recorded }: Scenario, kind: string | undefined): boolean {
  return recorded?.violated !== undefined && kind !== undefined && bareCheck(kind) !== recorded.violated;
}

/**
 * A run that --last-failed repeats has the known bugs of its scenario, and so has a seed of that scenario which the search of a regression
 * has found. A regression has the known bugs of other checks. Their symptoms apply, but not their seeds or rates.
 */
export function inheritedEntries({ scenario, verdict }: Campaign, entries: readonly BaselineEntry[]): BaselineEntry[] {
  const { scenario: origin, isLastFailed, replaced } = scenario.recorded ?? {};
  if (origin === undefined || verdict !== "violation") return [];
  const entriesOf = (name: string): BaselineEntry[] => entries.filter((entry) => entry.scenario === name);
  const own = entriesOf(fullName(scenario));
  const isRunOfOrigin = isLastFailed === true || replaced?.isSeed === true;
  const ofOrigin = entriesOf(origin).filter(({ check }) => isRunOfOrigin || isOtherCheck(scenario, check));
  // Where the end of a process has cut the recorded run short, only its variations have shown what follows.
  const ofVariations = own.some(({ service }) => service !== undefined) ? entriesOf(`${fullName(scenario)}.around`) : [];
  const figuresOf = (name: string) => entriesOf(name).find((entry) => !isFailureEntry(entry))?.figures;
  return [...ofOrigin, ...ofVariations]
    .filter(isFailureEntry)
    .filter(({ check, signature }) => !own.some((entry) => entry.check === check && entry.signature === signature))
    .map(({ failed: _failed, runs: _runs, seeds, ...entry }) => ({
      ...entry,
      scenario: fullName(scenario),
      isInherited: true,
      originFigures: figuresOf(entry.scenario),
      ...(seeds && { seeds: { ...seeds, first: 1, last: 0, runs: 1 } }),
    }));
}

/** Runs a regression again with all its variations, if a failure has ended it early. */
export async function withAllVariations(
  runner: Runner,
  campaign: Campaign,
  options: Partial<CampaignOptions>,
): Promise<Campaign> {
  const { scenario, baseSeed, runs } = campaign;
  return runs >= scenario.runs ? campaign : runner.campaign(scenario, { ...options, baseSeed, runsAll: true });
}

/** Adds a note if violations of other checks conceal that the regression no longer tests its own. */
export async function withUntestedNote(runner: Runner, campaign: Campaign, isRecorded: boolean): Promise<Campaign> {
  const { scenario, findings = [], findingNotes = [] } = campaign;
  const [first] = findings;
  if (scenario.failsIfStale !== true || first === undefined || !findings.every(({ kind }) => isOtherCheck(scenario, kind)))
    return campaign;
  const why = describeEarlyEnds(campaign) ?? (await describeStaleness(runner, campaign));
  if (why === undefined) return campaign;
  const note = { kind: first.kind, seed: first.seeds.keys().next().value!, untested: { why, isRecorded } };
  return { ...campaign, findingNotes: [...findingNotes, note] };
}

/** An error in a handler ends a run. The other variations are enough if they are the majority. */
function describeEarlyEnds({ scenario, findings = [], runs }: Campaign): string | undefined {
  const ended = new Set(findings.flatMap(({ id, seeds }) => (id.service === undefined ? [] : [...seeds.keys()]))).size;
  if (2 * ended < runs) return undefined;
  return `a known error ends ${ended} of the regression's ${countOf(runs, "run")}, so "${scenario.recorded!.violated}" is hardly tested`;
}

/** Only runs that go on after the failures can show that a regression is stale. */
async function describeStaleness(runner: Runner, { scenario, baseSeed, findings = [] }: Campaign): Promise<string | undefined> {
  const violations = findings.map(({ violation }) => violation);
  const { code, reason } = await runner.campaign(withKnown(scenario, violations), { baseSeed, shrink: "none" });
  return code === "stale" ? `apart from this known bug, the regression is ${reason}` : undefined;
}
