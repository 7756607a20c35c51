/** The counterexample.yaml in a bug's folder, with which checking its story costs one replay. */

import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parse } from "yaml";
import type { Bug } from "./bugs.ts";
import { type Build, runNode } from "./command.ts";
import { corpusFolder } from "./paths.ts";
import type { Project } from "./project.ts";
import type { Story } from "./stories.ts";

function fileOf({ name, tier }: Bug): string {
  return join(corpusFolder, tier === "population" ? `populations/counterexamples/${name}.yaml` : `${name}/counterexample.yaml`);
}

export const hasCounterexample = (bug: Bug): boolean => existsSync(fileOf(bug));

/** The keys of the bug's counterexample, if it has one, without its long lists of faults and operations. */
export function savedScenario(bug: Bug): Record<string, unknown> | undefined {
  if (!hasCounterexample(bug)) return undefined;
  return parse(readFileSync(fileOf(bug), "utf8").replace(/^(?:faults|plan):.*\n(?: .*\n)*/gm, "")) as Record<string, unknown>;
}

/** Leaves out `inputs`, which has the paths and the libraries of one machine. `report`: the folder of the failure. */
export function saveCounterexample(bug: Bug, report: string): void {
  const text = readFileSync(join(report, "counterexample.yaml"), "utf8");
  mkdirSync(dirname(fileOf(bug)), { recursive: true });
  writeFileSync(fileOf(bug), text.replace(/^inputs:.*\n(?: .*\n)*/m, ""));
}

/** Copies the counterexample into the project, and returns its name there. */
export function copySaved(bug: Bug, project: Project): string {
  // The file's name appears in the story, where `textOf` removes that of the project's scenario.
  const scenario = `saved-${project.scenario}`;
  copyFileSync(fileOf(bug), join(project.folder, scenario));
  return scenario;
}

/** The story has no failure if the run passes, as it may with another compiler or C library. */
export async function replaySaved(build: Build, bug: Bug, project: Project): Promise<Story> {
  const out = join("reports", `${bug.name}-saved`);
  const scenario = copySaved(bug, project);
  rmSync(join(project.folder, out), { recursive: true, force: true });
  const { status, output } = await runNode(project.folder, [build.cli, "replay", scenario, "--out", out]);
  if (status !== 1) return { output, failure: undefined };
  const folder = join(out, readdirSync(join(project.folder, out)).find((name) => name.endsWith(".replay"))!);
  const log = readFileSync(join(project.folder, folder, "run.log"), "utf8").split("\n");
  const { check, msg } = JSON.parse(log.find((line) => line.includes('"kind":"violation"'))!) as { check: string; msg: string };
  return { output, failure: { folder, violation: { check, sentence: msg } } };
}
