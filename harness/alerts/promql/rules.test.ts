/** Rule files, the states of alerts, pages of targets and Alertmanager, each on a small case. */

import { describe, expect, it } from "vitest";
import { Alertmanager } from "./alertmanager.ts";
import { readAlertmanagerFile } from "./alertmanager-file.ts";
import { PageReader } from "./exposition.ts";
import { formatLabels, type Labels } from "./labels.ts";
import { readRuleFile } from "./rule-file.ts";
import { RuleEvaluator } from "./rules.ts";
import { append, Store } from "./store.ts";
import { expandTemplate } from "./template.ts";

const minute = 60_000;
const fileOf = (...rules: string[]): string =>
  `groups:\n  - name: g\n    rules:\n${rules.map((rule) => `      - ${rule}\n`).join("")}`;

/** Evaluates every minute. `x` has these values, from minute 0 on. */
function evaluated(values: readonly number[], ...rules: string[]): RuleEvaluator {
  const store = new Store();
  const evaluator = new RuleEvaluator(store, {});
  const [group] = readRuleFile(fileOf(...rules), "rules.yml").groups;
  for (const [i, value] of values.entries()) {
    for (const name of ["x", "y"]) append(store.series({ __name__: name }), i * minute, value);
    evaluator.evaluate(group!, i * minute);
  }
  return evaluator;
}

const minutesOf = ({ alerts }: RuleEvaluator) =>
  alerts.map(({ pendingMs, firingMs, endMs }) => [pendingMs, firingMs, endMs].map((ms) => ms && ms / minute));

describe("an alert", () => {
  it("fires after its `for`, and is kept from the first evaluation without it, as promtool says", () => {
    const rule = "{ alert: A, expr: x > 0, for: 2m, keep_firing_for: 2m }";
    expect(minutesOf(evaluated([0, 1, 1, 1, 1, 0, 0, 0, 0], rule))).toEqual([[1, 3, 7]]);
  });

  it("waits again after one evaluation without it", () => {
    expect(minutesOf(evaluated([0, 1, 1, 0, 1, 1, 1], "{ alert: A, expr: x > 0, for: 2m }"))).toEqual([
      [1, undefined, 3],
      [4, 6, undefined],
    ]);
  });

  it("sees what an earlier rule of its group has recorded, and that it is stale", () => {
    expect(minutesOf(evaluated([0, 1, 0], "{ record: high, expr: x > 0 }", "{ alert: A, expr: high }"))).toEqual([[1, 1, 2]]);
  });

  it("fails where Prometheus by default does, and the failure is kept", () => {
    const { failures } = evaluated([1, 2], `{ alert: A, expr: 'sum(rate({__name__=~"x|y"}[5m]))' }`);
    expect([...failures.values()]).toEqual([{ atMs: minute, message: "two series of a vector have the same labels, {}" }]);
  });
});

describe("a rule file", () => {
  const problemsOf = (text: string) =>
    readRuleFile(text, "").problems.map(({ line, column, message }) => `${line}:${column} ${message}`);

  it("may be a PrometheusRule among other objects, with anchors, numbers as labels and Windows' line ends", () => {
    const text = `kind: Service\nspec: { ports: [] }\n---\nkind: PrometheusRule\nspec:\n  groups:\n    - name: g\n      rules:
        - &base { alert: A, expr: up == 0, for: 1h30m, labels: { severity: 1 } }\n        - { <<: *base, alert: B }\n`;
    const { groups, problems } = readRuleFile(`\ufeff${text.replaceAll("\n", "\r\n")}`, "");
    expect(problems).toEqual([]);
    expect(groups[0]!.rules).toMatchObject(["A", "B"].map((name) => ({ name, forMs: 90 * minute, labels: { severity: "1" } })));
  });

  it("may have the line ends of an old Mac, and names a no-break space", () => {
    const text = fileOf("alert: A\n        expr: up");
    expect(problemsOf(text.replaceAll("\n", "\r"))).toEqual([]);
    expect(problemsOf(text.replace("name: ", "name:\u00a0")).join()).toContain("no-break space");
  });

  it("may be empty as generators write it, but not another kind of file", () => {
    expect(["null\n", "{}", "groups:\n", "groups: []"].flatMap(problemsOf)).toEqual([]);
    expect(["", "route: {}"].flatMap(problemsOf)).toHaveLength(2);
  });

  it("is refused with line and column", () => {
    const text = fileOf(
      "alert: A\n        expr: |\n          up\n          or histogram_count(x)",
      "{ alert: B, expr: 'limitk(2, x)' }",
      "{ alert: C, expr: rate(x) }",
      "{ alert: D, expr: up, fro: 5m }",
      "{ alert: E, expr: up, for: 5 }",
    );
    expect(problemsOf(text)).toEqual([
      "7:14 A: histogram_count is for native histograms, which are not evaluated; use the series _bucket, _sum and _count",
      "8:28 B: limitk is experimental in Prometheus 3, and is not evaluated",
      "9:32 C: expected a range vector in rate, found an instant vector; add a range, such as [5m]",
      '10:36 unknown key "fro"; did you mean "for"?',
      '11:36 expected a duration such as 5m as "for", found "5"',
    ]);
  });
});

it("expands templates as Go does", () => {
  const data = {
    labels: { instance: "db:5432" },
    value: 1234.5,
    externalLabels: {},
    query: () => [{ labels: { a: "b" }, value: 2 }],
  };
  const texts = [
    '{{ $labels.instance | stripPort }} {{ $value | humanize }} {{ printf "%.1f" .Value }}{{ $labels.none }}',
    "{{ if gt $value 2000.0 }}high{{ else if gt $value 1000.0 -}} raised {{- else }}low{{ end }}",
    '{{ range query "x" }}{{ .Labels.a }}={{ .Value }}{{ end }} {{ (query "x" | first).Value }} {{ 1234567.0 }}',
  ];
  expect(texts.map((text) => expandTemplate(text, data))).toEqual(["db 1.234k 1234.5", "raised", "b=2 2 1.234567e+06"]);
});

it("reads a page with escapes, exemplars and bounds, and refuses one of HTML", () => {
  const reader = new PageReader({ job: "api" });
  const page = '# TYPE t histogram\nt_bucket{le="1"} 2 # {id="a"} 1\nx{job="own",text="a \\"b\\"} c",} +Inf\ny 1 5000\n';
  for (const _ of ["parsed", "remembered"])
    expect(reader.read(page).map(({ labels, value, atMs }) => [formatLabels(labels), value, atMs])).toEqual([
      ['t_bucket{job="api", le="1.0"}', 2, undefined],
      ['x{exported_job="own", job="api", text="a \\"b\\"} c"}', Infinity, undefined],
      ['y{job="api"}', 1, 5_000],
    ]);
  expect(() => reader.read("<html>")).toThrow('found "<html>"');
});

describe("Alertmanager", () => {
  const config = `
route:
  receiver: team
  routes: [{ matchers: ['severity=~"none|info"'], receiver: "null" }]
receivers: [{ name: team }, { name: "null" }]
inhibit_rules: [{ source_match: { severity: critical }, target_matchers: [severity = warning], equal: [zone] }]`;

  /** Each alert with the minutes in which it fires. Returns when each pages, or why not. */
  function pages(...alerts: (readonly [Labels, number, number])[]): unknown[] {
    const manager = new Alertmanager(readAlertmanagerFile(config).routing!);
    for (const [labels, from, to] of alerts) manager.receive(labels, from * minute, to * minute);
    manager.advance(60 * minute);
    return manager.held.map(({ pagedMs, obstacle }) => (pagedMs === undefined ? obstacle : pagedMs / minute));
  }

  it("waits for a new group, and then for the next tick of that group", () => {
    expect(pages([{ alertname: "A" }, 1, 20], [{ alertname: "B" }, 2, 20])).toEqual([1.5, 6.5]);
    expect(pages([{ alertname: "A" }, 1, 1.25])).toEqual(["waits for the group_wait of its group"]);
  });

  it("tells nobody that an alert was away between two ticks", () => {
    expect(pages([{ alertname: "A" }, 1, 3], [{ alertname: "A" }, 4, 20])).toEqual([1.5, 3]);
  });

  it("inhibits where a label under `equal` is equal, or both lack it", () => {
    const source = [{ alertname: "Down", severity: "critical" }, 1, 20] as const;
    expect(pages(source, [{ severity: "warning" }, 1, 10])).toEqual([1.5, "is inhibited by Down"]);
    expect(pages(source, [{ severity: "warning", zone: "a" }, 1, 10])).toEqual([1.5, 1.5]);
  });

  it("pages with the earliest of several routes", () => {
    const routes = "routes: [{ group_wait: 20s, continue: true }, { group_wait: 10s }]";
    const manager = new Alertmanager(readAlertmanagerFile(config.replace(/routes: .*/, routes)).routing!);
    manager.receive({ alertname: "A" }, 0, minute);
    manager.advance(minute);
    expect(manager.held[0]!.pagedMs).toBe(10_000);
  });

  it("refuses a route to a receiver that does not exist", () => {
    expect(readAlertmanagerFile(config.replace("receiver: team", "receiver: teem")).problems).toEqual([
      { line: 3, column: 13, message: 'there is no receiver "teem"; did you mean "team"?' },
    ]);
  });

  it("pages nobody through a receiver that is there for that", () => {
    expect(pages([{ severity: "info" }, 1, 20])).toEqual(['goes to the receiver "null", which notifies nobody']);
  });
});
