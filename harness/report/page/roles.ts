/** When each node was the leader or no member, as spans of its lane. */

import type { HolderPeriod } from "../../run/metrics/holders.ts";
import type { acceptanceFacts } from "../../sim/model/membership.ts";
import type { NodeState } from "../../sim/model/trace.ts";
import type { RunPage } from "../html/model.ts";
import type { Span, View } from "./view.ts";

const confirmations: typeof acceptanceFacts = { add: "server-added", remove: "server-removed" };
const leading = /^(?:leader|primary|master)$/i;

/** For Linux servers these come from their roles or facts. Otherwise they are those of the protocol's selectors. */
export function leaderPeriods({ cluster, held = [] }: Pick<RunPage, "cluster" | "held">): readonly HolderPeriod[] {
  if (cluster === undefined) return held;
  return cluster.leaders.map((period) => ({ ...period, selector: period.label }));
}

/**
 * A node leads while a field of its state says so, which also shows a deposed leader that does not know it yet. For a system without such a
 * field, the spans are those of its selectors.
 */
export function leaderSpans(view: View, states: readonly NodeState[], held: readonly HolderPeriod[]): Span[] {
  const spans: Span[] = [];
  const open = new Map<string, { readonly field: string; readonly span: Span }>();
  const close = (node: string, toUs: number): void => {
    const span = open.get(node)?.span;
    if (span === undefined) return;
    const crash = view.spans.find(({ lane, what, fromUs }) => lane === span.lane && what === "down" && fromUs >= span.fromUs);
    spans.push({ ...span, toUs: Math.min(toUs, crash?.fromUs ?? toUs) });
    open.delete(node);
  };
  for (const { n, node, first, changed, gone = [] } of states) {
    const lane = view.laneOf.get(node);
    if (lane === undefined || view.lanes[lane]!.kind === "client") continue;
    // A state from before the first record that is drawn has no record.
    const atUs = view.records[view.placeOf.get(n) ?? 0]?.atUs ?? 0;
    const before = open.get(node)?.field;
    if (before !== undefined && (first || before in changed || gone.includes(before))) close(node, atUs);
    // A value may also be the name of a node, as in { upstream: "primary" }.
    const found = Object.entries(changed).find(
      ([, value]) => typeof value === "string" && leading.test(value) && !view.laneOf.has(value),
    );
    if (found !== undefined && !open.has(node))
      open.set(node, { field: found[0], span: { lane, what: "leader", fromUs: atUs, toUs: view.endUs, text: String(found[1]) } });
  }
  for (const node of [...open.keys()]) close(node, view.endUs);
  if (spans.length > 0) return spans;
  return held.flatMap(({ selector, node, fromUs, toUs }): Span[] => {
    const lane = view.laneOf.get(node);
    return lane === undefined ? [] : [{ lane, what: "leader", fromUs, toUs, text: selector }];
  });
}

/**
 * A spare is no member until the operator asks to add it, and a server from its confirmed removal until it is added again. A protocol's own orders may add
 * a spare unseen, so with those it is marked only until its first message arrives. Spares are not marked if the first events are not on the page.
 */
export function nonMemberSpans({ lanes, laneOf, records, endUs }: View): Span[] {
  const orders = records.filter((record) => record.kind === "order");
  const areKnown = orders.every(({ order }) => /^(?:add|remove)-server \S|^SIGTERM$/.test(order));
  const confirmed = (name: string): (readonly [string, number])[] =>
    records.flatMap((record) =>
      record.kind === "fact" && record.name === name ? [[String(Object(record.data).server), record.atUs] as const] : [],
    );
  const span = (id: string, fromUs: number, toUs: number, text: string): Span[] => {
    const lane = laneOf.get(id);
    return lane === undefined || fromUs >= toUs ? [] : [{ lane, what: "no member", fromUs, toUs, text }];
  };
  const added = confirmed(confirmations.add);
  const spares = lanes.flatMap(({ id, kind }) => {
    if (kind !== "spare" || records[0]?.n !== 1) return [];
    if (!areKnown)
      return span(id, 0, records.find((record) => record.kind === "deliver" && record.node === id)?.atUs ?? endUs, "spare");
    const askedUs = orders.find(({ order }) => order === `add-server ${id}`)?.atUs ?? endUs;
    const addedUs = added.find(([server]) => server === id)?.[1] ?? endUs;
    return [...span(id, 0, askedUs, "not a member"), ...span(id, askedUs, addedUs, "addition not confirmed")];
  });
  const removedUntilUs = new Map<string, number>();
  const removed = confirmed(confirmations.remove).flatMap(([id, atUs]) => {
    // A repeated request may be confirmed again, and the first confirmation counts.
    if (atUs <= (removedUntilUs.get(id) ?? -1)) return [];
    const untilUs = added.find(([server, addedUs]) => server === id && addedUs >= atUs)?.[1] ?? endUs;
    removedUntilUs.set(id, untilUs);
    return span(id, atUs, untilUs, "removed");
  });
  return [...spares, ...removed];
}
