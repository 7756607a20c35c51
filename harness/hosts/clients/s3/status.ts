/** Asks S3 servers whether they serve the test's bucket. S3 has no primary, so those that do are peers. */

import { createHash } from "node:crypto";
import type { ServerStatus, StatusContext } from "../../common/define.ts";
import type { StatusFunction, Target } from "../client.ts";
import { httpGreeting } from "../greetings.ts";
import { fetchWith } from "../https.ts";
import type { Address, Identity } from "../routes.ts";
import { remembered, statusThrough } from "../status.ts";
import { tlsOptionsFor } from "../tls.ts";

export const greeting = httpGreeting("/", /x-amz-request-id|<Error>|<ListAllMyBucketsResult/i);

/** These replace the header Server with their own names. */
const webServers = /^(?:nginx|openresty|envoy|caddy|apache)/i;

/** An anonymous request, which a server refuses without asking its peers. `fetch` keeps the connection, and closes it on an abort. */
async function headersOf(target: Target, { host, port }: Address, signal: AbortSignal): Promise<Headers> {
  const tls = target.tls && (await tlsOptionsFor(target, greeting, { host, port }, signal));
  const response = await fetchWith(tls, `${host}:${port}/`, { redirect: "manual", signal });
  await response.arrayBuffer();
  if (response.status > 501) throw new Error(`HTTP status ${response.status}`);
  return response.headers;
}

/** `hasBucket` throws unless the server responds whether it has the bucket. `usualPort`: that of the scheme. */
export function s3Status(
  target: Target,
  usualPort: number,
  hasBucket: (address: Address, signal: AbortSignal) => Promise<boolean>,
): StatusFunction {
  const isMember = remembered<boolean>();
  /** The addresses at which a server has named itself. */
  const identified = new Set<string>();

  /** In x-amz-id-2, MinIO sends the SHA-256 of its own "host:port". Without peers, that host is 127.0.0.1. */
  async function identify(address: Address, asked: StatusContext): Promise<Identity> {
    const id = (await headersOf(target, address, asked.signal)).get("x-amz-id-2");
    for (const host of [...asked.nodes(), "127.0.0.1"])
      for (const port of new Set([address.port, usualPort])) {
        if (createHash("sha256").update(`${host}:${port}`).digest("hex") !== id) continue;
        if (host !== "127.0.0.1") identified.add(`${address.host}:${address.port}`);
        return { hosts: [host], port };
      }
    return {};
  }

  async function ask(address: Address, _address: Address, asked: StatusContext): Promise<ServerStatus | undefined> {
    const { host, port } = address;
    const headers = await headersOf(target, address, asked.signal);
    const server = headers.get("server") ?? "";
    // The server behind it may be on this node or on another.
    if (!identified.has(`${host}:${port}`) && (webServers.test(server) || headers.has("via"))) return undefined;
    const hasData = await isMember(host, async () => asked.servers.includes(host) || hasBucket(address, asked.signal));
    const product = asked.needsDetails && /^(?:MinIO|SeaweedFS|RustFS|Garage)/.exec(server)?.[0];
    return { role: hasData ? "peer" : "none", ...(product && { product, version: /\d+\.[\d.]+$/.exec(server)?.[0] }) };
  }

  return statusThrough({ greeting, open: async (address) => address, identify, ask }, target);
}
