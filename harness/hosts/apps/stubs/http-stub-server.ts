/** The server of `httpStub()`, in the simulation and in live runs. It records every request, and responds with status 200 unless that is an effect. */

import type { IncomingMessage } from "node:http";
import type { HttpStubOptions } from "../../common/define.ts";
import { builtinOf, serveRecord } from "../../common/stub-record.ts";
import type { AppProcess } from "../../nodejs/app-process.ts";
import type { Responder } from "./effects.ts";

export type Responses = NonNullable<HttpStubOptions["responses"]>;

export interface StubRequest {
  /** Its method and path: "POST /charges". */
  readonly name: string;
  readonly message: IncomingMessage;
  readonly body: string;
  /** The IP address of the caller. */
  readonly address: string;
  /** The body under `responses`, if there is one. */
  readonly response: unknown;
}

export interface StubHooks {
  /** Called before each default response, with what to add to `responses` and the IP address of the caller. */
  onDefault(sentence: string, address: string): void;
  /** Returns false if the request is not an effect. Otherwise it responds. */
  handleEffect?(request: StubRequest, responder: Responder): boolean;
}

/** The longest of the routes that covers a request such as "POST /charges/7". A path also covers the paths below it. */
function findRoute(routes: readonly string[], request: string): string | undefined {
  const covering = routes.filter((route) => request === route || request.startsWith(`${route.replace(/\/$/, "")}/`));
  return covering.sort((a, b) => b.length - a.length)[0];
}

export function serveHttpStub(proc: Pick<AppProcess, "globals">, id: string, responses: Responses, hooks: StubHooks): void {
  const requests: { readonly method: string; readonly url: string; readonly body: string }[] = [];
  builtinOf(proc, "http")
    .createServer((message, response) => {
      const { method = "GET", url = "/", headers, socket } = message;
      const address = String(socket.remoteAddress).replace("::ffff:", "");
      const responder: Responder = {
        send: (status, body, more) =>
          void response.writeHead(status, { "content-type": "application/json", ...more }).end(JSON.stringify(body)),
        hangUp: () => void socket.destroy(),
      };
      const parts: Buffer[] = [];
      message.on("data", (part: Buffer) => parts.push(part));
      message.on("end", () => {
        const body = Buffer.concat(parts).toString();
        requests.push({ method, url: `${headers.host}${url}`, body });
        const name = `${method} ${url.replace(/\?.*/, "")}`;
        const key = findRoute(Object.keys(responses), name);
        const listed = key === undefined ? undefined : responses[key];
        if (hooks.handleEffect?.({ name, message, body, address, response: listed }, responder) === true) return;
        if (key === undefined)
          hooks.onDefault(
            `the stub ${id} answered ${name} at ${headers.host} with {}; if the app needs more, add responses: { ${JSON.stringify(name)}: { ... } } to that role`,
            address,
          );
        responder.send(200, key === undefined ? {} : listed);
      });
    })
    .listen(80);
  serveRecord(proc, "/requests", requests);
}
