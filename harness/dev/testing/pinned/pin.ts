/**
 * Compares what a command prints and writes with a golden file, because digests cover neither verdicts nor wording.
 * SEEDQUAKE_UPDATE=1 or `vitest -u` rewrites the golden files: read the diff before you commit it.
 */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, onTestFinished } from "vitest";
import type { Edit, Kind } from "../../../cli/contract/testing/kinds.ts";
import { Project } from "../../../cli/contract/testing/project.ts";
import { environment, processOf } from "../command.ts";

/** A pattern for text that differs between machines or between executions, and its replacement. */
export type Mask = readonly [pattern: RegExp, replacement: string];

const realTimes: readonly Mask[] = [
  [/^([✓✗] .* {2})[\d.]+ s$/gm, "$1<time>"],
  [/; [\d.]+ s; [\d.]+ s of CPU;/g, "; <time>; <time> of CPU;"],
  [/("(?:wallMs|cpuMs)": )\d+/g, "$1<time>"],
];

/** The hash of an app's bundle depends on the location of seedquake, and that of an image on the C compiler. */
const hashOfApp: Mask = [/("own": )"\w{64}"/g, "$1<hash>"];

/** Returns the folder of a small store of this kind, which is removed after the test. */
export async function storeProject(kind: Kind, ...edits: readonly Edit[]): Promise<string> {
  const project = new Project(kind);
  onTestFinished(() => project.remove());
  await project.create();
  project.edit(...edits);
  return project.folder;
}

/** Runs `seedquake <line>` in a new process. Returns its exit status, its output, its summary.json and every story.txt. */
function transcriptOf(folder: string, line: string, cache: string): string {
  rmSync(join(folder, "reports"), { recursive: true, force: true });
  const { status, out, err, codes } = processOf(folder, line.split(" "), "", { ...environment, SEEDQUAKE_CACHE: cache });
  const files = globSync("reports/**/{summary.json,story.txt}", { cwd: folder }).sort();
  return [
    `$ seedquake ${line}\nexit status ${status}; error codes: ${codes.join(" ") || "none"}\n`,
    `--- stdout\n${out}`,
    `--- stderr\n${err}`,
    ...files.map((file) => `--- ${file}\n${readFileSync(join(folder, file), "utf8")}`),
  ].join("");
}

/** Runs the command lines in `folder`. They start with an empty cache, since a cached result would hide a change. */
export async function expectPinned(
  golden: string,
  folder: string,
  lines: readonly string[],
  masks: readonly Mask[] = [],
): Promise<void> {
  const cache = mkdtempSync(join(tmpdir(), "seedquake-pinned-"));
  onTestFinished(() => rmSync(cache, { recursive: true, force: true }));
  const transcripts = lines.map((line) => transcriptOf(folder, line, cache));
  let text = transcripts
    .join("\n")
    .replaceAll(folder, "<project>")
    .replaceAll(`${basename(folder)}/`, "<project>/");
  for (const [pattern, replacement] of [...realTimes, hashOfApp, ...masks]) text = text.replace(pattern, replacement);
  if (process.env["SEEDQUAKE_UPDATE"] !== undefined) {
    mkdirSync(dirname(golden), { recursive: true });
    writeFileSync(golden, text);
  }
  await expect(text).toMatchFileSnapshot(golden);
}
