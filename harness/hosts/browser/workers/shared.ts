/** `SharedWorker`. A shared worker belongs to its profile, and ends when the last page that has connected to it has gone. */

import { defineHandlers } from "../../nodejs/events.ts";
import { dispatch, eventClasses, PageTarget } from "../apis/events.ts";
import { openChannel, unpack } from "../apis/ports.ts";
import { pathOfUrl } from "../bundle/urls.ts";
import type { PageLoad } from "../page-load.ts";
import { readArguments } from "./constructors.ts";
import { findScript, requireSameVariables } from "./scripts.ts";
import { type WorkerOptions, WorkerThread } from "./thread.ts";

interface Running {
  readonly thread: WorkerThread;
  readonly pages: Set<PageLoad>;
}

type Identity = Pick<WorkerOptions, "url" | "name" | "script">;

/** A browser compares URLs and names. But the roles of one origin are prepared one by one, so their URLs may disagree as those of one server cannot. */
function isSameWorker({ run }: PageLoad, first: Identity, second: Identity): boolean {
  if (first.name !== second.name || first.url.search !== second.url.search) return false;
  const isSameCode = first.script.hash === second.script.hash;
  const isOneVersion = run.deployment.areOfOneVersion(first.url, first.script.site, second.script.site);
  // Two roles may have different scripts at one URL.
  if (first.url.href === second.url.href) return isSameCode || !isOneVersion;
  if (!isOneVersion && pathOfUrl(first.url.pathname) !== undefined) return run.deployment.isOneFile(first.url, second.url);
  // Of two pages of one project, only one may need a bundler, and so have a module URL for the script.
  const hasOneModuleUrl = [first, second].filter(({ url }) => pathOfUrl(url.pathname) !== undefined).length === 1;
  return isSameCode && isOneVersion && hasOneModuleUrl && first.script.site !== second.script.site;
}

/** The shared workers of one origin in one profile. */
class SharedWorkers {
  private readonly running = new Set<Running>();

  /** Starts the worker if it does not run. Returns undefined if it runs as another type of script. */
  join(load: PageLoad, given: Pick<WorkerOptions, "url" | "name" | "type">): WorkerThread | undefined {
    requireSameVariables(load, given.url);
    const script = findScript(load, given.url);
    let running = this.running.values().find(({ thread }) => isSameWorker(load, thread.options, { ...given, script }));
    if (running === undefined) {
      const thread: WorkerThread = new WorkerThread(load, {
        ...given,
        kind: "shared",
        script,
        events: ["connect"],
        globals: () => ({ name: given.name, close: () => thread.close() }),
      });
      const started = { thread, pages: new Set<PageLoad>() };
      thread.onEnd.push(() => this.running.delete(started));
      this.running.add(started);
      running = started;
    }
    const { thread, pages } = running;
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
