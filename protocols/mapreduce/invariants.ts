/** What MapReduce promises: the answer of a sequential run, whichever machines fail, and however often a task is executed. */

import { invariant } from "../../harness/check/invariants/index.ts";
import type { Invariant, NodeId, Returned, Sending } from "../../harness/protocol.ts";
import type { Counts, CountWords } from "../../harness/workloads/word-count.ts";
import { countWords, regionOf } from "./counts.ts";
import { type Assign, type JobId, type MapTask, outputFile, type WriteFile } from "./messages.ts";

/** The first word that is counted differently. */
function findDifference(
  found: Counts,
  expected: Counts,
): { readonly word: string; readonly found: number; readonly expected: number } | undefined {
  const word = Object.keys({ ...expected, ...found })
    .sort()
    .find((word) => found[word] !== expected[word]);
  return word === undefined ? undefined : { word, found: found[word] ?? 0, expected: expected[word] ?? 0 };
}

const sequentialRun: Invariant = {
  name: "output of a sequential run",
  states: "A job's output is what a single machine would have computed: every word counted once.",
  monitor(_cluster, fail) {
    return {
      onReturn({ client, op, outcome, output }: Returned) {
        if (outcome !== "ok") return;
        const wrong = findDifference(output as Counts, countWords((op as CountWords).documents));
        if (wrong === undefined) return;
        const { word, found, expected } = wrong;
        fail(`${client} received a count of ${found} for "${word}"; a sequential run counts ${expected}.`, "wrong-output", {
          client,
          ...wrong,
        });
      },
    };
  },
};

const wholeFiles: Invariant = {
  name: "output files are whole",
  lemma: true,
  states: "When an output file gets its name, it holds the words of its reduce task, each counted once.",
  monitor(_cluster, fail) {
    const tasks = new Map<JobId, Map<number, MapTask>>();
    return {
      messages: {
        assign({ task }: Assign) {
          if (task.kind === "map") tasks.set(task.job, (tasks.get(task.job) ?? new Map()).set(task.number, task));
        },
      },
      facts: {
        output({ file, counts }: { file: string; counts: Counts }) {
          for (const [job, maps] of tasks) {
            const { regions } = [...maps.values()][0]!;
            const reduce = Array.from({ length: regions }, (_, i) => i).find((i) => outputFile(job, i) === file);
            if (reduce === undefined) continue;
            const all = Object.entries(countWords([...maps.values()].map(({ document }) => document)));
            const expected = Object.fromEntries(all.filter(([word]) => regionOf(word, regions) === reduce));
            const wrong = findDifference(counts, expected);
            if (wrong !== undefined)
              fail(
                `The output file ${file} counts "${wrong.word}" ${wrong.found} times instead of ${wrong.expected}.`,
                "wrong-file",
                {
                  file,
                  ...wrong,
                },
              );
          }
        },
      },
    };
  },
};

const committedByRename: Invariant = {
  name: "output is renamed into place",
  lemma: true,
  states:
    "Reduce tasks write to files of their own. Only a rename makes one of them the output, so no reader sees a partial file.",
  monitor(_cluster, fail) {
    const outputs = new Set<string>();
    return {
      messages: {
        assign({ task }: Assign) {
          if (task.kind === "reduce") outputs.add(outputFile(task.job, task.number));
        },
        "write-file"({ file }: WriteFile, { from }: Sending) {
          if (outputs.has(file))
            fail(
              `${from} writes to the output file ${file} directly, so readers and other executions can see a partial file.`,
              "in-place",
              {
                node: from,
                file,
              },
            );
        },
      },
    };
  },
};

const oneMaster = invariant<{ epoch: number }>(
  { "at-most-one": "master", per: "epoch" },
  {
    name: "one master per epoch",
    lemma: true,
    states: "No two nodes are the master of the same epoch.",
    tell: ({ node: other }, { node, data: { epoch } }) => [
      `${other} and ${node} are both the master of epoch ${epoch}.`,
      "two-masters",
      { node, other, epoch },
    ],
  },
);

/** The master's fact "straggler", when it has given out all tasks. */
interface Straggler {
  readonly job: JobId;
  readonly kind: string;
  readonly number: number;
  readonly worker: NodeId;
  readonly free: readonly NodeId[];
}

const backups: Invariant = {
  name: "stragglers get backup tasks",
  states: "No job waits for one slow worker while another has nothing to do.",
  monitor(_cluster, fail) {
    return {
      facts: {
        straggler({ job, kind, number, worker, free }: Straggler) {
          fail(
            `${kind} task ${number} of ${job} is a straggler on ${worker}, but got no backup although ${free.join(" and ")} had nothing to do.`,
            "no-backup",
            { job, kind, number, worker },
          );
        },
      },
    };
  },
};

export const invariants: readonly Invariant[] = [sequentialRun, backups, wholeFiles, committedByRename, oneMaster];
