/** matches-schema: the body of each successful response is as the OpenAPI document says. */

import { type Schema as JsonSchema, Validator } from "jsonschema";
import { cut } from "../../../text/data.ts";
import { isRecord } from "../call.ts";
import { answerOf } from "../lab/course.ts";
import { apiOf } from "../requests/document.ts";
import type { Api, Schema } from "../requests/openapi.ts";
import { said, sideCheck } from "./side-checks.ts";

export const matchesSchema = sideCheck(
  "matches-schema",
  "The body of each successful response is as the OpenAPI document says.",
  "schema-mismatches",
  ({ history }, reruns) => {
    const api = apiOf(reruns);
    if (typeof api !== "object") return undefined;
    for (const operation of history) {
      const answer = answerOf(operation);
      const schemas = api.endpoints.find(({ f }) => f === operation.input.f)?.answers;
      const schema = answer !== undefined && answer.status < 300 ? (schemas?.[answer.status] ?? schemas?.["2XX"]) : undefined;
      const flaw =
        schema && answer!.body !== undefined
          ? reruns.keep(`schema ${operation.input.f} ${answer!.status}`, () => validatorOf(api, schema))(answer!.body)
          : undefined;
      if (flaw !== undefined)
        return {
          sentence: `${said(operation)} got ${answer!.status}, and its body is not as the schema says: ${flaw}`,
          operations: [operation],
        };
    }
    return undefined;
  },
);

/** The function gives the innermost flaw of a body. Formats are not checked, and several of `oneOf` may fit. */
function validatorOf({ document }: Api, schema: Schema): (body: unknown) => string | undefined {
  const { components } = document as { readonly components?: { readonly schemas?: unknown } };
  const lenient = (key: string, value: unknown): unknown => {
    if (key === "$ref" && typeof value === "string") return value.replace("#/components/schemas/", "#/definitions/");
    if (!isRecord(value) || key === "properties" || key === "definitions") return value;
    const { format: _, id: __, $id: ___, oneOf, required, example, examples, nullable, prefixItems, ...rest } = value;
    const isSent = (name: string): boolean =>
      (rest["properties"] as Record<string, { writeOnly?: boolean } | undefined> | undefined)?.[name]?.writeOnly !== true;
    const own = {
      ...rest,
      ...(oneOf !== undefined && { anyOf: oneOf }),
      ...(prefixItems !== undefined && { items: prefixItems }),
      ...(Array.isArray(required) && { required: required.filter(isSent) }),
    };
    return Array.isArray(rest["type"]) && rest["type"].includes("null") && Array.isArray(rest["enum"])
      ? { ...own, enum: [...rest["enum"], null] }
      : nullable === true
        ? { anyOf: [own, { type: "null" }] }
        : own;
  };
  const root = JSON.parse(JSON.stringify({ allOf: [schema], definitions: components?.schemas ?? {} }), lenient) as JsonSchema;
  const validator = new Validator();
  return (body) => {
    try {
      if (validator.schemas["/answer"] === undefined) validator.addSchema(root, "/answer");
      const { errors } = validator.validate(body, { $ref: "/answer" });
      const flaw = errors.filter(({ name }) => name !== "allOf").sort((a, b) => b.path.length - a.path.length)[0];
      return (
        flaw &&
        `${flaw.path.length === 0 ? "it" : flaw.path.join(".")} ${cut(flaw.message.replace(/ of a type\(s\)/, " of type"), 160)}`
      );
    } catch {
      // A schema that the validator cannot read, such as one with a reference that leads nowhere, says nothing.
      return undefined;
    }
  };
}
