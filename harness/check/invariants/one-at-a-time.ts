/** The monitor of `one-at-a-time`: no two nodes have the same state at once, also between events. */

import type { Interval, Monitor, NodeId } from "../../protocol.ts";
import { type OneAtATime, perOf } from "./promise.ts";
import { type Sighting, textOf } from "./sightings.ts";

/** A state that depends on a clock is read this often. A change between two readings is then located to the microsecond. */
const sampleEveryUs = 10_000;

/** From `atUs` on the node has the state, or no longer has it. */
interface Change {
  readonly node: NodeId;
  readonly atUs: number;
  readonly held: Sighting | undefined;
}

/**
 * `onOverlap` gets the sightings from which two nodes have had the state. Only a state that lasts counts, so one node may take it in the
 * same microsecond in which another gives it up, in either order.
 */
export function oneAtATime(
  shape: OneAtATime,
  onOverlap: (first: Sighting, second: Sighting) => void,
  onTaken: () => void,
): Monitor {
  const { "one-at-a-time": field, is = true } = shape;
  const per = perOf(shape);
  const names = [field, ...per];
  const holders = new Map<NodeId, Sighting>();
  let wasTaken = false;
  let hasFields = false;
  let lacking: string | undefined;

  const sightingOf = (state: unknown, node: NodeId, atMs: number): Sighting | undefined => {
    const fields = (typeof state === "object" && state !== null ? state : {}) as Readonly<Record<string, unknown>>;
    const absent = names.find((name) => !(name in fields));
    if (absent !== undefined) {
      lacking ??= `the field ${absent} of inspect(), which has ${Object.keys(fields).join(", ") || "no fields"}`;
      return undefined;
    }
    hasFields = true;
    if (fields[field] !== is) return undefined;
    const data = Object.fromEntries(names.map((name) => [name, structuredClone(fields[name])]));
    return { node, atMs, fact: undefined, data, value: textOf(is), key: per.map((name) => textOf(data[name])).join("\n") };
  };

  const changesOf = (interval: Interval, node: NodeId): Change[] => {
    const read = (atUs: number): Change => ({
      node,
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
    onInterval(interval) {
      const changes = interval.nodes.flatMap((node) => changesOf(interval, node)).sort((a, b) => a.atUs - b.atUs);
      for (const { node, atUs, held } of changes) {
        release(node);
        if (held === undefined) continue;
        const staysUnchanged = (other: Sighting): boolean =>
          other.atMs === held.atMs || !changes.some((change) => change.node === other.node && change.atUs === atUs);
        const rival = [...holders.values()].find((other) => other.key === held.key && staysUnchanged(other));
        if (rival !== undefined) return onOverlap(rival, held);
        holders.set(node, held);
        wasTaken = true;
        onTaken();
      }
    },
    onCrash: release,
    onClientCrash: release,
    unexercised: () => (wasTaken ? [] : [(hasFields ? undefined : lacking) ?? `a node whose ${field} is ${is}`]),
  };
}
