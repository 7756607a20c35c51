import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { runInProcess } from "../campaign/in-process.ts";
import { faults } from "../faults/index.ts";
import type { Protocol } from "../protocol.ts";
import { prepare } from "../run/prepare.ts";
import { runOnce } from "../run/simulate.ts";
import { workloads } from "../workloads/index.ts";
import { type Catalogue, loadScenario, writeExplicit } from "./index.ts";

const catalogue: Catalogue = { protocols, workloads, faults };
const raft = (invariants: string, more = "") =>
  loadScenario(
    `protocol: raft
nodes: 3
workload: { key-value: { operations: 10, within: 3s } }
faults: [{ crash: any, every: 300ms..600ms, for: 5ms..50ms }]
strategy: random
check: [linearizable]
invariants: [${invariants}]
${more}`,
    "invariants.yaml",
    catalogue,
  );

describe("invariants in a scenario", () => {
  it("hold for Raft, and change no digest", () => {
    const scenario = raft(`{ at-most-one: leader, per: term, once: true }, { agree: applied.term, per: index },
      { only-grows: currentTerm }, { only-grows: commitIndex, within: incarnation }, { survives-restart: votedFor, per: currentTerm, once: sent },
      { agree: votedFor, per: [node, currentTerm] }, { never: data-corrupt },
      { before: applied, always: appended, per: [index, term], by: majority }, { before: leader, always: term, per: [node, term] }`);
    expect(runInProcess(scenario, catalogue, { runs: 8 }).reason).toBe("8 runs without a violation");
    expect(runOnce(prepare(scenario, catalogue), 1).digest).toBe(runOnce(prepare(raft(""), catalogue), 1).digest);
  });

  it("can be the only check, also of a protocol that has none of its own", () => {
    const own = { ...catalogue, protocols: protocols.map((protocol) => ({ ...protocol, invariants: [] })) };
    const text =
      "protocol: raft\nworkload: { key-value: { operations: 10, within: 3s } }\ncheck: [invariants]\nstrategy: random\n";
    expect(() => loadScenario(text, "a.yaml", own)).toThrow("has no invariants");
    const scenario = loadScenario(`${text}invariants: [{ never: leader }]`, "a.yaml", own);
    expect(runOnce(prepare(scenario, own), 1).violation?.check).toBe("never leader");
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
    ["{ before: appended, always: applied, per: index }", "too-early"],
    ["{ before: applied, always: committed, per: [node, index] }", "too-early"],
  ])("%s is broken: %s", (entry, code) => {
    expect(runOnce(prepare(raft(entry), catalogue), 1).violation).toMatchObject({ family: "invariant", code });
  });

  it.each([
    [
      "{ before: appended, always: applied, per: index }",
      /^n\d recorded "appended" .* when no node had recorded "applied" with the same index\.$/,
    ],
    [
      "{ before: appended, always: leader, per: term, by: majority }",
      /^n\d recorded "appended" .* when no majority had recorded "leader" with the same term; last, n\d recorded "leader" \{ term: \d \} at \d+ ms\.$/,
    ],
  ])("%s tells what had not happened yet", (entry, sentence) => {
    expect(runOnce(prepare(raft(entry), catalogue), 1).violation?.sentence).toMatch(sentence);
  });

  it("count a fact that a crash cut off after its write, as the node may build on that write", () => {
    const till: Protocol = {
      ...protocols.find(({ name }) => name === "abd-register")!,
      name: "till",
      workloads: ["requests"],
      invariants: [],
      mutants: [],
      create: (ctx) => ({
        onMessage() {},
        onStart() {
          const order = ctx.disk.read("paid");
          if (order !== undefined) ctx.fact("shipped", { order });
        },
        onRequest(request) {
          ctx.disk.write("paid", request.id);
          ctx.disk.sync();
          ctx.fact("paid", { order: request.id });
          ctx.reply(request, "done");
        },
      }),
    };
    const own = { ...catalogue, protocols: [till] };
    const text = `protocol: till
workload: { requests: { operations: 30, within: 3s } }
faults: [{ crash: any, between: persists, every: 50ms..100ms, for: 1ms..5ms }]
invariants: [{ before: shipped, always: paid, per: [node, order] }]`;
    expect(runInProcess(loadScenario(text, "till.yaml", own), own, { runs: 5 }).reason).toBe("5 runs without a violation");
  });

  it.each([
    ["before its reply", "as expected"],
    ["after its reply", "violation"],
  ])("let a crash undo a choice only if nobody has heard of it: synced %s", (when, verdict) => {
    const chooser: Protocol = {
      ...protocols.find(({ name }) => name === "abd-register")!,
      name: "chooser",
      workloads: ["requests"],
      invariants: [],
      mutants: [],
      create(ctx) {
        let state = { round: 0, choice: 0 };
        return {
          onMessage() {},
          onStart() {
            state = ctx.disk.read<typeof state>("state") ?? state;
          },
          onRequest(request) {
            state = { round: state.round + 1, choice: ctx.random.integer(1, 1_000_000) };
            if (when === "after its reply") ctx.reply(request, "done");
            ctx.disk.write("state", state);
            ctx.disk.sync();
            if (when === "before its reply") ctx.reply(request, "done");
          },
          inspect: () => state,
        };
      },
    };
    const own = { ...catalogue, protocols: [chooser] };
    const text = `protocol: chooser
workload: { requests: { operations: 30, within: 3s } }
faults: [{ crash: any, between: persists, every: 50ms..100ms, for: 1ms..5ms }]
invariants: [{ agree: choice, per: [node, round] }]`;
    expect(runInProcess(loadScenario(text, "chooser.yaml", own), own, { runs: 5, shrinkBudget: 0 }).verdict).toBe(verdict);
  });

  it("are named when nothing exercised them", () => {
    const { verdict, reason } = runInProcess(raft("{ at-most-one: leader, per: trem }"), catalogue, { runs: 2 });
    expect(verdict).toBe("inconclusive");
    expect(reason).toContain("the field trem of leader, which has term");
  });

  it.each([
    ["{ per: term }", "expected one of at-most-one, agree"],
    ["{ never: a, agree: b }", "expected one kind of invariant"],
    ["{ never: a, per: b }", "never takes only name, found per"],
    ["{ after: a }", "expected the fact that must follow"],
    ["{ before: a }", "expected the fact that must come earlier"],
    ["{ before: a, always: b, per: node, by: majority }", "a single node cannot form a majority"],
    ["{ agree: a.b, per: b }", "always holds"],
    ["{ never: a }, { never: a }", 'another check is also called "never a"'],
    ["{ at-most-on: a }", 'did you mean "at-most-one"'],
  ])("%s is refused", (entry, sentence) => {
    expect(() => raft(entry)).toThrow(sentence);
  });
});

describe("the former key promises", () => {
  const head = "protocol: raft\nworkload: { key-value: { operations: 5, within: 1s } }\n";
  const load = (rest: string) => loadScenario(head + rest, "raft.yaml", catalogue);

  it("loads the same scenario, and its counterexample uses the new key", () => {
    const scenario = load("promises: [{ never: leader }]");
    expect(scenario).toStrictEqual(load("invariants: [{ never: leader }]"));
    const [failure] = runInProcess(scenario, catalogue, { runs: 1, shrinkBudget: 1 }).failures;
    const written = writeExplicit(failure!.scenario, catalogue);
    expect(written).toContain("\ninvariants:\n  - { never: leader }");
    expect(written).not.toContain("promises");
  });

  it("is named in errors about its entries", () => {
    expect(() => load("promises: [{ after: a }]")).toThrow("promises[0]: expected the fact that must follow");
  });

  it("cannot be combined with invariants", () => {
    expect(() => load("invariants: [{ never: a }]\npromises: [{ never: b }]")).toThrow(
      'raft.yaml:4:1: promises: expected either "invariants" or its former name "promises", found both',
    );
  });
});
