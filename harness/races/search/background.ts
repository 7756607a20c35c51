/** Finds an app's background jobs and the requests that give them work, and pairs each job with requests and with other jobs. */

import type { Activity } from "../../check/checkers/instruments.ts";
import type { PairCoverage } from "../../check/coverage.ts";
import type { NodeId } from "../../protocol.ts";
import { describeJob } from "../../text/jobs.ts";
import { notTested } from "../../text/notes.ts";
import { type Call, isRead } from "../call.ts";
import type { SequenceBuilder } from "../requests/builder.ts";
import type { Discovery, WorkingRequest } from "../requests/discovery.ts";
import { withoutLine } from "../runner/background.ts";
import type { ObservedJob, Survey } from "../runner/job-survey.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import { isListed } from "../settings.ts";
import { isEnabled } from "../test-kinds.ts";
import { type Candidates, planOf, type RacePlan } from "./candidates.ts";
import { conflict, footprintOf } from "./conflicts.ts";
import { suspicionOf } from "./priority.ts";
import type { OperationPair } from "./races.ts";

/** A job that has changed something, with the request that gave it its work. */
interface KnownJob extends ObservedJob {
  readonly trigger: WorkingRequest;
}

export interface BackgroundPairs {
  readonly pairs: readonly OperationPair[];
  /** Names the jobs that the search has not tested. */
  notes(searched: readonly PairCoverage[]): string[];
}

const max = { triggersPerShape: 2, templatesPerOperation: 2, finalReads: 8 } as const;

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
    return { pairs: [], notes: () => [] };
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
    for (const other of jobs.slice(i).filter((one) => areInConflict(job, one)))
      if (other.name !== name || !isPeriodic(job) || plans.nodesOf(job).length > 1)
        add(name, other.name, suspicion(other), () => plans.withJob(job, other));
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
  return { pairs, notes: (searched) => [...stopped, ...[...names].filter(isWanted).flatMap((name) => noteOn(name, searched))] };
}

/** Runs with random timing cannot start a job, so they get only the other plans. */
export function withoutJobs(plans: readonly (readonly RacePlan[])[]): (readonly RacePlan[])[] {
  return plans.filter((some) => some.flat().every(({ op }) => op["job"] === undefined));
}

const isPeriodic = ({ source }: ObservedJob): boolean => source === "timer" || source === "cron";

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

/** Builds the plans in which a job overlaps something. */
class JobPlans {
  private readonly trials: Discovery["trials"];
  private readonly candidates: Candidates;
  private readonly clients: readonly NodeId[];
  private readonly seen: readonly ObservedJob[];

  constructor({ trials }: Discovery, candidates: Candidates, clients: readonly NodeId[], seen: readonly ObservedJob[]) {
    this.trials = trials;
    this.candidates = candidates;
    this.clients = clients;
    this.seen = seen;
  }

  nodesOf({ name }: ObservedJob): NodeId[] {
    return [...new Set(this.seen.filter((job) => job.name === name).map(({ node }) => node))].sort();
  }

  /** The job starts while the request that gives it its work is still running. */
  withTrigger(job: KnownJob): RacePlan | undefined {
    return this.withRequest(job, job.trigger, this.trials.newBuilder());
  }

  withRequest(job: KnownJob, known: WorkingRequest, builder = this.after([job])): RacePlan | undefined {
    const { user } = this.trials;
    const { template } = known;
    const { call, resources } = isRead(template)
      ? { call: template.lookAt(builder, user, true)[0], resources: [] }
      : builder.make(template, user, { word: builder.word() });
    if (call === undefined) return undefined;
    builder.add(template, user, { call: { ...call, group: 1, preempt: [] }, resources });
    return this.finish(builder, [job], [known]);
  }

  /** Periodic jobs share the work of one request. Any other job needs a request of its own. */
  withJob(job: KnownJob, other: KnownJob): RacePlan {
    const sharesTrigger = job.trigger === other.trigger && (isPeriodic(job) || job.name !== other.name);
    return this.finish(this.after(sharesTrigger ? [job] : [job, other]), [job, other], []);
  }

  private after(jobs: readonly KnownJob[]): SequenceBuilder {
    const builder = this.trials.newBuilder();
    for (const { trigger } of jobs) builder.send(trigger.template, this.trials.user);
    return builder;
  }

  /** Adds the jobs to the group, each on a node of its own if there are several, and the final reads. */
  private finish(builder: SequenceBuilder, jobs: readonly KnownJob[], requests: readonly WorkingRequest[]): RacePlan {
    const { user } = this.trials;
    const writers = [...requests, ...jobs.map(({ trigger, activity }) => ({ ...trigger, activity }))];
    const reads = this.candidates.readsFor(builder, writers, [user]).slice(0, max.finalReads);
    for (const [i, job] of jobs.entries()) {
      const { name, source, advance, after, trigger } = job;
      const nodes = this.nodesOf(job);
      const isOnlyInFile = this.seen.every((one) => one.name === name || withoutLine(one.name) !== withoutLine(name));
      const call: Call = {
        f: name,
        url: "",
        job: {
          source,
          ...(isPeriodic(job) && { node: nodes[i % nodes.length]! }),
          ...(advance && { advance }),
          ...(isOnlyInFile && source !== "response" && { anyLine: true }),
        },
        ...(after !== undefined && { pending: after }),
        group: 1,
        preempt: [],
      };
      builder.all.push({ id: `o${builder.all.length + 1}`, template: trigger.template, user: undefined, call, resources: [] });
    }
    for (const { known, call } of reads) builder.add(known.template, user, { call: { ...call, last: true }, resources: [] });
    return planOf(builder, this.clients);
  }
}
