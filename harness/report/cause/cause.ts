/**
 * Explains why a run failed: a headline, the few events that led to the failure with what they changed, and what the correct code
 * does.
 */

import type { TracedRun } from "../../run/run.ts";
import { definedFields } from "../../text/fields.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { Words } from "../reporter.ts";
import { adviceOf } from "../words/findings.ts";
import { operationWords } from "../words/operations.ts";
import { visible } from "../words/text.ts";
import { headline } from "./headline.ts";
import { type Narrator, narratorOf } from "./kinds.ts";
import type { Account, Cause } from "./model.ts";
import { neededFaultsSentence } from "./needed-faults.ts";
import { findDeparture } from "./right-code.ts";
import { sliceSteps } from "./slice/index.ts";
import { stallOf } from "./stall/index.ts";
import { missingStateSentence } from "./state-changes.ts";
import type { CauseStep } from "./step.ts";
import { trailOf } from "./trail/index.ts";
import { trailSentence } from "./trail/words.ts";
import { withVersionSteps } from "./versions.ts";

/**
 * Explains the violation of a run, or returns undefined if the run has no violation. `words` describes operations and messages.
 * For a mutant, `correct` is the run of the same plan and seed with the correct code. `isMinimal` means that shrinking has shown
 * every fault of the run to be necessary, and `isShrunk` means that shrinking has at least begun.
 */
export function causeOf(
  run: TracedRun,
  words: Words,
  correct?: TracedRun,
  isMinimal = false,
  isShrunk = false,
  scenario: Pick<Scenario, "services"> = {},
): Cause | undefined {
  if (run.violation === undefined) return undefined;
  const narrator = narratorOf(run, words, scenario);
  return narrator.story(() => generalCause(run, narrator, correct, isMinimal, isShrunk));
}

/** The story that is made from the run's trace. */
function generalCause(
  run: TracedRun,
  narrator: Narrator,
  correct: TracedRun | undefined,
  isMinimal: boolean,
  isShrunk: boolean,
): Cause {
  const summary = headline(run, narrator.words)!;
  const { operations } = summary;
  const stall = stallOf(run, operations);
  const account = narrator.account({ summary, stall, isMinimal, isShrunk });
  const sections = [...(account.sections ?? []), ...(stall?.sections ?? [])];
  const trail = trailOf(run);
  // These failures become visible long after their cause, so their other sentences describe a later time.
  const showsLate = stall !== undefined || trail !== undefined;
  const findings = [showsLate ? neededFaultsSentence(run, isMinimal) : undefined, ...account.findings];
  const draft: Cause = definedFields({
    headline: headlineOf({ ...account, findings }),
    steps: account.steps ?? sliceSteps(run, operationWords(run, narrator.words), { operations, stall, isMinimal, correct }),
    sections: stall !== undefined || sections.length > 0 ? sections : undefined,
    departure: correct && findDeparture(correct, run),
    race: account.race,
    nearest: joinSentences([trailSentence(trail), ...account.remarks, missingStateSentence(run.states)]),
    ...adviceOf(run.violation!),
  });
  const cause = account.extend?.(draft, completeSteps(run, [])) ?? draft;
  return { ...cause, steps: completeSteps(run, cause.steps) };
}

const joinSentences = (sentences: Account["remarks"]): string | undefined => sentences.filter(Boolean).join(" ") || undefined;

function headlineOf({ sentence, findings }: Account): string {
  const rest = joinSentences(findings);
  return rest === undefined ? sentence : `${sentence.replace(/\.?$/, ".")} ${rest}`;
}

/** Sorts the steps by time, and adds the changes of version and the violation. */
function completeSteps(run: TracedRun, steps: readonly CauseStep[]): CauseStep[] {
  return [...withVersionSteps(run, steps).sort((a, b) => a.atUs - b.atUs || a.n - b.n), violationStep(run)];
}

/** A violation that was found after the run has no trace record. */
function violationStep({ violation, trace }: TracedRun): CauseStep {
  const { check, atUs } = violation!;
  const n = trace.find(({ kind }) => kind === "violation")?.n ?? 0;
  return { n, atUs, who: "", text: `${visible(check)} is violated`, changes: [], weight: "violation" };
}
