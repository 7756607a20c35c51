/**
 * Searches one release with a bug's general scenario. It follows the command's journal, which has the totals of summary.json as soon as
 * the runs finish, and ends the command before that analyses any failure. So the time is that of starting seedquake and of the runs.
 */

import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Entry } from "../../../campaign/journal/slices.ts";
import { type Bug, hasSymptom, type Release, type Violation } from "./bugs.ts";
import { type Build, type Reading, runNode } from "./command.ts";
import { type Project, prepareProject } from "./project.ts";
import { addPart, appendPart, emptyResult, type Identity, type Result, recordedResult } from "./results.ts";
import { runForStory, showsBug } from "./stories.ts";

interface Limits {
  /** CPU time. The search ends with the first entry of the journal after it. */
  readonly seconds: number;
  readonly runs: number;
  /** Whether the search ends once it has found the bug. */
  readonly bail: boolean;
}

export interface SearchOptions extends Limits {
  readonly firstSeed: number;
  /** The file that the search resumes from and appends to. */
  readonly results?: string | undefined;
}

/** An interrupted search loses at most about this much CPU time. */
const partSeconds = 150;
const maxRunsPerPart = 100_000;
const maxViolationLength = 300;

function isDone({ seconds, runs, found }: Result, limits: Limits): boolean {
  return seconds >= limits.seconds || runs >= limits.runs || (limits.bail && found.length > 0);
}

export function describeViolation({ check, sentence }: Violation): string {
  return `${check}: ${sentence}`.slice(0, maxViolationLength);
}

/** An entry of several runs does not say which of them reached a goal, so each is taken to have done so. */
function addTriggers(result: Result, firstSeed: number, { from, to, part }: Entry): void {
  const goals = part.goals.flatMap(([goal, runs]) => (runs > 0 ? goal : []));
  for (let index = from; index < to; index++) result.triggers.push({ seed: firstSeed + index, seconds: result.seconds, goals });
}

/** An entry has about a second of runs, and one sentence for all of its violations of one shape. */
function addEntry(result: Result, bug: Bug, { part }: Entry, reading: Reading): void {
  result.seconds = Number(reading.seconds.toFixed(2));
  result.clock = reading.clock;
  result.runs += part.runs;
  result.unknown += part.counts.unknown;
  if (part.unjudged !== undefined) result.unknownReason ??= `seed ${part.unjudged.seed}: ${part.unjudged.sentence}`;
  for (const [, { planned, effective }] of part.effects) {
    result.plannedFaults += planned;
    result.effectiveFaults += effective;
  }
  for (const [, { first, others }] of part.kinds) {
    const violation = first.violation!;
    for (const seed of [first.seed, ...others]) {
      if (hasSymptom(bug, violation)) result.found.push({ seed, seconds: result.seconds });
      else result.others.push({ seed, violation: describeViolation(violation) });
    }
  }
  result.found.sort((a, b) => a.seed - b.seed);
}

/** Returns a function that returns the entries that have been completed since its last call. */
function followJournal(file: string): () => Entry[] {
  let bytesRead = 0;
  // The first line is the head.
  let linesRead = 1;
  return () => {
    if ((statSync(file, { throwIfNoEntry: false })?.size ?? 0) <= bytesRead) return [];
    const bytes = readFileSync(file);
    const lines = bytes.toString().split("\n").slice(linesRead, -1);
    bytesRead = bytes.length;
    linesRead += lines.length;
    return lines.map((line) => JSON.parse(line) as Entry);
  };
}

/** One command, which continues after the runs of `before`. @throws Error with seedquake's output if it makes no run */
async function searchPart(build: Build, bug: Bug, project: Project, before: Result, limits: Limits): Promise<Result> {
  const firstSeed = before.firstSeed + before.runs;
  const out = mkdtempSync(join(project.folder, "reports/search-"));
  const newEntries = followJournal(join(out, "journal.jsonl"));
  const part = emptyResult(before);
  const watch = (reading: Reading): "SIGKILL" | undefined => {
    for (const entry of newEntries()) {
      addEntry(part, bug, entry, reading);
      if (bug.tier === "population" && part.release === "corrected") addTriggers(part, firstSeed, entry);
    }
    return isDone(part, limits) ? "SIGKILL" : undefined;
  };
  // A shard keeps its journal when it ends.
  const flags = ["--workers", "1", "--shrink", "none", "--shard", "1/1", "--out", out];
  const seeds = ["--seed", String(firstSeed), "--runs", String(limits.runs)];
  const finished = await runNode(project.folder, [build.cli, "run", project.scenario, ...flags, ...seeds, ...build.args], watch);
  if (finished.status !== null) watch(finished);
  rmSync(out, { recursive: true, force: true });
  if (part.runs === 0 || finished.status === 2) throw new Error(finished.output);
  return part;
}

/** Runs each seed with the symptom again, which is not timed, and keeps those whose stories have the evidence. */
async function checkEvidence(build: Build, bug: Bug, project: Project, part: Result): Promise<void> {
  for (const candidate of part.found.splice(0)) {
    const { seed } = candidate;
    if (showsBug(bug, project, await runForStory(build, project, { seed }))) part.found.push(candidate);
    else part.others.push({ seed, violation: "the bug's symptom, without its evidence" });
  }
}

/** One run fills the caches, so that no search is charged for compiling a server or for its setup. */
async function warmUp(build: Build, bug: Bug, project: Project, search: Result): Promise<void> {
  const mark = join(project.folder, `reports/.warm-${build.hash}-${project.hash}`);
  if (existsSync(mark)) return;
  await searchPart(build, bug, project, search, { seconds: Number.POSITIVE_INFINITY, runs: 1, bail: false });
  writeFileSync(mark, "");
}

export function identityOf(build: Build, bug: Bug, release: Release, project: Project, firstSeed: number): Identity {
  return { bug: bug.name, release, label: build.label, build: build.hash, project: project.hash, args: build.args, firstSeed };
}

/** Returns the whole search, with the parts that were in the file. @throws Error if the release cannot be installed or run */
export async function search(build: Build, bug: Bug, release: Release, options: SearchOptions): Promise<Result> {
  const { firstSeed, results, bail } = options;
  const project = prepareProject(bug, release, "general");
  mkdirSync(join(project.folder, "reports"), { recursive: true });
  let sum = recordedResult(results, identityOf(build, bug, release, project, firstSeed));
  while (!isDone(sum, options)) {
    // Only the full tier has builds and setups, and a search without a time limit is not about speed.
    if (bug.tier === "full" && Number.isFinite(options.seconds)) await warmUp(build, bug, project, sum);
    const seconds = Math.min(partSeconds, options.seconds - sum.seconds);
    const runs = Math.min(maxRunsPerPart, options.runs - sum.runs);
    const part = await searchPart(build, bug, project, sum, { seconds, runs, bail });
    if (bug.evidence !== undefined) await checkEvidence(build, bug, project, part);
    if (results !== undefined) appendPart(results, part);
    sum = addPart(sum, part);
  }
  return sum;
}
