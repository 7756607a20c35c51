/** A saved failure of another edition is searched for: in its plan, in variations, and in seeds of its scenario. */

import { describe, expect, it } from "vitest";
import type { Protocol, Request } from "../../protocol.ts";
import { reproduce } from "../../run/failure/reproduce.ts";
import { describeSearch, whyUnsearched } from "../../run/failure/reproduce-words.ts";
import { prepare } from "../../run/prepare.ts";
import { runOnce } from "../../run/simulate.ts";
import { loadScenario, readSuite, regressionScenarios, writeExplicit } from "../../scenario/index.ts";
import { edition } from "../../scenario/stored/edition.ts";
import { withSearch } from "../../scenario/suite.ts";
import { ThisThread } from "../executors/this-thread.ts";
import { runCampaign } from "../run-campaign.ts";
import { tinyCatalogue } from "../testing/tiny.ts";

/** Which writes a register acknowledges and drops, by their value and their time in ms. */
type Bug = (value: number, atMs: number) => boolean;

const bugs = {
  plan: () => true,
  variation: (value, atMs) => value === 1 && atMs > 120,
  seed: (value) => value === 4,
  none: () => false,
} satisfies Record<string, Bug>;

function catalogueOf(drops: Bug) {
  const create: Protocol["create"] = (ctx) => {
    let stored: number | null = null;
    return {
      onMessage() {},
      onRequest(request: Request<{ f: string; value: number }>) {
        const { f, value } = request.op;
        if (f === "write" && !drops(value, ctx.elapsed())) stored = value;
        ctx.reply(request, f === "read" ? stored : null);
      },
    };
  };
  return tinyCatalogue(create, { client: { target: "any", tryMs: 300, timeoutMs: 300, retry: false } });
}

const head =
  "protocol: tiny\nnodes: 1\nclients: 1\nworkload: { register: { operations: 10, within: 1s, mix: { read: 1, write: 1 } } }";
const plan = `${head}
format: 3
network: { latency: 1ms }
seed: 7
heal: 400ms
plan:
  - { id: o1, client: c1, at: 100ms, f: write, value: 1 }
  - { id: o2, client: c1, at: 300ms, f: read }`;
const old = `# linearizable is violated: a write was lost.\n${plan}`;

function load(bug: Bug, text = old) {
  const catalogue = catalogueOf(bug);
  const origin = loadScenario(`${head}\nstrategy: random`, "tiny.yaml", catalogue);
  return { catalogue, saved: withSearch(loadScenario(text, "a.yaml", catalogue), { origin }) };
}

function search(bug: Bug, text = old, events?: number) {
  const { catalogue, saved } = load(bug, text);
  const prepared = prepare(saved, catalogue);
  return reproduce(prepared, catalogue, events === undefined ? undefined : { ...runOnce(prepared, 7), events });
}

describe("the search", () => {
  it.each(["plan", "variation", "seed"] as const)("finds a bug in a %s, whose file repeats it", (stage) => {
    const { found } = search(bugs[stage]);
    expect(found).toMatchObject({ stage, violation: { check: "linearizable" } });
    const catalogue = catalogueOf(bugs[stage]);
    const written = loadScenario(writeExplicit(found!.scenario, catalogue), "b.yaml", catalogue);
    expect(runOnce(prepare(written, catalogue), written.explicit!.seed).violation).toEqual(found!.violation);
    expect(written.edition).toBe(stage === "plan" ? undefined : edition);
  });

  it("counts its budget by the work of the saved run", () => {
    expect(describeSearch(search(bugs.none))).toBe(
      "the saved plan passes, and 510 of 510 further runs passed (500 variations and 10 seeds of its scenario)",
    );
    expect([10_000, 10_000_000].map((events) => search(bugs.none, old, events).variations)).toEqual([100, 12]);
  });

  it("takes a violation of another check neither for the bug nor for a pass", () => {
    const result = search(bugs.plan, old.replace("linearizable", "liveness"), 10_000_000);
    expect(result).toMatchObject({ exact: "invalid", passed: 0 });
    expect([result.found, whyUnsearched(result)]).toEqual([undefined, expect.stringContaining("no variation")]);
  });

  it("takes an old file without its comment for a saved failure, if it has the keys that seedquake wrote", () => {
    const { catalogue, saved } = load(bugs.none, plan);
    const stripped = writeExplicit(saved, catalogue).replace(/^format: .*/m, "format: 11");
    expect(stripped).not.toMatch(/#|violated|edition/);
    expect(search(bugs.variation, stripped).found).toMatchObject({ stage: "variation" });
  });

  it.each([`${old}\nedition: ${edition}`, plan])(
    "runs only the plan of this edition, or one that has never failed (%#)",
    (text) => {
      expect(search(bugs.variation, text)).toEqual({ exact: "valid", variations: 0, seeds: 0, passed: 0 });
    },
  );
});

describe("a regression of an earlier version", () => {
  async function run(bug: Bug, around: number) {
    const { catalogue, saved } = load(bug);
    const [entry] = readSuite(`suite: { regressions: [{ file: a.yaml, seed: 7, around: ${around} runs }] }`, "s.yaml")!;
    const options = { baseSeed: 1, shrink: "none", analyses: false } as const;
    const scenarios = regressionScenarios(entry!, saved, "s.yaml", catalogue);
    return Promise.all(scenarios.map((scenario) => runCampaign(new ThisThread(catalogue), scenario, catalogue, options)));
  }

  it.each(["variation", "seed"] as const)("fails if only a %s shows its bug", async (stage) => {
    const [campaign] = await run(bugs[stage], 0);
    expect(campaign).toMatchObject({ verdict: "violation", scenario: { name: "a", regression: true } });
    expect(campaign!.notes![0]).toMatch(new RegExp(`^saved by an earlier version .*; the saved plan passes, but ${stage} \\d+`));
  });

  it("passes with one warning once it is fixed, and runs no variation twice", async () => {
    const campaigns = await run(bugs.none, 21);
    expect(campaigns.map(({ verdict }) => verdict)).toEqual(["as expected", "as expected"]);
    expect(campaigns.flatMap(({ notes = [] }) => notes.filter((note) => note.includes("earlier version")))).toEqual([
      expect.stringContaining("480 variations"),
      expect.stringMatching(/^outdated: saved by an earlier version.* running s\.yaml with --save$/),
    ]);
  });
});
