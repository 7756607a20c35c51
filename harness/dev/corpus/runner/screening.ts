/**
 * Searches the bugs of a population together. A faulty server behaves like the correct one until its bug is triggered, and the correct
 * one reports which bugs each run would have triggered. So that is searched once, and a bug runs only the seeds that trigger it.
 * Each bug is charged the time of the whole shared search.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Bug, correctServerOf, hasSymptom } from "./bugs.ts";
import { type Build, runNode } from "./command.ts";
import { checkout } from "./paths.ts";
import { type Project, prepareProject } from "./project.ts";
import type { Outcome, Task } from "./rerun-seeds.ts";
import { addPart, appendPart, emptyResult, type Result, recordedResult } from "./results.ts";
import { describeViolation, identityOf, type SearchOptions, search } from "./search.ts";

/** A command ends with the bug that brings it to this many runs, so that an interrupted search loses little. */
const runsPerCommand = 50;

interface Seeds {
  readonly project: Project;
  readonly triggers: Result["triggers"];
}

/** A bug, with the seeds that trigger it and that `before` lacks. */
interface Pending extends Seeds {
  readonly bug: Bug;
  readonly before: Result;
}

/** `shared`: the search of the correct server. A seed that fails there says nothing about a bug. */
function pendingOf(build: Build, bug: Bug, shared: Result, { results, firstSeed }: SearchOptions): Pending {
  const project = prepareProject(bug, "faulty", "general");
  const before = recordedResult(results, { ...identityOf(build, bug, "faulty", project, firstSeed), isScreened: true });
  const failing = new Set([...shared.found, ...shared.others].map(({ seed }) => seed));
  const triggers = shared.triggers.filter(
    ({ seed, goals }) => seed >= firstSeed + before.runs && goals.includes(bug.goal!) && !failing.has(seed),
  );
  return { bug, project, before, triggers };
}

/** Returns the outcomes of each project, and the CPU time. @throws Error with the program's output if it fails */
async function rerun(build: Build, batch: readonly Seeds[]): Promise<{ outcomes: Outcome[][]; seconds: number }> {
  const tasks: Task[] = batch.map(({ project, triggers }) => ({ ...project, seeds: triggers.map(({ seed }) => seed) }));
  if (tasks.every(({ seeds }) => seeds.length === 0)) return { outcomes: tasks.map(() => []), seconds: 0 };
  const { folder } = batch[0]!.project;
  const scratch = mkdtempSync(join(folder, "reports/rerun-"));
  const [tasksFile, outcomesFile] = [join(scratch, "tasks.json"), join(scratch, "outcomes.json")];
  try {
    writeFileSync(tasksFile, JSON.stringify(tasks));
    const program = join(checkout, "dist/harness/dev/corpus/runner/rerun-seeds.js");
    const { status, output, seconds } = await runNode(folder, [program, build.folder, tasksFile, outcomesFile], () => undefined);
    if (status !== 0) throw new Error(`${output}\nThe seeds could not be run again in ${build.folder}; try --unscreened`);
    return { outcomes: JSON.parse(readFileSync(outcomesFile, "utf8")) as Outcome[][], seconds };
  } finally {
    rmSync(scratch, { recursive: true });
  }
}

/**
 * The journal has only the goals of several runs together, so the correct server runs each seed again, for its own goals.
 * @throws Error if such a run is not the one that the command has made
 */
async function separateTriggers(build: Build, server: Bug, shared: Result, { results }: SearchOptions) {
  const project = prepareProject(server, "corrected", "general");
  let sum = recordedResult(results, { ...shared, isScreened: true });
  let rerunSeconds = 0;
  while (sum.runs < shared.runs) {
    const together = shared.triggers.slice(sum.runs, sum.runs + runsPerCommand);
    const { outcomes, seconds } = await rerun(build, [{ project, triggers: together }]);
    rerunSeconds += seconds;
    const triggers = together.map((run, index) => ({ ...run, goals: [...outcomes[0]![index]!.goals] }));
    const other = triggers.find(({ goals }, index) => goals.some((goal) => !together[index]!.goals.includes(goal)));
    if (other !== undefined) throw new Error(`expected seed ${other.seed} to repeat, found other goals; try --unscreened`);
    const part = { ...emptyResult(sum), runs: triggers.length, triggers };
    if (results !== undefined) appendPart(results, part);
    sum = addPart(sum, part);
  }
  return { shared: { ...shared, triggers: sum.triggers }, rerunSeconds };
}

/** What the bug's search gains from the rest of the shared one. */
function partOf({ bug, before, triggers }: Pending, shared: Result, outcomes: readonly Outcome[]): Result {
  const part = { ...emptyResult(before), clock: shared.clock };
  for (const count of ["runs", "seconds", "plannedFaults", "effectiveFaults"] as const)
    part[count] = shared[count] - before[count];
  for (const [index, { seed, goals, violation, unknown }] of outcomes.entries()) {
    const reason = goals.includes(bug.goal!) ? unknown : "the run differs from that of the correct server before its trigger";
    if (violation === undefined && reason === undefined) continue;
    if (violation === undefined) {
      part.unknown++;
      part.unknownReason ??= `seed ${seed}: ${reason}`;
    } else if (hasSymptom(bug, violation)) part.found.push({ seed, seconds: triggers[index]!.seconds - before.seconds });
    else part.others.push({ seed, violation: describeViolation(violation) });
  }
  return part;
}

export interface Screening {
  /** The search of the correct server. */
  readonly shared: Result;
  readonly results: readonly Result[];
  /** What running seeds again has cost in this call. No result includes it. */
  readonly rerunSeconds: number;
}

/** `bugs` are of one population. @throws Error if the server cannot be built or run */
export async function searchScreened(build: Build, bugs: readonly Bug[], options: SearchOptions): Promise<Screening> {
  const server = correctServerOf(bugs[0]!);
  let { shared, rerunSeconds } = await separateTriggers(
    build,
    server,
    await search(build, server, "corrected", options),
    options,
  );
  const all = bugs.map((bug) => pendingOf(build, bug, shared, options));
  const results = all.flatMap(({ before }) => (before.runs >= shared.runs ? before : []));
  const left = all.filter(({ before }) => before.runs < shared.runs);
  while (left.length > 0) {
    const batch: Pending[] = [];
    while (left.length > 0 && batch.flatMap(({ triggers }) => triggers).length < runsPerCommand) batch.push(left.shift()!);
    const { outcomes, seconds } = await rerun(build, batch);
    rerunSeconds += seconds;
    for (const [index, pending] of batch.entries()) {
      const part = partOf(pending, shared, outcomes[index]!);
      if (options.results !== undefined) appendPart(options.results, part);
      results.push(addPart(pending.before, part));
    }
  }
  return { shared, results, rerunSeconds };
}
