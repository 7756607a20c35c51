import { describe, expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { faults } from "../../faults/index.ts";
import { pickRange } from "../../faults/servers/delay-thread.ts";
import { prepare } from "../../run/prepare.ts";
import { loadScenario } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";
import { policies } from "../../worlds/policy.ts";
import { simulated } from "../../worlds/simulated.ts";
import { withFirstRuns } from "./by-profiles.ts";
import { onlyTarget } from "./profiles/draft.ts";
import { profiles } from "./profiles/index.ts";
import { rotationOf, turnOf } from "./rotation.ts";

// A protocol stands in for the servers. Apps have their own clients, whose number never varies.
const register = protocols.find(({ name }) => name === "abd-register")!;
const roles = register.roles.map(({ name }) => name);
const world = {
  ...simulated,
  nodeKind: "processes" as const,
  hasCompleteServers: true as const,
  policy: { ...policies.servers, hasConnections: false },
};
const complete = { ...register, name: "complete", world: { ...world, goRoles: roles } };
const executable = { ...register, name: "executable", world: { ...world, executableRoles: roles } };
const repairing = { ...complete, name: "repairing", tolerates: () => ({ wiped: 0, damaged: 1 }) };
const catalogue = { protocols: [complete, executable, repairing], workloads, faults };

function plans(protocol: string, items: string, count: number, ...lines: string[]) {
  const head = [`protocol: ${protocol}`, "clients: 3", "workload: { register: { operations: 40, within: 1s } }"];
  const prepared = prepare(loadScenario([...head, `faults: [${items}]`, ...lines].join("\n"), "x.yaml", catalogue), catalogue);
  return Array.from({ length: count }, (_, i) => prepared.plan(i + 1));
}
const ofProfile = (name: string, ...lines: string[]) => plans("complete", "tolerated", 12, `strategy: ${name}`, ...lines);

test("a rotation keeps every name within one run of its share, and counts its turns", () => {
  const weights = new Map(Object.entries({ a: 8, b: 3, c: 1 }));
  const seen: string[] = [];
  for (let seed = 1; seed <= 40; seed++) {
    const { name, turn } = turnOf(rotationOf(weights), seed);
    expect(turn).toBe(seen.filter((one) => one === name).length);
    seen.push(name);
    expect(Math.abs(turn + 1 - (seed * weights.get(name)!) / 12)).toBeLessThan(1);
  }
});

test("two runs of forming follow the first runs with the workload, and take no other's share", () => {
  const rotation = ["forming", "busy", "mixed", "idle", "disk-crashes", "forming", "long-outage", "forming"] as const;
  expect(withFirstRuns(rotation, { replication: undefined }).join(" ")).toBe(
    "busy long-outage disk-crashes forming forming mixed idle forming",
  );
});

describe("the profiles", () => {
  const namesOf = (...args: Parameters<typeof plans>) => plans(...args).map(({ profile }) => profile!);

  test("are the same for Go roles and executables", () => {
    expect(namesOf("executable", "tolerated", 50)).toEqual(namesOf("complete", "tolerated", 50));
  });

  test("follow their preconditions", () => {
    const needs = (names: (keyof typeof profiles)[]) => names.flatMap((name) => profiles[name]!.needs);
    expect(namesOf("complete", "tolerated", 50)).toEqual(expect.arrayContaining(["reactive", "long-outage", "disk-crashes"]));
    expect(needs(namesOf("complete", "tolerated", 50, "nodes: 1"))).not.toContain("peers");
    expect(needs(namesOf("complete", "tolerated", 50, "require: { answered: 50% }"))).not.toContain("openLoad");
    expect(namesOf("complete", "{ pause: any, every: 100ms, for: 10ms }", 2)).toEqual(["listed", "listed"]);
  });

  test("give each kind of fault a turn in 50 runs, but none that cannot have an effect", () => {
    const wordsOf = (...lines: string[]) =>
      new Set(
        plans("complete", "tolerated", 50, ...lines).flatMap(({ faults, reactive }) =>
          [...faults, ...(reactive?.others ?? [])].map(({ fault }) => fault),
        ),
      );
    expect(["bias", ...wordsOf("strategy: random")].filter((word) => word !== "duplicate").sort()).toEqual([...wordsOf()].sort());
    expect(wordsOf("nodes: 1")).not.toContain("hold");
  });

  test("go on after the standard disruptions with an outage that is long enough for a failover, and with crashes", () => {
    const [first, ...searched] = namesOf("complete", "tolerated", 4);
    expect(first).toBe("disruptions");
    expect(searched).toEqual(expect.arrayContaining(["reactive", "disk-crashes"]));
    expect(namesOf("complete", "tolerated", 3, "nodes: 1")).toContain("disk-crashes");
  });

  test("repeat the standard disruptions twice, at other moments and with long rests", () => {
    const lists = plans("complete", "tolerated", 60).flatMap(({ reactive }) =>
      reactive?.disruptions === undefined ? [] : { ...reactive.disruptions, seed: reactive.seed },
    );
    expect(lists.map(({ seed }) => seed)).toEqual([1, 14, 27]);
    expect(new Set(lists.map(({ beginsAtUs }) => beginsAtUs)).size).toBe(3);
    expect(lists.map(({ restUs }) => restUs >= 15e6)).toEqual([false, true, true]);
  });

  test("keep the names of those that were replaced", () => {
    for (const name of ["failovers", "rolling-outages", "recovery"])
      expect(namesOf("complete", "tolerated", 2, `strategy: ${name}`)).toEqual(["reactive", "reactive"]);
  });

  test("keep a fault that the scenario lists, and give every fault its own id", () => {
    for (const plan of plans("complete", "tolerated, { name: mine, pause: any, at: 100ms, for: 10ms }", 50)) {
      expect(plan.faults.filter(({ id }) => id === "mine")).toMatchObject([{ atUs: 100_000, forUs: 10_000 }]);
      expect(new Set(plan.faults.map(({ id }) => id)).size).toBe(plan.faults.length);
    }
  });

  test("plan no outage beyond longest-outage", () => {
    const all = plans("complete", "tolerated", 50, "longest-outage: 70ms").flatMap((plan) => plan.faults);
    const outages = all.filter(({ fault }) => ["partition", "crash", "pause", "hold"].includes(fault));
    expect(Math.max(...outages.map(({ forUs }) => forUs!))).toBe(70_000);
  });
});

test("a long outage has requests after its first minute, and after its end", () => {
  for (const { faults, operations, healAtUs } of ofProfile("long-outage")) {
    const { atUs, forUs } = faults[0]!;
    expect(operations.some((one) => one.atUs > atUs + 65e6 && one.atUs < atUs + forUs!)).toBe(true);
    expect(operations.at(-1)!.atUs).toBeGreaterThan(atUs + forUs!);
    expect(healAtUs).toBeGreaterThanOrEqual(operations.at(-1)!.atUs);
  }
});

test("an idle run has a minute or more without requests, and requests after it", () => {
  for (const { operations, healAtUs } of ofProfile("idle")) {
    const gaps = operations.slice(1).map(({ atUs }, i) => atUs - operations[i]!.atUs);
    expect(Math.max(...gaps)).toBeGreaterThanOrEqual(60e6);
    expect(healAtUs).toBeGreaterThanOrEqual(operations.at(-1)!.atUs);
  }
});

test("one crash of a run waits for no step on disk", () => {
  for (const { faults } of ofProfile("disk-crashes"))
    expect(faults.filter(({ fault, moment }) => fault === "crash" && moment === undefined)).not.toEqual([]);
});

test("crashes at steps give up most of their share once they have tried all files", () => {
  const names = plans("complete", "tolerated", 200, "nodes: 1").map(({ profile }) => profile);
  const countIn = (from: number): number => names.slice(from, from + 40).filter((name) => name === "disk-crashes").length;
  expect(countIn(160)).toBeGreaterThan(0);
  expect(countIn(160)).toBeLessThan(0.6 * countIn(0));
});

test("a crash of a role takes all its servers, just after a burst of requests", () => {
  for (const { faults, operations } of ofProfile("role-crashes")) {
    const crashes = faults.filter(({ fault }) => fault === "crash");
    expect(crashes.length).toBeGreaterThan(1);
    for (const { params, atUs } of crashes) {
      expect(params["nodes"]).toHaveLength(5);
      expect(atUs - operations.findLast((one) => one.atUs <= atUs)!.atUs).toBeLessThanOrEqual(50_000);
    }
  }
});

test("damage is repeated, and strikes one server", () => {
  for (const { faults } of plans("repairing", "tolerated", 6, "strategy: damaged-files")) {
    const damage = faults.filter(({ fault }) => ["bit-rot", "torn-write"].includes(fault));
    expect(damage.length).toBeGreaterThan(2);
    expect(new Set(damage.map(({ params }) => onlyTarget(params))).size).toBe(1);
  }
});

test("races between requests or threads get more operations and no outage", () => {
  for (const { faults, operations } of [...ofProfile("busy"), ...ofProfile("thread-races")]) {
    expect(operations.length).toBeGreaterThanOrEqual(80);
    expect(faults.filter(({ fault }) => !["bias", "slow-lane", "delay-thread"].includes(fault))).toEqual([]);
  }
});

describe("the operations of Linux servers", () => {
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

  test("take new keys for transactions, unless the scenario states its keys", () => {
    const system = { ...complete, workloads: ["list-append"], world: { ...complete.world, executableRoles: roles } };
    const load = (settings: string) =>
      loadScenario(`protocol: complete\nworkload: { list-append: { operations: 9, within: 1s${settings} } }`, "x.yaml", {
        ...catalogue,
        protocols: [system],
      });
    expect(load("").workload.settings).toMatchObject({ "writes-per-key": 16 });
    expect(load(", writes-per-key: 3").workload.settings).toMatchObject({ "writes-per-key": 3 });
    expect(load(", keys: 3").workload.settings).not.toHaveProperty("writes-per-key");
  });
});

describe("the lines of delays", () => {
  const picksOf = (options: string, count: number) =>
    plans("complete", `{ delay-thread: any, at: 100ms, for: 10ms ${options} }`, count).map(({ faults }) =>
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
