/** Follows the README and the guide's example chart in an empty folder, with the packed package. Its commands need the npm registry. `npm run docs` rewrites its outputs. */

import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, unlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from "vitest";
import { type Block, blocksOf, expectShown, startOfStory } from "./dev/testing/transcripts.ts";
import { runCommand } from "./dev/testing/tutorials.ts";
import { installedFiles, shellFiles, writeArchive } from "./hosts/images/testing/build.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-readme-"));
const project = join(folder, "project");
afterAll(() => rmSync(folder, { recursive: true }));

/** Stands in for `docker compose pull`, with an image of the installed Redis. */
async function provideImage(): Promise<void> {
  const layers = [shellFiles(), installedFiles(["redis-server", "getent"]), [{ name: "data", type: "directory" as const }]];
  await writeArchive(join(project, "images.tar"), [{ name: "redis:7", layers, settings: { WorkingDir: "/data" } }]);
}

/** Runs a command of seedquake without shrinking, which would take minutes. */
function runSeedquake(command: string, status: number): string {
  const flags = command.startsWith("npx seedquake run") ? " --workers 1 --shrink none" : "";
  return runCommand(project, `${command}${flags} # exits with ${status}`);
}

/** The table of disruptions in a result, without its indentation. */
function tableIn(output: string): string {
  const result = output.slice(output.search(/^✗ violation/m));
  return /^ {2}disruption +writes resume.*?(?=\n {2}servers )/ms.exec(result)![0].replace(/^ {2}/gm, "");
}

/** The story after shrinking, up to its remedy. */
function storyIn(output: string): string {
  const story = output.slice(startOfStory(output, "converges"));
  return /^.*? {4}remedy .*?(?=\n\n)/s.exec(story)![0].replace(/^ {4}/gm, "");
}

/** The blocks from the one that has this file on. */
function blocksFrom(page: string, file: string, count?: number): readonly Block[] {
  const blocks = blocksOf(page);
  return blocks.slice(blocks.findIndex(({ code }) => code.startsWith(`# ${file}\n`))).slice(0, count);
}

/** Writes the files of these blocks and runs their commands, except for those of seedquake, which it returns. */
function follow(blocks: readonly Block[]): string[] {
  const commands: string[] = [];
  for (const { language, code } of blocks) {
    if (language === "yaml" || language === "ts") {
      const file = join(project, /^\S+ (\S+)/.exec(code)![1]!);
      writeFileSync(file, code);
      if (code.includes("connect:")) appendFileSync(file, "images: [../images.tar]\n");
    }
    if (language === "sh") commands.push(...code.replace(/ +#.*/g, "").trim().split("\n"));
  }
  const own = commands.filter((command) => command.startsWith("npx seedquake"));
  for (const command of commands) if (!own.includes(command) && command !== "docker compose pull") runCommand(project, command);
  return own;
}

beforeAll(async () => {
  mkdirSync(project);
  symlinkSync(join(import.meta.dirname, ".."), join(folder, "seedquake"));
  follow(blocksOf("README.md").slice(0, 1));
  await provideImage();
}, 600_000);

beforeEach(() => {
  rmSync(join(project, "scenarios"), { recursive: true, force: true });
  mkdirSync(join(project, "scenarios"));
});

it("finds the bug in Raft, replays it by its seed, and finds it from vitest", () => {
  const [run, replay] = follow(blocksFrom("README.md", "scenarios/raft.yaml", 6));
  const found = runCommand(project, `${run} --workers 1 # exits with 1`);
  const verdict = found.slice(startOfStory(found, "linearizable")).split("\n\n")[0];
  const size = /^ {4}size .*/m.exec(found)![0];
  expectShown("README.md", "raft", `${verdict}\n...\n${size}`.replace(/^ {4}/gm, ""));
  expect(runSeedquake(replay!, 1)).toContain("the digest matches");

  const vitest = join(project, "node_modules/vitest");
  symlinkSync(join(import.meta.dirname, "../node_modules/vitest"), vitest);
  onTestFinished(() => unlinkSync(vitest));
  const tested = runCommand(project, "node node_modules/vitest/vitest.mjs run 2>&1 # exits with 1");
  expect(tested).toContain("linearizable is violated");

  const scenario = join(project, "scenarios/raft.yaml");
  writeFileSync(scenario, readFileSync(scenario, "utf8").replace(/^mutant:.*\n/m, ""));
  runSeedquake(run!, 0);
}, 600_000);

// kubernetes/example.slow.test.ts shows that the fix passes.
it("finds the bug in the chart", () => {
  runCommand(project, "npm install --save-dev ioredis");
  const [run] = follow(blocksFrom("docs/guides/kubernetes.md", "scenarios/chart.yaml", 2));
  const stranded = runCommand(project, `${run} --workers 1 # exits with 1`);
  expect(stranded).toContain("liveness is violated");
  expectShown("docs/guides/results.md", "disruptions", tableIn(stranded));
}, 1_200_000);

it("leads to the results of a compose file, a suite, a CI gate and a replay", () => {
  const [first, ...others] = follow(blocksFrom("README.md", "compose.yaml"));
  expect(others).toEqual([]);
  const [suite, record, gate] = follow(blocksOf("README.md").filter(({ code }) => code.includes("# CI gate")));
  const found = runCommand(project, `${first} --workers 1 # exits with 1`);
  expect(found.replace(/\s+/g, " ")).toMatch(/converges is violated .* db loses power/);
  expectShown("README.md", "disruptions", tableIn(found));
  expectShown("docs/guides/results.md", "story", storyIn(found));
  const seed = /violated \(seed (\d+)/.exec(found)![1];

  const failingRun = ` --runs 1 --seed ${seed}`;
  expect(runSeedquake(suite! + failingRun, 1)).toMatch(/^✗ violation +db /m);
  runSeedquake(record! + failingRun, 0);
  expect(runSeedquake(gate! + failingRun, 0)).toContain("converges is violated (known)");
  expect(runSeedquake(`npx seedquake replay scenarios/db.yaml --seed ${seed}`, 1)).toContain("converges is violated");

  const compose = join(project, "compose.yaml");
  writeFileSync(compose, readFileSync(compose, "utf8").replace("--appendonly yes", "$& --appendfsync always"));
  runSeedquake(first!, 0);
}, 1_200_000);
