/** Does what a reader of a tutorial does with its code blocks. */

import { spawnSync } from "node:child_process";
import { readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { command, environment } from "./command.ts";
import { readPage } from "./transcripts.ts";

/** Runs one line of the tutorial and returns its output. The exit status must be 0, unless a comment names another. */
export function runCommand(project: string, line: string): string {
  // Without scripts, npm does not rebuild the checkout that other tests are using.
  const env = { ...environment, npm_config_ignore_scripts: "true", npm_config_audit: "false", npm_config_prefer_offline: "true" };
  const { status, stdout, stderr } = spawnSync(line, { cwd: project, shell: true, encoding: "utf8", env });
  expect(status, `${line}\n${stdout}${stderr}`).toBe(Number(/# exits with (\d)/.exec(line)?.[1] ?? 0));
  return stdout;
}

/** The diff has only removed and added lines. */
export function applyDiff(file: string, diff: string): void {
  const side = (sign: string): string =>
    diff
      .split("\n")
      .flatMap((line) => (line.startsWith(sign) ? [line.slice(1)] : []))
      .join("\n");
  const before = readFileSync(file, "utf8");
  expect(before).toContain(side("-"));
  writeFileSync(
    file,
    before.replace(side("-"), () => side("+")),
  );
}

/** seedquake is linked only while it runs, so that npm leaves the checkout alone. */
function runLinked(project: string, line: string): string {
  const link = join(project, "node_modules/seedquake");
  if (line.startsWith("npm ")) return runCommand(project, line);
  symlinkSync(join(import.meta.dirname, "../../.."), link, "junction");
  const output = runCommand(project, line.replace("npx seedquake run", `"${process.execPath}" "${command}" run --workers 1`));
  rmSync(link);
  return output;
}

/** Saves the files of a guide in an empty folder, and runs its commands. Returns the output of each `seedquake run`. */
export function followGuide(guide: string, project: string): string[] {
  writeFileSync(join(project, "package.json"), "{}");
  const outputs: string[] = [];
  for (const [, before = "", language, code] of readPage(guide).matchAll(/^(?:(.*)\n\n)?```(\w+)\n([\s\S]*?)^```(?=\n)/gm)) {
    const file = join(project, [...before.matchAll(/`([\w.]+\.(?:mjs|yaml))`/g)].at(-1)?.[1] ?? "");
    if (language === "js" || language === "yaml") writeFileSync(file, code!);
    if (language === "diff") applyDiff(file, code!);
    if (language === "sh") for (const line of code!.trim().split("\n")) outputs.push(runLinked(project, line));
  }
  return outputs.filter((output) => output.includes("base seed"));
}
