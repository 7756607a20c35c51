/** Starts the HTTP client against a real server on loopback. */

import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { onTestFinished } from "vitest";
import type { HttpRequests } from "../../../scenario/servers/http-requests.ts";
import { readSteps, withSavedNames } from "../../apps/connect/steps.ts";
import type { Operation } from "../../common/define.ts";
import type { ClientContext, ClientFunctions } from "../client.ts";
import { parseConnectionString } from "../connection-string.ts";
import { http } from "../http/client.ts";
import type { Steps } from "../target.ts";

type Request = IncomingMessage & { body: string; path: string; query: URLSearchParams };
export type Handler = (request: Request, response: ServerResponse) => unknown;

const host = "127.0.0.1";

interface Started {
  /** It returns the text of an error in place of throwing it. */
  operate(op: Operation): Promise<unknown>;
  readonly seen: Request[];
  readonly warnings: string[];
  readonly context: ClientContext<unknown>;
  /** Returns another client. */
  create(): ClientFunctions;
}

/** `adapt` changes the requests as the client gets them. */
export async function start(
  requests: HttpRequests,
  handle: Handler,
  variables = {},
  url = "http://web/",
  adapt = (steps: Steps) => steps,
): Promise<Started> {
  const seen: Request[] = [];
  const server = createServer(async (message, response) => {
    const { pathname: path, searchParams: query } = new URL(message.url!, "http://web");
    seen.push(Object.assign(message, { body: await text(message), path, query }));
    handle(seen.at(-1)!, response);
  });
  await once(server.listen(0, host), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const steps = adapt(readSteps(requests, variables).steps);
  const portOf = () => (server.address() as AddressInfo).port;
  const create = () =>
    http.create({}, { ...parseConnectionString(url, withSavedNames(requests, {})), tls: undefined, steps, portOf });
  const client = create();
  const asked = { servers: [host], client: "c1", nodes: () => [host], signal: new AbortController().signal, timeoutMs: 6e6 };
  for (;;) {
    const error = await client.ready(asked).then(() => undefined, Object);
    if (error === undefined) break;
    if (error.isPermanent) throw error;
  }
  const warnings: string[] = [];
  const learned = await client.learn!({ ...asked, observe: ({ text }) => warnings.push(text) });
  const context = {
    ...asked,
    server: host,
    session: undefined,
    connection: await client.connect(host, { ...asked, session: undefined }),
    learned,
  };
  const operate = (op: Operation) => client.operate(op, context).catch((error: Error) => `error: ${error.message}`);
  return { operate, seen, warnings, context, create };
}
