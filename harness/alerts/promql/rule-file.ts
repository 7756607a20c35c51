/** Reads a Prometheus rule file, plain or as Kubernetes PrometheusRule objects. */

import { type ConfigProblem, type Field, readConfig } from "./config-file.ts";
import { typeOf } from "./expression.ts";
import type { Labels } from "./labels.ts";
import { ParseError, parse } from "./parse.ts";

/** Plain data. Durations are milliseconds. */
export interface Rule {
  readonly kind: "alert" | "record";
  readonly name: string;
  readonly expr: string;
  readonly forMs: number;
  readonly keepFiringForMs: number;
  /** The rule's labels, including the labels of its group. */
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly file: string;
  readonly line: number;
}

export interface RuleGroup {
  readonly name: string;
  readonly intervalMs?: number;
  readonly queryOffsetMs: number;
  /** A rule with more results than this fails. 0: no limit. */
  readonly limit: number;
  readonly rules: readonly Rule[];
}

/** The last keys are those of Thanos and Mimir, which change nothing here. */
const groupKeys = ["name", "interval", "query_offset", "limit", "labels", "rules", "partial_response_strategy", "source_tenants"];
const ruleKeys = ["alert", "record", "expr", "for", "keep_firing_for", "labels", "annotations"];

/** A rule with a problem is left out of its group. `file` is only noted in the rules. */
export function readRuleFile(text: string, file: string): { groups: readonly RuleGroup[]; problems: readonly ConfigProblem[] } {
  const { documents, problems } = readConfig(text);
  const objects = documents.flatMap((one) => (one.get("items").isList ? one.get("items").list() : [one]));
  // Objects of other kinds may share the file.
  const lists = objects
    .map((one) => (one.get("spec").exists ? one.get("spec") : one).get("groups"))
    .filter(({ exists }) => exists);
  // Generators write these for a file without rules, and Prometheus loads them.
  const isEmpty = /^\s*(?:null|\{\}|groups:(?: null)?)\s*$/.test(text);
  if (lists.length === 0 && problems.length === 0 && !isEmpty)
    problems.push({ line: 1, column: 1, message: 'expected a rule file with "groups", or a PrometheusRule, found neither' });
  const groups = lists.flatMap((list) => list.list()).map((group) => readGroup(group, file));
  return { groups, problems };
}

function readGroup(group: Field, file: string): RuleGroup {
  group.allowOnly(groupKeys);
  const intervalMs = group.get("interval").durationMs();
  const labels = group.get("labels").labels();
  return {
    name: group.get("name").text() ?? group.refuse('this group has no "name"; add one') ?? "",
    ...(intervalMs ? { intervalMs } : {}),
    queryOffsetMs: group.get("query_offset").durationMs() ?? 0,
    limit: Number(group.get("limit").text()) || 0,
    rules: group
      .get("rules")
      .list()
      .flatMap((rule) => readRule(rule, labels, file) ?? []),
  };
}

function readRule(rule: Field, groupLabels: Labels, file: string): Rule | undefined {
  rule.allowOnly(ruleKeys);
  const [alert, record, expr] = [rule.get("alert").text(), rule.get("record").text(), rule.get("expr").text()];
  const name = alert ?? record;
  if (name === undefined || (alert !== undefined && record !== undefined))
    return rule.refuse(`expected either "alert" or "record" in a rule, found ${name === undefined ? "neither" : "both"}`);
  if (expr === undefined) return rule.refuse(`the rule ${name} has no "expr"; add one`);
  try {
    const type = typeOf(parse(expr));
    if (type === "matrix" || type === "string")
      return rule.get("expr").refuse(`${name}: expected an instant vector or a number as the result, found a ${type}`);
  } catch (error) {
    if (!(error instanceof ParseError)) throw error;
    return rule.get("expr").refuse(`${name}: ${error.message}`, error.offset);
  }
  return {
    kind: alert === undefined ? "record" : "alert",
    name,
    expr,
    forMs: rule.get("for").durationMs() ?? 0,
    keepFiringForMs: rule.get("keep_firing_for").durationMs() ?? 0,
    labels: { ...groupLabels, ...rule.get("labels").labels() },
    annotations: rule.get("annotations").labels(),
    file,
    line: rule.line,
  };
}
