/** One shop on BullMQ, DBOS and LangGraph, installed from npm: three usual mistakes are found, and the correct version passes. */

import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type } from "../../../../dev/testing/command.ts";
import { installSet, packageSets } from "../../../../dev/testing/packages.ts";
import { writeFiles } from "../../../../hosts/nodejs/testing/project.ts";

const project = mkdtempSync(join(tmpdir(), "seedquake-workflows-"));
const timeoutMs = 600_000;
afterAll(() => rmSync(project, { recursive: true }));

beforeAll(() => {
  cpSync(join(import.meta.dirname, "../../../../dev/testing/fixtures/packages/workflows"), project, { recursive: true });
  installSet(packageSets.workflows, project);
}, timeoutMs);

/** Seed 4 is the first that is aimed at the submit, so each mistake must be found by its own aim, and not by luck. */
async function run(library: string, bug: string): Promise<{ status: number | null; text: string }> {
  const file = `${library}/${bug}.yaml`;
  writeFiles(project, { [file]: `${readFileSync(join(project, library, "shop.yaml"), "utf8")}env: { BUG: ${bug} }\n` });
  const { status, out, err } = await type(project, "run", file, "--runs", "4", "--bail", "--workers", "1", "--shrink", "none");
  return { status, text: `${out} ${err}`.replace(/\s+/g, " ") };
}

describe.each(["bullmq", "dbos", "langgraph"])("%s", { timeout: timeoutMs }, (library) => {
  it("passes without a mistake", async () => {
    expect(await run(library, "none")).toEqual({ status: 0, text: expect.stringContaining("4 runs") });
  });

  it.each(["no-key", "outside-step"])("charges twice with the mistake %s", async (bug) => {
    const story = /order (\d+) was charged twice.* charged \{order: \1,.* is killed.* charged \{order: \1,/;
    expect(await run(library, bug)).toEqual({ status: 1, text: expect.stringMatching(story) });
  });

  it("loses a job that is enqueued outside its transaction", async () => {
    const story = /order (\d+) was accepted, but never charged.* its response was lost.*\1.* -> (?:INSERT 0 )?0 .*-> ok/;
    expect(await run(library, "outside-transaction")).toEqual({ status: 1, text: expect.stringMatching(story) });
  });
});
