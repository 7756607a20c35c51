/** add-server, remove-server and replace-server: the operator changes the members of the cluster. */

import * as fc from "fast-check";
import { z } from "zod";
import type { ChangeOrder, Occasion } from "../sim/model/membership.ts";
import { formatUs } from "../text/units.ts";
import { durations } from "../text/units-schema.ts";
import { checkUs, generateUs } from "./amount.ts";
import type { Cluster, Fault, Problem } from "./fault.ts";
import { applyToEach, type NodeFaultItem, nodeFault } from "./node-fault.ts";
import {
  type Choice,
  type Chosen,
  checkServers,
  generateChoice,
  parseTarget,
  patienceUs,
  requireValid,
  type Target,
} from "./target.ts";

interface Options {
  readonly "wait-for"?: Occasion | undefined;
  readonly min?: number | undefined;
  readonly "shut-down"?: boolean | undefined;
  readonly retry?: boolean | undefined;
  readonly rejoin?: boolean | undefined;
  readonly "rejoin-after"?: string | undefined;
}

type Own = {
  readonly waitFor?: Occasion;
  readonly min?: number;
  readonly shutsDown?: boolean;
  readonly retry?: false;
  readonly rejoins?: false;
  readonly rejoinAfterUs?: number;
};
type Kind = ChangeOrder["kind"];

const waitFor = z
  .enum(["election", "change"], { error: "expected election or change" })
  .describe("delays the request until right after the next election, or until another membership change has just begun")
  .optional();

const min = z
  .int({ error: "expected a number of members" })
  .min(1)
  .describe("the request is skipped if fewer members would remain (default: the `min` of the role)")
  .optional();

const shutDown = z
  .boolean()
  .describe("true: once removed, the server is shut down before the final checks (default: in some runs of the default strategy)")
  .optional();

const retry = z
  .boolean({ error: "expected true or false" })
  .describe("false: a request that gets no response is repeated only when the faults have ended (default: true)")
  .optional();

const rejoin = z
  .boolean({ error: "expected true or false" })
  .describe("whether the server may be one that was removed (default: true if the item names its servers, and false for `any`)")
  .optional();

const rejoinAfter = durations
  .describe("the server is added again this long after its removal was accepted, or after a random time from this range")
  .optional();

const optionsOf = {
  add: { rejoin },
  remove: { min, "shut-down": shutDown, "rejoin-after": rejoinAfter },
  replace: { "shut-down": shutDown },
};

/** Whether the target lists its servers, instead of leaving the choice to the plan. */
function namesServers(value: Target, { servers }: Cluster): boolean {
  return [value].flat().every((name) => servers.some(({ id }) => id === name));
}

function generateOwn(kind: Kind, item: Options, value: Target, cluster: Cluster): fc.Arbitrary<Own> {
  const addsOnlySpares = kind === "add" && !(item.rejoin ?? namesServers(value, cluster));
  const own: Own = {
    ...(item["wait-for"] && { waitFor: item["wait-for"] }),
    ...(item.min !== undefined && { min: item.min }),
    ...(item["shut-down"] !== undefined && { shutsDown: item["shut-down"] }),
    ...(item.retry === false && { retry: false }),
    ...(addsOnlySpares && { rejoins: false }),
  };
  const after = item["rejoin-after"];
  return after === undefined ? fc.constant(own) : generateUs(after).map((rejoinAfterUs) => ({ ...own, rejoinAfterUs }));
}

function membershipFault<const K extends Kind>(
  kind: K,
  described: { readonly doc: string; readonly whose: string; readonly examples: readonly string[] },
): Fault<NodeFaultItem<`${K}-server`, Options>, Chosen & Own> {
  const word = `${kind}-server` as const;
  const fault = nodeFault<`${K}-server`, Options, Own>({
    word,
    ...described,
    effect: "the change was accepted; in a run that fails, a server received the request",
    lasts: "moment",
    traits: { changesMembers: true },
    options: { "wait-for": waitFor, ...optionsOf[kind], retry },
    check: (item) => checkUs(item["rejoin-after"], "rejoin-after"),
    checkTarget: (value, cluster) => checkChange(kind, value, cluster),
    generateTarget: (value, cluster) => generateChoice(choiceFor(kind, value, cluster)),
    draw: (item, cluster) => generateOwn(kind, item, (item as NodeFaultItem<typeof word, Options>)[word], cluster),
    explicit: (own) => ({
      ...(own.waitFor && { "wait-for": own.waitFor }),
      ...(own.min !== undefined && { min: own.min }),
      ...(own.shutsDown !== undefined && { "shut-down": own.shutsDown }),
      ...(own.retry === false && { retry: false }),
      ...(own.rejoins === false && { rejoin: false }),
      ...(own.rejoinAfterUs !== undefined && { "rejoin-after": formatUs(own.rejoinAfterUs) }),
    }),
    milder: (params) =>
      (["waitFor", "min", "shutsDown", "retry", "rejoinAfterUs"] as const)
        .filter((key) => params[key] !== undefined)
        .map((key) => Object.fromEntries(Object.entries(params).filter(([other]) => other !== key))),
    waitUs: () => patienceUs,
    begin: (world, id, nodes, { waitFor: _waitFor, ...own }) =>
      applyToEach(nodes, (server) => world.operator?.request(id, { kind, server, ...own })),
  });
  return {
    ...fault,
    // The wait comes before the target is resolved, so that `leader` means the new leader.
    begin(world, id, params) {
      if (params.waitFor === undefined) return fault.begin(world, id, params);
      world.operator?.waitFor(params.waitFor, () => fault.begin(world, id, params));
      return () => {};
    },
  };
}

export const addServer = membershipFault("add", {
  doc: "The operator asks the cluster to add a spare, or a named server that was removed, which returns with its disk. If that removal is still open, the request follows it. Nothing happens if the server is a member or has gone for good.",
  whose: "the server to add, where `any` is a spare",
  examples: ["any", "n4"],
});

export const removeServer = membershipFault("remove", {
  doc: "The operator asks the cluster to remove a member, which keeps running while there are faults. Nothing happens if that server is not a member.",
  whose: "the member to remove",
  examples: ["any", "leader", "n1"],
});

export const replaceServer = membershipFault("replace", {
  doc: "The operator adds a spare with an empty disk, and removes a member once that is accepted. Nothing happens if no spare is left.",
  whose: "the member to replace",
  examples: ["any", "leader", "n1"],
});

/** The target, without the servers to which this kind of change can never apply. */
function choiceFor(kind: Kind, value: Target, cluster: Cluster): Choice {
  const choice = requireValid(parseTarget(value, cluster));
  const { membership } = cluster;
  if ("select" in choice || !membership) return choice;
  const eligible = cluster.servers.filter(
    ({ id, role }) =>
      role === membership.role && (kind !== "add" || membership.spares.includes(id) || namesServers(value, cluster)),
  );
  const pool = choice.pool.filter((node) => eligible.some(({ id }) => id === node));
  return value === "all" ? { pool, min: pool.length, max: pool.length } : { ...choice, pool };
}

/** Generates a target among the servers of the role whose members change. */
export function generateMember(value: Target, cluster: Cluster): fc.Arbitrary<Chosen> {
  return generateChoice(choiceFor("remove", value, cluster));
}

export function checkChange(kind: Kind, value: Target, cluster: Cluster, word = `${kind}-server`): readonly Problem[] {
  const problem = (message: string): readonly Problem[] => [{ path: [word], code: "cluster", message }];
  const { membership } = cluster;
  if (membership === false)
    return problem(
      "this system does not declare membership changes; a protocol needs `membership: true` in a role, and a Maelstrom node or an app needs `supports: [membership]` in its scenario",
    );
  const problems = checkServers(value, cluster, word, "only servers can be members");
  if (problems.length > 0 || membership === undefined) return problems;
  const { spares, role } = membership;
  // Shrinking may take the last spare from a run that replaces a server, and its counterexample must still load.
  if (kind === "add" && spares.length === 0 && !namesServers(value, cluster))
    return problem("this cluster has no spare to add; write `spare: 1` or more");
  const choice = choiceFor(kind, value, cluster);
  if ("select" in choice ? kind !== "add" : choice.pool.length >= choice.min && choice.wholes === undefined) return [];
  const expected =
    kind === "add"
      ? `any, one of the spares (${spares.join(", ")}), or the name of a server of the role ${role}`
      : `any, a selector, or servers of the role ${role}`;
  return problem(`expected ${expected}, found ${JSON.stringify(value)}`);
}
