/** bit-rot: something that is stored on a disk is damaged. */

import * as fc from "fast-check";
import { z } from "zod";
import type { NodeId } from "../protocol.ts";
import type { FaultId, FaultTarget, FileDamage } from "../sim/model/fault-target.ts";
import { type Beyond, beyond, beyondOf, checkTolerated } from "./durable.ts";
import type { Cluster, Problem } from "./fault.ts";
import { applyToEach, nodeFault } from "./node-fault.ts";
import type { Target } from "./target.ts";
import { patienceUs } from "./target.ts";

interface Options extends FileDamage {
  readonly restart?: boolean | undefined;
}
type Rot = Beyond & { readonly record?: string; readonly how?: NonNullable<FileDamage["how"]>; readonly restart?: true };

/** How long a process is down with `restart`. */
const downUs = 10_000;

const rotOf = ({ record, how, restart, ...item }: Options): Rot => ({
  ...(record !== undefined && { record }),
  ...(how !== undefined && { how }),
  ...(restart === true && { restart }),
  ...beyondOf(item),
});

function check(item: Options, cluster: Cluster, target: Target): readonly Problem[] {
  const unfit = (["how", "restart"] as const).filter((key) => item[key] !== undefined && cluster.hasDamagedFiles === false);
  const why = "applies only to the files of Linux servers, and of apps with `supports: [damaged-files]`; remove it";
  return [
    ...unfit.map((key): Problem => ({ path: [key], code: "does-not-go-together", message: `"${key}" ${why}` })),
    ...checkTolerated("damaged", item, cluster, ["bit-rot"], target),
  ];
}

function rot(world: FaultTarget, id: FaultId, node: NodeId, { restart, ...damage }: Rot): void {
  if (world.hasDamagedFiles?.(node) !== true) {
    world.rot(id, node, damage.beyond === true, damage.record);
    return;
  }
  if (!world.mayDamage!(node, damage.beyond === true)) return;
  if (restart === true && world.crash(id, node, "process")) world.later(downUs, () => world.restart(id, node, "process"));
  world.damageFile!(id, node, damage);
}

export const bitRot = nodeFault<"bit-rot", Options, Rot>({
  word: "bit-rot",
  doc: "One durable record or log entry no longer matches its checksum. The node notices when it reads it, usually after a restart. A write replaces it, and a truncate removes it. On a Linux server, and in an app with `supports: [damaged-files]`, bytes of a file change instead, without any error. That server may then exit or stop responding.",
  effect: "the damaged data was read, or a file was changed",
  lasts: "moment",
  traits: { destroysState: true },
  whose: "whose disk is damaged",
  options: {
    record: z
      .string({ error: "expected the name of a record or log, such as ballot" })
      .min(1, { error: "expected the name of a record or log, such as ballot" })
      .describe(
        "in which record or log, or a part of the file's path (default: a random durable one; each kind of file is equally likely)",
      )
      .meta({ examples: ["ballot", "log"] })
      .optional(),
    how: z
      .enum(["flip", "zero", "truncate"], { error: "expected flip, zero or truncate" })
      .describe("for a file: one bit is flipped, a block of 4 KiB is zeroed, or its end is cut off (default: random)")
      .optional(),
    restart: z
      .boolean({ error: "expected true or false" })
      .describe("for a file: the process is killed before the damage, and started again after it")
      .optional(),
    beyond,
  },
  check,
  draw: (item) => fc.constant(rotOf(item)),
  explicit: rotOf,
  milder: ({ restart, ...running }) => (restart === true ? [running] : []),
  waitUs: () => patienceUs,
  begin: (world, id, nodes, params) => applyToEach(nodes, (node) => rot(world, id, node, params)),
});
