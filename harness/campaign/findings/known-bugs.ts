/**
 * Decides whether the failures of a campaign are the bugs that a baseline knows.
 *
 * Stories alone cannot tell: one bug shows in several ways, and two bugs of one check often look alike. So the known counterexample is run on
 * the current code. While it fails in the same way, the known bug is still there and explains the failure. Once it passes, that bug is fixed,
 * and a failure of the same check is another one. Stories decide only where a change of timing may have hidden the known bug.
 */

import { latestFormat, legacyOf } from "../../compat/formats.ts";
import { type Fingerprint, missingShare, type Recurrence } from "../../run/failure/fingerprint.ts";
import { sameKind } from "../../run/failure/shrink/search.ts";
import { shrinkBudget } from "../../run/failure/shrink/shrink.ts";
import { shapeIn } from "../../run/failure/signature.ts";
import { isUnfinished } from "../../run/failure/unfinished.ts";
import { causesOf, coversCause, exitCause, kindOf, violationShape } from "../../run/failure/violation-shape.ts";
import type { Run } from "../../run/run.ts";
import type { NearbySearch } from "../../run/servers/failure/nearby.ts";
import type { Catalogue, Scenario } from "../../scenario/index.ts";
import type { Campaign, Failure } from "../campaign.ts";
import type { Executor } from "../executors/executor.ts";
import { compareFailures, idOf } from "../failure-groups.ts";
import { hasFailureRates } from "../failure-rates.ts";
import { runBatch, shrinkFailure, unlessHung } from "../unfinished-runs.ts";
import { isExpected } from "../verdict.ts";
import type { Evidence, Example, Match } from "./evidence.ts";
import { seedsOf } from "./known-figures.ts";
import { loadSavedRun, savedRunOf, scenarioOf, type Unusable } from "./saved-runs.ts";

/** The fields of a baseline's entry that are compared. */
export interface KnownBug {
  readonly check?: string | undefined;
  readonly signature?: string | undefined;
  readonly cause?: readonly string[] | undefined;
  readonly example?: Example | undefined;
}

type Recorded = { readonly signature: string; readonly example: Example };

/** A story resembles the known one if it lacks at most this share of its steps. */
const maxMissingShare = 0.3;
/** How many seeds that fail only now are shrunk, in the search for a second bug. */
const maxAddedSeeds = 3;
/** A longer list would make the baseline hard to read. */
const maxFailingSeeds = 200;

const unfinished: Unusable = { error: "its run did not end" };

/**
 * Adds `evidence` to a campaign, and a failure if one that was not shrunk turns out to be new. With `records`, the evidence includes an
 * example of each failure. Live runs and the findings of a search get no evidence.
 */
export async function withEvidence(
  executor: Executor,
  catalogue: Catalogue,
  campaign: Campaign,
  known: readonly KnownBug[],
  records: boolean,
): Promise<Campaign> {
  if (campaign.verdict !== "violation" || campaign.scenario.live === true || campaign.coverage !== undefined) return campaign;
  const comparer = new Comparer(executor, catalogue, campaign, known);
  const evidence = new Map<number | string, Evidence>();
  const failures = campaign.failures.filter(({ violation }) => !isExpected(campaign.scenario, violation));
  for (const failure of failures) {
    const matches = await comparer.compare(failure);
    // A baseline has one entry for each signature and cause.
    const first = failures.find(
      ({ signature, violation }) =>
        signature === failure.signature && causesOf(violation).join() === causesOf(failure.violation).join(),
    )!;
    const example = records ? (evidence.get(idOf(first))?.example ?? (await comparer.exampleOf(failure))) : undefined;
    if (example !== undefined) matches.set(example, "same");
    evidence.set(idOf(failure), { matches, errors: comparer.errors, example });
  }
  const added = records ? undefined : await comparer.findAdded(failures);
  if (added === undefined) return { ...campaign, evidence };
  evidence.set(idOf(added.failure), { matches: added.matches });
  const others = campaign.failures.filter((one) => idOf(one) !== idOf(added.failure));
  return { ...campaign, evidence, failures: [...others, added.failure].sort(compareFailures) };
}

/** Adds `searches`. A rebuilt executable gives every seed another run, so a known bug may be missing from a campaign by chance. */
export async function withSearches(
  executor: Executor,
  catalogue: Catalogue,
  campaign: Campaign,
  known: readonly KnownBug[],
): Promise<Campaign> {
  const { scenario, failures, evidence, runs } = campaign;
  if (scenario.live === true || runs === 0) return campaign;
  const searches = new Map<Example, NearbySearch | Unusable>();
  for (const { check, example } of known) {
    if (example?.run["inputs"] === undefined) continue;
    const showsIt = (failure: Failure): boolean =>
      kindOf(failure.violation) === check && evidence?.get(idOf(failure))?.matches.get(example) !== "gone";
    if (failures.some(showsIt)) continue;
    const saved = loadSavedRun(example, scenario, catalogue);
    const search = "error" in saved ? saved : await unlessHung(executor.submit({ kind: "nearby", scenario: saved, check }));
    searches.set(example, search ?? unfinished);
  }
  return searches.size === 0 ? campaign : { ...campaign, searches };
}

class Comparer {
  /** Why examples could not be run. */
  readonly errors = new Map<Example, string>();
  private readonly executor: Executor;
  private readonly catalogue: Catalogue;
  private readonly campaign: Campaign;
  private readonly known: readonly KnownBug[];
  private readonly recurrences = new Map<Example, Recurrence | Unusable>();
  private readonly fingerprints = new Map<Failure, Fingerprint | undefined>();

  constructor(executor: Executor, catalogue: Catalogue, campaign: Campaign, known: readonly KnownBug[]) {
    this.executor = executor;
    this.catalogue = catalogue;
    this.campaign = campaign;
    this.known = known;
  }

  async compare(failure: Failure): Promise<Map<Example, Match>> {
    const matches = new Map<Example, Match>();
    for (const known of this.candidatesFor(failure)) {
      const match = await this.matchWith(known, failure);
      if (match !== undefined) matches.set(known.example, match);
    }
    for (const { example } of this.known)
      if (example !== undefined && !matches.has(example) && (await this.isReclassified(example, failure)))
        matches.set(example, "reclassified");
    return matches;
  }

  /** Undefined if the failure plainly is another one. */
  private async matchWith(known: Recorded, failure: Failure): Promise<Match | undefined> {
    const { example, signature } = known;
    const found = await this.fingerprintOf(failure);
    const hasSameShape = shapeIn(signature) === violationShape(failure.violation);
    if (!hasSameShape && !mayBeOtherSymptom(example, failure, found)) return found === undefined ? "not-shrunk" : undefined;
    const recurrence = this.recurrences.get(example) ?? (await this.recurrenceOf(known, failure));
    this.recurrences.set(example, recurrence);
    if (typeof recurrence === "object") {
      this.errors.set(example, recurrence.error);
      return "unusable";
    }
    return hasSameShape || recurrence === "recurs" ? matchOf(recurrence, known, failure, found) : "gone";
  }

  /** Up to format 5, the same death of a server may have violated another check, such as liveness. */
  private async isReclassified(example: Example, { scenario: explicit, violation }: Failure): Promise<boolean> {
    if (exitCause(violation) === undefined || !legacyOf(Number(example.run["format"])).unjudgedExits) return false;
    const current = { ...example, run: { ...example.run, format: latestFormat } };
    const scenario = scenarioOf(current, explicit, this.campaign.scenario, this.catalogue);
    if ("error" in scenario) return false;
    return sameKind((await this.runOf(scenario.explicit!.seed, scenario))?.violation, violation);
  }

  async exampleOf(failure: Failure): Promise<Example | undefined> {
    const fingerprint = await this.fingerprintOf(failure);
    if (fingerprint === undefined) return undefined;
    const { scenario, failures } = this.campaign;
    const { baseSeed, runs } = seedsOf(this.campaign);
    const saved = savedRunOf(failure.scenario, scenario, this.catalogue);
    // The run is too large for a file.
    if (saved.run["plan"] === undefined) return undefined;
    const failing = failingSeeds(this.campaign);
    const digest = failures.find(({ seed }) => seed === failing?.[0])?.foundDigest;
    return {
      ...saved,
      fingerprint,
      ...(failing !== undefined &&
        digest !== undefined &&
        failing.length <= maxFailingSeeds && { seeds: { first: baseSeed, last: baseSeed + runs - 1, failing, digest } }),
    };
  }

  /**
   * A second bug beside a known one. Most edits change which seeds fail, so a seed that fails only now counts if every known failing seed
   * still fails, the first of them in exactly the same way, and its own story is unlike the known ones.
   */
  async findAdded(failures: readonly Failure[]): Promise<{ failure: Failure; matches: Map<Example, Match> } | undefined> {
    const { baseSeed, runs } = seedsOf(this.campaign);
    const now = failingSeeds(this.campaign);
    const before = this.known.find(({ example }) => example?.seeds !== undefined)?.example?.seeds;
    if (now === undefined || before === undefined) return undefined;
    const isInBoth = (seed: number): boolean =>
      seed >= Math.max(baseSeed, before.first) && seed <= Math.min(baseSeed + runs - 1, before.last);
    const seeds = now.filter((one) => isInBoth(one) && !before.failing.includes(one));
    if (seeds.length === 0 || before.failing.some((one) => isInBoth(one) && !now.includes(one))) return undefined;
    if ((await this.runOf(before.failing[0]!))?.digest !== before.digest) return undefined;
    // Shrinking may end at the known bug, so several seeds are tried.
    for (const seed of seeds.slice(0, maxAddedSeeds)) {
      const failure = await this.shrunkFailureOf(seed, failures);
      const found = failure && (await this.fingerprintOf(failure));
      if (failure === undefined || found === undefined) continue;
      const candidates = this.candidatesFor(failure);
      const isLike = ({ signature, example: { fingerprint } }: Recorded): boolean =>
        signature === failure.signature && fingerprint.needsFaults === found.needsFaults && resembles(fingerprint, found);
      if (candidates.length > 0 && !candidates.some(isLike))
        return { failure, matches: new Map(candidates.map(({ example }) => [example, "added"])) };
    }
    return undefined;
  }

  private async runOf(firstSeed: number, scenario = this.campaign.scenario): Promise<Run | undefined> {
    return (await runBatch(this.executor, { kind: "batch", scenario, firstSeed, count: 1, once: true }))?.[0];
  }

  /** Undefined if the campaign shrinks nothing, or the seed has an expected violation. */
  private async shrunkFailureOf(seed: number, failures: readonly Failure[]): Promise<Failure | undefined> {
    const group = failures.find((one) => one.seed === seed) ?? failures.find(({ otherSeeds }) => otherSeeds.includes(seed));
    if (group === undefined || group.shrinkRuns === 0) return undefined;
    if (group.seed === seed) return group;
    const run = await this.runOf(seed);
    if (run?.violation === undefined) return undefined;
    const task = {
      kind: "failure",
      scenario: this.campaign.scenario,
      run,
      budget: shrinkBudget(false),
      analyses: false,
    } as const;
    return { ...(await shrinkFailure(this.executor, task, this.catalogue)), otherSeeds: [] };
  }

  private candidatesFor({ violation }: Failure): Recorded[] {
    const withCause = this.known.filter(({ cause }) => coversCause(cause, causesOf(violation)));
    return withCause.flatMap(({ check, signature, example }) =>
      check === kindOf(violation) && example !== undefined && signature !== undefined ? { signature, example } : [],
    );
  }

  private async recurrenceOf({ signature, example }: Recorded, failure: Failure): Promise<Recurrence | Unusable> {
    const { scenario: own } = this.campaign;
    const loaded = isUnfinished(failure.run)
      ? loadSavedRun(example, own, this.catalogue)
      : scenarioOf(example, failure.scenario, own, this.catalogue);
    if ("error" in loaded) return loaded;
    const task = { kind: "recurrence", shape: shapeIn(signature), known: example.fingerprint } as const;
    const run = async (scenario: Scenario): Promise<Recurrence | Unusable> =>
      (await unlessHung(this.executor.submit({ ...task, scenario }))) ?? unfinished;
    const result = await run(loaded);
    // Releases up to 0.10.0 did not save how Linux servers had started.
    const isStartOpen = loaded.start !== undefined && (example.run["start"] ?? own.start) === undefined;
    if (result === "recurs" || !isStartOpen) return result;
    return run({ ...loaded, start: loaded.start === "warm" ? "first" : "warm" });
  }

  /** Undefined for a failure that was not shrunk, because its story has nearly every step. */
  private async fingerprintOf(failure: Failure): Promise<Fingerprint | undefined> {
    if (failure.shrinkRuns > 0 && !this.fingerprints.has(failure))
      this.fingerprints.set(failure, await unlessHung(this.executor.submit({ kind: "fingerprint", scenario: failure.scenario })));
    return this.fingerprints.get(failure);
  }
}

function matchOf(
  recurrence: Recurrence,
  { signature, example }: Recorded,
  failure: Failure,
  found: Fingerprint | undefined,
): Match {
  const known = example.fingerprint;
  const hasSameSignature = failure.signature === signature;
  switch (recurrence) {
    case "recurs":
      return found === undefined || hasSameSignature ? "same" : "other-story";
    case "retimed":
      if (found === undefined) return "not-shrunk";
      return hasSameSignature || resembles(known, found) ? "similar-story" : "gone";
    case "gone":
      return found !== undefined && hasSameSignature && hasSameSteps(known, found) ? "same" : "gone";
  }
}

/**
 * One bug can break an invariant in several ways, and a baseline lists those that its own seeds showed. So another way may be the known bug
 * if its seed is new and its story has the known steps. Other checks name a cause, such as an error's type, so theirs must be equal.
 */
function mayBeOtherSymptom(
  { seeds, fingerprint }: Example,
  { seed, violation }: Failure,
  found: Fingerprint | undefined,
): boolean {
  // Shrinking may have changed the way in which this very seed fails.
  if (found === undefined) return violation.code === undefined && seeds?.failing.includes(seed) === true;
  const isNewSeed = seeds !== undefined && (seed < seeds.first || seed > seeds.last);
  return violation.family === "invariant" && isNewSeed && resembles(fingerprint, found);
}

function resembles(known: Fingerprint, found: Fingerprint): boolean {
  return missingShare(known.steps, found.steps) <= maxMissingShare;
}

function hasSameSteps(one: Fingerprint, other: Fingerprint): boolean {
  return one.steps === other.steps && one.needsFaults === other.needsFaults && one.losesWrites === other.losesWrites;
}

/** In ascending order. It includes unconfirmed stalls. Undefined unless the runs are independent, all others have a verdict, and the campaign has kept every failing seed. */
function failingSeeds(campaign: Campaign): number[] | undefined {
  const { failures, unknown, unconfirmedStalls = [] } = campaign;
  const probable = unconfirmedStalls.flatMap(({ seeds, isRefuted }) => (isRefuted ? [] : seeds));
  if (!hasFailureRates(campaign) || unknown > probable.length || failures.some(({ moreSeeds }) => moreSeeds !== undefined))
    return undefined;
  return [...new Set([...probable, ...failures.flatMap(({ seed, otherSeeds }) => [seed, ...otherSeeds])])].sort((a, b) => a - b);
}
