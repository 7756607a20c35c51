/** Tries several URLs while a service starts, so that `init` needs no further start if its first choice fails. */

import { type FoundApi, hasClass, type Reply, type TriedUrl, type UrlScan } from "../../../sim/servers/url-scan.ts";
import { ResponseReader } from "../../clients/http/response.ts";
import type { Machine } from "../../machine/machine.ts";
import { documentPaths, readApi } from "./openapi.ts";
import type { Start } from "./port-scan.ts";

/** A service that is not ready gets a round of requests once its ports have stayed the same for so long, in µs. */
const quietUs = { first: 5_000_000, further: 30_000_000 } as const;

/** An OpenAPI document may have so many bytes. */
const maxDocumentBytes = 8_000_000;
/** So many of its routes are tried. */
const maxRoutes = 8;

/** `body` is as much as has arrived. */
interface Fetched {
  readonly reply: Reply;
  readonly body: string;
}

/** Sends one GET request, and gives up when `timeout` settles. */
export async function fetchUrl(
  machine: Pick<Machine, "route" | "tcp">,
  url: TriedUrl,
  timeout: Promise<unknown>,
): Promise<Fetched> {
  const { host, port, path, isSecure, hostHeader = port === 80 ? host : `${host}:${port}` } = url;
  if (isSecure) return { reply: "untried", body: "" };
  const route = machine.route(host, port);
  if (route === undefined) return { reply: "unreachable", body: "" };
  let reply: Reply = "unreachable";
  const reader = new ResponseReader(maxDocumentBytes);
  const { promise: finished, resolve } = Promise.withResolvers<void>();
  const finish = (): void => resolve();
  const end = {
    connected(): void {
      reply = "silent";
      connection.write(Buffer.from(`GET ${path} HTTP/1.1\r\nHost: ${hostHeader}\r\nAccept: */*\r\nConnection: close\r\n\r\n`));
    },
    data(bytes: Buffer): void {
      try {
        if (reader.add(bytes)) finish();
      } catch {
        finish();
      }
      reply = reader.status >= 200 ? reader.status : "not-http";
    },
    ended: finish,
    failed: finish,
    drained() {},
  };
  const connection = machine.tcp.connect(route.node, route.port, end, undefined, route);
  await Promise.race([finished, timeout]);
  connection.close();
  return { reply, body: reader.response.body };
}

/** Looks for a document behind the first of the URLs that has responded, and tries its routes. */
export async function findApi(
  urls: readonly TriedUrl[],
  replies: readonly Reply[],
  get: (url: TriedUrl) => Promise<Fetched>,
): Promise<FoundApi | undefined> {
  const working = replies.findIndex((reply) => hasClass(reply, 2, 3));
  // A server refuses an unknown Host header with 400.
  const index = working >= 0 ? working : replies.findIndex((reply) => hasClass(reply, 4) && reply !== 400);
  for (const document of index < 0 ? [] : documentPaths) {
    const { reply, body } = await get({ ...urls[index]!, path: document });
    if (typeof reply !== "number") return undefined;
    const api = reply === 200 ? readApi(body) : undefined;
    if (api === undefined) continue;
    const found = { index, document, routes: api.routes.slice(0, maxRoutes), roundTrip: api.roundTrip };
    for (const route of found.routes)
      if (hasClass((await get({ ...urls[index]!, path: route })).reply, 2)) return { ...found, route };
    return { ...found, route: undefined };
  }
  return undefined;
}

/** Whether waiting cannot improve the choice. Until the ports have settled, only a 4xx rules a URL out. */
function isDecided(replies: readonly Reply[], isSettled: boolean): boolean {
  const best = replies.findIndex((reply) => hasClass(reply, 2, 3));
  if (best < 0) return isSettled && replies.every((reply) => hasClass(reply, 4) || reply === "not-http" || reply === "silent");
  return best > 0 && (isSettled || replies.slice(0, best).every((reply) => hasClass(reply, 4)));
}

/** Runs until the clients are ready, and returns whether they are. `askAll` returns undefined if the run ends meanwhile. */
export function watchUrls(start: Start, askAll: () => Reply[] | undefined, { onReplies }: UrlScan): boolean {
  let state = "";
  let changedUs = 0;
  let dueUs: number = quietUs.first;
  while (!start.isReady()) {
    if (!start.advance()) return false;
    const now = JSON.stringify([start.hasStarted(), ...start.listeners()]);
    if (now !== state) [state, changedUs, dueUs] = [now, start.nowUs(), quietUs.first];
    if (!start.hasStarted() || start.nowUs() - changedUs < dueUs) continue;
    const replies = askAll();
    if (replies === undefined) return false;
    onReplies(replies, false);
    if (!start.isReady() && isDecided(replies, dueUs > quietUs.first)) return false;
    dueUs += quietUs.further;
  }
  onReplies(askAll() ?? [], true);
  return true;
}
