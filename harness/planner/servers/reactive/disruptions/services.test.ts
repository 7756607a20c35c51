/** The rows of a service, on a model of two web servers and a database whose times are known. */

import { describe, expect, it } from "vitest";
import { madeUpBy, makeUpSeedOf, type RowName } from "../../../../check/servers/disruptions.ts";
import { disruptionFigures } from "../../../../run/metrics/figures.ts";
import type { Findings, ReactivePlan } from "../../../../worlds/scenario.ts";
import type { Stage, StageListener } from "../../../../worlds/servers/stage.ts";
import { disruptionDirector } from "./director.ts";
import { serviceRuns } from "./services.ts";

const [second, stepUs] = [1_000_000, 10_000];
const fronts = ["web-1", "web-2"];
const nodes = [...fronts, "db"];
const services = [
  { name: "web", nodes: fronts },
  { name: "db", nodes: ["db"] },
];
const itemsOf = (...words: string[]) => Object.fromEntries(words.map((id) => [id, { id, nodes }]));
const items = itemsOf("kill", "terminate", "recreate", "partition");

/** `fails` gets a request's server, and the time since the end of the fault. That is negative while the fault lasts. */
function play(
  name: RowName,
  fails: (server: string, sinceUs: number) => boolean,
  {
    spared = [] as string[],
    failureUs = 0,
    latencyUs = 0,
    staysUnready = false,
    losesOpen = false,
    containers = undefined as unknown,
  } = {},
) {
  const faults: { fault: string; params: Record<string, unknown>; toUs?: number }[] = [];
  const open = new Map<Parameters<StageListener["onReturn"]>[0], number>();
  const isDown = (node: string) => faults.some(({ params, toUs }) => !toUs && [params["nodes"]].flat().includes(node));
  const stage = {
    nowUs: 0,
    listener: undefined as StageListener | undefined,
    findings: {} as Findings,
    isDown,
    isUp: (node) => !isDown(node),
    isReady: (node) => !isDown(node) && !(staysUnready && faults.length > 0 && node === "web-2"),
    standingOf: () => "member",
    permits: () => true,
    offer({ id, client, via }): void {
      const last = faults.at(-1);
      const hasFailed = last !== undefined && fails(via!, stage.nowUs - (last.toUs ?? Number.POSITIVE_INFINITY));
      for (const from of ["web-2", ...spared]) stage.listener!.onSend(from, "db", { bytes: "query" });
      const dueUs = stage.nowUs + (hasFailed ? failureUs : latencyUs);
      open.set({ id, client: { id: client } as never, outcome: hasFailed ? "info" : "ok" }, dueUs);
    },
    begin(fault) {
      const record: (typeof faults)[number] = { ...fault };
      faults.push(record);
      if (losesOpen) for (const one of open.keys()) Object.assign(one, { outcome: "info" });
      return (): void => {
        record.toUs = stage.nowUs;
      };
    },
    wait(forUs, isOver): void {
      const untilUs = stage.nowUs + Math.max(1, forUs);
      while (stage.nowUs < untilUs && isOver?.() !== true) {
        stage.nowUs = Math.min(untilUs, stage.nowUs + stepUs);
        for (const [one, dueUs] of open) if (dueUs <= stage.nowUs && open.delete(one)) stage.listener!.onReturn(one);
      }
    },
  } satisfies Stage;
  const times = { timeoutUs: 2 * second + latencyUs, beginsAtUs: 0, recoveryUs: 60 * second, restUs: second, lastRestUs: second };
  const disruptions = { ...times, runs: [[name]], index: 0, services, spared, leaders: "none", entries: fronts };
  const plan = { seed: 1, servers: nodes, proxies: [], groups: [], items, disruptions, containers } as unknown as ReactivePlan;
  const facts = { clients: ["c1", "c2", "c3"], usesTcp: true, isRead: () => false, readsOfAll: () => [] };
  disruptionDirector(plan, facts)(stage, [{ id: "1", client: "c1", atUs: 0, op: { f: "request" } }]);
  const row = stage.findings.disruptions![0]!;
  const figures = Object.fromEntries(disruptionFigures([row]).map(({ figure, value }) => [figure, value]));
  return { row, faults, figures };
}

describe("the list", () => {
  it("has one run for each service, with the front last", () => {
    expect(serviceRuns({ services, fronts, items })).toEqual([
      ["db:restart", "db:kill", "db:recreate", "db:cut-off", "db:outage"],
      ["web:restart", "web:kill", "web:recreate", "web:cut-off"],
    ]);
  });

  it("has only the faults that the scenario supports", () => {
    expect(serviceRuns({ services, fronts, items: itemsOf("partition") })).toEqual([["db:cut-off"], ["web:cut-off"]]);
  });

  it("has the rows of a host failure last, also among the make-up seeds", () => {
    const all = [...services, { name: "worker", nodes: ["worker"] }];
    const runs = serviceRuns({ services: all, fronts, items: itemsOf("partition"), hostFailure: { listeners: nodes } });
    expect(runs).toEqual([
      ["db:cut-off", "db:host-loss", "db:interrupted-start"],
      ["worker:cut-off", "worker:interrupted-start"],
      ["web:cut-off", "web:interrupted-start"],
    ]);
    expect(makeUpSeedOf("web:cut-off", runs.flat())).toBe(1_000_003);
  });

  it.each([5, 6, 50])("chains %i services into five runs, and can make up for each row", (count) => {
    const many = Array.from({ length: count }, (_, i) => ({ name: `s${i}`, nodes: [`s${i}`] }));
    const runs = serviceRuns({ services: many, fronts: [], items });
    const table = runs.flat();
    expect([runs.length, new Set(table).size]).toEqual([5, 5 * count]);
    expect(table.map((name) => madeUpBy(makeUpSeedOf(name, table), table))).toEqual(table);
  });
});

describe("a row", () => {
  it("counts from the fault's end if nothing else can serve", () => {
    const { row, figures } = play("db:outage", (_server, sinceUs) => sinceUs < second);
    expect(row).toMatchObject({ label: "db: is down for 1m", resumption: { kind: "returned", afterUs: 61 * second + stepUs } });
    expect(figures).toEqual({ "requests-resume": second + stepUs, "failed-requests": 10, "no-failures-in": 86 });
    expect(row.requests!.failed).toBeGreaterThan(50);
  });

  it("counts in full if another replica should serve, and kills the busiest", () => {
    const { row, figures } = play("web:kill", (_server, sinceUs) => sinceUs < second);
    expect(row).toMatchObject({ label: "web: one is killed", servers: ["web-2"] });
    expect(figures).toEqual({ "requests-resume": 1_100_000 + stepUs, "failed-requests": 11, "no-failures-in": 11 });
  });

  it.each(fronts)("says never if only %s keeps failing", (broken) => {
    const { row } = play("db:kill", (server) => server === broken);
    expect(row.resumption.kind).toBe("never");
    expect(row.requests!.failed).toBeLessThan(row.requests!.sent);
  });

  it("says never if a proxy keeps sending a few requests to a broken replica", () => {
    let count = 0;
    expect(play("db:kill", () => ++count % 12 === 0).row.resumption.kind).toBe("never");
  });

  it("lets a pool fail once for each dead connection", () => {
    let dead = 20;
    const { row, figures } = play("db:kill", (_server, sinceUs) => sinceUs < 0 || dead-- > 0);
    expect([row.resumption.kind, figures["failed-requests"]]).toEqual(["resumed", 20]);
  });

  it("leaves out an interruption that ends before its fault does", () => {
    let left = 30;
    expect(play("db:outage", () => left-- > 0).figures).toEqual({
      "requests-resume": stepUs,
      "failed-requests": 0,
      "no-failures-in": 30,
    });
  });

  it("does not say never because one of its last requests times out", () => {
    const { sent } = play("db:kill", () => false).row.requests!;
    let count = 0;
    const { row } = play("db:kill", () => ++count === sent - 1, { failureUs: 2 * second });
    expect(row).toMatchObject({ resumption: { kind: "resumed" }, requests: { failed: 1 } });
  });

  it.each([1, 10, 60])("does not count a usual response time of %i s", (seconds) => {
    const slow = { latencyUs: seconds * second };
    expect(play("web:restart", () => false, slow).row.resumption.kind).toBe("uninterrupted");
    const { figures } = play("db:outage", (_server, sinceUs) => sinceUs < second, slow);
    expect(figures["requests-resume"]).toBeGreaterThanOrEqual(second);
    expect(figures["requests-resume"]).toBeLessThan(1.5 * second);
    expect(play("db:kill", (server) => server === "web-1", slow).row.resumption.kind).toBe("never");
  });

  it("does not count the time for which a request was open before the fault", () => {
    const slow = { latencyUs: 10 * second, losesOpen: true };
    const { figures } = play("db:outage", (_server, sinceUs) => sinceUs < second, slow);
    expect(figures["requests-resume"]).toBeGreaterThanOrEqual(second);
    expect(figures["requests-resume"]).toBeLessThan(1.5 * second);
  });

  it("says what has not recovered while the requests succeed", () => {
    expect(play("web:restart", () => false, { staysUnready: true }).row.caveat).toBe("the rollout stalled");
    expect(play("web:kill", () => false, { staysUnready: true }).row.caveat).toBe("web-2 was not ready");
    expect(play("web:kill", () => false).row.caveat).toBeUndefined();
  });

  it("recreates the replicas one after the other", () => {
    const { row, faults } = play("web:recreate", () => false);
    expect(faults.map(({ fault, params }) => `${fault} ${params["nodes"]}`).sort()).toEqual(["recreate web-1", "recreate web-2"]);
    expect(row).toMatchObject({ resumption: { kind: "uninterrupted" }, requests: { failed: 0 } });
  });

  it.each([
    ["web:restart", "web: all stop and start", ["terminate web-1", "terminate web-2", "terminate db"]],
    ["web:recreate", "web: all are recreated", ["recreate web-1 db", "recreate web-2 db"]],
  ] as const)("stops the replicas of Compose together in %s, and then counts from their return", (name, label, expected) => {
    const web = { stopsWithReplicas: true, dependents: ["db"], longestStopUs: second };
    const containers = { "web-1": web, "web-2": web, db: { longestStopUs: second } };
    const { row, faults } = play(name, (_server, sinceUs) => sinceUs < 0, { containers });
    expect(faults.map(({ fault, params }) => [fault, params["nodes"], params["dependents"] ?? []].flat().join(" "))).toEqual(
      expected,
    );
    expect(faults[0]!.toUs).toBe(faults[1]!.toUs);
    expect(row).toMatchObject({ label, requests: { failedAfterFault: 0 } });
  });

  it("claims no cut while a spared server still uses the service", () => {
    expect(play("db:cut-off", () => false).faults).toHaveLength(1);
    expect(play("db:cut-off", () => false, { spared: ["worker"] }).row.omission).toBe("inapplicable");
  });
});
