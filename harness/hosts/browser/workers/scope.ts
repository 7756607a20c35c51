/** The global object of a worker. It has what every scope has, and nothing that belongs to a document. */

import { defineHandlers } from "../../nodejs/events.ts";
import type { Runtime } from "../../nodejs/modules/loader.ts";
import { PageTarget } from "../apis/events.ts";
import { defineErrorHandler, openScope, protectGlobals } from "../global-scope.ts";
import { urlOfRequest } from "../network/site-files.ts";
import { handleErrors } from "../page-errors.ts";
import type { WorkerLoad, WorkerScope } from "./load.ts";
import { importScript } from "./scripts.ts";
import type { WorkerOptions } from "./thread.ts";

const classNames = {
  dedicated: "DedicatedWorkerGlobalScope",
  shared: "SharedWorkerGlobalScope",
  service: "ServiceWorkerGlobalScope",
} as const;

class WorkerGlobalScope extends PageTarget {}
defineHandlers(WorkerGlobalScope, ["unhandledrejection"]);
defineErrorHandler(WorkerGlobalScope);

function createLocation(url: URL): object {
  const { href, origin, protocol, host, hostname, port, pathname, search, hash } = url;
  return Object.freeze({ href, origin, protocol, host, hostname, port, pathname, search, hash, toString: () => href });
}

/** `node`: the runtime of the process as a Node.js program. */
export function openWorkerScope(load: WorkerLoad, node: Runtime, options: WorkerOptions): WorkerScope {
  const className = classNames[options.kind];
  const OwnScope = Object.defineProperty(class extends WorkerGlobalScope {}, "name", { value: className });
  Object.defineProperty(OwnScope.prototype, Symbol.toStringTag, { value: className });
  defineHandlers(OwnScope, options.events);
  const target = new OwnScope();
  const { global, missing, scriptHost } = openScope(load, node, target);
  const scope = { load, global, missing, scriptHost };
  Object.assign(target, { WorkerGlobalScope, [className]: OwnScope, location: createLocation(options.url) });
  // Through the global object, any name becomes a variable.
  Object.assign(global, options.globals(scope), {
    importScripts(...urls: unknown[]): void {
      if (options.type === "module")
        throw new TypeError(
          "Failed to execute 'importScripts' on 'WorkerGlobalScope': Module scripts don't support importScripts().",
        );
      for (const given of urls) {
        const url = urlOfRequest(load, String(given));
        if (options.isInstalled?.() === true && !options.script.imported.has(url.href))
          throw new DOMException(
            `Failed to execute 'importScripts' on 'WorkerGlobalScope': The script at '${url.href}' failed to load. A service worker cannot import a new script after it has been installed.`,
            "NetworkError",
          );
        importScript(scope, options.script, url);
      }
    },
  });
  protectGlobals(global);
  handleErrors(load, global, missing, options.forwardError);
  return scope;
}
