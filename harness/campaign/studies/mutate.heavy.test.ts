/** Tests mutation scores on a protocol whose source is annotated with the expected result of mutating each line. */

import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { faults } from "../../faults/index.ts";
import { scoreMarkdown, scoreSentence, survivorSentence } from "../../report/studies/mutate.ts";
import { type SurveyResult, survey, trial } from "../../run/failure/mutation.ts";
import { prepare } from "../../run/prepare.ts";
import type { Prepared } from "../../run/prepared.ts";
import { runOnce, runTraced } from "../../run/simulate.ts";
import { notebook, notebookScenario } from "../../run/testing/notebook.ts";
import { asExplicit, type Catalogue, loadScenario, writeExplicit } from "../../scenario/index.ts";
import { type Mutation, mutationId, parseMutation } from "../../sim/index.ts";
import { workloads } from "../../workloads/index.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import {
  actLines,
  findUnexecutedLines,
  type MutationOutcome,
  mutationsOf,
  outcomeOf,
  type PlannedMutation,
  type Score,
  verdictOf,
} from "./mutate.ts";

const catalogue: Catalogue = { protocols: [notebook], workloads, faults };
const scenario: Scenario = { ...loadScenario(notebookScenario, "scenarios/notebook.yaml", catalogue), strategy: "random" };
const file = "harness/run/testing/notebook.ts";
const source = readFileSync(new URL("../../run/testing/notebook.ts", import.meta.url), "utf8");

interface Scored {
  readonly prepared: Prepared;
  readonly stock: SurveyResult;
  readonly planned: readonly PlannedMutation[];
  readonly outcomes: readonly MutationOutcome[];
}

function scored(of: Scenario, runs: number): Scored {
  const prepared = prepare(of, catalogue);
  const stock = survey(prepared, { kind: "survey", scenario: of, firstSeed: 1, count: runs });
  const digests = new Map(stock.runs.map(({ seed, digest }) => [seed, digest]));
  const planned = mutationsOf(stock, of, notebook);
  const outcomes = planned.map((one) => {
    const { mutation, seeds } = one;
    const task = { kind: "trial", scenario: of, mutation, seeds, digests: seeds.map((seed) => digests.get(seed)!) } as const;
    return outcomeOf(one, trial(prepared, task), prepared, stock.runs);
  });
  return { prepared, stock, planned, outcomes };
}

const { prepared, stock, planned, outcomes } = scored(scenario, scenario.runs);
const score: Score = {
  scenario: { file: scenario.file, name: scenario.name },
  protocol: "notebook",
  baseSeed: 1,
  runs: scenario.runs,
  digest: verdictOf(prepared, stock.runs).digest,
  planned: planned.length,
  mutations: outcomes,
  neverExecuted: findUnexecutedLines(stock.ways, new Map([[file, actLines(source)]])),
};
const of = (id: RegExp): MutationOutcome => outcomes.find((one) => id.test(one.id))!;

describe("the score of a scenario", () => {
  it("matches the annotation on each line of the protocol", () => {
    const written = source.split("\n").flatMap((line, i) => {
      const [, marks] = /\/\/ (.*)$/.exec(line) ?? [];
      return (marks ?? "")
        .split(", ")
        .flatMap((mark) => (/^[a-z-]+ (?:caught|survived|equivalent|unreached)$/.test(mark) ? [`${i + 1} ${mark}`] : []));
    });
    const found = outcomes.map(({ operator, places, outcome }) => `${places[0]!.slice(file.length + 1)} ${operator} ${outcome}`);
    expect(found.toSorted()).toEqual(written.toSorted());
  });

  it("covers every operator, and lists lines that no run reached", () => {
    expect(new Set(outcomes.map(({ operator }) => operator)).size).toBe(10);
    const line = source.split("\n").findIndex((text) => text.endsWith("// never executed")) + 1;
    expect(score.neverExecuted).toEqual([`${file}:${line}`]);
  });

  it("is reported in a sentence, as is each survivor", () => {
    expect(scoreSentence(score)).toMatchInlineSnapshot(
      `"the scenario catches 11 of 20 mutations, 55%; 5 are equivalent; 1 was never triggered"`,
    );
    expect(survivorSentence(of(/^no-send:ack/))).toMatch(
      /^the send of ack at harness\/run\/testing\/notebook.ts:\d+ can be removed and no check fails$/,
    );
    expect(survivorSentence(of(/^late-sync.*\+/))).toMatch(
      /^the sync at harness\/run\/testing\/notebook.ts:\d+ \(through notebook.ts:\d+\) can be delayed until after the sends that follow it and no check fails/,
    );
    expect(scoreMarkdown(score)).toContain("npx seedquake replay scenarios/notebook.yaml --seed");
  });

  it("counts a survivor that needs a crash as a gap; only a mutation that changes nothing is equivalent", () => {
    const calm = loadScenario(notebookScenario.replace(/faults:\n( .*\n)+/, ""), "calm.yaml", catalogue);
    const quiet = scored(calm, 3).outcomes.filter(({ operator }) => operator === "no-sync" || operator === "older");
    expect(quiet.map(({ operator, outcome, differed }) => `${operator} ${outcome} ${differed}`).toSorted()).toEqual([
      "no-sync equivalent 0",
      "no-sync survived 0",
      "no-sync survived 0",
      "no-sync survived 0",
      "older unreached 0",
      "older unreached 0",
      "older unreached 0",
    ]);
  });

  it("leaves a run unchanged that never reaches the mutated line", () => {
    const { seeds, mutation } = planned.find(({ seeds: own }) => own.length > 0)!;
    const elsewhere: Mutation = { ...mutation, site: `${file}:1` };
    const [seed] = seeds as readonly [number];
    expect(runOnce(prepared, seed, { mutation: elsewhere })).toEqual(runOnce(prepared, seed));
  });
});

describe("a caught mutation", () => {
  const { id, by } = outcomes.find(({ outcome, operator }) => outcome === "caught" && operator === "no-sync")!;
  const mutated = { ...scenario, mutation: id };

  it("is replayed by its id, and the trace shows what was left out", () => {
    const run = runTraced(prepare(mutated, catalogue), by!.seed!);
    expect(run.violation).toMatchObject({ check: by!.check, sentence: by!.sentence });
    expect(run.digest).toBe(runOnce(prepare(mutated, catalogue), by!.seed!).digest);
    expect(run.trace.filter(({ kind }) => kind === "log")[0]).toMatchObject({ message: "mutation: here a sync is left out" });
  });

  it("can be written down", () => {
    const plan = prepare(scenario, catalogue).plan(by!.seed!);
    const text = writeExplicit(asExplicit(mutated, by!.seed!, plan, catalogue), catalogue);
    expect(text).toContain(`mutation: "${id}"\n`);
    const again = loadScenario(text, "caught.yaml", catalogue);
    expect(runOnce(prepare(again, catalogue), by!.seed!).violation?.sentence).toBe(by!.sentence);
    expect(() => loadScenario(text.replace(id, "no-sink@x"), "caught.yaml", catalogue)).toThrow(
      "expected the id of a mutation, as `seedquake mutate` prints it, such as no-sync@mine/queue.ts:88 (no-sync, late-sync,",
    );
  });
});

describe("the name of a mutation", () => {
  it.each<Mutation>([
    { operator: "no-sync", name: "", site: "mine/mine.ts:88" },
    { operator: "late-write", name: "copy", site: "protocols/a/a.ts:8", via: "protocols/a/b.ts:9" },
    { operator: "no-timer", name: "ask again: 3@x", site: "own files/mine.ts:88" },
    { operator: "older", name: "*" },
    { operator: "twice", name: "message vote" },
  ])("is parsed back to the mutation: $operator", (mutation) => {
    expect(parseMutation(mutationId(mutation))).toEqual(mutation);
  });

  it.each(["", "no-sync", "no-sink@a.ts:3", "older:x@a.ts:3", "no-sync@a.ts"])("%j is invalid", (id) => {
    expect(parseMutation(id)).toBeUndefined();
  });
});

describe("lines that appear to have an effect", () => {
  it("are those with a call on ctx, a disk or a log", () => {
    const text = [
      "this.ctx.send(to, message);",
      "const { disk } = this.ctx;",
      "disk.sync();",
      '  this.disk.log<Entry>("log").append(entry);',
      "this.log.truncate(3);",
      "// ctx.send(to, message);",
      " * ctx.send(to, message);",
      "list.append(x); dialog.append(x); ctx.fact('x');",
    ].join("\n");
    expect(actLines(text)).toEqual([1, 3, 4, 5]);
  });
});
