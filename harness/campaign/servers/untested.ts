/** What the passing runs of Linux servers did not test, from what happened in them. */

import type { SearchFigures } from "../../run/servers/metrics/search.ts";
import { countOf } from "../../text/count.ts";
import { notTested } from "../../text/notes.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { Campaign } from "../campaign.ts";
import { type FaultEvidence, faultEvidenceOf, untestedClaims } from "../claims.ts";
import { untestedLoss } from "./failover-claim.ts";

/** The faults that every server meets in production. */
const basicFaults = ["kill", "power-cut", "pause", "partition"];

/** `maintenance`: the names of the app's maintenance operations. */
export function untestedNotes(
  scenario: Scenario,
  maintenance: readonly string[],
  { effects, metrics, valid, operations: sent }: Pick<Campaign, "effects" | "metrics" | "valid" | "operations">,
): string[] {
  if (valid === 0) return [];
  // Of other systems, only what a claim leaves open is noted.
  if (metrics.facts === undefined)
    return scenario.toleratesFailover && metrics.search ? untestedLoss(scenario, metrics.search).map(notTested) : [];
  const evidence = faultEvidenceOf(scenario, effects);
  const claims = untestedClaims(scenario, evidence);
  const { outOfReach = {}, invariants = [] } = scenario;
  const unwanted = new Set([...Object.keys(outOfReach), ...invariants.flatMap((one) => ("never" in one ? one.never : []))]);
  const missed = Object.keys(metrics.facts).filter((name) => metrics.facts![name] === 0 && !unwanted.has(name));
  const facts = missed.filter((name) => !maintenance.includes(name));
  return [
    ...untestedFaults(scenario, evidence, new Set(claims.flatMap(({ words }) => words)), metrics.usesUdp === true),
    ...(facts.length === 0 ? [] : [`facts that never occurred: ${facts.join(", ")}`]),
    ...untestedMaintenance(
      missed.filter((name) => maintenance.includes(name)),
      metrics,
    ),
    // The requests to a service are all alike, so an unsent one leaves no gap.
    ...(scenario.services === undefined ? unsentOperations(sent) : []),
    ...(metrics.search === undefined
      ? []
      : [...untestedLoss(scenario, metrics.search), ...untestedStart(scenario, metrics.search)]),
    ...undeclaredHostFailure(scenario),
  ].map(notTested);
}

/** `missed`: the operations that never succeeded. */
function untestedMaintenance(missed: readonly string[], metrics: Campaign["metrics"]): string[] {
  const { unavailableMaintenance: reasons = {}, failedMaintenance = {}, search } = metrics;
  const failed = missed.flatMap((name) => {
    const attempts = failedMaintenance[name] ?? 0;
    return name in reasons
      ? []
      : `${name} (${attempts === 0 ? "never sent" : `${countOf(attempts, "attempt")} failed or timed out`})`;
  });
  const unavailable = missed.flatMap((name) =>
    name in reasons ? `the maintenance operation ${name}, because ${reasons[name]}` : [],
  );
  const copies = (search?.disruptions ?? []).flatMap(({ copy }) =>
    copy?.isSeen === false ? `a replica that needs a snapshot or a full copy, because ${copy.reason}` : [],
  );
  return [
    ...(failed.length === 0 ? [] : [`maintenance operations that never succeeded: ${failed.join(", ")}`]),
    ...unavailable,
    ...copies,
  ];
}

/** `named`: the faults that the note of a claim has covered. */
function untestedFaults(
  { faults, servers }: Scenario,
  { planned, effective }: FaultEvidence,
  named: ReadonlySet<string>,
  usesUdp: boolean,
): string[] {
  // `tolerated` duplicates datagrams in case there are any. TCP hides duplicates from a program.
  const applicable = faults.filter(({ fault, isOptional }) => fault !== "duplicate" || isOptional !== true || usesUdp);
  const listed = new Set(applicable.map(({ fault }) => fault));
  const isOpen = (word: string): boolean => !effective.has(word) && !named.has(word);
  // `tolerated` has a note of its own on the faults that it leaves out.
  const expected = faults.some(({ isOptional }) => isOptional === true) ? [] : basicFaults;
  const absent = expected.filter((word) => !listed.has(word) && (word !== "partition" || servers.length > 1));
  const lists: [string, string[]][] = [
    ["faults that the scenario does not have", absent],
    ["faults that had no effect in any run", [...listed].filter((word) => planned.has(word))],
    ["faults that no run had", [...listed].filter((word) => !planned.has(word))],
  ];
  return lists.flatMap(([what, words]) => (words.some(isOpen) ? `${what}: ${words.filter(isOpen).join(", ")}` : []));
}

function unsentOperations({ asked, ok, fail, info }: Campaign["operations"]): string[] {
  const unsent = asked - ok - fail - info;
  if (unsent <= asked / 2) return [];
  const advice = "give the workload a longer `within`, more `clients`, or the app a shorter `timeoutMs`";
  return [`${unsent} of ${asked} planned operations, because their clients were still waiting for earlier ones; ${advice}`];
}

function undeclaredHostFailure({ services, toleratesHostFailure, explicit }: Scenario): string[] {
  if (services === undefined || explicit !== undefined || toleratesHostFailure === true) return [];
  return ["lost hosts and interrupted starts (`supports: [host-failure]`)"];
}

function untestedStart({ faults, start, services }: Scenario, { firstStarts = 1 }: SearchFigures): string[] {
  if (services !== undefined) return [];
  if (firstStarts > 0 || start !== undefined || !faults.some(({ fault }) => fault === "power-cut")) return [];
  return ["a power cut after a first start (make more runs, or set `start: first`)"];
}
