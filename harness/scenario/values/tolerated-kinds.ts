/** The kinds of fault that `tolerated` can stand for, each with the declaration that it needs. */

import type { Cluster } from "../../faults/fault.ts";
import type { NodeId } from "../../protocol.ts";
import { completeTolerance } from "../../sim/model/tolerance.ts";
import { formatUs } from "../../text/units.ts";
import type { System } from "../../worlds/world.ts";
import { worldOf } from "../catalogue.ts";
import type { ScenarioFile } from "../schema.ts";
import { containersWhere, recreatable } from "../servers/recreation.ts";
import { deviceItems } from "./tolerated-devices.ts";
import { pageItems } from "./tolerated-pages.ts";
import { type Item, targetsOf } from "./tolerated-targets.ts";

export type { Item };

export interface FaultKind {
  readonly items: readonly Item[];
  /** Set if the system has not declared this kind, so runs do not have it. `declaration` is what would add it. */
  readonly undeclared?: { readonly name: string; readonly declaration: string };
  /** The test of an HTTP service does not suggest declaring such a kind. */
  readonly isForStores?: boolean;
}

type Feature = NonNullable<ScenarioFile["supports"]>[number];

/** Copies arrive up to this much later than their original, if the run is long enough. */
const latestCopyUs = 5_000_000;

/** Times are shares of `withinUs`, the time in which clients work. The order of the items decides the plan of each seed. */
export function faultKinds(
  system: System,
  { supports = [] }: ScenarioFile,
  cluster: Cluster,
  withinUs: number,
): readonly FaultKind[] {
  const percent = (min: number, max: number, maxUs = Number.POSITIVE_INFINITY): string =>
    [min, max]
      .map((share) => formatUs(Math.min(maxUs, 1_000 * Math.max(1, Math.round((withinUs * share) / 100_000)))))
      .join("..");
  const often = { every: percent(5, 20) };
  const sometimes = { every: percent(15, 40) };
  const rarely = { every: percent(30, 70) };
  const outage = { ...sometimes, for: percent(2, 20) };
  const restart = { for: percent(0, 15) };
  const quickRestart = { for: percent(0, 3) };

  const { runs, nodeKind, goRoles = [], executableRoles = [], hasCompleteServers = false } = worldOf(system);
  const isProtocol = runs === "protocol";
  const { wiped, forgets, damaged } = completeTolerance(cluster.bears ?? { wiped: 0 });
  const losing = cluster.bears?.role ?? "any";
  const when = (applies: boolean, ...items: Item[]): FaultKind => ({ items: applies ? items : [] });
  const optIn = (name: string, isDeclared: boolean, declaration: string, ...items: Item[]): FaultKind => ({
    items,
    ...(!isDeclared && { undeclared: { name, declaration } }),
  });
  /** A protocol declares the kind in its own definition, and a program or an app under `supports`. */
  const feature = (name: string, key: "ignoresWallClock" | "toleratesDiskErrors", word: Feature, ...items: Item[]): FaultKind =>
    isProtocol
      ? optIn(name, system[key] === true, `${key}: true`, ...items)
      : optIn(name, supports.includes(word), `supports: [${word}]`, ...items);
  const ofProtocols = (...kinds: FaultKind[]): readonly FaultKind[] => (isProtocol ? kinds : []);

  const { onAnyOwn, onAnyDurable, allDurable, onRoles, durable, volatile } = targetsOf(system, cluster);
  const restartsAll = supports.includes("persistence") && volatile.length === 0;
  const onAllDurable = (word: string): Item[] =>
    allDurable.length === 0 ? [] : [{ name: `${word}-all`, [word]: allDurable, ...rarely, ...quickRestart }];
  const onGo = onRoles(goRoles, "delay-thread");
  const onExecutables = onRoles(executableRoles, "delay-thread");
  const phase = { ...sometimes, for: percent(10, 40) };
  const lag = { threads: "any", extra: percent(1, 15), ...phase };
  const crashes = (word: string): Item[] => [
    ...onAnyDurable(word, word, { ...sometimes, ...restart }),
    ...onAnyDurable(`${word}-mid-write`, word, { between: "persists", ...often, ...quickRestart }),
    ...onAnyDurable(`${word}-mid-send`, word, { between: "sends", ...sometimes, ...quickRestart }),
    ...onAllDurable(word),
  ];

  const breaks: Item[] = [
    { name: "disconnect", disconnect: "any", ...often },
    { name: "half-open", "half-open": "any", ...rarely },
  ];

  const graceful = { grace: percent(5, 20), ...sometimes, ...restart };
  const stops = stopsBesidePods(cluster, durable, graceful) ?? onAnyDurable("terminate", "terminate", graceful);
  const ofContainers = containerItems(cluster, supports, volatile, { ...sometimes, ...restart }, { ...rarely, ...quickRestart });

  const firstRole = system.roles[0]!.name;
  const damagedFiles = optIn(
    "damaged files",
    damaged > 0,
    "supports: [damaged-files]",
    { name: "bit-rot", "bit-rot": firstRole, ...rarely },
    ...(supports.includes("persistence") ? [{ name: "bit-rot-restart", "bit-rot": firstRole, restart: true, ...sometimes }] : []),
  );

  const allowsOverlaps = supports.includes("overlapping-changes");
  const longOutage = { ...rarely, for: percent(15, 50) };
  const overlappingChanges = optIn(
    "overlapping membership changes",
    allowsOverlaps,
    "supports: [overlapping-changes]",
    { name: "leader-removes-others", "remove-others": "leader", ...longOutage },
    { name: "remove-others", "remove-others": "any", ...longOutage },
    { name: "remove-several", "remove-server": "majority", ...rarely },
  );

  return [
    isProtocol
      ? { items: crashes("crash") }
      : optIn(
          "restarts",
          supports.includes("persistence"),
          "supports: [persistence]",
          ...crashes("power-cut"),
          ...onAnyDurable("kill", "kill", { ...sometimes, ...restart }),
          ...onAllDurable("kill"),
          ...(runs === "app" ? stops : []),
          ...ofContainers.persistence,
        ),
    optIn("recreated containers", supports.includes("recreation"), "supports: [recreation]", ...ofContainers.recreation),
    {
      items: [
        { name: "pause", pause: "any", ...outage },
        { name: "isolation", partition: "any", ...outage },
        { name: "one-way-partition", partition: "any", direction: "in", ...outage },
        { name: "split", partition: "random-halves", ...outage },
        { name: "late-messages", hold: "any", direction: "out", clients: "keep", ...sometimes, for: percent(3, 40) },
        { name: "loss", loss: "all", share: "5%..40%", ...outage },
      ],
    },
    when(
      nodeKind === "machines",
      { name: "slow-link", "slow-link": "any", extra: percent(0, 10), ...outage },
      { name: "disconnect", disconnect: "any", ...often },
      { name: "half-open", disconnect: "any", heard: "one", ...rarely },
      { name: "udp-duplicates", duplicate: "all", clients: "keep", late: percent(0, 30, latestCopyUs), ...outage },
    ),
    when(
      hasCompleteServers,
      { name: "late-packets", "slow-lane": "all", share: "2%..20%", extra: "2ms..30ms", ...outage },
      // A server that falls behind can mislead only those clients that still reach it.
      { name: "isolation-from-peers", partition: "any", clients: "keep", ...sometimes, for: percent(5, 40) },
    ),
    when(
      nodeKind !== "machines" && cluster.transport === "datagram",
      { name: "reordering", "slow-lane": "all", clients: "keep", extra: percent(0, 10), ...outage },
      { name: "duplicates", duplicate: "all", clients: "keep", ...outage },
      {
        name: "late-duplicates",
        duplicate: "all",
        clients: "keep",
        late: percent(2, 60, latestCopyUs),
        ...often,
        for: percent(5, 20),
      },
    ),
    // A protocol on streams has agreed to reconnect. A program with reliable links may assume that they never break.
    cluster.transport === "stream" && runs === "program"
      ? optIn("broken connections", supports.includes("reconnection"), "supports: [reconnection]", ...breaks)
      : when(system.transport === "stream", ...breaks),
    ...ofProtocols(
      optIn("repeated requests", system.client.retry, "client: { retry: true }", { name: "resubmit", resubmit: "any", ...often }),
    ),
    feature("clock jumps", "ignoresWallClock", "clock-jumps", ...onAnyOwn("clock-jump", "clock-jump", sometimes)),
    feature(
      "disk errors",
      "toleratesDiskErrors",
      "disk-errors",
      ...onAnyOwn("full-disk", "full-disk", outage),
      ...onAnyOwn("read-error", "read-error", outage),
      ...(nodeKind !== "handlers" ? onAnyOwn("sync-error", "sync-error", outage) : []),
    ),
    ...ofProtocols(
      optIn("wiped disks", wiped > 0, "tolerates", {
        name: "wiped-disk",
        crash: losing,
        disk: "wipe",
        ...rarely,
        ...quickRestart,
      }),
      optIn(
        "lost syncs",
        forgets > 0,
        "tolerates",
        { name: "old-disk", "old-disk": losing, ...rarely, ...quickRestart },
        { name: "lost-sync", "lost-sync": losing, ...outage },
      ),
      optIn(
        "damaged data",
        damaged > 0,
        "tolerates",
        { name: "bit-rot", "bit-rot": losing, ...rarely },
        { name: "torn-write", "torn-write": losing, ...outage },
      ),
    ),
    ...(cluster.hasDamagedFiles === true ? [{ ...damagedFiles, isForStores: true }] : []),
    ...(runs === "app" && !hasCompleteServers && !cluster.membership ? [] : [membershipKind(system, cluster, percent, supports)]),
    ...ofProtocols(byzantineKind(system, cluster, outage)),
    when(
      goRoles.length > 0,
      ...onGo("delay", "any", outage),
      ...onGo("delay-all", "all", { ...sometimes, for: percent(10, 40) }),
      // A Maelstrom node has few lines and few requests, so two of them seldom meet inside a delay unless delays are common.
      ...(runs === "program"
        ? onGo("delay-often", "all", { count: 16, extra: "2ms..20ms", ...often, for: percent(10, 30) })
        : []),
      ...(["kill", "power-cut"] as const).flatMap((inside) =>
        restartsAll ? onGo(`${inside}-in-delay`, "any", { inside, ...sometimes, for: percent(10, 40) }) : [],
      ),
    ),
    when(
      executableRoles.length > 0,
      ...onExecutables("thread-delay", "any", outage),
      ...onExecutables("thread-delay-all", "all", phase),
      ...onExecutables("thread-delay-spread", "all", { spread: 3, extra: "20ms..200ms", ...phase }),
      ...onExecutables("thread-lag", "all", lag),
      ...(restartsAll
        ? [
            ...onExecutables("kill-in-thread-lag", "any", { inside: "kill", ...lag }),
            ...onExecutables("power-cut-in-thread-delay", "any", { inside: "power-cut", ...phase }),
          ]
        : []),
    ),
    when(
      hasCompleteServers && supports.includes("persistence"),
      ...onAnyOwn("slow-sync", "slow-sync", { extra: percent(1, 5), ...outage }),
    ),
    when(system.hasLocalRequests === true, ...deviceItems(firstRole, percent)),
    { items: pageItems(cluster, percent) },
    { items: stubItems(cluster, outage) },
    // The note about what is not tested mentions it only to Linux servers whose members change.
    ...(cluster.membership && (hasCompleteServers || allowsOverlaps) ? [overlappingChanges] : []),
  ];
}

/** They strike one server, because the protocol does not state how many may be faulty at once. */
function byzantineKind({ bears = [] }: System, { servers }: Cluster, times: object): FaultKind {
  const words = bears.length > 0 ? bears : ["equivocate", "replay", "corrupt"];
  return {
    items: words.map((word): Item => ({ name: word, [word]: servers[0]!.id, ...times })),
    ...(bears.length === 0 && { undeclared: { name: "Byzantine faults", declaration: "bears" } }),
  };
}

/** Items that each strike one of these servers at a time, and together all of them. */
function onOneOf({ servers, unharmed }: Cluster, nodes: readonly NodeId[], name: string, word: string, options: object): Item[] {
  const targets = servers.filter(({ id }) => !unharmed?.includes(id));
  if (nodes.length > 0 && nodes.length === targets.length) return [{ name, [word]: "any", ...options }];
  const isWhole = (role: string): boolean => targets.every((server) => server.role !== role || nodes.includes(server.id));
  const aims = targets.flatMap(({ id, role }) => (nodes.includes(id) ? [isWhole(role) ? role : id] : []));
  return [...new Set(aims)].map((aim) => ({ name: `${name}-${aim.replaceAll(".", "-")}`, [word]: aim, ...options }));
}

/** For a pod, `terminate` would be the same as `recreate`, so only the others of these servers get it. Undefined without pods. */
function stopsBesidePods(cluster: Cluster, servers: Cluster["servers"], options: object): Item[] | undefined {
  const pods = containersWhere(cluster, ({ isReplacedAtStop }) => isReplacedAtStop);
  const others = servers.flatMap(({ id }) => (pods.includes(id) ? [] : id));
  return pods.length === 0 ? undefined : onOneOf(cluster, others, "terminate", "terminate", options);
}

/** What each of the two entries of `supports` adds for containers. `ofOne` and `ofAll`: the times of a fault of one server, and of all. */
function containerItems(
  cluster: Cluster,
  supports: readonly Feature[],
  spared: readonly NodeId[],
  ofOne: object,
  ofAll: object,
): { readonly persistence: Item[]; readonly recreation: Item[] } {
  const recreating = (name: string, nodes: readonly NodeId[]): Item[] => [
    ...onOneOf(cluster, nodes, name, "recreate", ofOne),
    ...(nodes.length > 1 ? [{ name: `${name}-all`, recreate: nodes, ...ofAll }] : []),
  ];
  const mayStop = (node: NodeId): boolean => !spared.includes(node);
  const pods = containersWhere(cluster, ({ isReplacedAtStop }) => isReplacedAtStop).filter(mayStop);
  const withSeveral = containersWhere(cluster, ({ names }) => names.length > 1).filter(mayStop);
  // Pods belong to `persistence`, unless the scenario claims only recreation.
  const leavesPods = supports.includes("persistence") || !supports.includes("recreation");
  const others = recreatable(cluster).filter((node) => mayStop(node) && !(leavesPods && pods.includes(node)));
  return {
    persistence: [
      ...recreating("recreate-pod", pods),
      ...onOneOf(cluster, withSeveral, "kill-container", "kill", { container: "any", ...ofOne }),
    ],
    recreation: recreating("recreate", others),
  };
}

/** Most removals leave all but one of the initial members, because a cluster that soon shrinks to one server would hide the bugs of replication. */
function membershipKind(
  system: System,
  { servers, membership }: Cluster,
  percent: (min: number, max: number) => string,
  supports: readonly string[],
): FaultKind {
  const { role, spares } = membership || { role: system.roles[0]!.name, spares: [] };
  const initial = servers.filter((server) => server.role === role).length - spares.length;
  const min = Math.max(1, initial - 1);
  const rarely = { every: percent(30, 70) };
  const items = [
    { name: "add-server", "add-server": "any", every: percent(20, 50) },
    { name: "remove-server", "remove-server": "any", min, every: percent(20, 50) },
    { name: "remove-leader", "remove-server": "leader", min, ...rarely },
    { name: "replace-server", "replace-server": "any", ...rarely },
    { name: "add-after-election", "add-server": "any", "wait-for": "election", ...rarely },
    { name: "remove-after-election", "remove-server": "any", min, "wait-for": "election", ...rarely },
    { name: "add-during-change", "add-server": "any", "wait-for": "change", every: percent(15, 60) },
    { name: "remove-during-change", "remove-server": "any", min, "wait-for": "change", every: percent(15, 60) },
    { name: "shrink", "remove-server": "leader", every: percent(55, 95) },
  ];
  // A quick return meets the messages of the earlier membership. A late one has missed entries, and perhaps other changes.
  const returns = [
    { name: "rejoin", "remove-server": "any", min, "rejoin-after": percent(0, 1), every: percent(10, 30) },
    { name: "late-rejoin", "remove-server": "any", min, "rejoin-after": percent(2, 30), ...rarely },
  ];
  const rejoins = system.toleratesRejoin === true || supports.includes("rejoin");
  if (membership) return { items: rejoins ? [...items, ...returns] : items };
  const needsRole = worldOf(system).runs === "protocol" && !system.roles.some((one) => one.membership);
  return {
    items,
    isForStores: true,
    undeclared: { name: "membership changes", declaration: needsRole ? "membership: true" : "supports: [membership]" },
  };
}

function stubItems({ stubs = {} }: Cluster, outage: object): FaultKind["items"] {
  return Object.keys(stubs).map((stub) => ({ name: `bad-response-${stub}`, "bad-response": stub, ...outage }));
}
