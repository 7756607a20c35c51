/** The rule by which a story chooses its steps, on runs of small protocols whose decisive step is buried in routine traffic. */

import { describe, expect, it } from "vitest";
import { faults } from "../../../faults/index.ts";
import type { Context, Invariant, Node, Protocol } from "../../../protocol.ts";
import { prepare } from "../../../run/prepare.ts";
import { runTraced } from "../../../run/simulate.ts";
import { loadScenario } from "../../../scenario/index.ts";
import { workloads } from "../../../workloads/index.ts";
import { noPaint } from "../../reporter.ts";
import { causeOf } from "../cause.ts";
import { causeLines } from "../lines.ts";

type Message = { readonly type: string; readonly [field: string]: unknown };
type Create = (ctx: Context<Message>) => Node<Message>;

/** Adds a heartbeat every 20 ms between all nodes, which changes a counter. */
const withHeartbeats =
  (create: Create): Create =>
  (ctx) => {
    const node = create(ctx);
    let beats = 0;
    return {
      ...node,
      inspect: () => ({ beats, ...Object(node.inspect?.()) }),
      onStart() {
        ctx.setTimer("beat", 20);
        node.onStart?.();
      },
      onTimer(name, data) {
        if (name !== "beat") return node.onTimer?.(name, data);
        ctx.broadcast({ type: "Beat" });
        ctx.setTimer("beat", 20);
      },
      onMessage: (from, message) => void (message.type === "Beat" ? beats++ : node.onMessage?.(from, message)),
    };
  };

function storyOf(create: Create, lines: string, invariants: Invariant[] = []): string[] {
  const toy = {
    ...{ name: "toy", description: "", paper: "", transport: "datagram", workloads: ["key-value"], invariants, mutants: [] },
    roles: [{ name: "server", default: 3, min: 3 }],
    client: { target: "leader", tryMs: 200, timeoutMs: 500, retry: false },
    tolerates: () => ({ wiped: 0 }),
    create: withHeartbeats(create),
  } as Protocol;
  const catalogue = { protocols: [toy], workloads, faults };
  const text = `format: 3\nprotocol: toy\nnodes: [n1, n2, n3]\nclients: { names: [c1] }\nnetwork: { latency: 3ms }\nworkload: { key-value: { operations: 2, within: 1s } }\nseed: 1\nheal: 2s\nsettle: 200ms\n${lines}`;
  const run = runTraced(prepare(loadScenario(text, "toy.yaml", catalogue), catalogue), 1, { sites: false });
  expect(run.trace.length).toBeGreaterThan(500);
  const cause = causeOf(run, workloads.find(({ name }) => name === "key-value")!)!;
  return causeLines(cause, 500, noPaint).map((line) =>
    line
      .trim()
      .replace(/\.000 ms +/, " ")
      .replace(/ +/g, " "),
  );
}

describe("a stale read", () => {
  /** n1 takes writes and copies them to n2, which serves reads. n3 tells n2 to freeze, and a frozen n2 ignores copies. */
  const copies: Create = (ctx) => {
    const state = { isFrozen: false, x: null as unknown };
    return {
      inspect: () => state,
      onStart: () => void (ctx.id === "n3" && ctx.setTimer("freeze", 205)),
      onTimer: () => ctx.send("n2", { type: "Freeze" }),
      onRequest(request) {
        const { f, value } = request.op as { f: string; value?: number };
        const server = f === "read" ? "n2" : "n1";
        if (ctx.id !== server) return ctx.redirect(request, server);
        if (f !== "read") ctx.send("n2", { type: "Copy", value });
        ctx.reply(request, f === "read" ? state.x : null);
      },
      onMessage(_from, { type, value }) {
        if (type === "Freeze") state.isFrozen = true;
        else if (!state.isFrozen) state.x = value;
      },
    };
  };
  const story = storyOf(
    copies,
    `check: [linearizable]
plan:
  - { id: o1, client: c1, at: 700ms, f: write, key: x, value: 4711 }
  - { id: o2, client: c1, at: 1500ms, f: read, key: x }`,
  );

  it("shows the step that received the data of the write and did nothing with it", () => {
    expect(story).toContainEqual(expect.stringMatching(/n2 receives Copy \{value: 4711\} from n1, with no visible effect$/));
  });

  it("follows the state of the responding node back to its message, and that to its timer", () => {
    expect(story).toContain("208 n2 receives Freeze from n3 [isFrozen false -> true]");
    expect(story).toContain("205 n3 acts on its freeze timer; sends Freeze to n2");
  });

  it("leaves out the routine traffic", () => {
    expect(story.filter((line) => line.includes("Beat"))).toEqual([]);
    expect(story.length).toBeLessThan(15);
  });
});

it("shows the last change of a value that a check at the end names, however often it changed before", () => {
  const flapping: Create = (ctx) => {
    const trusts = { n2: true, n3: true };
    return {
      inspect: () => ({ trusts }),
      onStart: () => void (ctx.id === "n1" && ctx.setTimer("review", 101, 1)),
      onTimer(_name, round) {
        trusts.n2 = !trusts.n2;
        if (Number(round) < 7) ctx.setTimer("review", 101, Number(round) + 1);
      },
      onRequest: (request) => ctx.reply(request, null),
      onMessage() {},
    };
  };
  const trusted: Invariant = {
    name: "trusted",
    states: "",
    monitor: (_cluster, fail) => ({ end: () => fail("n1 distrusts n2.") }),
  };
  const story = storyOf(flapping, "check: [invariants]\nplan: []", [trusted]);
  expect(story.findLast((line) => line.includes("trusts.n2"))).toBe("707 n1 acts on its review timer [trusts.n2 true -> false]");
});

describe("equal-at-end", () => {
  /** n1 sends thirty entries to the others, and n2 stores the third one wrongly. */
  const entries: Create = (ctx) => {
    const items: Record<string, unknown> = {};
    return {
      inspect: () => ({ items, members: ctx.nodes().length }),
      onStart: () => void (ctx.id === "n1" && ctx.setTimer("put", 50, 1)),
      onTimer(_name, key) {
        items[`k${key}`] = "v";
        ctx.broadcast({ type: "Put", key });
        if (Number(key) < 30) ctx.setTimer("put", 50, Number(key) + 1);
      },
      onRequest: (request) => ctx.reply(request, null),
      onMessage(_from, { key }) {
        items[`k${key}`] = ctx.id === "n2" && key === 3 ? null : "v";
      },
    };
  };
  const lines = "plan: []\ninvariants: [{ equal-at-end: items }]";

  it("shows the steps that set the entry that differs, although later steps changed other entries", () => {
    const story = storyOf(entries, lines);
    expect(story).toContain("153 n2 receives Put {key: 3} from n1 [items.k3 none -> null]");
    expect(story).toContain("150 n1 acts on its put timer; sends Put to n2, n3 [items.k3 none -> v]");
  });
});

it("says that it shows no state if inspect() throws", () => {
  const broken: Create = (ctx) => ({
    inspect: () => ({ saved: ctx.disk.read("saved") }),
    onRequest: (request) => ctx.reply(request, null),
    onMessage() {},
  });
  const wrong: Invariant = { name: "never", states: "", monitor: (_cluster, fail) => ({ end: () => fail("It is over.") }) };
  expect(storyOf(broken, "check: [invariants]\nplan: []", [wrong]).at(-1)).toMatch(
    /^The state of n1 is missing from the story, because its inspect\(\) threw: ctx.disk.read was used in inspect/,
  );
});

it("shows a message that was lost only once, among many lost heartbeats, and prints no generated id", () => {
  const announces: Create = (ctx) => ({
    onStart: () => void (ctx.id === "n1" && ctx.setTimer("announce", 555)),
    onTimer: () => ctx.send("n2", { type: "Hello" }),
    onRequest: (request) => ctx.reply(request, null),
    onMessage() {},
  });
  const wrong: Invariant = {
    name: "known",
    states: "",
    monitor: (_cluster, fail) => ({ end: () => fail("Somebody is unknown.") }),
  };
  const fault = "faults: [{ name: fate.37, loss: n1 -> n2, share: 100%, at: 301ms, for: 600ms }]";
  const story = storyOf(announces, `check: [invariants]\nplan: []\n${fault}`, [wrong]);
  expect(story).toContain("555 n1 acts on its announce timer; sends Hello to n2, which is lost");
  expect(story).toContainEqual(
    expect.stringMatching(/^301 fault loss: n1 -> n2.*, for 600 ms; drops 31 messages \(Hello, Beat\)$/),
  );
  expect(story.join("\n")).not.toContain("fate");
});

it("shows all fields of the message that violated an invariant, and only the name of an earlier one with a fact", () => {
  const body = { term: 4, leaderId: "n1", prevLogIndex: -1, prevLogTerm: -1, entries: [], leaderCommit: 2 };
  const commits: Create = (ctx) => ({
    onStart: () => void (ctx.id === "n1" && ["n2", "n3"].forEach((to, i) => void ctx.setTimer(to, 1501 + 100 * i))),
    onTimer: (to) => ctx.send(to, { type: "Append", ...body }),
    onRequest: (request) => ctx.reply(request, null),
    onMessage: () => ctx.fact("committed", { index: 0, id: `of-${ctx.id}` }),
  });
  const story = storyOf(commits, "plan: []\ninvariants: [{ agree: committed.id, per: index }]");
  expect(story).toContain("1504 n2 receives Append from n1; records committed {index: 0, id: of-n2}");
  expect(story).toContain(
    "1604 n3 receives Append {term: 4, leaderId: n1, prevLogIndex: -1, prevLogTerm: -1, entries: [], leaderCommit: 2} from n1; records committed {index: 0, id: of-n3}",
  );
});
