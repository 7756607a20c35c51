/** Resolves Services: their addresses, their pods, and the ports on those. */

import { createHash } from "node:crypto";
import type { PodDraft } from "./draft.ts";
import { apiAddress, dnsAddress, type Service, type ServicePort } from "./model.ts";
import type { ObjectOf } from "./objects.ts";

type Written = ObjectOf<"Service">;

const statedAddressOf = ({ fields: { spec } }: Written): string | undefined => spec.clusterIP ?? spec.clusterIPs[0];

/** It depends only on the name, so that a Service keeps its address when an upgrade adds another. */
function freeAddress({ namespace, name }: Written, taken: ReadonlySet<string>): string {
  for (let attempt = 0; ; attempt++) {
    const [second, third, fourth] = createHash("sha256").update(`${namespace}/${name}/${attempt}`).digest();
    const address = `10.${96 + (second! % 16)}.${third}.${1 + (fourth! % 254)}`;
    if (!taken.has(address)) return address;
  }
}

function addressesOf(services: readonly Written[]): Map<Written, string> {
  const addresses = new Map<Written, string>();
  const taken = new Set([apiAddress, dnsAddress]);
  const wanting = services.filter((one) => one.fields.spec.type !== "ExternalName" && statedAddressOf(one) !== "None");
  for (const service of [...wanting.filter(statedAddressOf), ...wanting.filter((one) => !statedAddressOf(one))]) {
    const address = statedAddressOf(service) ?? freeAddress(service, taken);
    if (taken.has(address))
      throw service.place.at("spec", "clusterIP").error(`another Service has the address ${address}; remove the field`);
    if (service.fields.spec.ports.length === 0)
      throw service.place.at("spec").error("expected `ports`, or `clusterIP: None`, found neither");
    taken.add(address);
    addresses.set(service, address);
  }
  return addresses;
}

function portsOf({ fields }: Written, pods: readonly PodDraft[]): ServicePort[] {
  return fields.spec.ports.map(({ name, protocol, port, targetPort = port }) => {
    const targets = pods.flatMap(({ node, containers }) => {
      if (typeof targetPort === "number") return [[node, targetPort] as const];
      const sidecars = containers.filter((one) => one.isInit && one.fields.restartPolicy === "Always");
      const declared = [...containers.filter(({ isInit }) => !isInit), ...sidecars].flatMap((one) => one.fields.ports);
      const found = declared.find((one) => one.name === targetPort && one.protocol === protocol);
      return found === undefined ? [] : [[node, found.containerPort] as const];
    });
    return { name, protocol, port, targets: new Map(targets) };
  });
}

/** The annotation `tolerate-unready-endpoints` has no effect, as in Kubernetes since 1.24. @throws ImageError */
export function servicesOf(services: readonly Written[], drafts: readonly PodDraft[]): Service[] {
  const addresses = addressesOf(services);
  return services.map((service) => {
    const { name, namespace, fields, place } = service;
    const { type, externalName, publishNotReadyAddresses, sessionAffinity } = fields.spec;
    const isExternal = type === "ExternalName";
    if (isExternal && externalName === undefined) throw place.at("spec").error("expected `externalName`, found none");
    const selector = isExternal ? [] : Object.entries(fields.spec.selector);
    const isSelected = (pod: PodDraft): boolean =>
      pod.namespace === namespace && selector.every(([key, value]) => pod.labels.get(key) === value);
    const pods = selector.length === 0 ? [] : drafts.filter(isSelected);
    return {
      name,
      namespace,
      address: addresses.get(service),
      externalName: isExternal ? externalName!.replace(/\.$/, "") : undefined,
      publishesUnready: publishNotReadyAddresses,
      isSticky: sessionAffinity === "ClientIP",
      pods: pods.map(({ node }) => node),
      ports: portsOf(service, pods),
    };
  });
}
