/**
 * Projects that `init` of 0.2.0 and 0.3.0 set up, with the counterexamples and baselines that those releases then wrote.
 * `released/init/common` holds the files that both share: a shop on Redis, and the protocol of the template.
 */

import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type } from "./command.ts";

const root = join(import.meta.dirname, "../../..");

const releases = [
  {
    version: "0.2.0",
    findings: {
      "mirror.answers-early-1": "acknowledged is everywhere is violated",
      "mirror.reads-anywhere-4": "linearizable is violated",
      "shop.races-1": "both requests POST /items/1/sales got 201",
    },
    cases: 3,
  },
  {
    version: "0.3.0",
    findings: {
      "mirror.answers-early-2": "acknowledged is everywhere is violated",
      "mirror.reads-anywhere-1": "linearizable is violated",
      "shop.races-1": "both requests POST /items/1/sales got 201",
      "shop.two-nodes-1": "both requests POST /items/1/sales got 201",
      "shop.kills-1": "partial write: POST /items ",
      "shop.kills-2": "partial write: POST /items/1/sales",
      "shop.broken-connections-1": "repeated side effect: POST /items ",
    },
    cases: 6,
  },
];

describe.each(releases)("a project of $version", ({ version, findings, cases }) => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "seedquake-released-"));
    for (const part of ["common", version]) cpSync(join(import.meta.dirname, "released/init", part), folder, { recursive: true });
    mkdirSync(join(folder, "node_modules"));
    symlinkSync(root, join(folder, "node_modules/seedquake"), "junction");
    symlinkSync(join(root, "node_modules/ioredis"), join(folder, "node_modules/ioredis"), "junction");
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  const replay = (name: string) => type(folder, "replay", `counterexamples/${name}.yaml`);

  it.each(Object.entries(findings))("still shows the bug of %s", async (name, finding) => {
    const { status, out } = await replay(name);
    // The files of the mutants expect their violations.
    const expectedStatus = name.startsWith("mirror") ? 0 : 1;
    expect([status, out.replace(/\s+/g, " ")]).toEqual([expectedStatus, expect.stringContaining(finding)]);
  });

  it("finds both mutants of the template, and passes its correct protocol", async () => {
    const { status, out } = await type(
      folder,
      "run",
      "scenarios/mirror.yaml",
      "--workers",
      "1",
      "--runs",
      "30",
      "--shrink",
      "none",
    );
    expect([status, out]).toEqual([0, expect.stringContaining("3 scenarios: 3 as expected")]);
  });

  it("finds the shop's bugs in every case, and its baseline calls none new, and knows them after an update", async () => {
    const gate = (...flags: string[]) =>
      type(folder, "run", "scenarios/shop.yaml", "--workers", "1", "--runs", "1", "--baseline", "baseline.json", ...flags);
    const { status, out } = await gate();
    const { campaigns } = JSON.parse(readFileSync(join(folder, "reports/summary.json"), "utf8")) as {
      campaigns: { verdict: string }[];
    };
    expect([status, campaigns.map(({ verdict }) => verdict)]).toEqual([3, Array(cases).fill("violation")]);
    // The cases with faults need figures, which these releases did not record.
    expect(new Set(out.match(/\(rule \S+\)/g))).toEqual(new Set(["(rule earlier-version)"]));
    expect(out).toMatch(/known +shop\.races /);
    expect((await gate("--update-baseline")).status).toBe(0);
    expect(await gate()).toMatchObject({ status: 0, out: expect.stringContaining(`${cases} scenarios: ${cases} known`) });
  });
});
