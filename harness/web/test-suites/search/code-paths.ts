/**
 * Keeps track of the code paths that the tests have taken, and decides which requests get attempts. A code path is a route with the
 * statements that it ran on the tables that it writes. The other statements cannot conflict with a second request on the same path.
 */

import type { Activity, RequestStep } from "../../../check/checkers/instruments.ts";
import { countOf } from "../../../text/count.ts";
import { notTested } from "../../../text/notes.ts";
import { type Call, nameOf } from "../../races/call.ts";
import { hasEffect } from "../../races/requests/trials.ts";
import { type Execution, responseTo } from "../../races/runner/sequence.ts";
import { footprintOf } from "../../races/search/conflicts.ts";
import { conflictingPoints } from "../../races/search/schedules.ts";
import type { CapturedRequest } from "./captured.ts";
import { type Input, inputsOf } from "./inputs.ts";

const maxPathsPerRoute = 16;
const maxPathsInFirstPass = 4;
/** A path whose requests cannot be repeated is given up after this many, since each try may disturb a test. */
const maxFailures = 3;
/** How many later requests of a path are sent twice, to see whether the app treats a repetition differently in their state. */
const maxTrials = 4;
/** The same for requests that differ visibly from the earlier ones, in the names of their inputs or in their other statements. */
const maxTrialsOfNewForms = 8;
const maxTriesOfVariation = 2;

type Request = Pick<CapturedRequest, "call" | "test" | "activity">;

/** Equal for steps that took the same branch, however often they repeated a statement. */
function shapeOfSteps(steps: readonly RequestStep[], describe: (step: RequestStep) => unknown): string {
  const statements = steps.filter(({ verb }) => verb !== "COMMIT");
  return [...new Set(statements.map((step) => `${step.verb} ${step.reads} ${step.writes} ${describe(step) ?? ""}`))].join();
}

/** All statements of a request, without their values. */
export const shapeOf = ({ steps }: Activity): string => shapeOfSteps(steps, ({ matchesNoRow }) => matchesNoRow);

export function pathKeyOf({ call, activity }: Pick<Request, "call" | "activity">): string {
  const written = new Set(footprintOf(activity).writes);
  const steps = activity.steps.filter(({ reads, writes }) => [...reads, ...writes].some((table) => written.has(table)));
  return `${call.f}\n${shapeOfSteps(steps, ({ assigns }) => assigns?.toSorted())}`;
}

/** How the app has treated a request. */
export const outcomeOf = (status: number | undefined, activity: Activity | undefined): string =>
  JSON.stringify([status, activity && shapeOf(activity), activity && hasEffect(activity)]);

export const outcomeIn = (execution: Execution, id: string): string =>
  outcomeOf(responseTo(execution, id)?.status, execution.activities.get(id));

const placesOf = (call: Call): string[] => [...new Set(inputsOf(call).map(({ part, name }) => `${part} ${name}`))].sort();

/** What the search knows of one code path. */
export class CodePath {
  readonly route: string;
  /** A state has given a verdict, so later requests only need a trial. */
  isRaced = false;
  /** Its requests only empty the database. */
  isReset = false;
  /** For each of its requests that gave no verdict, the reason. */
  readonly failures: string[] = [];
  /** The outcomes that a second copy has had in the states that were raced. */
  readonly repetitions = new Set<string>();
  /** The input by which the app recognizes a repetition. */
  key: Input | undefined;
  /** How many of its requests were not raced in full in their own state, although they can conflict. */
  leftOut = 0;
  private readonly tries = new Map<string, number>();
  private readonly forms = new Set<string>();
  private readonly trials = { ofKnownForms: 0, ofNewForms: 0 };
  private latestTest = "";

  constructor(route: string) {
    this.route = route;
  }

  /** Whether a later state should try this variation, because its requests have not succeeded in an earlier one. */
  lacks(variation: string): boolean {
    return (this.tries.get(variation) ?? 0) < maxTriesOfVariation;
  }

  tried(variation: string, hasSucceeded: boolean): void {
    this.tries.set(variation, hasSucceeded ? maxTriesOfVariation : (this.tries.get(variation) ?? 0) + 1);
  }

  /** Whether this request gets attempts. If so, they are charged to the budgets of the path. */
  admit({ call, test, activity }: Request): boolean {
    const [form, testKey] = [JSON.stringify([shapeOf(activity), placesOf(call)]), JSON.stringify(test)];
    const isNew = !this.forms.has(form);
    const canConflict = conflictingPoints(activity, activity).length > 0;
    if (this.isReset || (this.isRaced && !isNew && !canConflict)) return false;
    // A loop in one test would use up the trials. Where no test is known, all requests have the same.
    const isLoop = testKey === this.latestTest && test.name !== "";
    const isAdmitted = !this.isRaced
      ? this.failures.length < maxFailures
      : isNew
        ? this.trials.ofNewForms++ < maxTrialsOfNewForms
        : !isLoop && this.trials.ofKnownForms++ < maxTrials;
    if (!isAdmitted) this.leftOut++;
    else {
      this.forms.add(form);
      this.latestTest = testKey;
    }
    return isAdmitted;
  }
}

export class CodePaths {
  private readonly all = new Map<string, CodePath>();
  /** The paths beyond the budget of their route. */
  private readonly surplus = new Set<CodePath>();
  private readonly isFirstPass: boolean;
  private readonly maxPaths: number;

  /** In a first pass, a route has fewer paths, and each is raced in only one state. */
  constructor(isFirstPass = false) {
    this.isFirstPass = isFirstPass;
    this.maxPaths = isFirstPass ? maxPathsInFirstPass : maxPathsPerRoute;
  }

  get surplusRoutes(): string[] {
    return [...this.surplus].map(({ route }) => route);
  }

  of(request: Pick<Request, "call" | "activity">): CodePath {
    const key = pathKeyOf(request);
    const known = this.all.get(key);
    if (known !== undefined) return known;
    const path = new CodePath(request.call.f);
    if ([...this.all.values()].filter(({ route }) => route === path.route).length >= this.maxPaths) this.surplus.add(path);
    this.all.set(key, path);
    return path;
  }

  admit(request: Request): boolean {
    const path = this.of(request);
    return !this.surplus.has(path) && !(this.isFirstPass && path.isRaced) && path.admit(request);
  }

  /** What was left out. `isRaced`: whether a route counts as raced; the summary lists the others by itself. */
  notes(isRaced: (route: string) => boolean): string[] {
    const listOf = (paths: Iterable<CodePath>, countIn: (path: CodePath) => number, noun: string): string => {
      const counts = new Map<string, number>();
      for (const path of paths) counts.set(path.route, (counts.get(path.route) ?? 0) + countIn(path));
      return [...counts]
        .filter(([route, count]) => count > 0 && isRaced(route))
        .map(([route, count]) => `${countOf(count, noun)} of ${nameOf(route)}`)
        .join(", ");
    };
    const all = [...this.all.values()];
    const failed = all.filter((path) => !path.isRaced && !path.isReset && !this.surplus.has(path));
    const reasonOf = ({ failures: [first = "their requests could not be repeated"] }: CodePath): string => first;
    const lists = [
      [listOf(this.surplus, () => 1, "code path"), `only ${this.maxPaths} paths of a route are raced; run fewer tests at a time`],
      ...[...new Set(failed.map(reasonOf))].map((why) => [
        listOf(failed, (path) => Number(reasonOf(path) === why), "code path"),
        why,
      ]),
      [
        listOf(all, ({ isRaced, leftOut }) => (isRaced ? leftOut : 0), "request"),
        "their code paths were raced in the states of earlier requests; run a test by itself to race it in its own state",
      ],
    ];
    return lists.flatMap(([list, why]) => (list === "" ? [] : [notTested(`${list}: ${why}`)]));
  }
}
