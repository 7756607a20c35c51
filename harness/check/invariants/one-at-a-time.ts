/** The monitor of `one-at-a-time`: no two nodes have the same state at once, also between events. */

import type { Interval, Monitor, NodeId } from "../../protocol.ts";
import { lastingShare } from "./equal-at-end.ts";
import { type OneAtATime, perOf, splitValue } from "./promise.ts";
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

/** `onOverlap` gets the sightings from which two nodes have had the state. */
export function oneAtATime(
  shape: OneAtATime,
  onOverlap: (first: Sighting, second: Sighting) => void,
  onTaken: () => void,
): Monitor {
  const { "one-at-a-time": subject, is = true, at } = shape;
  const holders: Holders = new Map();
  let wasTaken = false;
  let healedAtMs: number | undefined;

  // Only a state that lasts counts, so one node may take it in the same microsecond in which another gives it up, in either order.
  const apply = (changes: readonly Change[]): void => {
    for (const { holder, atUs, held } of changes) {
      holders.delete(holder);
      if (held === undefined) continue;
      const staysUnchanged = (other: string, since: Sighting): boolean =>
        since.atMs === held.atMs || !changes.some((change) => change.holder === other && change.atUs === atUs);
      const [, rival] = [...holders].find(([other, since]) => since.key === held.key && staysUnchanged(other, since)) ?? [];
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
  let away: ReadonlySet<NodeId> = new Set();
  return {
    ...source,
    ...(at === "end" && {
      onHeal(atMs, gone) {
        [healedAtMs, away] = [atMs, gone];
      },
      end(atMs) {
        // A leader that keeps changing may always be in the middle of a handover.
        const sinceMs = atMs - lastingShare * (atMs - (healedAtMs ?? 0));
        const lasting = [...holders.values()].filter((held) => held.atMs <= sinceMs && !away.has(held.node));
        const second = lasting.find((held) => lasting.find(({ key }) => key === held.key) !== held);
        if (second !== undefined) onOverlap(lasting.find(({ key }) => key === second.key)!, second);
      },
    }),
    unexercised: () => (wasTaken ? [] : [lacking() ?? `a node whose ${subject} is ${is}`]),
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
    onFact(_name, _data, { node, exit }) {
      if (exit !== undefined) release(node);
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
