/** Reads the values of a round trip outside the plan: as a proof without faults, and at the end of each run. */

import type { Settled } from "../../../check/checkers/recording.ts";
import { firstJobs } from "../../../check/servers/requests.ts";
import type { Cluster } from "../../../sim/index.ts";
import { type Healthy, recoveryLimitUs } from "../../../sim/servers/health.ts";
import { shortened } from "../../../text/data.ts";
import { formatUs } from "../../../text/units.ts";
import type { Op } from "../../../workloads/workload.ts";
import type { Setup } from "../../world.ts";
import { type ReadBack, type ReadBackOptions, type Reader, readBack } from "./read-back.ts";
import { hasFailed, paceUs, Sender } from "./sender.ts";

/** A value may appear in further places after it has first come back, so the proof counts again after this time, in µs. */
const restUs = 3_000_000;

function acknowledgedJobs({ operations }: Cluster): number[] {
  return operations.flatMap(({ op, outcome }) =>
    (op as Op).f === "submit" && outcome === "ok" ? Number((op as Op)["job"]) : [],
  );
}

function readValues(setup: Setup, cluster: Cluster, sender: Sender, options: Partial<ReadBackOptions> = {}): ReadBack {
  const { scenario, workload, healthy } = setup;
  const wait = (us: number): boolean => {
    cluster.linger(us);
    return cluster.stop === undefined;
  };
  const reader: Reader = {
    nowUs: () => cluster.nowUs,
    read(op) {
      if (cluster.stop !== undefined) return undefined;
      sender.sendNext(op);
      sender.awaitResponses();
      const last = cluster.operations.at(-1)!;
      return last.outcome === "ok" ? (last.output ?? []) : undefined;
    },
    wait,
  };
  return readBack(reader, {
    jobs: acknowledgedJobs(cluster),
    readsEachValue: workload.roundTrip!.readsEachValue,
    patienceUs: recoveryLimitUs(scenario.settleUs, healthy),
    shown: healthy?.timesShown,
    ...options,
  });
}

/** Returns the result of a client whose reads keep failing, if any. A job may be repeated until `fromUs`. */
export function awaitValues(setup: Setup, cluster: Cluster, fromUs: number): Settled | undefined {
  cluster.goOn();
  cluster.linger(Math.max(paceUs, fromUs - cluster.nowUs));
  const sinceUs = cluster.nowUs;
  const sender = new Sender(setup, cluster);
  const { unread } = readValues(setup, cluster, sender);
  const failure = sender.sent.findLast(hasFailed);
  if (unread.length === 0 || failure === undefined || cluster.stop !== undefined) return undefined;
  const last = sender.sent.slice(-8);
  return {
    fromUs: sinceUs,
    waitingClients: [{ client: failure.client.id, asking: setup.workload.describe(failure.op as Op, undefined), sinceUs }],
    failing: {
      id: failure.id,
      failed: last.filter(hasFailed).length,
      of: last.length,
      needsNoFault: cluster.firstEffectsUs.size === 0,
    },
  };
}

/** Returns the sentence for a read that lacks some of the values of a run without faults. */
export function describeMissingValues(missing: number, acknowledged: number, readsEachValue: boolean): string {
  const remedy = readsEachValue
    ? "if the service drops old entries, or a queue drops work under this load, raise that limit"
    : "if the list has pages or a maximum length, read each value by itself, as in `read: /items?name=$value`, or ask for a page of 10000 entries";
  return `\`read\` lacks ${missing} of ${acknowledged} acknowledged values even without any fault, so losses cannot be judged; ${remedy}`;
}

function describeNoValues({ scenario }: Setup, acknowledged: number): string {
  const waited = formatUs(recoveryLimitUs(scenario.settleUs, undefined));
  const causes =
    "check that `write` is not rejected with a 2xx page or a redirect, that a worker runs, and that the response of `read` has the value more often after the write than before; if the work takes longer, raise `settle`";
  return `\`read\` showed none of ${acknowledged} acknowledged values within ${waited}, without any fault; ${causes}`;
}

/** Checks in a run without faults that `read` shows each value that was written, and no other. It also counts how often. */
export function proveRoundTrip(
  setup: Setup,
  cluster: Cluster,
  mask = (text: string): string => text,
): Pick<Healthy, "calmFailures" | "timesShown"> {
  const { readsEachValue } = setup.workload.roundTrip!;
  const jobs = acknowledgedJobs(cluster);
  const sender = new Sender(setup, cluster);
  const read = (some: readonly number[], patienceUs?: number): ReadBack =>
    readValues(setup, cluster, sender, { jobs: some, shown: 1, ...(patienceUs !== undefined && { patienceUs }) });
  let result = read(jobs);
  if (result.found.size === jobs.length) {
    cluster.linger(restUs);
    result = read(jobs, restUs);
  }
  const { found, missing, unread } = result;
  if (cluster.stop !== undefined) return {};
  if (unread.length > 0) {
    const error = shortened(mask(sender.sent.findLast(hasFailed)?.reason ?? ""), 200);
    return { calmFailures: `\`read\` fails without any fault; the last error was: ${error}` };
  }
  if (found.size === 0 && missing.length > 1 && sender.sent.every(({ output }) => Object(output).length === 0))
    return { calmFailures: describeNoValues(setup, jobs.length) };
  if (missing.length > 0) return { calmFailures: describeMissingValues(missing.length, jobs.length, readsEachValue) };
  // A page may also list the earlier searches.
  if (readsEachValue && read([firstJobs.unwritten - 1], paceUs).found.size > 0)
    return {
      calmFailures:
        "`read` also shows a value that was never written, so it cannot show a loss; give it `contains`, with a text that only finished work has",
    };
  return { timesShown: Math.max(1, ...found.values()) };
}
