/** recreate: a container is stopped in order and removed, and a new one starts from its image, as in a deployment or when a pod is deleted. */

import { z } from "zod";
import type { NodeId } from "../../protocol.ts";
import type { Cluster, Problem } from "../fault.ts";
import { nodeFault } from "../node-fault.ts";
import { checkTarget, generateTarget } from "../target.ts";
import { amongFitting, checkFitting, dependentsParam, type WhyUnfit } from "./containers.ts";
import { orderlyStop, type StopOptions, type StopParams, terminate } from "./terminate.ts";

const word = "recreate";

interface Options extends StopOptions {
  readonly dependents?: readonly NodeId[] | undefined;
}

const whyUnfit: WhyUnfit = (node, traits) =>
  traits === undefined
    ? `only a simulated container or pod can be recreated, and ${node} is none; name one, or write another fault, such as terminate or crash`
    : undefined;

function checkDependents({ dependents = [] }: Options, { containers }: Cluster): Problem[] {
  // A scenario that is only listed or skipped knows nothing of its containers.
  if (containers === undefined || containers.size === 0) return [];
  const stranger = dependents.find((node) => containers.get(node)?.isReplacedAtStop !== false);
  if (stranger === undefined) return [];
  const message = `expected containers of a compose file, found "${stranger}"; correct the name, or remove the key`;
  return [{ path: ["dependents"], code: "unknown-name", message }];
}

const stop = orderlyStop(true);

const recreation = nodeFault<typeof word, Options, StopParams>({
  ...stop,
  word,
  doc: "A container or a pod is stopped as by terminate, and a new one starts from its image. It keeps only its volumes, and has a new address unless that is fixed.",
  effect: "a container was stopped to be replaced",
  whose: "whose container is replaced",
  examples: ["any", "all", "db"],
  options: {
    ...stop.options,
    dependents: z
      .array(z.string())
      .describe(
        "the containers that stop with it, and start again after it (default: those that depend on it with `restart: true`, but none for a selector or in a counterexample)",
      )
      .optional(),
  },
  check: (item, cluster, value) => [...stop.check!(item, cluster, value), ...checkDependents(item, cluster)],
  checkTarget(value, cluster) {
    const problems = checkTarget(value, cluster, [word]);
    return problems.length > 0 ? problems : checkFitting(value, cluster, whyUnfit, [word]);
  },
  generateTarget: (value, cluster) => generateTarget(value, amongFitting(cluster, whyUnfit)),
  explicit: (own, chosen) => ({ ...stop.explicit!(own, chosen), ...(own.dependents && { dependents: own.dependents }) }),
  without: (own, gone) => (own.dependents ? { ...own, dependents: own.dependents.filter((node) => !gone.has(node)) } : own),
});

export const recreate: typeof recreation = {
  ...recreation,
  draw: (item, cluster) =>
    recreation.draw(item, cluster).map((params) => {
      if (item.dependents !== undefined) return { ...params, dependents: item.dependents };
      if (cluster.isExplicit === true || "select" in params) return params;
      return { ...params, ...dependentsParam(params.nodes, (node) => cluster.containers?.get(node)) };
    }),
  // If a restart of the same container fails too, the new one is not the cause. A pod has no such restart.
  simpler(params, cluster) {
    const { containers } = cluster;
    const nodes = "select" in params ? [...(containers?.keys() ?? [])] : params.nodes;
    const mayKeep = nodes.some((node) => containers?.get(node)?.isReplacedAtStop === false);
    const { dependents: _dependents, ...alone } = params;
    return [...recreation.simpler(params, cluster), ...(mayKeep ? [{ fault: terminate.word, params: alone }] : [])];
  },
};
