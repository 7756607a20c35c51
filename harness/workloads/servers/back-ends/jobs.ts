/** jobs: clients submit jobs, which the app may run at any time, but must run exactly once. */

import { Anomalies, type ConsistencyResult, show } from "../../../check/anomaly.ts";
import { anomalyChecker } from "../../../check/checkers/consistency.ts";
import type { Recording } from "../../../check/checkers/recording.ts";
import { lostFromOutput } from "../../lost-writes.ts";
import type { Timed } from "../../timed.ts";
import type { Workload } from "../../workload.ts";
import { inBursts } from "./bursts.ts";

type JobOp = { readonly f: "submit"; readonly job: number } | { readonly f: "done" };

const consistency = "done-once";

function checkDoneOnce({ history }: Recording): ConsistencyResult {
  const found = new Anomalies();
  const submits = new Map(
    history.flatMap(({ input, outcome }, place) => (input.f === "submit" && outcome !== "fail" ? [[input["job"], place]] : [])),
  );
  let isSettled = false;
  for (const [place, { input, output, outcome }] of history.entries()) {
    if (input.f !== "done" || outcome !== "ok") continue;
    if (!Array.isArray(output)) {
      found.add("no-list", [place], () => `T1 should return a list of jobs, but returned ${show(output)}.`);
      continue;
    }
    const times = new Map<unknown, number>();
    for (const job of output) times.set(job, (times.get(job) ?? 0) + 1);
    for (const [job, count] of times) {
      const submit = submits.get(job);
      if (submit === undefined)
        found.add("unexpected", [place], () => `Job ${show(job)} was done, but was refused or never submitted.`, [job]);
      else if (count > 1)
        found.add(
          "repeated",
          [submit, place],
          () => `Job ${show(job)} was done ${count === 2 ? "twice" : `${count} times`}, and should be done once.`,
        );
    }
    // Only a last read is made after the time to settle.
    if (input["replica"] === undefined) continue;
    isSettled = true;
    for (const [job, submit] of submits)
      if (history[submit]!.outcome === "ok" && !times.has(job))
        found.add("lost", [submit, place], () => `Job ${show(job)} was accepted, but never done.`, [job]);
  }
  const anomalies = found.list();
  if (anomalies.length > 0) return { consistency, verdict: "invalid", reason: anomalies[0]!.sentence, anomalies };
  if (!isSettled)
    return {
      consistency,
      verdict: "unknown",
      reason: "No final read got a response, so lost jobs could not be detected.",
      anomalies,
    };
  return { consistency, verdict: "valid", reason: "Every job that was accepted was done once.", anomalies };
}

const arbitrary = inBursts<JobOp>({
  name: "jobs",
  doc: "Clients `submit` a `job`, which is a number. `done` returns the list of completed jobs, with one entry for each time that a job ran. Jobs have the settle time to finish.",
  operation: ({ number, choice }) => (choice < 50 ? { f: "submit", job: number } : { f: "done" }),
  read: { f: "done" },
  words: (op) => (op.f === "done" ? "done" : `submit job ${op.job}`),
});

const demands = "Every job that was accepted is done by the end of the settle time, and none is done twice.";

export const jobs: Workload<Timed> = {
  ...arbitrary,
  findLostWrites: lostFromOutput({ write: "submit", field: "job", read: "done", valueIn: (job) => job }),
  checkers: [anomalyChecker({ name: consistency, demands, lastReads: () => [{ f: "done" }] }, arbitrary.describe, checkDoneOnce)],
};
