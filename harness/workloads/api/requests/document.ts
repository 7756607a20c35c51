/** The OpenAPI document of a scenario, from a file or from the app itself. */

import { parse } from "yaml";
import type { Reruns } from "../../../check/checkers/reruns.ts";
import { describeAnswer, isSuccess } from "../call.ts";
import { responseTo } from "../lab/course.ts";
import { type Experiment, execute, Lab } from "../lab/lab.ts";
import type { Settings } from "../settings.ts";
import { type Api, readOpenApi, whyNoOpenApi } from "./openapi.ts";

/** Undefined if the scenario names none. A text says why it cannot be had. */
export function apiOf(reruns: Reruns): Api | string | undefined {
  return reruns.keep("api", () => new Lab(reruns, false).run(readApi(reruns)));
}

/** Like `apiOf`, as a part of a longer experiment. */
export function* readApi(reruns: Reruns): Experiment<Api | string | undefined> {
  const { openapi, base } = reruns.settings as Settings;
  if (openapi === undefined) return undefined;
  if (!openapi.startsWith("/")) return readOpenApi(reruns.document(openapi), base);
  const execution = yield* execute(
    { moves: [{ id: "o1", call: { f: `GET ${openapi}`, url: openapi } }], last: [] },
    { isTrial: true },
  );
  const answer = responseTo(execution, "o1");
  if (answer === undefined)
    return `GET ${openapi}, which \`openapi\` names, got no response${execution.stop ? `: ${execution.stop.sentence}` : ""}`;
  if (!isSuccess(answer)) return `GET ${openapi}, which \`openapi\` names, got ${describeAnswer(answer)}`;
  const data = typeof answer.body === "string" && /^(?:openapi|swagger):/m.test(answer.body) ? yamlOf(answer.body) : answer.body;
  const why = whyNoOpenApi(data);
  return why === undefined ? readOpenApi(data, base) : `GET ${openapi}: ${why}`;
}

function yamlOf(text: string): unknown {
  try {
    return JSON.parse(JSON.stringify(parse(text, { merge: true, uniqueKeys: false, logLevel: "error" })));
  } catch {
    return undefined;
  }
}
