/** The driver of `jobs` without `effects`: if a last read lacks an accepted job, it reads that server again for as long as the job may be late. */

import type { RecordedOperation, Settled } from "../../../../check/checkers/recording.ts";
import { finalRequestId } from "../../../../check/final-requests.ts";
import type { Cluster } from "../../../../sim/index.ts";
import type { DriverContext, RunDriver } from "../../../run-driver.ts";
import { LateJobs, lateJob, roughly } from "./late-jobs.ts";

type History = readonly RecordedOperation[];

/** The place in the history of each server's latest last read that has returned a list. */
export function latestReadsIn(history: History): number[] {
  const reads = [...history.entries()].filter(
    ([, { input, output }]) => input.f === "done" && input["replica"] !== undefined && Array.isArray(output),
  );
  return [...new Map(reads.map(([place, { input }]) => [input["replica"], place])).values()];
}

const acceptedIn = (history: History): History =>
  history.filter(({ input, outcome }) => input.f === "submit" && outcome === "ok");

const lacks = ({ output }: RecordedOperation, { input }: RecordedOperation): boolean =>
  !(output as unknown[]).includes(input["job"]);

/** The latest reads that lack an accepted job. */
function incompleteReadsIn(history: History): History {
  const accepted = acceptedIn(history);
  return latestReadsIn(history)
    .map((place) => history[place]!)
    .filter((read) => accepted.some((submit) => lacks(read, submit)));
}

/** A read shows only that a job has taken no longer than this. */
function longestJobUsIn(history: History): number | undefined {
  const reads = history.filter(({ input, output }) => input.f === "done" && Array.isArray(output));
  const timesUs = acceptedIn(history).flatMap((submit) => {
    const first = reads.find((read) => !lacks(read, submit));
    return first === undefined ? [] : first.returnedAtUs - submit.invokedAtUs;
  });
  return timesUs.length === 0 ? undefined : timesUs.reduce((a, b) => Math.max(a, b));
}

export function readingDriver(cluster: Cluster, context: DriverContext): Partial<RunDriver> {
  let late: LateJobs | undefined;
  let doneAtUs: number | undefined;
  let reads = 0;

  function readAgain(): boolean {
    for (const { input } of incompleteReadsIn(context.history())) {
      cluster.perform(context.clients[0]!, finalRequestId("late", reads++), input, () => cluster.finish());
      cluster.linger(2 * context.timeoutUs);
    }
    return incompleteReadsIn(context.history()).length === 0;
  }

  return {
    settle(phase): Settled {
      late = new LateJobs(cluster, context);
      const settled = phase.sendFinalRequests();
      const [read] = incompleteReadsIn(context.history());
      if (read === undefined || settled.waitingClients.length > 0 || context.isRealTime === true) return settled;
      const submit = acceptedIn(context.history()).find((one) => lacks(read, one))!;
      late.wait({ isDone: readAgain, longestJobUs: () => longestJobUsIn(context.history()), stepShare: 1 });
      if (late.givenUp !== undefined || cluster.stop !== undefined) return settled;
      doneAtUs = cluster.nowUs;
      const example = `job ${submit.input["job"]} was done within ${roughly(doneAtUs - submit.invokedAtUs)}`;
      return { ...settled, observations: [...(settled.observations ?? []), lateJob(example)] };
    },
    record: () => ({ jobWork: { effects: [], doneAtUs, givenUp: late?.givenUp } }),
  };
}
