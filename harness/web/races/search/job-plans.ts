/** Builds the plans in which a background job runs alone, or overlaps a request or another job. */

import type { NodeId } from "../../../protocol.ts";
import { type Call, isRead } from "../call.ts";
import type { SequenceBuilder } from "../requests/builder.ts";
import type { Discovery, WorkingRequest } from "../requests/discovery.ts";
import { withoutLine } from "../runner/background.ts";
import type { ObservedJob } from "../runner/job-survey.ts";
import { type Candidates, planOf, type RacePlan } from "./candidates.ts";

/** A job that has changed something, with the request that gave it its work. */
export interface KnownJob extends ObservedJob {
  readonly trigger: WorkingRequest;
}

const maxFinalReads = 8;

export const isPeriodic = ({ source }: ObservedJob): boolean => source === "timer" || source === "cron";

export class JobPlans {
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

  alone(job: KnownJob): RacePlan {
    return this.finish(this.after([job]), [job], []);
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

  /** Two rounds of a periodic job, with work for each. */
  withBacklog(job: KnownJob): RacePlan {
    return this.finish(this.after([job, job]), [job, job], []);
  }

  /** Two runs of a job, for two requests with the same values. Undefined if its request has no values. */
  withDuplicate(job: KnownJob): RacePlan | undefined {
    const plan = this.finish(this.after([job, job], true), [job, job], []);
    return JSON.stringify(plan) === JSON.stringify(this.withJob(job, job)) ? undefined : plan;
  }

  private after(jobs: readonly KnownJob[], areIdentical = false): SequenceBuilder {
    const { user } = this.trials;
    const builder = this.trials.newBuilder();
    const word = areIdentical ? builder.word() : undefined;
    for (const [server, { trigger, source }] of jobs.entries()) {
      const { call, resources } = builder.make(trigger.template, user, { word: word ?? builder.word() });
      // Work after a response stays on the node of its request, where both might have to share a connection.
      builder.add(trigger.template, user, {
        call: { ...call, ...(server > 0 && source === "response" && { server }) },
        resources,
      });
    }
    return builder;
  }

  /** Adds the jobs to the group, each on a node of its own if there are several, and the final reads. */
  private finish(builder: SequenceBuilder, jobs: readonly KnownJob[], requests: readonly WorkingRequest[]): RacePlan {
    const { user } = this.trials;
    const writers = [...requests, ...jobs.map(({ trigger, activity }) => ({ ...trigger, activity }))];
    const reads = this.candidates.readsFor(builder, writers, [user]).slice(0, maxFinalReads);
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
