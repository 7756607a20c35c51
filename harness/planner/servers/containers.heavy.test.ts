/** Faults, plans and runs for containers and pods. A protocol stands in for them: its nodes log their orders, and never exit by themselves. */

import { describe, expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { untestedClaims } from "../../campaign/claims.ts";
import type { ContainerTraits } from "../../faults/fault.ts";
import { faults } from "../../faults/index.ts";
import { recreate } from "../../faults/servers/recreate.ts";
import { prepare } from "../../run/prepare.ts";
import type { TracedRun } from "../../run/run.ts";
import { rootSeed } from "../../run/seeds.ts";
import { runTraced } from "../../run/simulate.ts";
import { asExplicit, clusterOf, loadScenario, writeExplicit } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";
import { policies } from "../../worlds/policy.ts";
import { simulated } from "../../worlds/simulated.ts";
import type { System } from "../../worlds/world.ts";
import type { PlanContext } from "../common/context.ts";
import type { AppFacts } from "./profiles/app-facts.ts";
import { disruptionRuns } from "./profiles/disruptions.ts";

const register = protocols.find(({ name }) => name === "abd-register")!;
const longestStopUs = 700_000;
const service: ContainerTraits = { names: ["db"], longestStopUs, hasVolume: true, isReplacedAtStop: false };
const pod = (rolloutPlace: number, names = ["db"]) => ({
  ...service,
  names,
  hasVolume: false,
  isReplacedAtStop: true,
  rolloutPlace,
});

function systemOf(name: string, ...traits: (ContainerTraits | undefined)[]): System {
  const containers = new Map<string, ContainerTraits>(
    traits.flatMap((one, i) => (one === undefined ? [] : [[`db${i + 1}`, one] as const])),
  );
  // A single server has the name of its role.
  if (traits[0] !== undefined) containers.set("db", traits[0]);
  return {
    ...register,
    name,
    roles: [{ name: "db", default: 3, min: 1 }],
    options: { VERSION: { default: 2, doc: "" } },
    create: (ctx) =>
      Object.assign(register.create(ctx, { "ask-again": 50 }), {
        longestStopUs: containers.get(ctx.id)?.longestStopUs,
        isSupervised: containers.get(ctx.id)?.isReplacedAtStop,
        mayKill: () => true,
        onOrder: (_order: string, meaning?: unknown) => ctx.log(`order ${JSON.stringify(meaning)}`),
      }),
    world: {
      ...simulated,
      runs: "app",
      nodeKind: "machines",
      hasDockerContainers: containers.size > 0,
      hasCompleteServers: true,
      policy: { ...policies.servers, hasConnections: false },
      refuses: (fault) => (fault === "disconnect" ? "it has no connections" : undefined),
      containers,
    },
  };
}

const systems = [
  systemOf("plain"),
  systemOf("compose", service, service, { ...service, hasVolume: false }),
  systemOf("stateless", ...[1, 2, 3].map(() => ({ ...service, hasVolume: false }))),
  systemOf("mixed", undefined, service, undefined),
  systemOf("pods", pod(2, ["db", "sentinel"]), pod(1, ["db", "sentinel"]), pod(0)),
  systemOf("patient", ...[2, 1, 0].map((place) => ({ ...pod(place), minReadyUs: 5_000_000 }))),
  { ...systemOf("fragile", pod(2), pod(1), pod(0)), doesNotTolerate: ["terminate"] },
];
const catalogue = { protocols: systems, workloads, faults };

const load = (app: string, ...lines: string[]) =>
  loadScenario(
    [`app: ${app}`, "clients: 3", "workload: { register: { operations: 20, within: 1s } }", ...lines].join("\n"),
    "x.yaml",
    catalogue,
  );
const prepared = (app: string, ...lines: string[]) => prepare(load(app, ...lines), catalogue);
const seeds = (count: number) => Array.from({ length: count }, (_, i) => i + 1);
const paramsOf = (app: string, item: string, ...lines: string[]) => {
  const { plan } = prepared(app, `faults: [{ ${item} }]`, "strategy: random", ...lines);
  return seeds(12).map((seed) => plan(seed).faults[0]!.params);
};
const targetsOf = (...args: Parameters<typeof paramsOf>) => [...new Set(paramsOf(...args).map(({ nodes }) => `${nodes}`))].sort();
const ordersOf = ({ trace }: TracedRun) =>
  trace.flatMap((one) => (one.kind === "log" && one.message.startsWith("order ") ? `${one.node} ${one.message.slice(6)}` : []));
const runOf = (app: string, item: string, ...lines: string[]) =>
  runTraced(prepared(app, `faults: [{ ${item} }]`, "strategy: random", ...lines), 1);

describe("recreate", () => {
  test("orders a new container, and waits for the old one's own grace period", () => {
    const run = runOf("compose", "recreate: db2, at: 100ms, for: 10ms");
    expect(ordersOf(run)).toEqual([
      'db2 {"recreates":true,"usesOwnGrace":true}',
      expect.stringContaining("killAfter"),
      'db2 "start"',
    ]);
    expect(run.trace.find(({ kind }) => kind === "restart")!.atUs).toBe(110_000 + longestStopUs);
    expect(run.effects["recreate-1"]).toBeGreaterThan(0);
  });

  test("chooses only among containers, and is refused for other nodes", () => {
    expect(targetsOf("mixed", "recreate: any")).toEqual(["db2"]);
    for (const [app, target] of [
      ["plain", "any"],
      ["plain", "all"],
      ["plain", "db"],
      ["mixed", "db1"],
      ["mixed", "c1"],
    ])
      expect(() => load(app!, `faults: [{ recreate: ${target} }]`)).toThrow("only a simulated container or pod can be recreated");
  });

  test("shrinks to terminate, except for a pod", () => {
    const wordsOf = (app: string) =>
      recreate.simpler({ nodes: ["db1"] }, clusterOf(load(app), catalogue)).map(({ fault }) => fault);
    expect([wordsOf("compose"), wordsOf("pods")]).toEqual([["terminate"], []]);
  });
});

describe("a stop without `grace`", () => {
  const own = 'db1 {"recreates":false,"usesOwnGrace":true}';

  test.each(["terminate", "rolling-restart"])("by %s has the container's own, but 10 s in a file of format 7", (word) => {
    const item = `${word}: db1, at: 100ms${word === "terminate" ? "" : ", down: 1ms, pace: 1ms"}`;
    expect(ordersOf(runOf("compose", item))[0]).toBe(own);
    expect(paramsOf("compose", `${item}, grace: 1s`)[0]).toMatchObject({ graceUs: 1_000_000 });
    expect(paramsOf("plain", item)[0]).toMatchObject({ graceUs: 10_000_000 });
    const saved = (format: number) =>
      load("compose", `faults: [{ ${item} }]`, `format: ${format}`, "seed: 1", "plan: []").explicit!.plan;
    expect([7, 8].map((format) => saved(format).faults[0]!.params["graceUs"])).toEqual([10_000_000, undefined]);
  });
});

describe("kill with `container`", () => {
  test("reaches the supervisor of a pod that has it", () => {
    expect(targetsOf("pods", "kill: any, container: sentinel")).toEqual(["db1", "db2"]);
    expect(ordersOf(runOf("pods", "kill: db1, container: sentinel, at: 100ms"))[0]).toContain('db1 {"container":"sentinel"');
  });

  test("is refused elsewhere", () => {
    expect(() => load("pods", "faults: [{ kill: db3, container: sentinel }]")).toThrow("expected one of db, any");
    expect(() => load("plain", "faults: [{ kill: any, container: any }]")).toThrow('remove "container"');
    expect(() => load("pods", "faults: [{ power-cut: any, container: any }]")).toThrow("unknown key");
  });
});

describe("a rollout of pods", () => {
  const old = "old: { options: { VERSION: 1 } }";

  test("goes in the order of their controller without a pause, unless it lists them", () => {
    expect(targetsOf("pods", "rolling-restart: all")).toEqual(["db3,db2,db1"]);
    expect(targetsOf("pods", "upgrade: db", old)).toEqual(["db3,db2,db1"]);
    expect(targetsOf("pods", "rolling-restart: [db1, db3]")).toEqual(["db1,db3"]);
    expect(paramsOf("pods", "rolling-restart: all")[0]).toMatchObject({ paceUs: 1_000 });
    expect(paramsOf("patient", "rolling-restart: all")[0]).toMatchObject({ paceUs: 5_000_000 });
    expect(targetsOf("compose", "rolling-restart: all").length).toBeGreaterThan(1);
  });

  test("is rolled back in the same order", () => {
    const stopsOf = (app: string) =>
      runOf(app, "upgrade: [db3, db2], rollback: true, at: 100ms", old).trace.flatMap(({ kind, node }) =>
        kind === "restart" ? node : [],
      );
    expect([stopsOf("pods").join(), stopsOf("compose").join()]).toEqual(["db3,db2,db3,db2", "db3,db2,db2,db3"]);
  });

  test("has operations after its first pod has stopped", () => {
    const lastUs = (app: string) =>
      Math.max(
        ...prepared(app, old)
          .plan(1)
          .operations.map(({ atUs }) => atUs),
      );
    expect(lastUs("pods") - lastUs("compose")).toBeGreaterThan(longestStopUs / 2);
  });
});

describe("tolerated", () => {
  const scenarioOf = (app: string, supports: string) => load(app, "faults: [tolerated]", `supports: [${supports}]`);
  const stopsOf = (app: string, supports: string) =>
    scenarioOf(app, supports).faults.flatMap(({ fault, item }) =>
      ["recreate", "terminate"].includes(fault) || "container" in Object(item) ? `${fault} ${Object(item)[fault]}` : [],
    );

  test("recreates the services with a volume only under `recreation`", () => {
    expect(stopsOf("compose", "persistence")).toEqual(["terminate any"]);
    expect(stopsOf("compose", "recreation")).toEqual(["recreate db1", "recreate db2", "recreate db1,db2"]);
    const notes = ["compose", "stateless", "plain", "pods"].map((app) => `${scenarioOf(app, "persistence").notesOnPass}`);
    expect(notes.map((note) => note.includes("recreated containers (`supports: [recreation]`)"))).toEqual([
      true,
      false,
      false,
      false,
    ]);
  });

  test("deletes every pod under `persistence`, and kills any container of those with several", () => {
    expect(stopsOf("pods", "persistence")).toEqual(["recreate any", "recreate db1,db2,db3", "kill db1", "kill db2"]);
    expect([stopsOf("pods", ""), stopsOf("fragile", "persistence")]).toEqual([[], []]);
  });

  test("never passes `recreation` untested", () => {
    expect(() => load("plain", "supports: [recreation]")).toThrow("this scenario has none");
    expect(() => load("stateless", "supports: [recreation]")).toThrow("can write to a volume");
    const untested = (...effective: string[]) =>
      untestedClaims(scenarioOf("compose", "recreation"), { planned: new Set(), effective: new Set(effective) }).map(
        ({ claim }) => claim,
      );
    expect([untested("terminate"), untested("recreate")]).toEqual([["recreation"], []]);
  });
});

describe("the search", () => {
  const tolerated = (app: string, supports: string, ...lines: string[]) =>
    prepared(app, "faults: [tolerated]", `supports: [${supports}]`, ...lines);

  test("gives recreations a run of the standard disruptions, before the one in which a server stays down", () => {
    const runsOf = (app: string, supports: string, ...lines: string[]) => {
      const { scenario, world } = tolerated(app, supports, ...lines);
      const context = { scenario, containers: world.containers };
      const servers = scenario.servers.map(({ id }) => id);
      const targets = Object.fromEntries(scenario.faults.map(({ fault }) => [fault, { nodes: servers }]));
      const facts = { roles: [servers], targets, replication: { stores: servers } };
      return disruptionRuns(context as PlanContext, facts as unknown as AppFacts).map((names) => names.join(" "));
    };
    const last = ["recreate replica-recreate recreate-all", "stays-down second-restart"];
    expect(runsOf("compose", "persistence, recreation, failover").slice(1)).toEqual([
      "replica-restart rolling-restart stop-all power-cut",
      ...last,
    ]);
    expect(runsOf("pods", "persistence, failover").slice(1)).toEqual(["replica-restart rolling-restart power-cut", ...last]);
    expect(runsOf("compose", "recreation")).toEqual(["cut-off pause", last[0]]);
    expect(runsOf("pods", "persistence", "nodes: 1")).toEqual(["kill power-cut recreate-all"]);
  });

  test("deletes pods in many runs, and soon", () => {
    const pods = tolerated("pods", "persistence");
    const profiles = seeds(23).map((seed) => pods.plan(seed).profile);
    expect(profiles.indexOf("recreations")).toBeLessThan(5);
    expect(profiles.filter((name) => name === "recreations").length).toBeGreaterThan(2);
  });

  test("cuts a new container off as it starts", () => {
    const { trace } = runTraced(tolerated("pods", "persistence", "strategy: recreations"), 1);
    const cut = trace.find((one) => one.kind === "fault" && one.fault === "partition")!;
    expect(cut.atUs).toBe(trace.find(({ kind }) => kind === "restart")!.atUs);
  });

  test.each([
    ["pods", "persistence", "reactive", 3],
    ["compose", "recreation", "reactive", 3],
    ["pods", "persistence", "disruptions", 3],
    ["compose", "recreation", "recreations", 1],
  ])("for %s with %s, the saved plan of a run of `%s` repeats its recreations", (app, supports, strategy, seed) => {
    const search = tolerated(app, supports, `strategy: ${strategy}`);
    const first = runTraced(search, seed);
    expect(ordersOf(first)).toContainEqual(expect.stringContaining('"recreates":true,"usesOwnGrace":true'));
    const saved = writeExplicit(asExplicit(search.scenario, rootSeed(search.scenario, seed), first.plan, catalogue), catalogue);
    const again = runTraced(prepare(loadScenario(saved, "saved.yaml", catalogue), catalogue), 1);
    expect(again.digest).toBe(first.digest);
  });
});
