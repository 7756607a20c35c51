/** Campaigns of Linux servers from runs that are written by hand, so that verdicts and notes can be tested without a simulation. */

import { protocols } from "../../../protocols/index.ts";
import type { Disruption } from "../../check/servers/disruptions.ts";
import { faults } from "../../faults/index.ts";
import { prepare } from "../../run/prepare.ts";
import type { Run } from "../../run/run.ts";
import type { SearchFigures } from "../../run/servers/metrics/search.ts";
import { type Catalogue, loadScenario, type Scenario } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";
import { policies } from "../../worlds/policy.ts";
import { simulated } from "../../worlds/simulated.ts";
import type { System } from "../../worlds/world.ts";
import type { Campaign } from "../campaign.ts";
import { emptyTotals } from "../totals.ts";
import { type CampaignEnd, judgeCampaign } from "../verdict.ts";

const store: System = {
  ...protocols.find(({ name }) => name === "abd-register")!,
  name: "store",
  invariants: [],
  goals: ["compacted"],
  workloads: ["register", "records"],
  world: {
    ...simulated,
    runs: "app",
    nodeKind: "machines",
    hasCompleteServers: true,
    policy: policies.servers,
    refuses: () => undefined,
  },
  builtInClient: {
    name: "Store",
    workloads: ["register", "records"],
    defaults: {},
    checks: {},
    unsupportedOperations: {},
    guarantee: { summary: "a copy on a majority", settings: [] },
  },
};

export const catalogue: Catalogue = {
  protocols: [...protocols, store],
  workloads,
  faults,
};

/** A scenario of the store with further keys. */
export function scenarioWith(keys: string, workload = "records"): Scenario {
  return loadScenario(
    `app: store\nworkload: { ${workload}: { operations: 10, within: 2s } }\n${keys}\n`,
    "store.yaml",
    catalogue,
  );
}

export function searchWith(changes: Partial<SearchFigures> = {}): SearchFigures {
  return { profiles: { listed: 1 }, longestOutageUs: 0, steps: { ran: [], crashed: [] }, ...changes };
}

/** A run that passes. */
export function runWith(changes: Partial<Run> = {}): Run {
  return {
    seed: 1,
    digest: "0000000000000001",
    verdict: "valid",
    events: 100,
    messages: 50,
    virtualUs: 2_000_000,
    operations: { asked: 10, ok: 10, fail: 0, info: 0 },
    effects: {},
    goals: [],
    post: { sent: 50, delivered: 50, lost: 0, cut: 0 },
    figures: { failover: [], unavailable: [100_000], latency: [5_000], messages: [5] },
    activity: { facts: {}, logPatterns: [], workUs: 0 },
    search: searchWith(),
    ...changes,
  };
}

export function rowWith(changes: Partial<Disruption> = {}): Disruption {
  const resumption = { kind: "resumed", afterUs: 3_840_000 } as const;
  return { name: "cut-off", label: "primary is cut off", seed: 1, servers: ["n1"], resumption, ...changes };
}

/** The runs get the seeds from 1. Each one's totals pass through JSON, as they do in a journal. */
export function campaignOf(scenario: Scenario, runs: readonly Run[], end: Partial<CampaignEnd> = {}): Campaign {
  const prepared = prepare(scenario, catalogue);
  const totals = emptyTotals(prepared);
  for (const [i, run] of runs.entries()) {
    const part = emptyTotals(prepared);
    part.add({ ...run, seed: i + 1 });
    totals.merge(JSON.parse(JSON.stringify(part.data())));
  }
  const timing = { wallMs: 0, workers: 1 };
  return judgeCampaign(prepared, totals, { baseSeed: 1, failures: [], interrupted: false, timing, ...end });
}
