/** Checks the attempts of a search, and confirms each finding from a fresh start, with only the requests that it needs. */

import type { Violation } from "../../../check/checkers/checker.ts";
import type { Activity } from "../../../check/checkers/instruments.ts";
import { classOf } from "../../../observations/allow.ts";
import { type Observation, observationKey } from "../../../observations/observation.ts";
import { type Call, describeCall, describeResponse, isServerError, isSuccess, nameOf, referencesIn } from "../call.ts";
import { serverErrorOf } from "../checks/accepted.ts";
import { bypassedCheckOf, type Cause, causeInSteps, wrongWritesOf } from "../checks/causes.ts";
import { explanationOf } from "../checks/explanation.ts";
import { type Observed, observe, withoutExempt } from "../checks/observed.ts";
import { type Attempt, SerialChecker } from "../checks/serial-checker.ts";
import { covers, type Impact, impactOf, isDeadlock, severityOf, wrongData } from "../checks/severity.ts";
import type { TableRoles } from "../checks/table-roles.ts";
import { judgeTolerated, type ToleratedResult } from "../checks/tolerated.ts";
import { asIfSerialName, describeVerdict, violationOf } from "../checks/verdicts.ts";
import type { GeneratedValues } from "../compare/generated-values.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import { callOf, type Execution, preemptionsOf, responseTo, sequenceOf } from "../runner/sequence.ts";
import type { RacePlan } from "./candidates.ts";
import { allNamesOf, effectsOf, type RaceEffects } from "./race-effects.ts";

/** From the most serious. */
export const kinds = ["wrong-data", "no-response", "server-error", "serial-error"] as const;

export interface RaceFinding {
  readonly kind: (typeof kinds)[number];
  /** The operation that is to blame. There is one finding of each kind for it, or one for each effect. */
  readonly f: string;
  readonly sentence: string;
  readonly plan: RacePlan;
  readonly impact: Impact;
  /** For wrong data. */
  readonly cause?: Cause | undefined;
  /** For wrong data, with `judgesByEffect`. */
  readonly effects?: RaceEffects | undefined;
  /** For wrong data that `allow` can accept. */
  readonly observation?: Observation | undefined;
}

export interface FindingsContext {
  /** As far as they are known. */
  readonly tableRoles: TableRoles;
  /** Whether findings have `effects`. */
  readonly judgesByEffect?: boolean;
  /** Whether an extra row in a table that is only appended to is no wrong data by itself. Default: `judgesByEffect`. */
  readonly seesFewWrites?: boolean;
  /** Whether an operation gets a finding for each of these effects. The search of a pair then goes on after a finding. */
  readonly findsEachEffect?: boolean;
  /** Called as soon as a finding that the user should see at once is confirmed. */
  announce?(violation: Violation, plan: RacePlan): void;
  /** False drops a failed attempt, which then counts as void. */
  isWorthConfirming?(found: Pick<RaceFinding, "kind">, plan: RacePlan): Experiment<boolean>;
  /** Called for each finding of an overlap, with the execution that confirmed it. */
  confirmed?(finding: RaceFinding, violation: Violation, execution: Execution): void;
}

/** "unknown" has a reason. "void": the requests were not all sent, so the attempt shows nothing. */
export type Result =
  | { readonly status: "held" | "server-error" | "void" }
  /** `goesOn`: other schedules may show another effect. */
  | { readonly status: "failed"; readonly goesOn?: boolean }
  | { readonly status: "unknown"; readonly reason: string };

type Suspicion = Omit<RaceFinding, "plan"> & { readonly violation: Violation; readonly witness?: string | undefined };

const serverError: Impact = { severity: "server-errors", tables: [] };

/** Whether two observed failures have different places, as the repetitions of two outgoing calls have. */
const isElsewhere = (a?: Observation, b?: Observation): boolean => a !== undefined && b !== undefined && a.place !== b.place;

export class Findings {
  /** Those that fail the scenario, and those that its setting `allow` accepts. */
  readonly all: RaceFinding[] = [];
  readonly accepted: RaceFinding[] = [];
  readonly notes = new Set<string>();
  /** The places in databases that final reads have changed. */
  readonly writtenByReads = new Set<string>();
  /** The operations that never succeed, by their response and steps. Only the first of each list has a finding. */
  readonly alwaysFailing = new Map<string, string[]>();
  /** How many attempts have been checked. */
  attempts = 0;
  /** With `findsEachEffect`: the cost of confirming findings, which a budget leaves out so that one finding cannot crowd out the next. */
  exemptCost = 0;
  /** The conflicts at the holds that have shown wrong data, by their requests. */
  private readonly settled = new Set<string>();
  private readonly observed = new Map<string, Observation>();
  private readonly runner: AppRunner;
  private readonly evidence: GeneratedValues;
  private readonly context: FindingsContext;

  constructor(runner: AppRunner, evidence: GeneratedValues, context: FindingsContext) {
    this.runner = runner;
    this.evidence = evidence;
    this.context = context;
  }

  /** A race that did not recur adds nothing to a confirmed finding of its route. */
  get observations(): Observation[] {
    const isConfirmed = (route: string | undefined): boolean => this.all.some(({ f }) => nameOf(f) === route);
    return [...this.observed.values()].filter(({ code, place }) => code !== "unconfirmed-race" || !isConfirmed(place));
  }

  /** The observations of a search belong to no run, so they are not counted. */
  observe(observation: Observation): void {
    if (!this.observed.has(observationKey(observation)))
      this.observed.set(observationKey(observation), { ...observation, times: 0 });
  }

  addUnconfirmed(f: string, sentence: string): void {
    const text = `a race of ${nameOf(f)} was seen once, and not again after a fresh start`;
    this.observe({ code: "unconfirmed-race", place: nameOf(f), text, example: sentence });
  }

  newChecker(): SerialChecker {
    return new SerialChecker(this.runner, this.evidence, { isThorough: false });
  }

  /** Executes a scheduled plan. `checker` keeps the serial executions of its requests. */
  *attempt(plan: RacePlan, checker: SerialChecker): Experiment<Result> {
    const execution = yield* execute(sequenceOf(plan));
    if (execution.stop?.isCrash === false) return { status: "unknown", reason: execution.stop.sentence };
    const members = membersOf(plan);
    if (execution.stop === undefined && members.some(({ id }) => !execution.attempts.has(id))) return { status: "void" };
    const found = yield* this.examine(plan, execution, checker);
    this.attempts++;
    if (found === undefined || typeof found === "string")
      return found === undefined ? { status: "held" } : { status: "unknown", reason: found };
    const result = this.has(found) ? this.statusOf(found) : yield* this.confirmIfWorthIt(found, plan, execution, checker);
    if (result.status === "failed" && found.impact === wrongData) this.settled.add(holdOf(plan, activitiesIn(plan, execution)));
    return result;
  }

  get allow(): AppRunner["allow"] {
    return this.runner.allow;
  }

  get findsEachEffect(): boolean {
    return this.context.findsEachEffect === true;
  }

  /** Whether a hold between the same conflicting steps has already shown wrong data. `activities`: in the order of the plan's group. */
  isSettled(plan: RacePlan, activities: readonly Activity[]): boolean {
    return this.settled.has(holdOf(plan, activities));
  }

  private *confirmIfWorthIt(found: Suspicion, plan: RacePlan, execution: Execution, checker: SerialChecker): Experiment<Result> {
    const { cost } = this.runner;
    this.runner.isConfirming = true;
    const { isWorthConfirming } = this.context;
    const isDropped = isWorthConfirming !== undefined && !(yield* isWorthConfirming(found, plan));
    const result: Result = isDropped ? { status: "void" } : yield* this.confirm(found, plan, execution, checker);
    this.runner.isConfirming = false;
    if (this.findsEachEffect && this.has(found)) this.exemptCost += this.runner.cost - cost;
    return result;
  }

  /** The search goes on after an accepted finding, since other values or another schedule may do more harm. */
  private statusOf(one: Suspicion): Result {
    if (this.listOf(one) === this.accepted) return { status: "held" };
    if (one.kind === "server-error") return { status: "server-error" };
    return { status: "failed", ...(this.findsEachEffect && one.kind === "wrong-data" && { goesOn: true }) };
  }

  /** Repeats a failed attempt from a fresh start, and keeps the finding if it fails again. */
  private *confirm(found: Suspicion, plan: RacePlan, execution: Execution, checker: SerialChecker): Experiment<Result> {
    // A search on real processes takes minutes, so there a 5xx is announced like wrong data.
    const isUrgent =
      found.kind === "wrong-data" ||
      (found.kind === "server-error" && (!this.runner.can.controlTime || found.impact === wrongData));
    let unknownReason: string | undefined;
    const thorough = checker.thorough();
    for (const one of new Map([withoutBystanders(plan, found.witness), plan].map((some) => [some.length, some])).values()) {
      const fresh = yield* execute(sequenceOf(one), { bootSeed: 3 });
      const again = yield* this.examine(one, fresh, one.length === plan.length ? thorough : checker.thorough());
      if (typeof again === "string") unknownReason = again;
      if (typeof again !== "object" || again.kind !== found.kind) continue;
      // The shorter plan may lack the final read that shows the harm.
      const isAsSerious = this.listOf(again) === this.all || this.listOf(found) === this.accepted;
      if (one.length < plan.length && !isAsSerious) continue;
      const { kind, sentence, impact, cause, effects, observation } = again;
      const finding = { kind, f: found.f, sentence, plan: one, impact, cause, effects, observation };
      if (!this.has(finding)) {
        this.listOf(finding).push(finding);
        if (isUrgent && this.listOf(finding) === this.all) this.context.announce?.(again.violation, one);
        this.context.confirmed?.(finding, again.violation, fresh);
      }
      return this.statusOf(again);
    }
    if (unknownReason !== undefined && this.listOf(found) === this.all) return { status: "unknown", reason: unknownReason };
    // A value that follows a real clock in whole seconds differs only sometimes, and the thorough checker learns that it is generated.
    if ((yield* this.examine(plan, execution, thorough, false)) === undefined) return { status: "held" };
    if (this.listOf(found) === this.accepted) return { status: "held" };
    // The schedule may have gone differently the second time, or the race may need a state that a fresh start lacks.
    this.addUnconfirmed(found.f, found.sentence);
    return { status: "unknown", reason: `a try failed once, and not again: ${found.sentence}` };
  }

  /** Keeps a finding that the caller has judged and confirmed, unless its operation has one of this kind. */
  add(finding: RaceFinding, violation: Violation, execution: Execution): void {
    if (this.has(finding)) return;
    this.listOf(finding).push(finding);
    if (this.listOf(finding) === this.all) this.context.announce?.(violation, finding.plan);
    this.context.confirmed?.(finding, violation, execution);
  }

  /** Notes a 5xx or a crash that needs no overlap. The plan's requests are sent one at a time. */
  addSerialError(plan: RacePlan, execution: Execution, neverSucceeds = false): void {
    const failed = plan.find(({ id }) => isServerError(responseTo(execution, id)));
    const isCrash = execution.stop?.isCrash === true;
    if (!isCrash && failed === undefined) return;
    const requests = plan.slice(0, failed === undefined ? undefined : plan.indexOf(failed) + 1);
    const call = callOf(failed ?? requests.findLast((one) => callOf(one).last !== true)!);
    const finding = {
      kind: "serial-error",
      impact: isCrash ? wrongData : serverError,
      f: call.f,
      sentence:
        failed === undefined
          ? execution.stop!.sentence
          : `${describeCall(call, 60)} got ${describeResponse(responseTo(execution, failed.id)!, 80)} without any overlap`,
      plan: requests.map((one, i) => {
        const { group: _, last: __, ...own } = callOf(one);
        return { ...one, op: i < requests.length - 1 ? own : { ...own, group: 1, preempt: [] } };
      }),
    } as const;
    if (this.has(finding)) return;
    const steps = failed && execution.activities.get(failed.id)?.steps.map(({ verb, reads, writes }) => [verb, reads, writes]);
    const { status, body } = (failed && responseTo(execution, failed.id)) ?? {};
    const symptom = JSON.stringify([status, body, steps]);
    // One cause, such as a broken middleware, makes many operations fail alike.
    const alike = neverSucceeds && steps !== undefined ? this.alwaysFailing.get(symptom) : undefined;
    if (alike !== undefined) alike.push(call.f);
    else this.listOf(finding).push(finding);
    if (alike === undefined && neverSucceeds) this.alwaysFailing.set(symptom, [call.f]);
  }

  private listOf({
    f,
    sentence = "",
    impact,
  }: Pick<RaceFinding, "f" | "impact"> & { readonly sentence?: string }): RaceFinding[] {
    const severity = severityOf(impact, this.context.tableRoles);
    if (severity === "server-errors" && classOf(serverErrorOf(f, sentence), this.runner.allow) === "allowed")
      return this.accepted;
    return severity !== "wrong-data" && this.runner.settings.allow?.includes(severity) === true ? this.accepted : this.all;
  }

  private has(finding: Pick<RaceFinding, "kind" | "f" | "impact" | "cause" | "effects" | "observation">): boolean {
    if (this.findsEachEffect && finding.effects !== undefined) {
      // The roles of tables may still change, so only wrong data that does not depend on them stands for a weaker finding.
      const known = [...this.all, ...this.accepted].filter(
        ({ f, impact }) => f === finding.f && (impact.severity === "wrong-data" || covers(impact, finding.impact)),
      );
      const names = known.flatMap(({ effects }) => (effects === undefined ? [] : allNamesOf(effects)));
      const check = finding.cause?.bypassedCheck;
      const isKnownCheck = check === undefined || known.some(({ cause }) => cause?.bypassedCheck === check);
      return isKnownCheck && allNamesOf(finding.effects).every((name) => names.includes(name));
    }
    const list = this.listOf(finding);
    const isAlike = ({ kind, f, impact, observation }: RaceFinding): boolean =>
      kind === finding.kind &&
      f === finding.f &&
      !isElsewhere(observation, finding.observation) &&
      (list === this.all || covers(impact, finding.impact));
    return list.some(isAlike);
  }

  /** Undefined if the execution is as it should be. A text says why there is no verdict. Without `mayRepeat`, no other execution of the plan can excuse it. */
  private *examine(
    plan: RacePlan,
    execution: Execution,
    checker: SerialChecker,
    mayRepeat = true,
  ): Experiment<Suspicion | string | undefined> {
    const { settings } = this.runner;
    const members = membersOf(plan);
    const { f } = callOf(members[0]!);
    const hasFault = Number.isFinite(execution.firstFaultUs);
    const noResponse = (sentence: string, witness?: string): Suspicion => {
      const violation = { family: "checker", check: asIfSerialName, code: f, sentence, atUs: execution.tookMs * 1_000 } as const;
      return { kind: "no-response", f, sentence, witness, violation, impact: wrongData };
    };
    if (execution.stop !== undefined)
      return execution.stop.isCrash ? noResponse(execution.stop.sentence) : execution.stop.sentence;
    const hung = plan.find(
      (one) => execution.attempts.get(one.id)?.timedOut === true && (callOf(one).last === true || !hasFault),
    );
    if (hung !== undefined) return noResponse(`${describeCall(callOf(hung), 60)} never got a response`, hung.id);
    const observed = withoutExempt(observe(plan, execution), settings);
    const verdict = yield* checker.check(observed, function* () {
      if (!mayRepeat) return observed;
      return withoutExempt(observe(plan, yield* execute(sequenceOf(plan), { pace: "long-wait" })), settings);
    });
    if (verdict.kind === "violated" && !this.runner.can.controlTime && hasExpired(members, execution, verdict.attempts))
      return "its requests are now refused even one at a time, so something that they send has expired during the attempts";
    const explanation = verdict.kind === "violated" ? explanationOf(observed, verdict.attempts) : undefined;
    if (verdict.kind === "violated" && explanation !== undefined) {
      const { judgesByEffect = false, seesFewWrites = judgesByEffect } = this.context;
      const impact = yield* impactOf(observed, verdict.attempts, checker, seesFewWrites);
      const { differences } = verdict.attempts[0]!;
      const serials = verdict.attempts.map(({ serial }) => serial);
      const bypassedCheck = bypassedCheckOf(execution, serials);
      const tables = [...new Set(differences.flatMap(({ store, source }) => (store === undefined ? [] : [source])))];
      return {
        kind: "wrong-data",
        f,
        sentence: explanation.sentence,
        violation: violationOf(observed, explanation),
        witness: explanation.witness?.id,
        impact,
        cause: {
          ...causeInSteps(activitiesIn(plan, execution), (members[0] && preemptionsOf(members[0])) ?? [], tables),
          bypassedCheck,
          wrongWrites: wrongWritesOf(activitiesIn(plan, execution)[0]?.steps ?? [], differences, activitiesIn(plan, serials[0]!)),
        },
        effects: judgesByEffect ? yield* effectsOf(observed, verdict.attempts, bypassedCheck !== undefined, checker) : undefined,
      };
    }
    if (verdict.kind !== "explained") return describeVerdict(verdict);
    const { judgesByEffect = false, seesFewWrites = judgesByEffect, tableRoles } = this.context;
    const tolerated = yield* judgeTolerated(observed, verdict.by.tolerated, checker, { tableRoles, seesFewWrites });
    for (const note of tolerated.notes) this.notes.add(note);
    for (const observation of tolerated.observations) this.observe(observation);
    for (const place of checker.comparer.writtenByReads) this.writtenByReads.add(place);
    if (tolerated.failure !== undefined) return leftByRefusal(observed, tolerated.failure, judgesByEffect);
    return hasFault ? undefined : this.serverErrorIn(members, execution, verdict.by.serial);
  }

  /** `serial`: the execution of the ordering that explains the data. */
  private serverErrorIn(members: RacePlan, execution: Execution, serial: Execution): Suspicion | undefined {
    const failed = members.find(({ id }) => isServerError(responseTo(execution, id)));
    // One that the serial ordering has too is reported as that.
    if (
      failed === undefined ||
      isServerError(responseTo(serial, failed.id)) ||
      this.has({ kind: "serial-error", f: callOf(failed).f, impact: serverError })
    )
      return undefined;
    const partner = members.find((one) => callOf(one).f !== callOf(failed).f);
    const other =
      partner === undefined
        ? "another request"
        : describeCall((execution.attempts.get(partner.id)?.input as Call) ?? callOf(partner), 60);
    const sentence = `${describeCall(execution.attempts.get(failed.id)!.input as Call, 60)} got ${describeResponse(responseTo(execution, failed.id)!, 80)} while ${other} was in progress`;
    const atUs = execution.attempts.get(failed.id)!.returnedAtUs;
    const violation = { family: "checker", check: "no-server-errors", code: callOf(failed).f, sentence, atUs } as const;
    const hasDeadlocked = execution.activities.get(failed.id)?.steps.some(isDeadlock) === true;
    return {
      kind: "server-error",
      f: callOf(failed).f,
      sentence,
      violation,
      impact: hasDeadlocked ? wrongData : serverError,
    };
  }
}

function leftByRefusal(
  observed: Observed,
  { observation, table, explanation }: NonNullable<ToleratedResult["failure"]>,
  hasEffects: boolean,
): Suspicion {
  return {
    kind: "wrong-data",
    f: explanation.code,
    sentence: explanation.sentence,
    violation: violationOf(observed, explanation),
    impact: { severity: "wrong-data", tables: [table] },
    effects: hasEffects ? { names: [`row of a refused request in ${table}`], appendedTables: [] } : undefined,
    observation,
  };
}

const membersOf = (plan: RacePlan): RacePlan => plan.filter((one) => preemptionsOf(one) !== undefined);

/** A plan is raced only if its requests succeed one at a time. If none does any more, the real clock has ended that, not the overlap. */
function hasExpired(members: RacePlan, execution: Execution, attempts: readonly Attempt[]): boolean {
  const succeedsIn = (one: Execution): boolean => members.some(({ id }) => isSuccess(responseTo(one, id)));
  return succeedsIn(execution) && attempts.length > 0 && !attempts.some(({ serial }) => succeedsIn(serial));
}

const activitiesIn = (plan: RacePlan, { activities }: Execution): Pick<Activity, "steps">[] =>
  membersOf(plan).map(({ id }) => activities.get(id) ?? { steps: [] });

/** Equal for holds that leave the same conflicts open between the same requests. With other values, the same hold may lose another column. */
function holdOf(plan: RacePlan, activities: readonly Pick<Activity, "steps">[]): string {
  const held = membersOf(plan)[0]!;
  const { conflicts } = causeInSteps(activities, preemptionsOf(held)!, []);
  const calls = membersOf(plan).map(({ op }) => ({ ...op, preempt: undefined }));
  return JSON.stringify([calls, conflicts.length > 0 ? conflicts : preemptionsOf(held)]);
}

/** The plan without the final reads other than `witness`, and without the users who take no part. */
function withoutBystanders(plan: RacePlan, witness: string | undefined): RacePlan {
  const kept = plan.filter((one) => callOf(one).last !== true || one.id === witness);
  const used = new Set(kept.flatMap((one) => referencesIn(callOf(one)).map(([id]) => id)));
  const takesPart = (user: string | undefined): boolean =>
    kept.some(
      (one) => callOf(one).user === user && (callOf(one).group !== undefined || callOf(one).last === true || used.has(one.id)),
    );
  return kept.filter((one) => callOf(one).user === undefined || takesPart(callOf(one).user));
}
