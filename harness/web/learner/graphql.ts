/** Makes an operation of each query and mutation that a GraphQL endpoint lists by introspection. */

import type { Schema } from "../races/requests/openapi.ts";
import type { Client, Exchange } from "./client.ts";
import { applySchema, constant } from "./fields.ts";
import { introspectionName } from "./observe/routers/graphql.ts";
import { newOperation, type Operation } from "./operation.ts";

interface TypeRef {
  readonly kind: string;
  readonly name: string | null;
  readonly ofType?: TypeRef | null;
}
interface Input {
  readonly name: string;
  readonly type: TypeRef;
  readonly defaultValue: string | null;
}
interface Output {
  readonly name: string;
  readonly type: TypeRef;
  readonly args: readonly Input[];
}
interface Type extends TypeRef {
  readonly fields: readonly Output[] | null;
  readonly inputFields: readonly Input[] | null;
  readonly enumValues: readonly { readonly name: string }[] | null;
  readonly possibleTypes: readonly TypeRef[] | null;
}
interface Introspection {
  readonly queryType: TypeRef | null;
  readonly mutationType: TypeRef | null;
  readonly types: readonly Type[];
}
type Types = ReadonlyMap<string | null, Type>;

const reference = "type { kind name ofType { kind name ofType { kind name ofType { kind name ofType { kind name } } } } }";
const introspection = `query ${introspectionName} { __schema { queryType { name } mutationType { name } types { kind name
  fields { name ${reference} args { name defaultValue ${reference} } } inputFields { name defaultValue ${reference} }
  enumValues { name } possibleTypes { name } } } }`;
const usualPaths = ["/graphql", "/api/graphql", "/"];
const maxDepth = { input: 4, selection: 3 };

const named = (type: TypeRef): TypeRef => (type.ofType ? named(type.ofType) : type);
const isNeeded = ({ type, defaultValue }: Input): boolean => type.kind === "NON_NULL" && defaultValue === null;
const textOf = ({ kind, name, ofType }: TypeRef): string =>
  kind === "NON_NULL" ? `${textOf(ofType!)}!` : kind === "LIST" ? `[${textOf(ofType!)}]` : String(name);

const scalars: readonly (readonly [RegExp, Schema])[] = [
  [/Int$|^Long$/, { type: "integer" }],
  [/Float$|^Decimal$/, { type: "number" }],
  [/^Boolean$/, { type: "boolean" }],
  [/^Date$/, { type: "string", format: "date" }],
  [/Time/, { type: "string", format: "date-time" }],
  [/^Email/, { type: "string", format: "email" }],
  [/^UR[IL]$/, { type: "string", format: "uri" }],
  [/^JSON/, { type: "object" }],
];

function schemaOfInputs(inputs: readonly Input[], types: Types, depth: number): Schema {
  const schemaOf = (type: TypeRef): Schema => {
    if (type.ofType) return type.kind === "LIST" ? { type: "array", items: schemaOf(type.ofType) } : schemaOf(type.ofType);
    const { inputFields, enumValues } = types.get(type.name)!;
    if (enumValues !== null) return { enum: enumValues.map(({ name }) => name) };
    if (inputFields !== null) return schemaOfInputs(depth < maxDepth.input ? inputFields : [], types, depth + 1);
    return scalars.find(([pattern]) => pattern.test(type.name!))?.[1] ?? { type: "string" };
  };
  return {
    type: "object",
    properties: Object.fromEntries(inputs.map(({ name, type }) => [name, schemaOf(type)])),
    required: inputs.filter(isNeeded).map(({ name }) => name),
  };
}

/** The selection set for a type. `path`: the types above, which are not entered again. */
function selectionOf(type: TypeRef, types: Types, failing: ReadonlySet<string>, path: readonly Type[] = []): string {
  const own = types.get(named(type).name)!;
  if (own.kind === "SCALAR" || own.kind === "ENUM") return "";
  if (own.kind === "UNION") {
    const [first] = own.possibleTypes ?? [];
    return ` { __typename${first === undefined ? "" : ` ... on ${first.name}${selectionOf(first, types, failing, path)}`} }`;
  }
  const fields = (own.fields ?? []).flatMap(({ name, type: inner, args }) => {
    const target = types.get(named(inner).name)!;
    const isScalar = target.kind === "SCALAR" || target.kind === "ENUM";
    const isTooDeep = path.length + 1 >= maxDepth.selection || target === own || path.includes(target);
    return failing.has(name) || args.some(isNeeded) || (!isScalar && isTooDeep)
      ? []
      : [name + selectionOf(inner, types, failing, [...path, own])];
  });
  return ` { ${fields.join(" ") || "__typename"} }`;
}

function operationOf(path: string, kind: string, { name, type, args }: Output, types: Types): Operation {
  const failing = new Set<string>();
  const listed = (item: (input: Input) => string): string => (args.length === 0 ? "" : `(${args.map(item).join(", ")})`);
  const variable = (input: Input): string =>
    `$${input.name}: ${isNeeded(input) ? textOf(input.type) : textOf(input.type).replace(/!$/, "")}`;
  const query = (): string =>
    `${kind}${listed(variable)} { ${name}${listed((input) => `${input.name}: $${input.name}`)}${selectionOf(type, types, failing)} }`;
  const operation = newOperation("POST", `${path}#${kind}.${name}`);
  const variables = schemaOfInputs(args, types, 0);
  // The optional arguments of a query are filters, which would hide what the writes did.
  const wanted = Object.entries(variables.properties!).filter(
    ([key]) => kind === "mutation" || variables.required!.includes(key) || /id$/i.test(key),
  );
  const properties = { query: { const: query() }, variables: { ...variables, properties: Object.fromEntries(wanted) } };
  applySchema(operation.roots.body, { type: "object", properties, required: ["query", "variables"] }, true);
  operation.narrow = ({ response }: Exchange) => {
    const errors = (Object(response?.body).errors ?? []) as readonly { readonly path?: readonly unknown[] }[];
    const count = failing.size;
    for (const { path: steps = [] } of errors)
      if (steps.length > 1) failing.add(String(steps.findLast((step) => typeof step === "string")));
    const field = operation.roots.body.children.get("query")!;
    field.declared = { const: query() };
    field.choice = constant(query());
    field.choices = [field.choice];
    return failing.size > count;
  };
  return operation;
}

/** Undefined if the app has no GraphQL endpoint. `routes`: the paths of its POST routes. */
export function introspect(
  client: Client,
  routes: readonly string[],
): { readonly path: string; readonly operations: Operation[] } | undefined {
  for (const path of new Set([...routes.filter((one) => /graphql|gql/i.test(one) && !one.includes("{")), ...usualPaths])) {
    const { response } = client.send({ f: `POST ${path}`, url: path, body: { query: introspection } });
    const schema = Object(response?.body).data?.__schema as Introspection | undefined;
    if (!Array.isArray(schema?.types)) continue;
    const types: Types = new Map(schema.types.map((type) => [type.name, type]));
    const of = (kind: string, root: TypeRef | null): Operation[] =>
      ((root && types.get(root.name)?.fields) ?? [])
        .filter(({ name }) => !name.startsWith("_"))
        .map((field) => operationOf(path, kind, field, types));
    return { path, operations: [...of("query", schema.queryType), ...of("mutation", schema.mutationType)] };
  }
  return undefined;
}
