/** Why a run went wrong: a headline, the few events that led there with what they changed, and what the correct code does. */

import { faultCount } from "../../run/failure/shrink/shrink.ts";
import type { TracedRun } from "../../run/run.ts";
import { isOfApp } from "../../run/run.ts";
import type { Words } from "../reporter.ts";
import { addressSentence } from "../servers/cause/addresses.ts";
import { appStory } from "../servers/cause/apps/steps.ts";
import { diskModelSentence } from "../servers/cause/disk-model.ts";
import { goroutineStory } from "../servers/cause/goroutines.ts";
import { focusOf } from "../servers/cause/linux/focus.ts";
import { inspectionOf } from "../servers/cause/linux/inspection.ts";
import { lostWritesSentence, returnedPrimarySentence, settingAdvice, withDamage } from "../servers/cause/linux/lost-writes.ts";
import { roleSteps } from "../servers/cause/linux/roles.ts";
import { roomIn } from "../servers/cause/linux/room.ts";
import { type ServerOptions, serverSteps } from "../servers/cause/linux/steps.ts";
import { listAbridger } from "../servers/cause/linux/values.ts";
import { lastLinesOf } from "../servers/failure/last-lines.ts";
import { adviceOf } from "../words/findings.ts";
import { type OperationWords, operationWords } from "../words/operations.ts";
import { visible } from "../words/text.ts";
import { headline } from "./headline.ts";
import type { Cause } from "./model.ts";
import { findDeparture } from "./right-code.ts";
import { sliceSteps } from "./slice/index.ts";
import { stallOf } from "./stall/index.ts";
import { missingStateSentence } from "./state-changes.ts";
import type { CauseStep } from "./step.ts";
import { versionsSentence, withVersionSteps } from "./versions.ts";

/**
 * Explains the violation of a run, or returns undefined if it has none. `givenWords` describes operations and messages. For a
 * mutant, `correctRun` is the run of the same plan and seed with the correct code. `isMinimal`: shrinking has shown that every
 * fault of the run is needed. `isShrunk`: it has at least begun.
 */
export function causeOf(
  run: TracedRun,
  givenWords: Words,
  correctRun?: TracedRun,
  isMinimal = false,
  isShrunk = false,
): Cause | undefined {
  if (run.violation === undefined) return undefined;
  const hasServers = run.story === "servers";
  const abridge = hasServers ? listAbridger(run) : (text: string) => text;
  const wording: Words = hasServers
    ? { ...givenWords, describe: (...args) => abridge(givenWords.describeForServers?.(...args) ?? givenWords.describe(...args)) }
    : givenWords;
  const summary = headline(run, wording)!;
  const { operations, culprit } = summary;
  const stall = stallOf(run, operations);
  const goroutines = goroutineStory(run, stall?.suspect);
  const sections = [...goroutines.sections, ...(stall?.sections ?? [])];
  const words = operationWords(run, wording);
  const app = isOfApp(run) ? appStory(run, wording, { named: operations, culprit, isMinimal }) : undefined;
  const chosen = app?.steps ?? sliceSteps(run, words, { operations, stall, isMinimal, correct: correctRun });
  const departure = correctRun && findDeparture(correctRun, run);
  const { race, difference } = app ?? {};
  const needsOthers = hasServers && isMinimal && run.nearest?.change.kind === "without-fault" && faultCount(run.plan) > 1;
  const remarks = [
    returnedPrimarySentence(run),
    versionsSentence(run) ?? difference?.sentence,
    needsOthers && "Removing any one of the faults makes this failure disappear.",
    diskModelSentence(run),
    addressSentence(run),
    missingStateSentence(run.states),
  ];
  const nearest = remarks.filter(Boolean).join(" ") || undefined;
  const overlap =
    race !== undefined && run.nearest?.change.kind === "apart" ? `"${race[0]}" and "${race[1]}" overlapped` : undefined;
  const sentence = withDamage(run, abridge(summary.because?.(difference?.repeated ?? overlap) ?? summary.sentence));
  const findings = [goroutines.sentence ?? stall?.sentence, lostWritesSentence(run)].filter(Boolean).join(" ");
  const cause: Cause = {
    headline: findings === "" ? sentence : `${sentence.replace(/\.?$/, ".")} ${findings}`,
    steps: chosen,
    ...((stall !== undefined || sections.length > 0) && { sections }),
    ...(departure && { departure }),
    ...(race && { race }),
    ...(nearest !== undefined && { nearest }),
    ...adviceOf(run.violation),
  };
  if (!hasServers) return { ...cause, steps: completeSteps(run, chosen) };
  const finding = { named: operations, wrong: app?.wrong, silent: goroutines.deadlocked ?? stall?.suspect };
  return causeOfServers(run, words, cause, { ...finding, isMinimal, isShrunk });
}

/** In the order of time, with the changes of version and the violation. */
function completeSteps(run: TracedRun, steps: readonly CauseStep[]): CauseStep[] {
  return [...withVersionSteps(run, steps).sort((a, b) => a.atUs - b.atUs || a.n - b.n), violationStep(run)];
}

/** Adds the evidence that only Linux servers have. The steps of `general` are those of any app, the most important first. */
function causeOfServers(
  run: TracedRun,
  words: OperationWords,
  general: Cause,
  options: Omit<ServerOptions, "fits" | "output" | "roles">,
): Cause {
  const remedy = general.remedy === undefined ? settingAdvice(run, focusOf(run, options).fromUs) : undefined;
  const cause: Cause = { ...general, ...(remedy !== undefined && { remedy, isRemedyASetting: true }) };
  const roles = roleSteps(run);
  // Roles and advice take no room from the other steps, which would lose evidence where more is known.
  const room = roomIn({ ...general, steps: completeSteps(run, []) }, lastLinesOf(run));
  const { steps, sections } = serverSteps(run, words, general.steps, { ...options, ...room, roles });
  return {
    ...cause,
    ...(sections.length > 0 && { sections: [...sections, ...(general.sections ?? [])] }),
    output: room.output,
    inspection: inspectionOf(run, options),
    steps: completeSteps(run, [...steps, ...roles]),
  };
}

/** A violation that was found after the run has no trace record. */
function violationStep({ violation, trace }: TracedRun): CauseStep {
  const { check, atUs } = violation!;
  const n = trace.find(({ kind }) => kind === "violation")?.n ?? 0;
  return { n, atUs, who: "", text: `${visible(check)} is violated`, changes: [], weight: "violation" };
}
