/** What the planner knows about an app from its scenario and its dry run: which faults can affect it, and which profiles apply. */

import { isCrash, type Traits } from "../../faults/fault.ts";
import type { NodeId } from "../../protocol.ts";
import type { PlanContext } from "../common/context.ts";
import type { Group } from "../common/groups.ts";

/** What a profile may need of an app and its scenario, in the words of the reference. */
export const preconditions = {
  tolerated: "`tolerated`",
  listed: "a scenario without `tolerated`",
  openLoad: "no `require: { answered }`",
  crashes: "`persistence`",
  writes: "a server that writes files",
  diskErrors: "`disk-errors`",
  damage: "`damaged-files`",
  membership: "`membership`",
  threads: "several threads or processes on a node",
  delays: "`tolerated` with its delays",
  peers: "several servers",
  replicas: "a role with several servers",
  majority: "three servers in the first role",
} as const;

export type Precondition = keyof typeof preconditions;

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

export function factsOf(context: PlanContext): AppFacts {
  const { scenario, traits } = context;
  const members = scenario.servers.filter(({ id, spare }) => spare !== true && !context.unharmed?.includes(id));
  const names = [...new Set(members.map(({ role }) => role))];
  const roles = names.map((name) => members.flatMap(({ id, role }) => (role === name ? id : [])));
  const { kinds } = context.counts();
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
    threads: context.hasThreads?.() ?? true,
    delays: has(({ delaysGoroutines }) => delaysGoroutines),
    peers: members.length > 1,
    replicas: roles.some((nodes) => nodes.length > 1),
    majority: roles[0]!.length >= 3,
  };
  return { items, roles, writers, meets };
}
