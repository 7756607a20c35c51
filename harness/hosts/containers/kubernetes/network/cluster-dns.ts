/** The cluster's name server, as the Kubernetes DNS specification and CoreDNS's plug-ins `kubernetes` and `cache` have it. */

import type { NodeId } from "../../../../protocol.ts";
import type { NameRecord } from "../../../common/dns-query.ts";
import type { NameDirectory } from "../../../syscalls/container.ts";
import { reversedAddressOf } from "../../../syscalls/sockets/dns.ts";
import type { RunView } from "../../common/platform.ts";
import { apiAddress, clusterDomain, dnsAddress, type Manifests, type PodSpec, type Service } from "../manifests/model.ts";
import type { Endpoint, Endpoints } from "./endpoints.ts";

/** How long responses are cached, in seconds: by default, without the cache, and as kubeadm has configured it. The seed chooses one. */
const ttls = [5, 0, 30];

const builtIn: ReadonlyMap<string, string> = new Map([
  [`kubernetes.default.svc.${clusterDomain}`, apiAddress],
  [`kube-dns.kube-system.svc.${clusterDomain}`, dnsAddress],
]);

export const domainOf = ({ name, namespace }: Pick<Service, "name" | "namespace">): string =>
  `${name}.${namespace}.svc.${clusterDomain}`;

/** The names that a resolver in this namespace tries for a name. */
export function qualifiedNamesOf(name: string, namespace: string): string[] {
  if (name.endsWith(".")) return [name.slice(0, -1)];
  return [`.${namespace}.svc.${clusterDomain}`, `.svc.${clusterDomain}`, `.${clusterDomain}`, ""].map((domain) => name + domain);
}

/** The pod's host name, if that is a name below the Service. */
export function labelOf({ hostname, subdomain }: PodSpec, service: Service): string | undefined {
  return subdomain === service.name ? hostname : undefined;
}

const dashed = (address: string): string => address.replaceAll(".", "-");

export class ClusterDns implements NameDirectory {
  readonly address = dnsAddress;
  private readonly services: readonly Service[];
  private readonly pods: ReadonlyMap<NodeId, PodSpec>;
  private readonly endpoints: Endpoints;
  private readonly view: Pick<RunView, "nowUs" | "draw" | "isCalm">;
  private readonly cache = new Map<string, { readonly records: readonly NameRecord[]; readonly untilUs: number }>();

  constructor(
    { services, workloads }: Pick<Manifests, "services" | "workloads">,
    endpoints: Endpoints,
    view: ClusterDns["view"],
  ) {
    this.services = services;
    this.pods = new Map(workloads.flatMap(({ pods }) => pods.map((pod) => [pod.node, pod] as const)));
    this.endpoints = endpoints;
    this.view = view;
  }

  get ttl(): number {
    return ttls[this.view.isCalm() ? 0 : this.view.draw("time to live of names") % ttls.length]!;
  }

  /** The absence of a name is cached too. Nothing outside the cluster resolves. */
  lookUp(name: string): readonly NameRecord[] {
    const nowUs = this.view.nowUs();
    const cached = this.cache.get(name);
    if (cached !== undefined && cached.untilUs > nowUs) return cached.records;
    const records = this.recordsOf(name);
    this.cache.set(name, { records, untilUs: nowUs + this.ttl * 1_000_000 });
    return records;
  }

  absentNodeOf(name: string): NodeId | undefined {
    return this.lookUp(name).length === 0 ? this.nodesOf(name)?.[0] : undefined;
  }

  /** The pods that a name may lead to at any time. Undefined unless it is the name of a Service, or of a pod below one. */
  nodesOf(name: string): readonly NodeId[] | undefined {
    for (const service of this.services) {
      if (name === domainOf(service)) return service.pods;
      const own = service.pods.find((node) => `${labelOf(this.pods.get(node)!, service)}.${domainOf(service)}` === name);
      if (own !== undefined) return [own];
    }
    return undefined;
  }

  private recordsOf(name: string): NameRecord[] {
    const reversed = reversedAddressOf(name);
    if (reversed !== undefined) return this.namesOf(reversed).map((one) => ({ type: "PTR", name: one }));
    const ofPod = /^(\d+-\d+-\d+-\d+)\.[^.]+\.pod\.(.*)$/.exec(name);
    const fixed = ofPod?.[2] === clusterDomain ? ofPod[1]!.replaceAll("-", ".") : builtIn.get(name);
    if (fixed !== undefined) return [{ type: "A", address: fixed }];
    const service = this.services.find((one) => `.${name}`.endsWith(`.${domainOf(one)}`));
    return service === undefined ? [] : this.recordsBelow(service, name.slice(0, -domainOf(service).length - 1));
  }

  /** `prefix`: the labels before the name of the Service. */
  private recordsBelow(service: Service, prefix: string): NameRecord[] {
    const { address, externalName, ports } = service;
    if (externalName !== undefined) return prefix === "" ? this.addressesBehind(externalName) : [];
    const ready = this.endpoints.readyOf(service);
    const port = ports.find(({ name, protocol }) => prefix === `_${name}._${protocol.toLowerCase()}`);
    if (prefix !== "" && port === undefined)
      return ready.filter((one) => this.labelOf(one, service) === prefix).map((one) => ({ type: "A", address: one.address }));
    const locations = (port === undefined ? ports : [port]).flatMap(({ port: number, targets }): NameRecord[] => {
      if (address !== undefined) return [{ type: "SRV", name: domainOf(service), port: number }];
      return ready.flatMap((one) => {
        const target = targets.get(one.node);
        return target === undefined ? [] : { type: "SRV", name: this.nameOf(one, service), port: target };
      });
    });
    if (port !== undefined) return locations;
    const addresses = address === undefined ? this.rotated(ready).map((one) => one.address) : [address];
    return [...addresses.map((one) => ({ type: "A", address: one }) as const), ...locations];
  }

  /** An ExternalName that leads to another is not followed. */
  private addressesBehind(externalName: string): NameRecord[] {
    const name = externalName.toLowerCase().replace(/\.$/, "");
    const isAlias = this.services.some((one) => one.externalName !== undefined && domainOf(one) === name);
    return isAlias ? [] : this.recordsOf(name).filter(({ type }) => type === "A");
  }

  /** The plug-in `loadbalance` changes the order of addresses. */
  private rotated(ready: readonly Endpoint[]): Endpoint[] {
    const at = Math.floor(this.view.nowUs() / 1_000) % Math.max(1, ready.length);
    return [...ready.slice(at), ...ready.slice(0, at)];
  }

  /** Names with a pod's host name hide those with its address. */
  private namesOf(address: string): string[] {
    const own = this.services.find((service) => service.address === address);
    if (own !== undefined) return [domainOf(own)];
    const all = this.services.flatMap((service) =>
      this.endpoints.readyOf(service).flatMap((one) => (one.address === address ? this.nameOf(one, service) : [])),
    );
    const named = all.filter((name) => !name.startsWith(`${dashed(address)}.`));
    return named.length > 0 ? named : all;
  }

  private labelOf({ node, address }: Endpoint, service: Service): string {
    return labelOf(this.pods.get(node)!, service) ?? dashed(address);
  }

  private nameOf(endpoint: Endpoint, service: Service): string {
    return `${this.labelOf(endpoint, service)}.${domainOf(service)}`;
  }
}
