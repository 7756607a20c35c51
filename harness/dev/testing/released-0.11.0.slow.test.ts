/** Files that 0.11.0 wrote for a protocol that leaves a rejected promise behind, or uses ctx in its constructor. */

import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { project } from "../../hosts/live/testing/project.ts";

const { folder, run, start } = project();
cpSync(join(import.meta.dirname, "released/0.11.0"), folder, { recursive: true });

it("a baseline asks for an update, and then knows both failures", async () => {
  const outdated = await run("toy.yaml", "--baseline", "baseline.json");
  expect(outdated).toEqual({ status: 3, said: expect.stringContaining("(rule earlier-version)") });
  expect((await run("toy.yaml", "--baseline", "baseline.json", "--update-baseline")).said).toContain("2 known failures");
  expect(await run("toy.yaml", "--baseline", "baseline.json")).toEqual({ status: 0, said: expect.stringContaining("2 known") });
});

it.each(["counterexample.yaml", "scenarios/regressions/rejection.yaml"])("%s still violates its check", async (file) => {
  const said = expect.stringMatching(/ the backup has failed \(.*toy\.js:12\).* async is violated/);
  expect(await start("replay", file).ended).toEqual({ status: 1, said });
});

it("the rejection is now shrunk", async () => {
  expect((await run("toy.yaml", "--case", "rejection")).said).toMatch(/async is violated .* 5 operations -> 0,/);
});
