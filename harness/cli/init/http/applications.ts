/** Tells the services that may be the application from stores and tools. */

import { imageName } from "../../../hosts/clients/services.ts";
import type { Recognized } from "../stores/recognize.ts";
import { type DescribedService, mentions } from "../stores/stack.ts";

const oneOf = (names: string): RegExp => new RegExp(`^(?:${names.trim().split(/\s+/).join("|")})$`);

/** These images watch or manage other services, which work without them. */
const tools = oneOf(`
  .*exporter .*reloader .*-operator adminer pgadmin4? pgweb pghero phpmyadmin cloudbeaver dbgate mongo-express
  redis-?insight redis-commander kafka-ui kafdrop akhq cp-enterprise-control-center nats-box flower kibana
  opensearch-dashboards prometheus alertmanager grafana(?:-oss|-enterprise)? cadvisor promtail portainer(?:-ce)? dozzle
  watchtower swagger-ui`);

/** An application may need these images, most of which speak HTTP too. */
const infrastructure = oneOf(`
  elasticsearch opensearch logstash solr meilisearch typesense qdrant weaviate clickhouse(?:-server)? couchdb influxdb neo4j
  cassandra scylla rabbitmq activemq.* nats memcached (?:cp-)?zookeeper cp-schema-registry consul vault seaweedfs tikv pd
  localstack azurite mailhog mailpit maildev mailcatcher jaeger zipkin loki tempo opentelemetry-collector.* pgbouncer`);

export function isTool(service: DescribedService): boolean {
  const program = service.command[0]?.split("/").at(-1) ?? "";
  if (service.command.some((word) => /^--leader-elect|(?:^| )flower(?: |$)/.test(word))) return true;
  return [imageName(service), service.name, program].some((name) => tools.test(name));
}

/** Returns the containers that are neither a store, nor a part of one, nor a tool. */
export function applicationsAmong(services: readonly DescribedService[], stores: readonly Recognized[]): DescribedService[] {
  const containers = stores.flatMap((store) => store.containers);
  const isPartOfStore = (service: DescribedService): boolean =>
    containers.some((one) => {
      if (one === service || one.needs.includes(service.name)) return true;
      // A store may be the sidecar of an application, which then comes first in their pod.
      return one.name === service.name && services.indexOf(one) < services.indexOf(service);
    });
  return services.filter((service) => {
    if (service.isJob || service.isPreparation || service.isUnfit || isTool(service)) return false;
    if (infrastructure.test(imageName(service)) || /^(?:vitess|jaegertracing|redpandadata)\//.test(service.image)) return false;
    return !isPartOfStore(service);
  });
}

/** Returns these names, and those of all services that they use directly or through others. */
export function reachedFrom(
  names: readonly string[],
  services: readonly DescribedService[],
  uses: (user: DescribedService, other: DescribedService) => boolean = mentions,
): string[] {
  const reached = new Set(names);
  for (const name of reached) {
    for (const user of services.filter((one) => one.name === name)) {
      for (const other of services) if (!reached.has(other.name) && uses(user, other)) reached.add(other.name);
    }
  }
  return [...reached];
}
