/** Joins the submits of a history with the effects that name their jobs. The driver and the checker of `effects` share it. */

import type { RecordedOperation } from "../../../../check/checkers/recording.ts";
import type { JobEffect } from "../../../../check/servers/jobs.ts";

export interface Job {
  readonly id: string;
  /** Undefined if no client has submitted it. */
  readonly submit: RecordedOperation | undefined;
  /** In the order of their times. */
  readonly effects: readonly JobEffect[];
}

/** The submitted jobs in the order of the history, and then any others. */
export function jobsOf(history: readonly RecordedOperation[], effects: readonly JobEffect[]): Job[] {
  const byJob = Map.groupBy(effects, ({ job }) => job);
  const submits = new Map<string, RecordedOperation>();
  for (const one of history) {
    const id = String(one.input["job"]);
    if (one.input.f === "submit" && submits.get(id)?.outcome !== "ok") submits.set(id, one);
  }
  const ids = new Set([...submits.keys(), ...byJob.keys()].filter((id) => id !== undefined));
  return [...ids].map((id) => ({ id, submit: submits.get(id), effects: byJob.get(id) ?? [] }));
}

export const isAccepted = ({ submit }: Job): boolean => submit?.outcome === "ok";

/** The first of `names` that the job has not had. */
export function missingEffectOf({ effects }: Job, names: readonly string[]): string | undefined {
  return names.find((name) => !effects.some((effect) => effect.name === name));
}

/** The first effect that the job has had before. */
export function repeatedEffectOf({ effects }: Job): JobEffect | undefined {
  return effects.find(({ name }, i) => effects.findIndex((other) => other.name === name) < i);
}

/** The first effect of an accepted job that has come too early, and the name of the one that should have preceded it. */
export function earlyEffectOf(job: Job, names: readonly string[]): { effect: JobEffect; skipped: string } | undefined {
  const firsts = job.effects.filter(({ name }, i) => job.effects.findIndex((other) => other.name === name) === i);
  const place = isAccepted(job) ? firsts.findIndex(({ name }, i) => name !== names[i]) : -1;
  return place < 0 ? undefined : { effect: firsts[place]!, skipped: names[place]! };
}

/** The value of a field, which may be a path such as "metadata.order". A form writes that as "metadata[order]". Undefined unless it is a number or a text. */
export function jobIn(data: unknown, field: string): string | undefined {
  const nested = field.split(".").reduce((part, name) => Object(part)[name], data);
  const value: unknown = Object(data)[field] ?? nested ?? Object(data)[field.replace(/\.([^.]+)/g, "[$1]")];
  return typeof value === "string" || typeof value === "number" ? String(value) : undefined;
}
