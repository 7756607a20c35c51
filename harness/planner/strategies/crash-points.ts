/**
 * Crashes a node before each effect of a run, one effect in each run. One of each kind comes first.
 *
 * Half of these runs crash a node after it has sent state that may not be durable. This finds nodes that respond too early. When a
 * kind is tried again, the receivers are also cut off. Other runs repeat a request after the crash (rivals.ts, comebacks.ts), to
 * find state that was never written. Every third run also keeps the crashes of the scenario.
 */

import type { NodeId } from "../../protocol.ts";
import type { Plan } from "../../worlds/scenario.ts";
import { Chance } from "../common/chance.ts";
import type { PlanContext, Strategy } from "../common/context.ts";
import { comeback, findRefusedInputs } from "./comebacks.ts";
import {
  briefCrashAt,
  briefest,
  type CrashPoint,
  crashAt,
  generateCompanionFault,
  Recorder,
  withoutCrashes,
} from "./deviations.ts";
import { type Rivalry, rivalries, rivalry } from "./rivals.ts";

/** The id prefix of the crash that each run adds. */
const crashPointName = "point";

/** The number of consecutive seeds that share a base plan and its randomness. Each tries another crash point. */
export const pointsOfARun = 1_000;

/** Builds one variation of the base plan. Returns undefined if that is not possible. */
type Trial = (id: string, chance: Chance, seed: number) => Plan | undefined;

export const crashPoints: Strategy = (context) => {
  let root = Number.NaN;
  let orders: readonly (readonly Trial[])[] = [];
  return (plan, chance, seed) => {
    const now = Math.floor((seed - 1) / pointsOfARun);
    if (now !== root) {
      root = now;
      orders = [withoutCrashes(context, plan), plan].map((base, i) =>
        trials(context, base, seed, i > 0, new Chance("crash-points order", now, i)),
      );
    }
    const index = (((seed - 1) % pointsOfARun) + pointsOfARun) % pointsOfARun;
    const third = Math.floor(index / 3);
    // Two runs in three have no other crash, to isolate this one. The third keeps the scenario's, for bugs that need several.
    const [order, nth] = index % 3 === 2 ? [orders[1]!, third] : [orders[0]!, index - third];
    return order[nth % order.length]?.(`${crashPointName}.${index + 1}`, chance, seed) ?? plan;
  };
};

/** Interleaves the kinds of trials, and repeats exposed points. Only nodes that the scenario may crash are used. */
function trials(context: PlanContext, base: Plan, seed: number, others: boolean, chance: Chance): readonly Trial[] {
  const recorder = new Recorder();
  context.observe(seed, base, recorder.observer);
  const fall = new Map<NodeId, boolean>();
  const may = ({ node }: { readonly node: NodeId }): boolean => {
    if (!fall.has(node)) fall.set(node, briefest(context, node, chance) !== undefined);
    return fall.get(node)!;
  };
  // No node crashes after the heal.
  const points = recorder.points.filter((point) => !point.idle && point.atUs < base.healAtUs && may(point));
  const inputs = recorder.inputs.filter((input) => input.atUs < base.healAtUs && may(input));
  const exposedTurns = byKind(
    points.filter(({ exposed }) => exposed),
    chance,
  );
  const safe = byKind(
    points.filter(({ exposed }) => !exposed),
    chance,
  );
  const both = rivalries(context, inputs);
  const rivals = byKind(
    both.filter(({ rival }) => rival !== undefined),
    chance,
  );
  const alone = byKind(
    both.filter(({ rival }) => rival === undefined),
    chance,
  );
  const refusals = byKind(
    findRefusedInputs(inputs).map((input) => ({ ...input, kind: input.handler })),
    chance,
  );
  const order: Trial[] = [];
  const falls = ({ one, again }: Turn<CrashPoint>): void =>
    void order.push((id, own) => addCrash(context, base, one, again, id, own));
  const asks = (turn: Turn<Rivalry> | undefined): void => {
    if (turn !== undefined) order.push((id, own, at) => addRivalry(context, base, at, turn.one, id, own));
  };
  for (let i = 0; i < pointsOfARun; i++) {
    const exposed = exposedTurns[i % exposedTurns.length];
    if (exposed !== undefined) falls({ ...exposed, again: exposed.again || i >= exposedTurns.length });
    safe.slice(i, i + 1).forEach(falls);
    // The scenario's own crashes would disturb the trials below.
    if (others) continue;
    asks(i % 3 === 2 ? alone[Math.floor(i / 3) % alone.length] : rivals[(i - Math.floor(i / 3)) % rivals.length]);
    const half = i >> 1;
    const refusal = i % 2 === 0 ? refusals[half % refusals.length]?.one : undefined;
    if (refusal !== undefined) order.push((id, own) => comeback(context, base, refusal, id, own));
  }
  return order;
}

/** The maximum number of planning runs per trial. The generated faults do not always provoke a rival. */
const attempts = 2;

function addRivalry(context: PlanContext, base: Plan, seed: number, both: Rivalry, id: string, chance: Chance): Plan | undefined {
  for (let i = 0; i < attempts; i++) {
    const plan = rivalry(context, base, seed, both, id, chance);
    if (plan !== undefined) return plan;
  }
  return comeback(context, base, both.input, id, chance);
}

/** Adds a crash at this point, and a second fault if its kind was tried before. */
function addCrash(
  context: PlanContext,
  base: Plan,
  point: CrashPoint,
  again: boolean,
  id: string,
  chance: Chance,
): Plan | undefined {
  const fall = again && chance.odds(point.exposed ? 80 : 50) ? briefCrashAt : crashAt;
  const crash = fall(context, point, id, chance);
  if (crash === undefined) return undefined;
  const other = again ? generateCompanionFault(context, point, chance) : undefined;
  return { ...base, faults: [...(other === undefined ? [] : [other]), crash, ...base.faults] };
}

/** An item to try, and whether one of its kind was tried before. */
interface Turn<T> {
  readonly one: T;
  readonly again: boolean;
}

/** One of each kind, then another of each. */
function byKind<T extends { readonly kind: string }>(all: readonly T[], chance: Chance): readonly Turn<T>[] {
  const kinds = Map.groupBy(all, ({ kind }) => kind);
  const rows = [...kinds.values()].map((row) => chance.shuffled(row));
  const max = Math.max(0, ...rows.map((row) => row.length));
  return Array.from({ length: max }, (_, i) =>
    rows.flatMap((row) => (row[i] === undefined ? [] : { one: row[i], again: i > 0 })),
  ).flat();
}
