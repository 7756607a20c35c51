/** Carries out the supervisor's orders during a pause. Its requests reach the app in memory, where no mock of HTTP can see them. */

import type * as Http from "node:http";
import { Duplex } from "node:stream";
import type { AgentRequest, AgentResponse } from "../../protocol.ts";
import { stopTime } from "./clock.ts";
import {
  type AttemptRequest,
  attemptRequest,
  blockCalls,
  currentRequest,
  notePause,
  openAttemptRequests,
  runAs,
} from "./context.ts";
import { runFakeTimers } from "./fake-timers.ts";
import { forgetIdempotencyKeys } from "./guards/calls.ts";
import { forgetAttemptPaths } from "./guards/journal.ts";
import { loadBuiltin, setImmediate, wrap } from "./hooks.ts";
import { keepAlive, onClose, onMessage, send } from "./link.ts";
import { type App, apps, holdRequests, knownRequests, listenForReplies } from "./requests.ts";
import { parseResponse, responseOf } from "./responses.ts";
import { traceSites } from "./sites.ts";

let app: App | undefined;
let isRacing = false;
const untilResume: (() => void)[] = [];
const untilEnd: (() => void)[] = [];

function runAll(steps: (() => void)[]): void {
  for (const step of steps.splice(0)) step();
}

function bytesOf({ method, url, headers, body }: AgentRequest): Buffer {
  const content = Buffer.from(body, "base64");
  const lines = Object.entries({ ...headers, "content-length": content.length }).map(([name, value]) => `${name}: ${value}\r\n`);
  return Buffer.concat([Buffer.from(`${method} ${url} HTTP/1.1\r\n${lines.join("")}\r\n`, "latin1"), content]);
}

function sendToApp({ handle, connection }: App, id: string, request: AgentRequest): void {
  const written: Buffer[] = [];
  const socket = new Duplex({
    read() {},
    write(chunk: Buffer, _, done) {
      written.push(chunk);
      done();
    },
  });
  const ignore = (): Duplex => socket;
  Object.assign(socket, connection, { setTimeout: ignore, setNoDelay: ignore, setKeepAlive: ignore, ref: ignore, unref: ignore });
  const report = (response: AgentResponse | undefined): void => {
    if (!openAttemptRequests.delete(context)) return;
    const { calls, sites } = context;
    const refused = calls.filter(({ isRefused }) => isRefused).map(({ name }) => name);
    const effects = calls.filter(({ isDuplicate }) => isDuplicate !== true).map(({ name }) => name);
    send({ kind: "result", id, ...(response && { response }), calls: effects, refused, sites });
  };
  const context: AttemptRequest = {
    isAttempt: true,
    calls: [],
    sites: [],
    fail: (error) => report(parseResponse(Buffer.concat(written)) ?? responseOf(500, {}, Buffer.from(String(error)))),
  };
  // A call that the app starts together with its response is refused one turn later, and still counts.
  const end = (): void => void setImmediate(() => setImmediate(() => report(parseResponse(Buffer.concat(written)))));
  const { Server } = loadBuiltin<typeof Http>("node:http");
  const parser = new Server({ maxHeaderSize: 1 << 20, requireHostHeader: false }, (incoming, response) => {
    knownRequests.add(incoming);
    response.once("finish", end);
    runAs(context, () => handle(incoming, response));
  });
  openAttemptRequests.add(context);
  untilEnd.push(() => {
    report(undefined);
    socket.destroy();
  });
  runAs(context, () => {
    parser.emit("connection", socket.on("close", end));
    socket.push(bytesOf(request));
  });
}

/** An error that an attempt leaves unhandled is its request's failure. The runner would blame the test, or end the process. */
function catchErrors(): void {
  wrap<unknown, [string, unknown]>(process, "emit", (_, [event, error], call) => {
    const isError = event === "uncaughtException" || event === "unhandledRejection";
    if (!isError || !(isRacing || currentRequest()?.isAttempt === true)) return call();
    attemptRequest()?.fail(error);
    return true;
  });
}

function resume(): void {
  runAll(untilEnd);
  runAll(untilResume);
  isRacing = false;
}

export function serveAttempts(): void {
  let catchesErrors = false;
  listenForReplies();
  onMessage("pause", () => {
    notePause();
    untilResume.push(keepAlive(), stopTime(), holdRequests());
    send({ kind: "done" });
  });
  onMessage("begin", ({ id, withSites }) => {
    if (!catchesErrors) catchErrors();
    if (!isRacing) untilResume.push(blockCalls(), runFakeTimers());
    catchesErrors = true;
    isRacing = true;
    app = apps.get(id);
    forgetIdempotencyKeys();
    forgetAttemptPaths();
    if (withSites) untilEnd.push(traceSites());
    send({ kind: "done" });
  });
  onMessage("send", ({ id, request }) => sendToApp(app!, id, request));
  onMessage("end", () => {
    runAll(untilEnd);
    send({ kind: "done" });
  });
  onMessage("resume", resume);
  onClose(resume);
}
