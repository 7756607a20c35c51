/**
 * The phases of the race finder, in their order. It runs once for a scenario, before the first seed. Its result depends only on the
 * scenario, unless a time limit cuts it short.
 */

import type { Reruns } from "../../../check/checkers/reruns.ts";
import { isRead } from "../call.ts";
import { tableRolesOf } from "../checks/table-roles.ts";
import { GeneratedValues } from "../compare/generated-values.ts";
import { withCodeCoverage } from "../coverage/with-code.ts";
import { overlapReads, searchHazards } from "../hazards/search.ts";
import { type Discovery, discoverRequests } from "../requests/discovery.ts";
import type { AppRunner, Experiment } from "../runner/runner.ts";
import type { Settings } from "../settings.ts";
import { backgroundPairsOf } from "./background.ts";
import { Candidates, planOf } from "./candidates.ts";
import { faultPointsOf, searchFaults } from "./faults.ts";
import { Findings } from "./findings.ts";
import { FirstLook } from "./first-look.ts";
import { pairsOf } from "./pairs.ts";
import { reportPartialRaces } from "./partial-results.ts";
import { type Races, searchRaces } from "./races.ts";
import { withoutEmptyPasses } from "./real-processes.ts";
import { bySeriousness, nothingTested, resultOf, type SearchResult, type SearchState } from "./result.ts";
import { TimedSearch } from "./time-limit.ts";
import { searchTornReads } from "./torn-reads.ts";
import { inspectState } from "./tour.ts";

export type { SearchResult };

/** Enough for a start of the app and a few operations. */
const minHazardBudget = 40;

/** In attempts of a small app. A start of the app, and an attempt with many steps, count as several. */
function budgetOf({ budget }: Settings, writes: number): number {
  return budget ?? 800 + 20 * writes;
}

export function searchOf(reruns: Reruns, onlyDiscovers = false): SearchResult {
  const timed = new TimedSearch<SearchResult>(reruns, onlyDiscovers);
  const searchAll = (): SearchResult => {
    const races = timed.part("races", true, (runner) => search(runner, reruns, timed));
    const points = races.singles.map((single) => faultPointsOf(single, reruns));
    if (onlyDiscovers || points.flat().length === 0) return races;
    return timed.part(`faults ${JSON.stringify(points)}`, races.rewinds, (runner) => withFaults(races, runner, reruns, timed));
  };
  return reruns.share("search", () => withCodeCoverage(timed.resultOf(searchAll), reruns));
}

function* search(runner: AppRunner, reruns: Reruns, timed: TimedSearch<SearchResult>): Experiment<SearchResult> {
  const { clients, announce } = reruns;
  timed.ifCutShort("all operations (their requests were still being discovered)", () => nothingTested);
  const discovery = yield* discoverRequests(runner, reruns);
  const state = stateOf(runner, discovery, clients);
  const { candidates, tableRoles } = state;
  const budget = budgetOf(runner.settings, discovery.known.filter(({ template }) => !isRead(template)).length);
  const findings = new Findings(runner, state.evidence, { tableRoles, announce });
  const firstLook = new FirstLook(runner, findings, { tableRoles, announce });
  const addBrokenRequests = (target: Findings): void => {
    for (const { builder, execution } of discovery.broken) target.addSerialError(planOf(builder, clients), execution, true);
  };
  let racesSoFar: (() => Races) | undefined;
  reportPartialRaces(timed, state, { findings, addBrokenRequests, racesSoFar: () => firstLook.addTo(racesSoFar?.()) });

  if (clients.length > 1) yield* firstLook.search(pairsOf(discovery, candidates, runner), budget / 8);
  yield* discovery.findLimits();
  state.notes.push(...(yield* inspectState(state)));

  const hazards = { runner, reruns, discovery, candidates, findings, tableRoles, budget: Math.max(minHazardBudget, budget / 8) };
  yield* searchHazards(hazards);

  const jobs = yield* backgroundPairsOf(runner, discovery, candidates, clients);
  state.jobNotesOf = jobs.notes;
  yield* jobs.searchRepeatedCalls(findings);

  const pairs = [...jobs.pairs, ...pairsOf(discovery, candidates, runner)];
  const limits = { budget, maxMembers: clients.length, goesDeeper: true };
  const searched = yield* searchRaces(runner, pairs, findings, limits, (soFar) => {
    racesSoFar = soFar;
  });
  const races = runner.can.seeInside ? searched : yield* withoutEmptyPasses(searched, runner, discovery, candidates);
  addBrokenRequests(findings);

  timed.ifCutShort("the tests that follow the search for races", () => resultOf(state, races, findings));
  yield* overlapReads(hazards);
  if (clients.length > 1 && findings.all.length === 0)
    yield* searchTornReads(runner, discovery, candidates, findings, budget / 5);
  return resultOf(state, races, findings);
}

function stateOf(runner: AppRunner, discovery: Discovery, clients: Reruns["clients"]): SearchState {
  return {
    runner,
    discovery,
    candidates: new Candidates(discovery, runner.settings, clients),
    evidence: new GeneratedValues(),
    tableRoles: tableRolesOf(discovery.known.map(({ template, activity }) => [template.f, activity])),
    notes: [],
    jobNotesOf: () => [],
  };
}

function* withFaults(
  races: SearchResult,
  runner: AppRunner,
  reruns: Reruns,
  timed: TimedSearch<SearchResult>,
): Experiment<SearchResult> {
  const evidence = new GeneratedValues(races.rules);
  const findings = new Findings(runner, evidence, { tableRoles: races.tableRoles, announce: reruns.announce });
  timed.describeProgress = () => "injecting faults at steps";
  timed.ifCutShort("the remaining faults at steps", () => withTried(findings.attempts, []));
  const { tried, notes } = yield* searchFaults(
    runner,
    races.singles,
    findings,
    reruns,
    budgetOf(runner.settings, races.singles.length),
  );
  return withTried(tried, notes);

  function withTried(tried: number, notes: readonly string[]): SearchResult {
    const all = bySeriousness([...findings.all, ...races.findings], races.tableRoles);
    return {
      ...races,
      findings: all,
      coverage: { ...races.coverage, faultPoints: tried, findings: all.length },
      notes: [...races.notes, ...notes, ...findings.notes],
      observations: [...races.observations, ...findings.observations],
      rules: [...evidence.rules],
    };
  }
}
