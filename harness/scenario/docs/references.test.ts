/** The published schema is equivalent to the one without references. */

import { expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { faults } from "../../faults/index.ts";
import { workloads } from "../../web/workloads.ts";
import { jsonSchema } from "./json-schema.ts";
import { withReferences } from "./references.ts";

it("gives the whole schema back when its references are followed, and is a fraction of its size", () => {
  const whole = jsonSchema({ protocols, workloads, faults });
  const small = withReferences(whole);
  const { definitions, ...rest } = small as { readonly definitions: Readonly<Record<string, unknown>> };
  const follow = (_key: string, value: { readonly $ref?: string } | null): unknown =>
    value?.$ref === undefined ? value : definitions[value.$ref.replace("#/definitions/", "")];
  expect(JSON.stringify(rest, follow) === JSON.stringify(whole)).toBe(true);
  expect(JSON.stringify(small).length).toBeLessThan(JSON.stringify(whole).length / 4);
});

it("leaves data alone, even where it looks like a repeated schema", () => {
  const long = { type: "string", description: "long ".repeat(30) };
  const $ref = "#/definitions/a-1";
  expect(withReferences({ properties: { a: long, default: long }, default: long, additionalProperties: false })).toEqual({
    properties: { a: { $ref }, default: { $ref } },
    default: long,
    additionalProperties: false,
    definitions: { "a-1": long },
  });
});
