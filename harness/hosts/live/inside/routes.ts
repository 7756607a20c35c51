/** Where a program under Node may connect to. The supervisor writes this into a file for each node, and the guard reads it. */

export interface Routes {
  /** The node that each name leads to: nodes, and roles. */
  readonly names: Readonly<Record<string, string>>;
  /** The `hosts` of roles, each with its node. */
  readonly hosts: readonly (readonly [pattern: string, node: string])[];
  /** By node, and by the port that programs dial: the port of this link's proxy. Only what is open now, in the order of opening. */
  readonly open: Readonly<Record<string, readonly (readonly [port: number, proxy: number])[]>>;
  /** The ports of `node.address`, which servers also tell their clients: the node and the port that each stands for. */
  readonly addresses: Readonly<Record<number, readonly [node: string, port: number]>>;
}

/** What the variable SEEDQUAKE_NODE holds. */
export interface Whereabouts {
  readonly id: string;
  /** The node's folder, and its file of routes. */
  readonly folder: string;
  readonly routes: string;
  /** The port on which the supervisor hears where a program listens. */
  readonly control: number;
  /** As in `AppFiles`. */
  readonly observations?: string | undefined;
}

export const noRoutes: Routes = { names: {}, hosts: [], open: {}, addresses: {} };

/** `viaHosts`: the name is one of a role's `hosts`. */
export type RouteResult =
  | { readonly proxy: number; readonly viaHosts: boolean }
  | { readonly error: "ECONNREFUSED" | "ENOTFOUND" | "ENETUNREACH"; readonly isForeign: boolean };

export const isLocal = (host: string): boolean => /^(?:localhost|(?:::ffff:)?127\.[\d.]+|::1?|0\.0\.0\.0)$/.test(host);
const isAddress = (host: string): boolean => /^[\d.]+$|:/.test(host);

function matches(pattern: string, host: string): boolean {
  const name = pattern.replace(/:\d+$/, "").toLowerCase();
  return name.startsWith("*.") ? host.endsWith(name.slice(1)) : name === host || (isLocal(name) && isLocal(host));
}

/** The names that get an address of their own, in the order of these addresses. */
const allNames = ({ names, hosts }: Routes): string[] => [...Object.keys(names), ...hosts.map(([pattern]) => pattern)];

/** What a lookup gives: a loopback address, so that nothing leaves the machine if a native add-on dials it. */
export function addressOf(routes: Routes, name: string): string | undefined {
  const host = name.toLowerCase();
  if (host === "localhost") return "127.0.0.1";
  if (isAddress(host)) return host;
  const at = allNames(routes).findIndex((pattern) => matches(pattern, host));
  return at < 0 ? undefined : `127.77.${at >> 7}.${(at & 127) + 1}`;
}

/** `onNode` gets the node that the name leads to, even if its port is closed. */
export function destinationOf(
  routes: Routes,
  self: string,
  dialled: string,
  port: number,
  onNode?: (node: string) => void,
): RouteResult {
  const [, high, low] = /^127\.77\.(\d+)\.(\d+)$/.exec(dialled) ?? [];
  const looked = high === undefined ? undefined : allNames(routes)[Number(high) * 128 + Number(low) - 1];
  const host = (looked?.replace(/:\d+$/, "") ?? dialled).toLowerCase();
  const at = (node: string, wanted: number | undefined, viaHosts = false): RouteResult => {
    onNode?.(node);
    const proxy = routes.open[node]?.find(([one]) => wanted === undefined || one === wanted)?.[1];
    return proxy === undefined ? { error: "ECONNREFUSED", isForeign: false } : { proxy, viaHosts };
  };
  const known = routes.hosts.filter(([pattern]) => matches(pattern, host));
  const written = known.find(([pattern]) => pattern.endsWith(`:${port}`));
  if (written !== undefined) return at(written[1], undefined, true);
  if (isLocal(host)) {
    const [node, own] = routes.addresses[port] ?? [self, port];
    const found = at(node, own);
    return "error" in found ? { ...found, isForeign: routes.addresses[port] === undefined } : found;
  }
  const named = Object.entries(routes.names).find(([name]) => name.toLowerCase() === host);
  if (named !== undefined) return at(named[1], port);
  if (known[0] !== undefined) return at(known[0][1], port === 80 || port === 443 ? undefined : port, true);
  const fallback = routes.hosts.find(([pattern]) => pattern === `*:${port}`);
  if (fallback !== undefined) return at(fallback[1], undefined, true);
  return { error: isAddress(host) ? "ENETUNREACH" : "ENOTFOUND", isForeign: true };
}
