/** A job as the master knows it: which of its tasks are idle, in progress or completed, and where the output of map tasks lies. */

import type { Ms, NodeId, Request } from "../../harness/protocol.ts";
import type { Counts, CountWords } from "../../harness/workloads/word-count.ts";
import type { Attempt, Input, SavedJob, Task } from "./messages.ts";

interface Execution {
  readonly worker: NodeId;
  readonly sinceMs: Ms;
}

export interface TaskState {
  readonly kind: Task["kind"];
  readonly number: number;
  completed: boolean;
  /** Of a completed map task. */
  output: Input | undefined;
  /** Executions in progress. A task without any is idle, unless it is completed. */
  readonly executions: Map<Attempt, Execution>;
}

export interface Job {
  request: Request<CountWords>;
  readonly maps: readonly TaskState[];
  readonly reduces: readonly TaskState[];
  /** What was read of the output files, by reduce task. */
  readonly outputs: Map<number, Counts>;
}

export function newJob(request: Request<CountWords>, reduceTasks: number): Job {
  return loadJob({ request, maps: request.op.documents.map(() => null), reduces: Array<boolean>(reduceTasks).fill(false) });
}

export function saveJob({ request, maps, reduces }: Job): SavedJob {
  return { request, maps: maps.map(({ output }) => output ?? null), reduces: reduces.map(({ completed }) => completed) };
}

export function loadJob({ request, maps, reduces }: SavedJob): Job {
  const task = (kind: Task["kind"], number: number, completed: boolean, output?: Input): TaskState => ({
    kind,
    number,
    completed,
    output,
    executions: new Map(),
  });
  return {
    request,
    maps: maps.map((output, number) => task("map", number, output !== null, output ?? undefined)),
    reduces: reduces.map((completed, number) => task("reduce", number, completed)),
    outputs: new Map(),
  };
}

export function isCompleted(tasks: readonly TaskState[]): boolean {
  return tasks.every(({ completed }) => completed);
}
