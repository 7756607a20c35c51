/**
 * Translates the paths and components of Swagger 2 and OpenAPI 3.0 to OpenAPI 3.1. Requests are generated from the result, responses are
 * validated against it, and the learner copies parts of it into its own file.
 *
 * @scalar/openapi-upgrader loses the form fields of a path item, renames a property called `example`, and does not allow null for a
 * nullable `allOf` or `oneOf`. Correcting that takes as much code as this folder has.
 */

import { isRecord } from "../../call.ts";
import { asPart, editKeepingReferences, type Part, partsIn } from "./references.ts";
import { operationsOf, translateSchemas } from "./schemas.ts";
import { translateSwagger } from "./swagger.ts";

/** Returns a translated copy, whose operations have no empty parameters or responses. */
export function toOpenApi31(data: unknown): Part {
  const document = JSON.parse(JSON.stringify(data)) as Part;
  for (const operation of partsIn(document["paths"]).flatMap(operationsOf)) {
    const { parameters, responses } = operation;
    operation["parameters"] = Array.isArray(parameters) ? partsIn(parameters) : [];
    operation["responses"] = Object.fromEntries(Object.entries(asPart(responses)).filter(([, response]) => isRecord(response)));
  }
  const isSwagger = document["swagger"] !== undefined;
  if (isSwagger) translateSwagger(document);
  // Without quotes, YAML reads the version 3.0 as the number 3.
  if (isSwagger || /^3(?:\.0|$)/.test(String(document["openapi"]))) {
    editKeepingReferences(document, translateSchemas);
    delete document["swagger"];
    document["openapi"] = "3.1.1";
  }
  return document;
}
