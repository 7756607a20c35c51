import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { runInProcess } from "../campaign/in-process.ts";
import { whyUnchecked } from "../campaign/rules/checks.ts";
import { suggest } from "../campaign/studies/suggest/suggest.ts";
import { invariantName } from "../check/invariants/shapes.ts";
import { faults } from "../faults/index.ts";
import type { Protocol } from "../protocol.ts";
import { prepare } from "../run/prepare.ts";
import { runOnce } from "../run/simulate.ts";
import { workloads } from "../workloads/index.ts";
import { loadScenario, writeExplicit } from "./index.ts";

function load(create: Protocol["create"], rest: string, more: Partial<Protocol> = {}) {
  const toy: Protocol = {
    name: "toy",
    description: "",
    transport: "datagram",
    roles: [{ name: "server", default: 3, min: 1 }],
    workloads: ["requests"],
    client: { target: "any", tryMs: 100, timeoutMs: 300, retry: false },
    tolerates: () => ({ wiped: 0 }),
    invariants: [],
    mutants: [],
    create,
    ...more,
  };
  const catalogue = { protocols: [toy], workloads, faults };
  const text = `protocol: toy\nworkload: { requests: { operations: 6, within: 1s } }\nsettle: 1s\nstrategy: random\n${rest}`;
  const scenario = loadScenario(text, "toy.yaml", catalogue);
  const prepared = prepare(scenario, catalogue);
  return {
    catalogue,
    prepared,
    run: (seed = 1) => runOnce(prepared, seed),
    campaign: (runs = 8) => runInProcess(scenario, catalogue, { runs, shrinkBudget: 20 }),
  };
}

function suggested({ prepared }: ReturnType<typeof load>) {
  const search = suggest(prepared, 1, 12, 4);
  let step = search.next();
  while (step.done !== true) step = search.next();
  return step.value.suggestions.map(({ shape }) => invariantName(shape));
}

/** Each node holds the lease in its own slot of time, without any event. */
const slots =
  (lengthMs: number, everyMs = 100): Protocol["create"] =>
  (ctx) => {
    const startMs = (Number(ctx.id.slice(1)) - 1) * everyMs;
    return {
      onMessage() {},
      onRequest: (request) => ctx.reply(request, "done"),
      inspect() {
        const holds = ctx.elapsed() >= startMs && ctx.elapsed() < startMs + lengthMs;
        return { holds, role: holds ? "owner" : "idle", lock: ctx.id === "n2" ? "b" : "a" };
      },
    };
  };

describe("one-at-a-time", () => {
  const rule = "invariants: [{ one-at-a-time: holds }]";

  it("finds an overlap of one microsecond that no event falls into, and its counterexample replays", () => {
    const toy = load(slots(100.0015), rule);
    const [failure] = toy.campaign().failures;
    const again = loadScenario(writeExplicit(failure!.scenario, toy.catalogue), "again.yaml", toy.catalogue);
    expect(runOnce(prepare(again, toy.catalogue), 1).violation).toMatchObject({
      code: "two-nodes",
      sentence: "n1 and n2 both had { holds: true } at 100 ms; n1 had had it since 0 ms.",
    });
  });

  it("accepts a lease that ends in the microsecond in which the next begins, and changes no digest", () => {
    expect(load(slots(100), rule).campaign().reason).toBe("8 runs without a violation");
    expect(load(slots(100), rule).run().digest).toBe(load(slots(100), "").run().digest);
  });

  it("compares the value under is, separately for each value under per", () => {
    const rules = "invariants: [{ one-at-a-time: role, is: owner, per: lock }]";
    expect(load(slots(150), rules).run().violation).toBeUndefined();
    expect(load(slots(250), rules).run().violation?.sentence).toContain(
      'n1 and n3 both had { lock: "a", role: "owner" } at 200 ms',
    );
  });

  it("follows each node's own clock", () => {
    const drift = "faults: [{ clock-drift: n1, by: -20%, at: 0s, for: 900ms }]";
    expect(load(slots(90), `${rule}\n${drift}`).run().violation?.sentence).toMatch(/^n1 and n2 both had/);
  });

  it.each([
    ["crash", undefined],
    ["pause", "two-nodes"],
  ])("after a %s of the holder, the next holder gives the violation %s", (fault, code) => {
    const create: Protocol["create"] = (ctx) => {
      let holds = false;
      return {
        onMessage() {},
        onRequest: (request) => ctx.reply(request, "done"),
        onStart() {
          if (ctx.disk.read("started") === undefined) ctx.setTimer("take", (Number(ctx.id.slice(1)) - 1) * 100);
          ctx.disk.write("started", true);
          ctx.disk.sync();
        },
        onTimer(name) {
          holds = name === "take";
          if (holds) ctx.setTimer("release", 100);
        },
        inspect: () => ({ holds }),
      };
    };
    expect(load(create, `${rule}\nfaults: [{ ${fault}: n1, at: 50ms, for: 200ms }]`).run().violation?.code).toBe(code);
  });

  it("reads a protocol's own clients", () => {
    const createClient: Protocol["createClient"] = (ctx) => ({
      onMessage() {},
      onRequest: (request) => ctx.reply(request, "done"),
      inspect: () => ({ locked: true }),
    });
    const { run } = load(slots(100), "invariants: [{ one-at-a-time: locked }]", { createClient });
    expect(run().violation?.sentence).toMatch(/^c1 and c2 both had/);
  });

  it.each([
    ["{ one-at-a-time: hold }", "the field hold of inspect(), which has holds, role, lock"],
    ["{ one-at-a-time: role, is: leader }", "a node whose role is leader"],
  ])("%s is inconclusive", (entry, waitsFor) => {
    const campaign = load(slots(100), `invariants: [${entry}]`).campaign(2);
    expect(campaign).toMatchObject({ verdict: "inconclusive", reason: expect.stringContaining(waitsFor) });
  });

  it("is suggested only where it holds", () => {
    expect(suggested(load(slots(100), ""))).toEqual(
      expect.arrayContaining(["one-at-a-time holds", "one-at-a-time role is owner"]),
    );
    expect(suggested(load(slots(110), "")).filter((name) => name.startsWith("one-at-a-time"))).toEqual([]);
  });
});

/** A set of the requests so far. With `gossips` each node keeps sending all of it; otherwise it sends each item once. */
const sharedSet =
  (gossips: boolean, prefix = ""): Protocol["create"] =>
  (ctx) => {
    const items = new Set<string>();
    const add = (more: readonly string[]) => {
      for (const item of more) items.add(item);
      ctx.fact("stored", { items: [...items].sort() });
    };
    return {
      onStart: () => ctx.setTimer("gossip", 50),
      onTimer() {
        if (gossips) ctx.broadcast({ items: [...items] });
        ctx.setTimer("gossip", 50);
      },
      onMessage: (_from, message) => add((message as { items: string[] }).items),
      onRequest(request) {
        add([request.id]);
        ctx.broadcast({ items: [request.id] });
        ctx.reply(request, "done");
      },
      inspect: () => ({ items, text: prefix + [...items].sort().join() }),
    };
  };

describe("equal-at-end", () => {
  const partition = "faults: [{ partition: [[n1, n2], [n3]], at: 0s, for: 900ms }]";

  it.each(["items", "text", "stored.items"])("%s differs if a lost update is never sent again", (value) => {
    const rest = `${partition}\ninvariants: [{ equal-at-end: ${value} }]`;
    expect(load(sharedSet(true), rest).campaign().reason).toBe("8 runs without a violation");
    expect(load(sharedSet(false), rest).run().violation).toMatchObject({ code: "different", data: { node: "n3", other: "n1" } });
  });

  it("shows the part of long values that differs", () => {
    const { violation } = load(sharedSet(false, "x".repeat(500)), `${partition}\ninvariants: [{ equal-at-end: text }]`).run();
    const [, one, other] = /n3 has \.\.\.(\S+) \(since \d+ ms\), but n1 has \.\.\.(\S+) /.exec(violation!.sentence)!;
    expect(one).not.toBe(other);
  });

  it("accepts a value that keeps changing, and is on its way at the end", () => {
    const ticking: Protocol["create"] = (ctx) => {
      let tick = 0;
      return {
        onStart: () => void (ctx.id === "n1" && ctx.setTimer("tick", 30)),
        onTimer() {
          ctx.broadcast({ tick: ++tick });
          ctx.setTimer("tick", 30);
        },
        onMessage: (_from, message) => {
          tick = (message as { tick: number }).tick;
        },
        onRequest: (request) => ctx.reply(request, "done"),
        inspect: () => ({ tick }),
      };
    };
    expect(load(ticking, "network: { latency: 20ms }\ninvariants: [{ equal-at-end: tick }]").campaign(20).invalid).toBe(0);
  });

  it("exempts removed servers and spares of Raft", () => {
    const catalogue = { protocols, workloads, faults };
    const text = `protocol: raft
nodes: 4
spare: 1
workload: { key-value: { operations: 8, within: 3s } }
faults: [{ remove-server: n2, at: 1s }]
strategy: random
invariants: [{ equal-at-end: commitIndex }, { one-at-a-time: role, is: leader, per: currentTerm }]`;
    expect(runInProcess(loadScenario(text, "raft.yaml", catalogue), catalogue, { runs: 4 }).reason).toBe(
      "4 runs without a violation",
    );
  });

  it("is inconclusive with a misspelled field or a single member", () => {
    expect(load(sharedSet(true), "invariants: [{ equal-at-end: item }]").campaign(2).reason).toContain(
      "the field item of inspect()",
    );
    expect(load(sharedSet(true), "nodes: 1\ninvariants: [{ equal-at-end: items }]").campaign(2).reason).toContain("two members");
  });

  it("is suggested only where it holds", () => {
    expect(suggested(load(sharedSet(true), partition))).toEqual(
      expect.arrayContaining(["equal-at-end items", "equal-at-end stored.items"]),
    );
    expect(suggested(load(sharedSet(false), partition)).filter((name) => name.startsWith("equal-at-end"))).toEqual([]);
  });
});

it.each([
  ["{ one-at-a-time: holds, at: start }", "expected end"],
  ["{ one-at-a-time: holds, per: node }", "always holds"],
  ["{ one-at-a-time: role, is: [a] }", "expected a word, a number, true or false"],
  ["{ equal-at-end: items, per: key }", "equal-at-end takes only name, found per"],
])("%s is refused", (entry, message) => {
  expect(() => load(slots(100), `invariants: [${entry}]`)).toThrow(message);
});

it("warns before the first run only if nothing is checked", () => {
  expect(whyUnchecked(load(slots(100), "").prepared)).toContain("there is no invariant to check");
  expect(whyUnchecked(load(slots(100), "invariants: [{ one-at-a-time: holds }]").prepared)).toBeUndefined();
  expect(whyUnchecked(load(slots(100), "expect: { violation: liveness }").prepared)).toBeUndefined();
});

it("passes with a mutant that it misses, and says so unless the scenario expects that", () => {
  const mutants = [{ name: "harmless", breaks: "Nothing.", create: slots(50) }];
  const rest = "mutant: harmless\ninvariants: [{ one-at-a-time: holds }]\n";
  expect(load(slots(100), rest, { mutants }).campaign(2)).toMatchObject({
    verdict: "as expected",
    reason: expect.stringContaining("the mutant harmless was not found"),
  });
  expect(load(slots(100), `${rest}expect: valid`, { mutants }).campaign(2).reason).toBe("2 runs without a violation");
});

it("documents every member of ctx", () => {
  const source = readFileSync("harness/protocol/node.ts", "utf8");
  const page = readFileSync("docs/reference/protocols.md", "utf8");
  const membersOf = (name: string, prefix = "") =>
    [...new RegExp(`interface ${name}\\b[^]*?\\n}`).exec(source)![0].matchAll(/^ {2}(?:readonly )?(\w+)/gm)].map(
      ([, one]) => prefix + one,
    );
  const members = [
    ...membersOf("Context"),
    ...membersOf("ClientContext"),
    ...membersOf("Disk", "disk."),
    ...membersOf("Random", "random."),
  ];
  expect(members.length).toBeGreaterThan(25);
  expect(members.filter((member) => !new RegExp(`^\\| [^|]*\`${member}\\b`, "m").test(page))).toEqual([]);
});
