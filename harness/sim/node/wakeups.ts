/** The timers behind promises and callbacks. They are set and fired like the timers of ctx.setTimer, but do not reach onTimer. */

import type { DiskWrite } from "./disk.ts";

/** The data of such a timer. */
export abstract class OwnTimer {
  /** How faults and crash points name the timer. */
  readonly name: string;
  /** The timer's key among the node's timers. It is needed because many timers may have the same name. */
  readonly key: number;
  /** When the timer is due in true time, if it does not follow the node's stopwatch. */
  endsUs: number | undefined = undefined;

  constructor(name: string, key: number) {
    this.name = name;
    this.key = key;
  }
}

/** Settles a promise, or calls the callback of a standard timer. */
export class Wakeup extends OwnTimer {
  declare readonly name: "sleep" | "timeout" | "flushed" | "setTimeout" | "setInterval" | "setImmediate";
  readonly settle: () => void;
  /** False if the timer calls code of the node other than code that waits for a promise. */
  settles = true;
  /** For a timeout: the call. */
  readonly call: { readonly to: string; readonly type: string } | undefined;

  constructor(name: Wakeup["name"], key: number, settle: () => void, call?: Wakeup["call"]) {
    super(name, key);
    this.settle = settle;
    this.call = call;
  }
}

/** Completes a flush. The waiting code continues in a separate event, so it cannot run if a crash comes before the sync. */
export class Flush extends OwnTimer {
  readonly wakeup: Wakeup;
  /** A disk does not follow the node's clocks. */
  declare endsUs: number;
  /** The writes that were unsynced when the flush began. The flush does not make later writes durable. */
  covers: readonly DiskWrite[] = [];
  /** A mutation has removed the wait for the flush. */
  returnsEarly = false;

  constructor(key: number, wakeup: Wakeup, endsUs: number) {
    super("disk.flush", key);
    this.wakeup = wakeup;
    this.endsUs = endsUs;
  }
}
