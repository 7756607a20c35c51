/**
 * Limits how often the programs of a machine write to their sockets.
 *
 * The budget of events does not bound that work, because a busy connection carries hundreds of writes in one segment, and the rest waits in
 * the program's memory. Three devices that send each edit back to the others double their messages with every round trip. They would
 * fill gigabytes within a few thousand events.
 */

import { RunTooLongError } from "../../../sim/contract/violation.ts";
import { defaultBudgets } from "../../../sim/model/budgets.ts";
import type { AppProcess } from "../app-process.ts";

/** Within one second of the run, and within all of it. */
const maxWrites = { inSecond: defaultBudgets.pending, inRun: defaultBudgets.events } as const;
/** The clock is read only after so many writes. */
const step = 1_000;

interface Writes {
  total: number;
  /** When the current second began, and `total` at that time. */
  second: { readonly fromMs: number; readonly earlier: number };
}

const ofMachine = new WeakMap<AppProcess["host"], Writes>();

/** Ends the run without a verdict once a limit is reached. */
export function countWrite({ host, dead }: AppProcess): void {
  let writes = ofMachine.get(host);
  if (writes === undefined) {
    writes = { total: 0, second: { fromMs: Number.NEGATIVE_INFINITY, earlier: 0 } };
    ofMachine.set(host, writes);
  }
  if (dead || ++writes.total % step !== 0) return;
  const nowMs = host.elapsed();
  if (nowMs - writes.second.fromMs >= 1_000) writes.second = { fromMs: nowMs, earlier: writes.total };
  const isFlood = writes.total - writes.second.earlier >= maxWrites.inSecond;
  if (!isFlood && writes.total < maxWrites.inRun) return;
  const count = isFlood ? `${maxWrites.inSecond} times within a second` : `${maxWrites.inRun} times`;
  const cause = "Nodes may be echoing each other's messages without end, as when a device sends on every change that it receives";
  host.escaped(new RunTooLongError(`${host.id} has written to its sockets ${count}. ${cause}`));
}
