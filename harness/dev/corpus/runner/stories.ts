/** Runs a scenario up to its first failure, for the story, and replays that failure. */

import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { type Bug, hasSymptom, mentions, type Violation } from "./bugs.ts";
import { type Build, runNode, type Watcher } from "./command.ts";
import type { Project } from "./project.ts";

interface Failure {
  readonly violation: Violation;
  /** Of its report, from the project's folder. */
  readonly folder: string;
  readonly untraced?: true;
}

export interface Story {
  readonly output: string;
  readonly failure: Failure | undefined;
}

export interface StoryOptions {
  /** Without one, the scenario makes its own number of runs. */
  readonly seed?: number;
  /** The command's CPU time, after which shrinking is interrupted. The default of 0 shrinks nothing. */
  readonly shrinkSeconds?: number;
}

/** @throws Error with seedquake's output if it refuses to run the scenario */
export async function runForStory(build: Build, project: Project, { seed, shrinkSeconds = 0 }: StoryOptions): Promise<Story> {
  const out = join("reports", basename(project.scenario, ".yaml"));
  const summary = join(project.folder, out, "summary.json");
  rmSync(summary, { force: true });
  const args = [build.cli, "run", project.scenario, "--workers", "1", "--bail", "--out", out, ...build.args];
  if (seed !== undefined) args.push("--seed", String(seed), "--runs", "1");
  if (shrinkSeconds === 0) args.push("--shrink", "none");
  const interrupt: Watcher = ({ seconds }) => (seconds >= shrinkSeconds ? "SIGINT" : undefined);
  const isLimited = shrinkSeconds > 0 && Number.isFinite(shrinkSeconds);
  const { status, output } = await runNode(project.folder, args, isLimited ? interrupt : undefined);
  if (status === 2 || !existsSync(summary)) throw new Error(output);
  const { campaigns } = JSON.parse(readFileSync(summary, "utf8")) as { campaigns: { failures: Failure[] }[] };
  const failure = campaigns[0]?.failures[0];
  if (failure?.untraced === true) await completeStory(build, project, failure);
  return { output, failure };
}

/** Without shrinking, a slow run is not repeated for its story. Its replay prints one. */
async function completeStory(build: Build, project: Project, failure: Failure): Promise<void> {
  const { output } = await replay(build, project, failure);
  writeFileSync(join(project.folder, failure.folder, "story.txt"), output);
}

function replay(build: Build, project: Project, { folder }: Failure): ReturnType<typeof runNode> {
  return runNode(project.folder, [build.cli, "replay", join(folder, "counterexample.yaml"), "--out", "replayed"]);
}

/** The text of story.txt, without the name of the scenario, which a pattern might match. */
function textOf(project: Project, failure: Failure): string {
  const file = join(project.folder, failure.folder, "story.txt");
  if (!existsSync(file)) return "";
  return readFileSync(file, "utf8").replaceAll(basename(project.scenario, ".yaml"), "");
}

export function showsBug(bug: Bug, project: Project, { failure }: Story): boolean {
  if (failure === undefined || !hasSymptom(bug, failure.violation)) return false;
  return bug.evidence === undefined || mentions(textOf(project, failure), bug.evidence);
}

/** What the story of a failure should mention, but does not. */
export function omissions(bug: Bug, project: Project, failure: Failure): RegExp[] {
  return bug.story.filter((pattern) => !mentions(textOf(project, failure), pattern));
}

/** Whether the counterexample shows the same violation in a new process. */
export async function replays(build: Build, project: Project, failure: Failure): Promise<boolean> {
  const { status, output } = await replay(build, project, failure);
  return status === 1 && output.includes(`${failure.violation.check} is violated`);
}
