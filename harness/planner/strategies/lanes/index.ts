/**
 * Loses or delays many messages of a few types for the whole run, while the rest of the system keeps working.
 *
 * Some bugs need three or more messages of one exchange to be lost or late. The usual faults seldom do that: they are short, and strike all
 * messages alike, so they also stop the work that would show the bug.
 *
 * A lane is one type of message on one link. For example, a run may lose half of the `rollback` and `commit` messages from coordinators to
 * stores, deliver a third of the stores' responses 80 ms late, and cut one link after another. Its clients may share fewer keys.
 */

import type { PlannedFault } from "../../../faults/fault.ts";
import type { NodeId } from "../../../protocol.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import type { Chance } from "../../common/chance.ts";
import type { PlanContext, Strategy } from "../../common/context.ts";
import { groupFaults, itemOf, withFaults } from "../../common/groups.ts";
import { keepFewItems } from "../few-items.ts";
import { avoidIdleSpares } from "../membership/idle-spares.ts";
import { mixture } from "../mixture.ts";
import { varyOptions } from "../options.ts";
import { typicalLatencyUs } from "../rare-events.ts";
import { findLanes, type Lane } from "./allowed.ts";

/** The id prefix of the faults that this strategy adds. */
const laneName = "search-lane";

/** One seed in so many keeps the scenario's plan, so that every listed fault occurs, and `require: { answered }` has runs to count. */
const unchangedEvery = 20;

/** Limits for each pair of roles. A protocol whose messages are strings can have any number of types. */
const maxTypes = 16;
const maxCuts = 30;

type Unnamed = Omit<PlannedFault, "id">;

export const lanes: Strategy = (context) => {
  const mixed = mixture(context);
  let pairs: readonly (readonly Lane[])[] | undefined;
  return (plan, chance, seed) => {
    if (seed % unchangedEvery === 1) return plan;
    const crowded = chance.odds(70) ? fewerKeys(context, plan, chance) : plan;
    pairs ??= context.usesTcp === true ? [] : groupByRoles(context, findLanes(context));
    if (pairs.length === 0) return crowded;
    const base = chance.odds(25) ? mixed(crowded, chance, seed) : fewOtherFaults(context, crowded, chance);
    const added = [
      ...someOf(pairs, 50, chance).flatMap((pair) => degrade(context, pair, base.healAtUs, chance)),
      ...(chance.odds(60) ? someOf(pairs, 50, chance) : []).flatMap((pair) => cutInTurn(context, pair, base.healAtUs, chance)),
    ];
    return withFaults(base, [...base.faults, ...added.map((fault, i) => ({ id: `${laneName}.${i + 1}`, ...fault }))]);
  };
};

/** Whether this strategy has added faults to the plan. */
export function hasLanes({ faults }: Plan): boolean {
  return faults.some(({ id }) => itemOf(id) === laneName);
}

/** One list for each role of a sender and role of a receiver. */
function groupByRoles({ scenario }: PlanContext, all: readonly Lane[]): readonly (readonly Lane[])[] {
  const roleOf = (node: NodeId): string => scenario.servers.find(({ id }) => id === node)!.role;
  const pairOf = ({ from, to }: Lane): string => `${roleOf(from)}\n${roleOf(to)}`;
  return unique(all.map(pairOf)).map((pair) => all.filter((lane) => pairOf(lane) === pair));
}

function fewerKeys({ scenario, source }: PlanContext, plan: Plan, chance: Chance): Plan {
  const settings = scenario.workload.settings as { readonly keys?: unknown };
  if (typeof settings.keys !== "number" || settings.keys < 2 || plan.operations.length === 0) return plan;
  // Two keys are the fewest with which a transaction can be partially applied.
  const keys = Math.min(settings.keys - 1, chance.pick([1, 2, 2, 2]));
  return { ...plan, operations: source.operations(chance.next, scenario.clients, { ...settings, keys }) };
}

/** Keeps a few of the repeating faults, or none, so that the system makes progress. */
function fewOtherFaults(context: PlanContext, plan: Plan, chance: Chance): Plan {
  const { groups, rest } = groupFaults(context, plan);
  const kept = chance.odds(50) ? keepFewItems(plan, groups, chance) : withFaults(plan, rest);
  const few = avoidIdleSpares(context, kept, chance);
  return chance.odds(75) ? varyOptions(context, few, chance) : few;
}

/** Loses or delays some types of message between one pair of roles. Each type has its own share and delay. */
function degrade(context: PlanContext, pair: readonly Lane[], forUs: number, chance: Chance): Unnamed[] {
  const types = someOf(unique(pair.map(({ type }) => type)), chance.pick([30, 60, 90]), chance);
  const { loses, delays } = chance.pick([
    { loses: true, delays: false },
    { loses: false, delays: true },
    { loses: true, delays: true },
  ]);
  return (types.length > maxTypes ? chance.some(types, maxTypes) : types).flatMap((type) => {
    const lossy = pair.filter((lane) => lane.type === type && lane.mayLose);
    const slow = pair.filter((lane) => lane.type === type && lane.maxDelayUs > 0);
    const faults: Unnamed[] = [];
    const add = (fault: string, some: readonly Lane[], params: object): void => {
      const ppm = 10_000 * chance.between(10, 60);
      faults.push({ fault, atUs: 0, forUs, params: { links: some.map(({ link }) => link), types: [type], ppm, ...params } });
    };
    if (lossy.length > 0 && (loses || slow.length === 0)) add("loss", lossy, {});
    if (slow.length > 0 && (delays || lossy.length === 0))
      add("slow-lane", slow, { extraUs: generateDelayUs(context, slow, chance) });
    return faults;
  });
}

/** Each doubling between a few round trips and the limit is equally likely, because the timeouts of the protocol are unknown. */
function generateDelayUs({ scenario }: PlanContext, slow: readonly Lane[], chance: Chance): number {
  const limitsUs = [Math.min(...slow.map(({ maxDelayUs }) => maxDelayUs))];
  const minUs = Math.max(20_000, 4 * typicalLatencyUs(scenario));
  while (limitsUs[0]! >= 2 * minUs) limitsUs.unshift(Math.floor(limitsUs[0]! / 2));
  const maxUs = chance.pick(limitsUs);
  return chance.between(Math.ceil(maxUs / 2), maxUs);
}

/** Cuts one link of a pair of roles at a time. Each cut is as long as a partition of the scenario can be. */
function cutInTurn({ source }: PlanContext, pair: readonly Lane[], untilUs: number, chance: Chance): Unnamed[] {
  const cuttable = pair.filter(({ cutBy }) => cutBy.length > 0);
  const faults: Unnamed[] = [];
  let previous: string | undefined;
  for (
    let atUs = chance.between(0, Math.floor(untilUs / 5));
    atUs < untilUs && cuttable.length > 0 && faults.length < maxCuts;
  ) {
    const others = cuttable.filter(({ link }) => link !== previous);
    const { link, cutBy } = chance.pick(others.length > 0 ? others : cuttable);
    const { id } = chance.pick(cutBy);
    const forUs = Math.max(1, source.lasting(chance.next, id)!, source.lasting(chance.next, id)!);
    faults.push({ fault: "partition", atUs, forUs, params: { links: [link] } });
    // A single link gets a pause between its cuts, which would otherwise be one long cut.
    atUs += others.length > 0 && cuttable.some((lane) => lane.link !== link) ? forUs : 2 * forUs;
    previous = link;
  }
  return faults;
}

/** Takes each item with a probability of `percent` percent, and at least one. */
function someOf<T>(list: readonly T[], percent: number, chance: Chance): readonly T[] {
  const taken = list.filter(() => chance.odds(percent));
  return taken.length > 0 ? taken : [chance.pick(list)];
}

function unique<T>(list: readonly T[]): T[] {
  return [...new Set(list)];
}
