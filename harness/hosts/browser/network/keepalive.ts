/** A request that outlives its page, as one with `keepalive` or a beacon does. It uses the machine's TCP directly, and none of the page's code. */

import type { Connection } from "../../machine/network/tcp.ts";
import { type Flow, type Outgoing, otherSideClosed, type Receiver } from "../../nodejs/fetch/exchange.ts";
import type { PageLoad } from "../page-load.ts";

/** With HTTP/1.0, the response has no chunks, and ends with the connection. */
async function encode({ url, method, headers, body }: Outgoing): Promise<Buffer> {
  const parts: Uint8Array[] = [];
  if (typeof body === "string" || body instanceof Uint8Array) parts.push(Buffer.from(body));
  else if (body != null) for await (const part of body as AsyncIterable<Uint8Array>) parts.push(part);
  const bytes = Buffer.concat(parts);
  const fields = Object.entries({ ...headers, host: url.host, "content-length": bytes.length, connection: "close" });
  const head = [`${method} ${url.pathname}${url.search} HTTP/1.0`, ...fields.map(([name, value]) => `${name}: ${value}`)];
  return Buffer.concat([Buffer.from(`${head.join("\r\n")}\r\n\r\n`, "latin1"), bytes]);
}

function pass(response: Buffer, receiver: Receiver): void {
  const end = response.indexOf("\r\n\r\n");
  const [first = "", ...fields] = response.toString("latin1", 0, Math.max(0, end)).split("\r\n");
  const [, status, statusMessage = ""] = /^HTTP\/1\.\d (\d{3}) ?(.*)/.exec(first) ?? [];
  if (status === undefined) {
    receiver.error(otherSideClosed());
    return;
  }
  const rawHeaders = fields.flatMap((field) => [field.slice(0, field.indexOf(":")), field.slice(field.indexOf(":") + 1).trim()]);
  receiver.head({ statusCode: Number(status), statusMessage, rawHeaders });
  if (response.length > end + 4) receiver.data(response.subarray(end + 4));
  receiver.end();
}

export function sendDetached(load: PageLoad, outgoing: Outgoing, receive: (flow: Flow) => Receiver): void {
  const { machine } = load;
  const { hostname, port, protocol } = outgoing.url;
  let connection: Connection | undefined;
  let isOver = false;
  const finish = (report: () => void): void => {
    if (isOver) return;
    isOver = true;
    connection?.close();
    if (load.isAlive) report();
  };
  const fail = (error: Error): void => finish(() => receiver.error(error));
  const receiver = receive({ pause() {}, resume() {}, abort: fail });
  const route = machine.route(hostname, Number(port || (protocol === "https:" ? 443 : 80)));
  const connect = (request: Buffer): void => {
    if (route === undefined) fail(new Error("net::ERR_NAME_NOT_RESOLVED"));
    if (route === undefined || isOver) return;
    const chunks: Buffer[] = [];
    const end = {
      connected: () => void connection!.write(request),
      data: (bytes: Buffer) => void chunks.push(bytes),
      ended: () => finish(() => pass(Buffer.concat(chunks), receiver)),
      failed: (code: string) => fail(new Error(code)),
      drained() {},
    };
    connection = machine.tcp.connect(route.node, route.port, end, undefined, route);
    connection.outlivesProcess = true;
  };
  encode(outgoing).then(connect, fail);
}
