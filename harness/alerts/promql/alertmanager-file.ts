/** Reads what decides when Alertmanager notifies: its routes and inhibitions. Addresses and secrets of receivers are not read. */

import { didYouMean } from "../../text/suggest.ts";
import { type ConfigProblem, type Field, readConfig } from "./config-file.ts";
import { anchored, type Matcher } from "./labels.ts";

/** With what it inherits from its parent. Durations are milliseconds. */
export interface Route {
  readonly receiver: string;
  readonly matchers: readonly Matcher[];
  /** "..." stands for all labels. */
  readonly groupBy: readonly string[];
  readonly groupWaitMs: number;
  readonly groupIntervalMs: number;
  /** Whether later siblings are tried after it has matched. */
  readonly continues: boolean;
  readonly routes: readonly Route[];
}

interface Inhibition {
  readonly source: readonly Matcher[];
  readonly target: readonly Matcher[];
  readonly equal: readonly string[];
}

/** Plain data. */
export interface Routing {
  readonly route: Route;
  readonly inhibitions: readonly Inhibition[];
  /** Receivers that notify nobody. */
  readonly mute: readonly string[];
}

const usual = { receiver: "", groupBy: [], groupWaitMs: 30_000, groupIntervalMs: 300_000 };
const routeKeys = [
  ...["receiver", "group_by", "group_wait", "group_interval", "repeat_interval", "continue", "routes"],
  ...["matchers", "match", "match_re", "mute_time_intervals", "active_time_intervals", "labels"],
];

export function readAlertmanagerFile(text: string): { routing: Routing | undefined; problems: readonly ConfigProblem[] } {
  const { documents, problems } = readConfig(text);
  const file = documents.find((one) => one.get("route").exists);
  if (file === undefined) {
    const lack = {
      line: 1,
      column: 1,
      message:
        'expected the configuration of Alertmanager, with a "route", found none; if it is inside a Secret or Helm values, copy it out',
    };
    return { routing: undefined, problems: problems.length > 0 ? problems : [lack] };
  }
  const receivers = file
    .get("receivers")
    .list()
    .map((one) => ({ name: one.get("name").text() ?? "", isEmpty: one.entries().size < 2 }));
  // A file that was written for a test may give no receiver an address.
  const isSketch = receivers.every(({ isEmpty }) => isEmpty);
  const mute = receivers.filter(({ name, isEmpty }) => isEmpty && (!isSketch || /^(?:|null|dev-?null|black-?hole)$/i.test(name)));
  const inhibitions = file
    .get("inhibit_rules")
    .list()
    .map((one) => ({ source: matchersOf(one, "source_"), target: matchersOf(one, "target_"), equal: one.get("equal").texts() }));
  const names = receivers.map(({ name }) => name);
  return {
    routing: { route: readRoute(file.get("route"), usual, names, 0), inhibitions, mute: mute.map(({ name }) => name) },
    problems,
  };
}

function readRoute(
  field: Field,
  parent: Omit<Route, "matchers" | "continues" | "routes">,
  receivers: readonly string[],
  depth: number,
): Route {
  field.allowOnly(routeKeys);
  const receiver = field.get("receiver").text();
  if (receiver !== undefined && !receivers.includes(receiver))
    field
      .get("receiver")
      .refuse(
        `there is no receiver "${receiver}"; ${receivers.length > 0 ? didYouMean(receiver, receivers) : 'add it under "receivers"'}`,
      );
  const own = {
    receiver: receiver ?? parent.receiver,
    groupBy: field.get("group_by").exists ? field.get("group_by").texts() : parent.groupBy,
    groupWaitMs: field.get("group_wait").durationMs() ?? parent.groupWaitMs,
    groupIntervalMs: field.get("group_interval").durationMs() || parent.groupIntervalMs,
  };
  // An alias can make a route its own child.
  const children = depth < 20 ? field.get("routes").list() : (field.refuse("these routes are nested too deeply") ?? []);
  return {
    ...own,
    matchers: matchersOf(field, ""),
    continues: /^(?:true|yes|on)$/i.test(field.get("continue").text() ?? ""),
    routes: children.map((child) => readRoute(child, own, receivers, depth + 1)),
  };
}

const matcher = /\s*([^\s=!~,"]+|"[^"]*")\s*(=~|!~|!=|=)\s*("(?:[^"\\]|\\.)*"|[^,]*?)\s*(?:,|$)/gy;
const unquoted = (text: string): string => (text.startsWith('"') ? text.slice(1, -1).replace(/\\(["\\])/g, "$1") : text);

function matchersOf(parent: Field, prefix: string): readonly Matcher[] {
  const found: Matcher[] = [];
  const add = (field: Field, name: string, op: Matcher["op"], value: string): string => {
    try {
      if (op.endsWith("~")) anchored(value);
      found.push({ name, op, value });
    } catch {
      field.refuse(`expected a regular expression, found ${JSON.stringify(value)}`);
    }
    return "";
  };
  for (const [name, field] of parent.get(`${prefix}match`).entries()) add(field, name, "=", field.text() ?? "");
  for (const [name, field] of parent.get(`${prefix}match_re`).entries()) add(field, name, "=~", field.text() ?? "");
  for (const field of parent.get(`${prefix}matchers`).list()) {
    const text = (field.text() ?? "").trim().replace(/^\{(.*)\}$/s, "$1");
    const rest = text.replace(matcher, (_, name: string, op: Matcher["op"], value: string) =>
      add(field, unquoted(name), op, unquoted(value)),
    );
    if (rest.trim() !== "") field.refuse(`expected a matcher such as severity="critical", found ${JSON.stringify(text)}`);
  }
  return found;
}
