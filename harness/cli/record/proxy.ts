/** A reverse proxy on loopback that records what passes through it as the entries of a HAR file. */

import { isUtf8 } from "node:buffer";
import { once } from "node:events";
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { type Duplex, pipeline } from "node:stream";
import { withoutVolatile } from "../../text/volatile.ts";

export interface Recording {
  readonly log: { readonly version: string; readonly creator: object; readonly entries: readonly Entry[] };
}

export interface Header {
  readonly name: string;
  readonly value: string;
}

/** A request and its response. */
export interface Entry {
  readonly startedDateTime: string;
  readonly request: {
    readonly method: string | undefined;
    readonly url: string;
    readonly headers: readonly Header[];
    readonly postData?: { readonly mimeType: string; readonly text: string | undefined };
  };
  readonly response: {
    readonly status: number | undefined;
    readonly headers: readonly Header[];
    readonly content: { readonly mimeType: string; readonly size?: number; readonly text?: string };
  };
}

export interface Recorder {
  /** "http://127.0.0.1:8100" */
  readonly origin: string;
  /** Closes all connections, and returns the recording. */
  stop(): Recording;
}

/** A longer body is passed on, but not recorded. */
const maxBodyBytes = 4 << 20;
const isText = /^text\/(?:html|plain)|json/;

/** `target`: the app's origin. `port` 0 chooses a free one. `log` gets a line for each request. @throws if the port cannot be used */
export async function startRecorder(target: URL, port: number, log: (line: string) => void): Promise<Recorder> {
  const entries: Entry[] = [];
  const address = { host: target.hostname.replace(/^\[|\]$/g, ""), port: Number(target.port || 80) };
  const tunnels = new Set<Duplex>();

  const forward = (asked: IncomingMessage, response: ServerResponse): void => {
    const { method, url: path = "/" } = asked;
    if (!path.startsWith("/"))
      return void response.writeHead(400).end("Use this address in place of the app's, not as an HTTP proxy.\n");
    const startedDateTime = new Date().toISOString();
    // The recording needs every body, so nothing may come compressed or from a cache. Host stays, so that redirects lead back here.
    const { "accept-encoding": _encoding, "if-none-match": _tag, "if-modified-since": _time, ...headers } = asked.headers;
    const sent = collect(asked);
    const upstream = request({ ...address, method, path, headers, agent: false }, (reply) => {
      const received = collect(reply);
      const { location, "content-type": mimeType = "" } = reply.headers;
      const moved = location?.startsWith(`${target.origin}/`) ? { location: location.slice(target.origin.length) } : {};
      const { connection: _connection, ...passed } = reply.headers;
      response.writeHead(reply.statusCode!, { ...passed, ...moved });
      reply.on("end", () => {
        const [body, content] = [sent(), received()];
        const text = body?.toString();
        const isKept = body !== undefined && isUtf8(body);
        log(`${nameOf(asked)} ${reply.statusCode}${isKept ? "" : " (not recorded: its body is binary or too large)"}`);
        if (!isKept) return;
        entries.push({
          startedDateTime,
          request: {
            method,
            url: target.origin + path,
            headers: pairsOf(asked),
            ...(text !== "" && { postData: { mimeType: asked.headers["content-type"] ?? "", text } }),
          },
          response: {
            status: reply.statusCode,
            headers: pairsOf(reply),
            content: { mimeType, ...(isText.test(mimeType) && content && { size: content.length, text: content.toString() }) },
          },
        });
      });
      pipeline(reply, response, () => {});
    });
    upstream.on("error", (error: NodeJS.ErrnoException) => {
      if (response.headersSent || response.destroyed) return void response.destroy();
      const line = `${nameOf(asked)} did not reach ${target.origin} (${error.code}); is the app running?`;
      log(line);
      response.writeHead(502, { "content-type": "text/plain" }).end(`${line}\n`);
    });
    response.on("close", () => upstream.destroy());
    asked.pipe(upstream);
  };

  const server = createServer(forward).on("upgrade", (asked: IncomingMessage, near: Duplex, head: Buffer) => {
    log(`${nameOf(asked)} (not recorded: it opens a WebSocket)`);
    const far = connect(address);
    const lines = pairsOf(asked).map(({ name, value }) => `${name}: ${value}\r\n`);
    far.write(`${asked.method} ${asked.url} HTTP/1.1\r\n${lines.join("")}\r\n`);
    far.write(head);
    tunnels.add(near);
    pipeline(near, far, near, () => tunnels.delete(near));
  });
  await once(server.listen(port, "127.0.0.1"), "listening");
  return {
    origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    stop() {
      server.close().closeAllConnections();
      for (const tunnel of tunnels) tunnel.destroy();
      return { log: { version: "1.2", creator: { name: "seedquake record" }, entries } };
    },
  };
}

/** A request for the console. Its query and the random parts of its path may be credentials. */
const nameOf = ({ method, url = "/" }: IncomingMessage): string => `${method} ${withoutVolatile(url.split("?")[0]!)}`;

/** Returns a function for the body so far, which is undefined if it is too large. */
function collect(message: IncomingMessage): () => Buffer | undefined {
  const chunks: Buffer[] = [];
  let length = 0;
  message.on("data", (chunk: Buffer) => {
    length += chunk.length;
    if (length <= maxBodyBytes) chunks.push(chunk);
  });
  return () => (length <= maxBodyBytes ? Buffer.concat(chunks) : undefined);
}

const pairsOf = ({ rawHeaders }: IncomingMessage): Header[] =>
  rawHeaders.flatMap((name, i) => (i % 2 === 0 ? [{ name, value: rawHeaders[i + 1]! }] : []));
