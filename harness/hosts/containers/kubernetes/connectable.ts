/** The Services, pods and Secrets of manifests, as a connection string refers to them. */

import type { NodeId } from "../../../protocol.ts";
import type { KubernetesSettings } from "../../../scenario/servers/kubernetes.ts";
import { NotInstalledError } from "../../images/error.ts";
import type { Connectable } from "../common/platform.ts";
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

/** With `install`, a chart is optional, and without Helm the result is why it is skipped. @throws ImageError */
export function manifestsIfInstalled(settings: KubernetesSettings, isFresh = false): Manifests | string {
  try {
    return readManifests(settings, undefined, isFresh);
  } catch (error) {
    if (error instanceof NotInstalledError && settings.install !== undefined) return error.message;
    throw error;
  }
}

/** A scenario that is skipped must still load, whatever it connects to. */
const unread: Connectable = {
  kinds: "",
  names: [],
  nodesNamed: (name) => [name.replaceAll(".", "-")],
  valuesOf: (names) => Object.fromEntries(names.map((name) => [name, "unknown"])),
};

/** @throws ImageError */
export function connectablePods(settings: KubernetesSettings): Connectable {
  const manifests = manifestsIfInstalled(settings);
  if (typeof manifests === "string") return unread;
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
