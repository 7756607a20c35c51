/** The requests that probes and hooks send to a port: what each writes, and how it judges the response. */

import type { Action } from "../manifests/model.ts";

/** `problem` is undefined for a success, and otherwise continues "it failed: ". */
export interface Outcome {
  readonly problem?: string | undefined;
  /** Set if a command could not be executed. The kubelet discards such a result of a probe. */
  readonly isVoid?: boolean;
  /** The request that a redirect to the same host asks for. */
  readonly redirect?: HttpAction;
}

export type HttpAction = Action & { readonly kind: "http" };

export interface Request {
  readonly bytes: Buffer;
  /** Gets all that has arrived so far. Undefined if that is too little. */
  judge(response: Buffer): Outcome | undefined;
}

const userAgent = "kube-probe/1.34";

const redirectStatuses = [301, 302, 303, 307, 308];

/** A probe succeeds with a status from 200 to 399, and a hook with any. */
export function httpRequest(action: HttpAction, host: string, isHook = false): Request {
  const { headers, port } = action;
  const agent = isHook ? userAgent.replace("probe", "lifecycle") : userAgent;
  const usual = { Host: `${host}:${port}`, "User-Agent": agent, Accept: "*/*", Connection: "close" };
  const others = Object.entries(usual).filter(([name]) => !headers.some(([own]) => own.toLowerCase() === name.toLowerCase()));
  // An empty value removes these two.
  const own = headers.filter(([name, value]) => value !== "" || !/^(?:accept|user-agent)$/i.test(name));
  const lines = [...others, ...own].map(([name, value]) => `${name}: ${value}\r\n`);
  const path = action.path.startsWith("/") ? action.path : `/${action.path}`;
  return {
    bytes: Buffer.from(`GET ${path.replaceAll(" ", "%20")} HTTP/1.1\r\n${lines.join("")}\r\n`),
    judge(response) {
      const text = response.toString("latin1").replace(/^(?:HTTP\/1\.1 10[023].*?\n\r?\n)+/s, "");
      const status = Number(/^HTTP\/1\.\d (\d{3})/.exec(text)?.[1]);
      if (Number.isNaN(status)) return text.includes("\n") ? { problem: "the response is not HTTP" } : undefined;
      const end = text.search(/\n\r?\n/);
      if (end < 0) return undefined;
      const location = redirectStatuses.includes(status) ? /^location:(.*)/im.exec(text.slice(0, end))?.[1] : undefined;
      if (location !== undefined) return follow({ ...action, path }, host, location.trim());
      return isHook || (status >= 200 && status < 400) ? {} : { problem: `HTTP status ${status}` };
    },
  };
}

/** A redirect to another host is a success. */
function follow(action: HttpAction, host: string, location: string): Outcome {
  const base = `${action.isSecure ? "https" : "http"}://${host}:${action.port}${action.path}`;
  if (!URL.canParse(location, base)) return { problem: "the location of a redirect is not a URL" };
  const { protocol, hostname, port, pathname, search } = new URL(location, base);
  if (hostname !== host.toLowerCase()) return {};
  const isSecure = protocol === "https:";
  return { redirect: { ...action, isSecure, port: Number(port) || (isSecure ? 443 : 80), path: pathname + search } };
}

/** The numbers of RFC 9113. */
const frames = { data: 0, headers: 1, reset: 3, settings: 4, goAway: 7 } as const;
const flags = { endStream: 1, endHeaders: 4 } as const;
const frameHeaderBytes = 9;
/** A HealthCheckResponse with the status SERVING, after gRPC's prefix. */
const serving = Buffer.of(0, 0, 0, 0, 2, 8, 1);

function frame(type: number, flag: number, stream: number, payload: Buffer): Buffer {
  const header = Buffer.alloc(frameHeaderBytes);
  header.writeUIntBE(payload.length, 0, 3);
  header.set([type, flag], 3);
  header.writeUInt32BE(stream, 5);
  return Buffer.concat([header, payload]);
}

/** With its length in one byte, as HPACK and Protocol Buffers both write a short string. */
function shortText(text: string): Buffer {
  const bytes = Buffer.from(text).subarray(0, 126);
  return Buffer.concat([Buffer.of(bytes.length), bytes]);
}

/** A call of grpc.health.v1.Health/Check, without TLS. */
export function grpcRequest({ service, port }: Action & { kind: "grpc" }, host: string): Request {
  const fields = Object.entries({
    ":method": "POST",
    ":scheme": "http",
    ":path": "/grpc.health.v1.Health/Check",
    ":authority": `${host}:${port}`,
    "content-type": "application/grpc",
    "user-agent": userAgent,
    te: "trailers",
  });
  const headers = Buffer.concat(fields.flatMap(([name, value]) => [Buffer.of(0), shortText(name), shortText(value)]));
  const message = service === "" ? Buffer.alloc(0) : Buffer.concat([Buffer.of(0x0a), shortText(service)]);
  return {
    bytes: Buffer.concat([
      Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
      frame(frames.settings, 0, 0, Buffer.alloc(0)),
      frame(frames.headers, flags.endHeaders, 1, headers),
      frame(frames.data, flags.endStream, 1, Buffer.concat([Buffer.of(0, 0, 0, 0, message.length), message])),
    ]),
    judge: judgeGrpc,
  };
}

function judgeGrpc(response: Buffer): Outcome | undefined {
  for (let at = 0; at + frameHeaderBytes <= response.length;) {
    const [type, flag] = [response[at + 3], response[at + 4]!];
    if (at === 0 && type !== frames.settings) return { problem: "the response is not HTTP/2" };
    const end = at + frameHeaderBytes + response.readUIntBE(at, 3);
    if (end > response.length) break;
    if (type === frames.data)
      return response.subarray(at + frameHeaderBytes, end).equals(serving) ? {} : { problem: "the service is not serving" };
    if (type === frames.reset || type === frames.goAway || (type === frames.headers && (flag & flags.endStream) !== 0))
      return { problem: "the gRPC call failed" };
    at = end;
  }
  return undefined;
}
