/** The plan of one run while its profile builds it. It begins with the workload and the faults that the scenario lists itself. */

import { atBegin } from "../../../faults/crash.ts";
import { isCrash, isOutage, type Params, type PlannedFault, type PlannedMoment, type Traits } from "../../../faults/fault.ts";
import type { NodeId } from "../../../protocol.ts";
import { rareStep } from "../../../sim/trace/moments.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import type { Chance } from "../../common/chance.ts";
import type { PlanContext } from "../../common/context.ts";
import { itemOf, withFaults, withoutTolerated } from "../../common/groups.ts";
import { dedicateClients, multiplyOperations } from "../operations.ts";
import type { AppFacts, Item } from "./app-facts.ts";

/** Adds the faults of a profile to a draft, and may change its operations. */
export type ProfileBuilder = (draft: Draft) => void;

/** An item of `tolerated`, with the parameters of one occurrence. */
export interface Strike {
  readonly item: Item;
  readonly params: Params;
}

export type Kind = (traits: Traits) => boolean | undefined;

export const isCut: Kind = ({ isolatesNode }) => isolatesNode;
export const isCutOrCrash: Kind = (traits) => isCut(traits) || isCrash(traits);

/** How often parameters are generated, for each server, until they have the wanted target. */
const triesPerServer = 8;

/** The node that a fault strikes or cuts off, if it is a single one. */
export function onlyTarget({ nodes, groups }: Params): NodeId | undefined {
  const targets = Array.isArray(groups) ? groups[0] : nodes;
  return Array.isArray(targets) && targets.length === 1 ? targets[0] : undefined;
}

/** The moment before a step on a node's disk from this time on, preferably a rare one. */
export function atStep(node: NodeId, fromUs: number): PlannedMoment {
  return { place: "before", what: "step", name: rareStep, by: node, nth: 1, fromUs };
}

export class Draft {
  readonly context: PlanContext;
  readonly app: AppFacts;
  readonly chance: Chance;
  readonly seed: number;
  /** How many earlier seeds have the same profile. */
  readonly turn: number;
  plan: Plan;
  /** The expected work of the run, in µs, if its plan does not show that. */
  workUs: number | undefined;
  private readonly added: PlannedFault[] = [];

  constructor(context: PlanContext, app: AppFacts, plan: Plan, run: Pick<Draft, "chance" | "seed" | "turn">) {
    this.context = context;
    this.app = app;
    this.chance = run.chance;
    this.seed = run.seed;
    this.turn = run.turn;
    this.plan = withoutTolerated(context.scenario, plan);
  }

  /** A random time between two percentages of the time that has faults, in µs, and at least 1. */
  share(min: number, max: number): number {
    const percentUs = this.plan.healAtUs / 100;
    return Math.max(1, this.chance.between(Math.floor(min * percentUs), Math.floor(max * percentUs)));
  }

  /** Successive runs of the profile take successive choices. */
  inTurn<T>(choices: readonly T[]): T {
    return choices[this.turn % choices.length]!;
  }

  items(kind: Kind): Item[] {
    return this.app.items.filter(({ fault }) => kind(this.context.traits(fault)));
  }

  /** An occurrence of an item, with the targets that it generates. */
  strike(item: Item): Strike {
    return { item, params: this.context.source.params(this.chance.next, item.id) };
  }

  /** One of these items that strikes only this server, for a given time and exactly when it begins. Undefined if none can. */
  aim(node: NodeId, items: readonly Item[]): Strike | undefined {
    for (const item of this.chance.shuffled(items)) {
      const crashes = isCrash(this.context.traits(item.fault));
      if (!crashes && item.for === undefined) continue;
      for (let tries = triesPerServer * this.context.scenario.servers.length; tries > 0; tries--) {
        const { params } = this.strike(item);
        if (onlyTarget(params) === node) return { item, params: crashes ? atBegin(params)! : params };
      }
    }
    return undefined;
  }

  /** A kill or a power cut of these servers, after which no client waits for its timeout. `word` chooses one of the two. */
  quickCrash(nodes: readonly NodeId[], word?: string): Strike | undefined {
    const strike = this.aim(
      nodes[0]!,
      this.items(isCrash).filter(({ fault }) => fault === (word ?? fault)),
    );
    if (strike === undefined) return undefined;
    const resets = strike.item.fault === "power-cut" && this.app.items.some(({ fault }) => fault === "disconnect");
    return { item: strike.item, params: { ...strike.params, nodes, ...(resets && { resetsClients: true }) } };
  }

  /** Adds a fault at a time in µs, or at a moment. Does nothing without a strike, or after the heal. */
  add(strike: Strike | undefined, when: number | PlannedMoment, forUs?: number): void {
    if (strike === undefined || (typeof when === "number" && when >= this.plan.healAtUs)) return;
    const { item, params } = strike;
    const traits = this.context.traits(item.fault);
    const maxUs = isOutage(traits) || traits.recreatesNode === true ? this.context.scenario.longestOutageUs : undefined;
    this.added.push({
      id: `${item.id}.${this.added.length + 1}`,
      fault: item.fault,
      ...(typeof when === "number" ? { atUs: when } : { atUs: 0, moment: when }),
      ...(forUs !== undefined && { forUs: Math.min(forUs, maxUs ?? forUs) }),
      params,
    });
  }

  /** Repeats an item with the gaps and durations that it states. */
  repeat(item: Item, strike = (): Strike | undefined => this.strike(item)): void {
    const { minUs, maxUs } = item.when.every;
    const { chance } = this;
    for (let atUs = chance.between(0, minUs); atUs < this.plan.healAtUs; atUs += chance.between(minUs, maxUs))
      this.add(strike(), atUs, this.context.source.lasting(chance.next, item.id));
  }

  multiplyOperations(factor: number): void {
    if (this.app.meets.openLoad) this.plan = multiplyOperations(this.context, this.plan, factor, this.chance);
  }

  dedicateClients(): void {
    this.plan = dedicateClients(this.context, this.plan, this.chance);
  }

  /** Makes the operations of each period due at its start, so that every client sends its own without a pause. */
  sendInBursts(periodUs = Math.ceil(this.plan.healAtUs / this.chance.pick([1, 4, 16, 1_000]))): void {
    const operations = this.plan.operations.map((one) => ({ ...one, atUs: one.atUs - (one.atUs % Math.max(1, periodUs)) }));
    this.plan = { ...this.plan, operations };
  }

  finish(): Plan {
    // A step may never come, so one crash does not wait for any.
    const crashes = this.added.filter(({ fault }) => isCrash(this.context.traits(fault)));
    const last = crashes.at(-1);
    if (last !== undefined && crashes.every(({ moment }) => moment !== undefined)) {
      const { moment: _moment, ...timed } = last;
      this.added.push({ ...timed, id: `${itemOf(last.id)}.${this.added.length + 1}`, atUs: this.share(80, 98) });
    }
    return withFaults(this.plan, [...this.plan.faults, ...this.added]);
  }
}
