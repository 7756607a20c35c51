/** Lists the ways by which a request can reach the services of a compose file. */

import type { Project, Service } from "../../../hosts/images/compose/model.ts";
import { httpChecksOf } from "../http/health-checks.ts";
import type { DescribedService, Inlet } from "../stores/stack.ts";

interface PublishedPort {
  readonly target: number;
  readonly published?: string;
  readonly protocol?: string;
}

const inletAt = (name: string, port: number): Inlet => ({
  service: name,
  host: name,
  port,
  targetPort: port,
  exposure: "internal",
});

/** Traefik needs the engine's socket, so requests go where it would send them. */
function routesOf({ labels }: Service, { name, ports }: DescribedService): Inlet[] {
  const labelled = (pattern: RegExp): string[] =>
    Object.entries(labels).flatMap(([key, value]) => (pattern.test(key) ? value : []));
  const port = Number(labelled(/^traefik\.http\.services\..*\.server\.port$/)[0]) || (ports[0] ?? 80);
  return labelled(/^traefik\.http\.routers\..*\.rule$/).map((rule) => ({
    ...inletAt(name, port),
    exposure: "route",
    source: `the Traefik labels of ${name}`,
    hostHeader: /\bHost\(`([^`]+)`/.exec(rule)?.[1],
    path: /\bPath(?:Prefix)?\(`([^`]+)`/.exec(rule)?.[1] ?? "/",
  }));
}

export function inletsIn(project: Project, services: readonly DescribedService[]): Inlet[] {
  return services.flatMap((described) => {
    const { name } = described;
    const service = project.services[name]!;
    const { ports = [] } = service as { readonly ports?: readonly PublishedPort[] };
    const published = ports.flatMap(({ target, published: outer, protocol }): Inlet[] => {
      if (protocol === "udp") return [];
      const source = `the published port of ${name}`;
      return [{ ...inletAt(name, target), exposure: "published", outerPort: Number(outer ?? target), source }];
    });
    const others = [...httpChecksOf(described).map(({ port }) => port), ...described.ports];
    return [...routesOf(service, described), ...published, ...others.map((port) => inletAt(name, port))];
  });
}
