/** Catches the requests of http and https servers. A response is held in its socket, so the app sees it finish as usual. */

import type { IncomingMessage, ServerResponse } from "node:http";
import { type AddressInfo, Server, Socket } from "node:net";
import { appServerId } from "../../protocol.ts";
import { runAs } from "./context.ts";
import { announceServer } from "./guards/seal.ts";
import { callerOf, ownServers } from "./guards/sockets.ts";
import { clearTimeout, setImmediate, setTimeout, wrap } from "./hooks.ts";
import { send, settings } from "./link.ts";
import { admit, apps, knownRequests, type RequestOutcome } from "./requests.ts";
import { parseResponse } from "./responses.ts";
import { observeExpress } from "./routers/express.ts";
import { observeKoa } from "./routers/koa.ts";

/** A response that goes on for longer after its first bytes, or is larger, is a stream. The test may be waiting for those bytes. */
const stream = { afterMs: 500, afterMsOfGet: 20, bytes: 16_000_000 };

type Done = (error?: Error | null) => void;
type Chunk = { readonly chunk: Buffer | string; readonly encoding: BufferEncoding };

/** What an app can ask a socket about its connection. */
export function connectionOf(socket: Socket): object {
  const { remoteAddress, remotePort, remoteFamily, localAddress, localPort } = socket;
  const address = (): object => ({ address: localAddress, port: localPort, family: remoteFamily });
  return {
    remoteAddress,
    remotePort,
    remoteFamily,
    localAddress,
    localPort,
    address,
    encrypted: Reflect.get(socket, "encrypted"),
  };
}

function holdInSocket(socket: Socket, response: ServerResponse, report: (outcome: RequestOutcome) => void): () => void {
  const held: Buffer[] = [];
  /** The calls that close the socket. */
  const closing: (() => unknown)[] = [];
  let [size, isReported] = [0, false];
  // Nearly all streams respond to a GET, and few of those write.
  const afterMs = response.req.method === "GET" ? stream.afterMsOfGet : stream.afterMs;
  let timer: NodeJS.Timeout | undefined;
  const end = (obstacle?: string): void => {
    if (isReported) return;
    isReported = true;
    clearTimeout(timer);
    const parsed = parseResponse(Buffer.concat(held));
    report({ ...(parsed && { response: parsed }), ...(obstacle && { obstacle }) });
  };
  const keep = (chunks: readonly Chunk[], done: Done): void => {
    for (const { chunk, encoding } of chunks) {
      held.push(typeof chunk === "string" ? Buffer.from(chunk, encoding) : Buffer.from(chunk));
      size += held.at(-1)!.length;
    }
    if (size > stream.bytes) end("its response is a stream");
    timer ??= setTimeout(() => end("its response is a stream"), afterMs).unref();
    done();
  };
  const undo = [
    wrap<Socket, [Buffer, BufferEncoding, Done]>(socket, "_write", (_, [chunk, encoding, done]) =>
      keep([{ chunk, encoding }], done),
    ),
    wrap<Socket, [Chunk[], Done]>(socket, "_writev", (_, [chunks, done]) => keep(chunks, done)),
    ...["end", "destroySoon", "destroy"].map((name) =>
      wrap(socket, name, (_, __, call) => {
        if (held.length === 0) return call();
        closing.push(call);
        setImmediate(() => end(response.writableEnded ? undefined : "the connection closed during its response"));
        return socket;
      }),
    ),
  ];
  // The app's own listeners come first, so that the calls which they make count for this request.
  response.once("finish", () => setImmediate(end));
  response.once("close", () => setImmediate(end));
  if (socket.destroyed) setImmediate(end);
  return () => {
    for (const one of undo) one();
    if (held.length > 0 && !socket.destroyed) socket.write(Buffer.concat(held));
    for (const close of closing) close();
  };
}

/** Makes the first HTTP server the app that attempts go to. */
function offerApp(server: Server): void {
  if (apps.has(appServerId) || server.listenerCount("request") === 0) return;
  const { port } = Object(server.address()) as AddressInfo;
  const own = { remoteAddress: "127.0.0.1", remotePort: 1_024, remoteFamily: "IPv4", localAddress: "127.0.0.1", localPort: port };
  apps.set(appServerId, { handle: (...args) => void server.emit("request", ...args), connection: connectionOf(own as Socket) });
  send({ kind: "listening" });
}

export function watchServers(): void {
  wrap<Server, [string, IncomingMessage, ServerResponse]>(
    Server.prototype,
    "emit",
    (server, [event, request, response], call) => {
      if (event === "listening") {
        ownServers.add(server);
        announceServer(server);
        if (settings.isAppServer === true) offerApp(server);
      } else if (event === "close") ownServers.delete(server);
      const socket = event === "request" && request?.httpVersionMajor === 1 ? response?.socket : undefined;
      if (!(socket instanceof Socket) || knownRequests.has(request)) return call();
      const caller = callerOf(socket);
      if (caller !== undefined) {
        // The app is calling a stub, or itself.
        knownRequests.add(request);
        return runAs(caller, call);
      }
      admit({
        request,
        app: { handle: (...args) => void server.emit("request", ...args), connection: connectionOf(socket) },
        start() {
          observeExpress(request);
          observeKoa(server, request, call);
        },
        holdResponse: (report) => holdInSocket(socket, response, report),
      });
      return true;
    },
  );
}
