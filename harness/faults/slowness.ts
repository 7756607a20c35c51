/** The shared implementation of faults that slow down one kind of work on some nodes. */

import type { FaultId, FaultTarget } from "../sim/model/fault-target.ts";
import { formatUs } from "../text/units.ts";
import { durations } from "../text/units-schema.ts";
import { checkUs, generateUs, shrinkAmount } from "./amount.ts";
import type { Fault } from "./fault.ts";
import { type NodeFaultKind, nodeFault, onEach } from "./node-fault.ts";

const minUs = 1_000;

interface Options {
  readonly extra?: string | undefined;
}
type Slow = { readonly extraUs: number };

/** What makes one of these faults differ from another. */
export interface SlownessKind<W extends string>
  extends Pick<NodeFaultKind<W, Options, Slow>, "word" | "doc" | "effect" | "whose" | "traits"> {
  /** The start of the description of `extra`: "how long a sync takes". */
  readonly howLong: string;
  /** The default for `extra`. */
  readonly usual: string;
  begin(world: FaultTarget, id: FaultId, node: string, extraUs: number): void;
  end(world: FaultTarget, id: FaultId, node: string): void;
}

export function slownessFault<const W extends string>({ howLong, usual, begin, end, ...kind }: SlownessKind<W>): Fault {
  return nodeFault<W, Options, Slow>({
    ...kind,
    examples: ["any", "leader"],
    options: { extra: durations.describe(`${howLong}, or a range (default ${usual})`).optional() },
    check: (item) => checkUs(item.extra, "extra"),
    draw: (item) => generateUs(item.extra ?? usual).map((extraUs) => ({ extraUs })),
    explicit: ({ extraUs }) => ({ extra: formatUs(extraUs) }),
    milder: ({ extraUs }) => shrinkAmount(extraUs, minUs).map((less) => ({ extraUs: less })),
    begin(world, id, nodes, { extraUs }) {
      // A zero delay must not count as an effect.
      if (extraUs === 0) return () => undefined;
      return onEach(
        nodes,
        (node) => begin(world, id, node, extraUs),
        (node) => end(world, id, node),
      );
    },
  }) as Fault;
}
