/**
 * The steps that explain the failure of Linux servers. Their trace has no statements and no state, so the evidence is in their faults,
 * their maintenance and their logs. Each kind is ranked by itself, and the kinds take turns until the story is full.
 */

import { evidenceOf } from "../../../../run/evidence.ts";
import { faultCount } from "../../../../run/failure/shrink/shrink.ts";
import type { TracedRun } from "../../../../run/run.ts";
import { describeEnd } from "../../../../text/exits.ts";
import type { Section } from "../../../cause/stall/index.ts";
import type { CauseStep } from "../../../cause/step.ts";
import type { OperationWords } from "../../../words/events.ts";
import { count, visible } from "../../../words/text.ts";
import { failingJobOf } from "../apps/job-events.ts";
import type { Clue } from "./clue.ts";
import { isPartOfRecreation } from "./container-stops.ts";
import { rankDelays } from "./delays.ts";
import { type FaultClue, rankFaults } from "./faults.ts";
import { type Focus, focusOf, type Suspects } from "./focus.ts";
import { dataSourceSteps, rankLogLines } from "./logs.ts";
import { roleAt } from "./lost-writes.ts";
import {
  missingWrites,
  rankMaintenance,
  rankOtherOperations,
  rankPrecedingOperations,
  rankStallOperations,
  requestSteps,
} from "./operations.ts";
import { duringDisruption } from "./period.ts";
import { rankPlatformEvents } from "./platform.ts";
import { rankStartOutput } from "./start-output.ts";
import { unreadDataSteps } from "./unread-data.ts";

export interface ServerOptions extends Suspects {
  /** Whether shrinking has shown that the failure needs every fault. */
  readonly isMinimal: boolean;
  readonly isShrunk: boolean;
  /** Whether the story has room for these steps. */
  readonly fits: (steps: readonly CauseStep[]) => boolean;
  /** The lines of output that follow the steps, and need not be among them. */
  readonly output: readonly string[];
  /** The changes of role, which the story has anyway. */
  readonly roles: readonly CauseStep[];
}

/** With no more faults than this, each is shown, whatever it did. */
const fewFaults = 5;
/** If shrinking has left more than this, it has ended before it could tell which are needed. They then do not take the room of other steps. */
const maxShrunkFaults = 16;
/** A plan with no more operations than this has been shrunk, so most of them are needed. */
const fewOperations = 15;
const requiredOperations = 3;
/** If this many log lines find no room, the story is extended by what the servers reported after losing data. */
const minLogs = 2;
const minFaults = 2;
const all = Number.POSITIVE_INFINITY;

/** Each turn tries the best steps of one kind, up to this many. `needed` has the further effects of the faults of a small plan. */
const turns = [
  ["acts", 4],
  ["stall", 2],
  ["needed", all],
  ["damage", 2],
  ["crashes", 1],
  ["fullCrashes", 1],
  ["platform", 2],
  ["logs", 3],
  ["facts", 4],
  ["operations", all],
  ["preceding", all],
  ["maintenance", 6],
  ["requests", 3],
  ["crashes", 8],
  ["outages", 4],
  ["platform", 8],
  ["delays", 8],
  ["logs", 12],
  ["others", all],
  ["fullCrashes", 5],
] as const;

type Kind = (typeof turns)[number][0];

const stepsOf = (clues: readonly Clue[]): CauseStep[] => clues.map(({ step }) => step);
const firstOfEach = <T>(items: readonly T[], keyOf: (item: T) => string): T[] =>
  [...Map.groupBy(items, keyOf).values()].map(([first]) => first!);

/** "7 more faults from here on, which timeline.txt lists: 4 delay-thread, 3 partition" */
function omittedSteps(faults: readonly Clue[], maintenance: readonly Clue[], shown: ReadonlyMap<number, CauseStep>): CauseStep[] {
  const [lostFaults, lostOperations] = [faults, maintenance].map((clues) =>
    [...Map.groupBy(clues, ({ source }) => source).values()]
      .filter((own) => !own.some(({ step }) => shown.has(step.n)))
      .map((own) => own.reduce((first, one) => (one.step.n < first.step.n ? one : first))),
  ) as [Clue[], Clue[]];
  // One fault may stop several nodes.
  const lostSources = new Set(lostFaults.map(({ source }) => source));
  const lostCrashes = faults.filter((clue) => "full" in clue && !shown.has(clue.step.n) && !lostSources.has(clue.source));
  const omitted = [...lostFaults, ...lostCrashes, ...lostOperations];
  if (omitted.length === 0) return [];
  const totals = [
    ...(lostFaults.length === 0 ? [] : [count(lostFaults.length, "more fault")]),
    ...(lostCrashes.length === 0 ? [] : [`${count(lostCrashes.length, "more stop")} by the faults shown`]),
    ...(lostOperations.length === 0 ? [] : [count(lostOperations.length, "more operation")]),
  ];
  const kinds = [...Map.groupBy(omitted, ({ word }) => word)].map(([word, { length }]) => `${length} ${word}`);
  const { n, atUs } = omitted.map(({ step }) => step).sort((a, b) => a.n - b.n)[0]!;
  const text = `${totals.join(" and ")} from here on, which timeline.txt lists: ${kinds.join(", ")}`;
  return [{ n, atUs, who: "", text, changes: [], weight: "fault" }];
}

/** The record of a crash names the program's own function, although it may have happened in a library. */
function withCrashDescription({ violation, trace }: TracedRun, step: CauseStep): CauseStep {
  const { error, description } = violation!.data ?? {};
  const record = trace[step.n - 1];
  if (step.atUs !== violation!.atUs || record?.kind !== "fact" || typeof description !== "string") return step;
  const isViolation = record.exit !== undefined && record.exit.crash === error;
  return isViolation ? { ...step, text: describeEnd({ ...record.exit, crash: visible(description) }) } : step;
}

/** Only where the finding itself does not name the operation that gives the right response. */
function precedingSteps(run: TracedRun, words: OperationWords, { named, wrong }: Suspects): CauseStep[] {
  const isUnexplained = named.length === 1 || run.violation!.family === "linearizable";
  return wrong !== undefined && isUnexplained ? stepsOf(rankPrecedingOperations(run, words, wrong)) : [];
}

/** If a fault has struck several servers and the story shows one, what the primary has lost belongs there too: the others depend on it. */
function lossesOfPrimaries(
  { trace, roles }: TracedRun,
  crashes: readonly Clue[],
  shown: ReadonlyMap<number, CauseStep>,
): CauseStep[] {
  const sources = new Set(crashes.flatMap(({ step, source }) => (shown.has(step.n) ? source : [])));
  const isLossOfPrimary = ({ step }: Clue): boolean => {
    const crash = trace[step.n - 1]!;
    const hasLoss = crash.kind === "crash" && (crash.losses ?? []).length > 0;
    return hasLoss && roles !== undefined && roleAt(roles, crash.node, crash.atUs) === "primary";
  };
  return stepsOf(crashes.filter((clue) => sources.has(clue.source) && isLossOfPrimary(clue)));
}

/** A fault may stop a server in order to damage its disk. That stop is never shown without the damage. */
function withDamageOfStops(faults: readonly FaultClue[], steps: ReadonlyMap<number, CauseStep>): Map<number, CauseStep> {
  const placeOf = ({ source, step }: Clue): string => `${source} ${step.who}`;
  const stopped = new Set(faults.filter(({ kind, step }) => kind === "crash" && steps.has(step.n)).map(placeOf));
  const damage = faults.filter((fault) => fault.kind === "damage" && stopped.has(placeOf(fault)));
  return new Map([...stepsOf(firstOfEach(damage, placeOf)).map((step) => [step.n, step] as const), ...steps]);
}

/** The most telling faults, if other steps have taken all the room. */
function faultsIfNoneShown(faults: readonly Clue[], shown: ReadonlyMap<number, CauseStep>): CauseStep[] {
  if (faults.some(({ step }) => shown.has(step.n))) return [];
  return stepsOf(firstOfEach(faults, ({ source }) => source)).slice(0, minFaults);
}

/** Reads show that the other disruptions have not lost the write. An outage may have an earlier cause. */
function mayBeCause(run: TracedRun): (step: CauseStep) => boolean {
  return run.disruption?.damage === "loss" ? duringDisruption(run) : () => true;
}

/** A server that stays down is a part of the later disruptions too. */
function faultsOfDisruption(run: TracedRun, faults: readonly FaultClue[]): FaultClue[] {
  return faults.filter(({ step, word }) => mayBeCause(run)(step) || word === "gone");
}

/** The operations of the finding stay, since a disruption may lose a write from long before. */
function withinDisruption(run: TracedRun, ranked: Record<Kind, readonly CauseStep[]>): typeof ranked {
  const limited = { ...ranked };
  for (const kind of ["acts", "platform", "maintenance", "requests"] as const)
    limited[kind] = ranked[kind].filter(duringDisruption(run));
  return limited;
}

/** How lost writes may have come about. */
const lossSteps = (run: TracedRun, focus: Focus): CauseStep[] => [...dataSourceSteps(run, focus), ...unreadDataSteps(run, focus)];

/** A fact of a line follows it in the trace. */
const isNew = ({ n }: CauseStep, given: readonly CauseStep[]): boolean =>
  !given.some((step) => step.n === n + 1 && step.weight === "fact");

function hasPeers({ history, trace }: TracedRun): boolean {
  const clients = new Set(history.map(({ client }) => client));
  return trace.filter(({ kind, node }) => kind === "start" && !clients.has(node)).length > 1;
}

/** `given`: the steps of the operations and the facts that the finding uses, the most important first. The steps are unsorted. */
export function serverSteps(
  run: TracedRun,
  words: OperationWords,
  given: readonly CauseStep[],
  options: ServerOptions,
): { readonly steps: CauseStep[]; readonly sections: readonly Section[] } {
  const focus = focusOf(run, options);
  const isSmall = options.isMinimal || faultCount(run.plan) <= (options.isShrunk ? maxShrunkFaults : fewFaults);
  const { logs, facts, complaintAfter, firstProblemAfter, newProblemsBeside } = rankLogLines(run, focus, options.output);
  const allFaults = rankFaults(run, words, focus, complaintAfter);
  const faults = faultsOfDisruption(run, allFaults);
  const delays = rankDelays(run, words, focus, isSmall);
  const maintenance = rankMaintenance(run, words, focus);
  const platform = rankPlatformEvents(run, focus);
  const starts = rankStartOutput(run, focus);
  const ofKind = (kind: FaultClue["kind"]): FaultClue[] => faults.filter((fault) => fault.kind === kind);
  const isStall = run.violation!.check === "liveness" && options.named.length > 0;
  const relevantDelays = firstOfEach(
    delays.filter(({ isRelevant }) => isRelevant || (isSmall && faults.length === 0)),
    ({ place }) => place,
  );
  const disturbances = [...ofKind("crash"), ...ofKind("outage"), ...relevantDelays.slice(0, 1)];
  // The story of a job follows that job alone, and shows each repetition of an effect.
  const isOfJob = failingJobOf(run, options.named) !== undefined;
  const ranked: Record<Kind, readonly CauseStep[]> = {
    // The headline of a stall describes the operations that were open at the end.
    operations: given.filter(({ weight }) => weight === "operation").slice(0, isStall ? 1 : all),
    acts: firstOfEach(
      given
        .filter(({ weight, n }) => weight !== "operation" && !isPartOfRecreation(run.trace, n))
        .map((step) => withCrashDescription(run, step)),
      ({ n, who, text }) => (isOfJob ? String(n) : `${who} ${text}`),
    ),
    preceding: isOfJob ? [] : precedingSteps(run, words, options),
    stall: isStall ? stepsOf(rankStallOperations(run, words, focus)) : [],
    requests: isOfJob ? [] : requestSteps(run, words, focus, [...stepsOf(disturbances), ...facts, ...options.roles]),
    others: !isOfJob && run.plan.operations.length <= fewOperations ? stepsOf(rankOtherOperations(run, words, focus)) : [],
    needed: isSmall ? stepsOf(faults) : [],
    damage: stepsOf(ofKind("damage")),
    crashes: stepsOf(ofKind("crash")),
    fullCrashes: faults.flatMap(({ full }) => full ?? []),
    // The outage of a single server seldom does more than make its clients wait.
    outages: stepsOf(ofKind("outage").filter(({ isRelevant }) => isRelevant)).slice(0, hasPeers(run) ? all : 1),
    // A crash is a likelier cause than a delay.
    delays: stepsOf(relevantDelays).slice(0, ofKind("crash").some(({ isRelevant }) => isRelevant) ? 1 : all),
    maintenance: stepsOf(maintenance),
    platform: [...starts.others, ...platform.others],
    logs: logs.filter((step) => isNew(step, given) && !starts.quoted.has(step.n)),
    facts: facts.filter((step) => isNew(step, given)),
  };

  const maintenanceInFocus = maintenance.filter(({ step }) => step.atUs >= focus.fromUs);
  const withOmitted = (steps: ReadonlyMap<number, CauseStep>): CauseStep[] => [
    ...omittedSteps([...allFaults, ...delays], maintenanceInFocus, steps),
    ...withDamageOfStops(faults, steps).values(),
  ];
  const ofEachFault = [faults, delays].flatMap((clues) => stepsOf(firstOfEach<Clue>(clues, ({ source }) => source)));
  // These are shown even if the story then is too long.
  const required = [
    ...ranked.operations.slice(0, evidenceOf(run.violation!, run).isCycle ? all : requiredOperations),
    ...(isSmall ? ofEachFault : []),
    ...[...platform.decisive, ...starts.decisive].filter(mayBeCause(run)),
    ...lossSteps(run, focus),
  ];
  const shown = takeTurns(required, withinDisruption(run, ranked), (steps) => options.fits(withOmitted(steps)));
  const areLogsCrowdedOut = ranked.logs.slice(0, minLogs).some(({ n }) => !shown.has(n));
  const problems = ranked.crashes.filter(({ n }) => shown.has(n)).flatMap(({ n }) => firstProblemAfter(run.trace[n - 1]!) ?? []);
  const extraFaults = options.isShrunk ? ofEachFault : faultsIfNoneShown([...faults, ...delays], shown);
  const beyondRoom = [...extraFaults, ...(areLogsCrowdedOut ? problems.slice(0, minLogs) : [])];
  for (const step of [...beyondRoom, ...lossesOfPrimaries(run, ofKind("crash"), shown)])
    if (!shown.has(step.n)) shown.set(step.n, step);
  for (const step of missingWrites(run, words, [...shown.values()])) shown.set(step.n, step);
  return { steps: withOmitted(shown), sections: newProblemsBeside([...shown.values()]) };
}

/** The required steps and as many others as fit, by their numbers in the trace. */
function takeTurns(
  required: readonly CauseStep[],
  ranked: Record<Kind, readonly CauseStep[]>,
  fits: (steps: ReadonlyMap<number, CauseStep>) => boolean,
): Map<number, CauseStep> {
  let shown = new Map(required.map((step) => [step.n, step]));
  for (const [kind, max] of turns)
    for (const step of ranked[kind].slice(0, max)) {
      if (shown.has(step.n) && kind !== "fullCrashes") continue;
      const more = new Map(shown).set(step.n, step);
      if (fits(more)) shown = more;
    }
  return shown;
}
