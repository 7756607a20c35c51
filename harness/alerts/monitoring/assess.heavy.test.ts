/** Verdicts on whole runs. The monitor's log is written here from the clients' operations, so hundreds of runs take a second. */

import { describe, expect, it } from "vitest";
import type { FaultPeriod, MonitorEntry, Recording } from "../../check/checkers/recording.ts";
import { compileObservation } from "../../scenario/values/observe.ts";
import { assess } from "./assess.ts";
import { detectingOf } from "./detectors.ts";

const minute = 60_000;

/** A fault of the one service. Times are minutes. */
interface Outage {
  readonly from: number;
  readonly to: number;
  /** Of the operations that fail. Default: all. */
  readonly share?: number;
  /** It makes the scrapes of this node fail, and harms no client. */
  readonly crashes?: string;
}

interface Setting {
  readonly rules: readonly string[];
  readonly alerts?: Parameters<typeof compileObservation>[0]["alerts"];
  readonly alertmanager?: string;
  readonly outages?: readonly Outage[];
  readonly minutes?: number;
  /** When operations begin, in minutes. Default: one every two seconds. */
  readonly operations?: readonly number[];
  readonly random?: () => number;
  /** What an operation returns, if it does not throw when it fails. */
  readonly answer?: (status: number) => unknown;
}

function assessed(setting: Setting) {
  const { rules, alerts, alertmanager, outages = [], minutes = 40, random = () => 0, answer } = setting;
  const { operations = Array.from({ length: 30 * minutes }, (_, i) => i / 30) } = setting;
  const files: Record<string, string | undefined> = { rules: `groups: [{ name: g, rules: [${rules}] }]`, alertmanager };
  const refuse = (...problem: unknown[]): never => expect.fail(JSON.stringify(problem));
  const observation = compileObservation(
    { observe: { rules: "rules", ...(alertmanager && { alertmanager: "alertmanager" }) }, alerts },
    {
      cluster: { servers: ["a", "b"].map((id) => ({ id, role: "api" })), clients: [] },
      read: (name) => ({ name, text: files[name]! }),
      report: refuse,
      reportIn: refuse,
    },
  )!;
  const during = (at: number) => outages.filter(({ from, to }) => from <= at && at < to);
  const fails = operations.map((at) => during(at).some(({ share = 1, crashes }) => !crashes && random() < share));
  const history = operations.map((at, i) => ({
    outcome: fails[i] && !answer ? "fail" : "ok",
    output: answer?.(fails[i] ? 503 : 200),
    invokedAtUs: at * 60e6,
    returnedAtUs: at * 60e6 + 5_000,
  }));
  const log: MonitorEntry[] = [];
  const [scrapeMs, evaluateMs] = [random() * 15_000, random() * 15_000].map(Math.floor) as [number, number];
  for (let stepMs = 0, served = 0, errors = 0; stepMs < minutes * minute; stepMs += 15_000) {
    const atMs = stepMs + scrapeMs;
    for (; operations[served]! * minute < atMs; served++) errors += Number(fails[served]);
    const page = `errors_total ${errors}\nrequests_total ${served}\nprocess_start_time_seconds ${observation.originMs / 1_000}\n`;
    for (const node of ["a", "b"]) {
      const isDown = during(atMs / minute).some(({ crashes }) => crashes === node);
      log.push({ kind: "scrape", atMs, tookMs: 1, node, job: 0, ...(isDown ? { error: "refused" } : { page }) });
    }
    log.push({ kind: "evaluate", atMs: stepMs + evaluateMs, group: 0 });
  }
  const faults = outages.map(({ from, to, crashes }, i): FaultPeriod => {
    const fault = crashes ? "crash" : "partition";
    return { id: `f.${i}`, fault, what: `${fault}: ${crashes}`, hadEffect: true, fromMs: from * minute, toMs: to * minute };
  });
  const monitored = { log: log.sort((a, b) => a.atMs - b.atMs), faults, untilMs: minutes * minute };
  const detecting = detectingOf(observation, () => new Map());
  return assess(observation, detecting, { history, monitored } as unknown as Recording);
}

const violationsOf = (setting: Setting): string[] =>
  assessed(setting).alerts.flatMap(({ breaches }) => breaches.map(({ code }) => code.replace("alert-", "")));
const scoresOf = (setting: Setting) => assessed(setting).scoresOf(1);

const ratio = (window: string): string => `sum(rate(errors_total[${window}])) / sum(rate(requests_total[${window}]))`;
const errorRule = (window = "1m", wait = "2m", name = "A"): string =>
  `{ alert: ${name}, expr: '${ratio(window)} > 0.05', for: ${wait} }`;
const never = "{ alert: A, expr: errors_total < 0 }";
const onErrors = { A: { when: "errors above 5% for 2m" } };
const outage = [{ from: 10, to: 20 }];
const paging = (more = ""): string => `route: { receiver: team }\nreceivers: [{ name: team }]\n${more}`;

describe("among random outages, with much or little traffic", () => {
  /** The violations of the rules in each of many runs. */
  function search(rule: string, when: string, runs = Number(process.env["SEEDQUAKE_RUNS"] ?? 8)): string[] {
    let state = 1;
    const random = (): number => {
      state = (state * 48_271) % 2_147_483_647;
      return state / 2_147_483_647;
    };
    return Array.from({ length: runs }, (_, run) => {
      const outages = Array.from({ length: 1 + (run % 4) }, () => {
        const from = 38 * random();
        return { from, to: from + 15 * random() ** 3, share: random() < 0.5 ? 1 : random() ** 2 };
      });
      const operations = Array.from({ length: run % 2 === 0 ? 2_400 : 600 }, () => 40 * random()).sort((a, b) => a - b);
      const violations = violationsOf({ rules: [rule], alerts: { A: { when } }, outages, operations, random });
      return violations.map((code) => `run ${run}: ${code}`);
    }).flat();
  }

  it.each([
    ["1m", "2m"],
    ["2m", "2m"],
    ["5m", "5m"],
    ["5m", "2m"],
    ["2m", "30s"],
  ])("a rule over %s that waits for the %s demanded is never wrong", (window, wait) => {
    expect(search(errorRule(window, wait), `errors above 5% for ${wait}`)).toEqual([]);
  });

  it.each([
    ["missed", never],
    ["late", errorRule("5m", "10m")],
    ["false", "{ alert: A, expr: 'increase(errors_total[1m]) > 0' }"],
    ["never-cleared", "{ alert: A, expr: errors_total > 50 }"],
  ])("a wrong rule is found to be %s", (code, rule) => {
    expect(search(rule, "errors above 5% for 2m", 20).join()).toContain(code);
  });
});

describe("harm", () => {
  it("counts on average, if it does not dip below the threshold", () => {
    // Three of twenty operations fail, in one burst.
    let count = 0;
    const random = (): number => (count++ % 20 < 3 ? 0 : 0.9);
    expect(violationsOf({ rules: [never], alerts: onErrors, outages: [{ from: 10, to: 20, share: 0.5 }], random })).toEqual([
      "missed",
    ]);
  });

  it("is not assumed between two failed operations if the fault ended in between", () => {
    const setting = { rules: [never], alerts: onErrors, operations: [1, 5, 10, 15, 20, 25, 39] };
    const brief = [10, 15].map((at) => ({ from: at - 0.1, to: at + 0.1 }));
    expect(violationsOf({ ...setting, outages: brief })).toEqual([]);
    expect(violationsOf({ ...setting, outages: [{ from: 9, to: 16 }] })).toEqual(["missed"]);
  });

  it("may have begun before the first client met it", () => {
    const rules = ["{ alert: A, expr: up == 0, for: 1m }"];
    const outages = [...outage, { from: 10, to: 20, crashes: "a" }];
    expect(violationsOf({ rules, alerts: onErrors, outages, operations: [1, 9, 14, 25, 39] })).toEqual([]);
    expect(violationsOf({ rules, alerts: onErrors, outages, operations: [1, 9, 25, 39] })).toEqual(["false"]);
  });

  it.each([
    ["a status", (status: number) => status],
    ["{ status }", (status: number) => ({ status })],
    ["{ statusCode }", (statusCode: number) => ({ statusCode })],
  ])("is seen in an operation that returns %s", (_, answer) => {
    expect(violationsOf({ rules: [errorRule()], alerts: onErrors, outages: outage, answer })).toEqual([]);
  });

  it("is not seen in a count that passes 500", () => {
    let count = 0;
    expect(scoresOf({ rules: [never], answer: () => count++ }).blindSpots).toBe(0);
  });
});

describe("an alert on crashes", () => {
  const setting = { rules: ["{ alert: A, expr: up == 0, for: 2m }"], alerts: { A: { when: { fault: "crash", for: "2m" } } } };
  /** One after the other, each for so many minutes, with half a minute between them. */
  const crashes = (nodes: string, minutes: number) =>
    [...nodes].map((node, i) => ({ from: 10 + i * (minutes + 0.5), to: 10 + i * (minutes + 0.5) + minutes, crashes: node }));

  it("may clear when the node is back, and fire for the next crash", () => {
    expect(violationsOf({ ...setting, outages: crashes("aa", 5) })).toEqual([]);
  });

  it("must fire for a loop of brief crashes of one node, but not for those of different nodes", () => {
    expect(violationsOf({ ...setting, outages: crashes("aaaaaa", 0.75) })).toEqual(["missed"]);
    expect(violationsOf({ ...setting, outages: crashes("ababab", 0.75) })).toEqual([]);
  });
});

describe("the start of a run", () => {
  it("is not held against a rule that compares with the past", () => {
    const rules = ["{ alert: A, expr: 'rate(errors_total[1m]) > rate(errors_total[1m] offset 10m) + 0.1', for: 2m }"];
    expect(violationsOf({ rules, alerts: onErrors, outages: [{ from: 2, to: 9 }] })).toEqual([]);
    expect(violationsOf({ rules: [errorRule("10m", "20m")], alerts: onErrors, outages: [{ from: 2, to: 9 }] })).toEqual([
      "missed",
    ]);
  });

  it.each([
    ["young processes", "{ alert: A, expr: time() - process_start_time_seconds < 600 }"],
    ["little traffic", "{ alert: A, expr: 'increase(requests_total[5m]) < 100', keep_firing_for: 10m }"],
  ])("is no false alarm of a rule on %s", (_, rule) => {
    expect(scoresOf({ rules: [rule], alerts: { A: "silent" } }).alerts[0]![1]).toMatchObject({ falseAlarms: 0, unproven: 0 });
  });

  it("does not make a group in Alertmanager that delays a later page", () => {
    const rules = [errorRule(), "{ alert: B, expr: time() - process_start_time_seconds < 360 }"];
    const alerts = { A: { ...onErrors.A, "fires-within": "4m" } };
    expect(violationsOf({ rules, alerts, outages: [{ from: 4, to: 20 }], alertmanager: paging() })).toEqual([]);
  });

  it("lasts until the clients begin", () => {
    const outages = [{ from: 0.3, to: 3, crashes: "a" }];
    expect(
      violationsOf({ rules: ["{ alert: A, expr: up == 0 }"], alerts: { A: "silent" }, outages, operations: [3, 39] }),
    ).toEqual([]);
  });
});

describe("a rule that the run proves nothing about", () => {
  const lacking = (name: string): string => `{ alert: ${name}, expr: 'absent(up{job="kubelet"})' }`;

  it("neither inhibits nor delays another", () => {
    const alertmanager = paging("inhibit_rules: [{ source_matchers: [alertname=B], target_matchers: [alertname=A] }]");
    expect(violationsOf({ rules: [errorRule(), lacking("B")], alerts: onErrors, outages: outage, alertmanager })).toEqual([]);
    const rules = [errorRule(), errorRule("1m", "1m", "B")];
    expect(violationsOf({ rules, alerts: onErrors, outages: outage, alertmanager })).toEqual(["missed"]);
  });

  it("is no false alarm of a rule with the same name, and may have fired in its place", () => {
    expect(violationsOf({ rules: [errorRule(), lacking("A")], alerts: onErrors, outages: outage })).toEqual([]);
    expect(violationsOf({ rules: [never, errorRule("6h")], alerts: onErrors, outages: outage })).toEqual([]);
    expect(violationsOf({ rules: [never, lacking("A")], alerts: onErrors, outages: outage })).toEqual(["missed"]);
  });

  it.each([
    [["{ alert: A, expr: up unless kube_pod_ready }"], "the series kube_pod_ready never existed"],
    [["{ alert: A, expr: up == 0 unless maintenance }"], undefined],
    [
      ["{ alert: A, expr: time() - process_start_time_seconds < 3600 }"],
      "it reads process_start_time_seconds, and its condition is true for the whole run",
    ],
    [
      [
        "{ record: one, expr: 'rate(errors_total[15m])' }",
        "{ record: two, expr: 'avg_over_time(one[15m])' }",
        "{ alert: A, expr: 'avg_over_time(two[15m]) > 0' }",
      ],
      "its lookback window and pending period add up to 45m, which is longer than the run",
    ],
  ])("%j: %s", (rules, why) => expect(scoresOf({ rules }).alerts[0]![1].why).toBe(why));
});

it("gives a rule with a long window the time to clear, unless the scenario says how soon it must", () => {
  const setting = { rules: [errorRule("30m")], outages: [{ from: 35, to: 45 }], minutes: 90 };
  expect(violationsOf({ ...setting, alerts: onErrors })).toEqual([]);
  expect(violationsOf({ ...setting, alerts: { A: { ...onErrors.A, "clears-within": "15m" } } })).toEqual(["never-cleared"]);
});

it("does not count a harm as missed by an alert that is to stay silent", () => {
  const scoreOf = (A: "silent" | "ignored") => scoresOf({ rules: [never], alerts: { A }, outages: outage }).alerts[0]![1];
  expect([scoreOf("silent").missed, scoreOf("ignored").missed]).toEqual([0, 1]);
});

describe("a blind spot", () => {
  it.each([
    ["only a watchdog fires", 1, ["{ alert: A, expr: vector(1), for: 5m }"], outage],
    ["only a rule on a series that never existed fires", 1, ["{ alert: A, expr: absent(x), for: 12m }"], outage],
    ["an alert fires from early on to the end", 0, [errorRule("10m")], [{ from: 3, to: 40 }]],
    ["an alert fires for which the run is too short", 0, [errorRule("1h")], outage],
    ["the run ends while an alert waits", 0, [errorRule()], [{ from: 38.3, to: 40 }]],
  ])("if %s: %i", (_, count, rules, outages) => expect(scoresOf({ rules, outages }).blindSpots).toBe(count));
});
