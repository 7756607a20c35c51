/** Describes the schemas of yup as JSON Schema. */

import type { Schema } from "../../../races/requests/openapi.ts";
import { type Adapter, before, objectSchema, prototypeOf, ruleSchema } from "../adapter.ts";

type Test = { readonly name?: string; readonly params?: object };

interface Description {
  readonly type: string;
  readonly optional?: boolean;
  readonly fields?: Readonly<Record<string, Description>>;
  readonly innerType?: Description;
  readonly oneOf?: readonly unknown[];
  /** Early versions list only the names. */
  readonly tests?: readonly (Test | string | undefined)[];
}

const testsOf = ({ tests = [] }: Description): Test[] =>
  tests.map((test) => (typeof test === "object" ? test : { name: test ?? "" }));
const isRequired = (field: Description): boolean =>
  field.optional === false || testsOf(field).some(({ name }) => name === "required");

function convert(description: Description): Schema {
  const { type, fields, innerType, oneOf = [] } = description;
  if (fields !== undefined) return objectSchema(fields, convert, isRequired);
  const values = oneOf.filter((value) => typeof value !== "object");
  if (values.length > 0) return { enum: values };
  if (type === "date") return { type: "string", format: "date-time" };
  if (!/^(?:string|number|boolean|array)$/.test(type)) return {};
  const rules = testsOf(description).map(({ name = "", params = {} }) =>
    "more" in params
      ? { exclusiveMinimum: params.more }
      : ruleSchema(type, name, "regex" in params && name !== "matches" ? 0 : Object.values(params)[0]),
  );
  return Object.assign({ type }, innerType && { items: convert(innerType) }, ...rules) as Schema;
}

export const yup: Adapter = {
  file: /\/node_modules\/yup\/(?:index(?:\.esm)?|lib\/(?:mixed|schema))\.js$/,
  attach(module, reporter) {
    const prototype = prototypeOf(module, "Schema", "default");
    for (const name of ["validate", "validateSync"])
      before<{ describe(): Description }>(prototype, name, (self, [data]) =>
        reporter.validates(data, () => convert(self.describe())),
      );
  },
};
