/**
 * Searches for an ordering in which the app, taking one request at a time, gives the outcome of an execution (Burckhardt et al., Line-Up,
 * PLDI 2010). Every doubt ends as "unknown", never as a violation.
 */

import { isRead } from "../call.ts";
import { Comparer } from "../compare/comparer.ts";
import { hasJoinedNames } from "../compare/generated-names.ts";
import { type Difference, type GeneratedValues, placeOf, rawDifferences } from "../compare/generated-values.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import { type Execution, type ExecutionOptions, type Pace, type RequestSequence, responseTo } from "../runner/sequence.ts";
import { staleForUs } from "../settings.ts";
import { racesAfterResponse, variantsOf } from "./job-orderings.ts";
import { type Mismatch, mismatchOf } from "./match.ts";
import { isRequest, type Observed, overlaps, type RequestOrRestart, serialSequence } from "./observed.ts";
import { orderingsOfEvents } from "./orderings.ts";
import { overwritesRequest } from "./overwrites.ts";
import { isStaleWrite, whyNoVerdict } from "./real-processes.ts";
import { checkRewinding } from "./rewinding.ts";

/** An ordering, with its result. */
export interface Attempt extends Mismatch {
  readonly order: readonly RequestOrRestart[];
  readonly serial: Execution;
}

export type Verdict =
  | { readonly kind: "explained"; readonly by: Attempt }
  /** `attempts`: the closest first. `dependsOnJobs`: its outcome changes with the times at which background work runs. */
  | { readonly kind: "violated"; readonly attempts: readonly Attempt[]; readonly dependsOnJobs?: boolean }
  | { readonly kind: "too-many-orderings" }
  | { readonly kind: "disturbed"; readonly reason: string }
  | { readonly kind: "unsteady"; readonly difference: Difference }
  | { readonly kind: "fails-serially"; readonly attempt: Attempt };

/** For one verdict: serial executions, and beginnings of orderings that are looked at. */
export const budget = { executions: 100, prefixes: 300_000 } as const;
/** Orderings without restarts are cheaper, so this many of them come first. */
const maxWithoutRestarts = 6;
/** After an ordering that explains an execution only with a doubt, this many more are tried, since one of them may need none. */
const maxAfterDoubt = 5;
const escapedJob =
  "the job cannot be held before its first step: it uses SQLite, shares a connection with a request, or a request waits for it";

interface Search {
  readonly explanation?: Attempt | undefined;
  readonly attempts: readonly Attempt[];
  /** The budget ended before all orderings were tried. */
  readonly isOpen: boolean;
}

const keyOf = (steps: readonly RequestOrRestart[]): string =>
  steps.map((step) => (isRequest(step) ? step.id : `${step.node}@${step.fromUs}`)).join();

export interface SerialCheckerOptions {
  /** Whether it is still unknown if rewinding works for this app. The checker then finds out before it trusts a rewind. */
  readonly checksRewinding?: boolean;
  /** Whether rare chance is ruled out before a violation is stated. That takes several executions. */
  readonly isThorough: boolean;
}

/** Checks executions of the same requests. It keeps the serial executions that it has made. */
export class SerialChecker {
  readonly comparer: Comparer;
  readonly runner: AppRunner;
  private readonly evidence: GeneratedValues;
  private readonly options: SerialCheckerOptions;
  private readonly executions: Map<string, Execution>;
  /** The places whose differences have led to a variation already. */
  private readonly examined = new Set<string>();
  private readonly learned = new WeakMap<Execution, readonly Difference[]>();
  private isRewindingKnown: boolean;
  private left = { executions: 0, prefixes: 0 };

  constructor(
    runner: AppRunner,
    evidence: GeneratedValues,
    options: SerialCheckerOptions,
    executions = new Map<string, Execution>(),
  ) {
    this.executions = executions;
    this.runner = runner;
    this.evidence = evidence;
    this.options = options;
    this.comparer = new Comparer(runner.settings, evidence);
    this.isRewindingKnown = options.checksRewinding !== true;
  }

  /** A thorough checker. Where each execution needs a start, it begins with the serial executions of this one. */
  thorough(): SerialChecker {
    return new SerialChecker(this.runner, this.evidence, { isThorough: true }, this.runner.rewinds ? undefined : this.executions);
  }

  /** Each sequence is executed once with each set of options. */
  *execution(sequence: RequestSequence, executionOptions: ExecutionOptions = {}): Experiment<Execution> {
    const key = JSON.stringify([sequence, { ...executionOptions, pace: executionOptions.pace ?? "usual" }], (name, value) =>
      name === "client" || name === "host" ? undefined : value,
    );
    const known = this.executions.get(key) ?? (yield* execute(sequence, executionOptions));
    if (!this.executions.has(key)) this.left.executions--;
    this.executions.set(key, known);
    return known;
  }

  /** `withLongWait`: makes the observed execution again, with a long wait before the final requests. */
  *check(observed: Observed, withLongWait: () => Experiment<Observed>): Experiment<Verdict> {
    const { settings } = this.runner;
    const early = whyNoVerdict(observed.execution, false, settings);
    if (early !== undefined) return { kind: "disturbed", reason: early };
    const verdict = yield* this.compare(observed, withLongWait);
    const serial = verdict.kind === "explained" ? [verdict.by] : verdict.kind === "violated" ? verdict.attempts : [];
    const hasEscapedJob = [observed.execution, ...serial.map((attempt) => attempt.serial)].some(
      (one) => one.hasEscapedJob === true,
    );
    if (verdict.kind === "violated" && hasEscapedJob && observed.requests.some(({ call }) => call.job !== undefined))
      return { kind: "disturbed", reason: escapedJob };
    const reason = [observed.execution, ...serial.map((attempt) => attempt.serial)]
      .map((execution) => whyNoVerdict(execution, verdict.kind === "explained", settings))
      .find((one) => one !== undefined);
    return reason === undefined ? verdict : { kind: "disturbed", reason };
  }

  private *compare(observed: Observed, withLongWait: () => Experiment<Observed>): Experiment<Verdict> {
    this.left = { ...budget };
    let usual = yield* this.search(observed, "usual");
    if (usual.explanation === undefined && !usual.isOpen) {
      // A place may be generated only in an ordering that has not been varied yet.
      for (const attempt of usual.attempts.slice(0, 4)) yield* this.learnFrom(observed, attempt, "usual");
      usual = yield* this.search(observed, "usual");
    }
    if (usual.explanation !== undefined) return { kind: "explained", by: usual.explanation };
    if (usual.isOpen) return { kind: "too-many-orderings" };
    const closest = usual.attempts[0]!;
    const failed = usual.attempts.find((attempt) => failsSerially(observed, attempt));
    if (failed !== undefined) return { kind: "fails-serially", attempt: failed };
    const searches = yield* this.searchAtOtherPaces(observed, closest, withLongWait);
    const explanation = searches.find((search) => search.explanation !== undefined)?.explanation;
    if (explanation !== undefined) return { kind: "explained", by: explanation };
    if (searches.some(({ isOpen }) => isOpen)) return { kind: "too-many-orderings" };
    yield* this.findWritesOfReads(observed, usual.attempts);
    const difference = yield* this.findChance(observed, usual.attempts);
    if (difference !== undefined) return { kind: "unsteady", difference };
    const final = yield* this.search(observed, "usual");
    return final.explanation === undefined
      ? { kind: "violated", attempts: final.attempts, dependsOnJobs: yield* this.dependsOnJobs(observed, final.attempts) }
      : { kind: "explained", by: final.explanation };
  }

  /**
   * Compares the ordering in which jobs run after each request with that in which all run at the end. Jobs do not account for a
   * difference in a table that they neither write nor influence.
   */
  private *dependsOnJobs({ last }: Observed, attempts: readonly Attempt[]): Experiment<boolean> {
    if ((attempts[0]?.serial.background ?? []).length === 0) return false;
    const { order, serial } = attempts[0]!;
    const early = yield* this.execution(serialSequence(order, last), { pace: "long-wait" });
    const late = yield* this.execution(serialSequence(order, last), { pace: "no-wait" });
    const calls = new Map(last.map(({ id, call }) => [id, call]));
    if (rawDifferences(early, late).some(({ kind }) => kind === "status")) return true;
    const influenced = this.comparer.differences(early, late, calls, false).map(({ source }) => source);
    const steps = [serial, late].flatMap(({ background = [] }) => background.flatMap(({ activity }) => activity.steps));
    const tables = new Set([...influenced, ...steps.flatMap(({ kind, text, writes }) => (kind === "call" ? [text] : writes))]);
    const isAccountedFor = ({ store, source }: Difference): boolean => store === undefined || tables.has(source);
    return influenced.length > 0 && attempts.some(({ differences }) => differences.every(isAccountedFor));
  }

  /** Tries all orderings at one pace, the likeliest first. */
  private *search(observed: Observed, pace: Pace): Experiment<Search> {
    const tried: Pick<Attempt, "order" | "serial">[] = [];
    let maxTried = Number.POSITIVE_INFINITY;
    const ruledOut: string[] = [];
    const isOver = (): boolean => this.left.executions <= 0 || this.left.prefixes <= 0;
    const isRuledOut = (prefix: readonly RequestOrRestart[]): boolean => {
      this.left.prefixes--;
      const key = `${keyOf(prefix)},`;
      return isOver() || ruledOut.some((other) => key.startsWith(other));
    };
    const attemptOf = ({ order, serial }: (typeof tried)[number]): Attempt => ({
      order,
      serial,
      ...mismatchOf(observed, order, serial, this.comparer, this.runner.settings),
    });
    function* allOrderings(): Generator<readonly RequestOrRestart[]> {
      yield* orderingsOf(observed, isRuledOut);
      // `tried` grows meanwhile, so that variants are varied in turn.
      for (const { order, serial } of tried)
        for (const variant of variantsOf(observed, order, serial)) if (!isOver()) yield variant;
    }
    for (const order of allOrderings()) {
      const sequence = serialSequence(order, observed.last);
      const serial = yield* this.execution(sequence, { pace });
      // A fixed name, such as "user:count", may match the pattern of generated ones. Only a repetition tells them apart.
      if (serial.state !== undefined && hasJoinedNames(serial.state, this.evidence.namePatterns))
        this.evidence.learnNames(serial, yield* this.execution(sequence, { pace, variation: 1 }));
      let attempt = attemptOf({ order, serial });
      const executionOf = (other: readonly RequestOrRestart[]) => this.execution(serialSequence(other, observed.last), { pace });
      if (yield* overwritesRequest(attempt, tried, this.comparer, executionOf)) continue;
      if (attempt.differences.length > 0 && !this.isRewindingKnown) {
        this.isRewindingKnown = true;
        yield* checkRewinding(this.runner, sequence, serial);
      }
      const places =
        attempt.steps === undefined ? attempt.differences.map(placeOf).filter((place) => !this.examined.has(place)) : [];
      if (places.length > 0) {
        for (const place of places) this.examined.add(place);
        yield* this.learnFrom(observed, attempt, pace);
        attempt = attemptOf(attempt);
      }
      if (attempt.differences.length === 0 && serial.stop === undefined) {
        if (!attempt.tolerated.some(({ rule }) => rule === "possible-id" || rule === "left-by-refusal"))
          return { explanation: attempt, attempts: [], isOpen: false };
        maxTried = Math.min(maxTried, tried.length + maxAfterDoubt);
      }
      if (tried.push(attempt) > maxTried) break;
      if (attempt.steps !== undefined) ruledOut.push(`${keyOf(order.slice(0, attempt.steps))},`);
    }
    // What was learned from later orderings holds for the earlier ones too.
    const attempts = tried.map(attemptOf).sort((a, b) => distanceOf(a) - distanceOf(b));
    const explanation = attempts.find(({ differences, serial }) => differences.length === 0 && serial.stop === undefined);
    return { explanation, attempts, isOpen: isOver() };
  }

  /** Returns what differs from itself in this ordering, and is more than a generated value. */
  private *learnFrom(
    { last }: Observed,
    { order, serial }: Attempt,
    pace: Pace,
    variation = 1,
  ): Experiment<readonly Difference[]> {
    const repeat = (nth: number): Experiment<Execution> => this.execution(serialSequence(order, last), { pace, variation: nth });
    const varied = yield* repeat(variation);
    if (serial.stop !== undefined || varied.stop !== undefined) return [];
    const unsteady =
      this.learned.get(varied) ??
      (yield* this.evidence.learnByRepeating(serial, repeat, (one) => this.comparer.isListedAsIgnored(one), variation));
    this.learned.set(varied, unsteady);
    return unsteady;
  }

  /** A cache may be stale until it expires, and work in the background may come before or after the next request. */
  private *searchAtOtherPaces(
    observed: Observed,
    closest: Attempt,
    withLongWait: () => Experiment<Observed>,
  ): Experiment<Search[]> {
    const calls = new Map(observed.last.map(({ id, call }) => [id, call]));
    const differ = (one: Execution, other: Execution): boolean => this.comparer.differences(one, other, calls, false).length > 0;
    const hasQueue = observed.requests.some(({ response }) => response?.status === 202);
    const searches: Search[] = [];
    let late = observed;
    if ((hasQueue || closest.steps === undefined) && staleForUs(this.runner.settings, this.runner.can) > 0) {
      const again = yield* withLongWait();
      if (again.execution.stop === undefined && (hasQueue || differ(again.execution, observed.execution))) late = again;
    }
    if (late !== observed) searches.push(yield* this.search(late, "usual"));
    for (const pace of ["no-wait", "long-wait"] as const) {
      if (searches.some(({ explanation }) => explanation !== undefined)) break;
      if (pace === "no-wait" && isStaleWrite(observed.execution, closest.differences)) continue;
      if (
        pace === "no-wait" &&
        closest.steps === undefined &&
        racesAfterResponse(
          observed,
          closest.differences.map(({ source }) => source),
        )
      )
        continue;
      const serial = yield* this.execution(serialSequence(closest.order, observed.last), { pace });
      const hasOtherOutcome = rawDifferences(closest.serial, serial).some(({ kind }) => kind === "status");
      const matters = hasOtherOutcome || differ(serial, closest.serial) || (pace === "no-wait" ? hasQueue : late !== observed);
      if (matters) searches.push(yield* this.search(pace === "long-wait" ? late : observed, pace));
    }
    return searches;
  }

  /**
   * Where only tables differ, they may hold a cache that reads fill in some states only, such as a snapshot of every nth event. So the
   * final reads are also sent before each of the overlapping writes.
   */
  private *findWritesOfReads({ requests, last }: Observed, attempts: readonly Attempt[]): Experiment<void> {
    const { order = [] } = attempts.find(({ differences }) => differences.every(({ store }) => store === "sql")) ?? {};
    const overlapping = requests.filter((one) => requests.some((other) => overlaps(one, other)));
    const reads = last.filter(({ call }) => isRead(call));
    if (reads.length === 0 || overlapping.some(({ call }) => isRead(call))) return;
    for (const [i, step] of order.entries()) {
      if (isRequest(step) && overlapping.includes(step))
        this.comparer.noteWritesOfReads(yield* this.execution(serialSequence(order.slice(0, i), reads)));
    }
  }

  /** A difference between two executions of one ordering that rules out a verdict. Generated values that it finds are learned. */
  private *findChance(observed: Observed, attempts: readonly Attempt[]): Experiment<Difference | undefined> {
    const closest = attempts[0]!;
    const mayBeChance = this.options.isThorough && closest.serial.usesRandom === true;
    for (const variation of mayBeChance ? [1, 2, 3, 4] : this.options.isThorough ? [1, 2] : [1]) {
      const [unsteady] = yield* this.learnFrom(observed, closest, "usual", variation);
      if (unsteady !== undefined) return unsteady;
    }
    const blamed = new Set(attempts.flatMap(({ differences }) => differences.map(placeOf)));
    const calls = new Map(observed.last.map(({ id, call }) => [id, call]));
    for (const random of mayBeChance ? (["low", "high"] as const) : []) {
      const serial = yield* this.execution(serialSequence(closest.order, observed.last), { random });
      // An app whose ids come from Math.random may fail when they are all alike.
      if (serial.stop !== undefined) continue;
      const statuses = rawDifferences(closest.serial, serial).filter(
        ({ kind, expected }) => kind === "status" && Number(expected) < 500,
      );
      const difference = [...statuses, ...this.comparer.differences(closest.serial, serial, calls, false)].find((one) =>
        blamed.has(placeOf(one)),
      );
      if (
        difference !== undefined &&
        !rawDifferences(closest.serial, serial).some(({ kind, expected }) => kind === "status" && expected === 500)
      )
        return difference;
    }
    return undefined;
  }
}

function* orderingsOf(
  { requests, restarts }: Observed,
  isRuledOut: (prefix: readonly RequestOrRestart[]) => boolean,
): Generator<readonly RequestOrRestart[]> {
  const plain = orderingsOfEvents<RequestOrRestart>(requests, isRuledOut);
  for (let i = 0; i < maxWithoutRestarts && restarts.length > 0; i++) {
    const { value, done } = plain.next();
    if (done !== true) yield value;
  }
  yield* orderingsOfEvents<RequestOrRestart>([...requests, ...restarts], isRuledOut);
}

/** An ordering that gives all outcomes is closer than one that does not, and among equals the one with fewer differences is. */
function distanceOf({ order, steps, differences }: Attempt): number {
  return (steps === undefined ? 0 : 1e6 * (1 + order.length - steps)) + differences.length;
}

/** Whether the serial execution broke down where it differs, so that it rules nothing out. */
function failsSerially({ requests, last }: Observed, { serial, differences: [first] }: Attempt): boolean {
  if (serial.stop !== undefined) return true;
  const observedRequest = [...requests, ...last].find(({ id }) => first?.kind === "status" && id === first.id);
  if (observedRequest === undefined || !serial.attempts.has(observedRequest.id)) return false;
  const response = responseTo(serial, observedRequest.id);
  return response === undefined || (response.status === 429 && !requests.some((other) => overlaps(observedRequest, other)));
}
