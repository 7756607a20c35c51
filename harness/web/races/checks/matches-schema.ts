/** matches-schema: the body of each successful response is as the OpenAPI document says. */

import type { RecordedOperation, Recording } from "../../../check/checkers/recording.ts";
import type { Reruns } from "../../../check/checkers/reruns.ts";
import { apiOf } from "../requests/document.ts";
import { responseOf } from "../runner/sequence.ts";
import { responseValidator, type Validation } from "./response-schema.ts";
import { describeRequest, sideCheck } from "./side-checks.ts";

/** The result for each successful response that the document has a schema for. */
function* validations(
  { history }: Recording,
  reruns: Reruns,
): Generator<Validation & { operation: RecordedOperation; status: number }> {
  const api = apiOf(reruns);
  if (typeof api !== "object") return;
  for (const operation of history) {
    const response = responseOf(operation);
    if (response?.body === undefined || response.status >= 300) continue;
    const { status, body } = response;
    const schemas = api.endpoints.find(({ f }) => f === operation.input.f)?.responses;
    const schema = schemas?.[status] ?? schemas?.["2XX"];
    if (schema === undefined) continue;
    const validate = reruns.keep(`schema ${operation.input.f} ${status}`, () => responseValidator(api.document, schema));
    yield { ...validate(body), operation, status };
  }
}

export const matchesSchema = sideCheck(
  "matches-schema",
  "The body of each successful response is as the OpenAPI document says.",
  "schema-mismatches",
  (recording, reruns) => {
    const notes = new Set<string>();
    for (const { mismatch, skipped, operation, status } of validations(recording, reruns)) {
      if (skipped !== undefined)
        notes.add(`matches-schema did not check the response ${status} of ${operation.input.f}: ${skipped}`);
      if (mismatch !== undefined)
        return {
          sentence: `${describeRequest(operation)} got ${status}, and its body is not as the schema says: ${mismatch}`,
          operations: [operation],
        };
    }
    return notes.size === 0 ? undefined : { notes: [...notes] };
  },
);
