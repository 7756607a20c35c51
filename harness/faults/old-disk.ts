/** old-disk: a node comes back with an older copy of its disk, as from a backup or the snapshot of a machine. */

import { formatUs } from "../text/units.ts";
import { durations } from "../text/units-schema.ts";
import { checkUs, generateUs, shrinkAmount } from "./amount.ts";
import { downTimes, waitForCrash } from "./crash.ts";
import { type Beyond, beyond, beyondOf, checkTolerated } from "./durable.ts";
import { nodeFault } from "./node-fault.ts";

const usual = "50ms..2s";
const minUs = 1_000;

interface Options {
  readonly age?: string | undefined;
  readonly beyond?: boolean | undefined;
}
type OldDisk = Beyond & { readonly ageUs: number };

export const oldDisk = nodeFault<"old-disk", Options, OldDisk>({
  word: "old-disk",
  doc: "A process dies and restarts with an older copy of its disk, as from a backup. It does not know that later durable writes are missing.",
  effect: "a durable write was undone",
  forFrom: "effect",
  traits: { stopsNode: "once", destroysState: true },
  whose: "who restarts with an old disk",
  examples: ["any", "leader"],
  options: {
    age: durations.describe(`how old the copy is (default ${usual})`).optional(),
    beyond,
  },
  usualForUs: downTimes,
  check: (item, cluster, target) => [
    ...checkUs(item.age, "age"),
    ...checkTolerated("forgets", item, cluster, ["old-disk"], target),
  ],
  draw: (item) => generateUs(item.age ?? usual).map((ageUs) => ({ ageUs, ...beyondOf(item) })),
  explicit: (params) => ({ age: formatUs(params.ageUs), ...beyondOf(params) }),
  milder: (params) => shrinkAmount(params.ageUs, minUs).map((ageUs) => ({ ...params, ageUs })),
  prepare: (world) => world.rememberDisks(),
  waitUs: waitForCrash,
  begin(world, id, nodes, params, forUs) {
    const down = nodes.filter((node) => world.rollBack(id, node, params.ageUs, params.beyond === true));
    let over = false;
    const end = (): void => {
      if (!over) for (const node of down) world.restart(id, node);
      over = true;
    };
    if (forUs !== undefined) world.later(forUs, end);
    return end;
  },
});
