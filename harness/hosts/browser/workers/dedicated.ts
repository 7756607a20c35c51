/** `Worker`. A dedicated worker ends with the page or the worker that has made it. */

import { defineHandlers } from "../../nodejs/events.ts";
import { dispatch, eventClasses, PageTarget } from "../apis/events.ts";
import { pack, unpack } from "../apis/ports.ts";
import type { PageLoad } from "../page-load.ts";
import { readArguments } from "./constructors.ts";
import { findScript } from "./scripts.ts";
import { WorkerThread } from "./thread.ts";

/** The class `Worker` of a page or a worker. */
export function createWorker(load: PageLoad): unknown {
  const children = new Set<WorkerThread>();
  load.onEnd.push(() => {
    for (const child of [...children]) child.end("orphan");
  });
  class Worker extends PageTarget {
    readonly #thread: WorkerThread;
    /** Nothing arrives after `terminate`, whereas what a worker has posted before it closed itself does. */
    #isTerminated = false;

    constructor(...args: unknown[]) {
      super();
      const given = readArguments(load, "Worker", args);
      const receive = (work: () => void): void => load.post("message", () => this.#isTerminated || work(), load.hopMs());
      const thread: WorkerThread = new WorkerThread(load, {
        ...given,
        kind: "dedicated",
        script: findScript(load, given.url),
        events: ["message", "messageerror"],
        globals: () => ({
          name: given.name,
          close: () => thread.close(),
          postMessage: (value: unknown, transfer?: unknown): void => {
            const message = pack(value, transfer);
            if (thread.isAlive)
              receive(() => dispatch(load, this, new eventClasses.MessageEvent("message", unpack(load, message))));
          },
        }),
        forwardError: (init, report) =>
          receive(() => {
            if (dispatch(load, this, new eventClasses.ErrorEvent("error", init))) load.onWorkerError(init, report);
          }),
      });
      this.#thread = thread;
      children.add(thread);
      thread.onEnd.push(() => children.delete(thread));
    }

    postMessage(value: unknown, transfer?: unknown): void {
      const message = pack(value, transfer);
      this.#thread.post(
        (scope) => dispatch(scope.load, scope.global, new eventClasses.MessageEvent("message", unpack(scope.load, message))),
        load.hopMs(),
      );
    }

    terminate(): void {
      this.#isTerminated = true;
      this.#thread.end("terminate");
    }
  }
  defineHandlers(Worker, ["message", "messageerror", "error"]);
  return Worker;
}
