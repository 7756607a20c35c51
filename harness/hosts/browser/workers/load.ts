/** What the APIs of a worker need from the simulation. They treat it as a page that is never hidden. */

import type { PageEvent, PageFact } from "../../../sim/model/pages.ts";
import type { PageTarget } from "../apis/events.ts";
import type { ScriptHost } from "../bundle/run.ts";
import type { MissingApis } from "../missing-apis.ts";
import { PageLoad } from "../page-load.ts";
import type { WorkerEnding } from "../tab.ts";

export interface WorkerScope {
  readonly load: WorkerLoad;
  readonly global: PageTarget;
  readonly missing: MissingApis;
  readonly scriptHost: ScriptHost;
}

const endings: Readonly<Record<WorkerEnding, string>> = {
  terminate: "is terminated",
  close: "closes itself",
  orphan: "ends, since no page uses it any more",
  stop: "is stopped, since it is idle",
  kill: "is killed",
  "power-cut": "loses power",
  timeout: "is stopped, since an event has taken five minutes",
  redundant: "is stopped, since the browser has no more use for this version",
  failure: "is stopped, since its script has thrown",
};

export class WorkerLoad extends PageLoad {
  /** When it last stated a fact, in µs of the run. */
  activeAtUs: number | undefined;

  /** A worker may end in a handler of another machine, so its last facts wait for its own. */
  protected override record(fact: PageFact, event: PageEvent | undefined, data?: object): void {
    this.activeAtUs = this.nowUs;
    if (this.isAlive) super.record(fact, event, data);
    else this.slot.threads.defer(() => super.record(fact, event, data));
  }

  /** Call it when the worker runs no more code. */
  release(how: WorkerEnding): void {
    this.state("worker-end", () => ({ text: endings[how] }), { worker: this.worker!.label, how });
    for (const release of this.onEnd.splice(0)) release("worker");
  }
}
