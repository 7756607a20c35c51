/** Replays the counterexamples of a baseline on the current code, and compares the stories of failures with theirs. */

import { type Fingerprint, missingShare, type Recurrence } from "../../../run/failure/fingerprint.ts";
import { qualifiedCheck, violationShape } from "../../../run/failure/identity.ts";
import { longestDurations } from "../../../run/failure/regression.ts";
import { shapeIn } from "../../../run/failure/signature.ts";
import { shapeOfSymptom } from "../../../run/failure/symptom.ts";
import { withKnown } from "../../../run/known-findings.ts";
import type { Violation } from "../../../run/run.ts";
import type { Scenario } from "../../../scenario/index.ts";
import { loadSavedRun, savedRunOf, type Unusable } from "../../../scenario/saved-runs.ts";
import { withViolatedCheck } from "../../../scenario/stored/edition.ts";
import type { Campaign, Failure } from "../../campaign.ts";
import { isOfOtherEdition } from "../editions.ts";
import { coversOrigin, fieldsOf } from "../entries.ts";
import type { Example, Replay } from "../evidence.ts";
import type { BaselineEntry } from "../file.ts";
import { endsRun } from "../known-seeds.ts";
import { occurrencesIn } from "../recorded-seeds.ts";
import type { Runner } from "./runner.ts";

type Recorded = BaselineEntry & { readonly signature: string; readonly example: Example };

/** A story resembles the known one if it lacks at most this share of its steps. */
const maxMissingShare = 0.3;

export const unfinished: Unusable = { error: "its run did not end" };

export class Comparer {
  private readonly runner: Runner;
  private readonly campaign: Campaign;
  private readonly known: readonly BaselineEntry[];
  private readonly recurrences = new Map<Example, Recurrence | Unusable>();
  private readonly fingerprints = new Map<Failure, Fingerprint | undefined>();

  constructor(runner: Runner, campaign: Campaign, known: readonly BaselineEntry[]) {
    this.runner = runner;
    this.campaign = campaign;
    this.known = known;
  }

  /** The replay of each known counterexample that may be of the same bug. */
  async compare(failure: Failure): Promise<Map<Example, Replay>> {
    const replays = new Map<Example, Replay>();
    const candidates = this.candidatesFor(failure);
    const found = candidates.length === 0 ? undefined : await this.fingerprintOf(failure);
    for (const known of candidates) {
      const error = hasShape(known, failure.violation) ? "same" : mayBeOtherSymptom(known, failure, found) ? "related" : "other";
      const story = found && compareStories(known, failure, found);
      const compared = { error, story, isOfOtherEdition: isOfOtherEdition(known.example.run) } as const;
      if (error !== "other") replays.set(known.example, { result: await this.recurrenceOf(known), ...compared });
      else if (found === undefined) replays.set(known.example, { result: undefined, error });
    }
    for (const known of this.known.filter(isRecorded))
      if (differsInNames(known, failure) && (await this.recurrenceOf(known)) === "stale")
        replays.set(known.example, { result: "stale", error: "renamed" });
    return replays;
  }

  /** What the counterexample of this entry does now. Undefined if it has none. */
  async resultOf(known: BaselineEntry): Promise<Replay["result"]> {
    return isRecorded(known) ? this.recurrenceOf(known) : undefined;
  }

  /** Why the run of the entry's counterexample is not a pass, as a predicate. Undefined if it passes, or if there is none. */
  async whyNoPass({ example, check }: BaselineEntry): Promise<string | undefined> {
    const loaded = example && this.load(example);
    if (loaded === undefined) return undefined;
    if ("error" in loaded) return `could not be run: ${loaded.error}`;
    // A violation of another check hides nothing if the run goes on after it.
    const others = (this.campaign.findings ?? []).filter(({ kind, violation }) => kind !== check && !endsRun(violation, loaded));
    const scenario = withKnown(
      loaded,
      others.map(({ violation }) => violation),
    );
    const run = await this.runner.seed(scenario, loaded.explicit!.seed);
    const violation = run?.violation;
    if (violation === undefined) return run?.verdict === "valid" ? undefined : "could not be judged";
    if (qualifiedCheck(violation) === check && (await this.isReworded(example!, scenario, violation))) return undefined;
    return `does not pass: it violates ${qualifiedCheck(violation)}, which may hide the bug`;
  }

  /** Whether the counterexample fails exactly as it did, apart from the words of its error, and a failure of the campaign has those words. */
  private async isReworded(example: Example, scenario: Scenario, violation: Violation): Promise<boolean> {
    if (!this.campaign.failures.some((failure) => violationShape(failure.violation) === violationShape(violation))) return false;
    return (await this.runner.task({ kind: "fingerprint", scenario }))?.outcome === example.fingerprint.outcome;
  }

  /** Whether the counterexamples of all these entries now pass, although their runs show no change of timing. */
  async passUnchanged(entries: readonly BaselineEntry[]): Promise<boolean> {
    for (const known of entries) if (!isRecorded(known) || (await this.replay(known, true)) !== "gone") return false;
    return true;
  }

  /**
   * Whether a known bug may explain the shrunk story. It must need no lost write that the known one does without. If its check has
   * reported another error, it must also have the known steps. `isCalmer`: most seeds now fail before any fault, and no recorded one did.
   */
  async mayBeKnown(failure: Failure, isCalmer: boolean): Promise<boolean> {
    const found = await this.fingerprintOf(failure);
    const explains = (known: Recorded): boolean =>
      !(isCalmer && known.example.fingerprint.needsFaults) &&
      !losesMore(known.example.fingerprint, found!) &&
      (hasShape(known, failure.violation) || resembles(known.example.fingerprint, found!));
    return found !== undefined && this.candidatesFor(failure).some(explains);
  }

  /** Whether the shrunk story needs its faults, and one of them loses a write. */
  async needsLoss(failure: Failure): Promise<boolean> {
    const found = await this.fingerprintOf(failure);
    return found?.losesWrites === true && found.needsFaults;
  }

  /** Whether the shrunk story has the signature or most of the steps of a known one, and needs no further lost write. */
  async hasKnownStory(failure: Failure): Promise<boolean> {
    const found = await this.fingerprintOf(failure);
    const isKnown = (known: Recorded): boolean =>
      compareStories(known, failure, found!) !== "different" && !losesMore(known.example.fingerprint, found!);
    return found !== undefined && this.candidatesFor(failure).some(isKnown);
  }

  async exampleOf(failure: Failure): Promise<Example | undefined> {
    const fingerprint = await this.fingerprintOf(failure);
    if (fingerprint === undefined) return undefined;
    const saved = savedRunOf(
      withViolatedCheck(failure.scenario, failure.violation.check),
      this.campaign.scenario,
      this.runner.catalogue,
    );
    // The run may be too large for a file.
    return saved.run["plan"] === undefined ? undefined : { ...saved, fingerprint };
  }

  private candidatesFor(failure: Failure): Recorded[] {
    return this.known
      .filter(isRecorded)
      .filter((known) => known.check === qualifiedCheck(failure.violation) && coversOrigin(known, fieldsOf(failure)));
  }

  private load(example: Example): Scenario | Unusable {
    const { scenario } = this.campaign;
    const loaded = loadSavedRun(example, scenario, this.runner.catalogue);
    if ("error" in loaded) return loaded;
    return { ...loaded, recorded: { search: { longestUs: longestDurations(scenario, loaded, this.runner.catalogue) } } };
  }

  private async recurrenceOf(known: Recorded): Promise<Recurrence | Unusable> {
    const { example } = known;
    if (!this.recurrences.has(example)) this.recurrences.set(example, await this.replay(known));
    return this.recurrences.get(example)!;
  }

  private async replay(known: Recorded, isExact = false): Promise<Recurrence | Unusable> {
    const { signature, example } = known;
    const loaded = this.load(example);
    if ("error" in loaded) return loaded;
    const task = { kind: "recurrence", shape: shapeIn(signature), known: example.fingerprint, isExact } as const;
    // Another finding of the campaign may now come first, and end the run.
    const others = (this.campaign.findings ?? []).filter(({ kind }) => !task.shape.startsWith(kind));
    const violations = others.map(({ violation }) => violation);
    return (await this.runner.task({ ...task, scenario: withKnown(loaded, violations) })) ?? unfinished;
  }

  /** Undefined for a failure that was not shrunk, because its story has nearly every step. */
  private async fingerprintOf(failure: Failure): Promise<Fingerprint | undefined> {
    if (failure.shrinkRuns > 0 && !this.fingerprints.has(failure))
      this.fingerprints.set(failure, await this.runner.task({ kind: "fingerprint", scenario: failure.scenario }));
    return this.fingerprints.get(failure);
  }
}

function isRecorded(known: BaselineEntry): known is Recorded {
  return known.signature !== undefined && known.example !== undefined;
}

/** Whether the failure is the known one, except where its check or its error names a message or a fact. */
function differsInNames(known: Recorded, failure: Failure): boolean {
  const { names = [] } = known.example.fingerprint;
  if (names.length === 0 || hasShape(known, failure.violation) || !coversOrigin(known, fieldsOf(failure))) return false;
  const parts = shapeIn(known.signature).split(new RegExp(`(?<![\\w-])(?:${names.map(RegExp.escape).join("|")})(?![\\w-])`));
  return new RegExp(`^${parts.map(RegExp.escape).join("[^:]+")}$`).test(violationShape(failure.violation));
}

/** Whether the check has failed in this way before: in the counterexample, or in one of the recorded seeds. */
function hasShape({ check, signature, seeds }: Recorded, violation: Violation): boolean {
  const shape = violationShape(violation);
  const symptoms = Object.keys(seeds?.symptoms ?? {});
  return shapeIn(signature) === shape || symptoms.some((symptom) => shapeOfSymptom(check, symptom) === shape);
}

function compareStories({ signature, example }: Recorded, failure: Failure, found: Fingerprint): Replay["story"] {
  if (failure.signature === signature) return hasSameSteps(example.fingerprint, found) ? "identical" : "similar";
  return resembles(example.fingerprint, found) ? "similar" : "different";
}

/**
 * One bug can break an invariant in several ways, and a baseline lists those that its own seeds showed. So another way may be the known bug
 * if its seed is new and its story has the known steps. Other checks name a cause, such as an error's type, so theirs must be equal.
 */
function mayBeOtherSymptom(known: Recorded, { seed, violation }: Failure, found: Fingerprint | undefined): boolean {
  const { example, seeds } = known;
  // Shrinking may have changed the way in which this very seed fails.
  if (found === undefined) return violation.code === undefined && occurrencesIn([seeds]).has(seed);
  const isNewSeed = seeds !== undefined && (seed < seeds.first || seed > seeds.last || isOfOtherEdition(seeds));
  return violation.family === "invariant" && isNewSeed && resembles(example.fingerprint, found);
}

function resembles(known: Fingerprint, found: Fingerprint): boolean {
  return missingShare(known.steps, found.steps) <= maxMissingShare;
}

function losesMore(known: Fingerprint, found: Fingerprint): boolean {
  return found.losesWrites === true && known.losesWrites !== true;
}

function hasSameSteps(one: Fingerprint, other: Fingerprint): boolean {
  return one.steps === other.steps && one.needsFaults === other.needsFaults && one.losesWrites === other.losesWrites;
}
