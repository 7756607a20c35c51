/** The request sequence of one attempt, its options, and the execution that results. The search and the checks share these types. */

import type { CodeEvent } from "../../../check/checkers/code-events.ts";
import type { Activity, Preemption, Snapshot, Variation } from "../../../check/checkers/instruments.ts";
import type { RecordedOperation, Recording } from "../../../check/checkers/recording.ts";
import type { PlannedOperation } from "../../../check/checkers/reruns.ts";
import type { Command } from "../../../hosts/common/api-client/http.ts";
import type { NodeId } from "../../../protocol.ts";
import { type ApiResponse, type Call, isSuccess } from "../call.ts";
import type { ObservedJob, Survey } from "./job-survey.ts";
import { type PlannedRequest, plannedId } from "./session.ts";

/** One request, several that are interleaved by their preemptions, the restart of a node, or a command to the client. */
export type Action =
  | (PlannedRequest & { readonly mayBeRefused?: boolean; readonly isSkipped?: boolean })
  | { readonly group: readonly PlannedRequest[]; readonly preemptions: readonly (readonly Preemption[])[] }
  | { readonly restart: NodeId }
  | { readonly id: string; readonly command: Command };

export interface RequestSequence {
  readonly actions: readonly Action[];
  /** They are sent once the app has settled and its databases have been read. */
  readonly last: readonly PlannedRequest[];
}

/**
 * How long the app is left alone after each request. "usual": half a second, and after a 202 the time to settle. "no-wait": not at all.
 * "long-wait": the time to settle, and at the end as long as a cache may be stale.
 */
export type Pace = "usual" | "no-wait" | "long-wait";

export interface ExecutionOptions extends Pick<Variation, "random"> {
  readonly pace?: Pace;
  /** Above 0: the clocks are set ahead, sequences have gaps, steps take longer, and each final read is made twice. */
  readonly variation?: number;
  /** Sequences have gaps, so that the id of one kind of resource does not pass for that of another. */
  readonly hasGaps?: true;
  /** The seed of a start of its own. Otherwise the running app is rewound, if it can be. */
  readonly bootSeed?: number;
  /** The set-up is sent again, even if the state after it was saved. */
  readonly repeatsSetUp?: true;
  /** With `repeatsSetUp`: this many requests at the beginning are not. */
  readonly keeps?: number;
  /** The state is saved only after this many requests at the beginning, because no other sequence shares more. */
  readonly maxCheckpoints?: number;
  /** It ends with the first request that fails, and neither settles nor reads the databases. */
  readonly isTrial?: true;
  /** If the first request is refused, the result is of no further use, so a runner may end there as in a trial. */
  readonly needsFirst?: true;
  /** The databases are also read before the last action. A separate execution would generate other ids and tokens. */
  readonly readsBeforeLastAction?: true;
  /** After the requests, time passes, so that slow timers and delayed jobs run. */
  readonly survey?: Survey;
}

/** Operations are named by their id in the plan. */
export interface Execution {
  /** The last time that each operation was sent. One that could not be sent is missing. */
  readonly attempts: ReadonlyMap<string, RecordedOperation>;
  readonly activities: ReadonlyMap<string, Activity>;
  /** Where background work is tested: the jobs that ran, and after a survey the tables that belong to queue libraries. */
  readonly background?: readonly ObservedJob[];
  readonly queues?: readonly string[];
  /** A job that should have been held has changed something. */
  readonly hasEscapedJob?: boolean | undefined;
  /** In a variation: what each final read got the first time. */
  readonly firstReads?: ReadonlyMap<string, ApiResponse | undefined>;
  readonly stateBeforeLastAction?: Snapshot | undefined;
  /** The databases before the final reads, and after them. */
  readonly state?: Snapshot | undefined;
  readonly stateAfterReads?: Snapshot | undefined;
  /** How long it lasted up to the second of those, in ms. */
  readonly tookMs: number;
  /** When it ended, if it was a whole run. */
  readonly endUs?: number;
  readonly restarts: readonly { readonly node: NodeId; readonly atUs: number }[];
  /** When a fault first had an effect; Infinity if none had. */
  readonly firstFaultUs: number;
  /** Whether the app has called `Math.random` since its start. */
  readonly usesRandom?: boolean;
  /** In a search: what the project's code did for the first time since the app started. */
  readonly codeEvents?: readonly CodeEvent[];
  /** Why the run ended early. `isCrash`: the app is to blame. */
  readonly stop?: { readonly sentence: string; readonly isCrash: boolean };
}

export const responseOf = (operation: RecordedOperation | undefined): ApiResponse | undefined =>
  operation?.outcome === "ok" ? (operation.output as ApiResponse) : undefined;

export const responseTo = ({ attempts }: Execution, id: string): ApiResponse | undefined => responseOf(attempts.get(id));

export function callOf({ op }: PlannedOperation): Call {
  const { preempt: _, ...call } = op as Call;
  return call as Call;
}

export const preemptionsOf = ({ op }: PlannedOperation): readonly Preemption[] | undefined => (op as Call).preempt;

/** Whether the plan says how its requests interleave. Otherwise their times and the network decide. */
export const isScheduled = (operations: readonly PlannedOperation[]): boolean =>
  operations.some((one) => preemptionsOf(one) !== undefined);

export const plannedRequestOf = (one: PlannedOperation): PlannedRequest => ({
  id: one.id,
  client: one.client,
  call: callOf(one),
});

/** Each request by itself, and those of a group together at the place of the first. Final requests are left out. */
export function batchesOf(operations: readonly PlannedOperation[]): PlannedOperation[][] {
  const batches = new Map<unknown, PlannedOperation[]>();
  for (const one of operations) {
    const { group, last } = callOf(one);
    if (last !== true) batches.set(group ?? one, [...(batches.get(group ?? one) ?? []), one]);
  }
  return [...batches.values()];
}

/** The sequence of a scheduled plan. */
export function sequenceOf(operations: readonly PlannedOperation[]): RequestSequence {
  const actions = batchesOf(operations).map(
    (batch): Action =>
      isScheduled(batch)
        ? { group: batch.map(plannedRequestOf), preemptions: batch.map((one) => preemptionsOf(one) ?? []) }
        : plannedRequestOf(batch[0]!),
  );
  return { actions, last: operations.filter((one) => callOf(one).last === true).map(plannedRequestOf) };
}

/** A log-in that is sent again among the final requests, or after it has succeeded, counts the first time. */
export function attemptsIn(history: readonly RecordedOperation[]): Map<string, RecordedOperation> {
  const attempts = new Map<string, RecordedOperation>();
  let isLate = false;
  for (const operation of history) {
    const id = plannedId(operation.id);
    const isFinal = operation.input["last"] === true;
    const isRenewal = isSuccess(responseOf(attempts.get(id)));
    if (!attempts.has(id) || isFinal || !(isLate || isRenewal)) attempts.set(id, operation);
    isLate ||= isFinal;
  }
  return attempts;
}

/** What a whole run showed. `firstFaultUs`: of the plan's faults; those at a step are found in the recording. */
export function executionOf({ history, jobs = [], readings, restarts = [], endUs }: Recording, firstFaultUs: number): Execution {
  const attempts = attemptsIn([...history, ...jobs]);
  const [state, stateAfterReads] = readings?.snapshots.slice(-2) ?? [];
  const activities = [...attempts].flatMap(([id, { id: sentId }]) => {
    const activity = readings?.activities.get(sentId);
    return activity === undefined ? [] : [[id, activity] as const];
  });
  return {
    attempts,
    activities: new Map(activities),
    state,
    stateAfterReads,
    // The clocks may have been set ahead for a job.
    tookMs: endUs / 1_000 + (readings?.jobs?.advancedMs ?? 0),
    endUs,
    hasEscapedJob: readings?.jobs?.hasEscaped,
    restarts,
    firstFaultUs: Math.min(firstFaultUs, readings?.firstInterruptionUs ?? Number.POSITIVE_INFINITY),
  };
}
