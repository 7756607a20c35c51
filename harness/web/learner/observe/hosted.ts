/** Observes the processes of a simulated run. */

import { type AppProcess, currentProcess } from "../../../hosts/nodejs/app-process.ts";
import { loading } from "../../../hosts/nodejs/modules/loading.ts";
import { callingFile } from "../../../hosts/nodejs/places.ts";
import { Observer } from "./observer.ts";
import type { Observation } from "./tracking.ts";

export class HostedObserver extends Observer<AppProcess> {
  constructor() {
    super({
      currentProcess,
      callingFile,
      builtin: (proc, name) => (proc.globals["process"] as NodeJS.Process).getBuiltinModule(name),
      catchUncaught(proc, listener) {
        proc.uncaught = (error) => {
          listener(error);
          return true;
        };
      },
    });
  }

  /** Observes the simulated runs that `work` makes. */
  during<T>(work: () => T): T {
    const uninstall = this.install();
    loading.onStart = (proc, moduleSystem) => this.watchModules(proc, moduleSystem);
    try {
      return work();
    } finally {
      loading.onStart = undefined;
      uninstall();
    }
  }

  /** Observes the one request that `send` makes. `json`: the text of its body. */
  request<T>(json: string | undefined, isTracked: boolean, send: () => T): [T, Observation] {
    const observation = this.begin(json, isTracked);
    try {
      return [send(), observation];
    } finally {
      this.end();
    }
  }
}
