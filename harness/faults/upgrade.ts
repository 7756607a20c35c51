/** upgrade and downgrade: nodes restart one after the other with the other version, and a database is migrated. */

import * as fc from "fast-check";
import { z } from "zod";
import type { NodeId } from "../protocol.ts";
import type { Version } from "../sim/model/rollout.ts";
import { formatUs } from "../text/units.ts";
import { durations } from "../text/units-schema.ts";
import { checkUs, generateUs, shrinkAmount } from "./amount.ts";
import type { Cluster, Problem } from "./fault.ts";
import { generateInOrder, generatePermutation, nodeFault } from "./node-fault.ts";
import {
  byController,
  checkPace,
  hasController,
  inRolloutOrder,
  isControlled,
  orderedForRollout,
  paceOf,
  paces,
} from "./servers/containers.ts";
import { grace } from "./servers/terminate.ts";
import { type Chosen, checkServers, parseTarget, patienceUs, type Target, target } from "./target.ts";

const usual = { down: "10ms..200ms", pace: "50ms..500ms" };
const minUs = 1_000;

/** The options of an upgrade, as a scenario writes them. */
export interface Options {
  readonly down?: string | undefined;
  readonly pace?: string | undefined;
  readonly grace?: string | undefined;
  readonly batch?: number | undefined;
  readonly rollback?: boolean | number | "halfway" | "unfinished" | "any" | undefined;
  readonly again?: boolean | undefined;
}

/** What follows an upgrade. `rollback`: true for all of its nodes, or how many of the last ones. */
type Sequel = { readonly rollback?: true | number; readonly again?: true };

type Params = Sequel & {
  readonly downUs: number;
  readonly paceUs: number;
  readonly graceUs?: number;
  readonly batch?: number;
  /** A controller rolls back in the order in which it upgrades. */
  readonly keepsOrder?: true;
  readonly isControlled?: true;
};

const rollback = z
  .union([z.boolean(), z.int().min(1), z.enum(["halfway", "unfinished", "any"])], {
    error: "expected true, false, a number of servers, halfway, unfinished or any",
  })
  .describe(
    "true: the nodes are downgraded afterwards, in reverse order, but pods in the same; a number: the rollback stops after that many; halfway: only in some of the runs that stop early; any: some runs roll back, some of those stop halfway, and some upgrade again; unfinished: the same, but only in runs that stop early (default: false)",
  )
  .optional();

const again = z.boolean().describe("true: the nodes are upgraded again after the rollback (default: false)").optional();

function versionFault<const Word extends string>(word: Word, to: Version, doc: string) {
  return nodeFault<Word, Options, Params>({
    word,
    doc,
    effect: "a node changed its version",
    lasts: "moment",
    traits: { stopsNode: "repeatedly", keepsSchedule: true, changesVersion: true },
    whose: "who changes",
    target: target
      .describe("who changes: all, a role (all of its nodes), a list of nodes in the order written, or another target")
      .meta({ examples: ["all", "any", ["n3", "n1", "n2"]] }),
    options: {
      down: durations.describe(`how long each is down, or a range (default ${usual.down})`).optional(),
      pace: paces
        .describe(
          `how long to wait once a node is ready, or a range (default ${usual.pace}); ${byController}: pods follow their update strategy, which is the default for all and for a role`,
        )
        .optional(),
      grace,
      batch: z.int().min(1).describe("how many nodes restart at once (default: 1)").optional(),
      ...(to === "new" && { rollback, again }),
    },
    checkTarget: (value, cluster) => checkVersioned(word, to, value, cluster),
    check: (item, cluster) => [
      ...checkPace(item, cluster),
      ...(["down", "grace"] as const).flatMap((key) => checkUs(item[key], key)),
      ...(item.again === true && !item.rollback
        ? [{ path: ["again"], message: '"again" upgrades the nodes after a rollback; add "rollback: true", or remove it' }]
        : []),
      ...(item.grace === undefined || cluster.hasSignals === true
        ? []
        : [{ path: ["grace"], message: '"grace" is for apps, whose processes get SIGTERM; remove it' }]),
    ],
    generateTarget: (value, cluster) => generateOrder(to, value, cluster),
    generateFor(item, cluster, chosen) {
      const nodes = "nodes" in chosen ? chosen.nodes : [chosen.select];
      const isPartial = nodes.length < groupOf(item[word], cluster).length;
      const servers = nodes.filter((node) => !keepsRunning(node, cluster)).length;
      const pace = paceOf(item, cluster, usual.pace);
      const times = [item.down ?? usual.down, pace, item.grace ?? "0s"].map((range) => generateUs(range));
      return fc.tuple(generateSequel(item, servers, isPartial), ...times).map(([sequel, downUs, paceUs, graceUs]) => ({
        downUs: downUs!,
        paceUs: paceUs!,
        ...(item.grace !== undefined && { graceUs: graceUs! }),
        ...(item.batch !== undefined && { batch: item.batch }),
        ...(hasController(cluster) && { keepsOrder: true }),
        ...(isControlled(item, item[word], cluster) && { isControlled: true }),
        ...sequel,
      }));
    },
    explicit: ({ downUs, paceUs, graceUs, keepsOrder: _keepsOrder, isControlled, ...rest }) => ({
      down: formatUs(downUs),
      pace: isControlled ? byController : formatUs(paceUs),
      ...(graceUs !== undefined && { grace: formatUs(graceUs) }),
      ...rest,
    }),
    milder,
    waitUs: () => patienceUs,
    begin(world, id, nodes, { rollback: back, again: isRepeated, keepsOrder, ...pace }) {
      world.versions?.rollOut(id, { ...pace, to, nodes });
      const servers = nodes.filter((node) => world.versions?.isService(node) !== true);
      const downgraded = (keepsOrder ? servers : servers.toReversed()).slice(0, back === true ? servers.length : (back ?? 0));
      if (back) world.versions?.rollOut(id, { ...pace, to: "old", nodes: downgraded });
      if (isRepeated) world.versions?.rollOut(id, { ...pace, to, nodes });
      return () => {};
    },
  });
}

export const upgrade = versionFault(
  "upgrade",
  "new",
  "Nodes restart one after the other with the new version, and keep their disks. A database stays up and is migrated. It needs the key `old`.",
);

export const downgrade = versionFault(
  "downgrade",
  "old",
  "Nodes that were upgraded restart one after the other with the old version, and keep their disks. A database stays migrated.",
);

function milder(params: Params): Params[] {
  const { again: isRepeated, ...once } = params;
  const { rollback: back, ...forward } = once;
  return [
    ...(back ? [forward] : []),
    ...(isRepeated ? [once] : []),
    ...shrinkAmount(params.downUs, minUs).map((downUs) => ({ ...params, downUs })),
    ...(params.isControlled ? [] : shrinkAmount(params.paceUs, minUs)).map((paceUs) => ({ ...params, paceUs })),
  ];
}

/** `servers`: how many the upgrade restarts. `isPartial`: it stops before the last one of its target. */
function generateSequel({ rollback, again }: Options, servers: number, isPartial: boolean): fc.Arbitrary<Sequel> {
  const sequel = (back: boolean | number, isRepeated = again === true): Sequel =>
    back === false ? {} : { rollback: back, ...(isRepeated && { again: true }) };
  if (rollback === "halfway") return isPartial ? fc.boolean().map((back) => sequel(back)) : fc.constant({});
  if (rollback === "unfinished" && !isPartial) return fc.constant({});
  if (rollback !== "any" && rollback !== "unfinished") return fc.constant(sequel(rollback ?? false));
  // After a complete upgrade, the rollback always leaves a server with the new version.
  const max = isPartial ? servers : servers - 1;
  if (max < 1) return fc.constant({});
  return fc
    .tuple(fc.nat(isPartial ? 1 : 2), fc.integer({ min: 1, max }), fc.nat(2))
    .map(([roll, count, repeat]) => sequel(roll === 0 && (count === servers || count), again ?? repeat === 0));
}

function keepsRunning(node: NodeId, { versions }: Cluster): boolean {
  return versions?.services.includes(node) === true || versions?.unchanged?.includes(node) === true;
}

/** The nodes of `all` or of a role. Empty for any other target. */
function groupOf(value: Target, { servers }: Cluster): NodeId[] {
  return servers.filter(({ role }) => value === "all" || value === role).map(({ id }) => id);
}

/** Targets such as `any` choose among the user's own programs. */
function withoutServices(cluster: Cluster): Cluster {
  return { ...cluster, servers: cluster.servers.filter(({ id }) => !cluster.versions?.services.includes(id)) };
}

function checkVersioned(word: string, to: Version, value: Target, cluster: Cluster): readonly Problem[] {
  const refuse = (message: string): Problem[] => [{ path: [word], code: "does-not-go-together", message }];
  if (cluster.versions === undefined) return refuse(`${word} needs two versions; add the key "old", as in old: { git: main }`);
  const problems = checkServers(value, cluster, word, "only servers have a version");
  if (problems.length > 0) return problems;
  const service = cluster.versions.services.find((id) => [value].flat().includes(id));
  if (service !== undefined)
    return to === "new"
      ? []
      : refuse(`${service} cannot be downgraded, because a rollback keeps the migrated data; name a server`);
  const choice = parseTarget(value, withoutServices(cluster));
  return typeof choice === "string" ? refuse(choice) : [];
}

/** Databases come first, then the servers in random order, or in that of their controller. One upgrade in three of `all` stops early. */
function generateOrder(to: Version, value: Target, cluster: Cluster): fc.Arbitrary<Chosen> {
  const group = groupOf(value, cluster);
  if (group.length === 0)
    return generateInOrder(value, Array.isArray(value) ? cluster : withoutServices(cluster)).map((chosen) =>
      orderedForRollout(chosen, value, cluster),
    );
  const services = group.filter((id) => (to === "new" ? keepsRunning(id, cluster) : cluster.versions?.services.includes(id)));
  const orders = generatePermutation(group.filter((id) => !services.includes(id))).map((nodes) => inRolloutOrder(nodes, cluster));
  if (to === "old") return orders.map((nodes) => ({ nodes }));
  // A later item may rely on the whole role being upgraded.
  if (value !== "all") return orders.map((order) => ({ nodes: [...services, ...order] }));
  const fewest = Math.min(group.length, services.length + 1);
  const counts = fc.oneof(
    { arbitrary: fc.constant(group.length), weight: 2 },
    { arbitrary: fc.integer({ min: fewest, max: Math.max(fewest, group.length - 1) }), weight: 1 },
  );
  return fc.tuple(orders, counts).map(([order, count]) => ({ nodes: [...services, ...order].slice(0, count) }));
}
