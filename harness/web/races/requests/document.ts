/** Loads a scenario's OpenAPI document from a file or from the running app. */

import { parse } from "yaml";
import type { Reruns } from "../../../check/checkers/reruns.ts";
import { describeResponse, isSuccess } from "../call.ts";
import { type Experiment, execute } from "../runner/runner.ts";
import { ScriptedRunner } from "../runner/scripted-runner.ts";
import { responseTo } from "../runner/sequence.ts";
import type { Settings } from "../settings.ts";
import { type Api, readOpenApi, whyNoOpenApi } from "./openapi.ts";

/** Returns undefined if the scenario has no document, and an error message if it cannot be loaded. */
export function apiOf(reruns: Reruns): Api | string | undefined {
  return reruns.keep("api", () => new ScriptedRunner(reruns, false).run(readApi(reruns)));
}

/** Like `apiOf`, but uncached, for use inside another experiment. */
export function* readApi(reruns: Reruns): Experiment<Api | string | undefined> {
  const { openapi, base } = reruns.settings as Settings;
  if (openapi === undefined) return undefined;
  if (!openapi.startsWith("/")) return readOpenApi(reruns.document(openapi), base);
  const execution = yield* execute(
    { actions: [{ id: "o1", call: { f: `GET ${openapi}`, url: openapi } }], last: [] },
    { isTrial: true },
  );
  const response = responseTo(execution, "o1");
  if (response === undefined)
    return `GET ${openapi}, which \`openapi\` names, got no response${execution.stop ? `: ${execution.stop.sentence}` : ""}`;
  if (!isSuccess(response)) return `GET ${openapi}, which \`openapi\` names, got ${describeResponse(response)}`;
  const data =
    typeof response.body === "string" && /^(?:openapi|swagger):/m.test(response.body) ? parseYaml(response.body) : response.body;
  const problem = whyNoOpenApi(data);
  return problem === undefined ? readOpenApi(data, base) : `GET ${openapi}: ${problem}`;
}

function parseYaml(text: string): unknown {
  try {
    return JSON.parse(JSON.stringify(parse(text, { merge: true, uniqueKeys: false, logLevel: "error" })));
  } catch {
    return undefined;
  }
}
