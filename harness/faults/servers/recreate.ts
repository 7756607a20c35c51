/** recreate: a container is stopped in order and removed, and a new one starts from its image, as in a deployment or when a pod is deleted. */

import { nodeFault } from "../node-fault.ts";
import { checkTarget, generateTarget } from "../target.ts";
import { amongFitting, checkFitting, type WhyUnfit } from "./containers.ts";
import { type Grace, orderlyStop, type StopOptions, terminate } from "./terminate.ts";

const word = "recreate";

const whyUnfit: WhyUnfit = (node, traits) =>
  traits === undefined
    ? `only a simulated container or pod can be recreated, and ${node} is none; name one, or write another fault, such as terminate or crash`
    : undefined;

const recreation = nodeFault<typeof word, StopOptions, Grace>({
  ...orderlyStop(true),
  word,
  doc: "A container or a pod is stopped as by terminate, and a new one starts from its image. It keeps only its volumes, and has a new address unless that is fixed.",
  effect: "a container was stopped to be replaced",
  whose: "whose container is replaced",
  examples: ["any", "all", "db"],
  checkTarget(value, cluster) {
    const problems = checkTarget(value, cluster, [word]);
    return problems.length > 0 ? problems : checkFitting(value, cluster, whyUnfit, [word]);
  },
  generateTarget: (value, cluster) => generateTarget(value, amongFitting(cluster, whyUnfit)),
});

export const recreate: typeof recreation = {
  ...recreation,
  // If a restart of the same container fails too, the new one is not the cause. A pod has no such restart.
  simpler(params, cluster) {
    const { containers } = cluster;
    const nodes = "select" in params ? [...(containers?.keys() ?? [])] : params.nodes;
    const mayKeep = nodes.some((node) => containers?.get(node)?.isReplacedAtStop === false);
    return [...recreation.simpler(params, cluster), ...(mayKeep ? [{ fault: terminate.word, params }] : [])];
  },
};
