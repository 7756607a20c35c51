/** `run --watch` follows the inputs that the loaders report. Uses the built dist/. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, it, onTestFinished } from "vitest";
import { command, environment } from "../../dev/testing/command.ts";
import { kinds } from "../contract/testing/kinds.ts";
import { Project } from "../contract/testing/project.ts";

it("reruns the scenarios that a change affects, also after an error, and quits on q", async () => {
  const project = new Project(kinds.manifests);
  onTestFinished(() => project.remove());
  await project.create();
  project.write("deploy/store.yaml", "kind: [");
  const args = [command, "run", "--watch", "--workers", "1", "--shrink", "none"];
  const child = spawn(process.execPath, args, { cwd: project.folder, env: environment });
  onTestFinished(() => void child.kill());
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (output += text));
  async function nextRound(): Promise<string> {
    await expect.poll(() => output).toContain("q: quit");
    const text = output;
    output = "";
    return text;
  }

  expect(await nextRound()).toMatch(/2 of 2 files: all.*deploy\/store\.yaml/s);
  project.edit();
  expect(await nextRound()).toMatch(/ as expected;/s);
  project.edit("forgets");
  expect(await nextRound()).toMatch(/1 of 2 files: .*1 scenario: 1 violation/s);
  child.stdin.write("q");
  expect(await once(child, "exit")).toEqual([1, null]);
});
