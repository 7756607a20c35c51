import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { runInProcess } from "../campaign/in-process.ts";
import { faults } from "../faults/index.ts";
import { type Catalogue, loadScenario, writeExplicit } from "../scenario/index.ts";
import { workloads } from "../workloads/index.ts";
import { prepare } from "./prepare.ts";
import { runOnce } from "./simulate.ts";

const catalogue: Catalogue = { protocols, workloads, faults };
const raft = (promises: string, more = "") =>
  loadScenario(
    `protocol: raft
nodes: 3
workload: { key-value: { operations: 10, within: 3s } }
faults: [{ crash: any, every: 300ms..600ms, back-after: 5ms..50ms }]
strategy: random
check: [linearizable]
promises: [${promises}]
${more}`,
    "promises.yaml",
    catalogue,
  );

describe("promises in a scenario", () => {
  it("hold for Raft, and change no digest", () => {
    const scenario = raft(`{ at-most-one: leader, per: term, once: true }, { agree: applied.term, per: index },
      { only-grows: currentTerm }, { only-grows: commitIndex, within: incarnation }, { survives-restart: votedFor, per: currentTerm, once: sent },
      { agree: votedFor, per: [node, currentTerm] }, { never: data-corrupt }`);
    expect(runInProcess(scenario, catalogue, { runs: 8 }).reason).toBe("8 runs without a violation");
    expect(runOnce(prepare(scenario, catalogue), 1).digest).toBe(runOnce(prepare(raft(""), catalogue), 1).digest);
  });

  it("find a forgotten vote, and its counterexample replays", () => {
    const scenario = raft(
      "{ survives-restart: votedFor, per: currentTerm }",
      "mutant: vote-not-persisted\nexpect: { violation: survives-restart votedFor per currentTerm }",
    );
    const [failure] = runInProcess(scenario, catalogue, { shrinkBudget: 20 }).failures;
    const again = loadScenario(writeExplicit(failure!.scenario, catalogue), "again.yaml", catalogue);
    expect(runOnce(prepare(again, catalogue), 1).violation?.sentence).toMatch(
      /^n\d had \{ currentTerm: \d+, votedFor: "n\d" \} at \d+ ms and sent a message, but after a restart n\d had \{ currentTerm: \d+, votedFor: null \}/,
    );
  });

  it.each([
    ["{ at-most-one: applied, per: index }", "two-nodes"],
    ["{ at-most-one: term, per: [node, term], once: true }", "repeated"],
    ["{ agree: applied.index, per: term }", "different"],
    ["{ only-grows: commitIndex }", "fell"],
    ["{ only-grows: applied.index }", "fell"],
    ["{ only-grows: term.term, strictly: true }", "repeated"],
    ["{ never: leader }", "stated"],
    ["{ after: leader, eventually: retired, per: term }", "missing"],
    ["{ after: appended, eventually: applied, per: index, once: true }", "repeated"],
  ])("%s is broken: %s", (promise, code) => {
    expect(runOnce(prepare(raft(promise), catalogue), 1).violation).toMatchObject({ family: "invariant", code });
  });

  it("are named when nothing exercised them", () => {
    const { verdict, reason } = runInProcess(raft("{ at-most-one: leader, per: trem }"), catalogue, { runs: 2 });
    expect(verdict).toBe("inconclusive");
    expect(reason).toContain("the field trem of leader, which has term");
  });

  it.each([
    ["{ per: term }", "expected one of at-most-one, agree"],
    ["{ never: a, agree: b }", "a promise has one shape"],
    ["{ never: a, per: b }", "never takes only name, found per"],
    ["{ after: a }", "expected the fact that must follow"],
    ["{ agree: a.b, per: b }", "always holds"],
    ["{ never: a }, { never: a }", 'another check is also called "never a"'],
    ["{ at-most-on: a }", 'did you mean "at-most-one"'],
  ])("%s is refused", (promise, sentence) => {
    expect(() => raft(promise)).toThrow(sentence);
  });
});
