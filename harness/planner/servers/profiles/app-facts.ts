/** What the planner knows about an app from its scenario and its dry run: which faults can affect it, and which profiles apply. */

import { isCrash, type Traits } from "../../../faults/fault.ts";
import type { NodeId } from "../../../protocol.ts";
import type { Costs } from "../../../sim/servers/activity.ts";
import type { FaultItem, ReactivePlan } from "../../../worlds/scenario.ts";
import { Chance } from "../../common/chance.ts";
import type { PlanContext, Replication } from "../../common/context.ts";
import type { Group } from "../../common/groups.ts";

/** What a profile may need of an app and its scenario, in the words of the reference. */
export const preconditions = {
  tolerated: "`tolerated`",
  listed: "a scenario without `tolerated`",
  openLoad: "no `require: { answered }`",
  crashes: "`persistence`",
  store: "no HTTP URL in `connect`",
  recreation: "`recreation`, or pods with `persistence`",
  writes: "a server that writes files",
  diskErrors: "`disk-errors`",
  damage: "`damaged-files`",
  membership: "`membership`",
  threads: "several threads or processes on a node",
  delays: "`tolerated` with its delays",
  peers: "several servers",
  replicas: "a role with several servers",
  openEnd: "no `old`, and no listed fault that delays threads or waits for a step",
  links: "`tolerated` with its partitions",
  requests: "a workload of single requests",
  forming: "a `ready` or `setup` that takes time, and no `start: warm`",
} as const;

export type Precondition = keyof typeof preconditions;

/** Every item of `tolerated` repeats. */
export type Item = Group["item"];

export interface AppFacts {
  /** The items of `tolerated` that can have an effect. */
  readonly items: readonly Item[];
  /** The initial servers of each role. */
  readonly roles: readonly (readonly NodeId[])[];
  /** The initial servers that are of one kind. */
  readonly groups: readonly (readonly NodeId[])[];
  /** The servers that write files once the app is ready. */
  readonly writers: readonly NodeId[];
  /** How many different files and folders were written in the dry run. Those of one name on several servers count once. */
  readonly writtenFiles: number;
  /** See `items` of ReactivePlan. */
  readonly targets: ReactivePlan["items"];
  readonly replication: Replication | undefined;
  readonly costs: Costs;
  /** See `Measurements`. */
  readonly formingUs: number;
  readonly meets: Readonly<Record<Precondition, boolean>>;
}

/** For a system whose work is not counted, all runs cost the same. */
const equalCosts: Costs = { bootUs: 1, idleUs: 0, operationUs: 0, restartUs: 0, runUs: 1 };
const minFormingUs = 20_000;
const samplesPerServer = 12;

export function factsOf(context: PlanContext): AppFacts {
  const { scenario, traits } = context;
  const members = scenario.servers.filter(({ id, spare }) => spare !== true && !context.unharmed?.includes(id));
  const names = [...new Set(members.map(({ role }) => role))];
  const roles = names.map((name) => members.flatMap(({ id, role }) => (role === name ? id : [])));
  const { kinds } = context.counts();
  const hasWritten = (node: NodeId): boolean => kinds.some(({ what, at }) => what === "write" && at.has(node));
  const writers = roles.flat().filter(hasWritten);
  const usesUdp = kinds.some(({ what, name }) => what === "send" && name === "UDP");
  const canHaveEffect = ({ fault, item }: Item): boolean => {
    if (fault === "duplicate") return usesUdp;
    return scenario.servers.length > 1 || Object(item).clients !== "keep";
  };
  const tolerated = scenario.faults.filter((item): item is Item => item.isOptional === true);
  const items = tolerated.filter(canHaveEffect);
  const has = (test: (traits: Traits) => boolean | undefined): boolean => items.some(({ fault }) => test(traits(fault)));
  const { groups = roles, replication, costs = equalCosts, formingUs = 0, hasRequests = false } = context.measurements?.() ?? {};
  // These faults depend on the time of the heal, which a reactive run does not know in advance.
  const needsHealTime = ({ fault, when, isOptional }: FaultItem): boolean =>
    isOptional !== true && (traits(fault).delaysGoroutines === true || ("moment" in when && when.moment.what === "step"));
  const meets = {
    tolerated: items.length > 0,
    listed: items.length === 0,
    // A required share of responses is about the load and the faults that the scenario states.
    openLoad: scenario.require.answeredPpm === 0,
    crashes: has(isCrash),
    store: context.isHttpService !== true,
    recreation: has(({ recreatesNode }) => recreatesNode),
    writes: writers.length > 0,
    diskErrors: has(({ failsCalls }) => failsCalls !== undefined),
    damage: has(({ destroysState }) => destroysState),
    membership: has(({ changesMembers }) => changesMembers),
    threads: context.hasThreads?.() ?? true,
    delays: has(({ delaysGoroutines }) => delaysGoroutines),
    peers: members.length > 1,
    replicas: roles.some((nodes) => nodes.length > 1),
    openEnd: scenario.old === undefined && !scenario.faults.some(needsHealTime),
    links: items.some(({ fault }) => fault === "partition" || fault === "hold"),
    requests: hasRequests,
    forming: formingUs >= minFormingUs && scenario.start !== "warm",
  };
  const writtenFiles = kinds.filter(({ what }) => what === "write").length;
  return {
    items,
    roles,
    groups,
    writers,
    writtenFiles,
    targets: targetsOf(context, items),
    replication,
    costs,
    formingUs,
    meets,
  };
}

/** An item may be limited to the servers of one role, which only the targets that it generates show. */
function targetsOf({ scenario, source }: PlanContext, items: readonly Item[]): ReactivePlan["items"] {
  const chance = new Chance("targets");
  const targets: Record<string, { id: string; nodes: NodeId[] }> = {};
  for (const { id, fault } of items) {
    const samples = Array.from({ length: samplesPerServer * scenario.servers.length }, () => source.params(chance.next, id));
    const nodes = samples.flatMap(({ nodes }) => (Array.isArray(nodes) ? (nodes as NodeId[]) : []));
    targets[fault] = { id: targets[fault]?.id ?? id, nodes: [...new Set([...(targets[fault]?.nodes ?? []), ...nodes])].sort() };
  }
  return targets;
}
