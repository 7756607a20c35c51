/** `SharedWorker`. A shared worker belongs to its profile, and ends when the last page that has connected to it has gone. */

import { defineHandlers } from "../../nodejs/events.ts";
import { dispatch, eventClasses, PageTarget } from "../apis/events.ts";
import { openChannel, unpack } from "../apis/ports.ts";
import { pathOfUrl } from "../bundle/urls.ts";
import type { PageLoad } from "../page-load.ts";
import { readArguments } from "./constructors.ts";
import { findScript } from "./scripts.ts";
import { type WorkerOptions, WorkerThread } from "./thread.ts";

interface Running {
  readonly thread: WorkerThread;
  readonly pages: Set<PageLoad>;
}

/** The shared workers of one origin in one profile. */
class SharedWorkers {
  private readonly running = new Map<string, Running>();

  /** Starts the worker if it does not run. Returns undefined if it runs as another type of script. */
  join(load: PageLoad, given: Pick<WorkerOptions, "url" | "name" | "type">): WorkerThread | undefined {
    const script = findScript(load, given.url);
    // Two projects of one origin may have different scripts at the same module URL, to which a bundler would give different names.
    const key = JSON.stringify([given.url.href, given.name, pathOfUrl(given.url.pathname) !== undefined && script.hash]);
    if (!this.running.has(key)) {
      const thread: WorkerThread = new WorkerThread(load, {
        ...given,
        kind: "shared",
        script,
        events: ["connect"],
        globals: () => ({ name: given.name, close: () => thread.close() }),
      });
      thread.onEnd.push(() => this.running.delete(key));
      this.running.set(key, { thread, pages: new Set() });
    }
    const { thread, pages } = this.running.get(key)!;
    if (thread.options.type !== given.type) return undefined;
    pages.add(load);
    load.onEnd.push(() => pages.delete(load) && pages.size === 0 && thread.end("orphan"));
    return thread;
  }
}

/** The class `SharedWorker` of a page. */
export function createSharedWorker(load: PageLoad): unknown {
  class SharedWorker extends PageTarget {
    readonly port: EventTarget;

    constructor(...args: unknown[]) {
      super();
      const workers = load.profile.shared(load.url.origin, SharedWorkers, () => new SharedWorkers());
      const thread = workers.join(load, readArguments(load, "SharedWorker", args));
      const { port, other } = openChannel(load);
      this.port = port;
      if (thread === undefined) load.post("message", () => dispatch(load, this, new Event("error")), load.hopMs());
      thread?.post((scope) => {
        const { ports } = unpack(scope.load, other);
        dispatch(scope.load, scope.global, new eventClasses.MessageEvent("connect", { ports, source: ports[0] }));
      }, load.hopMs());
    }
  }
  defineHandlers(SharedWorker, ["error"]);
  return SharedWorker;
}
