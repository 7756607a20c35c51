/** add-server, remove-server and replace-server: the operator changes the members of the cluster. */

import * as fc from "fast-check";
import { z } from "zod";
import type { ChangeOrder, Occasion } from "../sim/model/membership.ts";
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
}

type Own = { readonly waitFor?: Occasion; readonly min?: number; readonly shutsDown?: boolean; readonly retry?: false };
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
    options: { "wait-for": waitFor, ...(kind === "remove" && { min }), ...(kind !== "add" && { "shut-down": shutDown }), retry },
    checkTarget: (value, cluster) => checkChange(kind, value, cluster),
    generateTarget: (value, cluster) => generateChoice(choiceFor(kind, value, cluster)),
    draw: (item) =>
      fc.constant({
        ...(item["wait-for"] && { waitFor: item["wait-for"] }),
        ...(item.min !== undefined && { min: item.min }),
        ...(item["shut-down"] !== undefined && { shutsDown: item["shut-down"] }),
        ...(item.retry === false && { retry: false as const }),
      }),
    explicit: (own) => ({
      ...(own.waitFor && { "wait-for": own.waitFor }),
      ...(own.min !== undefined && { min: own.min }),
      ...(own.shutsDown !== undefined && { "shut-down": own.shutsDown }),
      ...(own.retry === false && { retry: false }),
    }),
    milder: (params) =>
      (["waitFor", "min", "shutsDown", "retry"] as const)
        .filter((key) => params[key] !== undefined)
        .map((key) => Object.fromEntries(Object.entries(params).filter(([other]) => other !== key))),
    waitUs: () => patienceUs,
    begin: (world, id, nodes, { min, shutsDown, retry }) =>
      applyToEach(nodes, (server) => world.operator?.request(id, { kind, server, min, shutsDown, retry })),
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
  doc: "The operator asks the cluster to add a spare server. Nothing happens if that server is no longer a spare.",
  whose: "the spare to add",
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
    ({ id, role }) => role === membership.role && (kind !== "add" || membership.spares.includes(id)),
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
  if (kind === "add" && spares.length === 0) return problem("this cluster has no spare to add; write `spare: 1` or more");
  const choice = choiceFor(kind, value, cluster);
  if ("select" in choice ? kind !== "add" : choice.pool.length >= choice.min && choice.wholes === undefined) return [];
  const expected =
    kind === "add" ? `any, or one of the spares (${spares.join(", ")})` : `any, a selector, or servers of the role ${role}`;
  return problem(`expected ${expected}, found ${JSON.stringify(value)}`);
}
