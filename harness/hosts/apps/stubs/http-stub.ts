/**
 * `httpStub()` as a service: it stands in for outside HTTP services, responds to every request with status 200, and records it.
 */

import type { HttpStubOptions } from "../../common/define.ts";
import type { AppProcess } from "../../nodejs/app-process.ts";
import { noteInvented } from "../../nodejs/diagnostics/invented.ts";
import { BundleError } from "../../nodejs/modules/bundle.ts";
import type { Service } from "../../simulated-databases/service.ts";
import { type Responses, serveHttpStub } from "./http-stub-server.ts";

export const httpStubService: Service<HttpStubOptions, Responses> = {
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
