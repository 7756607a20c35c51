/** crash-loop: a process crashes again shortly after each start, and its supervisor waits longer each time before it restarts it. */

import * as fc from "fast-check";
import type { NodeId } from "../protocol.ts";
import type { FaultTarget } from "../sim/model/fault-target.ts";
import { formatUs, parseRange } from "../text/units.ts";
import { durations } from "../text/units-schema.ts";
import { checkUs, generateUs, shrinkAmount } from "./amount.ts";
import { type Count, checkCount, counts, generateCount } from "./counts.ts";
import { nodeFault } from "./node-fault.ts";
import { patienceUs } from "./target.ts";

const usual = { times: "2..5", up: "1ms..100ms", backOff: "20ms..1s" };
const minUs = 1_000;

interface Options {
  readonly times?: Count | undefined;
  readonly up?: string | undefined;
  readonly "back-off"?: string | undefined;
}
type Loop = { readonly times: number; readonly upUs: number; readonly firstUs: number; readonly mostUs: number };

export const crashLoop = nodeFault<"crash-loop", Options, Loop>({
  word: "crash-loop",
  doc: "A process dies shortly after each start. Its supervisor restarts it after growing delays.",
  effect: "a node that was up went down",
  traits: { stopsNode: "repeatedly" },
  whose: "who crashes repeatedly",
  examples: ["any", "leader", "c1"],
  options: {
    times: counts.describe(`how many times it crashes, or a range (default ${usual.times})`).optional(),
    up: durations.describe(`how long it runs between two crashes, or a range (default ${usual.up})`).optional(),
    "back-off": durations
      .describe(
        `how long it is down: starts at the lower bound of the range and doubles each time, up to the upper bound (default ${usual.backOff}); a single duration gives a constant delay`,
      )
      .optional(),
  },
  check: (item) => [
    ...checkCount(item.times, "times", 1_000),
    ...checkUs(item.up, "up"),
    ...checkUs(item["back-off"], "back-off"),
  ],
  draw(item) {
    const { minUs: firstUs, maxUs: mostUs } = parseRange(item["back-off"] ?? usual.backOff)!;
    return fc
      .tuple(generateCount(item.times ?? usual.times), generateUs(item.up ?? usual.up))
      .map(([times, upUs]) => ({ times, upUs, firstUs, mostUs }));
  },
  explicit: ({ times, upUs, firstUs, mostUs }) => ({
    times,
    up: formatUs(upUs),
    "back-off": `${formatUs(firstUs)}..${formatUs(mostUs)}`,
  }),
  milder: (params) => [
    ...fewerTimes(params.times).map((times) => ({ ...params, times })),
    ...(params.firstUs < params.mostUs ? [{ ...params, mostUs: params.firstUs }] : []),
    ...shrinkAmount(params.upUs, minUs).map((upUs) => ({ ...params, upUs })),
  ],
  waitUs: (forUs) => Math.max(forUs ?? 0, patienceUs),
  begin(world, id, nodes, params) {
    const undos = nodes.map((node) => loop(world, id, node, params));
    return () => {
      for (const undo of undos) undo();
    };
  },
});

/** Candidates for shrinking: about half the count and, for small counts, one less. */
function fewerTimes(times: number): readonly number[] {
  const half = shrinkAmount(times, 1);
  return times > 2 && times < 10 && !half.includes(times - 1) ? [...half, times - 1] : half;
}

/** Only the crash that found the node up restarts it; a node that another fault has stopped is left to that fault. */
function loop(world: FaultTarget, id: string, node: NodeId, { times, upUs, firstUs, mostUs }: Loop): () => void {
  let left = times;
  let downUs = firstUs;
  let down = false;
  let over = false;
  const restartNode = (): void => {
    if (!down) return;
    down = false;
    world.restart(id, node);
  };
  const crashNode = (): void => {
    if (over) return;
    left--;
    down = world.crash(id, node);
    if (down) {
      world.later(downUs, () => {
        restartNode();
        if (!over && left > 0) world.later(upUs, crashNode);
      });
      downUs = Math.min(mostUs, downUs * 2);
    } else if (left > 0) world.later(downUs + upUs, crashNode);
  };
  crashNode();
  return () => {
    over = true;
    restartNode();
  };
}
