/** Corrects the guess of how clients reach a store by what a start has shown. */

import type { Observation } from "../../../run/servers/observe.ts";
import { hasCopy, type PortScan, type SeenNode, type SeenPort } from "../../../sim/servers/port-scan.ts";
import type { Entry } from "./entry.ts";
import type { Address, Stack } from "./stack.ts";

/** By service. */
export type SeenServices = ReadonlyMap<string, SeenNode>;

const sentinelScheme = "redis+sentinel";

/** A service has the ports of all its nodes. */
export function seenServicesOf(scan: PortScan, names: readonly string[], stack: Pick<Stack, "nodesOf">): SeenServices {
  const entries = names.flatMap((name): [string, SeenNode][] => {
    const nodes = stack.nodesOf(name).flatMap((node) => scan[node] ?? []);
    const seen = {
      ports: nodes.flatMap(({ ports }) => ports),
      isFinished: nodes.every(({ isFinished }) => isFinished),
      isIdle: nodes.every(({ isIdle }) => isIdle),
    };
    return nodes.length === 0 ? [] : [[name, seen]];
  });
  return new Map(entries);
}

const responds = ({ role }: SeenPort): boolean => role !== undefined;

/** The services with such a port. Each keeps its port among `hosts` if that is one. */
function servicesWhere(seen: SeenServices, hosts: readonly Address[], test: (port: SeenPort) => boolean): Address[] {
  return [...seen].flatMap(([name, { ports }]) => {
    const fitting = ports.filter(test).map(({ port }) => port);
    const guessed = hosts.find((host) => host.name === name && fitting.includes(host.port));
    return guessed ?? (fitting.length === 0 ? [] : { name, port: fitting[0]! });
  });
}

/** The guessed hosts that are servers, each with the port on which it is one. One that listens where it should may only be slow. */
function confirmed(seen: SeenServices, hosts: readonly Address[]): Address[] {
  return hosts.flatMap(({ name, port }) => {
    const { ports = [], isFinished = false, isIdle = false } = seen.get(name) ?? {};
    const own = ports.filter((one) => one.port === port);
    if (own.some((one) => responds(one) || one.isTls)) return { name, port };
    const other = ports.find(hasCopy) ?? ports.find(responds) ?? (own.length > 0 ? undefined : ports.find(({ isTls }) => isTls));
    return isFinished || isIdle ? [] : { name, port: other?.port ?? port };
  });
}

/** The servers themselves. Another primary is added only if the guess has none, since it may belong to another store. */
function serversAmong(seen: SeenServices, guessed: readonly Address[]): Address[] {
  const hasPrimary = guessed.some(({ name }) => seen.get(name)?.ports.some(({ role }) => role === "primary"));
  const members = servicesWhere(seen, guessed, (port) => hasCopy(port) && !(hasPrimary && port.role === "primary"));
  return [...guessed, ...members.filter(({ name }) => !guessed.some((host) => host.name === name))];
}

/** `proxies`: the services that were taken for proxies. */
function withHosts(entry: Entry, seen: SeenServices, proxies: readonly string[], isReady: boolean): Entry {
  const { client, scheme, hosts } = entry;
  const isProxied = hosts.every(({ name }) => proxies.includes(name));
  if (isReady && (isProxied || scheme === sentinelScheme)) return entry;
  const sentinels = servicesWhere(seen, hosts, ({ isSentinel }) => isSentinel === true);
  const onlyPassOn = new Map([...seen].filter(([, { ports }]) => !ports.some(hasCopy)));
  const passing = servicesWhere(onlyPassOn, hosts, ({ role }) => role === "proxy");
  if (passing.length > 0 && scheme !== sentinelScheme) return { ...entry, hosts: passing };
  if (sentinels.length > 0 && Object.hasOwn(client.schemes, sentinelScheme))
    return { ...entry, scheme: sentinelScheme, hosts: sentinels };
  if (scheme === sentinelScheme) return entry;
  const own = confirmed(seen, hosts);
  const isMute = isProxied && own.every(({ name }) => !seen.get(name)?.ports.some((port) => responds(port) || port.isTls));
  const servers = isProxied && !isMute ? own : serversAmong(seen, isMute ? [] : own);
  return servers.length === 0 ? entry : { ...entry, hosts: servers };
}

/** Some protocols agree on TLS after a greeting in plain text, so that only the client's error shows it. */
function withTls(entry: Entry, seen: SeenServices, error: string): Entry {
  const { tls, ...plain } = entry.options;
  const ports = entry.hosts.map(({ name, port }) => seen.get(name)?.ports.find((one) => one.port === port));
  const isPlain = !entry.client.greeting.precedesTls && ports.every((port) => port?.isTls === false);
  if (tls !== undefined) return isPlain ? { ...entry, options: plain } : entry;
  if ("sslmode" in plain) return entry;
  const isSeen = ports.some((port) => port?.isTls);
  const isDemanded = /\b(?:TLS|SSL)\b|secure.transport|no encryption/i.test(error);
  return isSeen || isDemanded ? { ...entry, options: { ...plain, tls: "true" } } : entry;
}

/** A client's error may name another of its schemes, as for a node of Redis Cluster. */
function withScheme(entry: Entry, error: string): Entry {
  const named = Object.keys(entry.client.schemes).find((one) => one.startsWith(`${entry.scheme}+`) && error.includes(one));
  return named === undefined ? entry : { ...entry, scheme: named };
}

export function corrected(
  entry: Entry,
  proxies: readonly string[],
  seen: SeenServices,
  { isReady, problem = [] }: Pick<Observation, "isReady" | "problem">,
): Entry {
  const [error = ""] = problem;
  const moved = withHosts(entry, seen, proxies, isReady);
  return withScheme(isReady ? moved : withTls(moved, seen, error), error);
}
