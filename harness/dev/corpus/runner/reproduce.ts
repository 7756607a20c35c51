/** Shows one bug: with its aimed scenario, or else by a search with the general one. */

import { join } from "node:path";
import type { Bug } from "./bugs.ts";
import type { Build } from "./command.ts";
import { type Project, prepareProject } from "./project.ts";
import { copySaved, hasCounterexample, replaySaved } from "./saved.ts";
import { type SearchOptions, search } from "./search.ts";
import { omissions, runForStory, type Story, showsBug } from "./stories.ts";

export interface Attempt {
  readonly output: string;
  /** Undefined if a run has shown this bug, with a story that mentions all that it must. */
  readonly problem: string | undefined;
  /** The folder of the report, if a run has shown this bug. */
  readonly report?: string;
}

/** `options` limit the search for a bug without an aimed scenario. @throws Error if the release cannot be installed or run */
export async function reproduce(build: Build, bug: Bug, options: SearchOptions, shrinkSeconds = 0): Promise<Attempt> {
  const project = prepareProject(bug, "faulty", bug.aimed === undefined ? "general" : "aimed");
  let seed: number | undefined;
  if (bug.aimed === undefined) {
    const { found, runs } = await search(build, bug, "faulty", { ...options, bail: true });
    seed = found[0]?.seed;
    if (seed === undefined) return { output: "", problem: `it has no aimed scenario, and ${runs} general runs missed it` };
  }
  const story = await runForStory(build, project, { shrinkSeconds, ...(seed !== undefined && { seed }) });
  return judgeStory(bug, project, story);
}

/** Like `reproduce`, but first tries the bug's saved counterexample. */
export async function checkStory(build: Build, bug: Bug, options: SearchOptions): Promise<Attempt> {
  if (!hasCounterexample(bug)) return reproduce(build, bug, options);
  const project = prepareProject(bug, "faulty", bug.aimed === undefined ? "general" : "aimed");
  const saved = judgeStory(bug, project, await replaySaved(build, bug, project));
  if (saved.report !== undefined) return saved;
  const found = await reproduce(build, bug, options);
  return { ...found, output: `the saved counterexample does not show the bug here\n${found.output}` };
}

/** Runs the saved counterexample as a scenario, so that its report has the same plan as this edition writes it. */
export async function renewSaved(build: Build, bug: Bug): Promise<Attempt> {
  if (!hasCounterexample(bug)) return { output: "", problem: "it has no saved counterexample; use reproduce --save" };
  const project = prepareProject(bug, "faulty", bug.aimed === undefined ? "general" : "aimed");
  const saved = { ...project, scenario: copySaved(bug, project) };
  return judgeStory(bug, saved, await runForStory(build, saved, {}));
}

function judgeStory(bug: Bug, project: Project, story: Story): Attempt {
  const output = `${project.scenario} in ${project.folder}\n${story.output}`;
  if (!showsBug(bug, project, story)) {
    const evidence = bug.evidence === undefined ? "" : `, and a story that matches ${bug.evidence}`;
    return { output, problem: `expected a violation that matches ${bug.symptom}${evidence}` };
  }
  const omitted = omissions(bug, project, story.failure!);
  const report = join(project.folder, story.failure!.folder);
  return { output, report, problem: omitted.length === 0 ? undefined : `the story does not mention ${omitted.join(" or ")}` };
}
