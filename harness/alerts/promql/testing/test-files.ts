/** Runs the test files of Prometheus: those of its query engine, and the unit tests of rules that promtool runs. */

import { parse as parseYaml } from "yaml";
import { Evaluator } from "../evaluate.ts";
import { EvaluationError, type Expression, type Matrix, type Selector, selectorsOf, type Vector } from "../expression.ts";
import { formatLabels, type Labels, matches, withLabels } from "../labels.ts";
import { durationMs, readFloat } from "../numbers.ts";
import { ParseError, parse } from "../parse.ts";
import type { RuleGroup } from "../rule-file.ts";
import { RuleEvaluator } from "../rules.ts";
import { append, Store } from "../store.ts";

export interface Outcome {
  readonly line: number;
  readonly query: string;
  readonly result: "agrees" | "differs" | "native histograms" | "experimental";
  readonly detail?: string;
}

const timeOf = (text: string): number => durationMs(text) ?? Math.round(Number(text) * 1_000);

/** "1+2x3 _ stale": undefined is a gap, and null a stale marker. */
function expandValues(text: string): (number | null | undefined)[] {
  return text.split(/\s+/).flatMap((word) => {
    if (word === "") return [];
    if (word === "stale") return [null];
    if (word.startsWith("_")) return Array.from({ length: Number(word.slice(2) || 1) }, () => undefined);
    const [line, times = "0"] = word.split("x") as [string, string?];
    const [, first, step = "0"] = /^(.+?)(?:(?<!e)([+-].+))?$/i.exec(line)!;
    const values = [readFloat(first!)!];
    while (values.length <= Number(times)) values.push(values.at(-1)! + readFloat(step.replace(/^\+(?=-)/, ""))!);
    return values;
  });
}

function labelsOf(text: string): Labels {
  if (/^(?:\{\s*\})?$/.test(text)) return {};
  // A name is added, as a selector must not match every series.
  const { matchers } = parse(text.replace("{", '{_="_",')) as Selector;
  return withLabels({}, { ...Object.fromEntries(matchers.map(({ name, value }) => [name, value])), _: "" });
}

function readSeries(line: string): { readonly labels: Labels; readonly rest: string } {
  if (readFloat(line.split(/\s/)[0]!) !== undefined) return { labels: {}, rest: line };
  const [, series, rest] = /^([\w:]*(?:\{(?!\{)(?:"(?:[^"\\]|\\.)*"|[^}"])*\})?)(.*)$/.exec(line)!;
  return { labels: labelsOf(series!), rest: rest!.trim() };
}

function load(store: Store, labels: Labels, values: string, stepMs: number): void {
  const series = store.series(labels);
  for (const [i, value] of expandValues(values).entries()) if (value !== undefined) append(series, i * stepMs, value);
}

/** Within a relative 1e-6, as Prometheus compares. */
function isClose(a: number, b: number): boolean {
  return Object.is(a, b) || a === b || Math.abs(a - b) / Math.min(Math.abs(a) + Math.abs(b), Number.MAX_VALUE) < 1e-6;
}

/** An evaluation is left out if it selects a series that has native histograms or start timestamps, or is refused as such. */
export function runEngineTests(text: string): readonly Outcome[] {
  const lines = text.split("\n").map((line) => line.trim());
  const outcomes: Outcome[] = [];
  let store = new Store();
  let special: { readonly labels: Labels; readonly why: Outcome["result"] }[] = [];
  for (const [i, line] of lines.entries()) {
    if (line === "clear") [store, special] = [new Store(), []];
    if (!/^(?:load|eval)\w* /.test(line)) continue;
    const end = lines.findIndex((other, j) => j > i && (other === "" || other.startsWith("#")));
    const body = lines.slice(i + 1, end < 0 ? undefined : end);
    if (line.startsWith("load")) {
      // Of two lines for one series, the later counts.
      const loaded = new Map(body.map(readSeries).map((one) => [formatLabels(one.labels) + one.rest.startsWith("@st"), one]));
      for (const { labels, rest } of loaded.values()) {
        if (rest.startsWith("@st")) special.push({ labels, why: "experimental" });
        else if (rest.includes("{{")) special.push({ labels, why: "native histograms" });
        else load(store, labels, rest, timeOf(line.split(/\s+/)[1]!));
        const base = labels["__name__"]?.replace(/_bucket$/, "");
        if (line.startsWith("load_with_nhcb") && "le" in labels)
          special.push({ labels: withLabels(labels, { __name__: base!, le: "" }), why: "native histograms" });
      }
      continue;
    }
    const [, at, from, to, step, query] = /^\w+ (?:instant at (\S+)|range from (\S+) to (\S+) step (\S+))\s+(.*)$/.exec(line)!;
    const range = { startMs: timeOf(at ?? from!), endMs: timeOf(at ?? to!), stepMs: timeOf(step ?? "0") };
    const fails = line.startsWith("eval_fail") || body.some((one) => one.startsWith("expect fail"));
    const outcome = (): Pick<Outcome, "result" | "detail"> => {
      try {
        const expression = parse(query!);
        const selectors = selectorsOf(expression);
        const touched = special.find(({ labels }) =>
          selectors.some(({ matchers }) => matchers.every((one) => matches(one, labels))),
        );
        if (touched !== undefined) return { result: touched.why };
        const detail = compare(new Evaluator(store, { delaysNameRemoval: true }), expression, range, body);
        if (fails) return { result: "differs", detail: "it did not fail" };
        return detail === undefined ? { result: "agrees" } : { result: "differs", detail };
      } catch (error) {
        if (error instanceof ParseError && error.refusal !== "invalid") return { result: error.refusal };
        if (!(error instanceof ParseError || error instanceof EvaluationError)) throw error;
        return fails ? { result: "agrees" } : { result: "differs", detail: error.message };
      }
    };
    outcomes.push({ line: i + 1, query: query!, ...outcome() });
  }
  return outcomes;
}

/** How the result differs from the expected lines, if it does. */
function compare(
  evaluator: Evaluator,
  expression: Expression,
  range: { startMs: number; endMs: number; stepMs: number },
  body: readonly string[],
): string | undefined {
  const found = new Map<string, number>();
  for (let atMs = range.startMs; atMs <= range.endMs; atMs += range.stepMs || 1) {
    const value = evaluator.evaluate(expression, atMs, range);
    if (typeof value === "string")
      return body.some((line) => line.slice("expect string ".length + 1, -1) === value) ? undefined : value;
    if (typeof value === "number") found.set(`{} ${atMs}`, value);
    else if (Array.isArray(value)) for (const one of value as Vector) found.set(`${formatLabels(one.labels)} ${atMs}`, one.value);
    else
      for (const { labels, times, values } of (value as Matrix).series)
        for (const [i, time] of times.entries()) found.set(`${formatLabels(labels)} ${time}`, values[i]!);
  }
  const own = body.map((line) => /^expect range vector from (\S+) to \S+ step (\S+)/.exec(line)).find((match) => match !== null);
  const [startMs, stepMs] = own === undefined ? [range.startMs, range.stepMs] : [timeOf(own[1]!), timeOf(own[2]!)];
  const expected = new Map<string, number>();
  for (const { labels, rest } of body.filter((line) => !line.startsWith("expect")).map(readSeries))
    for (const [i, value] of expandValues(rest).entries())
      if (typeof value === "number") expected.set(`${formatLabels(labels)} ${startMs + i * stepMs}`, value);
  const isInOrder = !body.includes("expect ordered") || [...expected.keys()].join() === [...found.keys()].join();
  const agrees = [...expected].every(([key, value]) => found.has(key) && isClose(found.get(key)!, value));
  return agrees && isInOrder && found.size === expected.size
    ? undefined
    : `found ${[...found].join("; ")}, expected ${[...expected].join("; ")}`;
}

interface RuleTests {
  readonly evaluation_interval: string;
  readonly tests: readonly {
    readonly interval: string;
    readonly input_series: readonly { readonly series: string; readonly values: string }[];
    readonly alert_rule_test: readonly {
      readonly eval_time: string;
      readonly alertname: string;
      readonly exp_alerts?: readonly { readonly exp_labels: Labels; readonly exp_annotations: Labels }[];
    }[];
  }[];
}

/** For each expectation of a file for `promtool test rules`: the alerts that fire, and those that should. */
export function runRuleTests(
  text: string,
  groups: readonly RuleGroup[],
  lookbackMs: number,
): readonly { found: unknown[]; expected: unknown[] }[] {
  const file = parseYaml(text, { schema: "failsafe" }) as RuleTests;
  const everyMs = timeOf(file.evaluation_interval);
  return file.tests.flatMap((test) =>
    test.alert_rule_test.map(({ eval_time, alertname, exp_alerts }) => {
      const store = new Store();
      for (const { series, values } of test.input_series) load(store, labelsOf(series), values, timeOf(test.interval));
      const rules = new RuleEvaluator(store, { stepMs: everyMs, lookbackMs });
      const untilMs = timeOf(eval_time);
      for (let atMs = 0; atMs <= untilMs; atMs += everyMs) for (const group of groups) rules.evaluate(group, atMs);
      const firing = rules.alerts.filter((one) => one.rule.name === alertname && one.firingMs !== undefined && !("endMs" in one));
      return {
        found: firing.map(({ labels, rule, element }) => [labels, rules.expand(rule.annotations, element, untilMs)]),
        expected: (exp_alerts || []).map(({ exp_labels, exp_annotations }) => [{ ...exp_labels, alertname }, exp_annotations]),
      };
    }),
  );
}
