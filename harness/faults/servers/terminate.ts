/** terminate: the process of an app gets SIGTERM, and SIGKILL if it has not ended after a grace period, as in a deployment. */

import * as fc from "fast-check";
import type { NodeId } from "../../protocol.ts";
import type { FaultTarget } from "../../sim/model/fault-target.ts";
import { formatUs } from "../../text/units.ts";
import { durations } from "../../text/units-schema.ts";
import { checkUs, generateUs } from "../amount.ts";
import { downTimes, waitForCrash } from "../crash.ts";
import { type NodeFaultKind, nodeFault } from "../node-fault.ts";
import { hasOwnGrace } from "./containers.ts";

/** As long as Docker waits. */
export const usualGrace = "10s";

export const grace = durations
  .describe(
    `how long the process of an app may take to end after SIGTERM before it is killed, or a range (default: a container's own grace period, or else ${usualGrace})`,
  )
  .optional();

export interface StopOptions {
  readonly grace?: string | undefined;
}

/** Without `graceUs`, each container has its own grace period. */
export type Grace = { readonly graceUs?: number };

/** `dependents`: see the fault `recreate`. */
export type StopParams = Grace & { readonly dependents?: readonly NodeId[] };

/** What `terminate` and `recreate` share. */
export function orderlyStop(
  recreates: boolean,
): Omit<NodeFaultKind<string, StopOptions, StopParams>, "word" | "exact" | "generateFor" | "doc" | "effect" | "whose"> {
  return {
    forFrom: "effect",
    // Not "once": a signal waits for the end of a handler, so no strategy may place it between two effects.
    traits: { stopsNode: "repeatedly", ...(recreates && { recreatesNode: true }) },
    options: {
      grace,
    },
    usualForUs: downTimes,
    check: (item) => checkUs(item.grace, "grace"),
    draw: (item, cluster) =>
      item.grace === undefined && hasOwnGrace(cluster)
        ? fc.constant({})
        : generateUs(item.grace ?? usualGrace).map((graceUs) => ({ graceUs })),
    explicit: ({ graceUs }) => (graceUs === undefined ? {} : { grace: formatUs(graceUs) }),
    waitUs: waitForCrash,
    begin(world, id, nodes, { graceUs, dependents = [] }, forUs) {
      const stop = { graceUs, forUs, recreates, dependents: dependents.filter((node) => !nodes.includes(node)) };
      const undos = nodes.map((node) => terminateOne(world, id, node, stop));
      return () => {
        for (const undo of undos) undo();
      };
    },
  };
}

export const terminate = nodeFault<"terminate", StopOptions, Grace>({
  ...orderlyStop(false),
  word: "terminate",
  doc: "A process of an app gets SIGTERM, and SIGKILL if it still runs after a grace period. It is started again later. A pod is replaced, as by recreate.",
  effect: "a process got SIGTERM",
  whose: "whose process is stopped",
  examples: ["any", "api"],
});

interface Stop {
  readonly graceUs: number | undefined;
  readonly forUs: number | undefined;
  readonly recreates: boolean;
  readonly dependents: readonly NodeId[];
}

/** Returns the function that starts them again, each as soon as it has ended. */
function stopDependents(world: FaultTarget, id: string, dependents: readonly NodeId[]): () => void {
  const ended: NodeId[] = [];
  let isOver = false;
  const start = (): void => {
    isOver = true;
    for (const node of ended.splice(0)) world.restart(id, node, "process");
  };
  for (const node of dependents)
    world.stopDependent?.(id, node, (isOwn) => {
      if (isOwn) ended.push(node);
      if (isOver) world.later(0, start);
    });
  return start;
}

function terminateOne(world: FaultTarget, id: string, node: NodeId, { graceUs, forUs, recreates, dependents }: Stop): () => void {
  let isDown = false;
  let isOver = false;
  let startDependents: (() => void) | undefined;
  const end = (): void => {
    if (isDown) world.restart(id, node, "process");
    startDependents?.();
    isDown = false;
    isOver = true;
  };
  const onEnded = (isOwn: boolean): void => {
    isDown = isOwn;
    // A quiet period has ended this fault while the process was still shutting down.
    if (isOver && world.isQuiet === true) world.later(0, end);
    else if (forUs !== undefined) world.later(forUs, end);
  };
  if (world.terminate(id, node, graceUs, onEnded, recreates)) startDependents = stopDependents(world, id, dependents);
  return end;
}
