/** `httpStub()` as a service: it stands in for outside HTTP services, answers every request with status 200, and records it. */

import type { AppProcess } from "../app-process.ts";
import type { Service } from "../databases/service.ts";
import type { HttpStubOptions } from "../define.ts";
import { BundleError } from "../modules/bundle.ts";
import { noteInvented } from "./invented.ts";
import { builtinOf, serveRecord } from "./record.ts";

type Responses = NonNullable<HttpStubOptions["responses"]>;

export const httpStubService: Service<HttpStubOptions, Responses> = {
  fields: ["responses"],

  build: async ({ responses }, { app, role }) => ({ built: checkResponses(responses, app, role) }),
  load: (responses) => ({ start: (proc) => void startHttpStub(proc, responses) }),
};

/** @throws BundleError */
export function checkResponses(given: Responses | undefined, app: string, role: string): Responses {
  const responses = given === undefined ? {} : given;
  const isObject = typeof responses === "object" && responses !== null && !Array.isArray(responses);
  const wrong = isObject ? Object.keys(responses).find((key) => !/^[A-Z]+ \/\S*$/.test(key)) : responses;
  if (wrong === undefined) return responses;
  throw new BundleError(
    `${app}: expected a method and a path as each key of \`responses\` of the role ${role}, found ${JSON.stringify(wrong)}; write it as in { "POST /v1/charges": { id: "ch_1" } }`,
  );
}

function startHttpStub(proc: AppProcess, responses: Responses): void {
  serveHttpStub(proc, proc.host.id, responses, (sentence, address) => noteInvented({ address, atMs: proc.host.now(), sentence }));
}

/** `onDefault` is called before each default response, with what to add to `responses` and the IP address of the caller. */
export function serveHttpStub(
  proc: Pick<AppProcess, "globals">,
  id: string,
  responses: Responses,
  onDefault: (sentence: string, address: string) => void,
): void {
  const requests: { readonly method: string; readonly url: string; readonly body: string }[] = [];
  const longestFirst = Object.keys(responses).sort((a, b) => b.length - a.length);
  builtinOf(proc, "http")
    .createServer((request, response) => {
      const { method = "GET", url = "/", headers, socket } = request;
      const parts: Buffer[] = [];
      request.on("data", (part: Buffer) => parts.push(part));
      request.on("end", () => {
        requests.push({ method, url: `${headers.host}${url}`, body: Buffer.concat(parts).toString() });
        const name = `${method} ${url.replace(/\?.*/, "")}`;
        const key = longestFirst.find((one) => name === one || name.startsWith(`${one.replace(/\/$/, "")}/`));
        if (key === undefined)
          onDefault(
            `the stub ${id} answered ${name} at ${headers.host} with {}; if the app needs more, add responses: { ${JSON.stringify(name)}: { ... } } to that role`,
            String(socket.remoteAddress).replace("::ffff:", ""),
          );
        response.writeHead(200, { "content-type": "application/json" });
        response.end(JSON.stringify(key === undefined ? {} : responses[key]));
      });
    })
    .listen(80);
  serveRecord(proc, "/requests", requests);
}
