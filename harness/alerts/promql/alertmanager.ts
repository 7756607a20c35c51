/** Works out when Alertmanager would first notify of each alert: after routing, grouping, waits and inhibition. It sends nothing. */

import type { Route, Routing } from "./alertmanager-file.ts";
import { formatLabels, type Labels, labelOf, type Matcher, matches, projection } from "./labels.ts";

/** An alert as Alertmanager holds it, from its arrival until it is resolved or expires. Times are milliseconds. */
export interface Held {
  readonly labels: Labels;
  readonly fromMs: number;
  toMs: number;
  /** From when on somebody has been told of it. */
  pagedMs?: number;
  receiver?: string;
  /** What last kept it from paging: "is inhibited by NodeDown". */
  obstacle: string;
}

interface Group {
  readonly route: Route;
  flushMs: number;
  readonly alerts: Map<string, Held>;
  /** Those of the last notification. */
  told: ReadonlyMap<string, Held>;
}

const all = (matchers: readonly Matcher[], labels: Labels): boolean => matchers.every((one) => matches(one, labels));

export class Alertmanager {
  readonly held: Held[] = [];
  private readonly routing: Routing;
  private readonly latest = new Map<string, Held>();
  private readonly groups = new Map<Route, Map<string, Group>>();

  constructor(routing: Routing) {
    this.routing = routing;
  }

  /** Prometheus says at `atMs` that an alert holds until `untilMs`. For a resolved alert the two are equal. */
  receive(labels: Labels, atMs: number, untilMs: number): void {
    this.advance(atMs);
    const key = formatLabels(labels);
    const known = this.latest.get(key);
    if (known !== undefined && known.toMs > atMs) known.toMs = untilMs;
    else if (untilMs > atMs) this.add(key, { labels, fromMs: atMs, toMs: untilMs, obstacle: "" });
  }

  private add(key: string, alert: Held): void {
    this.held.push(alert);
    this.latest.set(key, alert);
    for (const route of routesOf(this.routing.route, alert.labels)) {
      if (this.routing.mute.includes(route.receiver)) {
        alert.obstacle ||= `goes to the receiver "${route.receiver}", which notifies nobody`;
        continue;
      }
      const groups = this.groups.get(route) ?? new Map<string, Group>();
      this.groups.set(route, groups);
      const name = route.groupBy.includes("...") ? key : formatLabels(projection("only", route.groupBy)(alert.labels));
      alert.obstacle = `waits for the ${groups.has(name) ? "next notification of its group" : "group_wait of its group"}`;
      const group = groups.get(name) ?? { route, flushMs: alert.fromMs + route.groupWaitMs, alerts: new Map(), told: new Map() };
      groups.set(name, group);
      group.alerts.set(key, alert);
    }
  }

  /** Makes the notifications that are due before a time. */
  advance(untilMs: number): void {
    for (const groups of this.groups.values()) {
      for (const [name, group] of groups) {
        while (group.flushMs < untilMs && group.alerts.size > 0) this.flush(group);
        if (group.alerts.size === 0) groups.delete(name);
      }
    }
  }

  private flush(group: Group): void {
    const { flushMs: atMs, route } = group;
    const told = new Map<string, Held>();
    for (const [key, alert] of group.alerts) {
      if (alert.toMs <= atMs) {
        group.alerts.delete(key);
        continue;
      }
      const source = this.inhibitorOf(alert.labels, atMs);
      if (source !== undefined) {
        alert.obstacle = `is inhibited by ${labelOf(source.labels, "alertname")}`;
        continue;
      }
      // Nobody hears that an alert was resolved between two notifications.
      const pagedMs = Math.min(atMs, group.told.get(key)?.toMs ?? atMs);
      // Groups are flushed one after the other, so a later one may have paged earlier.
      if (pagedMs < (alert.pagedMs ?? Number.POSITIVE_INFINITY)) Object.assign(alert, { pagedMs, receiver: route.receiver });
      told.set(key, alert);
    }
    group.told = told;
    group.flushMs += route.groupIntervalMs;
  }

  /** A label under `equal` that both lack is equal. Alerts that match both sides do not inhibit each other. */
  private inhibitorOf(labels: Labels, atMs: number): Held | undefined {
    for (const { source, target, equal } of this.routing.inhibitions) {
      if (!all(target, labels)) continue;
      const inhibits = (other: Held): boolean =>
        other.toMs > atMs &&
        all(source, other.labels) &&
        !(all(source, labels) && all(target, other.labels)) &&
        equal.every((name) => labelOf(labels, name) === labelOf(other.labels, name));
      const found = [...this.latest.values()].find(inhibits);
      if (found !== undefined) return found;
    }
    return undefined;
  }
}

/** The deepest routes that match. */
function routesOf(route: Route, labels: Labels): readonly Route[] {
  const found: Route[] = [];
  for (const child of route.routes) {
    if (!all(child.matchers, labels)) continue;
    found.push(...routesOf(child, labels));
    if (!child.continues) break;
  }
  return found.length === 0 ? [route] : found;
}
