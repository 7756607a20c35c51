/** The scenario language as a JSON Schema (draft 7), for completion, hover texts and checks in editors. */

import { z } from "zod";
import { responsesCheck } from "../../check/servers/responses.ts";
import type { OptionSpec, Protocol } from "../../protocol.ts";
import { patterns } from "../../text/units.ts";
import type { Catalogue } from "../catalogue.ts";
import { checkerNames } from "../judge.ts";
import { noMutant } from "../load.ts";
import { mutantNames } from "../mutant-names.ts";
import { envelope, faultSchema, wholeSchema } from "../schema.ts";
import { toleratedSchema } from "../tolerated.ts";
import { ownPath } from "../user-files.ts";
import { optionKind } from "../values/options.ts";

type Json = { readonly [key: string]: unknown };

/** The path of a user module, such as "./x.ts". */
const own = { type: "string", pattern: ownPath.source } as const;

/** A user's own fault: at least one key of the item is the path of its file. */
const ownFault = z.looseObject(envelope).meta({
  description: "Your own fault, named by the path of its file. The value is the target.",
  not: { propertyNames: { not: own } },
});

/** The JSON schema of scenarios. Each fault has a branch, so that an editor completes exactly that fault's options. Unknown keys are refused. */
export function jsonSchema(catalogue: Catalogue): Json {
  const items = [...catalogue.faults.map(faultSchema), ownFault];
  const changes = z.union(items.map((item) => item.partial().meta({ description: "The keys of a fault that change." })));
  const file = wholeSchema(catalogue, z.union([...items, toleratedSchema]), changes);
  const schema = z.toJSONSchema(file, { io: "input", target: "draft-7" }) as Json & { readonly properties: Keys };
  const properties = withOwnWorkloads(schema.properties);
  const { description, ...named } = properties["protocol"]!;
  const protocol = { description, anyOf: [named, own] };
  const cases = properties["cases"] as Json & { readonly additionalProperties: Json & { readonly properties: Keys } };
  const one = { ...cases.additionalProperties, properties: withOwnWorkloads(cases.additionalProperties.properties) };
  return {
    ...schema,
    title: "seedquake scenario",
    required: (schema["required"] as readonly string[]).filter((key) => key !== "protocol" && key !== "workload"),
    // A built-in client has a default workload, and an app's file may select one.
    anyOf: [
      ["protocol", "workload"],
      ["app"],
      ["compose", "workload"],
      ["compose", "connect"],
      ["kubernetes", "workload"],
      ["kubernetes", "connect"],
      ["program", "workload"],
    ].map((required) => ({ required })),
    properties: { ...properties, protocol, cases: { ...cases, additionalProperties: one } },
    allOf: catalogue.protocols.map((one) => protocolSchema(one, catalogue)),
  };
}

type Keys = Readonly<Record<string, Json>>;

function withOwnWorkloads(properties: Keys): Keys {
  return { ...properties, workload: { ...properties["workload"], patternProperties: { [own.pattern]: { type: "object" } } } };
}

/** What the choice of a protocol allows: its mutants, options, workloads, invariants and goals. */
function protocolSchema({ name, mutants, options, workloads, invariants, goals }: Protocol, catalogue: Catalogue): Json {
  const checkers = checkerNames(catalogue.workloads.filter((workload) => workloads.includes(workload.name)));
  const specs = Object.entries(options ?? {}).map(([option, spec]) => [option, optionSchema(spec)] as const);
  const check = oneOfOrPath([
    ...checkers,
    responsesCheck,
    "liveness",
    "contract",
    "invariants",
    ...invariants.map(({ name }) => name),
  ]);
  const properties = {
    mutant: oneOf([...mutantNames(mutants), noMutant]),
    options: { properties: Object.fromEntries(specs), additionalProperties: false },
    workload: { propertyNames: oneOfOrPath(workloads) },
    check: { anyOf: [check, { type: "array", items: check }] },
    reach: { items: oneOf(goals ?? []) },
    "out-of-reach": { propertyNames: oneOf(goals ?? []) },
  };
  const cases = { additionalProperties: { properties } };
  const consequence = { properties: { ...properties, cases } };
  // This means "if protocol is ..., then ...". The keywords if/then are avoided, as an object with a key "then" looks like a promise.
  return { anyOf: [{ properties: { protocol: { not: { const: name } } } }, consequence] };
}

function optionSchema(spec: OptionSpec): Json {
  const common = { description: spec.doc, default: spec.default };
  switch (optionKind(spec)) {
    case "flag":
      return { ...common, type: "boolean" };
    case "number":
      return { ...common, type: "integer", minimum: spec.min ?? 0 };
    case "choice":
      return { ...common, enum: spec.choices };
    case "duration":
      return { ...common, type: "string", pattern: patterns.duration.source };
    case "range":
      return { ...common, type: "string", pattern: patterns.durations.source };
  }
}

function oneOf(values: readonly string[]): Json {
  return values.length === 0 ? { not: {} } : { enum: values };
}

function oneOfOrPath(values: readonly string[]): Json {
  return { anyOf: [oneOf(values), own] };
}
