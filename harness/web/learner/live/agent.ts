/** Loaded into the real Node.js processes of an app while `init` tries it. It observes them as the simulation observes hosted ones. */

import http from "node:http";
import Module from "node:module";
import { json } from "node:stream/consumers";
import { isMainThread } from "node:worker_threads";
import { before, wrap } from "../observe/adapter.ts";
import { adapters, Observer } from "../observe/observer.ts";
import type { Observation } from "../observe/tracking.ts";
import { watchEsModules } from "./es-modules.ts";
import { filesOnStack, reportNeeds } from "./needs.ts";
import { type ObserverCall, observerPath } from "./remote-observer.ts";

/** Many handlers never respond after an error, and a timeout takes real time. A request is cut when the process has been idle for so long. */
const maxIdleMs = { afterError: 100, otherwise: 2_000 };
const pollMs = 50;
/** A process that uses less CPU time between two polls is idle. */
const idleCpuUs = 3_000;

/** That of the current request. */
let observation: Observation | undefined;
let hasLoggedError = false;

const observer = new Observer<NodeJS.Process>({
  currentProcess: () => process,
  callingFile: () => filesOnStack()[0],
  builtin: (_, name) => process.getBuiltinModule(name),
  catchUncaught(_, listener) {
    // The app's own listeners usually end the process.
    for (const event of ["uncaughtException", "unhandledRejection"]) process.removeAllListeners(event).on(event, listener);
  },
});

function execute(call: ObserverCall): unknown {
  if (call.method === "routes") return observer.routes();
  const ended = observation;
  observer.end();
  observation = call.method === "begin" ? observer.begin(call.json, call.isTracked) : undefined;
  hasLoggedError = false;
  return ended;
}

function cutWhenAbandoned(response: http.ServerResponse, { errors }: Observation): void {
  let [usage, idleMs] = [process.cpuUsage(), 0];
  const timer = setInterval(() => {
    const { user, system } = process.cpuUsage(usage);
    [usage, idleMs] = [process.cpuUsage(), user + system < idleCpuUs ? idleMs + pollMs : 0];
    if (idleMs >= (hasLoggedError || errors.length > 0 ? maxIdleMs.afterError : maxIdleMs.otherwise)) response.destroy();
  }, pollMs);
  response.once("close", () => clearInterval(timer));
}

// Node loads this file into the thread of its module hooks too.
if (isMainThread) {
  process.setSourceMapsEnabled(true);
  // The first ten frames of a failed start are often all in packages.
  Error.stackTraceLimit = 30;
  observer.install();
  observer.watchModules(process, Module);
  watchEsModules(
    adapters.map(({ file }) => file),
    (path, module) => observer.loaded(process, path, module),
  );
  for (const name of ["log", "error"])
    before(console, name, (_, args) => {
      hasLoggedError ||= name === "error" || args.some((one) => one instanceof Error);
    });
  wrap(http.Server.prototype, "emit", (_, args, proceed) => {
    const [event, request, response] = args as [string, http.IncomingMessage, http.ServerResponse];
    if (event === "request" && request.url === observerPath) {
      json(request)
        .then((call) => response.end(JSON.stringify({ observed: execute(call as ObserverCall) })))
        .catch(() => response.destroy());
      return true;
    }
    if (event === "request" && observation !== undefined) cutWhenAbandoned(response, observation);
    return proceed();
  });
  reportNeeds(JSON.parse(process.env["SEEDQUAKE_NODE"]!));
}
