/** The standard disruptions on a model of a primary with two replicas, whose times are known. */

import { describe, expect, it } from "vitest";
import type { DisruptionName } from "../../../../check/servers/disruptions.ts";
import type { KnownRole } from "../../../../sim/servers/roles.ts";
import type { DisruptionPlan, Findings, ReactivePlan } from "../../../../worlds/scenario.ts";
import type { Stage, StageListener } from "../../../../worlds/servers/stage.ts";
import { disruptionDirector } from "./director.ts";

const servers = ["a", "b", "c"];
const clients = ["c1", "c2", "c3"];
const [stepUs, timeoutUs] = [10_000, 600_000];

interface Model {
  /** Default: nobody takes over. */
  takeoverUs?: number;
  /** A server that has been out stays detached. */
  neverRejoins?: boolean;
  hasReplicas?: boolean;
  /** Servers that no fault may strike. */
  excluded?: string[];
  /** Servers that the plan does not list among its targets. */
  unharmed?: string[];
  /** Servers that had no copy of the data in the dry run. */
  moved?: string[];
  /** How long "a" takes to shut down. */
  shutdownUs?: number;
  writes?: number;
  /** Writes fail between these times after the end of the first fault, in µs. */
  relapse?: [number, number];
  /** The dry run has found these servers dispensable. */
  losses?: string[];
  hasMarkers?: boolean;
  /** A server without a process, on which SIGTERM has no effect. */
  job?: string;
  list?: Partial<DisruptionPlan>;
  longestOutageUs?: number;
  /** With this, the servers are pods that take so long to get ready, and are unready while they are cut off. */
  podStartUs?: number;
  /** After a kill, "b" starts no sooner than this, in µs. */
  backOffUs?: number;
  /** Responds to maintenance after a second. "moves": a switchover succeeds. */
  administer?: (op: Record<string, unknown>) => object | "moves";
}

function createStage(model: Model) {
  const {
    takeoverUs = Number.POSITIVE_INFINITY,
    neverRejoins,
    hasReplicas = true,
    excluded = [],
    moved = [],
    shutdownUs = 0,
  } = model;
  let primary = { node: "b", atUs: 0 };
  const out = new Map<string, { word: string; sinceUs: number }>();
  const cut = new Set<string>();
  const returned = new Set<string>();
  const readyAtUs = new Map<string, number>();
  const offers: { f: string; via: string | undefined; atUs: number }[] = [];
  const open: { id: string; client: string; dueUs: number; outcome: "ok" | "info"; moves?: boolean }[] = [];
  const faults: { fault: string; nodes: string[]; fromUs: number; toUs?: number }[] = [];
  const nodesOf = ({ params }: Parameters<Stage["permits"]>[0]) =>
    (params["nodes"] as string[]) ?? [(params["links"] as string[])[0]![0]!];
  const isDown = (node: string): boolean =>
    !["pause", "partition", undefined].includes(out.get(node)?.word) &&
    (node !== "a" || stage.nowUs >= out.get(node)!.sinceUs + shutdownUs);
  const roleOf = (node: string): KnownRole["role"] => {
    if (out.has(node)) return undefined;
    if (node === primary.node) return "primary";
    if (!hasReplicas) return "none";
    return neverRejoins && returned.has(node) ? "detached" : "replica";
  };
  const awaitsContainer = (node: string): boolean =>
    node === "b" && faults.length > 0 && stage.nowUs < faults[0]!.fromUs + (model.backOffUs ?? 0);
  const stage = {
    ...(model.backOffUs !== undefined && { orchestrator: { isReady: () => true, awaitsContainer } }),
    nowUs: 0,
    listener: undefined as StageListener | undefined,
    findings: {} as Findings,
    roles: {
      polled: servers,
      healthy: Object.fromEntries(
        servers.map((node) => [node, { role: moved.includes(node) ? "none" : roleOf(node)!, port: 1 }]),
      ),
      initial: Object.fromEntries(servers.map((node) => [node, { role: roleOf(node)! }])),
      of: (node: string): KnownRole => ({ node, role: roleOf(node), atUs: primary.atUs, askedUs: stage.nowUs }),
    },
    isDown,
    isUp: (node: string) => ["pause", "partition", undefined].includes(out.get(node)?.word),
    isReady: (node: string): boolean =>
      model.podStartUs === undefined
        ? !isDown(node) && !awaitsContainer(node)
        : !out.has(node) && !cut.has(node) && stage.nowUs >= (readyAtUs.get(node) ?? 0),
    standingOf: (node: string) => (out.get(node)?.word === "gone" ? "removed" : "member"),
    permits: (fault) => !nodesOf(fault).some((node) => excluded.includes(node)),
    offer({ id, client, via, op }) {
      if (op["maintenance"] === true) {
        const response = model.administer!({ ...op, out: [...out.keys()] });
        const result = response === "moves" ? { moves: true } : response;
        open.push({ id, client, dueUs: stage.nowUs + 1_000_000, outcome: "ok", ...result });
        return;
      }
      offers.push({ f: op.f, via, atUs: stage.nowUs });
      const sinceFaultUs = stage.nowUs - (faults[0]?.toUs ?? Number.POSITIVE_INFINITY);
      const [fromUs, toUs] = model.relapse ?? [0, 0];
      const isOk = !out.has(primary.node) && (sinceFaultUs < fromUs || sinceFaultUs >= toUs);
      open.push({ id, client, dueUs: stage.nowUs + (isOk ? stepUs : timeoutUs), outcome: isOk ? "ok" : "info" });
    },
    begin(fault) {
      const nodes = nodesOf(fault).filter((node) => !out.has(node) && node !== model.job);
      const record: (typeof faults)[number] = { fault: fault.fault, nodes: nodesOf(fault), fromUs: stage.nowUs };
      faults.push(record);
      if (fault.fault === "partition") cut.add(record.nodes[0]!);
      for (const node of nodes) out.set(node, { word: fault.fault, sinceUs: stage.nowUs });
      return () => {
        record.toUs = stage.nowUs;
        if (fault.fault === "partition") cut.clear();
        if (fault.fault === "recreate") readyAtUs.set(record.nodes[0]!, stage.nowUs + (model.podStartUs ?? 0));
        for (const node of nodes) if (out.delete(node)) returned.add(node);
      };
    },
    wait(forUs, isOver) {
      const untilUs = stage.nowUs + Math.max(1, forUs);
      while (stage.nowUs < untilUs && isOver?.() !== true) {
        stage.nowUs = Math.min(untilUs, stage.nowUs + stepUs);
        const successor = servers.find((node) => roleOf(node) === "replica");
        if (successor && stage.nowUs - (out.get(primary.node)?.sinceUs ?? stage.nowUs) >= takeoverUs)
          primary = { node: successor, atUs: stage.nowUs };
        for (const one of open.filter(({ dueUs }) => dueUs <= stage.nowUs)) {
          open.splice(open.indexOf(one), 1);
          if (one.moves) primary = { node: successor!, atUs: stage.nowUs };
          stage.listener!.onReturn({ ...one, client: { id: one.client } } as never);
        }
      }
    },
  } satisfies Stage;
  return { stage, faults, offers };
}

function play(names: DisruptionName[], model: Model) {
  const { stage, faults, offers } = createStage(model);
  const times = { timeoutUs, beginsAtUs: 0, takeoverUs: 10_000_000, recoveryUs: 20_000_000 };
  const list = {
    runs: [names],
    index: 0,
    leaders: "asked",
    serverCount: 3,
    entries: servers,
    indispensable: {},
    restUs: 2_000_000,
    lastRestUs: 15_000_000,
    ...times,
    ...model.list,
  };
  const items = Object.fromEntries(
    ["partition", "pause", "kill", "terminate", "power-cut", "recreate"].map((id) => [id, { id, nodes: servers }]),
  );
  const { longestOutageUs } = model;
  const plan = {
    seed: 1,
    servers: servers.filter((node) => !model.unharmed?.includes(node)),
    stores: servers.filter((node) => !model.moved?.includes(node)),
    proxies: [],
    groups: [servers],
    losses: model.losses,
    items,
    startUs: model.podStartUs ?? 0,
    containers:
      model.podStartUs &&
      Object.fromEntries(
        servers.map((node, i) => [node, { longestStopUs: 32_000_000, isReplacedAtStop: true, rolloutPlace: 2 - i }]),
      ),
    longestOutageUs,
    disruptions: list,
  };
  const operations = Array.from({ length: model.writes ?? 1_500 }, (_, i) => ({
    id: `o${i}`,
    client: clients[i % 3]!,
    atUs: 0,
    op: { f: "add" },
  }));
  const markerWrite = model.hasMarkers ? () => ({ f: "mark" }) : undefined;
  const facts = { clients, markerWrite, usesTcp: true, isRead: () => false, readsOfAll: () => [] };
  disruptionDirector(plan as unknown as ReactivePlan, facts)(stage, operations);
  const rows = stage.findings.disruptions!;
  return { faults, offers, rows, results: rows.map(({ resumption }) => resumption), findings: stage.findings };
}

describe("a cluster that fails over after 3 s", () => {
  const model = { takeoverUs: 3_000_000 };

  it("has each disruption aimed at the primary of that moment, and the time measured to within a client's turn", () => {
    const { rows, results } = play(["cut-off", "pause"], model);
    expect(rows.map(({ label, servers }) => `${label}: ${servers}`)).toEqual(["primary is cut off: b", "primary is paused: a"]);
    for (const result of results) {
      expect(result.kind).toBe("resumed");
      expect(Object(result).afterUs).toBeGreaterThanOrEqual(3_000_000);
      expect(Object(result).afterUs).toBeLessThan(3_300_000);
    }
  });

  it("is not interrupted by the restart of a replica", () => {
    const { results, faults } = play(["replica-restart"], model);
    expect(results).toEqual([{ kind: "uninterrupted" }]);
    const [partition, kill] = faults;
    expect([partition!.fault, kill!.fault, kill!.nodes]).toEqual(["partition", "kill", ["a"]]);
    expect(kill!.toUs).toBeLessThan(partition!.toUs!);
  });

  it("is restarted one server at a time, with the primary last, and then all at once", () => {
    const { faults } = play(["rolling-restart", "stop-all"], model);
    expect(faults.flatMap(({ nodes }) => nodes).join("")).toBe("acbabc");
    expect(faults[1]!.fromUs).toBeGreaterThan(faults[0]!.toUs!);
    expect(faults[5]!.fromUs).toBeLessThan(faults[3]!.toUs!);
  });

  it("loses its primary for good, and then restarts a replica", () => {
    const { faults, results, findings } = play(["stays-down", "second-restart"], model);
    expect(faults.map(({ fault, nodes }) => `${fault} ${nodes}`)).toEqual(["gone b", "terminate c"]);
    expect(results.map(({ kind }) => kind)).toEqual(["resumed", "uninterrupted"]);
    expect(findings.hasLostLeader).toBe(true);
  });

  it("is out no longer than longest-outage", () => {
    const { faults, results } = play(["pause"], { ...model, longestOutageUs: 1_000_000 });
    expect(faults[0]!.toUs! - faults[0]!.fromUs).toBeLessThanOrEqual(1_000_000);
    expect(results[0]!.kind).toBe("returned");
  });

  it("spares an excluded server, and says so", () => {
    const { faults, rows, results } = play(["pause", "power-cut"], { ...model, excluded: ["b"] });
    expect(results[0]).toEqual({ kind: "untested", reason: "b is excluded from this fault" });
    expect(rows[1]!.label).toBe("2 of 3 servers lose power");
    expect(faults.flatMap(({ nodes }) => nodes)).toEqual(["a", "c"]);
  });

  it("starts its servers within longest-outage, although one is slow to stop", () => {
    const { faults } = play(["stop-all"], { ...model, longestOutageUs: 3_000_000, shutdownUs: 9_000_000 });
    expect(faults.map(({ fromUs, toUs }) => Math.round((toUs! - fromUs) / 1_000_000))).toEqual([9, 3, 3]);
  });

  it("does not wait for a finished job to stop", () => {
    const { faults } = play(["stop-all"], { ...model, job: "c" });
    expect(faults[0]!.toUs! - faults[0]!.fromUs).toBeLessThan(1_100_000);
  });

  it("waits for the exit of a server when the workload has no writes left", () => {
    const { faults } = play(["rolling-restart"], { ...model, shutdownUs: 9_000_000, writes: 20 });
    expect(faults[0]!.toUs! - faults[0]!.fromUs).toBeGreaterThanOrEqual(9_000_000);
  });

  it("counts unharmed replicas, but does not strike them", () => {
    const { faults, rows, results } = play(["cut-off", "power-cut", "stays-down"], { ...model, unharmed: ["a", "c"] });
    expect(results.map(({ kind }) => kind)).toEqual(["untested", "resumed", "resumed"]);
    expect(rows[1]!.label).toBe("1 of 3 servers lose power");
    expect(faults.flatMap(({ nodes }) => nodes)).toEqual(["b", "b"]);
  });

  it("finds a primary that had no copy in the dry run", () => {
    expect(play(["pause"], { ...model, moved: ["b"] }).rows).toMatchObject([{ servers: ["b"], resumption: { kind: "resumed" } }]);
  });

  it("gets no further disruption while a replica is detached", () => {
    const { faults, results } = play(["pause", "kill"], { ...model, neverRejoins: true });
    expect(faults).toHaveLength(1);
    expect(results[1]).toEqual({ kind: "untested", reason: 'the cluster did not recover within 20s after "primary is paused"' });
  });
});

describe("pods that take 70 s to get ready", () => {
  const model = { takeoverUs: 3_000_000, podStartUs: 70_000_000, list: { recoveryUs: 280_000_000 } };

  it("get their whole grace period, for which no other waits", () => {
    const { faults, rows } = play(["recreate-all"], { ...model, shutdownUs: 30_000_000 });
    expect(faults[0]!.toUs! - faults[0]!.fromUs).toBeGreaterThan(30_000_000);
    expect(faults[1]!.toUs! - faults[1]!.fromUs).toBeLessThan(2_000_000);
    expect(rows).toMatchObject([{ label: "all servers are recreated", resumption: { kind: "resumed" } }]);
  });

  it("start a replica while it is cut off, do not wait long for it, and then send it requests", () => {
    const { faults, offers, results } = play(["replica-recreate", "recreate"], { ...model, shutdownUs: 30_000_000 });
    const [recreation, cut, ofPrimary] = faults;
    expect(faults.map(({ fault, nodes }) => `${fault} ${nodes}`)).toEqual(["recreate a", "partition a", "recreate b"]);
    expect(cut!.fromUs).toBeGreaterThanOrEqual(recreation!.fromUs + 30_000_000);
    expect(cut!.fromUs).toBeLessThan(recreation!.toUs!);
    expect(Math.round((cut!.toUs! - recreation!.toUs!) / 1_000_000)).toBe(35);
    const direct = offers.filter(({ via, atUs }) => via === "a" && atUs > cut!.toUs! && atUs < ofPrimary!.fromUs);
    expect(direct.length).toBeGreaterThanOrEqual(10);
    expect(results.map(({ kind }) => kind)).toEqual(["uninterrupted", "resumed"]);
  });
});

describe("a cluster that never fails over", () => {
  it("takes writes again only when its primary returns", () => {
    expect(play(["pause"], {}).results).toMatchObject([{ kind: "returned", outageUs: 10_000_000 }]);
  });

  it("loses its primary all the same, since that has replicas", () => {
    const { faults, results } = play(["stays-down", "second-restart"], {});
    expect(faults).toMatchObject([{ fault: "gone", nodes: ["b"] }]);
    expect(results).toMatchObject([{ kind: "never" }, { kind: "untested", reason: "writes never resumed" }]);
  });

  it.each([
    [{ hasReplicas: false }, "b has no replica"],
    [
      { list: { indispensable: { b: "clients connect only through it" } } },
      "b cannot be lost, because clients connect only through it",
    ],
  ])("keeps a primary that cannot go", (model, reason) => {
    const { faults, results, findings } = play(["stays-down"], model);
    expect([faults, results, findings.hasLostLeader]).toEqual([[], [{ kind: "untested", reason }], undefined]);
  });
});

it("lists the disruptions of the other runs as not tested", () => {
  const { rows } = play([], { list: { runs: [["kill"], ["power-cut"]] } });
  expect(rows[1]).toEqual({
    name: "power-cut",
    label: "all servers lose power",
    servers: [],
    resumption: { kind: "untested", reason: "seed 2 was not run" },
  });
});

describe("the disruptions of an administrator", () => {
  const refused = (reason: string) => ({ outcome: "fail", reason });

  it("count a switchover only if another server has taken over", () => {
    expect(play(["switchover"], { administer: () => "moves" }).rows).toMatchObject([
      { label: "planned switchover", servers: ["b"], resumption: { kind: "uninterrupted" } },
    ]);
    expect(play(["switchover"], { administer: () => ({}) }).results).toEqual([
      { kind: "untested", reason: "no other server took over" },
    ]);
  });

  it("retry a switchover that is refused, up to five times", () => {
    const reasons = ["no candidate yet", "no candidate yet"];
    const later = play(["switchover"], { administer: () => (reasons.length > 0 ? refused(reasons.pop()!) : "moves") });
    expect(later.results).toEqual([{ kind: "uninterrupted" }]);
    let attempts = 0;
    const never = play(["switchover"], { administer: () => ({ ...refused("no right"), output: attempts++ }) });
    expect([attempts, never.results]).toEqual([5, [{ kind: "untested", reason: "no right" }]]);
  });

  it("perform the routine first, recycle the log while the replica is down, and ask for a copy when it is back", () => {
    const ops: Record<string, unknown>[] = [];
    const administer = (op: Record<string, unknown>) => ({ output: ops.push(op) === 2 ? 41 : { isSeen: true } });
    const { rows } = play(["falls-behind"], { administer, list: { routine: ["checkpoint"] } });
    expect(ops).toMatchObject([
      { f: "checkpoint", out: [] },
      { f: "recycle-log", server: "a", out: ["a"] },
      { f: "check-copy", server: "a", before: 41, out: [] },
    ]);
    expect(rows).toMatchObject([{ label: "replica falls far behind", servers: ["a"], copy: { isSeen: true } }]);
  });

  it("claim no copy if the log was not recycled, or the replica does not return", () => {
    const [row] = play(["falls-behind"], { administer: () => refused("no right") }).rows;
    expect([row!.resumption, row!.copy]).toEqual([{ kind: "untested", reason: "no right" }, undefined]);
    const stuck = play(["falls-behind"], { administer: () => ({ output: { isSeen: true } }), neverRejoins: true });
    expect(stuck.rows[0]).not.toHaveProperty("copy");
  });

  it("keep the replica down no longer than `longest-outage`", () => {
    const { faults, rows } = play(["falls-behind"], {
      administer: () => ({ output: { isSeen: true } }),
      longestOutageUs: 600_000,
    });
    expect(faults[0]!.toUs! - faults[0]!.fromUs).toBeLessThanOrEqual(600_000);
    expect(rows[0]!.resumption.kind).toBe("untested");
  });
});

describe("a run that times the takeover", () => {
  const shortest = { takeoverUs: 1_000_000, recoveryUs: 20_000_000 };
  function timed(model: Model, bystanders: string[] = []) {
    const list = { takeoverUs: 90_000_000, timing: { shortest, bystanders } };
    const { faults, findings } = play(["cut-off", "pause"], { ...model, list });
    return { takeover: findings.takeover, seconds: faults.map(({ fromUs, toUs }) => Math.round((toUs! - fromUs) / 1_000_000)) };
  }

  it("finds one that takes longer than later outages would wait without it", () => {
    expect(timed({ takeoverUs: 40_000_000 }).takeover).toEqual({ afterUs: 65_536_000 });
  });

  it("waits for long only once if nothing takes over", () => {
    expect(timed({})).toEqual({ takeover: {}, seconds: [90, 10] });
  });

  it("concludes nothing from a cut that leaves the primary a link to another server", () => {
    expect(timed({}, ["proxy"])).toEqual({ takeover: {}, seconds: [90, 90] });
  });

  it("has no result if the primary is spared", () => {
    expect(timed({ excluded: ["b"] })).toEqual({ takeover: undefined, seconds: [] });
  });
});

describe("a row that was not tested", () => {
  const omissions = (names: DisruptionName[], model: Model) => play(names, model).rows.map(({ omission }) => omission);

  it("says whether another run can make up for it, or it does not apply", () => {
    expect(omissions(["pause", "kill"], { takeoverUs: 3_000_000, neverRejoins: true })).toEqual([undefined, "skipped"]);
    expect(omissions(["pause"], { excluded: ["b"] })).toEqual(["inapplicable"]);
    expect(omissions(["stays-down", "second-restart"], {})).toEqual([undefined, undefined]);
    expect(omissions(["switchover"], { administer: () => ({}) })).toEqual([undefined]);
  });

  it("names the servers that `connect` lacks", () => {
    const [row] = play(["stays-down"], { list: { indispensable: { b: "so" }, unnamed: ["a", "c"] } }).rows;
    expect([row!.omission, row!.unnamed]).toEqual([undefined, ["a", "c"]]);
  });

  it("is the first of the run that makes up for it", () => {
    const { faults, rows } = play(["pause", "kill", "power-cut"], { list: { first: "kill" } });
    expect(faults.map(({ fault }) => fault)).toEqual(["kill", "power-cut"]);
    expect(rows.map(({ seed }) => seed)).toEqual([undefined, 1, 1]);
  });
});

it("counts an interruption from the fault's end, unless another server should take over or has done so", () => {
  const afterFaultUs = (name: DisruptionName, model: Model) => play([name], model).rows[0]!.afterFaultUs;
  const claimed = { list: { claimsFailover: true } };
  expect(afterFaultUs("pause", {})).toBeLessThan(timeoutUs);
  expect(afterFaultUs("power-cut", claimed)).toBeLessThan(timeoutUs);
  expect(afterFaultUs("pause", claimed)).toBeUndefined();
  expect(afterFaultUs("pause", { takeoverUs: 3_000_000 })).toBeUndefined();
});

it("cuts the power at the moment of an acknowledgement", () => {
  const { faults, offers } = play(["power-cut"], {});
  const { fromUs } = faults[0]!;
  expect(offers.findLast(({ atUs }) => atUs < fromUs)!.atUs + stepUs).toBe(fromUs);
});

describe("an outage after a recovery", () => {
  function secondsOf(names: DisruptionName[], from: number, to: number, model: Model = {}) {
    const { results } = play(names, { ...model, relapse: [from * 1e6, to * 1e6] });
    return results.map((one) => (one.kind === "resumed" ? Math.round(one.afterUs / 1e6) : one.kind));
  }

  it("counts in its own row, to its end", () => {
    expect(secondsOf(["kill", "replica-restart"], 2, 8)).toEqual([6, "uninterrupted"]);
  });

  it("counts if it begins within the last rest", () => {
    expect([secondsOf(["kill"], 14, 20), secondsOf(["kill"], 19, 25)]).toEqual([[6], [0]]);
  });

  it("counts as late if the following rows do not apply", () => {
    expect(secondsOf(["kill", "replica-restart"], 14, 20, { hasReplicas: false })).toEqual([6, "untested"]);
  });

  it("ends the run's disruptions if it lasts", () => {
    expect(secondsOf(["kill", "pause"], 2, 999)).toEqual(["never", "untested"]);
  });

  it("is not made up when the workload has no writes left", () => {
    expect(play(["kill"], { writes: 30 }).results).toMatchObject([{ kind: "resumed" }]);
  });

  it("is marked as not tested if the writes end before the rest does", () => {
    const marks = [30, 1_500].map((writes) => play(["kill"], { writes }).rows[0]!.hasShortRest);
    expect(marks).toEqual([true, undefined]);
  });
});

describe("a primary that returns during the failover", () => {
  it.each([1e6, 9e6])("is restarted just after, and then just before, a promotion that takes %d µs", (takeoverUs) => {
    const { faults, results } = play(["returns-in-failover"], { takeoverUs });
    const lateUs = faults[0]!.toUs! - faults[0]!.fromUs - takeoverUs;
    expect(lateUs).toBeGreaterThanOrEqual(0);
    expect(lateUs).toBeLessThanOrEqual(200_000);
    const earlyUs = takeoverUs - (faults[1]!.toUs! - faults[1]!.fromUs);
    expect(earlyUs).toBeGreaterThan(100_000);
    expect(earlyUs).toBeLessThan(400_000);
    expect(faults.flatMap(({ nodes }) => nodes)).toEqual(["b", "a"]);
    expect(results).toMatchObject([{ kind: "resumed" }]);
  });

  it("gets its second try if a back-off has delayed the first", () => {
    const { faults } = play(["returns-in-failover"], { takeoverUs: 4e6, backOffUs: 10e6 });
    expect(faults.flatMap(({ nodes }) => nodes)).toEqual(["b", "a"]);
    expect(faults[1]!.toUs! - faults[1]!.fromUs).toBeGreaterThan(3.5e6);
  });

  it("is down no longer than longest-outage", () => {
    const { faults, results } = play(["returns-in-failover"], { longestOutageUs: 1e6 });
    expect(faults[0]!.toUs! - faults[0]!.fromUs).toBeLessThanOrEqual(1e6);
    expect(results).toMatchObject([{ kind: "returned" }]);
  });

  it.each([{ needsLeader: true }, { indispensable: { b: "so" } }])("is spared with %o", (list) => {
    const { faults, rows } = play(["returns-in-failover"], { list });
    expect([faults, rows[0]!.omission]).toEqual([[], "inapplicable"]);
  });
});

describe("a replica", () => {
  const names: DisruptionName[] = ["stays-down", "replica-stays-down", "second-restart"];
  const list = { indispensable: { b: "so" } };

  it("stays down for a primary that cannot be lost, which then restarts", () => {
    const { faults, rows, findings } = play(names, { list, losses: ["c"] });
    expect(faults.map(({ fault, nodes }) => `${fault} ${nodes}`)).toEqual(["gone c", "terminate b"]);
    expect(rows.slice(1).map(({ label }) => label)).toEqual(["replica stays down", "primary restarts meanwhile"]);
    expect(findings.hasLostLeader).toBeUndefined();
  });

  it("is spared if writes may need it, or if the primary is gone", () => {
    expect(play(names, { list, losses: [] }).faults).toEqual([]);
    const { faults } = play(names, { takeoverUs: 1e6, losses: servers });
    expect(faults.filter(({ fault }) => fault === "gone")).toHaveLength(1);
  });
});

it("sends markers beside the workload's writes, and not in their place", () => {
  const countOf = (kind: string, hasMarkers: boolean) =>
    play(["kill"], { hasMarkers }).offers.filter(({ f }) => f === kind).length;
  expect(countOf("add", true)).toBe(countOf("add", false));
  expect(countOf("mark", true)).toBeGreaterThan(countOf("add", true) / 4);
});
