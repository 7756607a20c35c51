/** Aims the items of `tolerated` at the servers that may get them. */

import type { Cluster } from "../../faults/fault.ts";
import type { NodeId } from "../../protocol.ts";
import type { System } from "../../worlds/world.ts";
import { worldOf } from "../catalogue.ts";

/** A fault item as a scenario would write it. The first key after `name` is the fault's word. */
export type Item = Readonly<Record<string, unknown>> & { readonly name: string };

/** Returns items that each strike one server at a time. */
type OnAny = (name: string, word: string, options: object) => Item[];

export interface Targets {
  /** On the servers that run the user's code, which `supports` describes. A service such as Redis may lose its data in a restart. */
  readonly onAnyOwn: OnAny;
  /** Those of them that may be restarted, and the others. */
  readonly durable: Cluster["servers"];
  readonly volatile: readonly NodeId[];
  readonly onAnyDurable: OnAny;
  /** The target that strikes all durable servers at once. */
  readonly allDurable: "all" | readonly NodeId[];
  onRoles(roles: readonly string[], word: string): (name: string, target: "any" | "all", options: object) => Item[];
}

export function targetsOf(system: System, { servers, unharmed, profiles = {} }: Cluster): Targets {
  const { serviceRoles = [], volatileRoles = [] } = worldOf(system);
  const targets = servers.filter(({ id }) => !unharmed?.includes(id));
  const own = targets.filter(({ role }) => !serviceRoles.includes(role));
  // Tabs have items of their own.
  const processes = own.filter(({ id }) => !Object.values(profiles).flat().includes(id));
  const durable = processes.filter(({ role }) => !volatileRoles.includes(role));
  const onEach = (roles: readonly string[], name: string, word: string, options: object): Item[] =>
    roles.map((role) => ({ name: `${name}-${role.replaceAll(".", "-")}`, [word]: role, ...options }));
  const onAnyOf =
    (some: Cluster["servers"]): OnAny =>
    (name, word, options) =>
      some.length < targets.length
        ? onEach([...new Set(some.map(({ role }) => role))], name, word, options)
        : [{ name, [word]: "any", ...options }];
  return {
    onAnyOwn: onAnyOf(own),
    durable,
    volatile: processes.flatMap((server) => (durable.includes(server) ? [] : server.id)),
    onAnyDurable: onAnyOf(durable),
    allDurable: durable.length < targets.length ? durable.map(({ id }) => id) : "all",
    onRoles: (roles, word) => (name, target, options) => {
      const nodes = targets.flatMap(({ id, role }) => (roles.includes(role) ? id : []));
      if (nodes.length === targets.length) return [{ name, [word]: target, ...options }];
      if (target === "all") return [{ name, [word]: nodes, ...options }];
      const struck = roles.filter(
        (role) => !servers.some((one) => one.role === role) || targets.some((one) => one.role === role),
      );
      return onEach(struck, name, word, options);
    },
  };
}
