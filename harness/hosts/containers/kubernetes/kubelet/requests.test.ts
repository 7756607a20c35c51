/** The requests of probes, against Node's own servers. */

import { generateKeyPairSync, type KeyObject, sign } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type RequestListener } from "node:http";
import { createServer as createHttp2Server } from "node:http2";
import { createServer as createHttpsServer } from "node:https";
import { type AddressInfo, connect, type Server } from "node:net";
import { describe, expect, it, onTestFinished } from "vitest";
import { TlsEngine } from "../../../machine/tls/engine.ts";
import { type Channel, plainChannel, secureChannel } from "./channel.ts";
import { grpcRequest, type HttpAction, httpRequest, type Outcome, type Request } from "./requests.ts";

const page: HttpAction = { kind: "http", port: 8080, path: "ready?full=1", headers: [], isSecure: false };

/** The response is judged after each byte, as it may arrive in any pieces. */
async function send(server: Server, request: Request, channel: Channel = plainChannel): Promise<Outcome> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  onTestFinished(() => {
    socket.destroy();
    server.close();
  });
  socket.write(channel.open(request.bytes));
  let response = Buffer.alloc(0);
  for await (const bytes of socket) {
    const { data, outgoing, error } = channel.receive(bytes);
    if (error !== undefined) return { problem: error.message };
    if (outgoing !== undefined) socket.write(outgoing);
    for (const byte of data) {
      response = Buffer.concat([response, Buffer.of(byte)]);
      const outcome = request.judge(response);
      if (outcome !== undefined) return outcome;
    }
  }
  throw new Error("the response was not judged");
}

function der(tag: number, ...parts: Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  return Buffer.concat([Buffer.of(tag, ...(body.length < 128 ? [] : [0x81]), body.length), body]);
}

/** Self-signed, expired, and for no name. */
function certificateOf(publicKey: KeyObject, privateKey: KeyObject): string {
  const ed25519 = der(0x30, der(6, Buffer.of(0x2b, 0x65, 0x70)));
  const time = der(0x17, Buffer.from("000101000000Z"));
  const version = der(0xa0, der(2, Buffer.of(2)));
  const key = publicKey.export({ type: "spki", format: "der" });
  const signed = der(0x30, version, der(2, Buffer.of(1)), ed25519, der(0x30), der(0x30, time, time), der(0x30), key);
  const all = der(0x30, signed, ed25519, der(3, Buffer.of(0), sign(null, signed, privateKey)));
  return `-----BEGIN CERTIFICATE-----\n${all.toString("base64")}\n-----END CERTIFICATE-----\n`;
}

const withStatus =
  (status: number): RequestListener =>
  (_, response) =>
    void response.writeHead(status).end();

describe("HTTP", () => {
  it.each([
    [200, undefined],
    [304, undefined],
    [399, undefined],
    [400, "HTTP status 400"],
    [503, "HTTP status 503"],
  ])("judges the status %i", async (status, problem) => {
    expect((await send(createServer(withStatus(status)), httpRequest(page, "10.244.0.2"))).problem).toBe(problem);
  });

  it("sends the kubelet's headers, unless the probe replaces or removes them", async () => {
    const seen: IncomingMessage[] = [];
    const server = (): Server => createServer(withStatus(200)).on("request", (request) => seen.push(request));
    await send(server(), httpRequest(page, "10.244.0.2"));
    const headers = Object.entries({ host: "db", Accept: "", "X-Token": "1" });
    await send(server(), httpRequest({ ...page, headers }, "10.244.0.2", true));
    expect(seen.map(({ url, headers }) => ({ url, ...headers }))).toEqual([
      { url: "/ready?full=1", host: "10.244.0.2:8080", "user-agent": "kube-probe/1.34", accept: "*/*", connection: "close" },
      { url: "/ready?full=1", host: "db", "user-agent": "kube-lifecycle/1.34", "x-token": "1", connection: "close" },
    ]);
  });

  it("skips informational responses", async () => {
    const server = createServer((_, response) => {
      response.writeProcessing();
      response.end();
    });
    expect(await send(server, httpRequest(page, "db"))).toEqual({});
  });

  it("follows a redirect to HTTPS on the same host", async () => {
    const server = createServer((_, response) => void response.writeHead(308, { location: "https://db/up?a" }).end());
    expect(await send(server, httpRequest(page, "db"))).toEqual({
      redirect: { ...page, isSecure: true, port: 443, path: "/up?a" },
    });
  });

  it("fails on another protocol", () => {
    expect(httpRequest(page, "db").judge(Buffer.from("-ERR unknown command\r\n"))).toEqual({
      problem: "the response is not HTTP",
    });
  });
});

describe("HTTPS", () => {
  function channel(): Channel {
    let count = 0;
    return secureChannel(new TlsEngine(() => Math.imul(++count, 2_654_435_761) >>> 0));
  }

  it.each([
    ["TLSv1.2", 200, undefined],
    ["TLSv1.3", 500, "HTTP status 500"],
  ] as const)("accepts any certificate with %s", async (maxVersion, status, problem) => {
    const { publicKey, privateKey } = generateKeyPairSync("ed25519");
    const options = {
      maxVersion,
      cert: certificateOf(publicKey, privateKey),
      key: privateKey.export({ type: "pkcs8", format: "pem" }),
    };
    const outcome = await send(createHttpsServer(options, withStatus(status)), httpRequest(page, "db"), channel());
    expect(outcome.problem).toBe(problem);
  });

  it("fails on a port without TLS", async () => {
    expect((await send(createServer(withStatus(200)), httpRequest(page, "db"), channel())).problem).toMatch(/SSL|TLS/);
  });
});

describe("gRPC", () => {
  const check = (service: string): Request => grpcRequest({ kind: "grpc", port: 9090, service }, "db");

  it.each([
    ["", 1, undefined],
    ["store", 1, undefined],
    ["store", 2, "the service is not serving"],
    ["unknown", undefined, "the gRPC call failed"],
  ])("asks for the service '%s', and judges the status %s", async (service, status, problem) => {
    const calls: unknown[] = [];
    const server = createHttp2Server().on("stream", (stream, headers) => {
      const chunks: Buffer[] = [];
      stream.on("error", () => {}).on("data", (chunk: Buffer) => chunks.push(chunk));
      stream.on("end", () => {
        calls.push([headers[":method"], headers[":path"], headers["content-type"], headers["te"], [...Buffer.concat(chunks)]]);
        if (status === undefined) return stream.respond({ ":status": 200, "grpc-status": "5" }, { endStream: true });
        stream.respond({ ":status": 200 });
        stream.end(Buffer.of(0, 0, 0, 0, 2, 8, status));
      });
    });
    expect((await send(server, check(service))).problem).toBe(problem);
    const message = service === "" ? [] : [0x0a, service.length, ...Buffer.from(service)];
    const body = [0, 0, 0, 0, message.length, ...message];
    expect(calls).toEqual([["POST", "/grpc.health.v1.Health/Check", "application/grpc", "trailers", body]]);
  });

  it("fails on a port with HTTP/1.1", async () => {
    expect(await send(createServer(withStatus(200)), check(""))).toEqual({ problem: "the response is not HTTP/2" });
  });
});
