/**
 * Varies the operations of a run, as swarm testing varies its faults. A frequent kind of operation can keep a bad state out of reach, and a
 * state that builds up slowly needs more operations than most runs can afford.
 */

import type { Plan, Scenario } from "../../worlds/scenario.ts";
import type { Chance } from "../common/chance.ts";
import type { PlanContext } from "../common/context.ts";

/** No plan grows beyond this many operations. */
const maxOperations = 3_000;

/** Whether runs may have more operations than the scenario states. A required share of responses is about the stated load. */
export function isLoadOpen({ scenario }: PlanContext): boolean {
  return scenario.faults.some(({ isOptional }) => isOptional === true) && scenario.require.answeredPpm === 0;
}

const countsOperations = ({ workload }: Scenario): boolean => typeof Object(workload.settings).operations === "number";

/** Generates `factor` times as many operations. A workload that does not count its operations keeps them. */
export function multiplyOperations({ scenario, source }: PlanContext, plan: Plan, factor: number, chance: Chance): Plan {
  if (!countsOperations(scenario)) return plan;
  const count = plan.operations.length;
  const operations = Math.max(count, Math.min(maxOperations, Math.round(count * factor)));
  return {
    ...plan,
    operations: source.operations(chance.next, scenario.clients, { ...Object(scenario.workload.settings), operations }),
  };
}

/** Leaves kinds of operation out of about a third of the runs. The other kinds take their place. A required share of responses is about the stated mix. */
function leaveOutKinds(context: PlanContext, plan: Plan, chance: Chance): Plan {
  if (!countsOperations(context.scenario) || context.scenario.require.answeredPpm > 0) return plan;
  const kinds = [...new Set(plan.operations.map(({ op }) => op.f))].sort();
  // With a single kind left, only the reads and writes at the end of the run can find anything.
  if (kinds.length < 2 || !chance.odds(kinds.length === 2 ? 10 : 35)) return plan;
  const leftOut = chance.some(kinds, chance.between(1, Math.max(1, kinds.length - 2)));
  const keptOf = ({ operations }: Plan): Plan["operations"] => operations.filter(({ op }) => !leftOut.includes(op.f));
  const operations = keptOf(multiplyOperations(context, plan, plan.operations.length / keptOf(plan).length, chance));
  return operations.length === 0 ? plan : { ...plan, operations };
}

/** Leaves out kinds of operation, and gives some runs several times as many operations. */
export function varyOperations(context: PlanContext, plan: Plan, chance: Chance): Plan {
  const isLonger = isLoadOpen(context) && chance.odds(15);
  return leaveOutKinds(context, isLonger ? multiplyOperations(context, plan, chance.between(2, 4), chance) : plan, chance);
}

/** So many times the operations are generated, so that a rare kind can fill a client's time. */
const surplus = 10;

/**
 * Gives half of the clients only one kind of operation each. A rare kind then overlaps with the others, and a reader goes on using a server
 * at which writes are stuck.
 */
export function dedicateClients(context: PlanContext, plan: Plan, chance: Chance): Plan {
  const { clients } = context.scenario;
  const { operations } = multiplyOperations(context, plan, surplus, chance);
  if (operations.length === plan.operations.length) return plan;
  const kinds = chance.shuffled([...new Set(operations.map(({ op }) => op.f))]);
  const kept = chance.shuffled(clients).flatMap((client, i) => {
    const kind = i < clients.length / 2 ? kinds[i] : undefined;
    const own = operations.filter((one) => one.client === client && (kind ?? one.op.f) === one.op.f);
    return chance.some(own, Math.ceil(plan.operations.length / clients.length));
  });
  const isKept = new Set(kept);
  return { ...plan, operations: operations.filter((one) => isKept.has(one)) };
}

/** The plan with a heal that is `extraUs` later. Its operations from `fromUs` on keep their order, and are spread until then. */
export function stretched(plan: Plan, fromUs: number, extraUs: number): Plan {
  const healAtUs = plan.healAtUs + extraUs;
  const scale = (healAtUs - fromUs) / Math.max(1, plan.healAtUs - fromUs);
  const operations = plan.operations.map((one) =>
    one.atUs < fromUs ? one : { ...one, atUs: fromUs + Math.floor((one.atUs - fromUs) * scale) },
  );
  return { ...plan, operations, healAtUs };
}
