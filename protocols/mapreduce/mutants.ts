/** Mutants of MapReduce. Each changes one decision. */

import type { Mutant, NodeId } from "../../harness/protocol.ts";
import type { Counts } from "../../harness/workloads/word-count.ts";
import { addCounts, regionOf } from "./counts.ts";
import { isCompleted, type Job, type TaskState } from "./job.ts";
import { Master } from "./master.ts";
import { type Attempt, type Input, type MapTask, outputFile, type ReadRegion, type Region } from "./messages.ts";
import { type Parts, server } from "./nodes.ts";
import { type Current, Worker } from "./worker.ts";

// Workers

class WritesInPlace extends Worker {
  protected override fileOf({ task }: Current): string {
    return outputFile(task.job, task.number);
  }
}

class RenamesTooEarly extends Worker {
  protected override isWritten(): boolean {
    return true;
  }
}

class SharesItsTemporaryFile extends Worker {
  protected override fileOf({ task }: Current): string {
    return `${outputFile(task.job, task.number)} in progress`;
  }
}

class CountsLostExecutions extends Worker {
  protected override regionsOf({ regions }: Current): readonly Counts[] {
    return [...regions.values()];
  }
}

class CountsMessages extends Worker {
  protected override addRegion({ regions }: Current, { attempt, counts }: Region): void {
    regions.set(attempt, addCounts([regions.get(attempt) ?? {}, counts]));
  }
}

class KeepsItsBuffers extends Worker {
  private buffer: readonly Counts[] = [];

  protected override map(task: MapTask): readonly Counts[] {
    this.buffer = super.map(task).map((counts, region) => addCounts([this.buffer[region] ?? {}, counts]));
    return this.buffer;
  }
}

class HashesByProcess extends Worker {
  protected override regionOf(word: string, regions: number): number {
    return regionOf(this.ctx.id + word, regions);
  }
}

class TakesMissingForEmpty extends Worker {
  protected override onReadRegion(from: NodeId, request: ReadRegion): void {
    const { attempt, region } = request;
    if (this.output.has(attempt)) super.onReadRegion(from, request);
    else this.ctx.send(from, { type: "region", attempt, region, counts: {} });
  }
}

// The master

class ReducesTooEarly extends Master {
  protected override readyTasks(job: Job): readonly TaskState[] {
    const tasks = isCompleted(job.maps.slice(1)) ? [...job.maps, ...job.reduces] : job.maps;
    return tasks.filter(({ completed }) => !completed);
  }
}

class KeepsLostOutput extends Master {
  protected override isLost(): boolean {
    return false;
  }
}

class TrustsItsCheckpoint extends Master {
  protected override isLost(output: Input, boot: number | undefined): boolean {
    return output.attempt.startsWith(`${this.epoch}.`) && super.isLost(output, boot);
  }
}

class NumbersAttemptsAgain extends Master {
  protected override nameAttempt(): Attempt {
    this.attempts += 1;
    return `1.${this.attempts}`;
  }
}

class StartsNoBackups extends Master {
  protected override needsBackup(): boolean {
    return false;
  }
}

function mutant(name: string, parts: Parts, breaks: string): Mutant {
  return { name, breaks, create: (ctx, options) => server(ctx, options, parts) };
}

export const mutants: readonly Mutant[] = [
  mutant(
    "writes-in-place",
    { worker: WritesInPlace },
    "Reduce tasks write to the output file itself. If a task is executed twice, or dies while it writes, the file holds two executions (Hadoop jobs without an output committer).",
  ),
  mutant(
    "shares-its-temporary-file",
    { worker: SharesItsTemporaryFile },
    "All executions of a reduce task use one temporary file, so the first to finish renames what the others have written as well.",
  ),
  mutant(
    "renames-too-early",
    { worker: RenamesTooEarly },
    "A reduce task renames its file when the first part is written, so readers can see half of the output.",
  ),
  mutant(
    "counts-lost-executions",
    { worker: CountsLostExecutions },
    "A reduce task that has read the output of a failed worker reads that of the new execution too, and adds both.",
  ),
  mutant(
    "counts-messages",
    { worker: CountsMessages },
    "A reduce task adds every answer that arrives, so a region that was asked for twice is counted twice.",
  ),
  mutant(
    "keeps-its-buffers",
    { worker: KeepsItsBuffers },
    "A worker does not empty its buffers between two tasks, so the second one counts the words of the first (static fields with JVM reuse in Hadoop).",
  ),
  mutant(
    "hashes-by-process",
    { worker: HashesByProcess },
    "The hash that assigns words to reduce tasks differs between processes, so the counts of one word arrive at several of them (PYTHONHASHSEED, SPARK-13330).",
  ),
  mutant(
    "takes-missing-for-empty",
    { worker: TakesMissingForEmpty },
    "A worker that has lost its output in a crash answers with an empty region, and the words are missing from the result.",
  ),
  mutant(
    "reduces-too-early",
    { master: ReducesTooEarly },
    "Reduce tasks start when most map tasks are completed, and do not wait for the rest.",
  ),
  mutant(
    "keeps-lost-output",
    { master: KeepsLostOutput },
    "Completed map tasks of a failed worker are not executed again, although nobody can read their output, so the job never ends.",
  ),
  mutant(
    "trusts-its-checkpoint",
    { master: TrustsItsCheckpoint },
    "A new master takes the locations of map output from the checkpoint and does not notice that a worker has restarted since (found by the harness in the first version of this protocol).",
  ),
  mutant(
    "numbers-attempts-again",
    { master: NumbersAttemptsAgain },
    "A new master gives executions the names that its predecessor used, and mistakes the reports of old ones for its own.",
  ),
  mutant(
    "starts-no-backups",
    { master: StartsNoBackups },
    "The master waits for stragglers instead of giving their tasks to idle workers as well (section 3.6: the sort takes 44 % longer).",
  ),
];
