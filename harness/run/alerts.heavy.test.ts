/** `observe` and `alerts` on a small protocol, from the scenario's text to scores, violations and the files of a report. */

import { describe, expect, it } from "vitest";
import { faults } from "../faults/index.ts";
import type { Protocol } from "../protocol.ts";
import { reportedRun } from "../report/reported-run.ts";
import { metricsOfRun } from "../report/telemetry/metrics.ts";
import { openMetrics } from "../report/telemetry/openmetrics.ts";
import { type Catalogue, loadScenario, writeExplicit } from "../scenario/index.ts";
import { workloads } from "../workloads/index.ts";
import { shrink } from "./failure/shrink/shrink.ts";
import { prepare } from "./prepare.ts";
import { runOnce, runTraced } from "./simulate.ts";

const echo: Protocol = {
  name: "echo",
  description: "answers every request, and counts it",
  paper: "",
  roles: [{ name: "server", min: 1, default: 1 }],
  workloads: ["requests"],
  transport: "datagram",
  client: { target: "any", tryMs: 200, timeoutMs: 200, retry: false },
  tolerates: () => ({ wiped: 0 }),
  invariants: [],
  mutants: [],
  create: (ctx) => ({
    onMessage() {
      throw new Error("a scrape has reached the protocol");
    },
    onRequest(request) {
      ctx.count("requests_total");
      ctx.gauge("memory_bytes", 1);
      ctx.gauge("last_request_seconds", ctx.now() / 1_000);
      ctx.reply(request, "done");
    },
  }),
};
const catalogue: Catalogue = { protocols: [echo], workloads, faults };

const down = "{ alert: Down, expr: up == 0, for: 5s }";
const demand = "alerts: { Down: { when: errors above 20% for 5s, fires-within: 10s, clears-within: 5s } }";
const outage = "faults: [{ crash: any, at: 20s, for: 20s }]";

function prepared(rules: string, ...lines: string[]) {
  const more = lines.filter((line) => line.startsWith("detectors")).join();
  const text = [
    "protocol: echo\nclients: 2\nworkload: { requests: { operations: 240, within: 1m } }",
    `observe: { scrape: { every: 1s }, rules: { groups: [{ name: g, rules: [${rules}] }] }, ${more} }`,
    ...lines.filter((line) => line !== more),
  ];
  return prepare(loadScenario(text.join("\n"), "echo.yaml", catalogue), catalogue);
}

const scoresOf = (...args: Parameters<typeof prepared>) => Object.fromEntries(runOnce(prepared(...args), 1).alerts!.alerts);

it("judges neither alerts nor availability in a run that ends when its cluster has formed", () => {
  const always = prepared("{ alert: Up, expr: up == 1 }", "alerts: { Up: silent }");
  const plan = always.plan(1);
  expect(runOnce(always, 1, { plan })).toMatchObject({ verdict: "invalid", figures: { unavailable: [expect.any(Number)] } });
  const forming = runOnce(always, 1, { plan: { ...plan, start: "forming" } });
  expect(forming).toMatchObject({ verdict: "valid", figures: { unavailable: [] } });
});

describe("the monitor", () => {
  it.each(["crash: any, for: 20s", "pause: any, for: 20s", "partition: any, for: 20s", "partition: monitor, for: 20s"])(
    "cannot scrape during %s",
    (fault) => expect(scoresOf(down, `faults: [{ ${fault}, at: 20s }]`)["Down"]).toMatchObject({ fired: 1 }),
  );

  it("shows reports no state, which would hold every page that it has scraped", () => {
    const own = runTraced(prepared(down), 1).states.filter(({ node }) => node === "monitor");
    expect(own.flatMap(({ changed }) => Object.keys(changed))).toEqual([]);
  });

  it("is left out by `any`, `minority` and `all`", () => {
    const { plan } = prepared(
      down,
      "nodes: 3\nfaults: [{ pause: any, every: 1s }, { pause: minority, every: 1s }, { pause: all }]",
    );
    expect(new Set(plan(1).faults.flatMap(({ params }) => params["nodes"]))).toEqual(new Set(["n1", "n2", "n3"]));
  });

  it("has the time of the nodes' clocks", () => {
    const rules = "{ alert: Agrees, expr: abs(time() - last_request_seconds) < 10 }";
    expect(scoresOf(rules)["Agrees"]).toMatchObject({ fired: 1 });
  });

  it("fires nothing while it is down itself", () => {
    const both = "faults: [{ crash: [n1, monitor], at: 20s, for: 20s }]";
    expect(runOnce(prepared(down, demand, outage), 1).verdict).toBe("valid");
    expect(runOnce(prepared(down, demand, both), 1).violation).toMatchObject({ check: "alerts", code: "alert-missed" });
  });
});

it("shrinks a false alarm to its one fault, keeps the traffic, and replays it from its file", () => {
  const noisy = prepared(
    down,
    demand,
    "faults: [{ partition: monitor, at: 20s, for: 20s }, { slow-link: any, extra: 1ms, at: 2s, for: 5s }]",
  );
  const small = shrink(noisy, catalogue, 1, runOnce(noisy, 1));
  const { faults: left, operations, healAtUs } = small.scenario.explicit!.plan;
  expect(left.map(({ fault, forUs }) => [fault, forUs! < 10e6])).toEqual([["partition", true]]);
  expect(operations).toEqual(noisy.plan(1).operations.filter(({ atUs }) => atUs < healAtUs));
  const again = runTraced(prepare(loadScenario(writeExplicit(small.scenario, catalogue), "c.yaml", catalogue), catalogue), 1);
  expect([again.digest, again.violation?.code]).toEqual([small.run.digest, "alert-false"]);
  expect(again.observed!.story!.at(-1)!.text).toBe("Down is a false alarm");
});

it("names the rules that a run proves nothing about, and the blind spot", () => {
  const rules = [
    "{ alert: Long, expr: up == 0, for: 5m }",
    "{ alert: Typo, expr: 'rate(request_total[5s]) == 0' }",
    `{ alert: OtherJob, expr: 'absent(up{job="etcd"})' }`,
    "{ alert: Memory, expr: memory_bytes > 0 }",
  ];
  const { verdict, alerts } = runOnce(prepared(rules.join(), "alerts: { others: silent }", outage), 1);
  expect(verdict).toBe("valid");
  expect(alerts!.alerts.map(([, { why }]) => why)).toEqual([
    "its lookback window and pending period add up to 5m, which is longer than the run",
    "the series request_total never existed (did you mean requests_total?)",
    'a series up{job="etcd"} never existed (its job is server; "scrape" can name another)',
    "it reads memory_bytes, and CPU and memory are not simulated",
  ]);
  expect(alerts!.firstBlindSpots).toMatchObject([{ seed: 1, faults: [expect.stringContaining("crash")] }]);
  expect(runOnce(prepared(down, outage), 1).alerts!.blindSpots).toBe(0);
});

it("scores detectors like rules: each finds an outage, and none fires without one", () => {
  const detectors =
    "detectors: { Fixed: { watch: up, below: 1 }, Average: { watch: up, moving-average: 8s }, Learned: { learn: 3 } }";
  const [healthy, hurt] = [scoresOf(down, detectors), scoresOf(down, detectors, outage)];
  for (const name of ["Fixed", "Average", "Learned"]) {
    expect(healthy[name], name).toMatchObject({ fired: 0, unproven: 0 });
    expect(hurt[name], name).toMatchObject({ due: 1, missed: 0, falseAlarms: 0 });
  }
});

it("writes the monitor's series as OpenMetrics, where a counter starts again after a crash", () => {
  const own = prepared(down, outage);
  const lines = openMetrics(metricsOfRun(reportedRun(own.scenario, runTraced(own, 1)))).split("\n");
  const counts = lines.filter((line) => line.startsWith("requests_total{")).map((line) => Number(line.split(" ")[1]));
  expect(counts.filter((count, i) => count < counts[i - 1]!)).toHaveLength(1);
  expect(lines).toContain("# TYPE requests counter");
  expect(lines.slice(-2)).toEqual(["# EOF", ""]);
});
