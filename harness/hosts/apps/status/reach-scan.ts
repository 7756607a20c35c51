/** Finds out which servers the request for a URL reaches, so that `init` can prefer one that uses the database. */

import type { NodeId } from "../../../protocol.ts";
import { hasClass, type Reach, type Reply, type TriedUrl } from "../../../sim/servers/url-scan.ts";

/** Applications often query their database at these paths, and need no log-in there. */
const usualPaths = [
  ...["/login", "/signin", "/users/sign_in", "/health", "/healthz", "/healthcheck", "/ready", "/readyz", "/health/ready"],
  ...["/healthz/readiness", "/status", "/api/health", "/api/ready", "/api/status", "/actuator/health"],
];
/** The first request may only fill a cache, and background traffic may coincide with one. */
const tries = 3;

/** It sends a request, and returns its reply with the servers that got data from another server meanwhile. */
export type Trace = (url: TriedUrl) => Promise<{ readonly reply: Reply; readonly nodes: ReadonlySet<NodeId> }>;

/** Returns undefined unless the URL responds with 2xx each time. */
async function reachOf(url: TriedUrl, trace: Trace): Promise<NodeId[] | undefined> {
  let common: NodeId[] | undefined;
  for (let i = 0; i < tries && common?.length !== 0; i++) {
    const { reply, nodes } = await trace(url);
    if (!hasClass(reply, 2)) return undefined;
    common = (common ?? [...nodes]).filter((node) => nodes.has(node));
  }
  return common;
}

/** Tries the `routes` of an API, then the other URLs that have the same host and port as the one at `index`, and then usual paths. */
export async function scanReach(
  urls: readonly TriedUrl[],
  index: number,
  routes: readonly string[],
  trace: Trace,
): Promise<Reach[]> {
  const base = urls[index]!;
  const own = urls.filter(({ host, port }) => host === base.host && port === base.port).map(({ path }) => path);
  const found: Reach[] = [];
  for (const path of new Set([...routes, base.path, ...own, ...usualPaths])) {
    const nodes = await reachOf({ ...base, path }, trace);
    if (nodes !== undefined) found.push({ index, path, nodes });
  }
  return found;
}
