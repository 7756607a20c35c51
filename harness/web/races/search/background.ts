/** Finds an app's background jobs and the requests that give them work, and pairs each job with requests and with other jobs. */

import type { Activity } from "../../../check/checkers/instruments.ts";
import type { PairCoverage } from "../../../check/coverage.ts";
import type { NodeId } from "../../../protocol.ts";
import { describeJob } from "../../../text/jobs.ts";
import { notTested } from "../../../text/notes.ts";
import { isRead } from "../call.ts";
import { faultsAtCalls, judgeRetry } from "../hazards/client-retries.ts";
import { examine, type Judge, subjectOf, withoutFinalReads, withSubject } from "../hazards/hazard.ts";
import { asReplicaPlan, judgeReplicas } from "../hazards/replicated-jobs.ts";
import { dependsOn } from "../requests/builder.ts";
import type { Discovery, WorkingRequest } from "../requests/discovery.ts";
import type { ObservedJob, Survey } from "../runner/job-survey.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import { sequenceOf } from "../runner/sequence.ts";
import { isListed } from "../settings.ts";
import { isEnabled } from "../test-kinds.ts";
import type { Candidates, RacePlan } from "./candidates.ts";
import { conflict, footprintOf } from "./conflicts.ts";
import type { Findings } from "./findings.ts";
import { isPeriodic, JobPlans, type KnownJob } from "./job-plans.ts";
import { suspicionOf } from "./priority.ts";
import type { OperationPair } from "./races.ts";

export interface BackgroundPairs {
  readonly pairs: readonly OperationPair[];
  /** Looks for jobs that repeat an outgoing call. */
  searchRepeatedCalls(findings: Findings): Experiment<void>;
  /** Names the jobs that the search has not tested. */
  notes(searched: readonly PairCoverage[]): string[];
}

const max = {
  triggersPerShape: 2,
  templatesPerOperation: 2,
  overlappingIntervalMs: { usual: 10_000, withCall: 60_000 },
} as const;

const hasEffect = ({ steps }: Activity): boolean => steps.some(({ commits, isQueue }) => commits && isQueue !== true);
const shapeOf = ({ name, activity }: ObservedJob): string =>
  `${name} ${[...new Set(activity.steps.map(({ verb, writes }) => `${verb} ${writes}`))]}`;
const areInConflict = (one: { readonly activity: Activity }, other: { readonly activity: Activity }): boolean =>
  conflict(footprintOf(one.activity), footprintOf(other.activity));

export function* backgroundPairsOf(
  runner: AppRunner,
  discovery: Discovery,
  candidates: Candidates,
  clients: readonly NodeId[],
): Experiment<BackgroundPairs> {
  const { settings } = runner;
  if (!isEnabled(settings, "background") || !runner.can.seeInside || discovery.known.length === 0)
    return { pairs: [], *searchRepeatedCalls() {}, notes: () => [] };
  const isWanted = (name: string): boolean => !isListed(settings.exempt, name) && !isListed(settings.skip, name);
  const requests = discovery.known.filter(
    ({ template, activity }) => !isRead(template) || activity.steps.some(({ commits }) => commits),
  );
  const { seen, known, stops } = yield* surveyJobs(discovery, requests);
  const jobs = known.filter(({ name }) => isWanted(name));
  const plans = new JobPlans(discovery, candidates, clients, seen);
  const byPair = new Map<
    string,
    {
      readonly first: string;
      readonly second: string;
      readonly suspicion: number;
      readonly builds: (() => RacePlan | undefined)[];
    }
  >();
  const add = (first: string, second: string, suspicion: number, build: () => RacePlan | undefined): void => {
    const key = [first, second].sort().join("\n");
    byPair.set(key, {
      first,
      second,
      suspicion: Math.max(suspicion, byPair.get(key)?.suspicion ?? 0),
      builds: [...(byPair.get(key)?.builds ?? []), build],
    });
  };
  for (const [i, job] of jobs.entries()) {
    const { name, trigger, source, advance } = job;
    const suspicion = ({ activity }: WorkingRequest | KnownJob): number =>
      Math.max(suspicionOf(job.activity, activity), suspicionOf(activity, job.activity));
    if (source !== "response" && advance === undefined && isWanted(trigger.template.f))
      add(name, trigger.template.f, suspicion(trigger), () => plans.withTrigger(job));
    for (const request of requests.filter((one) => isWanted(one.template.f) && areInConflict(job, one)))
      add(name, request.template.f, suspicion(request), () => plans.withRequest(job, request));
    const reads = discovery.known.filter((one) => !requests.includes(one) && isWanted(one.template.f) && areInConflict(job, one));
    for (const read of job.after === undefined ? [] : reads.filter(({ template }) => dependsOn(template, trigger.template)))
      if (yield* writesBeforeJob(plans.withRequest(job, read)))
        add(name, read.template.f, suspicion(read), () => plans.withRequest(job, read));
    for (const other of jobs.slice(i).filter((one) => areInConflict(job, one)))
      if (other.name !== name || !isPeriodic(job) || plans.nodesOf(job).length > 1 || mayOverlapItself(job))
        add(name, other.name, suspicion(other), () => plans.withJob(job, other));
    if (isPeriodic(job) && (plans.nodesOf(job).length > 1 || mayOverlapItself(job)) && updatesAfterClaim(job))
      add(name, name, suspicion(job), () => plans.withBacklog(job));
    if (source === "queue" && job.after !== undefined && areInConflict(job, job))
      add(name, name, suspicion(job), () => plans.withDuplicate(job));
  }
  const pairs = [...byPair.values()].map(
    ({ builds, ...pair }): OperationPair => ({
      ...pair,
      *plans(withThird) {
        for (const build of withThird ? [] : builds) {
          const plan = build();
          if (plan !== undefined) yield plan;
        }
      },
      // A request that succeeds after a job may be refused in any way before it.
      isGuessed: () => true,
    }),
  );
  const noteOn = (name: string, searched: readonly PairCoverage[]): string[] => {
    if (searched.some(({ first, second }) => first === name || second === name)) return [];
    const why = jobs.some((job) => job.name === name)
      ? "no request or job that conflicts with it could run at the same time"
      : "no request gave it anything to change; write a flow that leads to the state which it looks for";
    return [notTested(`${describeJob(name)}, because ${why}`)];
  };
  const names = new Set([...seen.filter(({ source }) => source !== "response"), ...jobs].map(({ name }) => name));
  const stopped = [...stops].map((why) =>
    notTested(`some background work, because the run ended when timers were fired: ${why}`),
  );
  return {
    pairs,
    searchRepeatedCalls: (findings) => searchRepeatedCalls(runner, findings, jobs, plans),
    notes: (searched) => [...stopped, ...[...names].filter(isWanted).flatMap((name) => noteOn(name, searched))],
  };
}

/** Runs with random timing cannot start a job, so they get only the other plans. */
export function withoutJobs(plans: readonly (readonly RacePlan[])[]): (readonly RacePlan[])[] {
  return plans.filter((some) => some.flat().every(({ op }) => op["job"] === undefined));
}

/** A read may write only until a job has run, as one does that creates a missing row. Discovery has seen it only afterwards. */
function* writesBeforeJob(plan: RacePlan | undefined): Experiment<boolean> {
  if (plan === undefined) return false;
  const activity = (yield* execute(sequenceOf(plan), { isTrial: true })).activities.get(subjectOf(plan).id);
  return activity !== undefined && hasEffect(activity);
}

/** A slow query or call can make a round last until the next one starts. */
const mayOverlapItself = ({ intervalMs = Number.POSITIVE_INFINITY, activity }: ObservedJob): boolean =>
  intervalMs <= max.overlappingIntervalMs[activity.steps.some(({ kind }) => kind === "call") ? "withCall" : "usual"];

/**
 * Whether the job commits, and then reads another table without a lock and updates it. Claiming different items does not protect a row
 * that they share. Without that first commit, no serial ordering would let the second item overtake the first.
 */
function updatesAfterClaim({ activity }: ObservedJob): boolean {
  const { steps } = activity;
  const end = steps.findIndex(({ commits }) => commits) + 1;
  const claimed = steps.slice(0, end).flatMap(({ writes }) => writes);
  const rest = { ...activity, steps: steps.slice(end).filter(({ writes }) => !writes.some((table) => claimed.includes(table))) };
  return suspicionOf(rest, rest) === 3;
}

/** Times out the outgoing calls of each job, and runs each periodic one on a second replica. */
function* searchRepeatedCalls(
  runner: AppRunner,
  findings: Findings,
  jobs: readonly KnownJob[],
  plans: JobPlans,
): Experiment<void> {
  for (const job of new Map(jobs.toReversed().map((one) => [shapeOf(one), one])).values()) {
    if (faultsAtCalls(job.activity.steps, "timeout").length === 0) continue;
    const test = function* (judge: Judge, plan: RacePlan): Experiment<boolean> {
      return yield* examine(runner, findings, judge, plan, yield* execute(sequenceOf(plan)));
    };
    if (isPeriodic(job) && plans.nodesOf(job).length > 1)
      yield* test(judgeReplicas, asReplicaPlan(withoutFinalReads(plans.withJob(job, job))));
    // The work after a response is timed out with its request.
    if (job.source === "response" || !isEnabled(runner.settings, "retries")) continue;
    const alone = withoutFinalReads(plans.alone(job));
    // The survey may also have counted the step with which the job fetched its work.
    const { activities } = yield* execute(sequenceOf(alone));
    for (const timeout of faultsAtCalls(activities.get(subjectOf(alone).id)?.steps ?? [], "timeout"))
      if (yield* test(judgeRetry, withSubject(alone, { preempt: [timeout] }))) break;
  }
}

/** Sends each request, and lets time pass if a queue or a periodic job uses what it writes. `seen`: every run of a job. `stops`: why executions ended early. */
function* surveyJobs(
  { trials }: Discovery,
  requests: readonly WorkingRequest[],
): Experiment<{ readonly seen: ObservedJob[]; readonly known: KnownJob[]; readonly stops: ReadonlySet<string> }> {
  const {
    background: idle = [],
    queues = [],
    stop,
  } = yield* execute({ actions: [], last: [] }, { isTrial: true, survey: "idle" });
  const seen = [...idle];
  const stops = new Set(stop === undefined ? [] : [stop.sentence]);
  const known: KnownJob[] = [];
  const sequences = requests
    .filter(
      ({ template }, i) => requests.slice(0, i).filter((one) => one.template.f === template.f).length < max.templatesPerOperation,
    )
    .map((trigger) => {
      const builder = trials.newBuilder();
      builder.send(trigger.template, trials.user);
      return { trigger, actions: builder.all.map(({ id, call }) => ({ id, call })) };
    })
    .sort((a, b) => a.actions.length - b.actions.length);
  for (const { trigger, actions } of sequences) {
    const readers = idle.filter((job) => areInConflict(job, trigger));
    const enqueues = trigger.activity.steps.some(
      ({ isQueue, writes }) => isQueue === true || writes.some((one) => queues.includes(one)),
    );
    const surveys: (Survey | undefined)[] = [
      enqueues || readers.some(({ source }) => source !== "cron") ? "timers" : undefined,
      ...(readers.some(({ source }) => source === "cron") ? (["cron"] as const) : []),
    ];
    for (const survey of surveys) {
      const { background = [], stop } = yield* execute({ actions, last: [] }, { isTrial: true, ...(survey && { survey }) });
      seen.push(...background);
      if (stop !== undefined) stops.add(stop.sentence);
      for (const job of background.filter(
        ({ activity, after }) => hasEffect(activity) && (after ?? trigger.template.f) === trigger.template.f,
      )) {
        const alike = known.filter((other) => shapeOf(other) === shapeOf(job));
        const runsAnyway = idle.some((other) => shapeOf(other) === shapeOf(job) && hasEffect(other.activity));
        if (runsAnyway && !areInConflict(job, trigger)) continue;
        // Each request that enqueues a job may do so too early.
        const isWanted = alike.length < max.triggersPerShape || (job.after !== undefined && !runsAnyway);
        if (isWanted && !alike.some((other) => other.trigger.template.f === trigger.template.f)) known.push({ ...job, trigger });
      }
    }
  }
  return { seen, known, stops };
}
