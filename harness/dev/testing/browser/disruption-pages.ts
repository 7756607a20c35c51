/** The pages with tables of disruptions or steps, made from data so that they need no server. */

import type { Campaign } from "../../../campaign/campaign.ts";
import { rowWith, searchWith } from "../../../campaign/testing/store.ts";
import type { Disruption, DisruptionName } from "../../../check/servers/disruptions.ts";
import type { Phase, Strip } from "../../../check/servers/strips.ts";
import { htmlDocument } from "../../../report/html/document.ts";
import { runPage } from "../../../report/html/run-page.ts";
import { suitePage } from "../../../report/html/suite-page.ts";
import { reportedRun } from "../../../report/reported-run.ts";
import type { PageParts } from "../../../report/reporter.ts";
import { run, scenario, setting, valid } from "../../../report/testing/sample.ts";

function rowOf(name: DisruptionName, label: string, outageMs: number, lost = 0): Disruption {
  const ready: Phase = { fromMs: -1_000, state: "ready" };
  const strip: Strip = {
    span: [-1_000, outageMs + 2_000],
    ok: [[outageMs, outageMs + 2_000, 20]],
    failed: [[0, 0, 1]],
    lost: Array.from({ length: lost }, (_, i) => [(i - lost) * 500, (i - lost) * 500, 1]),
    outage: [0, outageMs],
    servers: [
      {
        node: "release-redis-node-0",
        faults: [[0, name]],
        phases: [
          { ...ready, isPrimary: true },
          { fromMs: 0, state: "down" },
        ],
      },
      { node: "<img src=x>", faults: [], phases: [ready, { ...ready, fromMs: outageMs, isPrimary: true }] },
    ],
  };
  const resumption = { kind: "resumed", afterUs: outageMs * 1_000 } as const;
  return rowWith({ name, label, resumption, writes: { acknowledged: 20 + lost, lost }, strip });
}

function campaignOf(name: string, disruptions: readonly Disruption[]): Campaign {
  return {
    ...valid,
    scenario: { ...valid.scenario, case: name },
    metrics: { ...valid.metrics, search: searchWith({ disruptions }) },
  };
}

/** Returns the HTML of each page, by its name. */
export function disruptionPages(parts: PageParts): Record<string, string> {
  const pause = rowOf("pause", "primary is paused", 20_000);
  const lossy = [pause, rowOf("kill", "primary is killed", 5_000, 7)];
  const safe = [pause, rowOf("kill", "primary is killed", 5_000)];
  const suiteOf = (...campaigns: Campaign[]): string =>
    htmlDocument(suitePage({ campaigns, baseSeed: 1, interrupted: false }, setting), parts);
  const lostWrites = run.history
    .filter(({ outcome }) => outcome === "ok")
    .slice(0, 2)
    .map(({ id }) => id);
  const failure = reportedRun(scenario, { ...run, story: "servers", lostWrites });
  const stepFaults = [
    { step: "submit", runs: { "kill after": 2 } },
    { step: "<img src=x>", runs: { "kill after": 3, refusal: 0 } },
  ];
  return {
    "suite-table": suiteOf(campaignOf("lossy", lossy)),
    "suite-cases": suiteOf(campaignOf("lossy", lossy), campaignOf("<img src=y>", safe)),
    "suite-four-cases": suiteOf(...["a", "b", "c", "d"].map((name) => campaignOf(name, safe))),
    "suite-steps": suiteOf({ ...valid, metrics: { ...valid.metrics, stepFaults } }),
    "lost-writes": htmlDocument(runPage({ ...failure, disruptions: lossy }, setting), parts),
  };
}
