/** The monitor of `one-at-a-time`: no two nodes have the same state at once, also between events. */

import type { ClusterView, Interval, Monitor, NodeId } from "../../protocol.ts";
import { lastingShare } from "./equal-at-end.ts";
import { type OneAtATime, perOf, splitValue } from "./shapes.ts";
import { Reader, type Sighting, textOf } from "./sightings.ts";

/** A state that depends on a clock is read this often. A change between two readings is then located to the microsecond. */
const sampleEveryUs = 10_000;

/** From `atUs` on the node has the state, or no longer has it. */
interface Change {
  /** What can hold the state once: a node, or for facts a node with its values under `per`. */
  readonly holder: string;
  readonly atUs: number;
  readonly held: Sighting | undefined;
}

/** By holder: the sighting since which it has had the state. */
type Holders = Map<string, Sighting>;

/** Follows the nodes' state or facts. `lacking` says which field it did not find. */
type Source = Monitor & { lacking(): string | undefined };

export interface Outcomes {
  /** Gets the sightings from which two nodes have had the state. */
  onOverlap(first: Sighting, second: Sighting): void;
  /** With `at-least-one`: no node has it at the end. The sighting names a node that might, and has its profile as data. */
  onVacancy(vacancy: Sighting): void;
  onTaken(): void;
}

export function oneAtATime(written: OneAtATime, cluster: ClusterView, { onOverlap, onVacancy, onTaken }: Outcomes): Monitor {
  const { "one-at-a-time": subject, is = true, at } = written;
  const isPerProfile = cluster.profileOf !== undefined && perOf(written).includes("profile");
  const shape = isPerProfile ? { ...written, per: perOf(written).filter((name) => name !== "profile") } : written;
  /** The nodes of one group exclude each other. */
  const groupOf = (node: NodeId): string | undefined => (isPerProfile ? cluster.profileOf!(node) : "");
  const areRivals = (one: Sighting, other: Sighting): boolean =>
    one.key === other.key && groupOf(one.node) === groupOf(other.node);
  const holders: Holders = new Map();
  const changedAtMs: Holdings["changedAtMs"] = new Map();
  let wasTaken = false;

  // Only a state that lasts counts, so one node may take it in the same microsecond in which another gives it up, in either order.
  const apply = (changes: readonly Change[]): void => {
    for (const { holder, atUs, held } of changes) {
      const changed = held ?? holders.get(holder);
      if (changed !== undefined) changedAtMs.set(groupOf(changed.node), atUs / 1000);
      holders.delete(holder);
      if (held === undefined) continue;
      const staysUnchanged = (other: string, since: Sighting): boolean =>
        since.atMs === held.atMs || !changes.some((change) => change.holder === other && change.atUs === atUs);
      const [, rival] = [...holders].find(([other, since]) => areRivals(since, held) && staysUnchanged(other, since)) ?? [];
      if (rival !== undefined && at === undefined) {
        onOverlap(rival, held);
        return;
      }
      holders.set(holder, held);
      wasTaken = true;
      onTaken();
    }
  };
  const { lacking, ...source } = (splitValue(subject).fact === undefined ? fromState : fromFacts)(shape, holders, apply);
  const judgesEnd = at === "end" || shape["at-least-one"] !== undefined;
  const groups = cluster.nodes.flatMap((node) => groupOf(node) ?? []);
  const cannotFail = isPerProfile && shape["at-least-one"] === undefined && new Set(groups).size === groups.length;
  return {
    ...source,
    ...(judgesEnd && atEnd(shape, { cluster, holders, changedAtMs, groupOf, areRivals, lacking }, { onOverlap, onVacancy })),
    unexercised: () =>
      cannotFail ? ["a profile with two tabs"] : wasTaken ? [] : [lacking() ?? `a node whose ${subject} is ${is}`],
  };
}

interface Holdings {
  readonly cluster: ClusterView;
  readonly holders: Holders;
  /** By group: when one of its nodes last took the state or gave it up. */
  readonly changedAtMs: Map<string | undefined, number>;
  /** Undefined for a node that is in no group. */
  groupOf(node: NodeId): string | undefined;
  areRivals(one: Sighting, other: Sighting): boolean;
  lacking(): string | undefined;
}

/** The part of the monitor that judges the end of the run. */
function atEnd(shape: OneAtATime, holdings: Holdings, { onOverlap, onVacancy }: Omit<Outcomes, "onTaken">): Monitor {
  const { cluster, holders, changedAtMs, groupOf, areRivals, lacking } = holdings;
  let healedAtMs = 0;
  let away: ReadonlySet<NodeId> = new Set();
  const present = (): Sighting[] => [...holders.values()].filter(({ node }) => !away.has(node));
  /** A node of a group that has had no holder since that time. A misspelt field is no vacancy. */
  const findVacancy = (sinceMs = Number.POSITIVE_INFINITY): NodeId | undefined => {
    if (shape["at-least-one"] === undefined || lacking() !== undefined) return undefined;
    const taken = new Set(present().map(({ node }) => groupOf(node)));
    const isVacant = (group: string | undefined): boolean =>
      group !== undefined && !taken.has(group) && (changedAtMs.get(group) ?? 0) <= sinceMs;
    return cluster.nodes.find((node) => !away.has(node) && isVacant(groupOf(node)));
  };
  return {
    onHeal(atMs, gone) {
      [healedAtMs, away] = [atMs, gone];
    },
    // Two lasting holders show only after the whole time to settle.
    ...(shape.at === undefined && { awaits: () => findVacancy() !== undefined }),
    end(atMs) {
      // A leader that keeps changing may always be in the middle of a handover.
      const sinceMs = atMs - lastingShare * (atMs - healedAtMs);
      const lasting = shape.at === "end" ? present().filter((held) => held.atMs <= sinceMs) : [];
      const second = lasting.find((held) => lasting.find((other) => areRivals(other, held)) !== held);
      const node = findVacancy(sinceMs);
      if (second !== undefined) onOverlap(lasting.find((other) => areRivals(other, second))!, second);
      else if (node !== undefined)
        onVacancy({
          node,
          atMs,
          fact: undefined,
          data: groupOf(node) === "" ? {} : { profile: groupOf(node) },
          value: "",
          key: "",
        });
    },
  };
}

/** A process has the value of its last fact until it ends. */
function fromFacts(shape: OneAtATime, holders: Holders, apply: (changes: readonly Change[]) => void): Source {
  const { fact, field } = splitValue(shape["one-at-a-time"]);
  /** The changes of the current microsecond, by holder. */
  const pending = new Map<string, Change>();
  const release = (node: NodeId): void => {
    for (const all of [holders, pending]) for (const holder of all.keys()) if (holder.startsWith(`${node}\n`)) all.delete(holder);
  };
  const reader = new Reader(fact, field, perOf(shape), (now) => {
    // The facts of an app come from lines of text, in which `true` is a word.
    const held = String(now.data[field]) === String(shape.is ?? true) ? now : undefined;
    const holder = `${now.node}\n${now.key}`;
    if ((held !== undefined) === holders.has(holder)) pending.delete(holder);
    else pending.set(holder, { holder, atUs: Math.round(now.atMs * 1000), held });
  });
  return {
    ...reader.hooks(),
    onFact(name, _data, { node, exit }) {
      // A closed tab may still finish its transactions, but its page has ended.
      if (exit !== undefined || name === "page-unload") release(node);
    },
    onInterval() {
      if (pending.size === 0) return;
      apply([...pending.values()].sort((a, b) => a.atUs - b.atUs));
      pending.clear();
    },
    onCrash: release,
    onClientCrash: release,
    lacking: () => reader.missing()[0],
  };
}

function fromState(shape: OneAtATime, holders: Holders, apply: (changes: readonly Change[]) => void): Source {
  const { "one-at-a-time": field, is = true } = shape;
  const per = perOf(shape);
  const names = [field, ...per];
  let hasFields = false;
  let lacking: string | undefined;

  const sightingOf = (state: unknown, node: NodeId, atMs: number): Sighting | undefined => {
    const fields = (typeof state === "object" && state !== null ? state : {}) as Readonly<Record<string, unknown>>;
    const absent = names.find((name) => !(name in fields));
    if (absent !== undefined) {
      // A process shows no fields while it starts.
      if (lacking === undefined || Object.keys(fields).length > 0)
        lacking = `the field ${absent} of inspect(), which has ${Object.keys(fields).join(", ") || "no fields"}`;
      return undefined;
    }
    hasFields = true;
    if (fields[field] !== is) return undefined;
    const data = Object.fromEntries(names.map((name) => [name, structuredClone(fields[name])]));
    return { node, atMs, fact: undefined, data, value: textOf(is), key: per.map((name) => textOf(data[name])).join("\n") };
  };

  const changesOf = (interval: Interval, node: NodeId): Change[] => {
    const read = (atUs: number): Change => ({
      holder: node,
      atUs,
      held: interval.readState(node, atUs / 1000, (state) => sightingOf(state, node, atUs / 1000)),
    });
    const lastUs = Math.round(interval.toMs * 1000) - 1;
    let known = read(Math.round(interval.fromMs * 1000));
    const changes = known.held?.key === holders.get(node)?.key ? [] : [known];
    while (interval.readsClock(node) && known.atUs < lastUs) {
      let next = read(Math.min(known.atUs + sampleEveryUs, lastUs));
      if (next.held?.key !== known.held?.key) {
        while (next.atUs - known.atUs > 1) {
          const middle = read(Math.floor((known.atUs + next.atUs) / 2));
          if (middle.held?.key === known.held?.key) known = middle;
          else next = middle;
        }
        changes.push(next);
      }
      known = next;
    }
    return changes;
  };

  const release = (node: NodeId): void => void holders.delete(node);
  return {
    onCrash: release,
    onClientCrash: release,
    onInterval: (interval) => apply(interval.nodes.flatMap((node) => changesOf(interval, node)).sort((a, b) => a.atUs - b.atUs)),
    lacking: () => (hasFields ? undefined : lacking),
  };
}
