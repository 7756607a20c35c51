/** The Services, pods and Secrets of manifests, as a connection string refers to them. */

import type { NodeId } from "../../../protocol.ts";
import type { KubernetesSettings } from "../../../scenario/values/kubernetes.ts";
import type { Connectable } from "../containers/platform.ts";
import type { Manifests } from "./manifests/model.ts";
import { readManifests } from "./manifests/read.ts";
import { domainOf, labelOf, qualifiedNamesOf } from "./network/cluster-dns.ts";
import { proxyNodeOf } from "./platform.ts";

/** A ClusterIP is one server, through which clients go. A headless Service stands for its pods. */
function nodesNamed(name: string, manifests: Manifests): readonly NodeId[] {
  const { workloads, services, namespace } = manifests;
  const pods = workloads.flatMap((workload) => workload.pods);
  const names = qualifiedNamesOf(name.toLowerCase(), namespace);
  const service = services.find((one) => names.includes(domainOf(one)) && one.pods.length > 0);
  if (service !== undefined) return service.address === undefined ? service.pods : [proxyNodeOf(service, manifests)];
  const own = pods.find(
    (pod) => pod.node === name || services.some((one) => names.includes(`${labelOf(pod, one)}.${domainOf(one)}`)),
  );
  return own === undefined ? [] : [own.node];
}

/** @throws ImageError */
export function connectablePods(settings: KubernetesSettings): Connectable {
  const manifests = readManifests(settings);
  const { services, workloads, variables } = manifests;
  const lookUp = (name: string): string | undefined => process.env[name] || variables[name];
  return {
    kinds: "a Service, a pod or a workload",
    names: [
      ...services.flatMap(({ name, pods }) => (pods.length > 0 ? name : [])),
      ...workloads.flatMap(({ kind, pods }) => (kind === "Job" ? [] : pods.map(({ node }) => node))),
    ],
    nodesNamed: (name) => nodesNamed(name, manifests),
    valuesOf: (names) => Object.fromEntries(names.flatMap((name) => (lookUp(name) ? [[name, lookUp(name)!]] : []))),
  };
}
