/** Confirms the deadlock at the end of a run. */

import { forReason } from "../../worlds/reasons.ts";
import type { World } from "../../worlds/world.ts";

/**
 * A lock may be released by another thread than its holder, so a cycle can be a wait that will end. Listing the threads ends their process.
 * So a run with a cycle is made again and continued for the settle time, and the cycle counts if it is still there.
 */
export function confirmingDeadlocks(run: World["run"]): World["run"] {
  return (setup, plan, seed, options) => {
    const recording = run(setup, plan, seed, options);
    const { deadlock, ...rest } = recording;
    // Where clients wait, the verdict is on liveness, and the cycle only tells such failures apart.
    if (deadlock === undefined || recording.settled!.waitingClients.length > 0) return recording;
    const lingering = {
      ...options,
      trace: false,
      observer: undefined,
      survey: undefined,
      lingersUs: setup.scenario.settleUs,
    };
    const later = forReason("confirm", () => run(setup, plan, seed, lingering));
    const isSame = later.deadlock?.node === deadlock.node && later.deadlock.lines.some((line) => deadlock.lines.includes(line));
    return isSame ? recording : rest;
  };
}
