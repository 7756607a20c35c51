/**
 * Lets a membership change reach only a leader that is cut off, so that its successor overwrites the change. Then further elections give the
 * first leader a chance to lead again.
 *
 * Independent faults often lose a change, but a restart or a later change then repairs what it left behind. So these runs have no other
 * tolerated faults.
 *
 * Runs with extra clients go further, as they have enough clients to keep both sides busy: the first leader stays away for longer, nobody
 * repeats its change, and later partitions split the cluster in two.
 */

import type { Params, PlannedFault } from "../../../faults/fault.ts";
import type { NodeId } from "../../../protocol.ts";
import type { FaultItem, Plan } from "../../../worlds/scenario.ts";
import type { Chance } from "../../common/chance.ts";
import type { PlanContext } from "../../common/context.ts";
import { itemOf, withFaults } from "../../common/groups.ts";
import { typicalLatencyUs } from "../rare-events.ts";

/** A fault, with the item of the scenario that it counts towards. */
type Step = Omit<PlannedFault, "id" | "fault"> & { readonly item: FaultItem };

/** With fewer members, the others cannot elect a successor. */
const minMembers = 3;
/** Each of these clients then waits for the first leader until its timeout, so the others are left to its successor. */
const maxEarlyClients = 5;

/**
 * Replaces the faults that `tolerated` has added. Returns undefined unless they include partitions and membership changes. Faults that the
 * scenario lists itself stay.
 */
export function loseChange(context: PlanContext, plan: Plan, chance: Chance): Plan | undefined {
  const { scenario, source } = context;
  const tolerated = scenario.faults.filter(({ isOptional }) => isOptional === true);
  const [partition, add, remove] = ["partition", "add-server", "remove-server"].map((word) =>
    tolerated.find(({ fault }) => fault === word),
  );
  const servers = chance.shuffled(scenario.servers.filter(({ role }) => role === scenario.membership));
  const members = servers.filter(({ spare }) => spare !== true).map(({ id }) => id);
  const spares = add === undefined ? [] : servers.filter(({ spare }) => spare === true).map(({ id }) => id);
  if (partition === undefined || remove === undefined || members.length < minMembers) return undefined;

  const longestUs = (samples: number): number =>
    Math.max(...Array.from({ length: samples }, () => source.lasting(chance.next, partition.id)!));
  const leader = (direction: string, clients: readonly NodeId[] = []): Params => ({
    select: "leader",
    direction,
    with: clients,
    against: [],
  });
  const atUs = Math.floor((plan.healAtUs * chance.between(15, 30)) / 100);
  const steps: Step[] = [];
  const isBusy = scenario.hasExtraClients === true;
  const latencyUs = typicalLatencyUs(scenario);

  // Two changes of one server each can give disjoint majorities only if the number of members is even.
  if (members.length % 2 === 1 && spares.length > 0 && chance.odds(isBusy ? 80 : 40)) {
    members.splice(chance.between(0, members.length), 0, spares[0]!);
    steps.push({ item: add!, atUs: Math.floor((2 * atUs) / 3), params: { nodes: spares.splice(0, 1), rejoins: false } });
  }
  const earlierChanges = steps.length;
  const sides = [members.slice(0, members.length >> 1), members.slice(members.length >> 1)] as const;
  /** A change that moves the majority towards this side: it gains a spare, or the other side loses a member. */
  const changeFor = (side: 0 | 1, params: Params): Step => {
    if (spares.length === 0 || chance.odds(35))
      return { item: remove, atUs, params: { nodes: [sides[side === 0 ? 1 : 0][0]!], ...params } };
    sides[side].push(spares[0]!);
    return { item: add!, atUs, params: { nodes: spares.splice(0, 1), rejoins: false, ...params } };
  };

  const hasRival = chance.odds(isBusy ? 85 : 55);
  // A leader that loses only its own messages still commits earlier entries, and soon has the change overwritten by its successor.
  // One that keeps the clients gets a longer log than its successor.
  const cut = leader(hasRival ? "both" : "out", !isBusy && chance.odds(60) ? scenario.clients : []);
  const forUs = longestUs(2) + (isBusy ? longestUs(1) : 0);
  // In a busy run the change follows requests that have reached only the leader, and so lies later in the log than its rival.
  const lost = { ...changeFor(0, isBusy && hasRival ? { retry: false } : {}), atUs: isBusy ? atUs + 10 * latencyUs : atUs };
  steps.push({ item: partition, atUs, forUs, params: cut }, lost);

  if (hasRival) steps.push(changeFor(1, { waitFor: "election" }));
  // The successor is cut off in turn when it gets the rival change, or the operator's retry.
  if (!hasRival || chance.odds(members.length % 2 === 0 && !isBusy ? 70 : 20)) {
    const moment = { place: "after", what: "order", by: "leader", nth: earlierChanges + 2 } as const;
    const params = hasRival ? { groups: sides, direction: "both" } : leader("out");
    steps.push({ item: partition, atUs: 0, moment, forUs: longestUs(4), params });
  }

  let nextUs = atUs + forUs;
  for (let elections = chance.between(1, 3); elections > 0; elections--) {
    const params = isBusy && chance.odds(70) ? { groups: sides, direction: "both" } : leader("both");
    const step = { item: partition, atUs: nextUs + longestUs(1), forUs: longestUs(2), params };
    if (step.atUs < plan.healAtUs) steps.push(step);
    nextUs = step.atUs + step.forUs;
  }

  const listed = plan.faults.filter(({ id }) => !tolerated.some((item) => item.id === itemOf(id)));
  const added = steps.map(({ item, ...step }, i) => ({ id: `${item.id}.${i + 1}`, fault: item.fault, ...step }));
  // Unless the run is busy, the clients' requests have reached the followers, but are not yet committed, when the change arrives.
  const operations = isBusy
    ? advanceOperations(plan, atUs, scenario.clients.slice(0, maxEarlyClients))
    : advanceOperations(plan, Math.max(0, atUs - chance.between(2 * latencyUs, 3 * latencyUs)), scenario.clients);
  return { ...withFaults(plan, [...listed, ...added]), operations };
}

/** Moves the next operation of each of these clients to this time. */
function advanceOperations({ operations }: Plan, atUs: number, clients: readonly NodeId[]): Plan["operations"] {
  const waiting = new Set(clients);
  return operations
    .map((operation) => {
      if (operation.atUs < atUs || !waiting.delete(operation.client)) return operation;
      return { ...operation, atUs };
    })
    .toSorted((one, other) => one.atUs - other.atUs);
}
