/**
 * Selects the operations and acts that explain an app's failure. Unlike a protocol, a process shows no state that could be traced
 * backwards, so the selection rests on the finding, on a race, and on what differs from the nearest run that passes.
 */

import { evidenceOf, violatingFacts } from "../../../../run/evidence.ts";
import type { RecordedOperation, TracedRun } from "../../../../run/run.ts";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import { findKeyFacts, findLastFacts, mentionedValues, seriesOf } from "../../../cause/relevance.ts";
import { handlerOf } from "../../../cause/slice/events.ts";
import { type Act, isUnplanned } from "./acts.ts";
import type { Difference } from "./difference.ts";
import { chooseJobEvents, failingJobOf } from "./job-events.ts";
import { raceWithJob } from "./jobs.ts";
import { ownersOf } from "./owners.ts";
import { findRace } from "./race.ts";

const max = { operations: 10, acts: 9, actsPerSide: 8 } as const;
/** A plan with no more operations than this has been shrunk, so each of them is needed. */
const fewOperations = 8;

interface Clues {
  /** The operations that the finding used, and the one among them with the wrong result. */
  readonly named: readonly RecordedOperation[];
  readonly culprit: RecordedOperation | undefined;
  readonly difference: Difference | undefined;
  /** When the faults that are shown began. */
  readonly faultsUs: readonly number[];
}

interface Selection {
  /** The event whose handler failed or violated an invariant. */
  readonly handler: TraceRecord | undefined;
  readonly race: readonly [RecordedOperation, RecordedOperation] | undefined;
  readonly operations: readonly RecordedOperation[];
  /** The ids of those operations that overlap a fault or have an unknown outcome. */
  readonly disturbed: ReadonlySet<string | undefined>;
  readonly acts: readonly Act[];
}

const idsOf = (operations: readonly { readonly id: string }[]): ReadonlySet<string | undefined> =>
  new Set(operations.map(({ id }) => id));

/** `acts`: those until the violation. */
export function chooseEvents(run: TracedRun, acts: readonly Act[], clues: Clues): Selection {
  const { trace, history, plan } = run;
  const job = failingJobOf(run, clues.named);
  if (job !== undefined) return { handler: undefined, race: undefined, ...chooseJobEvents(run, acts, clues.named, job) };
  const violation = trace.find(({ kind }) => kind === "violation");
  const handler = violation && trace[handlerOf(trace, violation.cause) - 1];
  const race = raceWithJob(run) ?? findRace(run, acts, idsOf(clues.named));
  const mentioned = findMentionedActs(run, acts);

  const needed = idsOf(plan.operations.length <= fewOperations ? plan.operations : []);
  const owners = new Set([ownersOf(trace).get(handler?.n ?? 0), ...mentioned.map(({ owner }) => owner)]);
  // A client may send its next request at the instant of the wrong response.
  const further = history.filter(
    ({ id, invokedAtUs }) => owners.has(id) || (needed.has(id) && invokedAtUs < run.violation!.atUs),
  );
  const candidates = new Set([...(race ?? []), ...clues.named, ...further]);
  const maxOperations = max.operations + (evidenceOf(run.violation!, run).isCycle ? clues.named.length : 0);
  const operations = [...candidates].filter(({ invokedAtUs }) => invokedAtUs <= run.violation!.atUs).slice(0, maxOperations);
  const isDisturbed = ({ outcome, invokedAtUs, returnedAtUs }: RecordedOperation): boolean =>
    outcome === "info" || clues.faultsUs.some((atUs) => invokedAtUs <= atUs && atUs <= returnedAtUs);
  // A job that races with nothing is in the plan because a fault interrupts it.
  const jobs = race === undefined ? plan.operations.filter(({ op }) => op["job"] !== undefined) : [];
  const selection = { handler, race, operations, disturbed: idsOf([...operations.filter(isDisturbed), ...jobs]) };

  const racing = idsOf(race ?? []);
  const others = acts.filter(({ owner }) => !racing.has(owner));
  const sides = (race ?? []).flatMap(({ id }) => chooseRacingActs(acts, id));
  return { ...selection, acts: [...sides, ...rankActs(others, mentioned, clues, selection).slice(0, max.acts)] };
}

/** The acts that are worth showing: those of an earlier group first, and the latest first within a group. */
function rankActs(
  acts: readonly Act[],
  mentioned: readonly Act[],
  { named, culprit, difference }: Clues,
  { handler, operations, disturbed }: Omit<Selection, "acts">,
): Act[] {
  const [used, shown] = [idsOf(named), idsOf(operations)];
  const unsuccessful = idsOf(operations.filter(({ outcome }) => outcome !== "ok"));
  const withStatements = new Set(acts.filter(({ kind }) => kind === "statement").map(({ who, owner }) => `${who} ${owner}`));
  // The statements of an embedded database say more than its accesses to files.
  const isDatabaseFile = ({ kind, who, owner }: Act): boolean => kind === "other" && withStatements.has(`${who} ${owner}`);
  const notable = acts.filter((act) => !act.isRoutine && !isDatabaseFile(act));
  const responses = notable.filter(({ kind }) => kind === "answer");
  const work = notable.filter(({ kind }) => kind !== "answer");
  const differing = work.filter((act) => difference?.here.has(act));
  const groups = [
    // What the failing handler did.
    acts.filter(({ record, kind }) => record.cause === handler?.n && kind !== "answer"),
    // The facts that the violation is about.
    acts.filter((act) => mentioned.includes(act)),
    // Writes, errors and lock waits that the passing run does not have.
    differing.filter(({ writes, isOdd }) => writes || isOdd),
    // Other errors and lock waits, and the writes of operations that a fault disturbed.
    work.filter(({ isOdd, writes, owner }) => isOdd || (writes && disturbed.has(owner))),
    // Writes that the server confirmed although the client saw no success, and reads that the passing run does not have.
    [
      ...responses.filter(({ writes, owner }) => writes && unsuccessful.has(owner)),
      ...differing.filter(({ owner }) => isUnplanned(owner) || (owner !== culprit?.id && shown.has(owner))),
    ],
    // Without a passing run to compare with: the writes of the finding's operations and of background work.
    work.filter(({ writes, owner }) => difference === undefined && writes && (isUnplanned(owner) || used.has(owner))),
  ];
  return [...new Set(groups.flatMap((group) => group.toSorted((a, b) => b.record.n - a.record.n)))];
}

/** The work of one operation in a race. File accesses are shown only if there is nothing else. Writes have priority, then reads of what it writes. */
function chooseRacingActs(acts: readonly Act[], id: string): Act[] {
  const own = acts.filter(({ owner, kind, isRoutine }) => owner === id && kind !== "answer" && !isRoutine);
  const withoutFiles = own.filter(({ kind }) => kind !== "other");
  const written = own.flatMap(({ record }) => (record.kind === "statement" ? (record.writes ?? []) : []));
  const rankOf = ({ writes, isOdd, record }: Act): number =>
    writes || isOdd ? 2 : Number(record.kind === "statement" && (record.reads ?? []).some((table) => written.includes(table)));
  return (withoutFiles.length > 0 ? withoutFiles : own).toSorted((a, b) => rankOf(b) - rankOf(a)).slice(0, max.actsPerSide);
}

/** For an invariant: its key facts, and the last fact of each other name at the nodes that it mentions. */
function findMentionedActs(run: TracedRun, acts: readonly Act[]): Act[] {
  const { violation } = run;
  if (violation?.family !== "invariant") return [];
  const values = mentionedValues(run);
  const facts = acts.filter(({ kind }) => kind === "stated").map(({ record }) => record);
  const quoted = violatingFacts(violation, facts);
  const key = [...quoted, ...findKeyFacts(facts, values)];
  const last = findLastFacts(facts, [...values]).filter((fact) => !key.some((other) => seriesOf(other) === seriesOf(fact)));
  return acts.filter(({ record }) => key.includes(record) || last.includes(record));
}
