/** Every way to name a scenario on the command line, and the suggestions for near misses. */

import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { scenario } from "../report/testing/sample.ts";
import { openScenario, openScenarios } from "./open-scenario.ts";

const home = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-open-")));
const before = process.cwd();
beforeAll(() => {
  for (const file of [
    "queue.yaml",
    "scenarios/raft-harsh.yaml",
    "scenarios/mutants/raft-figure-8.yaml",
    "scenarios/v1.2.yml",
    "node_modules/seedquake/scenarios/paxos-harsh.yaml",
    "only (one) [here]/lock.yaml",
    "reports/raft-harsh-408/counterexample.yaml",
    "reports/raft-harsh-408/report.html",
    "one/raft-3/counterexample.yaml",
    "several/a/counterexample.yaml",
    "several/b/counterexample.yaml",
    "empty/notes.md",
  ]) {
    mkdirSync(dirname(join(home, file)), { recursive: true });
    writeFileSync(join(home, file), "");
  }
  process.chdir(home);
});
afterAll(() => {
  process.chdir(before);
  rmSync(home, { recursive: true });
});

describe("one scenario", () => {
  it.each([
    ["queue.yaml", { file: "queue.yaml" }],
    ["./queue", { file: "./queue.yaml" }],
    ["raft-harsh", { file: "scenarios/raft-harsh.yaml" }],
    ["mutants/raft-figure-8", { file: "scenarios/mutants/raft-figure-8.yaml" }],
    ["raft-harsh.three-nodes", { file: "scenarios/raft-harsh.yaml", case: "three-nodes" }],
    ["v1.2.fenced", { file: "scenarios/v1.2.yml", case: "fenced" }],
    ["reports/raft-harsh-408", { file: "reports/raft-harsh-408/counterexample.yaml" }],
    ["reports/raft-harsh-408/", { file: "reports/raft-harsh-408/counterexample.yaml" }],
    ["reports/raft-harsh-408/report.html", { file: "reports/raft-harsh-408/counterexample.yaml" }],
    ["raft-harsh-408", { file: "reports/raft-harsh-408/counterexample.yaml" }],
    ["one", { file: "one/raft-3/counterexample.yaml" }],
    ["only (one) [here]", { file: "only (one) [here]/lock.yaml" }],
  ])("is found by %s", (what, found) => {
    expect(openScenario(what)).toEqual(found);
  });

  it.each([
    ["queue.yml", "did you mean queue.yaml?"],
    ["quue", "did you mean queue.yaml?"],
    ["raft-harsh.yaml", "did you mean scenarios/raft-harsh.yaml?"],
    ["scenarios/raft-figure-8.yaml", "did you mean scenarios/mutants/raft-figure-8.yaml?"],
    ["scenarios/raft-hrash.yaml", "did you mean scenarios/raft-harsh.yaml?"],
    ["only (one) [here]/look.yaml", 'did you mean "only (one) [here]/lock.yaml"?'],
    ["scenarios/paxos-harsh.yaml", "did you mean node_modules/seedquake/scenarios/paxos-harsh.yaml?"],
    ["paxos-harsh", "did you mean node_modules/seedquake/scenarios/paxos-harsh.yaml?"],
    ["raft", "scenarios/raft-harsh.yaml, scenarios/mutants/raft-figure-8.yaml? `seedquake run --grep raft`"],
    ["something/else", "`seedquake list`"],
    ["several", "several/a/counterexample.yaml, several/b/counterexample.yaml"],
    ["empty", "found a folder without one"],
  ])("is suggested for %s", (what, hint) => {
    expect(() => openScenario(what)).toThrow(
      expect.objectContaining({ code: "no-such-file", message: expect.stringContaining(hint) }),
    );
  });
});

describe("any number of scenarios", () => {
  it("come from files, folders with any name, globs and names together", () => {
    expect(openScenarios(["only (one) [here]", "scenarios/mutants/*.yaml", "queue.yaml", "raft-harsh"]).files).toEqual([
      "only (one) [here]/lock.yaml",
      "queue.yaml",
      "scenarios/mutants/raft-figure-8.yaml",
      "scenarios/raft-harsh.yaml",
    ]);
  });

  it("are single cases where a name says so, unless the whole file is chosen as well", () => {
    const of = (own: string) => ({ ...scenario, file: "scenarios/raft-harsh.yaml", case: own });
    const chosen = (...paths: string[]): boolean[] => [of("a"), of("b")].map(openScenarios(paths).includes);
    expect(chosen("raft-harsh.a")).toEqual([true, false]);
    expect(chosen("raft-harsh.a", "raft-harsh.b")).toEqual([true, true]);
    expect(chosen("raft-harsh.a", "scenarios")).toEqual([true, true]);
  });

  it("are refused when there is none", () => {
    expect(() => openScenarios(["empty"])).toThrow(expect.objectContaining({ code: "no-such-file" }));
    expect(() => openScenarios(["nowhere/*.yaml"])).toThrow(expect.objectContaining({ code: "no-such-file" }));
  });
});
