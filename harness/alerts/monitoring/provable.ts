/** Why a run proves nothing about a rule: it is too short, a series never existed, or the figures are not simulated. */

import { closest } from "../../text/suggest.ts";
import { type Expression, instantQuery, partsOf, reachMs, type Selector, selectorsOf } from "../promql/expression.ts";
import { matches, noLabels } from "../promql/labels.ts";
import { formatMs } from "../promql/numbers.ts";
import { parse } from "../promql/parse.ts";
import type { Rule } from "../promql/rule-file.ts";
import { nameIn } from "../promql/store.ts";
import type { Watched } from "./watch.ts";

/** In a simulated process these are constants. */
export const resourceFigure = /(?:^|[_:])(?:cpu|memory|mem|memstats|heap|rss|gc|event_?loop|fds|load(?:1|5|15))(?:[_:]|$)/i;

/** Every process of a run is young, as those of a real system are only after a restart. */
const ageFigure = /(?:^|[_:])(?:uptime|(?:start|boot)_?time)(?:[_:]|$)/i;

/** Times are milliseconds from the start of the run. */
export class Provability {
  private readonly watched: Watched;
  private readonly originMs: number;
  private readonly startedMs: number;
  private readonly reaches = new Map<Rule, number>();
  private readonly recorders = new Map<string, Rule[]>();

  /** `startedMs`: from then on the system works, and every rule has been evaluated on two scrapes of it. */
  constructor(watched: Watched, originMs: number, startedMs: number) {
    this.watched = watched;
    this.originMs = originMs;
    this.startedMs = startedMs;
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
    if (!this.reaches.has(rule)) {
      // A rule may read its own series.
      this.reaches.set(rule, 0);
      const behind = ({ matchers }: Selector): number =>
        Math.max(0, ...(this.recorders.get(nameIn(matchers) ?? "") ?? []).map((source) => this.reachMs(source)));
      this.reaches.set(rule, reachMs(parse(rule.expr), behind));
    }
    return this.reaches.get(rule)!;
  }

  /** Until when it may fire only because the run has just begun. */
  warmMs(rule: Rule): number {
    const filledMs = this.startedMs + this.reachMs(rule) + rule.keepFiringForMs;
    return this.ageIn(rule) === undefined ? filledMs : Math.max(filledMs, this.standsUntilMs(rule));
  }

  /** Until when it may be silent for that reason. A window that is not full hides nothing, but a past that is missing does. */
  blindMs(rule: Rule): number {
    const selectors = this.selectorsOf(rule);
    const windows = new Set(selectors.flatMap(({ range }) => range?.(instantQuery(0)) ?? []));
    const hasOffset = selectors.some(({ offset }) => offset !== undefined);
    const needsPast = hasOffset || windows.size > 1 || this.reachMs(rule) > Math.max(0, ...windows);
    return needsPast ? this.startedMs + this.reachMs(rule) : 0;
  }

  /** When its alerts ended that were there from the start: Infinity if one never did, and 0 if there was none. */
  standsUntilMs(rule: Rule): number {
    const { originMs, startedMs } = this;
    const first = this.watched.rules.alerts.filter((one) => one.rule === rule && one.pendingMs - originMs <= startedMs);
    if (first.length > 0 && this.selectorsOf(rule).length === 0) return Number.POSITIVE_INFINITY;
    return first.reduce((latestMs, { endMs = Number.POSITIVE_INFINITY }) => Math.max(latestMs, endMs - originMs), 0);
  }

  private selectorsOf(rule: Rule): readonly Selector[] {
    return this.withSources(rule).flatMap(({ expr }) => selectorsOf(parse(expr)));
  }

  /** The series from which it reads how old a process is. */
  private ageIn(rule: Rule): string | undefined {
    const present = this.selectorsOf(rule).filter(({ range }) => range === undefined);
    return present.map(({ matchers }) => nameIn(matchers) ?? "").find((name) => ageFigure.test(name));
  }

  /** Undefined if the run can show something about the rule. Otherwise the reason, as the end of a sentence. */
  obstacleOf(rule: Rule, lengthMs: number): string | undefined {
    const names = this.selectorsOf(rule).map(({ matchers }) => nameIn(matchers) ?? "");
    const resource = names.find((name) => resourceFigure.test(name) && !this.recorders.has(name));
    if (resource !== undefined) return `it reads ${resource}, and CPU and memory are not simulated`;
    const lack = this.lackOf(parse(rule.expr), [rule]);
    if (lack !== undefined) return lack;
    const age = this.ageIn(rule);
    if (age !== undefined && this.standsUntilMs(rule) >= lengthMs)
      return `it reads ${age}, and its condition is true for the whole run`;
    const neededMs = this.reachMs(rule) + rule.forMs;
    if (neededMs < lengthMs) return undefined;
    return `its lookback window and pending period add up to ${formatMs(neededMs)}, which is longer than the run`;
  }

  /** What keeps an expression from ever having a meaningful result. `path`: the rules that are being looked into. */
  private lackOf(expression: Expression, path: readonly Rule[]): string | undefined {
    if (expression.kind === "selector") return this.lackOfSeries(expression, path);
    const parts = partsOf(expression);
    const lacks = parts.map((part) => this.lackOf(part, path));
    const first = lacks.find((lack) => lack !== undefined);
    if (expression.kind !== "binary") return first;
    // An exception that never applied is no lack, unless the rule holds from the start without it.
    if (expression.op === "unless") return this.standsUntilMs(path[0]!) > 0 ? first : lacks[0];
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
    if (hopeless === undefined) return undefined;
    const { name: label, op, value } = hopeless;
    const isStoredOtherwise = label === "le" && siblings.some(({ labels }) => labels["le"] === `${value}.0`);
    const jobs = [...new Set((siblings.length > 0 ? siblings : targets).flatMap(({ labels }) => labels["job"] ?? []))];
    const otherJob = label === "job" && jobs.length > 0 ? ` (its job is ${jobs.join(" or ")}; "scrape" can name another)` : "";
    const hint = isStoredOtherwise ? ` (Prometheus 3 stores it as "${value}.0")` : otherJob;
    return `a series ${name}{${label}${op}${JSON.stringify(value)}} never existed${hint}`;
  }
}

const allUp = [{ name: "__name__", op: "=", value: "up" }] as const;
