/**
 * A strategy makes the plan of a seed from the one that the scenario draws. The result is an ordinary plan: replay, shrinking and shards
 * need to know nothing of strategies.
 *
 * A strategy makes some schedules more likely, but allows no new ones. It may leave out, move and redraw faults with `every`, and choose
 * delays within the limits of the network. Faults at a given time or moment stay.
 */

import type { Traits } from "../../faults/fault.ts";
import type { Order } from "../../protocol.ts";
import type { PlanSource } from "../../scenario/index.ts";
import type { Plan, Scenario } from "../../scenario/scenario.ts";
import type { Scout } from "../../sim/index.ts";
import type { Chance } from "./chance.ts";
import type { Profile } from "./profile.ts";

/** What a strategy may know of the scenario. */
export interface Site {
  readonly scenario: Scenario;
  readonly source: PlanSource;
  /** What a fault does, by its word. Strategies know no fault by name. */
  traits(fault: string): Traits;
  /** By role: how many servers may stay away for good. */
  readonly survivesWithout: Readonly<Record<string, number>>;
  readonly ignoresWallClock: boolean;
  /** The protocol's, by their names. */
  readonly orders: Readonly<Record<string, Order>>;
  /** What handlers and effects there are; made at the first call, from a few dry runs of the right protocol. */
  profile(): Profile;
  /** Runs a plan under a seed's weather, with the code that is under test. */
  dry(seed: number, plan: Plan, scout: Scout): void;
}

/** Makes a plan of the one that the scenario draws for this seed. */
export type Transform = (plan: Plan, chance: Chance, seed: number) => Plan;

/** Made once a scenario. */
export type Strategy = (site: Site) => Transform;
