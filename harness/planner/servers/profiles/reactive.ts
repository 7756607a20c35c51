/** A chain of short outages that reacts to the cluster. The plan only says what the run may do; planner/servers/reactive/ directs it. */

import { isCrash } from "../../../faults/fault.ts";
import { minStallUs } from "../../../sim/model/fault-target.ts";
import type { ReactivePlan } from "../../../worlds/scenario.ts";
import { multiplyOperations } from "../operations.ts";
import { failoversPerMove } from "../reactive/director.ts";
import type { Draft } from "./draft.ts";

const moveCounts = { min: 3, max: 12 } as const;
/** The run is sized to take this much work, in µs, or so many ordinary runs if those take more. */
const target = { workUs: 1_500_000, runs: 3 } as const;
/** Where one move takes more work than this, in µs, the first run has only one, and each later run one more. */
const costlyMoveUs = 4_000_000;
/** Four times as many are generated, since a slow election takes more. */
const operationsPerMove = 6;
const others = { kinds: 4, ofEachKind: 4 } as const;
const maxFirstWrites = 300;
const usualFailoverUs = 500_000;
/** Every third run repeats one of these moves, in turn. */
const repeatedMoves = ["reconfigure", "stall", "interrupt", "cascade", "reconfigure", "catch-up", "cascade", "interrupt"];

export function reactive(draft: Draft): void {
  const { app, context, plan, chance } = draft;
  const { replication, costs } = app;
  const common = reactivePlanOf(draft);
  const moveUs = (failoversPerMove * common.failoverUs * costs.idleUs) / 1_000_000 + operationsPerMove * costs.operationUs;
  const fitting = Math.floor(Math.max(target.workUs, target.runs * costs.runUs) / Math.max(1, moveUs));
  const usualCount = Math.max(moveCounts.min, Math.min(moveCounts.max, fitting));
  const moveCount = moveUs > costlyMoveUs ? Math.min(usualCount, draft.turn + 1) : usualCount;
  // Users size their snapshots and segments by the workload.
  const firstWrites = draft.turn % 2 === 0 ? Math.min(maxFirstWrites, Math.floor(plan.operations.length / 3)) : 0;
  const factor = Math.max(1, (4 * operationsPerMove * moveCount + 2 * firstWrites) / Math.max(1, plan.operations.length));
  const operations = multiplyOperations(context, plan, factor, chance).operations.map((one) => ({ ...one, atUs: 0 }));
  const reactive: ReactivePlan = {
    ...common,
    moveCount,
    firstWrites,
    beginsWithSplit: draft.turn % 3 === 0,
    repeatedMove: draft.turn % 3 === 2 ? repeatedMoveOf(draft) : undefined,
    others: draft.turn % 3 === 1 ? otherFaultsOf(draft) : [],
    restartCost: Math.max(1, Math.round(costs.restartUs / Math.max(1, 2 * moveUs))),
    losses: moveCount > 1 && draft.turn % 3 !== 2 && replication?.losses.length ? replication.losses : undefined,
  };
  // The faults that the scenario lists keep their time.
  draft.plan = { ...plan, operations, healAtUs: plan.faults.length === 0 ? 0 : plan.healAtUs, reactive };
  draft.workUs =
    costs.bootUs + firstWrites * costs.operationUs + moveCount * (moveUs + costs.restartUs / 2 / reactive.restartCost);
}

/** What the scenario and the dry run say about the cluster, for a run without any move. */
export function reactivePlanOf({ app, context, seed }: Draft): ReactivePlan {
  const { scenario } = context;
  const { replication } = app;
  const failoverUs = Math.max(
    replication?.failoverUs ?? 0,
    replication?.failoverUs === undefined ? usualFailoverUs : usualFailoverUs / 2,
  );
  const proxies = replication?.proxies ?? [];
  const spares = scenario.servers.flatMap(({ id, role, spare }) => (spare === true && role === scenario.membership ? id : []));
  return {
    seed,
    moveCount: 0,
    firstWrites: 0,
    beginsWithSplit: false,
    others: [],
    restartCost: 1,
    leader: replication?.leader,
    hasShards: replication?.hasShards === true,
    servers: [...app.roles.flat().filter((node) => !proxies.includes(node)), ...spares],
    proxies,
    stores: replication?.stores,
    writers: app.writers,
    groups: app.groups.map((group) =>
      scenario.servers.some(({ id, role }) => id === group[0] && role === scenario.membership) ? [...group, ...spares] : group,
    ),
    spares,
    minMembers: Math.max(
      1,
      scenario.servers.filter(({ role, spare }) => role === scenario.membership && spare !== true).length - 1,
    ),
    items: app.targets,
    ...(context.containers?.size && { containers: Object.fromEntries(context.containers) }),
    usesTcp: context.usesTcp === true,
    failoverUs,
    roundTripUs: Math.max(10_000, replication?.writeUs === undefined ? 0 : Math.min(replication.writeUs / 2, failoverUs / 10)),
    startUs: context.startUpUs(),
    minStallUs,
    longestOutageUs: scenario.longestOutageUs,
  };
}

/** A few kinds in turn. Faults of disks, delays of threads and changes of members have their own profiles or moves. */
function otherFaultsOf(draft: Draft): ReactivePlan["others"] {
  const { chance, context } = draft;
  const items = draft.items(
    (is) => !(isCrash(is) || is.destroysState || is.failsCalls || is.delaysGoroutines || is.changesMembers),
  );
  const words = [...new Set(items.map(({ fault }) => fault))];
  const stride = Math.ceil(words.length / others.kinds);
  const chosen = words.filter((_, i) => i % stride === Math.floor(draft.turn / 3) % stride);
  return chosen.flatMap((fault) =>
    Array.from({ length: others.ofEachKind }, () => {
      const { item, params } = draft.strike(chance.pick(items.filter((one) => one.fault === fault)));
      const forUs = context.source.lasting(chance.next, item.id);
      const maxUs = context.scenario.longestOutageUs ?? Number.POSITIVE_INFINITY;
      return { id: item.id, fault, params, ...(forUs !== undefined && { forUs: Math.min(forUs, maxUs) }) };
    }),
  );
}

function repeatedMoveOf({ turn, app }: Draft): string {
  let name = repeatedMoves[Math.floor(turn / 3) % repeatedMoves.length]!;
  if (name === "reconfigure" && !app.meets.membership) name = "cascade";
  if (name === "stall" && !("slow-sync" in app.targets)) name = "interrupt";
  const isInterruption = name === "interrupt" || name === "cascade";
  return isInterruption && "recreate" in app.targets && turn % 2 === 0 ? "recreate" : name;
}
