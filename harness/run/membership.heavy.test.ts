/** Membership changes, from the scenario to the verdict. */

import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { runInProcess } from "../campaign/in-process.ts";
import { faults } from "../faults/index.ts";
import type { MembershipChange, Protocol, Request } from "../protocol.ts";
import { compileSpares } from "../scenario/cluster.ts";
import { asExplicit } from "../scenario/explicit.ts";
import { type Catalogue, loadScenario, writeExplicit } from "../scenario/index.ts";
import type { ScenarioFile } from "../scenario/schema.ts";
import { workloads } from "../workloads/index.ts";
import { prepare } from "./prepare.ts";
import { runOnce, runTraced } from "./simulate.ts";
import { Counter, protocol } from "./testing/owned-counter.ts";

const catalogueOf = (changes: Partial<Protocol> = {}): Catalogue => ({
  protocols: [{ ...protocol, ...changes }, ...protocols],
  workloads,
  faults,
});
const using = (Server: typeof Counter): Partial<Protocol> => ({ create: (ctx) => new Server(ctx as Counter["ctx"]) });
const textOf = (items: string, more = ""): string =>
  `protocol: owned-counter\nworkload: { counter: { operations: 20, within: 3s } }\nfaults: [${items}]\n${more}`;
const seeds = (count: number): number[] => Array.from({ length: count }, (_, i) => i + 1);

class NeverResponds extends Counter {
  override commit(...[request, changes]: Parameters<Counter["commit"]>): void {
    if (changes.members === undefined) super.commit(request, changes);
  }
}

function campaign(text: string, runs: number, changes?: Partial<Protocol>) {
  const catalogue = catalogueOf(changes);
  return runInProcess(loadScenario(text, "a.yaml", catalogue), catalogue, { runs, bail: true });
}

/** One run with exactly the faults of the text. */
function traced(text: string, changes?: Partial<Protocol>, seed = 1) {
  const catalogue = catalogueOf(changes);
  return runTraced(prepare(loadScenario(`${text}\nstrategy: random`, "a.yaml", catalogue), catalogue), seed);
}

type Traced = ReturnType<typeof traced>;
const accepted = ({ trace }: Traced): string[] =>
  trace.flatMap((record) =>
    record.kind === "fact" && record.name.startsWith("server-") ? `${record.name} ${Object(record.data).server}` : [],
  );
const crashed = ({ trace }: Traced): string[] => trace.flatMap(({ kind, node }) => (kind === "crash" ? node : [])).sort();
const askedAfterHeal = ({ trace }: Traced): Set<string> =>
  new Set(
    trace
      .slice(trace.findIndex(({ kind }) => kind === "heal"))
      .flatMap((record) => (record.kind === "send" && record.channel === "request" ? record.to : [])),
  );

it("has the same example as the guide", () => {
  const read = (path: string): string => readFileSync(new URL(path, import.meta.url), "utf8");
  const source = read("testing/owned-counter.ts");
  expect(read("../../docs/guides/protocols.md")).toContain(source.slice(source.indexOf("type State")));
});

describe("a removed server", () => {
  const [removal, returned] = ["{ remove-server: n3, at: 1s, shut-down: true }", ["server-removed n3", "server-added n3"]];

  it.each([
    `${removal}, { add-server: n3, at: 2s }`,
    `${removal}, { add-server: n3, at: 1s }`,
    "{ remove-server: n3, at: 1s, rejoin-after: 0s..500ms }",
  ])("returns with its disk, and is not shut down: %s", (items) => {
    const run = traced(textOf(items));
    expect([run.verdict, accepted(run), crashed(run), run.membership?.rejoined]).toEqual(["valid", returned, [], 1]);
  });

  it("that was a spare returns only if an item names it, also in the saved run", () => {
    const catalogue = catalogueOf();
    const counts = ["any", "n4"].map((target) => {
      const items = `{ add-server: any, at: 1s }, { remove-server: n4, at: 1500ms }, { add-server: ${target}, at: 2s }`;
      const prepared = prepare(loadScenario(textOf(items, "spare: 1"), "a.yaml", catalogue), catalogue);
      const saved = writeExplicit(asExplicit(prepared.scenario, 1, prepared.plan(1), catalogue), catalogue);
      return [prepared, prepare(loadScenario(saved, "b.yaml", catalogue), catalogue)].map(
        (one) => runOnce(one, 1).membership?.rejoined,
      );
    });
    expect(counts).toEqual([
      [0, 0],
      [1, 1],
    ]);
  });

  it("does not return while a request to remove it may still take effect", () => {
    let removals = 0;
    class IgnoresFirstRemoval extends Counter {
      override onMembershipChange(request: Request<MembershipChange>): void {
        if (removals++ > 0) super.onMembershipChange(request);
      }
    }
    const run = traced(textOf("{ remove-server: n3, at: 100ms, rejoin-after: 1ms }"), using(IgnoresFirstRemoval));
    expect(accepted(run)).toEqual(["server-removed n3"]);
  });

  it("returns under `tolerated` only if that is declared, and is otherwise listed as not tested", () => {
    const results = [
      campaign(textOf("tolerated"), 12),
      campaign(textOf("tolerated"), 12, { toleratesRejoin: true }),
      campaign(textOf("tolerated", "supports: [membership, rejoin]"), 12),
    ].map(({ verdict, metrics, notes }) => [
      verdict,
      metrics.membership!.rejoined > 0,
      /not tested: the return/.test(`${notes}`),
    ]);
    expect(results).toEqual([
      ["as expected", false, true],
      ["as expected", true, false],
      ["as expected", true, false],
    ]);
  });
});

describe("faults: [tolerated]", () => {
  it("passes a correct protocol, and counts the changes", () => {
    const { verdict, notes, metrics } = campaign(textOf("tolerated"), 30);
    const { accepted, overlapped } = metrics.membership!;
    expect(verdict).toBe("as expected");
    expect(overlapped).toBeGreaterThan(0);
    expect(accepted).toBeGreaterThan(overlapped);
    expect(notes?.[0]).toContain(`${accepted} accepted, of which ${overlapped} overlapped a fault`);
  });

  it("says that membership was not tested if every change is refused, and is inconclusive if many are", () => {
    class Refuses extends Counter {
      override onMembershipChange(request: Request<MembershipChange>): void {
        this.ctx.fail(request, "no");
      }
    }
    const { verdict, notes } = campaign(textOf("tolerated"), 3, using(Refuses));
    expect(verdict).toBe("as expected");
    expect(notes?.[0]).toMatch(/^not tested: membership, because no change was accepted \([1-9]\d* refused/);
    expect(campaign(textOf("tolerated"), 15, using(Refuses))).toMatchObject({
      verdict: "inconclusive",
      reason: expect.stringMatching(/^all \d+ membership changes were refused/),
    });
    expect(campaign(textOf("{ add-server: any, at: 1s }"), 2, using(Refuses))).toMatchObject({
      verdict: "inconclusive",
      reason: expect.stringMatching(/add-server-1 .* none of its changes was accepted/),
    });
  });

  it("shuts removed servers down in some runs, which finds a removal that does nothing", () => {
    class IgnoresChanges extends Counter {
      override onMembershipChange(request: Request<MembershipChange>): void {
        this.ctx.reply(request, null);
      }
    }
    const run = (item: string, changes?: Partial<Protocol>) =>
      campaign(textOf(`{ remove-server: n1, at: 1s${item} }`), 12, changes);
    const { failures } = run("", using(IgnoresChanges));
    expect(failures[0]?.violation.check).toBe("liveness");
    expect(writeExplicit(failures[0]!.scenario, catalogueOf())).toContain("shut-down: true");
    expect(run(", shut-down: false", using(IgnoresChanges)).verdict).toBe("as expected");
    expect(run(", shut-down: true").verdict).toBe("as expected");
  });

  it("gives the included Raft spares, but not a protocol with its roles or a scenario with its own invariants, unless they ask", () => {
    const raft = protocols.find(({ name }) => name === "raft")!;
    const mine = { ...raft, name: "mine" };
    const asking = { ...raft, name: "asking", roles: [{ ...raft.roles[0]!, membership: true }] };
    const own = { ...raft.invariants[0]!, name: "./own.ts" };
    const catalogue = { protocols: [raft, mine, asking], workloads, faults, invariants: [own] };
    const sparesOf = (name: string, more = "") =>
      loadScenario(
        `protocol: ${name}\nworkload: { register: { operations: 5, within: 1s } }\nfaults: [tolerated]\n${more}`,
        "a.yaml",
        catalogue,
      ).servers.filter(({ spare }) => spare).length;
    const [oneLiner, asks] = ["invariants: [{ never: leader }]\n", "supports: [membership]"];
    expect([sparesOf("mine"), sparesOf("raft", oneLiner), sparesOf("raft", "check: [./own.ts]")]).toEqual([0, 0, 0]);
    expect([sparesOf("raft"), sparesOf("asking"), sparesOf("mine", asks), sparesOf("raft", oneLiner + asks)]).toEqual([
      3, 3, 3, 3,
    ]);
  });

  it("does not pass with a change without an outcome, unless its server is lost", () => {
    const changes = { ...using(NeverResponds), survivesWithout: () => ({ server: 1 }) };
    const notesOf = (items: string) => campaign(textOf(`{ add-server: n4, at: 1s }${items}`), 2, changes).notes;
    const { verdict, reason } = campaign(textOf("{ add-server: n4, at: 1s }"), 2, changes);
    expect(verdict).toBe("inconclusive");
    expect(`${reason}${notesOf("")}`).toMatch(/2 membership changes, which still had no outcome .* `--seed 1`/);
    expect(notesOf(", { gone: n4, at: 2s }")).toEqual([expect.stringContaining("2 without a known outcome")]);
  });

  it("keeps the members fixed with an empty `supports`, and says so for an upgrade", () => {
    const load = (more: string) =>
      loadScenario(textOf("tolerated", more), "a.yaml", catalogueOf({ options: { v: { default: 2, doc: "" } } }));
    const old = "old: { options: { v: 1 } }";
    expect(load("supports: []").servers).toHaveLength(3);
    expect(load(old).notesOnPass?.[0]).toContain("membership changes (`supports: [membership]`)");
    expect(load(`${old}\nsupports: [membership]`).membership).toBe("server");
  });

  it("gives the spares names that no member has", () => {
    const members = ["n1", "n3", "n5"].map((id) => ({ id, role: "server" }));
    const spares = compileSpares({ spare: 2 } as ScenarioFile, protocol, members, undefined, () => {});
    expect(spares.map(({ id }) => id)).toEqual(["n4", "n6"]);
  });

  it("saves whether a run had an operator", () => {
    const catalogue = catalogueOf();
    const saved = (items: string) => {
      const { scenario, plan } = prepare(loadScenario(textOf(items), "a.yaml", catalogue), catalogue);
      const text = writeExplicit(asExplicit(scenario, 1, { ...plan(1), faults: [] }, catalogue), catalogue);
      return loadScenario(text, "b.yaml", catalogue).membership;
    };
    expect([saved("tolerated"), saved("{ pause: n1 }")]).toEqual(["server", undefined]);
  });

  it("finds an owner that removes itself without a successor, in a counterexample that replays", () => {
    class KeepsOwner extends Counter {
      override onRequest(request: Parameters<Counter["onRequest"]>[0]): void {
        if (this.state.members.includes(this.ctx.id)) super.onRequest(request);
      }
      override commit(...[request, changes]: Parameters<Counter["commit"]>): void {
        super.commit(request, { ...changes, owner: this.ctx.id });
      }
    }
    const catalogue = catalogueOf(using(KeepsOwner));
    const prepared = prepare(loadScenario(textOf("tolerated"), "a.yaml", catalogue), catalogue);
    const seed = seeds(30).find((one) => runOnce(prepared, one).violation?.check === "liveness")!;
    const saved = writeExplicit(asExplicit(prepared.scenario, seed, prepared.plan(seed), catalogue), catalogue);
    expect(runOnce(prepare(loadScenario(saved, "b.yaml", catalogue), catalogue), seed).digest).toBe(
      runOnce(prepared, seed).digest,
    );
  });

  it("leaves the members to a scenario's own orders", () => {
    const load = (item: string) =>
      loadScenario(
        `protocol: raft\nworkload: { register: { operations: 5, within: 3s } }\nfaults: [tolerated, ${item}]`,
        "a.yaml",
        catalogueOf(),
      );
    expect(load("{ operate: leader, order: transfer-leadership }").servers).toHaveLength(8);
    expect(load("{ operate: leader, order: add-server }").servers).toHaveLength(5);
    expect(() => load("{ operate: leader, order: any }, { add-server: any }")).toThrow("also gives orders");
  });
});

describe("the operator", () => {
  const replaceAll = seeds(3)
    .map((i) => `{ replace-server: n${i}, at: ${i * 400}ms }`)
    .join(", ");

  it("replaces every server, and clients follow", () => {
    const run = traced(textOf(replaceAll));
    expect(run.verdict).toBe("valid");
    expect(accepted(run)).toEqual(seeds(3).flatMap((i) => [`server-added n${i + 3}`, `server-removed n${i}`]));
    expect([...askedAfterHeal(run)]).toEqual(["n4"]);
  });

  it("chooses a majority among the current members", () => {
    const text = textOf(`${replaceAll}, { crash: majority, between: handlers, at: 2s, for: 100ms }`);
    const choices = new Set(seeds(12).map((seed) => crashed(traced(text, {}, seed)).join()));
    expect(choices).toEqual(new Set(["n4,n5", "n4,n6", "n5,n6"]));
  });

  it("spends no fault on a spare before its addition", () => {
    const victims = (item: string): Set<unknown> => {
      const { plan } = prepare(
        loadScenario(textOf(`{ add-server: n5, at: 1s }, { name: x, ${item} }`), "a.yaml", catalogueOf()),
        catalogueOf(),
      );
      return new Set(seeds(20).flatMap((seed) => plan(seed).faults.find(({ id }) => id === "x")!.params["nodes"]));
    };
    expect(victims("pause: any, at: 500ms, for: 10ms")).toEqual(new Set(["n1", "n2", "n3"]));
    expect(victims("pause: any, at: 500ms, for: 1s")).toEqual(new Set(["n1", "n2", "n3", "n5"]));
    expect(victims("pause: n6, at: 2s")).toEqual(new Set(["n6"]));
  });

  it("stays within the size of the role", () => {
    const roles = [{ name: "server", default: 3, min: 2, max: 4, membership: true }];
    const items = ["add-server: n4", "add-server: n5", "remove-server: n1", "remove-server: n2", "remove-server: n3"];
    const run = traced(textOf(items.map((item, i) => `{ ${item}, at: ${(i + 1) * 400}ms }`).join()), { roles });
    expect(accepted(run)).toEqual(["server-added n4", "server-removed n1", "server-removed n2"]);
  });

  it("keeps removals and permanent faults together within the tolerance", () => {
    const minority = (servers: number): number => Math.ceil(servers / 2) - 1;
    const claims: Partial<Protocol> = {
      survivesWithout: ({ server }) => ({ server: minority(server!) }),
      tolerates: (servers) => ({ wiped: minority(servers) }),
    };
    for (const harm of ["gone: n3, how: down", "crash: n3, disk: wipe, between: handlers, for: 10ms"]) {
      expect(accepted(traced(textOf(`{ ${harm}, at: 1s }, { remove-server: n2, at: 2s }`), claims))).toEqual([]);
      const harmSecond = traced(textOf(`{ ${harm}, at: 2s }, { remove-server: n2, at: 1s }`), claims);
      expect(accepted(harmSecond)).toEqual(["server-removed n2"]);
      expect(harmSecond.trace.some(({ kind }) => kind === "wipe")).toBe(false);
      expect(crashed(harmSecond)).toEqual(harm.startsWith("gone") ? [] : ["n3"]);
    }
    const removesLost = traced(textOf("{ gone: n3, how: down, at: 1s }, { remove-server: n3, at: 2s }"), claims);
    expect(accepted(removesLost)).toEqual(["server-removed n3"]);
  });

  it("learns the outcome of an open change after the heal", () => {
    const { trace, membership } = traced(textOf("{ pause: n1, at: 2s }, { remove-server: n2, at: 2500ms }"));
    expect(membership).toEqual({ accepted: 1, overlapped: 1, rejoined: 0, refused: 0, open: 0, stuck: 0 });
    const timeOf = (wanted: string): number => trace.find(({ kind }) => kind === wanted)!.atUs;
    expect(timeOf("fact")).toBeGreaterThanOrEqual(timeOf("heal"));
  });

  it("keeps asking after the heal if an earlier request may have taken effect", () => {
    class Hesitates extends Counter {
      requests = 0;
      override commit(...[request, changes]: Parameters<Counter["commit"]>): void {
        if (changes.members === undefined || ++this.requests > 12) super.commit(request, changes);
        else if (this.requests > 1) this.ctx.fail(request, "not yet");
      }
    }
    const text = textOf("{ add-server: n4, at: 2900ms }", "settle: 1s");
    expect(traced(text, using(Hesitates)).membership).toMatchObject({ accepted: 1, open: 0 });
  });

  it("does not ask a server whose change stays open", () => {
    const text = textOf("{ remove-server: n2, at: 1s }, { add-server: n4, at: 1s }", "clients: { count: 8, target: any }");
    const run = traced(text, using(NeverResponds));
    expect(run).toMatchObject({ verdict: "valid", membership: { accepted: 0, open: 2 } });
    expect(askedAfterHeal(run)).toEqual(new Set(["n1", "n3"]));
  });

  it("sends a change right after an election, and another while that is under way", () => {
    const items = "{ add-server: n4, wait-for: election, at: 0s }, { remove-server: n2, wait-for: change, at: 0s }";
    const { trace } = traced(
      `protocol: raft\nnodes: 3\nworkload: { register: { operations: 5, within: 2s } }\nfaults: [${items}]`,
    );
    const timeOf = (text: string): number =>
      trace.find(
        (record) => (record.kind === "order" && record.order === text) || (record.kind === "fact" && record.name === text),
      )!.atUs;
    expect(timeOf("add-server n4")).toBe(timeOf("leader"));
    expect(timeOf("remove-server n2")).toBeGreaterThanOrEqual(timeOf("add-server n4"));
    expect(timeOf("remove-server n2")).toBeLessThan(timeOf("server-added"));
  });

  it("infers the leader of a protocol that has no selector for it", () => {
    const raft = protocols.find(({ name }) => name === "raft")!;
    const text =
      "protocol: blind\nworkload: { register: { operations: 5, within: 3s } }\nfaults: [{ remove-server: leader, at: 2s }]";
    for (const seed of seeds(4)) {
      const run = traced(text, { ...raft, name: "blind", selectors: {} }, seed);
      const leader = run.trace.findLast(
        (record) => record.kind === "fact" && record.name === "leader" && record.atUs < 2_000_000,
      )!;
      expect(accepted(run)).toEqual([`server-removed ${leader.node}`]);
    }
  });
});

it("refuses two roles with membership", () => {
  const roles = ["a", "b"].map((name) => ({ name, default: 1, min: 1, membership: true }));
  expect(() => traced(textOf("tolerated"), { roles })).toThrow("at most one role");
});

it("loads a counterexample from which shrinking has taken the spares and the minority", () => {
  const items = "{ replace-server: n1, at: 1s }, { pause: minority, at: 1s, for: 1s }";
  const scenario = loadScenario(textOf(items, "format: 3\nseed: 1\nnodes: 2\nplan: []"), "a.yaml", catalogueOf());
  expect(scenario.servers).toHaveLength(2);
});

it("expects a new member to catch up, and not a removed one", () => {
  const deaf = (server: string): typeof Counter =>
    class extends Counter {
      override save(state: Counter["state"]): void {
        super.save(state);
        if (state.owner === this.ctx.id) this.ctx.fact("committed", { version: state.version });
        if (this.ctx.id !== server)
          for (let version = 1; version <= state.version; version++) this.ctx.fact("saved", { version });
      }
    };
  const text = textOf(
    "{ replace-server: n2, at: 1s }",
    "invariants: [{ after: committed, eventually: saved, per: version, by: all }]",
  );
  expect(traced(text, using(deaf("n2"))).verdict).toBe("valid");
  expect(traced(text, using(deaf("n4"))).violation?.sentence).toContain("n4");
});

it("counts a majority among the members after a change", () => {
  const items = seeds(3)
    .map((i) => `{ remove-server: n${i}, at: ${i}s }`)
    .join();
  const verdictOf = (always: string) =>
    traced(`protocol: raft
workload: { register: { operations: 20, within: 4s } }
faults: [${items}]
invariants: [{ before: applied, always: ${always}, per: index, by: majority }]`).verdict;
  expect([verdictOf("appended"), verdictOf("committed")]).toEqual(["valid", "invalid"]);
});

it("does not wait for what only a removed server can do", () => {
  const owing = (server: string): typeof Counter =>
    class extends Counter {
      override onStart(): void {
        super.onStart();
        this.ctx.fact("promised");
        if (this.ctx.id !== server) this.ctx.fact("kept");
      }
    };
  const text = textOf("{ remove-server: n2, at: 1s }", "invariants: [{ after: promised, eventually: kept, per: node }]");
  expect(["n2", "n3"].map((server) => traced(text, using(owing(server))).verdict)).toEqual(["valid", "invalid"]);
});

describe("overlapping changes", () => {
  it("asks only the server that is cut off, for each of the others", () => {
    const asked = new Set<string>();
    class Refuses extends Counter {
      override onMembershipChange(request: Request<MembershipChange>): void {
        asked.add(`${this.ctx.id} ${request.op.f} ${request.op.server}`);
        this.ctx.fail(request, "no");
      }
    }
    const run = traced(textOf("{ remove-others: n1, at: 1s, for: 1s }"), using(Refuses));
    expect([...asked]).toEqual(["n1 remove n2", "n1 remove n3"]);
    expect(run.verdict).toBe("valid");
    expect(Object.values(run.effects)[0]).toBeGreaterThan(0);
  });

  it("are part of tolerated only if they are declared", () => {
    const wordsWith = (supports: string): string[] =>
      loadScenario(textOf("tolerated", `supports: [${supports}]`), "a.yaml", catalogueOf()).faults.map(({ fault }) => fault);
    expect(wordsWith("membership")).not.toContain("remove-others");
    expect(wordsWith("membership, overlapping-changes")).toContain("remove-others");
    expect(() => wordsWith("overlapping-changes")).toThrow('add "membership"');
  });

  it("do no harm to Raft, whose other servers begin an election meanwhile", () => {
    const text = `protocol: raft\nworkload: { register: { operations: 30, within: 3s } }\nfaults: [{ remove-others: leader, at: 1s, for: 1500ms }]`;
    expect(campaign(text, 4).failures).toEqual([]);
    const { trace } = traced(text);
    expect(trace.some((one) => one.kind === "fact" && one.name === "term" && one.atUs > 1e6 && one.atUs < 2.5e6)).toBe(true);
  });
});
