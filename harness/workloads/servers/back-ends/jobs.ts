/** jobs: clients submit jobs, which the app may run at any time, but must run exactly once. For a service, it is the round trip. */

import { Anomalies, type ConsistencyResult, show } from "../../../check/anomaly.ts";
import type { Checker } from "../../../check/checkers/checker.ts";
import { anomalyChecker } from "../../../check/checkers/consistency.ts";
import type { RecordedOperation, Recording } from "../../../check/checkers/recording.ts";
import { isFinalRequest } from "../../../check/final-requests.ts";
import { firstJobs, valueOfJob } from "../../../check/servers/requests.ts";
import { sessionsLast } from "../../../check/servers/sessions.ts";
import { lostFromOutput } from "../../lost-writes.ts";
import type { Timed } from "../../timed.ts";
import type { Op, RoundTripKind, Workload } from "../../workload.ts";
import { inBursts } from "./bursts.ts";
import { describeDoubt, doubtfulWrites, fatesIn, findLostValues } from "./read-values.ts";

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

/** Only a last read is made after the time to settle. */
const findLostAfterSettling: FindLosses = ({ history }, found) => {
  const submits = submitsIn(history);
  const lastReads = [...history.entries()].filter(
    ([, { input, output }]) => input.f === "done" && input["replica"] !== undefined && Array.isArray(output),
  );
  for (const [place, { output }] of lastReads) {
    const done = new Set(output as unknown[]);
    for (const [job, submitted] of submits)
      if (history[submitted]!.outcome === "ok" && !done.has(job))
        found.add("lost", [submitted, place], () => `Job ${show(job)} was accepted, but never done.`, [job]);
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

const base = inBursts<Op>({
  name: "jobs",
  doc: "Clients `submit` a `job`, which is a number. `done` returns the list of completed jobs, with one entry for each time that a job ran. Jobs have the settle time to finish.",
  operation: ({ number, choice }) => (choice < 50 ? submit(number) : { f: "done" }),
  read: { f: "done" },
  words: (op) => (op.f === "done" ? "done" : `submit job ${op["job"]}`),
});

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
function asRoundTrip(requestOf: (number: number) => Op, readsEachValue: boolean): Workload<Timed> {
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

function withBuiltInClient(readsEachValue: boolean): Workload<Timed> {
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

const variants: Readonly<Record<RoundTripKind, Workload<Timed>>> = {
  own: { ...asRoundTrip(submit, false), checkers: ownCheckers(lostAtDeadline((job) => `job ${job}`)) },
  list: withBuiltInClient(false),
  "each-value": withBuiltInClient(true),
};

export const jobs: Workload<Timed> = {
  ...base,
  findLostWrites: lostFromOutput({ write: "submit", field: "job", read: "done", valueIn: (job) => job }),
  checkers: ownCheckers(findLostAfterSettling, { lastReads: () => [{ f: "done" }] }),
  forRoundTrip: (kind) => variants[kind],
};
