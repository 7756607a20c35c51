/** jobs: clients submit jobs, which the app may run at any time, but must run exactly once. For a service, it is the round trip. */

import { z } from "zod";
import { Anomalies, type ConsistencyResult, show } from "../../../../check/anomaly.ts";
import type { Checker } from "../../../../check/checkers/checker.ts";
import { anomalyChecker } from "../../../../check/checkers/consistency.ts";
import type { RecordedOperation, Recording } from "../../../../check/checkers/recording.ts";
import { isFinalRequest } from "../../../../check/final-requests.ts";
import { firstJobs, valueOfJob } from "../../../../check/servers/requests.ts";
import { sessionsLast } from "../../../../check/servers/sessions.ts";
import { lostFromOutput } from "../../../lost-writes.ts";
import { finalRequestNumber, type Timed, timed } from "../../../timed.ts";
import type { Op, RoundTripKind, Workload } from "../../../workload.ts";
import { inBursts } from "../bursts.ts";
import { describeDoubt, doubtfulWrites, fatesIn, findLostValues } from "../read-values.ts";
import { effectsChecker, nounOf } from "./effects-checker.ts";
import { EffectsDriver } from "./effects-driver.ts";
import { describeWait } from "./late-jobs.ts";
import { latestReadsIn, readingDriver } from "./read-again.ts";

type History = readonly RecordedOperation[];
type Describe = Workload["describe"];

/** How a system shows its losses. It adds them to `found`, and returns why that is not possible, if so. */
type FindLosses = (recording: Recording, found: Anomalies) => string | undefined;

const submit = (job: number): Op => ({ f: "submit", job });
const noFinalRead = "No final read got a response, so lost jobs could not be detected.";

/** Returns the place of each job's submission, unless that was refused. */
function submitsIn(history: History): Map<unknown, number> {
  return new Map(
    history.flatMap(({ input, outcome }, place) => (input.f === "submit" && outcome !== "fail" ? [[input["job"], place]] : [])),
  );
}

function findWrongEntries(history: History, allowsRepeats: boolean, found: Anomalies): void {
  const submits = submitsIn(history);
  for (const [place, { input, output, outcome }] of history.entries()) {
    if (input.f !== "done" || outcome !== "ok") continue;
    if (!Array.isArray(output)) {
      found.add("no-list", [place], () => `T1 should return a list of jobs, but returned ${show(output)}.`);
      continue;
    }
    const times = new Map<unknown, number>();
    for (const job of output) times.set(job, (times.get(job) ?? 0) + 1);
    for (const [job, count] of times) {
      const submitted = submits.get(job);
      const often = count === 2 ? "twice" : `${count} times`;
      if (submitted === undefined)
        found.add("unexpected", [place], () => `Job ${show(job)} was done, but was refused or never submitted.`, [job]);
      else if (count > 1 && !allowsRepeats)
        found.add("repeated", [submitted, place], () => `Job ${show(job)} was done ${often}, and should be done once.`);
    }
  }
}

/** Only a last read is made after the time to settle. A server that lacks a job is read again, and its latest list counts. */
const findLostAfterSettling: FindLosses = ({ history, jobWork }, found) => {
  const submits = submitsIn(history);
  const untilUs = jobWork?.givenUp?.release?.atUs ?? Number.POSITIVE_INFINITY;
  const lastReads = latestReadsIn(history.slice(0, history.findLastIndex(({ invokedAtUs }) => invokedAtUs < untilUs) + 1));
  const wait = jobWork?.givenUp === undefined ? "If it may come later, raise `settle`." : describeWait(jobWork.givenUp);
  for (const place of lastReads) {
    const done = new Set(history[place]!.output as unknown[]);
    for (const [job, submitted] of submits) {
      if (history[submitted]!.outcome !== "ok" || done.has(job)) continue;
      if (jobWork?.givenUp?.reason === "budget") return `Job ${show(job)} was accepted, but not yet done. ${wait}`;
      found.add("lost", [submitted, place], () => `Job ${show(job)} was accepted, but never done. ${wait}`, [job]);
    }
  }
  return lastReads.length === 0 ? noFinalRead : undefined;
};

function lostAtDeadline(nameOf: (job: number) => string): FindLosses {
  return (recording, found) => {
    const { history, withoutFaults, healAtUs, faultsEndUs = healAtUs } = recording;
    if (withoutFaults?.missingValues !== undefined) return withoutFaults.missingValues;
    const fates = fatesIn(history).filter(({ read }) => isFinalRequest(read));
    const doubtful = doubtfulWrites(recording);
    const lost = fates.find(({ write, times }) => times === 0 && !doubtful.includes(write));
    if (lost === undefined) return fates.length === 0 ? noFinalRead : describeDoubt(doubtful);
    const { write, read } = lost;
    const job = write.input["job"] as number;
    const waited = `${Math.floor((read.invokedAtUs - faultsEndUs) / 1_000_000)} s`;
    const sentence = `${nameOf(job)} was acknowledged at ${(write.returnedAtUs / 1_000_000).toFixed(3)} s, but was still missing ${waited} after the last fault had ended. If a queue delivers it again even later, raise \`settle\`.`;
    found.add("lost", [history.indexOf(write), history.indexOf(read)], () => sentence, [job]);
    return undefined;
  };
}

function jobChecker(about: Omit<Checker, "judge">, describe: Describe, find: FindLosses): Checker {
  return anomalyChecker(about, describe, (recording): ConsistencyResult => {
    const found = new Anomalies();
    const doubt = find(recording, found);
    const result = { consistency: about.name, anomalies: found.list() };
    const [first] = result.anomalies;
    if (first !== undefined) return { ...result, verdict: "invalid", reason: first.sentence };
    if (doubt !== undefined) return { ...result, verdict: "unknown", reason: doubt };
    return { ...result, verdict: "valid", reason: `Every job that was accepted was done${about.onRequest ? "" : " once"}.` };
  });
}

const once = {
  name: "done-once",
  demands: "Every job that was accepted is done by the end of the settle time, and none is done twice.",
};
export const atLeastOnce = {
  name: "done-at-least-once",
  demands: "Every job that was accepted is done in the end. For an HTTP service, each acknowledged value comes back.",
  onRequest: true,
} as const;

export interface JobSettings extends Timed {
  readonly effects?: readonly string[] | undefined;
  readonly field?: string | undefined;
}

const schema = z.strictObject({
  ...timed,
  effects: z
    .array(z.string(), { error: "expected a list of effects such as [charged, shipped]" })
    .min(1, { error: "expected at least one effect" })
    .describe("the effects of an `httpStub`, or other facts, that each accepted job must have exactly once, in this order")
    .meta({ examples: [["charged", "shipped"]] })
    .optional(),
  field: z
    .string({ error: "expected the name of a field such as order" })
    .min(1)
    .describe("with `effects`: the field in which an effect has the number of its job (default: job)")
    .meta({ examples: ["order", "metadata.order"] })
    .optional(),
});

const bursts = inBursts<Op>({
  name: "jobs",
  doc: "Clients `submit` a `job`, which is a number. `done` returns the list of completed jobs, with one entry for each time that a job ran. With `effects`, clients only submit, and the effects show what was done. Faults cover the time in which jobs work, and a late job is waited for.",
  operation: ({ number, choice }) => (choice < 50 ? submit(number) : { f: "done" }),
  read: { f: "done" },
  words: (op) => (op.f === "done" ? "done" : `submit job ${op["job"]}`),
});

const base: Workload<JobSettings> = {
  ...bursts,
  schema,
  check({ effects, field, ...settings }) {
    const twice = effects?.find((name, i) => effects.indexOf(name) < i);
    return [
      ...bursts.check(settings),
      ...(twice === undefined ? [] : [{ path: ["effects"], message: `the effect ${twice} is listed twice; list it once` }]),
      ...(field !== undefined && effects === undefined
        ? [{ path: ["field"], message: '"field" applies only with "effects"; remove it' }]
        : []),
    ];
  },
};

/** Returns the checkers of an app whose own `operate` lists the jobs. */
function ownCheckers(findLosses: FindLosses, more: Pick<Checker, "lastReads"> = {}): Checker[] {
  return [once, atLeastOnce].map((about) =>
    jobChecker({ ...about, ...more }, base.describe, (recording, found) => {
      findWrongEntries(recording.history, about !== once, found);
      return findLosses(recording, found);
    }),
  );
}

/** `requestOf` returns the request with this number. */
function asRoundTrip(requestOf: (number: number) => Op, readsEachValue: boolean): Workload<JobSettings> {
  return {
    ...base,
    roundTrip: { requestOf, writeOf: submit, readsEachValue },
    probes: (_settings, _client, round) => [requestOf(firstJobs.final + round)],
    onlyReads: ({ f }) => f === "done",
    findLostWrites: findLostValues,
    history: ({ f, job }, result) => ({ f, value: (f === "done" ? result : job) ?? null, ok: true }),
  };
}

const describeRequest: Describe = ({ f, job }, result) => {
  const value = typeof job === "number" ? ` ${valueOfJob(job)}` : "";
  const request = f === "request" ? f : `${f === "done" ? "read" : "write"}${value}`;
  if (!Array.isArray(result)) return result === undefined ? request : `${request} -> ${String(result)}`;
  if (job === undefined) return `${request} -> ${result.length} ${result.length === 1 ? "value" : "values"}`;
  return `${request} -> ${["missing", "found"][result.length] ?? `found ${result.length} times`}`;
};

/** One request in so many is a write, and the others go to the URL of `connect`. Each write costs several reads. */
const requestsPerWrite = 4;

function withBuiltInClient(readsEachValue: boolean): Workload<JobSettings> {
  const requestOf = (number: number): Op => (number % requestsPerWrite === 0 ? submit(number) : { f: "request" });
  const findLosses = lostAtDeadline((job) => `the value ${valueOfJob(job)}`);
  return {
    ...asRoundTrip(requestOf, readsEachValue),
    draw: (settings, clients) =>
      base.draw(settings, clients).map((all) => all.map((one) => (one.op.f === "done" ? { ...one, op: { f: "request" } } : one))),
    describe: describeRequest,
    checkers: [jobChecker(atLeastOnce, describeRequest, findLosses), sessionsLast],
  };
}

const variants: Readonly<Record<RoundTripKind, Workload<JobSettings>>> = {
  own: { ...asRoundTrip(submit, false), checkers: ownCheckers(lostAtDeadline((job) => `job ${job}`)) },
  list: withBuiltInClient(false),
  "each-value": withBuiltInClient(true),
};

/** With `effects`, jobs are numbered from here, so that a story can tell a job's number from the other numbers in a statement. */
const firstJob = 1_000;
/** It outlasts the lock of a common queue and the check for stalled jobs, which take 30 s each. */
const settleWithEffectsUs = 90_000_000;

function withEffects({ effects = [], field = "job" }: JobSettings): Workload<JobSettings> {
  const settings = { effects, field };
  return {
    ...base,
    followsWork: true,
    facts: effects,
    settleUs: settleWithEffectsUs,
    draw: (given, clients) =>
      base.draw(given, clients).map((all) => all.map((one, i) => ({ ...one, op: submit(firstJob + i + 1) }))),
    probes: (_settings, client, round) => [submit(finalRequestNumber(client, round))],
    describe: ({ job }, result) => `submit ${nounOf(field)} ${job}${result === undefined ? "" : " -> ok"}`,
    checkers: [effectsChecker(settings)],
    driver: (_settings, cluster, context) => new EffectsDriver(settings, cluster, context),
  };
}

export const jobs: Workload<JobSettings> = {
  ...base,
  followsWork: true,
  forSettings: (settings) => (settings.effects === undefined ? undefined : withEffects(settings)),
  driver: (_settings, cluster, context) => readingDriver(cluster, context),
  findLostWrites: lostFromOutput({ write: "submit", field: "job", read: "done", valueIn: (job) => job }),
  checkers: ownCheckers(findLostAfterSettling, { lastReads: () => [{ f: "done" }] }),
  forRoundTrip: (kind) => variants[kind],
};
