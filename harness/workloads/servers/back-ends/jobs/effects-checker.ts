/** The check of `jobs` with `effects`: every accepted job has each effect once and in order, and no other job has one twice. */

import type { Checker, Finding } from "../../../../check/checkers/checker.ts";
import { anomalyEvidence } from "../../../../check/checkers/consistency.ts";
import type { Recording } from "../../../../check/checkers/recording.ts";
import type { JobEffect } from "../../../../check/servers/jobs.ts";
import { describeWait } from "./late-jobs.ts";
import { earlyEffectOf, isAccepted, type Job, jobsOf, missingEffectOf, repeatedEffectOf } from "./ledger.ts";

export interface EffectSettings {
  readonly effects: readonly string[];
  readonly field: string;
}

interface Problem {
  readonly code: "repeated" | "out-of-order" | "lost";
  readonly job: Job;
  readonly effect: string;
  /** It continues "order 1003 was". */
  readonly text: string;
  readonly atUs: number;
}

/** What the user calls a job: "order" for the field `order`, `orderId` or `metadata[order_id]`. */
export function nounOf(field: string): string {
  const name = field.match(/\w+/g)?.at(-1) ?? "";
  return name.replace(/(?:_id|Id|ID)$|^id$/, "") || "job";
}

/** The problems that no later effect can undo. */
export function wrongEffectsOf(job: Job, names: readonly string[]): Problem[] {
  const [repeated, early] = [repeatedEffectOf(job), earlyEffectOf(job, names)];
  const problem = (code: Problem["code"], { name, atUs }: JobEffect, text: string): Problem[] => [
    { code, job, effect: name, text, atUs },
  ];
  return [
    ...(repeated ? problem("repeated", repeated, `${repeated.name} twice.`) : []),
    ...(early ? problem("out-of-order", early.effect, `${early.effect.name} before it was ${early.skipped}.`) : []),
  ];
}

function findLost(jobs: readonly Job[], names: readonly string[], { jobWork, endUs }: Recording): Problem | undefined {
  const job = jobs.find((one) => isAccepted(one) && missingEffectOf(one, names) !== undefined);
  if (job === undefined || jobWork?.givenUp === undefined) return undefined;
  const effect = missingEffectOf(job, names)!;
  const done = ["accepted", ...job.effects.map(({ name }) => name)];
  const text = `${done.join(" and ")}, but ${jobWork.givenUp.reason === "budget" ? "not yet" : "never"} ${effect}. ${describeWait(jobWork.givenUp)}`;
  return { code: "lost", job, effect, text, atUs: jobWork.givenUp.release?.atUs ?? endUs };
}

/** Says why the effects cannot be assigned to jobs, which is an error of the set-up. */
export function describeUnnamed(
  jobs: readonly Job[],
  all: readonly JobEffect[],
  { effects, field }: EffectSettings,
): string | undefined {
  const advice = `send the number of the submitted job in that field, or name another with \`field\`; a route can name a segment of the path, as in "POST /orders/:${field}/charges"`;
  const unnamed = all.find(({ job }) => job === undefined);
  if (unnamed !== undefined) return `the effect ${unnamed.name} has no field "${field}", so its job is not known; ${advice}`;
  for (const name of effects) {
    const having = jobs.filter((job) => job.effects.some((effect) => effect.name === name));
    if (having.length > 0 && having.every(({ submit }) => submit === undefined))
      return `the effect ${name} has only values such as "${having[0]!.id}" in its field "${field}", which no client has submitted; ${advice}`;
  }
  return undefined;
}

const sentenceOf = ({ job, text }: Problem, field: string): string => `${nounOf(field)} ${job.id} was ${text}`;

function violationOf(problem: Problem, check: string, field: string, recording: Recording): Finding {
  const { code, job, effect, atUs } = problem;
  const sentence = sentenceOf(problem, field);
  const operations = job.submit === undefined ? [] : [recording.history.indexOf(job.submit)];
  return {
    verdict: "invalid",
    violation: { family: "checker", check, sentence, code, data: { anomaly: code, job: job.id, effect }, atUs },
    evidence: () => anomalyEvidence([{ name: code, sentence, operations }]),
  };
}

export function effectsChecker(settings: EffectSettings): Checker {
  const { effects: names, field } = settings;
  const name = "done-once";
  return {
    name,
    demands: "Every job that was accepted has each effect exactly once, in the listed order. No other job has one twice.",
    judge(recording): Finding {
      const effects = recording.jobWork?.effects ?? [];
      const jobs = jobsOf(recording.history, effects);
      const unnamed = describeUnnamed(jobs, effects, settings);
      if (unnamed !== undefined) return { verdict: "unknown", sentence: unnamed, code: "cannot-host" };
      const [wrong] = jobs.flatMap((job) => wrongEffectsOf(job, names)).sort((a, b) => a.atUs - b.atUs);
      const problem = wrong ?? findLost(jobs, names, recording);
      if (problem?.code === "lost" && recording.jobWork?.givenUp?.reason === "budget")
        return { verdict: "unknown", sentence: sentenceOf(problem, field), code: "run-too-long" };
      if (problem !== undefined) return violationOf(problem, name, field, recording);
      const settledAtUs = recording.jobWork?.settledAtUs ?? Number.POSITIVE_INFINITY;
      const awaited = jobs.filter((job) => isAccepted(job) && job.submit!.invokedAtUs < settledAtUs);
      if (awaited.every((job) => missingEffectOf(job, names) === undefined))
        return { verdict: "valid", sentence: "Every job that was accepted had each effect once." };
      return { verdict: "unknown", sentence: "The run ended before all accepted jobs were done.", code: "not-answered" };
    },
  };
}
