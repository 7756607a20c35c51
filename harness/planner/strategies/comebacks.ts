/**
 * Crashes a node shortly before it refuses a message, so that it responds from what is on its disk. A node that had refused only
 * from memory then accepts. The clients' operations of that time move behind the message, because the error may matter only
 * briefly.
 */

import type { Plan } from "../../worlds/scenario.ts";
import type { Chance } from "../common/chance.ts";
import type { PlanContext } from "../common/context.ts";
import { briefest, type Input } from "./deviations.ts";

/** Messages that caused no disk write, although others of their type did. */
export function findRefusedInputs(inputs: readonly Input[]): readonly Input[] {
  const written = new Set(inputs.filter(({ writes }) => writes).map(({ handler }) => handler));
  return inputs.filter(({ writes, handler, isRequest }) => !writes && !isRequest && written.has(handler));
}

/** Crashes the node so that it restarts just before this input arrives. */
export function comeback(context: PlanContext, base: Plan, { node, atUs }: Input, id: string, chance: Chance): Plan | undefined {
  const generated = briefest(context, node, chance);
  if (generated?.forUs === undefined || generated.forUs >= atUs) return undefined;
  const crash = { id, atUs: atUs - generated.forUs - 1, ...generated };
  return { ...base, operations: postponeOperations(base, atUs, chance), faults: [crash, ...base.faults] };
}

/** The maximum lengths of the quiet period before the message and of the busy period after it. */
const quietUs = 1_500_000;
const busyUs = 200_000;

/** Moves the operations of a random period before `atUs` into a short period after it. */
function postponeOperations({ operations }: Plan, atUs: number, chance: Chance): Plan["operations"] {
  const lastUs = Math.max(0, ...operations.map((one) => one.atUs));
  if (lastUs < atUs) return operations;
  const fromUs = atUs - chance.between(0, quietUs);
  const untilUs = Math.min(atUs + busyUs, lastUs);
  return operations
    .map((one) => (one.atUs >= fromUs && one.atUs < atUs ? { ...one, atUs: chance.between(atUs, untilUs) } : one))
    .toSorted((one, other) => one.atUs - other.atUs);
}
