/** Decides during which actions of a sequence background work stays held. */

import type { Call } from "../call.ts";
import type { Action, Pace } from "./sequence.ts";

export function callsOf(action: Action): Call[] {
  return "group" in action ? action.group.map(({ call }) => call) : "call" in action ? [action.call] : [];
}

/**
 * For each action: whether jobs stay held until the next one. They do within a group, and from a request to the later one that names it as
 * `pending`. A serial sequence without planned jobs has them held throughout at the pace "no-wait", and never at "long-wait".
 */
export function heldAfter(actions: readonly Action[], pace: Pace): boolean[] {
  const calls = actions.map(callsOf);
  const isPlanned = actions.some((action) => "group" in action) || calls.flat().some(({ job }) => job !== undefined);
  return actions.map((_, i) => {
    const next = actions[i + 1];
    if (next === undefined || "restart" in next) return false;
    if (!isPlanned && pace !== "usual") return pace === "no-wait";
    const earlier = calls.slice(0, i + 1).flat();
    return calls
      .slice(i + 1)
      .flat()
      .some(({ group, pending }) => earlier.some((one) => one.f === pending || (group !== undefined && one.group === group)));
  });
}
