/** Lists the ways by which a request can reach the pods of manifests. */

import type { Manifests, Route, Service, Workload } from "../../../hosts/containers/kubernetes/manifests/model.ts";
import { httpChecksOf } from "../http/health-checks.ts";
import type { DescribedService, Inlet } from "../stores/stack.ts";

function inletsThrough(service: Service, { name, pods }: Workload, { routes, namespace }: Manifests): Inlet[] {
  const host = service.namespace === namespace ? service.name : `${service.name}.${service.namespace}`;
  const own = routes.filter((route) => route.service === service.name && route.namespace === service.namespace);
  return service.ports.flatMap(({ name: portName, protocol, port, targets }): Inlet[] => {
    const targetPort = targets.get(pods[0]!.node);
    if (targetPort === undefined || protocol !== "TCP") return [];
    // A headless Service translates no port.
    const isHeadless = service.address === undefined;
    const common = { service: name, host, port: isHeadless ? targetPort : port, targetPort };
    const leadsHere = (route: Route): boolean =>
      [undefined, port, portName].includes(route.port) && [undefined, targetPort, portName].includes(route.targetPort);
    const routed = own.filter(leadsHere).map(({ title, path, host: hostHeader, isSecure }): Inlet => {
      return { ...common, exposure: "route", source: `the ${title}`, path, hostHeader, isSecure };
    });
    return [...routed, { ...common, exposure: isHeadless ? "pod" : "internal", source: `the Service ${service.name}` }];
  });
}

/** Requests go to the pods themselves only where no Service leads to them, since they then ignore readiness. */
export function inletsIn(manifests: Manifests, containers: readonly DescribedService[]): Inlet[] {
  return manifests.workloads.flatMap((workload) => {
    const { name, pods } = workload;
    if (pods.length === 0) return [];
    const inlets = manifests.services.flatMap((service) => inletsThrough(service, workload, manifests));
    if (inlets.length > 0) return inlets;
    const checks = containers.filter((one) => one.name === name).flatMap(httpChecksOf);
    return checks.map(({ port }): Inlet => ({ service: name, host: name, port, targetPort: port, exposure: "pod" }));
  });
}
