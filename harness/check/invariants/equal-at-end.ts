/** The monitor of `equal-at-end`: once the faults have ended, all members come to have the same value. */

import type { ClusterView, Monitor, NodeId } from "../../protocol.ts";
import { removalsOf } from "./catch-up.ts";
import { type EqualAtEnd, splitValue } from "./shapes.ts";
import { Reader, type Sighting } from "./sightings.ts";

/**
 * A value that keeps changing is always on its way to some member. So a difference counts only if it has lasted for this share of the
 * time since the faults ended.
 */
export const lastingShare = 0.1;

/** `onDifferent` gets the sightings since which two members have had their values. The second has no data if that member has no value. */
export function equalAtEnd(
  shape: EqualAtEnd,
  cluster: ClusterView,
  onDifferent: (one: Sighting, other: Sighting) => void,
  onEqual: () => void,
): Monitor {
  const { fact, field } = splitValue(shape["equal-at-end"]);
  const latest = new Map<NodeId, Sighting>();
  /** Only roles of which some server has the value are expected to. */
  const roles = new Set<string>();
  const down = new Set<NodeId>();
  const removed = new Set<NodeId>();
  let members = cluster.nodes;
  let healed: { readonly atMs: number; readonly away: ReadonlySet<NodeId> } | undefined;
  let differsSinceMs: number | undefined;
  let wasCompared = false;
  /** The time of the last event that was seen. The hooks for membership changes and crashes get no time. */
  let nowMs = 0;

  const compared = (): readonly NodeId[] =>
    members.filter((node) => roles.has(cluster.role(node)) && !down.has(node) && !removed.has(node) && !healed?.away.has(node));
  const valuesOf = (nodes: readonly NodeId[]): number => new Set(nodes.map((node) => latest.get(node)?.value)).size;
  const compare = (atMs = nowMs): void => {
    nowMs = atMs;
    if (healed !== undefined) differsSinceMs = valuesOf(compared()) > 1 ? (differsSinceMs ?? atMs) : undefined;
  };
  const reader = new Reader(fact, field, [], (now) => {
    if (latest.get(now.node)?.value === now.value) return;
    latest.set(now.node, now);
    roles.add(cluster.role(now.node));
    compare(now.atMs);
  });
  const removals = removalsOf(cluster, (node) => {
    removed.add(node);
    compare();
  });
  const { facts: ownFacts, onState } = reader.hooks();
  const followers = [ownFacts, removals?.hooks().facts].filter((facts) => facts !== undefined);
  return {
    ...(onState && {
      onState(state, source) {
        nowMs = source.atMs;
        onState(state, source);
      },
    }),
    // A crash may fall between a write and its fact, and the server then rightly does not record it again.
    onFactAhead(name, data, source) {
      nowMs = source.atMs;
      for (const facts of followers) if (Object.hasOwn(facts, name)) facts[name]!(data as never, source);
    },
    onMembers(current) {
      members = current;
      compare();
    },
    onCrash(node) {
      down.add(node);
      compare();
    },
    onRestart(node) {
      down.delete(node);
      reader.forget(node);
      if (fact === undefined) latest.delete(node);
      compare();
    },
    onWipe: (node) => void latest.delete(node),
    onHeal(atMs, away) {
      healed = { atMs, away };
      compare(atMs);
    },
    end(atMs) {
      const nodes = compared();
      if (healed === undefined || nodes.length < 2 || !nodes.some((node) => latest.has(node))) return;
      wasCompared = true;
      if (valuesOf(nodes) === 1) return onEqual();
      if (atMs - (differsSinceMs ?? healed.atMs) < lastingShare * (atMs - healed.atMs)) return;
      // The member that differs from most others is named second, as it is the likeliest to be wrong.
      const alike = (node: NodeId): number => nodes.filter((other) => valuesOf([node, other]) === 1).length;
      const ranked = nodes.toSorted((a, b) => alike(b) - alike(a));
      const usual = latest.get(ranked.find((node) => latest.has(node))!)!;
      const node = ranked.findLast((other) => latest.get(other)?.value !== usual.value)!;
      onDifferent(usual, latest.get(node) ?? { node, atMs, fact, data: {}, value: "", key: "" });
    },
    unexercised: () =>
      wasCompared ? [] : reader.missing().length > 0 ? reader.missing() : [`two members that have ${shape["equal-at-end"]}`],
  };
}
