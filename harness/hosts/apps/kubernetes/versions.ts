/** An upgrade replaces pods. The controllers and Services of its run are those of the new version throughout. */

import { notTested } from "../../../text/notes.ts";
import type { Manifests, Service } from "./manifests/model.ts";

const nodesOf = ({ workloads }: Manifests): string[] => workloads.flatMap(({ pods }) => pods.map(({ node }) => node));

/** What a client of the Service may rely on. A version may add to that. */
function routesOf({ namespace, name, address, externalName, publishesUnready, pods, ports }: Service): string[] {
  const kind = [namespace, name, address === undefined, externalName, publishesUnready, pods];
  return [[], ...ports.map(({ protocol, port, targets }) => [protocol, port, [...targets]])].map((one) =>
    JSON.stringify([kind, one]),
  );
}

/** Returns notes on what the upgrade leaves untested, or else why it cannot be simulated. */
export function compareManifests(old: Manifests, current: Manifests): string[] | string {
  const [before, after] = [nodesOf(old), nodesOf(current)];
  const single = [...before, ...after].find((node) => !before.includes(node) || !after.includes(node));
  if (single !== undefined)
    return `only one version has the pod ${single}; give both the same workloads and replicas, or list that workload under \`ignore\``;
  const routes = current.services.flatMap(routesOf);
  const changed = old.services.find((service) => routesOf(service).some((route) => !routes.includes(route)));
  if (changed !== undefined)
    return `the new version changes or removes the Service ${changed.name}, which cannot be simulated; give both versions the same, or add Service/${changed.name} to \`ignore\``;
  const jobs = current.workloads.flatMap(({ kind, name }) => (kind === "Job" ? name : []));
  return jobs.length === 0 ? [] : [notTested(`the new version of ${jobs.join(", ")}, because an upgrade runs no Jobs`)];
}
