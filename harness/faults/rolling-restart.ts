/** rolling-restart: one node after the other is stopped and started again, each ready before the next goes. */

import * as fc from "fast-check";
import type { NodeId } from "../protocol.ts";
import type { FaultTarget } from "../sim/model/fault-target.ts";
import { formatUs } from "../text/units.ts";
import { durations } from "../text/units-schema.ts";
import { checkUs, generateUs, shrinkAmount } from "./amount.ts";
import type { Cluster, Problem } from "./fault.ts";
import { generateInOrder, nodeFault } from "./node-fault.ts";
import { byController, checkPace, hasOwnGrace, isControlled, orderedForRollout, paceOf, paces } from "./servers/containers.ts";
import { grace, usualGrace } from "./servers/terminate.ts";
import { patienceUs } from "./target.ts";

const usual = { down: "10ms..500ms", pace: "10ms..1s" };
const minUs = 1_000;
const pollUs = 5_000;

interface Options {
  readonly down?: string | undefined;
  readonly pace?: string | undefined;
  readonly grace?: string | undefined;
  readonly "service-delay"?: string | undefined;
}
/** Only the processes of apps have a grace period: `graceUs`, or with `usesOwnGrace` that of each container. */
type Pace = {
  readonly downUs: number;
  readonly paceUs: number;
  readonly graceUs?: number;
  readonly usesOwnGrace?: true;
  readonly isControlled?: true;
  readonly serviceDelayUs?: number;
};

/** As a target of this fault, a role is only one of its nodes. */
function isRollout(item: Options, cluster: Cluster): boolean {
  return isControlled(item, Object(item)["rolling-restart"] === "all" ? "all" : [], cluster);
}

function checkServiceDelay(item: Options, cluster: Cluster): readonly Problem[] {
  const key = "service-delay";
  if (item[key] === undefined || isRollout(item, cluster)) return checkUs(item[key], key);
  return [{ path: [key], message: `"${key}" is for a rollout of pods; write "pace: ${byController}", or remove it` }];
}

export const rollingRestart = nodeFault<"rolling-restart", Options, Pace>({
  word: "rolling-restart",
  doc: "Nodes restart one after the other, with the same code. Each is ready before the next one stops. The processes of an app are stopped as by terminate.",
  effect: "a node that was up went down",
  traits: { stopsNode: "repeatedly" },
  whose: "who is restarted",
  whoseOrder: "several in random order, pods in the order of their controller, a list in the order written",
  examples: ["all", "majority", ["n3", "n1", "n2"]],
  options: {
    down: durations.describe(`how long each is down, or a range (default ${usual.down})`).optional(),
    pace: paces
      .describe(
        `how long to wait between two restarts, or a range (default ${usual.pace}); ${byController}: pods follow their update strategy, which is the default for all`,
      )
      .optional(),
    grace,
    "service-delay": durations
      .describe("where pods follow their update strategy: how long Services still lead to a deleted one (default: 100ms to 2s)")
      .optional(),
  },
  check: (item, cluster) => [
    ...checkUs(item.down, "down"),
    ...checkPace(item, cluster),
    ...checkUs(item.grace, "grace"),
    ...checkServiceDelay(item, cluster),
    ...(item.grace === undefined || cluster.hasSignals === true
      ? []
      : [{ path: ["grace"], message: '"grace" is for apps, whose processes get SIGTERM; remove it' }]),
  ],
  generateTarget: (value, cluster) => generateInOrder(value, cluster).map((chosen) => orderedForRollout(chosen, value, cluster)),
  draw(item, cluster) {
    const pace = fc
      .tuple(generateUs(item.down ?? usual.down), generateUs(paceOf(item, cluster, usual.pace)))
      .map(([downUs, paceUs]) => ({ downUs, paceUs }));
    if (cluster.hasSignals !== true) return pace;
    if (isRollout(item, cluster)) {
      const rollout = pace.map((generated): Pace => ({ ...generated, usesOwnGrace: true, isControlled: true }));
      const delay = item["service-delay"];
      if (delay === undefined) return rollout;
      return fc.tuple(rollout, generateUs(delay)).map(([generated, serviceDelayUs]) => ({ ...generated, serviceDelayUs }));
    }
    if (item.grace === undefined && hasOwnGrace(cluster)) return pace.map((generated) => ({ ...generated, usesOwnGrace: true }));
    return fc.tuple(pace, generateUs(item.grace ?? usualGrace)).map(([generated, graceUs]) => ({ ...generated, graceUs }));
  },
  explicit: ({ downUs, paceUs, graceUs, isControlled, serviceDelayUs }) => ({
    down: formatUs(downUs),
    pace: isControlled ? byController : formatUs(paceUs),
    ...(graceUs !== undefined && { grace: formatUs(graceUs) }),
    ...(serviceDelayUs !== undefined && { "service-delay": formatUs(serviceDelayUs) }),
  }),
  milder: (params) => [
    ...shrinkAmount(params.downUs, minUs).map((downUs) => ({ ...params, downUs })),
    ...(params.isControlled ? [] : shrinkAmount(params.paceUs, minUs)).map((paceUs) => ({ ...params, paceUs })),
  ],
  waitUs: (forUs) => Math.max(forUs ?? 0, patienceUs),
  begin(world, id, nodes, pace) {
    const controllers = pace.isControlled && world.orchestrator?.controllers;
    const pods = nodes.filter((node) => controllers?.manages(node));
    const others = nodes.filter((node) => !pods.includes(node));
    const stopRollout = controllers?.rollOut({ id, nodes: pods, downUs: pace.downUs, serviceDelayUs: pace.serviceDelayUs });
    const stopOthers = restartInTurn(world, id, others, pace);
    return () => {
      stopRollout?.();
      stopOthers();
    };
  },
});

/** A node that is down already is skipped: the fault that stopped it restarts it. */
function restartInTurn(world: FaultTarget, id: string, nodes: readonly NodeId[], pace: Pace): () => void {
  const { downUs, paceUs, graceUs } = pace;
  const isOrderly = graceUs !== undefined || pace.usesOwnGrace === true;
  let down: NodeId | undefined;
  let over = false;
  const restartNode = (): void => {
    if (down === undefined) return;
    world.restart(id, down, isOrderly ? "process" : undefined);
    down = undefined;
  };
  const next = (i: number): void => {
    const node = nodes[i];
    if (over || node === undefined) return;
    const nextWhenReady = (): void => {
      if (!over && world.isUp(node) && world.isReady?.(node) === false) world.later(pollUs, nextWhenReady);
      else next(i + 1);
    };
    const stopped = (isOwn: boolean): void => {
      if (!isOwn) {
        world.later(paceUs, () => next(i + 1));
        return;
      }
      down = node;
      world.later(over && world.isQuiet === true ? 0 : downUs, () => {
        restartNode();
        if (!over) world.later(paceUs, nextWhenReady);
      });
    };
    if (!isOrderly) stopped(world.crash(id, node));
    else if (!world.terminate(id, node, graceUs, stopped)) stopped(false);
  };
  next(0);
  return () => {
    over = true;
    restartNode();
  };
}
