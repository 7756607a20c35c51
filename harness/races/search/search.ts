/** The race finder as a whole. It runs once for a scenario, before the first seed, and its result depends on the scenario alone, unless a time limit cuts it short. */

import type { Reruns } from "../../check/checkers/reruns.ts";
import type { Coverage, OperationCoverage, PairCoverage } from "../../check/coverage.ts";
import { countOf } from "../../text/count.ts";
import { notTested } from "../../text/notes.ts";
import { isRead } from "../call.ts";
import { describeAccepted } from "../checks/accepted.ts";
import { checkRewinding } from "../checks/rewinding.ts";
import { logTablesOf, severities, severityOf } from "../checks/severity.ts";
import { GeneratedValues, listPlaces, placeOf } from "../compare/generated-values.ts";
import type { Rule } from "../compare/rules.ts";
import { type Measured, withCodeCoverage } from "../coverage/with-code.ts";
import { overlapReads, searchHazards } from "../hazards/search.ts";
import { type Discovery, discoverRequests } from "../requests/discovery.ts";
import { hasEffect } from "../requests/trials.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import { sequenceOf } from "../runner/sequence.ts";
import { isListed, type Settings } from "../settings.ts";
import { backgroundPairsOf, withoutJobs } from "./background.ts";
import { Candidates, planOf, type RacePlan } from "./candidates.ts";
import { faultPointsOf, type Single, searchFaults } from "./faults.ts";
import { type Finding, Findings, kinds } from "./findings.ts";
import { FirstLook } from "./first-look.ts";
import { pairsOf } from "./pairs.ts";
import { type Races, searchRaces } from "./races.ts";
import { notesOnRealProcesses, withoutEmptyPasses, withoutUnprovenPasses } from "./real-processes.ts";
import { TimedSearch } from "./time-limit.ts";
import { searchTornReads } from "./torn-reads.ts";

/** Plain data. */
export interface SearchResult extends Measured {
  /** The most serious first. */
  readonly findings: readonly Finding[];
  readonly coverage: Coverage;
  /** What was not tested or not compared, and why. */
  readonly notes: readonly string[];
  /** For runs with random timing: plans whose requests succeed, by pair, and each write and read alone. */
  readonly plans: readonly (readonly RacePlan[])[];
  readonly singles: readonly Single[];
  readonly rules: readonly (readonly [place: string, Rule])[];
  readonly rewinds: boolean;
  /** The tables that many operations append to and none reads. */
  readonly logTables: readonly string[];
}

/** Enough for a start of the app and a few operations. */
const minHazardBudget = 40;

/** In attempts of a small app. A start of the app, and an attempt with many steps, count as several. */
function budgetOf({ budget }: Settings, writes: number): number {
  return budget ?? 800 + 20 * writes;
}

const nothingTested: SearchResult = {
  findings: [],
  coverage: { operations: [], pairs: [], faultPoints: 0, findings: 0 },
  notes: [],
  plans: [],
  singles: [],
  rules: [],
  rewinds: true,
  logTables: [],
};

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
  timed.ifCutShort("all operations (their requests were still being discovered)", () => nothingTested);
  const { settings } = runner;
  const discovery = yield* discoverRequests(runner, reruns);
  const candidates = new Candidates(discovery, settings, reruns.clients);
  const evidence = new GeneratedValues();
  const logTables = logTablesOf(discovery.known.map(({ template, activity }) => [template.f, activity]));
  const findings = new Findings(runner, evidence, { logTables, announce: reruns.announce });
  const notes: string[] = [];
  const writes = discovery.known.filter(({ template }) => !isRead(template));
  const { seeInside } = runner.can;
  let jobNotesOf = (_: Races["pairs"]): string[] => [];
  const firstLook = new FirstLook(runner, findings, { logTables, announce: reruns.announce });
  let racesSoFar: (() => Races) | undefined;
  timed.ifCutShort("the remaining interleavings and all later tests", () => {
    addBroken();
    const soFar = firstLook.addTo(racesSoFar?.());
    return resultOf(seeInside ? soFar : withoutUnprovenPasses(soFar, runner, discovery));
  });
  timed.describeProgress = () => {
    const { pairs } = firstLook.addTo(racesSoFar?.());
    const tested = pairs.filter(({ status }) => status === "held" || status === "failed");
    return `${tested.length} of ${countOf(pairs.length, "conflicting pair")} tested`;
  };
  timed.afterDiscovery(() => {
    // The search goes on, so its own findings must not change. Rewinding has not been checked yet.
    const broken = new Findings(runner, evidence, { logTables });
    addBroken(broken);
    return { ...resultOf({ pairs: [], plans: [], cutShortBy: undefined }, broken), rewinds: false };
  });
  if (reruns.clients.length > 1)
    yield* firstLook.search(pairsOf(discovery, candidates, runner), budgetOf(settings, writes.length) / 8);
  yield* discovery.findLimits();
  if (writes.length > 0) {
    const tour = sequenceOf(candidates.tour());
    const logIn = discovery.trials.newBuilder();
    logIn.logIn(discovery.trials.user);
    const afterStart = yield* execute(tour, { bootSeed: 1, maxCheckpoints: logIn.all.length + 1 });
    if (!seeInside) notes.push(...notesOnRealProcesses(afterStart.state));
    const kept = yield* checkRewinding(runner, tour, afterStart, logIn.all.length);
    if (kept !== undefined)
      notes.push(`the app is started again for each try, because ${placeOf(kept)} shows state that is not in its databases`);
    for (const [table, why] of Object.entries(afterStart.stateAfterReads?.omitted ?? {}))
      notes.push(`${table} is not compared: ${why}`);
    if (afterStart.state?.hasDatabase === false && writes.length === discovery.known.length)
      notes.push(notTested("the app has no database and no read shows its state, so only the statuses of writes are judged"));
  }
  const limits = { budget: budgetOf(settings, writes.length), maxMembers: reruns.clients.length, goesDeeper: true };
  const budget = Math.max(minHazardBudget, limits.budget / 8);
  const hazards = { runner, reruns, discovery, candidates, findings, logTables, budget };
  yield* searchHazards(hazards);
  const jobs = yield* backgroundPairsOf(runner, discovery, candidates, reruns.clients);
  jobNotesOf = jobs.notes;
  yield* jobs.searchRepeatedCalls(findings);
  const searched = yield* searchRaces(
    runner,
    [...jobs.pairs, ...pairsOf(discovery, candidates, runner)],
    findings,
    limits,
    (soFar) => {
      racesSoFar = soFar;
    },
  );
  const races = seeInside ? searched : yield* withoutEmptyPasses(searched, runner, discovery, candidates);
  addBroken();
  timed.ifCutShort("the tests that follow the search for races", () => resultOf(races));
  yield* overlapReads(hazards);
  if (reruns.clients.length > 1 && findings.all.length === 0)
    notes.push(...(yield* searchTornReads(runner, discovery, candidates, findings, budgetOf(settings, writes.length) / 5)));
  return resultOf(races);

  function addBroken(target = findings): void {
    for (const { builder, execution } of discovery.broken)
      target.addSerialError(planOf(builder, reruns.clients), execution, true);
  }

  function resultOf(races: Races, found = findings): SearchResult {
    const idle = runner.rewinds && seeInside ? idleWritesOf(discovery) : [];
    // Such a request only reads, or the app has refused it with a status of success. Either way no write was tested.
    const operations = operationsOf(discovery, races.pairs, found.all, settings).map(
      (one): OperationCoverage =>
        one.status === "exercised" && idle.includes(one.name)
          ? { ...one, status: "not-reached", reason: "it succeeded without changing anything" }
          : one,
    );
    const unreached = [...discovery.unreached].sort(([a], [b]) => Number(isRead({ f: a })) - Number(isRead({ f: b })));
    return {
      findings: bySeriousness(found.all, logTables),
      coverage: { operations, pairs: races.pairs, faultPoints: 0, findings: found.all.length },
      notes: [
        ...describeAccepted(found.accepted),
        ...unreached.map(([f, why]) => notTested(`${f} never succeeded: ${why}`)),
        ...[...found.alwaysFailing.values()]
          .filter((names) => names.length > 1)
          .map(
            ([first, ...others]) =>
              `reported with ${first}, because they fail with the same response after the same steps: ${others.join(", ")}`,
          ),
        ...discovery.notes,
        ...notesOnPairs(races),
        ...jobNotesOf(races.pairs),
        ...notes,
        ...(idle.length === 0 ? [] : [`these succeeded without changing a database or a file: ${idle.join(", ")}`]),
        ...notesOf(found),
      ],
      plans: withoutJobs(races.plans),
      singles: discovery.known
        .filter(({ template }) => template.base === undefined)
        .map((known) => ({
          plan: candidates.alone(known),
          steps: isRead(known.template) || isListed(settings.exempt, known.template.f) ? [] : known.activity.steps,
        })),
      rules: [...evidence.rules],
      rewinds: runner.rewinds,
      logTables,
    };
  }
}

/** The write operations, other than those of the log-in, of which no request stored anything. */
function idleWritesOf({ known, authentication }: Discovery): string[] {
  const names = new Set(known.map(({ template }) => template.f).filter((f) => !isRead({ f }) && !authentication.has(f)));
  for (const { template, activity } of known) if (hasEffect(activity)) names.delete(template.f);
  return [...names];
}

function* withFaults(
  races: SearchResult,
  runner: AppRunner,
  reruns: Reruns,
  timed: TimedSearch<SearchResult>,
): Experiment<SearchResult> {
  const evidence = new GeneratedValues(races.rules);
  const findings = new Findings(runner, evidence, { logTables: races.logTables, announce: reruns.announce });
  timed.describeProgress = () => "injecting faults at steps";
  timed.ifCutShort("the remaining faults at steps", () => resultOf(findings.attempts, []));
  const { tried, notes } = yield* searchFaults(
    runner,
    races.singles,
    findings,
    reruns,
    budgetOf(runner.settings, races.singles.length),
  );
  return resultOf(tried, notes);

  function resultOf(tried: number, notes: readonly string[]): SearchResult {
    const all = bySeriousness([...findings.all, ...races.findings], races.logTables);
    return {
      ...races,
      findings: all,
      coverage: { ...races.coverage, faultPoints: tried, findings: all.length },
      notes: [...races.notes, ...notes, ...findings.warnings],
      rules: [...evidence.rules],
    };
  }
}

function bySeriousness(findings: readonly Finding[], logTables: readonly string[]): Finding[] {
  const rankOf = ({ impact }: Finding): number => severities.indexOf(severityOf(impact, logTables));
  return findings.toSorted((a, b) => rankOf(a) - rankOf(b) || kinds.indexOf(a.kind) - kinds.indexOf(b.kind));
}

function notesOf({ warnings, writtenByReads }: Findings): string[] {
  return [
    ...warnings,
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
  findings: readonly Finding[],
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
