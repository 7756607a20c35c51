/** Evaluates rules as Prometheus does: records series, and takes alerts from pending to firing to resolved. */

import { Evaluator, type EvaluatorOptions } from "./evaluate.ts";
import { type Element, EvaluationError, type Expression, type Vector } from "./expression.ts";
import { formatLabels, type Labels, noLabels, withLabels } from "./labels.ts";
import { parse } from "./parse.ts";
import type { Rule, RuleGroup } from "./rule-file.ts";
import { append, type Series, type Store } from "./store.ts";
import { expandTemplate } from "./template.ts";

/** One alert, from the evaluation that first returned it. Times are milliseconds. */
export interface Alert {
  readonly rule: Rule;
  /** Its identity: after templates, with `alertname`. */
  readonly labels: Labels;
  readonly pendingMs: number;
  firingMs?: number;
  /** The evaluation at which it was no longer active. */
  endMs?: number;
  /** The element of the evaluation at which it fired. */
  firedWith?: Element;
  /** The element of the last evaluation that returned it. */
  element: Element;
  /** The first evaluation without it, while `keep_firing_for` keeps it. */
  missingMs?: number | undefined;
}

/** The defaults of Prometheus' flags rules.alert.for-grace-period and rules.alert.for-outage-tolerance. */
const [graceMs, outageToleranceMs] = [600_000, 3_600_000];

export interface RuleOptions extends EvaluatorOptions {
  /** Filters the results of a rule, for a condition that its expression does not hold. */
  readonly keeps?: (rule: Rule, element: Element, atMs: number) => boolean;
}

export class RuleEvaluator {
  /** All that were ever pending, in that order. */
  readonly alerts: Alert[] = [];
  /** The first failure of each rule. A rule that fails leaves its alerts as they are. */
  readonly failures = new Map<Rule, { readonly atMs: number; readonly message: string }>();
  readonly evaluator: Evaluator;
  private readonly store: Store;
  private readonly keeps: RuleOptions["keeps"];
  private readonly active = new Map<Rule, Map<string, Alert>>();
  /** After a restart: how long alerts had waited, by their labels. */
  private readonly restored = new Map<string, number>();
  private readonly written = new Map<Rule, ReadonlySet<Series>>();
  /** The labels that a rule without templates gives to those of an element. */
  private readonly relabelled = new Map<Rule, WeakMap<Labels, Labels>>();

  constructor(store: Store, options: RuleOptions) {
    this.store = store;
    this.evaluator = new Evaluator(store, options);
    this.keeps = options.keeps;
  }

  /** Evaluates its rules in order, so that each sees what those before it recorded. */
  evaluate({ rules, queryOffsetMs, limit }: RuleGroup, atMs: number): void {
    const queryMs = atMs - queryOffsetMs;
    for (const rule of rules) {
      try {
        const results = new Map<string, readonly [Labels, Element]>();
        for (const element of this.evaluator.vector(parse(rule.expr), queryMs)) {
          if (this.keeps?.(rule, element, atMs) === false) continue;
          const labels = this.labelsOf(rule, element, queryMs);
          const key = formatLabels(labels);
          if (results.has(key))
            throw new EvaluationError(`two results have the same labels once the rule's labels are applied, ${key}`);
          results.set(key, [labels, element]);
        }
        if (limit > 0 && results.size > limit) throw new EvaluationError(`${results.size} results exceed the limit of ${limit}`);
        const recorded = [...results.values()].map(([labels, { value }]) => ({ labels, value }));
        this.write(rule, rule.kind === "record" ? recorded : this.advance(rule, results, atMs), queryMs);
      } catch (error) {
        if (!(error instanceof EvaluationError)) throw error;
        if (!this.failures.has(rule)) this.failures.set(rule, { atMs, message: error.message });
      }
    }
  }

  /** The alerts of a rule that are pending or firing now. */
  activeOf(rule: Rule): readonly Alert[] {
    return [...(this.active.get(rule)?.values() ?? [])];
  }

  /** Prometheus stopped at `stoppedMs`, and starts again. Only alerts that wait for long keep what they have waited. */
  restart(stoppedMs: number, atMs: number): void {
    for (const [key, alert] of [...this.active.values()].flatMap((alerts) => [...alerts])) {
      const { rule, pendingMs, firingMs } = alert;
      alert.endMs = stoppedMs;
      if (rule.forMs < graceMs || atMs - stoppedMs > outageToleranceMs) continue;
      const waitedMs = firingMs === undefined ? Math.min(stoppedMs - pendingMs, rule.forMs - graceMs) : rule.forMs;
      this.restored.set(key, waitedMs);
    }
    this.active.clear();
    this.written.clear();
  }

  /** An expression that fails gives nothing. */
  tryQuery(expression: Expression, atMs: number): Vector {
    try {
      return this.evaluator.vector(expression, atMs);
    } catch (error) {
      if (error instanceof EvaluationError) return [];
      throw error;
    }
  }

  expand(templates: Labels, { labels, value }: Element, atMs: number): Labels {
    const query = (text: string) => this.evaluator.vector(parse(text), atMs);
    const data = { labels, value, externalLabels: noLabels, query };
    return Object.fromEntries(Object.entries(templates).map(([name, text]) => [name, expandTemplate(text, data)]));
  }

  private labelsOf(rule: Rule, element: Element, atMs: number): Labels {
    const known = this.relabelled.get(rule) ?? new WeakMap<Labels, Labels>();
    this.relabelled.set(rule, known);
    const found = known.get(element.labels);
    if (found !== undefined) return found;
    const own =
      rule.kind === "record"
        ? { __name__: rule.name, ...rule.labels }
        : { __name__: "", ...this.expand(rule.labels, element, atMs), alertname: rule.name };
    const labels = withLabels(element.labels, own);
    if (!Object.values(rule.labels).some((text) => text.includes("{{"))) known.set(element.labels, labels);
    return labels;
  }

  /** Returns the samples of the series ALERTS and ALERTS_FOR_STATE. */
  private advance(rule: Rule, results: ReadonlyMap<string, readonly [Labels, Element]>, atMs: number): readonly Element[] {
    const active = this.active.get(rule) ?? new Map<string, Alert>();
    this.active.set(rule, active);
    for (const [key, [labels, element]] of results) {
      const alert = active.get(key) ?? { rule, labels, pendingMs: atMs - (this.restored.get(key) ?? 0), element };
      if (!active.has(key)) this.alerts.push(alert);
      active.set(key, Object.assign(alert, { element, missingMs: undefined }));
    }
    for (const key of this.restored.keys()) if (key.includes(`alertname=${JSON.stringify(rule.name)}`)) this.restored.delete(key);
    for (const [key, alert] of active) {
      if (results.has(key)) {
        if (alert.firingMs === undefined && atMs - alert.pendingMs >= rule.forMs)
          Object.assign(alert, { firingMs: atMs, firedWith: alert.element });
        continue;
      }
      alert.missingMs ??= atMs;
      if (alert.firingMs !== undefined && atMs - alert.missingMs < rule.keepFiringForMs) continue;
      alert.endMs = atMs;
      active.delete(key);
    }
    return [...active.values()].flatMap(({ labels, firingMs, pendingMs }) => [
      { labels: { ...labels, __name__: "ALERTS", alertstate: firingMs === undefined ? "pending" : "firing" }, value: 1 },
      { labels: { ...labels, __name__: "ALERTS_FOR_STATE" }, value: Math.floor(pendingMs / 1_000) },
    ]);
  }

  /** A series that the rule wrote last time and not now is marked stale. */
  private write(rule: Rule, samples: readonly Element[], atMs: number): void {
    const now = new Set<Series>();
    for (const { labels, value } of samples) {
      const series = this.store.series(labels);
      append(series, atMs, value);
      now.add(series);
    }
    for (const series of this.written.get(rule) ?? []) if (!now.has(series)) append(series, atMs, null);
    this.written.set(rule, now);
  }
}
