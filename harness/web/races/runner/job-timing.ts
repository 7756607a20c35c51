/** Decides during which actions of a sequence background work stays held. */

import type { Call } from "../call.ts";
import type { Action, Pace } from "./sequence.ts";

export function callsOf(action: Action): Call[] {
  return "group" in action ? action.group.map(({ call }) => call) : "call" in action ? [action.call] : [];
}

/**
 * For each action: whether background jobs stay held from its end until the next action begins. If not, they run to completion in between.
 * They always run after the last action and before a restart.
 */
export function heldAfter(actions: readonly Action[], pace: Pace): boolean[] {
  const calls = actions.map(callsOf);
  const schedulesJobs = actions.some((action) => "group" in action) || calls.flat().some(({ job }) => job !== undefined);
  return actions.map((_, i) => {
    const next = actions[i + 1];
    if (next === undefined || "restart" in next) return false;
    // In a plain sequence of requests, the pace decides. For an order and then its cancellation, the order's job runs after both at
    // "no-wait", and between them at "long-wait".
    if (!schedulesJobs && pace !== "usual") return pace === "no-wait";
    const [earlier, later] = [calls.slice(0, i + 1).flat(), calls.slice(i + 1).flat()];
    return earlier.some((one) => later.some((other) => areInOneGroup(one, other) || needsPendingJob(other, one)));
  });
}

/** Two requests that overlapped had no job between them, so none runs when they are sent one after the other for comparison. */
const areInOneGroup = (one: Call, other: Call): boolean => one.group !== undefined && one.group === other.group;

/** A cancellation with `pending: "POST /exports"` is meant to arrive while the job of that export still waits. */
const needsPendingJob = (call: Call, earlier: Call): boolean => call.pending === earlier.f;
