/** The same alerts go to the real Alertmanager and to ours, under generated routes and inhibitions. Both must page at the same times. */

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { Alertmanager } from "./alertmanager.ts";
import { readAlertmanagerFile } from "./alertmanager-file.ts";
import { formatLabels, type Labels } from "./labels.ts";

const program = ["prometheus-alertmanager", "alertmanager"].find((name) => spawnSync(name, ["--version"]).status === 0);
if (program === undefined) console.warn("Alertmanager is not installed, so ours is not compared with it.");

/** Times are steps. Alerts come and go at even steps, and groups are flushed at odd ones, so that no two things race. */
const lastStep = 22;
const even = (min: number, max: number) => fc.integer({ min: min / 2, max: max / 2 }).map((half) => 2 * half);

const matchers = fc.subarray(['severity="page"', "severity != page", 'alertname=~"A|B"', "alertname !~ A", 'zone=""', "zone=x"], {
  maxLength: 2,
});
const settings = {
  receiver: fc.constantFrom("one", "two", "nobody"),
  // An empty list is left out: older versions take it for none.
  group_by: fc.constantFrom(["team"], ["alertname"], ["zone", "severity"], ["..."]),
  group_wait: fc.constantFrom(1, 3, 5),
  group_interval: even(2, 8),
  continue: fc.boolean(),
  matchers,
};
const leaf = fc.record(settings, { requiredKeys: ["continue"] });
const branch = fc.record({ ...settings, routes: fc.array(leaf, { maxLength: 2 }) }, { requiredKeys: ["continue"] });
const alert = fc.record({
  labels: fc.record(
    { alertname: fc.constantFrom("A", "B", "C"), severity: fc.constantFrom("page", "warn"), zone: fc.constantFrom("x", "y") },
    { requiredKeys: ["alertname", "severity"] },
  ),
  /** When it fires and clears, once or twice. */
  steps: fc.uniqueArray(even(0, lastStep), { minLength: 2, maxLength: 4 }),
});
/** The label `team` keeps the cases apart, so that one process takes all. */
const teams = fc.sample(
  fc.record({
    routes: fc.array(branch, { minLength: 2, maxLength: 3 }),
    inhibitions: fc.array(
      fc.record({ source_matchers: matchers, target_matchers: matchers, equal: fc.subarray(["zone", "alertname"]) }),
      { maxLength: 2 },
    ),
    alerts: fc.uniqueArray(alert, { minLength: 2, maxLength: 6, selector: ({ labels }) => formatLabels(labels) }),
  }),
  { seed: Number(process.env["SEEDQUAKE_SEED"] ?? 1), numRuns: 100 },
);

/**
 * Older versions keep a group for up to 30 s after its last alert, so no alert may come to a group that has been empty. Either each has
 * a twin that stays, or none comes after the first has gone.
 */
const firings = teams.flatMap(({ routes, alerts }, team) => {
  const all = alerts.flatMap(({ labels, steps }) => {
    const sorted = steps.toSorted((a, b) => a - b);
    const own: Labels = { ...labels, team: `t${team}` };
    return sorted.flatMap((from, i) => (i % 2 === 0 && i + 1 < sorted.length ? [{ labels: own, from, to: sorted[i + 1]! }] : []));
  });
  if (team % 2 === 0 || JSON.stringify(routes).includes("...")) return all.filter(({ from }) => all.every(({ to }) => from < to));
  return [...all, ...all.map(({ labels, from }, i) => ({ labels: { ...labels, twin: `${i}` }, from, to: lastStep }))];
});
firings.sort((a, b) => a.from - b.from);

function configOf(stepMs: number, url: string): string {
  const config = {
    route: {
      receiver: "one",
      group_wait: 3,
      group_interval: 4,
      routes: teams.map(({ routes }, team) => ({ matchers: [`team=t${team}`], routes })),
    },
    inhibit_rules: teams.flatMap(({ inhibitions }, team) =>
      inhibitions.map((one) => ({
        ...one,
        source_matchers: [...one.source_matchers, `team=t${team}`],
        target_matchers: [...one.target_matchers, `team=t${team}`],
      })),
    ),
    receivers: [...["one", "two"].map((name) => ({ name, webhook_configs: [{ url }] })), { name: "nobody" }],
  };
  // Routes with equal matchers would share their log of notifications, so each gets one more that always matches.
  let count = 0;
  const distinct = (route: { readonly matchers?: readonly string[] }) => ({
    ...route,
    matchers: [...(route.matchers ?? []), `team!=r${count++}`],
  });
  return JSON.stringify(config, (key, value) =>
    key === "group_wait" || key === "group_interval" ? `${value * stepMs}ms` : key === "routes" ? value.map(distinct) : value,
  );
}

interface Notification {
  readonly step: number;
  readonly groupKey: string;
  readonly alerts: readonly { readonly status: string; readonly labels: Labels }[];
}

async function listening(server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function realNotifications(stepMs: number): Promise<readonly Notification[]> {
  const notifications: Notification[] = [];
  let startMs = 0;
  const receiver = createServer(async (request, response) => {
    // A notification is late and never early.
    const step = Math.floor((Date.now() - startMs) / stepMs + 0.05);
    notifications.push({ ...((await json(request)) as Notification), step });
    response.end();
  });
  const folder = mkdtempSync(join(tmpdir(), "seedquake-alertmanager-"));
  writeFileSync(join(folder, "config.yml"), configOf(stepMs, `http://${await listening(receiver)}/`));
  const spare = createServer();
  const address = await listening(spare);
  await once(spare.close(), "close");
  const flags = [
    "--config.file=config.yml",
    "--storage.path=data",
    `--web.listen-address=${address}`,
    "--cluster.listen-address=",
  ];
  const server = spawn(program!, flags, { cwd: folder, stdio: "ignore" });
  const exited = once(server, "exit");
  try {
    const post = (alerts: readonly object[]) =>
      fetch(`http://${address}/api/v2/alerts`, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify(alerts),
      });
    await expect.poll(async () => (await post([])).status, { timeout: 60_000 }).toBe(200);
    startMs = Date.now() + stepMs;
    const timeOf = (step: number): Date => new Date(startMs + step * stepMs);
    for (let step = 0; step <= lastStep; step += 2) {
      await sleep(timeOf(step).getTime() - Date.now());
      // As Prometheus does: an alert is valid for long, and is sent again when it is resolved.
      const alerts = firings
        .filter(({ from, to }) => from === step || to === step)
        .map(({ labels, from, to }) => ({ labels, startsAt: timeOf(from), endsAt: timeOf(to === step ? to : 1_000) }));
      expect((await post(alerts)).status).toBe(200);
    }
    return notifications;
  } finally {
    server.kill("SIGKILL");
    await exited;
    receiver.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

function ourPages() {
  const { routing, problems } = readAlertmanagerFile(configOf(1, "http://127.0.0.1/"));
  expect(problems).toEqual([]);
  const manager = new Alertmanager(routing!);
  for (const { labels, from, to } of firings) manager.receive(labels, from, to);
  manager.advance(lastStep);
  return manager.held;
}

/** The alerts that the two page at different steps. */
function differences(notifications: readonly Notification[]): readonly string[] {
  return ourPages().flatMap(({ labels, fromMs: from, toMs: to, pagedMs: ours }) => {
    const name = formatLabels(labels);
    const tells = ({ alerts }: Notification) =>
      alerts.some((one) => one.status === "firing" && formatLabels(one.labels) === name);
    const real = notifications.find((one) => one.step > from && one.step < to && tells(one))?.step;
    // It came back before anybody was told that it had gone.
    const before = new Map(notifications.filter(({ step }) => step < from).map((one) => [one.groupKey, one]));
    const agrees = ours !== undefined && ours < from ? [...before.values()].some(tells) : ours === real;
    return agrees ? [] : [`${name} from ${from} to ${to}: paged at ${real}, ours at ${ours}`];
  });
}

it.runIf(program)("pages when the real one does", async () => {
  const obstacles = ourPages().map(({ pagedMs, obstacle }) => (pagedMs === undefined ? obstacle : "pages"));
  for (const what of ["pages", "inhibited", "nobody", "group_wait", "next notification"])
    expect(obstacles.join()).toContain(what);
  // A busy machine may be a step late, and then gets longer steps. A true difference stays.
  let found: readonly string[] = [];
  for (const stepMs of [400, 1_500, 4_000]) {
    found = differences(await realNotifications(stepMs));
    if (found.length === 0) break;
  }
  expect(found).toEqual([]);
});
