/** Plans with random timing, for what steps cannot show and for the scenario's faults. They are made of the plans that the search has tried. */

import type * as fc from "fast-check";
import type { PlannedOperation } from "../../../check/checkers/reruns.ts";
import type { NodeId } from "../../../protocol.ts";
import { type Call, idempotencyKeyOf, isRead, redirected } from "../call.ts";
import { callOf } from "../runner/sequence.ts";
import { type Settings, withinUs } from "../settings.ts";
import type { RacePlan } from "./candidates.ts";
import type { SearchResult } from "./search.ts";

const maxFinalReads = 16;
/** Requests that build state follow each other at this distance, if their responses allow it. */
const stepUs = 10_000;

export function generateRequests(
  { plans, singles, coverage }: SearchResult,
  settings: Settings,
  clients: readonly NodeId[],
  random: fc.Random,
): PlannedOperation[] {
  const oneOf = <Item>(items: readonly Item[]): Item => items[random.nextInt(0, items.length - 1)]!;
  const writes = singles.filter(({ plan }) => plan.some((one) => callOf(one).group !== undefined && !isRead(callOf(one))));
  if (writes.length === 0 || coverage.operations.length === 0) return [];
  const { groups = 2 } = settings;
  const chosen = Array.from({ length: groups }, () =>
    plans.length === 0 || random.nextInt(0, 9) === 0 ? oneOf(writes).plan : oneOf(oneOf(plans)),
  );
  // One further request overlaps nothing, so that every operation is checked against its schema in some run.
  const calls = joined([...chosen, oneOf(singles).plan], () => random.nextInt(0, 1) === 0);
  let atUs = 0;
  let groupUs = 0;
  let member = 0;
  const operations = calls.map(([id, call], i): PlannedOperation => {
    member = call.group !== undefined && call.group === calls[i - 1]?.[1].group ? member + 1 : 0;
    if (call.group !== undefined && member === 0)
      groupUs = Math.max(atUs + stepUs, Math.floor((withinUs(settings) * Math.min(call.group, groups)) / (groups + 1)));
    const afterUs = member === 0 || random.nextInt(0, 2) > 0 ? 0 : random.nextInt(0, stepUs);
    const ownUs = call.group === undefined ? atUs + (call.last === true ? 0 : stepUs) : groupUs + afterUs;
    atUs = Math.max(atUs, ownUs);
    return {
      id,
      client: clients[member % clients.length]!,
      atUs: ownUs,
      op: call.group === undefined ? call : { ...call, server: random.nextInt(0, 5) },
    };
  });
  return operations.sort((a, b) => a.atUs - b.atUs);
}

/** The requests of several plans in one, with new ids. A request of the set-up that an earlier plan has made already, such as a log-in, is not made again. */
function joined(plans: readonly RacePlan[], retries: () => boolean): (readonly [id: string, call: Call])[] {
  const early: (readonly [string, Call])[] = [];
  const last = new Map<string, Call>();
  for (const [nth, plan] of plans.entries()) {
    const made = new Map(early.filter(([, { group }]) => group === undefined).map(([id, call]) => [JSON.stringify(call), id]));
    const ids = new Map<string, string>();
    const add = (call: Call): string => {
      early.push([`o${early.length + 1}`, call]);
      return `o${early.length}`;
    };
    let first: Call | undefined;
    for (const one of plan) {
      const call = redirected(callOf(one), (id) => ids.get(id) ?? id);
      const key = JSON.stringify(call);
      if (call.last === true) last.set(key, call);
      else if (call.group === undefined) ids.set(one.id, made.get(key) ?? add(call));
      else {
        ids.set(one.id, add({ ...call, group: nth + 1 }));
        first ??= call;
      }
      made.delete(key);
    }
    // A client that has a key sends its request again, whatever became of the first.
    const { group: _, ...again } = first!;
    if (idempotencyKeyOf(first!) !== undefined && retries()) add(again as Call);
  }
  return [...early, ...[...last.values()].slice(0, maxFinalReads).map((call, i) => [`o${early.length + i + 1}`, call] as const)];
}

/** Moves groups so that a fault begins while they are under way. What follows a group moves with it. */
export function aimAtFaults(
  operations: readonly PlannedOperation[],
  faultsAtUs: readonly number[],
  draw: (most: number) => number,
): PlannedOperation[] {
  let [byUs, previousUs, group] = [0, 0, 0];
  const moved = operations.map((one, i) => {
    const call: Call = callOf(one);
    if (call.group !== undefined && call.group > group) {
      group = call.group;
      const isWrite = operations.some((other) => callOf(other).group === group && !isRead(callOf(other)));
      // The requests before it need time for their responses.
      const soonestUs = previousUs + 4 * stepUs * Math.min(i, 8);
      const faultUs = isWrite && draw(99) < 60 ? faultsAtUs.find((atUs) => atUs > soonestUs + 6 * stepUs) : undefined;
      if (faultUs !== undefined) byUs = faultUs - stepUs / 2 - draw(draw(1) === 0 ? 2.5 * stepUs : 5 * stepUs) - one.atUs;
    }
    const atUs = Math.max(previousUs, one.atUs + byUs);
    previousUs = atUs;
    return { ...one, atUs };
  });
  return moved;
}
