/**
 * The points in a handler at which a crash can fall. An action is an effect that changes the
 * system, such as a send, a write or a timer. Only observers see the other effects.
 */

import { type Effects, effectKind } from "../contract/effects.ts";
import type { ActionPlace } from "../model/fault-target.ts";

type Point = Omit<ActionPlace, "handler">;

const observed: ReadonlySet<number> = new Set([
  effectKind.fact,
  effectKind.statement,
  effectKind.goal,
  effectKind.log,
  effectKind.delay,
  effectKind.step,
  effectKind.syncBegins,
  effectKind.flush,
]);

/** Whether a handler with such an effect is a handler that `between: persists` waits for. */
export const isPersisting = (kind: number): boolean => kind === effectKind.disk || kind === effectKind.flushEnds;

const isAction = (kind: number): boolean => !observed.has(kind);
const isLog = (kind: number): boolean => kind === effectKind.log;

/** The indexes of each pair of successive actions. A crash between them makes a difference. */
export function placesToCrash({ kinds, count }: Effects): { previous: number; next: number }[] {
  const places: { previous: number; next: number }[] = [];
  let previous = -1;
  for (let i = 0; i < count; i++) {
    if (!isAction(kinds[i]!)) continue;
    if (previous >= 0) places.push({ previous, next: i });
    previous = i;
  }
  return places;
}

/** How many of a handler's effects precede the point. Undefined if only log lines follow it. */
export function effectsBefore(kinds: readonly number[], point: Point): number | undefined {
  let { actions, facts = Number.POSITIVE_INFINITY } = point;
  let index = 0;
  for (; index < kinds.length && actions > 0; index++) {
    if (isAction(kinds[index]!)) actions--;
  }
  for (; index < kinds.length && facts > 0 && !isAction(kinds[index]!); index++) {
    if (!isLog(kinds[index]!)) facts--;
  }
  return kinds.slice(index).every(isLog) ? undefined : index;
}

/**
 * The point that follows `after` effects of a handler. Undefined if a crash at that point would
 * miss this call of the handler, or would have fallen in one of the calls that the crash has `passed`.
 */
export function pointAfter(kinds: readonly number[], after: number, passed: readonly (readonly number[])[]): Point | undefined {
  const applied = kinds.slice(0, after).filter((kind) => !isLog(kind));
  const actions = applied.filter(isAction).length;
  const facts = applied.length - 1 - applied.findLastIndex(isAction);
  const point = isAction(kinds[after]!) ? { actions } : { actions, facts };
  const fits = (call: readonly number[]): boolean => effectsBefore(call, point) !== undefined;
  return fits(kinds) && !passed.some(fits) ? point : undefined;
}
