/** Follows the README in an empty folder, with the packed package. Its commands need the npm registry. */

import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { blocksOf } from "./dev/testing/transcripts.ts";
import { runCommand } from "./dev/testing/tutorials.ts";
import { installedFiles, shellFiles, writeArchive } from "./hosts/images/testing/build.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-readme-"));
const project = join(folder, "project");
afterAll(() => rmSync(folder, { recursive: true }));

/** Stands in for `docker compose pull`, with an image of the installed Redis. */
async function provideImage(): Promise<void> {
  const layers = [shellFiles(), installedFiles(["redis-server"]), [{ name: "data", type: "directory" as const }]];
  await writeArchive(join(project, "images.tar"), [{ name: "redis:7", layers, settings: { WorkingDir: "/data" } }]);
  appendFileSync(join(project, "scenarios/db.yaml"), "images: [../images.tar]\n");
}

/** Runs a command of seedquake without shrinking, which would take minutes. */
function runSeedquake(command: string, status: number): string {
  const flags = command.startsWith("npx seedquake run") ? " --workers 1 --shrink none" : "";
  return runCommand(project, `${command}${flags} # exits with ${status}`);
}

it("leads from an empty folder to a lost write, a suite, a CI gate and a replay", async () => {
  mkdirSync(join(project, "scenarios"), { recursive: true });
  symlinkSync(join(import.meta.dirname, ".."), join(folder, "seedquake"));
  const server = blocksOf("docs/server-tutorial.md").find(({ language }) => language === "python")!;
  writeFileSync(join(project, "store.py"), server.code, { mode: 0o755 });

  const commands: string[] = [];
  for (const { language, code } of blocksOf("README.md")) {
    if (language === "yaml" || language === "ts") writeFileSync(join(project, /^\S+ (\S+)/.exec(code)![1]!), code);
    if (language === "sh") commands.push(...code.replace(/ +#.*/g, "").trim().split("\n"));
  }
  const isSeedquake = (command: string): boolean => command.startsWith("npx seedquake");
  for (const command of commands.filter((one) => !isSeedquake(one))) {
    if (command === "docker compose pull") await provideImage();
    else runCommand(project, command);
  }

  const [first, suite, record, gate, replay, ...others] = commands.filter(isSeedquake);
  expect(others).toEqual([]);
  const found = runSeedquake(first!, 1).replace(/\s+/g, " ");
  expect(found).toMatch(/converges is violated .* db loses power/);
  const seed = /violated \(seed (\d+)/.exec(found)![1];

  const failingRun = ` --runs 1 --seed ${seed}`;
  const results = runSeedquake(suite! + failingRun, 1);
  expect(results).toMatch(/^✗ violation +db /m);
  expect(results).toMatch(/^(?:✓ as expected|✗ violation) +store /m);
  // Its runs take longest, and add nothing to the remaining commands.
  rmSync(join(project, "scenarios/store.yaml"));
  runSeedquake(record! + failingRun, 0);
  runSeedquake(gate! + failingRun, 0);
  expect(runSeedquake(replay!.replace(/\d+$/, seed!), 1)).toContain("converges is violated");

  const compose = join(project, "compose.yaml");
  writeFileSync(compose, readFileSync(compose, "utf8").replace("--appendonly yes", "$& --appendfsync always"));
  runSeedquake(first!, 0);
});
