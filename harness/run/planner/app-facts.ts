/** What the planner knows about an app from its scenario and its dry run: which faults can affect it, and which profiles apply. */

import { isCrash, type Traits } from "../../faults/fault.ts";
import type { NodeId } from "../../protocol.ts";
import type { Precondition } from "../../scenario/plan/profiles.ts";
import type { Group } from "../strategies/groups.ts";
import type { Site } from "../strategies/strategy.ts";

/** Every item of `tolerated` repeats. */
export type Item = Group["item"];

export interface AppFacts {
  /** The items of `tolerated` that can have an effect. */
  readonly items: readonly Item[];
  /** The initial servers of each role. */
  readonly roles: readonly (readonly NodeId[])[];
  /** The servers of the roles that write files once the app is ready. */
  readonly writers: readonly NodeId[];
  readonly meets: Readonly<Record<Precondition, boolean>>;
}

export function factsOf(site: Site): AppFacts {
  const { scenario, traits } = site;
  const members = scenario.servers.filter(({ id, spare }) => spare !== true && !site.unharmed?.includes(id));
  const names = [...new Set(members.map(({ role }) => role))];
  const roles = names.map((name) => members.flatMap(({ id, role }) => (role === name ? id : [])));
  const { kinds } = site.profile();
  const hasWritten = (node: NodeId): boolean => kinds.some(({ what, at }) => what === "write" && at.has(node));
  const writers = roles.filter((nodes) => nodes.some(hasWritten)).flat();
  const usesUdp = kinds.some(({ what, name }) => what === "send" && name === "UDP");
  const canHaveEffect = ({ fault, item }: Item): boolean => {
    if (fault === "duplicate") return usesUdp;
    return scenario.servers.length > 1 || Object(item).clients !== "keep";
  };
  const tolerated = scenario.faults.filter((item): item is Item => item.isOptional === true);
  const items = tolerated.filter(canHaveEffect);
  const has = (test: (traits: Traits) => boolean | undefined): boolean => items.some(({ fault }) => test(traits(fault)));
  const meets = {
    tolerated: items.length > 0,
    listed: items.length === 0,
    // A required share of responses is about the load and the faults that the scenario states.
    openLoad: scenario.require.answeredPpm === 0,
    crashes: has(isCrash),
    writes: writers.length > 0,
    diskErrors: has(({ failsCalls }) => failsCalls !== undefined),
    damage: has(({ destroysState }) => destroysState),
    membership: has(({ changesMembers }) => changesMembers),
    threads: site.hasThreads?.() ?? true,
    delays: has(({ delaysGoroutines }) => delaysGoroutines),
    peers: members.length > 1,
    replicas: roles.some((nodes) => nodes.length > 1),
    majority: roles[0]!.length >= 3,
  };
  return { items, roles, writers, meets };
}
