/** Turns what a search has done so far into its result: findings, coverage, and notes on what was not tested. */

import type { Coverage, OperationCoverage, PairCoverage, Unreached } from "../../../check/coverage.ts";
import type { Observation } from "../../../observations/observation.ts";
import { countOf } from "../../../text/count.ts";
import { notTested } from "../../../text/notes.ts";
import { isRead } from "../call.ts";
import { allowedServerErrors, undecidedFindings } from "../checks/accepted.ts";
import { severities, severityOf } from "../checks/severity.ts";
import type { TableRoles } from "../checks/table-roles.ts";
import { type GeneratedValues, listPlaces } from "../compare/generated-values.ts";
import type { Rule } from "../compare/rules.ts";
import type { Measured } from "../coverage/with-code.ts";
import type { Discovery } from "../requests/discovery.ts";
import { hasEffect } from "../requests/trials.ts";
import type { AppRunner } from "../runner/runner.ts";
import { isListed, type Settings } from "../settings.ts";
import { withoutJobs } from "./background.ts";
import type { Candidates, RacePlan } from "./candidates.ts";
import type { Single } from "./faults.ts";
import { type Findings, kinds, type RaceFinding } from "./findings.ts";
import type { Races } from "./races.ts";

/** Plain data. */
export interface SearchResult extends Measured {
  /** The most serious first. */
  readonly findings: readonly RaceFinding[];
  readonly coverage: Coverage;
  /** What was not tested or not compared, and why. */
  readonly notes: readonly string[];
  readonly unreached: readonly Unreached[];
  readonly observations: readonly Observation[];
  /** For runs with random timing: plans whose requests succeed, by pair, and each write and read alone. */
  readonly plans: readonly (readonly RacePlan[])[];
  readonly singles: readonly Single[];
  readonly rules: readonly (readonly [place: string, Rule])[];
  readonly rewinds: boolean;
  readonly tableRoles: TableRoles;
}

/** What the phases of a search share. */
export interface SearchState {
  readonly runner: AppRunner;
  readonly discovery: Discovery;
  readonly candidates: Candidates;
  readonly evidence: GeneratedValues;
  readonly tableRoles: TableRoles;
  /** The phases add their notes here. */
  readonly notes: string[];
  /** The notes on background jobs, which depend on how their pairs ended. There are none until the jobs have been found. */
  jobNotesOf: (pairs: Races["pairs"]) => string[];
}

export const nothingTested: SearchResult = {
  findings: [],
  coverage: { operations: [], pairs: [], faultPoints: 0, findings: 0 },
  notes: [],
  unreached: [],
  observations: [],
  plans: [],
  singles: [],
  rules: [],
  rewinds: true,
  tableRoles: {},
};

/** The result of a search that has tested `races` and has made the findings `found`. */
export function resultOf(state: SearchState, races: Races, found: Findings): SearchResult {
  const { runner, discovery, candidates, evidence, tableRoles } = state;
  const { settings } = runner;
  const idle = runner.rewinds && runner.can.seeInside ? idleWritesOf(discovery) : [];
  // Such a request only reads, or the app has refused it with a status of success. Either way no write was tested.
  const operations = operationsOf(discovery, races.pairs, found.all, settings).map(
    (one): OperationCoverage =>
      one.status === "exercised" && idle.includes(one.name)
        ? { ...one, status: "not-reached", reason: "it succeeded without changing anything" }
        : one,
  );
  const unreached = [...discovery.unreached]
    .sort(([a], [b]) => Number(isRead({ f: a })) - Number(isRead({ f: b })))
    .map(([f, why]) => ({ f, note: notTested(`${f} never succeeded: ${why}`) }));
  return {
    findings: bySeriousness(found.all, tableRoles),
    coverage: { operations, pairs: races.pairs, faultPoints: 0, findings: found.all.length },
    notes: [
      ...unreached.map(({ note }) => note),
      ...allowedServerErrors(found.accepted),
      ...[...found.alwaysFailing.values()]
        .filter((names) => names.length > 1)
        .map(
          ([first, ...others]) =>
            `reported with ${first}, because they fail with the same response after the same steps: ${others.join(", ")}`,
        ),
      ...discovery.notes,
      ...notesOnPairs(races),
      ...state.jobNotesOf(races.pairs),
      ...state.notes,
      ...(idle.length === 0 ? [] : [`these succeeded without changing a database or a file: ${idle.join(", ")}`]),
      ...notesOf(found),
    ],
    unreached,
    observations: [...undecidedFindings(found.accepted), ...discovery.observations, ...found.observations].map((one) => ({
      ...one,
      times: 0,
    })),
    plans: withoutJobs(races.plans),
    singles: discovery.known
      .filter(({ template }) => template.base === undefined)
      .map((known) => ({
        plan: candidates.alone(known),
        steps: isRead(known.template) || isListed(settings.exempt, known.template.f) ? [] : known.activity.steps,
      })),
    rules: [...evidence.rules],
    rewinds: runner.rewinds,
    tableRoles,
  };
}

/** The write operations, other than those of the log-in, of which no request stored anything. */
function idleWritesOf({ known, authentication }: Discovery): string[] {
  const names = new Set(known.map(({ template }) => template.f).filter((f) => !isRead({ f }) && !authentication.has(f)));
  for (const { template, activity } of known) if (hasEffect(activity)) names.delete(template.f);
  return [...names];
}

export function bySeriousness(findings: readonly RaceFinding[], tableRoles: TableRoles): RaceFinding[] {
  const rankOf = ({ impact }: RaceFinding): number => severities.indexOf(severityOf(impact, tableRoles));
  return findings.toSorted((a, b) => rankOf(a) - rankOf(b) || kinds.indexOf(a.kind) - kinds.indexOf(b.kind));
}

function notesOf({ notes, writtenByReads }: Findings): string[] {
  return [
    ...notes,
    ...(writtenByReads.size === 0
      ? []
      : [
          notTested(
            `not compared in the databases, because reads write them too, so a lost update there may be missed: ${listPlaces(writtenByReads)}`,
          ),
        ]),
  ];
}

function notesOnPairs({ pairs, cutShortBy }: Races): string[] {
  const byReason = new Map<string, string[]>();
  for (const { first, second, status, reason } of pairs) {
    if (status !== "not-tried" && status !== "unknown") continue;
    const key = `${status === "unknown" ? "not judged" : "not tried"}, because ${reason}`;
    byReason.set(key, [...(byReason.get(key) ?? []), `${first} with ${first === second ? "itself" : second}`]);
  }
  const listed = (names: readonly string[]): string =>
    names.length <= 3 ? names.join("; ") : `${names.slice(0, 3).join("; ")}; and ${countOf(names.length - 3, "more pair")}`;
  const ends = {
    budget: "the budget ended before every state and every schedule with one preemption was tried; raise `budget` to try more",
    findings: "the search ended early because of its findings; it goes deeper once they are fixed",
  };
  return [
    ...[...byReason].map(([why, names]) => `${listed(names)}: ${why}`),
    ...(cutShortBy === undefined || cutShortBy === "time" ? [] : [ends[cutShortBy]]),
  ].map(notTested);
}

function operationsOf(
  { known, unreached, skipped, authentication }: Discovery,
  pairs: readonly PairCoverage[],
  findings: readonly RaceFinding[],
  { exempt }: Settings,
): OperationCoverage[] {
  const names = new Set([...known.map(({ template }) => template.f), ...unreached.keys(), ...skipped]);
  return [...names]
    .filter((f) => !isRead({ f }))
    .map((name): OperationCoverage => {
      const own = pairs.filter(({ first, second }) => first === name || second === name);
      const about = { name, ...(authentication.has(name) && ({ isAuthentication: true } as const)) };
      if (skipped.has(name) || (isListed(exempt, name) && !unreached.has(name))) return { ...about, status: "skipped" };
      const hasFinding = findings.some(({ f, kind }) => f === name && kind !== "serial-error");
      if (hasFinding || own.some(({ status }) => status === "held" || status === "failed"))
        return { ...about, status: "exercised" };
      return { ...about, status: "not-reached", reason: unreached.get(name) ?? own[0]?.reason };
    });
}
