/** npm run corpus: see `usage` in options.ts, and docs/internals/corpus.md. It exits with 2 if something could not be run. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { aliases, anyEtcdBug, bugsOfAlias } from "./aliases.ts";
import { type Bug, correctServerOf, type Release, readBugs, selectBugs } from "./bugs.ts";
import { type Build, openBuild } from "./command.ts";
import { type Flags, parseCommandLine, searchOptions, usage } from "./options.ts";
import { editionLabel, openMisses, withTables } from "./page.ts";
import { checkout, recordedResults } from "./paths.ts";
import { prepareProject } from "./project.ts";
import { checkStory, renewSaved, reproduce } from "./reproduce.ts";
import { type Result, readResults } from "./results.ts";
import { hasCounterexample, saveCounterexample } from "./saved.ts";
import { searchScreened } from "./screening.ts";
import { search } from "./search.ts";
import { replays, runForStory } from "./stories.ts";
import { bugTable, comparisonTable, describeCounts, searchTable } from "./tables.ts";

const maxSeedsShown = 8;
const maxOthersShown = 3;

function ownBuild({ build = checkout, strategy, arg = [], label }: Flags): Build {
  return openBuild(build, strategy === undefined ? arg : ["--strategy", strategy, ...arg], label);
}

const shrinkSecondsOf = (flags: Flags): number => 60 * Number(flags["shrink-minutes"] ?? 0);

/** Continues after an error, because the other bugs may need other tools. */
async function forEachBug(bugs: readonly Bug[], action: (bug: Bug) => Promise<void>): Promise<void> {
  if (bugs.length === 0) throw new Error("expected at least one bug, found none; name one, or see --set-aside in --help");
  for (const bug of bugs) {
    try {
      await action(bug);
    } catch (error) {
      console.error(`${bug.name} could not be run; docs/internals/corpus.md says what that needs\n${(error as Error).message}`);
      process.exitCode = 2;
    }
  }
}

function logResult(result: Result): void {
  const { bug, release, label, found, others, unknownReason } = result;
  const seeds = found.slice(0, maxSeedsShown).map(({ seed }) => seed);
  console.log(`${bug}, ${release}, ${label}: ${describeCounts(result)}${seeds.length > 0 ? `; seeds ${seeds}` : ""}`);
  for (const { seed, violation } of others.slice(0, maxOthersShown)) console.log(`  other, seed ${seed}: ${violation}`);
  if (unknownReason !== undefined) console.log(`  unknown, ${unknownReason}`);
  if (release === "corrected" && found.length + others.length > 0) process.exitCode ??= 1;
}

/** Returns no result for a bug that lacks the release or a general scenario. */
async function searchAndLog(build: Build, bug: Bug, release: Release, flags: Flags): Promise<Result[]> {
  if (bug.general === undefined || bug[release] === undefined) {
    console.log(`${bug.name}: skipped, as it has no ${bug.general === undefined ? "general scenario" : "corrected release"}`);
    return [];
  }
  const result = await search(build, bug, release, searchOptions(bug, flags));
  logResult(result);
  return [result];
}

async function screenAndLog(build: Build, bugs: readonly Bug[], flags: Flags): Promise<readonly Result[]> {
  const { shared, results, rerunSeconds } = await searchScreened(build, bugs, searchOptions(bugs[0]!, flags));
  for (const result of [shared, ...results]) logResult(result);
  console.log(`${shared.bug}, ${build.label}: running the seeds that trigger its bugs took ${rerunSeconds.toFixed(0)} s more`);
  return results;
}

/** The bugs that are searched together with this one, itself included. Screening cannot pass arguments, or end early for one bug. */
function groupOf(bug: Bug, bugs: readonly Bug[], builds: readonly Build[], flags: Flags): Bug[] {
  const screens = bug.tier === "population" && !flags.unscreened && !flags.bail && builds.every(({ args }) => args.length === 0);
  return screens ? bugs.filter(({ system }) => system === bug.system) : [bug];
}

async function searchAll(builds: readonly Build[], bugs: readonly Bug[], flags: Flags): Promise<Result[]> {
  const results: Result[] = [];
  const release = flags.corrected ? "corrected" : "faulty";
  await forEachBug(bugs, async (bug) => {
    const group = groupOf(bug, bugs, builds, flags);
    if (bug !== group[0]) return;
    for (const build of builds)
      results.push(...(await (group.length > 1 ? screenAndLog(build, group, flags) : searchAndLog(build, bug, release, flags))));
  });
  return results;
}

/** A population has one correct server. */
function correctedOf(bugs: readonly Bug[]): Bug[] {
  const entries = bugs.map((bug) => (bug.tier === "population" ? correctServerOf(bug) : bug));
  return [...new Map(entries.map((bug) => [bug.name, bug])).values()];
}

async function searchCommand(selected: readonly Bug[], flags: Flags): Promise<void> {
  const build = ownBuild(flags);
  const bugs = flags.corrected ? correctedOf(selected) : selected;
  console.log(`\n${searchTable(bugs, await searchAll([build], bugs, flags), build.label)}`);
}

/** A search that is complete with this build makes no run, so repeating the command continues it. */
async function missesCommand(bugs: readonly Bug[], given: Flags): Promise<void> {
  if (given.corrected) throw new Error("misses searches the faulty releases; leave out --corrected");
  const isDefaultSearch = given.build === undefined && given.strategy === undefined && given.arg === undefined;
  if (!isDefaultSearch && given.results === undefined)
    throw new Error("the recorded results are of this checkout's default search; pass --results with another file");
  const flags = {
    minutes: "10",
    results: recordedResults,
    ...(isDefaultSearch && { label: editionLabel }),
    ...given,
    bail: true,
  };
  const open = openMisses(bugs, readResults(flags.results));
  console.log(`To search: ${open.map(({ name }) => name).join(", ") || "none"}`);
  if (open.length > 0) await searchCommand(open, flags);
}

async function compareCommand(bugs: readonly Bug[], flags: Flags): Promise<void> {
  if (flags.against === undefined) throw new Error("expected --against with the folder of a build, found none");
  if (flags.bail || flags.corrected)
    throw new Error("compare measures rates on the faulty releases; leave out --bail and --corrected");
  const before = openBuild(flags.against, flags["against-arg"], flags["against-label"]);
  const after = ownBuild(flags);
  if (before.label === after.label) throw new Error(`expected two labels, found "${after.label}" twice; pass --label`);
  console.log(`\n${comparisonTable(bugs, await searchAll([before, after], bugs, flags), [before.label, after.label])}`);
}

function reproduceCommand(bugs: readonly Bug[], flags: Flags, attempt = reproduce): Promise<void> {
  const build = ownBuild(flags);
  return forEachBug(bugs, async (bug) => {
    console.log(`${bug.name}: ${bug.title}`);
    const options = { ...searchOptions({ ...bug, tier: "full" }, flags), results: undefined };
    const { output, problem, report } = await attempt(build, bug, options, shrinkSecondsOf(flags));
    if (flags.save && report !== undefined) saveCounterexample(bug, report);
    console.log(`${output}\n${problem === undefined ? "reproduced" : `not reproduced: ${problem}`}`);
    if (problem !== undefined) process.exitCode ??= 1;
  });
}

async function printStory(build: Build, bug: Bug, seed: number, shrinkSeconds: number): Promise<void> {
  const project = prepareProject(bug, "faulty", "general");
  const { output, failure } = await runForStory(build, project, { seed, shrinkSeconds });
  console.log(`${project.scenario} in ${project.folder}\n${output}`);
  if (shrinkSeconds > 0)
    console.log(failure !== undefined && (await replays(build, project, failure)) ? "replayed" : "not replayed");
}

async function aliasCommand(alias: string, words: readonly string[], given: Flags): Promise<void> {
  const flags = { ...aliases[alias]!.defaults, ...given };
  const bugs = bugsOfAlias(alias, words);
  if (alias === "bench:etcd" && flags.bail) {
    const releases = bugs.map(({ faulty }) => anyEtcdBug(faulty.version!));
    return reproduceCommand(releases, flags);
  }
  const build = ownBuild(flags);
  const minutes = flags["corrected-minutes"] ?? "0";
  const results: Result[] = [];
  await forEachBug(bugs, async (bug) => {
    results.push(...(await searchAndLog(build, bug, "faulty", { ...flags, bail: true })));
    const [first] = results.at(-1)!.found;
    if (first !== undefined) await printStory(build, bug, first.seed, shrinkSecondsOf(flags));
    if (Number(minutes) > 0) results.push(...(await searchAndLog(build, bug, "corrected", { ...flags, minutes })));
  });
  console.log(`\n${searchTable(bugs, results, build.label)}`);
}

function tablesCommand({ results = recordedResults }: Flags): void {
  const page = join(checkout, "docs/internals/corpus.md");
  const recorded = readResults(results);
  if (recorded.length === 0) throw new Error(`expected results in ${results}, found none; search with --results first`);
  writeFileSync(page, withTables(readFileSync(page, "utf8"), readBugs(), recorded));
}

async function main(): Promise<void> {
  const { flags, words } = parseCommandLine(process.argv.slice(2));
  const command = words.shift() ?? "";
  const select = (defaults: string[], setAside = "exclude"): Bug[] =>
    selectBugs(readBugs(), words.length > 0 ? words : defaults, flags["set-aside"] ?? setAside);
  const saved = readBugs().flatMap((bug) => (hasCounterexample(bug) ? bug.name : []));
  if (flags.help) console.log(usage);
  else if (command === "list") console.log(bugTable(select(["quick", "full"], "include")));
  else if (command === "reproduce") await reproduceCommand(select([]), flags);
  else if (command === "stories") await reproduceCommand(select(saved), flags, flags.save ? renewSaved : checkStory);
  else if (command === "search") await searchCommand(select(["quick"]), flags);
  else if (command === "misses") await missesCommand(select(["quick", "full"]), flags);
  else if (command === "compare") await compareCommand(select(["quick"]), flags);
  else if (command === "tables") tablesCommand(flags);
  else if (Object.hasOwn(aliases, command)) await aliasCommand(command, words, flags);
  else throw new Error(`expected a command, found "${command}"\n\n${usage}`);
}

await main().catch((error: Error) => {
  console.error(error.message);
  process.exitCode = 2;
});
