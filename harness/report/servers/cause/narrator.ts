/** What programs, apps and Linux servers add to the story of a failure. */

import { faultCount } from "../../../run/failure/shrink/shrink.ts";
import { isOfApp, type TracedRun } from "../../../run/run.ts";
import type { Account, Cause, Clues } from "../../cause/model.ts";
import type { CauseStep } from "../../cause/step.ts";
import { versionsSentence } from "../../cause/versions.ts";
import type { Words } from "../../reporter.ts";
import { operationWords } from "../../words/operations.ts";
import { lastLinesOf } from "../failure/last-lines.ts";
import { profilesSentence } from "./apps/pages.ts";
import { appStory } from "./apps/steps.ts";
import { goroutineStory } from "./goroutines.ts";
import { focusOf } from "./linux/focus.ts";
import { inspectionOf } from "./linux/inspection.ts";
import { lostWritesSentence, returnedPrimarySentence, settingAdvice, withDamage } from "./linux/lost-writes.ts";
import { roleSteps } from "./linux/roles.ts";
import { roomIn } from "./linux/room.ts";
import { type ServerOptions, serverSteps } from "./linux/steps.ts";
import { listAbridger } from "./linux/values.ts";

export function serverNarrator(run: TracedRun, given: Words): { words: Words; account(clues: Clues): Account } {
  if (run.story !== "servers") return { words: given, account: (clues) => accountOf(run, given, clues, (text) => text) };
  const abridge = listAbridger(run);
  const words: Words = { ...given, describe: (...all) => abridge(given.describeForServers?.(...all) ?? given.describe(...all)) };
  return { words, account: (clues) => accountOf(run, words, clues, abridge) };
}

function accountOf(run: TracedRun, words: Words, clues: Clues, abridge: (text: string) => string): Account {
  const { summary, stall, isMinimal, isShrunk } = clues;
  const { operations: named, culprit } = summary;
  const hasServers = run.story === "servers";
  const goroutines = goroutineStory(run, stall?.suspect);
  const { steps, race, difference, wrong, withTrail } = isOfApp(run) ? appStory(run, words, { named, culprit, isMinimal }) : {};
  const change = run.nearest?.change.kind;
  const overlap = race !== undefined && change === "apart" ? `"${race[0]}" and "${race[1]}" overlapped` : undefined;
  const needsAllFaults = hasServers && isMinimal && change === "without-fault" && faultCount(run.plan) > 1;
  const options = { named, wrong, silent: goroutines.deadlocked ?? stall?.suspect, isMinimal, isShrunk };
  const extend = (draft: Cause, fixedSteps: readonly CauseStep[]): Cause => {
    const cause = withServerEvidence(run, words, draft, fixedSteps, options);
    return { ...cause, steps: withTrail!(cause.steps) };
  };
  return {
    sentence: withDamage(run, abridge(summary.because?.(difference?.repeated ?? overlap) ?? summary.sentence)),
    findings: [goroutines.sentence ?? stall?.sentence, lostWritesSentence(run)],
    remarks: [
      steps && profilesSentence(run, steps),
      returnedPrimarySentence(run),
      versionsSentence(run) ?? difference?.sentence,
      needsAllFaults && "Removing any one of the faults makes this failure disappear.",
      diskModelSentence(run),
      addressSentence(run),
    ],
    sections: goroutines.sections,
    steps,
    race,
    extend: hasServers ? extend : undefined,
  };
}

/** Adds the evidence that only Linux servers have. The steps of `draft` are those of any app, the most important first. */
function withServerEvidence(
  run: TracedRun,
  words: Words,
  draft: Cause,
  fixedSteps: readonly CauseStep[],
  options: Omit<ServerOptions, "fits" | "output" | "roles">,
): Cause {
  const remedy = draft.remedy === undefined ? settingAdvice(run, focusOf(run, options).fromUs) : undefined;
  const roles = roleSteps(run);
  // Roles and advice take no room from the other steps, which would lose evidence where more is known.
  const room = roomIn({ ...draft, steps: fixedSteps }, lastLinesOf(run));
  const { steps, sections } = serverSteps(run, operationWords(run, words), draft.steps, { ...options, ...room, roles });
  return {
    ...draft,
    ...(remedy !== undefined && { remedy, isRemedyASetting: true }),
    ...(sections.length > 0 && { sections: [...sections, ...(draft.sections ?? [])] }),
    output: room.output,
    inspection: inspectionOf(run, options),
    steps: [...steps, ...roles],
  };
}

function diskModelSentence({ passesOnExt4, needsFirstStart }: TracedRun): string | undefined {
  if (needsFirstStart === true)
    return "The failure needs a power cut soon after the first start, before Linux has written back what the server wrote then. To leave such runs out, set `start: warm`.";
  if (passesOnExt4 === undefined) return undefined;
  return `The failure needs the strict disk model: it did not occur in ${passesOnExt4} runs with \`disk: ext4\`. Set that key if the program may rely on ext4.`;
}

function addressSentence({ needsNewAddress }: TracedRun): string | undefined {
  if (needsNewAddress !== true) return undefined;
  return "The failure needs a new address: the same run passes if every container keeps its own. Docker often reuses an address, but guarantees only an `ipv4_address`. Set that, or have the servers use each other's names and look them up again.";
}
