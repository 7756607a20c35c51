/** A debugger, as far as the tests need one: attaches, waits for the first stop, lets go. */

import { once } from "node:events";
import { SourceMap } from "node:module";

interface Stopped {
  /** Names of the functions on the stack, innermost first. */
  readonly stack: readonly string[];
  /** The URL of the innermost frame's source, and its line counted from 1, after applying the script's source map. */
  readonly place: readonly [url: string, line: number];
}

interface Script {
  readonly scriptId: string;
  readonly url: string;
  readonly sourceMapURL?: string;
}

interface Frame {
  readonly functionName: string;
  readonly location: { readonly scriptId: string; readonly lineNumber: number; readonly columnNumber: number };
}

function placeOf({ url, sourceMapURL = "" }: Script, { location: { lineNumber, columnNumber } }: Frame): Stopped["place"] {
  if (!sourceMapURL.startsWith("data:")) return [url, lineNumber + 1];
  const map = new SourceMap(JSON.parse(Buffer.from(sourceMapURL.split(",")[1]!, "base64").toString()));
  const entry = map.findEntry(lineNumber, columnNumber);
  return "originalSource" in entry ? [entry.originalSource, entry.originalLine + 1] : [url, 0];
}

interface Message {
  readonly id?: number;
  readonly error?: { readonly message: string };
  readonly method?: string;
  readonly params: Script & { readonly callFrames: readonly Frame[]; readonly executionContextId: number };
}

/** Attaches to the process that listens at the port, and returns where it stopped first, if at all; then the process goes on. */
export async function firstStop(port: number): Promise<Stopped | undefined> {
  const socket = await connect(port);
  const send = (id: number, method: string): void => socket.send(JSON.stringify({ id, method }));
  const { promise, resolve, reject } = Promise.withResolvers<Stopped | undefined>();
  let stopped: Stopped | undefined;
  // Node announces its port before it begins to wait, and an order that comes in between is lost.
  const ordering = setInterval(() => send(3, "Runtime.runIfWaitingForDebugger"), 100);
  socket.addEventListener("close", () => clearInterval(ordering));
  const scripts = new Map<string, Script>();
  socket.addEventListener("message", ({ data }) => {
    const { id, method, params, error } = JSON.parse(data) as Message;
    if (id === 4 || (method === "Runtime.executionContextDestroyed" && params.executionContextId === 1)) {
      socket.close();
      // Resuming fails if the process has not waited.
      if (error === undefined) resolve(stopped);
      else reject(new Error(error.message));
    }
    if (method === "Debugger.scriptParsed") scripts.set(params.scriptId, params);
    if (method !== "Debugger.paused") return;
    clearInterval(ordering);
    send(4, "Debugger.resume");
    const top = params.callFrames[0]!;
    const stack = params.callFrames.map(({ functionName }) => functionName);
    stopped = { stack, place: placeOf(scripts.get(top.location.scriptId)!, top) };
  });
  send(1, "Runtime.enable");
  send(2, "Debugger.enable");
  return await promise;
}

async function connect(port: number): Promise<WebSocket> {
  const response = await fetch(`http://127.0.0.1:${port}/json/list`);
  const [target] = (await response.json()) as readonly { readonly webSocketDebuggerUrl: string }[];
  const socket = new WebSocket(target!.webSocketDebuggerUrl);
  await once(socket, "open");
  return socket;
}
