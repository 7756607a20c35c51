/**
 * The fingerprint of a counterexample, and whether changed code still has its bug. A fingerprint has no source lines, so moving code does not
 * change it. Baselines store it, so the texts that are hashed here are data and are never reworded.
 */

import { finish, hashText } from "../../sim/index.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { typeOf } from "../../sim/trace/moments.ts";
import type { Plan, Scenario } from "../../worlds/scenario.ts";
import type { Prepared } from "../prepared.ts";
import type { TracedRun, Violation } from "../run.ts";
import { runOnce, runTraced } from "../simulate.ts";
import { violationShape } from "./identity.ts";
import { awaitedName } from "./regression.ts";
import { runVariations } from "./reproduce.ts";
import { preparedFor } from "./shrink/search.ts";

export interface Fingerprint {
  /** A hash of what the clients saw, and of when the check was violated. */
  readonly outcome: string;
  /** Hashes of the distinct steps of the run, separated by spaces. A step is a kind of event with its handler's kinds of effect, in order. */
  readonly steps: string;
  /** The delays of the first timers in microseconds, by node, name and the time at which they were set. */
  readonly timers: Readonly<Record<string, number>>;
  /** Whether the violation disappears without the faults. */
  readonly needsFaults: boolean;
  /** Set if a crash in the run lost or tore a write that was not synced. */
  readonly losesWrites?: true | undefined;
  /** The types of its messages and the names of its facts. Releases up to 0.11.0 did not keep them. */
  readonly names?: string[] | undefined;
}

/** The fingerprint of the run of an explicit scenario. Its result is undefined if that run has no violation. */
export interface FingerprintTask {
  readonly kind: "fingerprint";
  readonly scenario: Scenario;
}

/** Runs a known counterexample, and variations of it, on the current code. */
export interface RecurrenceTask {
  readonly kind: "recurrence";
  readonly scenario: Scenario;
  /** See `violationShape`. */
  readonly shape: string;
  readonly known: Fingerprint;
  /** If set, no variation is run, and any sign of other timing gives "retimed". */
  readonly isExact?: boolean;
}

/**
 * "recurs": the counterexample, or a variation of its timing, fails in the same way. "gone": none does. "retimed": none does, but timers
 * have other delays now, which may be the only reason. "stale": none does, but a message or a fact has been renamed.
 */
export type Recurrence = "recurs" | "gone" | "retimed" | "stale";

const maxTimers = 8;
const maxNames = 24;
const variationsForNames = 6;
/** A variation may lack this share of the known steps, as it meets other timeouts and retries. */
const maxMissingShare = 0.2;

/** `prepared` is an explicit scenario. */
export function fingerprint(prepared: Prepared): Fingerprint | undefined {
  const run = traceOf(prepared);
  if (run.violation === undefined) return undefined;
  return {
    outcome: outcomeOf(run),
    steps: stepsOf(prepared.scenario, run.trace),
    timers: timersOf(run.trace),
    needsFaults: !failsWithoutFaults(prepared, violationShape(run.violation)),
    ...(losesWrites(run.trace) && { losesWrites: true }),
    names: [...namesIn(run.trace)].sort().slice(0, maxNames),
  };
}

export function recurrence(prepared: Prepared, { shape, known, isExact }: RecurrenceTask): Recurrence {
  const exact = traceOf(prepared);
  if (isExact === true)
    return hasShape(exact.violation, shape) ? "recurs" : keepsTiming(prepared, known, exact) ? "gone" : "retimed";
  const isRenamed = hasOtherNames(prepared, known, exact);
  // Once a missing sync is added, data that a restart still loses has another cause.
  const takesKnownSteps = ({ trace }: TracedRun): boolean =>
    (known.losesWrites !== true || losesWrites(trace)) &&
    (isRenamed || missingShare(known.steps, stepsOf(prepared.scenario, trace)) <= maxMissingShare);
  if (hasShape(exact.violation, shape) && (outcomeOf(exact) === known.outcome || takesKnownSteps(exact))) {
    // A cruder bug, such as one that loses every write, also fails the counterexample of a subtle one.
    if (!known.needsFaults || !failsWithoutFaults(prepared, shape)) return "recurs";
    return isRetimed(known, exact) ? "retimed" : "gone";
  }
  for (const { prepared: varied, run } of runVariations(prepared, exact))
    if (hasShape(run.violation, shape) && takesKnownSteps(traceOf(varied))) return "recurs";
  if (isRenamed) return "stale";
  return isRetimed(known, exact) ? "retimed" : "gone";
}

/** Whether a known message or fact has given way to another. For an older fingerprint, only a fault that waits for it can tell. */
function hasOtherNames(prepared: Prepared, { names }: Fingerprint, exact: TracedRun): boolean {
  const { trace, plan } = exact;
  const now = namesIn(trace);
  if (names !== undefined && (names.length === maxNames || [...now].every((name) => names.includes(name)))) return false;
  let missing = (names ?? plan.faults.flatMap((fault) => awaitedName(fault) ?? [])).filter((name) => !now.has(name));
  // Other timing alone may have kept a message from being sent.
  if (missing.length === 0) return false;
  for (const { number, prepared: varied } of runVariations(prepared, exact)) {
    const others = namesIn(traceOf(varied).trace);
    missing = missing.filter((name) => !others.has(name));
    if (missing.length === 0 || number === variationsForNames) break;
  }
  return missing.length > 0;
}

/** A name with a digit may differ from run to run, and is left out. */
function namesIn(trace: readonly TraceRecord[]): Set<string> {
  const nameOf = (record: TraceRecord): string => {
    if (record.kind === "fact") return record.name;
    return record.kind === "send" && record.channel === "message" && record.tcp === undefined ? typeOf(record.message) : "";
  };
  return new Set(trace.map(nameOf).filter((name) => name !== "" && !/\d/.test(name)));
}

/** The share of the `known` steps that `found` lacks, from 0 to 1. */
export function missingShare(known: Fingerprint["steps"], found: Fingerprint["steps"]): number {
  const [all, present] = [known.split(" "), new Set(found.split(" "))];
  return all.filter((step) => !present.has(step)).length / all.length;
}

function losesWrites(trace: readonly TraceRecord[]): boolean {
  return trace.some((record) => record.kind === "crash" && record.lost + record.torn > 0);
}

function hasShape(violation: Violation | undefined, shape: string): boolean {
  return violation !== undefined && violationShape(violation) === shape;
}

function traceOf(prepared: Prepared): TracedRun {
  return runTraced(prepared, prepared.scenario.explicit!.seed, { sites: false, states: false });
}

function withPlan(prepared: Prepared, plan: Plan, networkSeed: number): Prepared {
  return preparedFor(prepared, { scenario: prepared.scenario, plan, networkSeed });
}

function failsWithoutFaults(prepared: Prepared, shape: string): boolean {
  const { plan, seed } = prepared.scenario.explicit!;
  return hasShape(runOnce(withPlan(prepared, { ...plan, faults: [] }, seed), seed).violation, shape);
}

function hash(text: string, digits: number): string {
  return finish(hashText(text)).toString(16).padStart(8, "0").slice(0, digits);
}

function outcomeOf({ trace, violation }: TracedRun): string {
  const responses = trace.flatMap((record) =>
    record.kind === "return" ? [[record.op, record.outcome, record.output, record.atUs]] : [],
  );
  return hash(JSON.stringify([violation?.atUs, responses]), 8);
}

const effectKinds: ReadonlySet<TraceRecord["kind"]> = new Set(["send", "write", "append", "truncate", "sync", "fact"]);

/** One step reads "server deliver Store: write, sync, send Stored" before it is hashed. */
function stepsOf({ servers }: Scenario, trace: readonly TraceRecord[]): string {
  const effects = new Map<number, Set<string>>();
  for (const record of trace)
    if (effectKinds.has(record.kind) && record.cause > 0)
      effects.set(record.cause, (effects.get(record.cause) ?? new Set<string>()).add(labelOf(record)));
  const steps = [...effects].map(([n, labels]) => {
    const event = trace[n - 1]!;
    const role = servers.find(({ id }) => id === event.node)?.role ?? "client";
    return hash(`${role} ${labelOf(event)}: ${[...labels].join(", ")}`, 4);
  });
  return [...new Set(steps)].sort().join(" ");
}

/** Without numbers, which differ from run to run. */
function labelOf(record: TraceRecord): string {
  switch (record.kind) {
    case "send":
    case "deliver": {
      const { type, op, kind } = Object(record.message) as Readonly<Record<string, unknown>>;
      return `${record.kind} ${[type, Object(op).f, kind].find((name) => typeof name === "string") ?? ""}`;
    }
    case "timer":
    case "fact":
      return `${record.kind} ${record.name.replace(/\d+/g, "#")}`;
    default:
      return record.kind;
  }
}

function timerDelays(trace: readonly TraceRecord[]): readonly { name: string; key: string; delayUs: number }[] {
  return trace.flatMap((record) => {
    if (record.kind !== "timer" || record.cause === 0) return [];
    const setAtUs = trace[record.cause - 1]!.atUs;
    return { name: record.name, key: `${record.node} ${record.name} ${setAtUs}`, delayUs: record.atUs - setAtUs };
  });
}

/** The first timer of each name. */
function timersOf(trace: readonly TraceRecord[]): Fingerprint["timers"] {
  const firsts = new Map<string, readonly [string, number]>();
  for (const { name, key, delayUs } of timerDelays(trace))
    if (!firsts.has(name) && firsts.size < maxTimers) firsts.set(name, [key, delayUs]);
  return Object.fromEntries(firsts.values());
}

/** Whether the run has all known timers at their times, and no further message or fact. A rebuilt executable never keeps its timing. */
function keepsTiming({ world }: Prepared, { timers, names = [] }: Fingerprint, { trace }: TracedRun): boolean {
  const now = timerDelays(trace);
  return (
    !world.policy.hasExecutables &&
    Object.entries(timers).every(([key, knownUs]) => now.some((timer) => timer.key === key && timer.delayUs === knownUs)) &&
    [...namesIn(trace)].every((name) => names.includes(name))
  );
}

function isRetimed({ timers }: Fingerprint, { trace }: TracedRun): boolean {
  const now = timerDelays(trace);
  return Object.entries(timers).some(([key, knownUs]) => {
    const same = now.filter((timer) => timer.key === key);
    return same.length > 0 && same.every(({ delayUs }) => delayUs !== knownUs);
  });
}
