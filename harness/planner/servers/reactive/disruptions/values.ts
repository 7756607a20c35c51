/** Reads the values of a round trip at the end of each row, so that a loss can be assigned to its disruption. */

import { type Reader, readBack } from "../../../../worlds/servers/service-requests/read-back.ts";
import { paceUs } from "../../../../worlds/servers/service-requests/sender.ts";
import type { DisruptionRun } from "./disruption-run.ts";

/** It sends no write meanwhile, so the next disruption meets only its own. */
export function awaitRowValues({ stage, load, list, requests, overdueJobs }: DisruptionRun): void {
  const { roundTrip, timesShown } = requests.facts;
  if (roundTrip === undefined) return;
  const reader: Reader = {
    nowUs: () => stage.nowUs,
    read(op) {
      const dueUs = stage.nowUs + paceUs;
      const id = requests.perform(load.serverOf, op);
      load.finish([]);
      if (dueUs > stage.nowUs) stage.wait(dueUs - stage.nowUs);
      const response = id === undefined ? undefined : requests.responses.get(id);
      return response?.outcome === "ok" ? (response.output ?? []) : undefined;
    },
    wait(us) {
      stage.wait(us);
      return true;
    },
  };
  const { missing } = readBack(reader, {
    jobs: load.acknowledgedJobs,
    overdue: overdueJobs,
    readsEachValue: roundTrip.readsEachValue,
    patienceUs: list.recoveryUs,
    shown: timesShown,
  });
  for (const job of missing) overdueJobs.add(job);
}
