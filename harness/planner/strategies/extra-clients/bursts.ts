/**
 * Sends a burst of operations just after a rare event, such as the first message of a new leader.
 *
 * What such an event makes inconsistent often lasts for a fraction of a second, in which evenly spread operations seldom reach both sides. In a
 * run with many clients they do: those that have worked before ask the server that responded to them last, and new ones ask any server.
 */

import type { Observer } from "../../../sim/index.ts";
import { momentOf } from "../../../sim/index.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import type { Chance } from "../../common/chance.ts";
import type { PlanContext } from "../../common/context.ts";

/** An event is rare if its node has had none of its kind for this share of the run. */
const quietShare = 1 / 12;
/** The share of the clients that wait for the burst with all their operations. */
const lateShare = 1 / 3;

/**
 * Finds the rare events in a planning run, and moves operations to the moments after one of them: all of the late clients, and the next two of each
 * other client. Each client keeps its operations and their order, and up to the event the run is the planning run.
 */
export function burstAfterRareEvent(context: PlanContext, plan: Plan, chance: Chance, seed: number): Plan {
  const { clients } = context.scenario;
  const late = new Set(clients.slice(clients.length - Math.floor(clients.length * lateShare)));
  const events = rareEventsOf(context, { ...plan, operations: plan.operations.filter(({ client }) => !late.has(client)) }, seed);
  if (events.length === 0) return plan;
  // Of two kinds the less frequent one, and of two occurrences the later one, as more has gone wrong by then.
  const [one, other] = [chance.pick(events), chance.pick(events)];
  const times = one.length <= other.length ? one : other;
  const fromUs = Math.max(chance.pick(times), chance.pick(times)) + 1;
  const lengthUs = Math.min(Math.floor((plan.healAtUs * chance.pick([1, 2, 4])) / 100), plan.healAtUs - fromUs);
  const operations = clients.flatMap((client) => {
    const own = plan.operations.filter((operation) => operation.client === client);
    const moved = late.has(client) ? own : own.filter(({ atUs }) => atUs >= fromUs).slice(0, 2);
    const timesUs = moved.map(() => fromUs + chance.between(0, lengthUs)).sort((a, b) => a - b);
    return own.map((operation) => {
      const atUs = timesUs[moved.indexOf(operation)] ?? operation.atUs;
      return { ...operation, atUs: late.has(client) ? atUs : Math.min(atUs, operation.atUs) };
    });
  });
  return { ...plan, operations: operations.sort((a, b) => a.atUs - b.atUs) };
}

/** For each kind of message or fact: when servers had it after a quiet time, from the first fault until the heal. */
function rareEventsOf(context: PlanContext, plan: Plan, seed: number): number[][] {
  const quietUs = plan.healAtUs * quietShare;
  const fromUs = Math.max(quietUs, plan.faults.find(({ atUs }) => atUs > 0)?.atUs ?? 0);
  const previousUs = new Map<string, number>();
  const times = new Map<string, number[]>();
  const observer: Observer = (node, _handler, { count, kinds, subjects, details, numbers }, { atUs }) => {
    if (node.isClient || atUs >= plan.healAtUs) return;
    for (let i = 0; i < count; i++) {
      const moment = momentOf(kinds[i]!, subjects[i], details[i], numbers[i]!);
      if (moment?.what !== "send" && moment?.what !== "fact") continue;
      const kind = `${moment.what} ${moment.name}`;
      const key = `${node.id} ${kind}`;
      if (atUs >= fromUs && atUs - (previousUs.get(key) ?? 0) >= quietUs) times.set(kind, [...(times.get(kind) ?? []), atUs]);
      previousUs.set(key, atUs);
    }
  };
  context.observeWithoutBug(seed, plan, observer, plan.healAtUs);
  return [...times.values()];
}
