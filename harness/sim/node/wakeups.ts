/** The timers behind promises. They are set and fired like those of ctx.setTimer, but do not reach onTimer. */

import type { DiskWrite } from "./disk.ts";

/** The data of such a timer. */
export abstract class OwnTimer {
  /** How faults and crash points name it. */
  readonly name: string;
  /** Its key among the node's timers, as many may have one name. */
  readonly key: number;

  constructor(name: string, key: number) {
    this.name = name;
    this.key = key;
  }
}

/** Settles a promise. */
export class Wakeup extends OwnTimer {
  declare readonly name: "sleep" | "timeout" | "flushed";
  readonly settle: () => void;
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
  /** In true time, as a disk does not follow the node's clocks. */
  readonly endsUs: number;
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
