/** Installs the last commit from its git URL, which makes npm build it. That needs the npm registry. */

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { globSync } from "tinyglobby";
import { expect, it, onTestFinished } from "vitest";
import { environment } from "./command.ts";
import { runCommand } from "./tutorials.ts";

const root = join(import.meta.dirname, "../../..");
const npm = (cwd: string, ...args: string[]): string => execFileSync("npm", args, { cwd, encoding: "utf8", env: environment });

it("installs the same built files from a git URL as from a tarball", () => {
  const project = mkdtempSync(join(tmpdir(), "seedquake-git-"));
  onTestFinished(() => rmSync(project, { recursive: true }));
  const commit = execFileSync("git", ["rev-parse", "HEAD"], { cwd: root, encoding: "utf8" }).trim();
  npm(project, "init", "-y");
  npm(project, "install", "--save-dev", "--prefer-offline", "--no-audit", `git+${pathToFileURL(root).href}#${commit}`);

  const listing = npm(root, "pack", "--dry-run", "--ignore-scripts", "--json");
  const [{ files }] = JSON.parse(listing.slice(listing.indexOf("["), listing.lastIndexOf("]") + 1));
  const packed = files.map(({ path }: { path: string }) => path).filter((path: string) => path.startsWith("dist/"));
  const installed = globSync("dist/**", { cwd: join(project, "node_modules/seedquake"), dot: true });
  expect(installed.sort()).toEqual(packed.sort());

  runCommand(project, "cp -r node_modules/seedquake/scenarios/apps/counter counter");
  expect(runCommand(project, "npx seedquake run counter/counter.yaml --case not-synced --workers 1")).toContain("1 as expected");
});
