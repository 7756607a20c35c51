/** The workload `edits` from its scenario to its verdict, on a small protocol. */

import { describe, expect, it } from "vitest";
import { prepare } from "../run/prepare.ts";
import { record, runOnce } from "../run/simulate.ts";
import { loadScenario, writeExplicit } from "../scenario/index.ts";
import { gossipCatalogue, type Traits } from "../workloads/edits/testing/gossip.ts";
import { runInProcess } from "./in-process.ts";

function load(traits: Traits, settings = "", keys = "faults: [tolerated]") {
  const catalogue = gossipCatalogue(traits);
  const text = `protocol: gossip\nworkload: { edits: { operations: 20, within: 4s, ${settings} } }\n${keys}`;
  return { scenario: loadScenario(text, "gossip.yaml", catalogue), catalogue };
}

function campaign(...given: Parameters<typeof load>) {
  const { scenario, catalogue } = load(...given);
  return runInProcess(scenario, catalogue, { runs: 40, bail: true, shrinkBudget: 400 });
}

function prepared(...given: Parameters<typeof load>) {
  const { scenario, catalogue } = load(...given);
  return prepare(scenario, catalogue);
}

const crashes = "faults: [{ crash: any, between: handlers, every: 300ms..900ms, for: 50ms }]";

describe("a replica that is up to date, but has gone deaf,", () => {
  it("is named after the final edits, which its counterexample states", () => {
    const { failures } = campaign({ bug: "n2-goes-deaf" }, "", "faults: []");
    const { violation, scenario } = failures[0]!;
    expect(violation.sentence).toMatch(
      /n2 lacks it .* after the final edits.* had agreed at .*, so n2 has stopped receiving edits, or n1 has stopped sending them\.$/,
    );

    const catalogue = gossipCatalogue({ bug: "n2-goes-deaf" });
    const verdictOf = (text: string) => runOnce(prepare(loadScenario(text, "saved.yaml", catalogue), catalogue), 1).verdict;
    const saved = writeExplicit(scenario, catalogue);
    expect([verdictOf(saved), verdictOf(saved.replace("final-edits-after: 0s\n", ""))]).toEqual(["invalid", "valid"]);
  });

  it("is found by the runs that first wait for minutes, if it takes that long", () => {
    const late = prepared({ bug: "n2-goes-deaf-late" }, "", "faults: []");
    expect([5, 6].map((seed) => runOnce(late, seed).verdict)).toEqual(["valid", "invalid"]);
    expect(runOnce(late, 6).violation?.sentence).toMatch(/unlike n1 and n3\..* so n2 has stopped receiving edits\.$/);
  });
});

describe("a correct engine", () => {
  it("passes under the tolerated faults", () => {
    expect(campaign({})).toMatchObject({ verdict: "as expected", runs: 40 });
  });

  it("is left alone soon after its replicas have agreed for 10 s, and has no fault in its first run", () => {
    const gossip = prepared({});
    const { healAtUs, endUs } = record(gossip, 1, {});
    expect(gossip.scenario.settleUs).toBe(120_000_000);
    expect(endUs - healAtUs).toBeGreaterThan(10_000_000);
    expect(endUs - healAtUs).toBeLessThan(19_000_000);
    expect([1, 2].map((seed) => gossip.plan(seed).faults.length > 0)).toEqual([false, true]);
  });

  it("removes only what the replica has just shown, and nothing if the mix leaves that out", () => {
    const { history } = record(prepared({}), 2, {});
    const removals = history.filter(({ input }) => input.f === "remove");
    expect(removals.length).toBeGreaterThan(1);
    for (const { id, input } of removals) {
      const read = history.find((one) => one.id === `probe-${id}-read`)!;
      expect([read.input["replica"], read.output]).toEqual([input["replica"], expect.arrayContaining([input["item"]])]);
    }
    expect(campaign({ bug: "forgets-removals" }, "mix: { add: 1 }").verdict).toBe("as expected");
  });

  it("that saves in the background passes only under a rule that leaves it the time", () => {
    const verdicts = ["on-reply", "after 100ms", "after 301ms"].map((rule) => {
      const { verdict, failures } = campaign({ savesAfterMs: 300 }, `saved: ${rule}`, crashes);
      return failures[0]?.run.violation?.sentence ?? verdict;
    });
    expect(verdicts).toEqual([
      expect.stringMatching(/^(lost|revived): .* \(saved: on-reply\), because n\d had responded; its process was killed/),
      expect.stringMatching(/^(lost|revived): .* \(saved: after 100ms\), because n\d had run for 100ms since its response/),
      "as expected",
    ]);
  });

  it("is not blamed for the time in which its disk is slow", () => {
    const faults =
      "faults: [{ slow-sync: all, extra: 2s, at: 0s, for: 4s }, { crash: any, between: handlers, every: 300ms..900ms, for: 50ms }]";
    expect(campaign({ savesAfterMs: 300 }, "saved: after 500ms", faults).failures).toEqual([]);
  });

  it.each([
    [{ bug: "finds-nothing" }, "", "", 'the operation "remove" was sent'],
    [{ bug: "finds-nothing", hasText: true }, "mix: { custom: 1 }", "", 'the operation "custom-edit erase" was sent'],
    [{ bug: "n2-refuses" }, "", "", 'the operation "edit at n2" was sent'],
    [{}, "", "nodes: 1", "not tested: synchronization"],
  ] as const)("says what was never done (%j, %s, %s)", (traits, settings, keys, words) => {
    const textOf = ({ reason, notes = [] }) => [reason, ...notes].join();
    expect(textOf(campaign(traits, settings, keys))).toContain(words);
    expect(textOf(campaign({ ...traits, bug: undefined }, settings, ""))).not.toContain(words);
  });

  it("waits at the end until its edits can count as saved", () => {
    expect(campaign({}, "saved: after 3m", "")).toMatchObject({ verdict: "as expected" });
  });

  it.each([
    [{}, "saved: at-close"],
    [{ hasText: true, bug: "reads-a-constant" }, "mix: { custom: 1 }"],
  ] as const)("is inconclusive if no edit counted (%j, %s)", (traits, settings) => {
    expect(campaign(traits, settings)).toMatchObject({
      verdict: "inconclusive",
      reason: expect.stringContaining("counts as saved"),
    });
  });
});

describe("a bug", () => {
  it.each([
    ["sends-once", /^diverged: n\d added \w+ at \S+, but n\d lacks it 2m after the faults had ended, unlike n\d\.$/],
    ["forgets-removals", /^revived: n\d removed \w+ at \S+, but every replica has it .* \(saved: on-reply\)/],
    ["shows-twice", /^repeated: n\d added \w+ at \S+, but n\d has it twice/],
    ["invents", /^invented: n\d has "welcome" 2m after the edits had ended \(there was no fault\), but no edit added it/],
    ["never-sends", /^diverged: .* \(there was no fault\), unlike n\d\. n\d never synchronized/],
    ["n2-is-silent", /^unresponsive: n2 did not respond to a read/],
  ] as const)("%s is found, shrunk, and replayed from its file", (bug, sentence) => {
    const { run, scenario } = campaign({ bug }).failures[0]!;
    expect(run.violation!.sentence).toMatch(sentence);
    expect(scenario.explicit!.plan.operations.length).toBeLessThanOrEqual(2);
    const catalogue = gossipCatalogue({ bug });
    const read = loadScenario(writeExplicit(scenario, catalogue), "counterexample.yaml", catalogue);
    expect(runOnce(prepare(read, catalogue), read.explicit!.seed).digest).toBe(run.digest);
  });

  it.each([
    ["n2-is-silent", /; the glue must respond with ctx\.reply\.$/],
    ["n2-hangs-in-an-edit", /; it has not responded since it got the (add|remove) at \S+, so check whether the glue still waits/],
    ["n2-falls-silent", /; its last response to a read came at [\d.]+s\.$/],
    [
      "n2-reads-slowly",
      /; its response to the read at \S+ came after the clients' `timeout`, so raise that if a read may take longer than 300ms\.$/,
    ],
  ] as const)("%s gets the advice that fits its earlier reads", (bug, advice) => {
    expect(runOnce(prepared({ bug }), 1).violation?.sentence).toMatch(advice);
  });

  it("in glue that never responds gives no verdict", () => {
    expect(runOnce(prepared({ bug: "all-are-silent" }), 1)).toMatchObject({
      verdict: "unknown",
      unknown: expect.stringContaining("n1, n2 and n3 did not respond to a read"),
    });
  });
});

describe("custom edits", () => {
  it("pass if the replicas are equal, and get a note if the mix leaves them out", () => {
    expect(campaign({ hasText: true }, "mix: { custom: 1 }").verdict).toBe("as expected");
    const catalogue = gossipCatalogue();
    const { create } = catalogue.protocols[0]!;
    catalogue.protocols[0]!.create = (...given) =>
      Object.defineProperty(create(...given), "customEdits", { value: { bold: { make: () => "bold" } } });
    const { notes } = runOnce(prepare(load({}).scenario, catalogue), 1);
    expect(notes).toEqual([expect.stringContaining("the custom edits of n1 (bold) were not made")]);
  });

  it("are shrunk to their first choices, and shown as what they did", () => {
    const { run, scenario } = campaign({ hasText: true, bug: "keeps-order-of-arrival" }, "mix: { custom: 1 }").failures[0]!;
    expect(scenario.explicit!.plan.operations.map(({ op }) => op["choices"])).toEqual([Array(6).fill(0), Array(6).fill(0)]);
    expect(run.violation!.sentence).toMatch(/^diverged: n\d has "\w+0 \w+0", but n\d has "\w+0 \w+0"/);
    expect(run.history.find(({ input }) => input.f === "custom-edit")!.output).toEqual({
      edit: "append",
      made: expect.stringMatching(/^append \w+0$/),
    });
  });
});

it.each([
  ["saved: later", 'expected on-reply, at-close, or "after" and a time'],
  ["saved: 1s", /such as after 1s, found the text "1s"\.$/m],
  ["saved: after 1h", 'expected at most "after 10m"'],
  ["mix: { remove: 1, custom: 1 }", "there are no items to remove"],
])("refuses the setting %s", (settings, message) => {
  expect(() => load({}, settings)).toThrow(message);
});
