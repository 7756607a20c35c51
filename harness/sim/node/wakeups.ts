/** The timers behind promises and callbacks. They are set and fired like those of ctx.setTimer, but do not reach onTimer. */

import type { DiskWrite } from "./disk.ts";

/** The data of such a timer. */
export abstract class OwnTimer {
  /** How faults and crash points name it. */
  readonly name: string;
  /** Its key among the node's timers, as many may have one name. */
  readonly key: number;
  /** When it is due in true time, if it does not follow the node's stopwatch. */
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
  /** False if it calls code of the node, besides that which waits for a promise. */
  settles = true;
  /** For a timeout: the call. */
  readonly call: { readonly to: string; readonly type: string } | undefined;

  constructor(name: Wakeup["name"], key: number, settle: () => void, call?: Wakeup["call"]) {
    super(name, key);
    this.settle = settle;
    this.call = call;
  }
}

/** Completes a flush. The waiting code continues in an event of its own, so it cannot run if a crash comes before the sync. */
export class Flush extends OwnTimer {
  readonly wakeup: Wakeup;
  /** A disk does not follow the node's clocks. */
  declare endsUs: number;
  /** The writes that were unsynced when it began. Later ones do not become durable through it. */
  covers: readonly DiskWrite[] = [];
  /** A mutation has removed the wait for it. */
  returnsEarly = false;

  constructor(key: number, wakeup: Wakeup, endsUs: number) {
    super("disk.flush", key);
    this.wakeup = wakeup;
    this.endsUs = endsUs;
  }
}
