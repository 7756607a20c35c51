/** The nodes that a compose file describes, with their names, addresses and roles. */

import { isIPv4 } from "node:net";
import type { NodeId } from "../../../protocol.ts";
import type { Addressing } from "../../machine/network/addressing.ts";
import { ImageError } from "../error.ts";
import type { Project, Service } from "./model.ts";

/** One container of a service. */
export interface Instance {
  readonly node: NodeId;
  readonly name: string;
  readonly service: Service;
  /** Among the replicas of its service, from 1. */
  readonly number: number;
}

const maxReplicas = 100;

/** A node's name starts with a letter, has no dot, and is not that of a client. */
function nodeNameOf(service: string): NodeId {
  return service.replaceAll(".", "-").replace(/^(?![A-Za-z])|^(?=c\d+$)/, "service-");
}

/** @throws ImageError */
export function instancesOf({ services }: Project): Instance[] {
  return Object.entries(services).flatMap(([name, service]) => {
    const length = service.scale ?? service.deploy?.replicas ?? 1;
    if (length > maxReplicas)
      throw new ImageError(`expected at most ${maxReplicas} replicas of the service ${name}, found ${length}`);
    const nodeOf = (number: number): NodeId => nodeNameOf(length === 1 ? name : `${name}-${number}`);
    return Array.from({ length }, (_, i) => ({ node: nodeOf(i + 1), name, service, number: i + 1 }));
  });
}

/** Compose names an image that it builds after the project and the service. */
export const imageNameOf = (project: Project, name: string): string => project.services[name]!.image ?? `${project.name}-${name}`;

/** The first is the name that the container has for itself. */
export function hostnamesOf({ node, service: { hostname = node, domainname } }: Instance): string[] {
  return domainname === undefined ? [hostname] : [hostname, `${hostname}.${domainname}`];
}

function aliasesOf(project: Project, instances: readonly Instance[]): Map<string, NodeId> {
  const aliases = new Map<string, NodeId>();
  const links = instances.flatMap(({ service }) => service.links ?? []).map((link) => link.split(":"));
  for (const instance of instances) {
    const { node, name, service, number } = instance;
    const names = [
      name,
      service.container_name ?? `${project.name}-${name}-${number}`,
      ...hostnamesOf(instance),
      ...Object.values(service.networks).flatMap((network) => network?.aliases ?? []),
      ...links.flatMap(([linked, alias]) => (linked === name ? (alias ?? []) : [])),
    ];
    const domains = Object.keys(service.networks).map((network) => project.networks[network]?.name ?? network);
    const qualified = domains.flatMap((domain) => names.map((one) => `${one}.${domain}`));
    for (const one of [...names, ...qualified]) if (!aliases.has(one.toLowerCase())) aliases.set(one.toLowerCase(), node);
  }
  return aliases;
}

/** The gateway has the first address of a subnet. */
function freeAddress(subnet: string, taken: readonly string[]): string {
  const bytes = Buffer.from(subnet.split(".").map(Number));
  for (let next = bytes.readUInt32BE() + 2; ; next++) {
    bytes.writeUInt32BE(next >>> 0);
    if (!taken.includes(bytes.join("."))) return bytes.join(".");
  }
}

function addressesOf({ networks }: Project, instances: readonly Instance[]): Map<NodeId, string> {
  const addresses = new Map<NodeId, string>();
  for (const { node, name, service } of instances) {
    const [address, second] = Object.values(service.networks).flatMap((network) => network?.ipv4_address ?? []);
    if (address === undefined) continue;
    if (second !== undefined || !isIPv4(address) || [...addresses.values()].includes(address))
      throw new ImageError(
        `expected the service ${name} to have one valid \`ipv4_address\` that no other has; a node has one interface`,
      );
    addresses.set(node, address);
  }
  for (const { node, service } of instances.filter((one) => !addresses.has(one.node))) {
    const ranges = Object.keys(service.networks).flatMap((network) => networks[network]?.ipam?.config ?? []);
    const subnet = ranges.map((range) => range.subnet?.split("/")[0] ?? "").find((one) => isIPv4(one));
    if (subnet !== undefined) addresses.set(node, freeAddress(subnet, [...addresses.values()]));
  }
  return addresses;
}

/** @throws ImageError */
export function addressingOf(project: Project): Addressing {
  const instances = instancesOf(project);
  return { addresses: addressesOf(project, instances), aliases: aliasesOf(project, instances) };
}

/**
 * Groups nodes of one kind whose names differ only in a number or a last letter, as db1 and db2 or db-a and db-b do. Any other node is a role
 * of its own. Larger roles come first. `taken`: names that no role may get.
 */
export function groupIntoRoles(kinds: ReadonlyMap<NodeId, string>, taken: readonly string[]): [role: string, nodes: NodeId[]][] {
  const stemOf = (node: NodeId): string => node.replace(/[-_]?\d+(?=\D*$)|[-_][a-z]$/, "");
  const roles = new Map<string, NodeId[]>();
  for (const [node, kind] of kinds) {
    const stem = stemOf(node);
    const similar = [...kinds.keys()].filter((other) => stemOf(other) === stem);
    const isFree = !taken.includes(stem) && (!kinds.has(stem) || similar.includes(stem));
    const role = isFree && similar.length > 1 && similar.every((other) => kinds.get(other) === kind) ? stem : node;
    roles.set(role, [...(roles.get(role) ?? []), node]);
  }
  return [...roles].sort(([, a], [, b]) => b.length - a.length);
}
