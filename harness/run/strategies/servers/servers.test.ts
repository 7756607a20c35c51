import { describe, expect, test } from "vitest";
import { protocols } from "../../../../protocols/index.ts";
import { pickRange } from "../../../faults/delay-thread.ts";
import type { PlannedFault } from "../../../faults/fault.ts";
import { faults } from "../../../faults/index.ts";
import { loadScenario } from "../../../scenario/index.ts";
import { isBusySeed } from "../../../scenario/plan/sizes.ts";
import { workloads } from "../../../workloads/index.ts";
import { simulated } from "../../../worlds/simulated.ts";
import { prepare } from "../../prepare.ts";
import { itemOf } from "../groups.ts";
import { onlyTarget } from "./aim.ts";

const register = protocols.find(({ name }) => name === "abd-register")!;
const world = { ...simulated, goRoles: register.roles.map(({ name }) => name) };
const small = { ...register, name: "small", world };
const complete = {
  ...register,
  name: "complete",
  world: { ...world, nodeKind: "processes" as const, hasCompleteServers: true as const },
};
const repairing = { ...complete, name: "repairing", tolerates: () => ({ wiped: 0, damaged: 1 }) };
const catalogue = { protocols: [small, complete, repairing], workloads, faults };

function plans(protocol: string, items: string, count: number) {
  const text = `protocol: ${protocol}\nworkload: { ${register.workloads[0]}: { operations: 10, within: 1s } }\nfaults: [${items}]`;
  const prepared = prepare(loadScenario(text, "x.yaml", catalogue), catalogue);
  return Array.from({ length: count }, (_, i) => prepared.plan(i + 1));
}

const itemsOf = (protocol: string) =>
  plans(protocol, "tolerated", 100).map(
    (plan) => new Set(plan.faults.map(({ id }) => itemOf(id)).filter((id) => id.startsWith("tolerated"))),
  );

describe("the default strategy for complete servers", () => {
  test("gives most runs at most five kinds of fault", () => {
    const countFew = (protocol: string) => itemsOf(protocol).filter(({ size }) => size <= 5).length;
    expect(countFew("complete")).toBeGreaterThanOrEqual(85);
    expect(countFew("small")).toBeLessThan(75);
  });

  test("leaves out no kind of fault in a campaign", () => {
    const all = (protocol: string) => [...new Set(itemsOf(protocol).flatMap((items) => [...items]))].sort();
    expect(all("complete")).toEqual([...all("small"), "tolerated-late-packets", "tolerated-isolation-from-peers"].sort());
  });

  test("gives most fifth seeds nothing but delays", () => {
    const all = plans("complete", "tolerated, { name: mine, delay-goroutine: any, every: 100ms..200ms, for: 10ms }", 50);
    // What changes the latency lasts for the whole run.
    const outages = all.map(({ faults }) => faults.filter(({ atUs, forUs }) => atUs > 0 || forUs !== undefined));
    const isOnlyDelays = outages.map((faults) => faults.length > 0 && faults.every(({ fault }) => fault === "delay-goroutine"));
    // A plan that has only a few kinds of fault anyway is left as it is.
    expect(isOnlyDelays.filter((is, i) => is && (i + 1) % 5 === 0).length).toBeGreaterThanOrEqual(7);
    expect(isOnlyDelays.filter((is, i) => is && (i + 1) % 5 !== 0).length).toBeLessThan(7);
  });

  test("gives a large share of the runs repeated damage to one server, if the cluster tolerates that", () => {
    const damage = plans("repairing", "tolerated", 100).map(({ faults }) => faults.filter(({ fault }) => fault === "bit-rot"));
    const repeated = damage.filter(
      (all) => all.length >= 3 && new Set(all.map(({ params }) => String(params["nodes"]))).size === 1,
    );
    expect(repeated.length).toBeGreaterThan(15);
    expect(repeated.filter((all) => all.every(({ atUs }) => atUs < 300_000)).length).toBeGreaterThan(4);
  });

  test("keeps a fault that has a time of its own", () => {
    for (const plan of plans("complete", "tolerated, { name: mine, pause: any, at: 100ms, for: 10ms }", 30))
      expect(plan.faults.filter(({ id }) => id === "mine")).toMatchObject([{ atUs: 100_000 }]);
  });
});

describe("the operations of complete servers", () => {
  const plansOf = (settings: string, count: number) => {
    const text = `protocol: complete\nworkload: { register: { operations: 60, within: 1s } }\n${settings}`;
    const prepared = prepare(loadScenario(text, "x.yaml", catalogue), catalogue);
    return Array.from({ length: count }, (_, i) => prepared.plan(i + 1));
  };

  test("lack each kind in some runs, and the other kinds take its place", () => {
    const all = plansOf("faults: []", 100);
    for (const kind of ["read", "write", "cas"]) {
      const without = all.filter(({ operations }) => operations.every(({ op }) => op.f !== kind));
      expect(without.length).toBeGreaterThan(4);
      expect(without.length).toBeLessThan(25);
      expect(without.reduce((sum, { operations }) => sum + operations.length, 0) / without.length).toBeGreaterThan(50);
    }
  });

  test("keep every kind if a share of responses is required", () => {
    for (const { operations } of plansOf("faults: []\nrequire: { answered: 50% }", 30))
      expect(new Set(operations.map(({ op }) => op.f)).size).toBe(3);
  });

  test("are several times as many in some runs, but only under tolerated and without a required share", () => {
    const countLong = (settings: string) => plansOf(settings, 60).filter(({ operations }) => operations.length >= 120).length;
    expect(countLong("faults: [tolerated]")).toBeGreaterThan(14);
    expect(countLong("faults: []")).toBe(0);
    expect(countLong("faults: [tolerated]\nrequire: { answered: 50% }")).toBe(0);
  });

  test("overlap in busy runs, which have more clients, other latencies and hardly any fault", () => {
    const busy = plansOf("faults: [tolerated]", 50).filter((_, i) => (i + 1) % 5 === 0);
    const clients = busy.map(({ operations }) => new Set(operations.map(({ client }) => client)).size);
    expect(Math.min(...clients)).toBeGreaterThanOrEqual(4);
    expect(Math.max(...clients)).toBe(12);
    expect(new Set(busy.map(({ operations }) => new Set(operations.map(({ atUs }) => atUs)).size)).size).toBeGreaterThan(2);
    const latencies = busy.map(({ faults }) => faults.filter(({ atUs, forUs }) => atUs === 0 && forUs === undefined));
    expect(new Set(latencies.flat().map(({ fault }) => fault))).toEqual(new Set(["bias", "slow-lane"]));
    for (const [i, { operations, faults }] of busy.entries()) {
      expect(operations.length).toBeGreaterThanOrEqual(180);
      const others = faults.filter((fault) => fault.fault !== "delay-goroutine" && !latencies[i]!.includes(fault));
      expect(new Set(others.map(({ id }) => itemOf(id))).size).toBeLessThanOrEqual(1);
    }
  });

  test("are busy twice as often with transactions, which take new keys unless the scenario states its keys", () => {
    const system = { ...complete, workloads: ["list-append"], world: { ...complete.world, executableRoles: world.goRoles } };
    const load = (settings: string) =>
      loadScenario(`protocol: complete\nworkload: { list-append: { operations: 9, within: 1s${settings} } }`, "x.yaml", {
        ...catalogue,
        protocols: [system],
      });
    expect([1, 2, 3, 4, 5].filter((seed) => isBusySeed(load(""), seed))).toEqual([2, 5]);
    expect(load("").workload.settings).toMatchObject({ "writes-per-key": 16 });
    expect(load(", writes-per-key: 3").workload.settings).toMatchObject({ "writes-per-key": 3 });
    expect(load(", keys: 3").workload.settings).not.toHaveProperty("writes-per-key");
  });
});

describe("runs for races between threads", () => {
  const world = { ...complete.world, goRoles: [], executableRoles: complete.world.goRoles };
  const ownCatalogue = { ...catalogue, protocols: [{ ...complete, world }] };
  const racesOf = (settings: string, from = ownCatalogue) => {
    const text = `protocol: complete\nworkload: { register: { operations: 10, within: 1s } }\n${settings}`;
    const prepared = prepare(loadScenario(text, "x.yaml", from), from);
    return Array.from({ length: 10 }, (_, i) => ({ seed: i + 1, ...prepared.plan(i + 1) })).filter(({ faults, healAtUs }) =>
      faults.some(({ fault, atUs, forUs }) => fault.startsWith("delay-") && atUs === 0 && forUs === healAtUs),
    );
  };
  const seedsOf = (settings: string) => racesOf(settings).map(({ seed }) => seed);

  test("are more frequent with a lone server, unless it crashes", () => {
    expect(seedsOf("nodes: 3\nfaults: [tolerated]")).toEqual([3]);
    expect(seedsOf("nodes: 1\nfaults: [tolerated]")).toEqual([3, 8]);
  });

  test("have one short delay from the start, and the faults that the scenario lists", () => {
    const [{ faults, operations } = expect.unreachable()] = racesOf("faults: [tolerated, { pause: any, at: 100ms, for: 10ms }]");
    expect(faults.map(({ fault }) => fault)).toEqual(["delay-thread", "pause"]);
    expect(faults[0]!.params["extraUs"]).toBeLessThanOrEqual(12_000);
    expect(operations).toHaveLength(20);
  });

  test("need tolerated and an executable", () => {
    expect(seedsOf("faults: [{ delay-thread: all, every: 100ms, for: 10ms }]")).toEqual([]);
    expect(racesOf("faults: [tolerated]", catalogue as typeof ownCatalogue)).toEqual([]);
  });
});

describe("patterns for clusters of executables", () => {
  const world = { ...complete.world, goRoles: [], executableRoles: complete.world.goRoles };
  const ownCatalogue = { ...catalogue, protocols: [{ ...complete, world }] };
  function plansOf(nodes: number, lastDigit: number, items = "tolerated") {
    const text = `protocol: complete\nnodes: ${nodes}\nworkload: { register: { operations: 60, within: 1s } }\nfaults: [${items}]`;
    const prepared = prepare(loadScenario(text, "x.yaml", ownCatalogue), ownCatalogue);
    return Array.from({ length: 12 }, (_, i) => prepared.plan(10 * i + lastDigit));
  }

  test("cut off the next server as each one returns, and in some runs crash the one that stays", () => {
    const all = plansOf(3, 4);
    for (const { faults, healAtUs } of all) {
      const cuts = faults.filter(({ fault }) => fault === "partition");
      expect(cuts.length).toBeGreaterThanOrEqual(3);
      for (const [i, next] of cuts.slice(1).entries()) {
        const gapUs = next.atUs - cuts[i]!.atUs - cuts[i]!.forUs!;
        expect(gapUs).toBeGreaterThanOrEqual(0);
        expect(gapUs).toBeLessThanOrEqual(healAtUs / 8);
        const targets = [cuts[i]!, ...faults.filter(({ atUs }) => atUs === next.atUs)].map(({ params }) => onlyTarget(params));
        expect(new Set(targets).size).toBe(targets.length);
      }
    }
    expect(new Set(all.map(({ faults }) => faults.every(({ fault }) => fault === "partition")))).toEqual(new Set([true, false]));
  });

  test("crash a whole role just after a burst of operations", () => {
    for (const { faults, operations, healAtUs } of [...plansOf(3, 6), ...plansOf(2, 4)]) {
      const crashes = faults.filter(({ fault }) => fault !== "hold");
      expect(crashes.length).toBeGreaterThanOrEqual(2);
      for (const { params, atUs } of crashes) {
        expect(params["nodes"]).toEqual(expect.arrayContaining(["n1", "n2"]));
        expect(operations.filter((one) => one.atUs < atUs && one.atUs >= atUs - healAtUs / 20).length).toBeGreaterThan(10);
      }
    }
  });

  test("hold back the messages of one server during most of these crashes", () => {
    const faults = plansOf(3, 6).flatMap((plan) => plan.faults);
    const holds = faults.flatMap((hold, i) => (hold.fault === "hold" ? [{ hold, crash: faults[i + 1]! }] : []));
    expect(holds.length).toBeGreaterThan(faults.length / 3);
    for (const { hold, crash } of holds) expect(hold.atUs + hold.forUs!).toBeGreaterThan(crash.atUs + crash.forUs!);
  });

  test("crash no server that does not tolerate it", () => {
    const from = { ...catalogue, protocols: [{ ...complete, world, doesNotTolerate: ["crash"] }] };
    const prepared = prepare(
      loadScenario(
        "protocol: complete\nworkload: { register: { operations: 10, within: 1s } }\nfaults: [tolerated]",
        "x.yaml",
        from,
      ),
      from,
    );
    const words = [4, 6, 9, 14, 16, 19, 24, 26, 29].flatMap((seed) => prepared.plan(seed).faults.map(({ fault }) => fault));
    expect(words).toContain("partition");
    expect(words).not.toContain("crash");
  });

  test("keep the faults that the scenario lists, and add none without tolerated", () => {
    const mine = "{ name: mine, pause: any, at: 100ms, for: 10ms }";
    for (const lastDigit of [4, 6]) {
      for (const { faults } of plansOf(3, lastDigit, `tolerated, ${mine}`)) expect(faults.map(({ id }) => id)).toContain("mine");
      for (const { faults, operations } of plansOf(3, lastDigit, mine)) {
        expect(faults.filter(({ fault }) => ["partition", "crash"].includes(fault))).toEqual([]);
        expect(operations.length).toBeLessThan(120);
      }
    }
  });
});

describe("a shift of the majority", () => {
  const targetOf = ({ params }: PlannedFault) => onlyTarget(params);
  /** The plans in which two servers return just as two others leave. */
  const shifts = (items: string) =>
    plans("complete", items, 100).flatMap(({ faults }) => {
      const atUs = faults.at(-1)?.atUs;
      const returning = faults.filter((one) => one.atUs < atUs! && one.atUs + one.forUs! - 1 === atUs);
      return returning.length === 2 ? { returning, atUs, later: faults.filter((one) => one.atUs === atUs) } : [];
    });

  test("takes away one minority and then another, and mostly crashes the server that stays", () => {
    const all = shifts("tolerated");
    expect(all.length).toBeGreaterThan(5);
    for (const { returning, later } of all) {
      expect(later.filter(({ forUs, atUs }) => forUs! > atUs / 4)).toHaveLength(2);
      expect(new Set([...returning, ...later].map(targetOf)).size).toBe(2 + later.length);
    }
    expect(all.filter(({ later }) => later.length === 3).length).toBeGreaterThan(all.length / 2);
  });

  test("happens at a crash that the scenario lists", () => {
    const all = shifts("tolerated, { name: mine, crash: n2, at: 400ms, for: 10ms }");
    expect(all.length).toBeGreaterThan(5);
    for (const { returning, later, atUs } of all) {
      expect(atUs).toBe(400_000);
      expect([...returning, ...later].map(targetOf).sort()).toEqual(["n1", "n2", "n3", "n4", "n5"]);
    }
  });
});

describe("faults during recovery", () => {
  const all = plans("complete", "tolerated", 100);
  const interrupted = all.filter(({ faults }) => faults.some(({ moment }) => moment?.what === "transfer"));

  test("follow one long outage of the same server, in some runs", () => {
    expect(interrupted.length).toBeGreaterThan(4);
    expect(interrupted.length).toBeLessThan(25);
    for (const { faults, healAtUs } of interrupted) {
      const [outage, ...others] = faults.toSorted((a, b) => b.forUs! - a.forUs!);
      expect(outage!.forUs).toBeGreaterThanOrEqual(healAtUs / 4);
      for (const { moment, atUs } of others)
        if (moment === undefined) expect(atUs).toBeGreaterThanOrEqual(outage!.atUs + outage!.forUs!);
        else expect(JSON.stringify(outage!.params)).toContain(`["${moment.by}"]`);
    }
  });

  test("also begin just after its restart", () => {
    const delaysUs = all.flatMap(({ faults }) =>
      faults.flatMap(({ moment }) => (moment?.what === "restart" ? moment.delayUs! : [])),
    );
    expect(Math.min(...delaysUs)).toBeLessThan(5_000);
  });
});

describe("the lines of delays", () => {
  const picksOf = (options: string, count: number) =>
    plans("complete", `{ delay-goroutine: any, at: 100ms, for: 10ms ${options} }`, count).map(({ faults }) =>
      Number(faults.find(({ params }) => "pick" in params)!.params["pick"]),
    );

  test("are spread evenly over successive seeds", () => {
    const picks = picksOf("", 100).sort((a, b) => a - b);
    const gaps = picks.map((pick, i) => (picks[i + 1] ?? picks[0]! + pickRange) - pick);
    // With random picks, the largest gap is about five times the mean.
    expect(Math.max(...gaps)).toBeLessThan((2 * pickRange) / picks.length);
  });

  test("stay as the scenario states them", () => {
    expect(picksOf(", pick: 7", 3)).toEqual([7, 7, 7]);
  });
});
