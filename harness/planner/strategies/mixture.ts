/** The default strategy: combines some of the others in each run, with measured weights (`seedquake mutants --compare`). */

import { hindersNode } from "../../faults/fault.ts";
import { Chance } from "../common/chance.ts";
import { isProgram, type PlanContext, type Strategy, type Transform } from "../common/context.ts";
import { groupFaults } from "../common/groups.ts";
import { addClockJumps, driftAtBounds } from "./clocks.ts";
import { findRepeatingItems } from "./deviations.ts";
import { burstAfterRareEvent } from "./extra-clients/bursts.ts";
import { fewFaults } from "./extra-clients/few-faults.ts";
import { placeClients } from "./extra-clients/placement.ts";
import { fates } from "./fates.ts";
import { keepFewItems, onlyDelays } from "./few-items.ts";
import { loseChange } from "./membership/lost-change.ts";
import { shutDownRemoved } from "./membership/shut-down.ts";
import { varyOptions } from "./options.ts";
import { addOrders } from "./orders.ts";
import { extendOutage, keepServersAway, loneOutage, outageAlone } from "./outages.ts";
import { places } from "./places.ts";
import { pct, pos } from "./priorities.ts";
import { addFaultsAfterRareEvents } from "./rare-events.ts";
import { briefly, type Crowd, crowds } from "./swarm.ts";

/**
 * Keeps the scenario's fault durations. Long faults find bugs that short ones miss, but let less work complete, so only
 * some runs use them.
 */
const long: Crowd = { leftOut: 0, asGenerated: 30, short: false };

/** Leaves most items out, so that a run makes enough progress to reach its rare events. */
const sparse: Crowd = { leftOut: 70, asGenerated: 30, short: false };

export const mixture: Strategy = (context) => {
  const combine = combination(context);
  if (context.scenario.membership === undefined) return combine;
  return (plan, chance, seed) => shutDownRemoved(combine(plan, chance, seed), new Chance("shut down", seed));
};

const combination: Strategy = (context) => {
  const mixFaults = faultMixture(context);
  if (context.scenario.hasExtraClients !== true) return isProgram(context) ? programMixture(context, mixFaults) : mixFaults;
  return (plan, chance, seed) => {
    const mixed = mixFaults(plan, chance, seed);
    const burst = new Chance("burst", seed);
    return burst.odds(75) ? burstAfterRareEvent(context, mixed, burst, seed) : mixed;
  };
};

/** Under all tolerated faults at once, about a fifth of the operations of a Raft library succeed. So half of the runs have only a few kinds. */
function programMixture(context: PlanContext, mixFaults: Transform): Transform {
  return (plan, chance, seed) => {
    const sparing = new Chance("few items", seed);
    const tolerated = groupFaults(context, plan).groups.filter(({ item }) => item.isOptional === true);
    return (
      onlyDelays(context, plan, tolerated, sparing, seed) ??
      mixFaults(sparing.odds(50) ? plan : keepFewItems(plan, tolerated, sparing), chance, seed)
    );
  };
}

const faultMixture: Strategy = (context) => {
  const [placed, fated, chains, races] = [places(context), fates(context), pct(context), pos(context)];
  const hasExtraClients = context.scenario.hasExtraClients === true;
  return (plan, chance, seed) => {
    // Some runs keep the scenario's plan unchanged, because its author chose those faults for a reason.
    if (chance.odds(5)) return plan;
    // A protocol varies its options instead, such as the length of its log, so that even a short outage leaves a server far behind.
    const lone = new Chance("lone outage", seed);
    const calm = context.hasProcesses === true && lone.odds(15) ? loneOutage(context, plan, lone) : undefined;
    if (calm !== undefined) return calm;
    const losing = new Chance("lost change", seed);
    const lost =
      context.scenario.membership !== undefined && losing.odds(hasExtraClients ? 40 : 15)
        ? loseChange(context, plan, losing)
        : undefined;
    if (lost !== undefined) return losing.odds(25) ? lost : varyOptions(context, lost, losing);
    const sparing = new Chance("few faults", seed);
    const few = hasExtraClients && sparing.odds(70) ? fewFaults(context, plan, sparing) : undefined;
    if (few !== undefined) {
      const varied = sparing.odds(25) ? few : varyOptions(context, few, sparing);
      return sparing.odds(40) ? placeClients(context, varied, sparing) : varied;
    }
    const aim = new Chance("rare events", seed);
    // On TCP, further faults could add up to a timeout that the scenario's own faults cannot cause.
    const isAimed = context.usesTcp !== true && findRepeatingItems(context, hindersNode).length > 0 && aim.odds(33);
    const crowd = chance.odds(25) ? long : briefly;
    let made = crowds(context, plan, chance, isAimed && aim.odds(50) ? sparse : crowd);
    if (chance.odds(60)) made = fated(made, chance, seed);
    if (chance.odds(65)) made = placed(made, chance, seed);
    const share = chance.between(0, 99);
    if (share < 15) made = chains(made, chance, seed);
    else if (share < 25) made = races(made, chance, seed);
    if (chance.odds(15)) made = extendOutage(context, made, chance);
    if (chance.odds(40) || (isAimed && aim.odds(75))) made = addOrders(context, made, chance);
    if (isAimed) made = addFaultsAfterRareEvents(context, made, aim);
    if (chance.odds(30)) made = keepServersAway(context, made, chance);
    // Most runs vary the options. They still test the features that are always on, and some bugs need two features
    // together.
    if (!chance.odds(25)) made = varyOptions(context, made, chance);
    if (chance.odds(40)) made = addClockJumps(context, made, chance);
    if (chance.odds(30)) made = driftAtBounds(context, made);
    return chance.odds(10) ? outageAlone(context, made, chance) : made;
  };
};
