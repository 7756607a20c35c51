/** Why a run proves nothing about a rule: it is too short, a series never existed, or the figures are not simulated. */

import { type Expression, partsOf, reachMs, type Selector, selectorsOf } from "../promql/expression.ts";
import { matches, noLabels } from "../promql/labels.ts";
import { formatMs } from "../promql/numbers.ts";
import { parse } from "../promql/parse.ts";
import type { Rule } from "../promql/rule-file.ts";
import { nameIn } from "../promql/store.ts";
import { closest } from "../text/suggest.ts";
import type { Watched } from "./watch.ts";

/** In a simulated process these are constants. */
export const resourceFigure = /(?:^|[_:])(?:cpu|memory|mem|memstats|heap|rss|gc|event_?loop|fds|load(?:1|5|15))(?:[_:]|$)/i;

export class Provability {
  private readonly watched: Watched;
  private readonly recorders = new Map<string, Rule[]>();

  constructor(watched: Watched) {
    this.watched = watched;
    for (const rule of watched.groups.flatMap(({ rules }) => rules))
      if (rule.kind === "record") this.recorders.set(rule.name, [...(this.recorders.get(rule.name) ?? []), rule]);
  }

  /** The rule and the recording rules that it reads, directly or not. */
  withSources(rule: Rule): readonly Rule[] {
    const all = new Set([rule]);
    for (const one of all)
      for (const { matchers } of selectorsOf(parse(one.expr)))
        for (const source of this.recorders.get(nameIn(matchers) ?? "") ?? []) all.add(source);
    return [...all];
  }

  /** How far it looks back, also through recording rules. */
  reachMs(rule: Rule): number {
    const [own, ...sources] = this.withSources(rule).map(({ expr }) => reachMs(parse(expr)));
    return own! + Math.max(0, ...sources);
  }

  /** Undefined if the run can show something about the rule. Otherwise the reason, as the end of a sentence. */
  obstacleOf(rule: Rule, lengthMs: number): string | undefined {
    const names = this.withSources(rule).flatMap(({ expr }) =>
      selectorsOf(parse(expr)).map(({ matchers }) => nameIn(matchers) ?? ""),
    );
    const resource = names.find((name) => resourceFigure.test(name) && !this.recorders.has(name));
    if (resource !== undefined) return `it reads ${resource}, and CPU and memory are not simulated`;
    const lack = this.lackOf(parse(rule.expr), [rule]);
    if (lack !== undefined) return lack;
    const neededMs = this.reachMs(rule) + rule.forMs;
    if (neededMs < lengthMs) return undefined;
    return `it looks back and waits for ${formatMs(neededMs)}, and the run is too short for that`;
  }

  /** What keeps an expression from ever having a meaningful result. `path`: the rules that are being looked into. */
  private lackOf(expression: Expression, path: readonly Rule[]): string | undefined {
    if (expression.kind === "selector") return this.lackOfSeries(expression, path);
    const parts = partsOf(expression);
    const lacks = parts.map((part) => this.lackOf(part, path));
    const first = lacks.find((lack) => lack !== undefined);
    if (expression.kind !== "binary") return first;
    if (expression.op === "unless") return lacks[0];
    // `absent` of a series that never existed is always true, whatever stands beside it.
    const isAbsence = parts.some((part, i) => lacks[i] !== undefined && part.kind === "call" && part.name.startsWith("absent"));
    const hasData = parts.some((part, i) => lacks[i] === undefined && selectorsOf(part).length > 0);
    return expression.op === "or" && hasData && !isAbsence ? undefined : first;
  }

  private lackOfSeries({ matchers }: Selector, path: readonly Rule[]): string | undefined {
    const { store, types } = this.watched;
    if (store.select(matchers).length > 0) return undefined;
    const name = nameIn(matchers);
    if (name === undefined) return "no series ever matched one of its selectors";
    if (name.startsWith("ALERTS")) return undefined;
    const recorders = this.recorders.get(name)?.filter((rule) => !path.includes(rule));
    if (recorders !== undefined) {
      const lacks = recorders.map((rule) => this.lackOf(parse(rule.expr), [...path, rule]));
      return lacks.includes(undefined) ? undefined : lacks[0];
    }
    const siblings = store.all.filter(({ labels }) => labels["__name__"] === name);
    // A counter with labels has no series before it is first counted, but its page declares it.
    if (siblings.length === 0 && !types.has(name) && !types.has(name.replace(/_(?:total|bucket|sum|count)$/, ""))) {
      const meant = closest(name, [...new Set([...types.keys(), ...store.all.map(({ labels }) => labels["__name__"]!)])]);
      return `the series ${name} never existed${meant === undefined ? "" : ` (did you mean ${meant}?)`}`;
    }
    // A value such as code="500" may just not have occurred. A label that the metric lacks, or another job, can never match.
    const targets = store.select(allUp);
    const hopeless = matchers.find((matcher) => {
      const isFixed = targets.some(({ labels }) => matcher.name in labels) || ["le", "quantile"].includes(matcher.name);
      const pool =
        siblings.length > 0 || matcher.name === "le" || matcher.name === "quantile" ? siblings : isFixed ? targets : [];
      if (matcher.name === "__name__" || pool.length === 0 || matches(matcher, noLabels)) return false;
      return pool.every(({ labels }) => (isFixed ? !matches(matcher, labels) : !(matcher.name in labels)));
    });
    return hopeless && `a series ${name}{${hopeless.name}${hopeless.op}${JSON.stringify(hopeless.value)}} never existed`;
  }
}

const allUp = [{ name: "__name__", op: "=", value: "up" }] as const;
