/** Finds the servers that the hosts of a connection string name, and makes them the first role. */

import { didYouMean } from "../../../text/suggest.ts";
import { ConnectError, type Host } from "../../clients/connection-string.ts";
import { containerRole } from "../../containers/common/images.ts";
import type { Connectable } from "../../containers/common/platform.ts";
import type { HostedApp, HostedNativeRole } from "../hosted-app.ts";

type Role = HostedApp["roles"][number];
type Hosts = Omit<Connectable, "valuesOf">;

export interface Servers {
  /** All roles of the app, with that of the servers first. */
  readonly roles: readonly Role[];
  /** The ports that the string gives, by node. */
  readonly ports: Readonly<Record<string, number>>;
  /** The port that it gives for all servers, if it gives one. */
  readonly port: number | undefined;
  /** By node: the port in the container, where the string has the one under which that is published. */
  readonly innerPorts?: Readonly<Record<string, number>>;
  readonly notes: readonly string[];
}

/** Only the roles of a platform have fixed nodes. */
const nodesOf = (role: Role): readonly string[] => ("names" in role && role.names) || [];

const withNodes = (role: Role, name: string, names: readonly string[]): HostedNativeRole => ({
  ...(role as HostedNativeRole),
  name,
  names,
  nodes: names.length,
});

function unknownHost(name: string, port: number, roles: readonly Role[], platform: Hosts | undefined): ConnectError {
  const known = [...new Set([...(platform?.names ?? []), ...roles.map((role) => role.name)])];
  const isLocal = /^(?:localhost|127\.[\d.]+|0\.0\.0\.0|host\.docker\.internal)$/i.test(name);
  const publisher = isLocal ? platform?.publisherOf?.(port) : undefined;
  const advice = publisher === undefined ? didYouMean(name, known) : `write ${publisher}, which publishes the port ${port}`;
  const list = known.every((one) => advice.includes(one)) ? "" : ` (${known.join(", ")})`;
  const kinds = platform?.kinds ?? "a role";
  return new ConnectError(
    `a built-in client reaches only the servers that seedquake starts, and "${name}" is not ${kinds}${list}; ${advice}`,
  );
}

/** Moves these nodes into a role of their own. `declared`: the roles that the app's file defines, which must stay whole. */
function regroup(
  nodes: readonly string[],
  roles: readonly Role[],
  declared: readonly string[],
): Pick<Servers, "roles" | "notes"> {
  const touched = roles.filter((role) => nodesOf(role).some((node) => nodes.includes(node)));
  const first = touched[0]!;
  if (touched.length === 1 && nodesOf(first).length === nodes.length)
    return { roles: [first, ...roles.filter((role) => role !== first)], notes: [] };
  const fixed = touched.find(({ name }) => declared.includes(name));
  if (fixed !== undefined)
    throw new ConnectError(
      `the servers (${nodes.join(", ")}) must be one role, and the role ${fixed.name} has ${nodesOf(fixed).join(", ")}; name that role as the host, or change \`roles\``,
    );
  const notes: string[] = [];
  const others = roles.flatMap((role): Role[] => {
    if (!touched.includes(role)) return [role];
    const left = nodesOf(role).filter((node) => !nodes.includes(node));
    if (left.length === 0) return [];
    notes.push(
      `\`connect\` does not name ${left.join(", ")}, so they are in another role than the servers, and \`supports\` counts them apart; to use all, write the role ${role.name} as the host`,
    );
    const isRenamed = left.length === 1 || nodes.includes(role.name);
    return [withNodes(role, isRenamed ? left.join("-") : role.name, left)];
  });
  const taken = [...others.map((role) => role.name), ...roles.flatMap(nodesOf)];
  let name = "servers";
  while (taken.includes(name)) name = `connected-${name}`;
  return { roles: [withNodes(first, nodes.length === 1 ? nodes[0]! : name, nodes), ...others], notes };
}

/** `defaultPort`: that of the scheme. @throws ConnectError */
export function findServers(
  hosts: readonly Host[],
  defaultPort: number,
  app: { readonly roles: readonly Role[]; readonly declared: readonly string[]; readonly platform: Hosts | undefined },
): Servers {
  const { roles, declared, platform } = app;
  const ports = new Map<string, number>();
  for (const { name, port = defaultPort } of hosts) {
    const role = roles.find((one) => one.name === name);
    if (role !== undefined && nodesOf(role).length === 0) {
      if (hosts.length > 1) throw new ConnectError(`the role ${name} cannot be one of several hosts; name it alone`);
      return { roles: [role, ...roles.filter((one) => one !== role)], ports: {}, port, notes: [] };
    }
    // A role such as db (db, db2) can have the name of one of its services.
    const isRole = role !== undefined && platform?.names.includes(name) !== true;
    const nodes = isRole ? nodesOf(role) : (platform?.nodesNamed(name) ?? []);
    if (nodes.length === 0) throw unknownHost(name, port, roles, platform);
    for (const node of nodes) {
      if (ports.has(node)) throw new ConnectError(`${node} is among the hosts twice; name it once`);
      ports.set(node, port);
    }
  }
  const innerPorts: Record<string, number> = {};
  for (const [node, given] of ports) {
    const [name = "", inner] = platform?.publisherOf?.(given)?.split(":") ?? [];
    if (Number(inner) !== given && platform?.nodesNamed(name).includes(node)) innerPorts[node] = Number(inner);
  }
  const [port, otherPort] = new Set(ports.values());
  const further = [...ports.keys()].filter((node) => !roles.some((role) => nodesOf(role).includes(node)));
  const all = [...roles, ...further.map((name) => ({ ...containerRole, name, names: [name], nodes: 1 }))];
  return {
    ...regroup([...ports.keys()], all, declared),
    ports: Object.fromEntries(ports),
    innerPorts,
    port: otherPort ? undefined : port,
  };
}
