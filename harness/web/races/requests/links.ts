/** Reads the `links` of an OpenAPI document: which input of an operation takes its value from which earlier request. */

import { isKeptHeader } from "../../../hosts/common/api-client/http.ts";
import { isRecord } from "../call.ts";

type Node = Readonly<Record<string, unknown>>;
export type InputLocation = "path" | "query" | "header" | "body";

/** A parameter by its name, or a field of the body by its path. */
export interface Input {
  readonly in: InputLocation;
  readonly path: readonly (string | number)[];
}

/** What a runtime expression selects. `place` is as in a reference: ".items.0.id" or ":etag". */
type Selection = { readonly from: "response"; readonly place: string } | { readonly from: "request"; readonly input: Input };

/** The value that a link gives to one input. `affixes`: the text before and after an embedded expression. */
export type LinkedValue =
  | (Selection & { readonly producer: string; readonly affixes?: readonly [string, string] })
  | { readonly from: "constant"; readonly value: unknown };

export interface LinkedInput extends Input {
  readonly value: LinkedValue;
}

/** A link whose target exists. `producer` and `consumer` are operations, such as "POST /carts". */
export interface Link {
  readonly producer: string;
  readonly consumer: string;
  readonly status: string;
  readonly name: string;
  /** The Link Object as the document has it. */
  readonly definition: Node;
  readonly inputs: readonly LinkedInput[];
}

export interface DocumentedOperation {
  readonly f: string;
  /** Its key under `paths`, which may lack the prefix that `f` has. */
  readonly key: string;
  readonly operation: Node;
  /** Those of the operation and of its path, with references resolved. */
  readonly parameters: readonly Node[];
}

class InvalidLink extends Error {}

const entriesOf = (value: unknown): [string, unknown][] => Object.entries(isRecord(value) ? value : {});
const percentDecode = (step: string): string => step.replace(/%[0-7][\da-f]/gi, decodeURIComponent);
const encodeStep = (step: string): string => step.replaceAll("~", "~0").replaceAll("/", "~1");

/** The steps of a JSON pointer such as "#/items/0". */
export const stepsOfPointer = (pointer: string): string[] =>
  pointer
    .split("/")
    .slice(1)
    .map((step) => percentDecode(step).replaceAll("~1", "/").replaceAll("~0", "~"));

export const pointerTo = (steps: readonly string[]): string =>
  `#${steps.map((step) => `/${encodeStep(step).replace(/[%#{} ]/g, encodeURIComponent)}`).join("")}`;

/** Header names are case-insensitive, and an index may be written as a string. */
export const isSameInput = (a: Input, b: Input): boolean => keyOf(a) === keyOf(b);
const keyOf = ({ in: location, path }: Input): string =>
  JSON.stringify([location, ...path.map((step) => (location === "header" ? String(step).toLowerCase() : String(step)))]);

/** `resolve` follows a $ref. A link that cannot be followed is left out, with a note. */
export function readLinks(
  operations: readonly DocumentedOperation[],
  resolve: (value: unknown) => Node,
): { readonly links: Link[]; readonly notes: string[] } {
  const [links, notes]: [Link[], string[]] = [[], []];
  for (const { f: producer, operation } of operations)
    for (const [status, raw] of entriesOf(operation["responses"])) {
      const response = resolve(raw);
      for (const [name, link] of entriesOf(response["links"] ?? response["x-links"])) {
        try {
          if (/^[45]/.test(status)) throw new InvalidLink(`expected it on a successful response, found it on ${status}`);
          const definition = resolve(link);
          const target = targetOf(definition, operations);
          const inputs = inputsOf(definition, target, (value) => parseValue(value, producer, status));
          links.push({ producer, consumer: target.f, status, name, definition, inputs });
        } catch (error) {
          if (!(error instanceof InvalidLink)) throw error;
          notes.push(`the link ${JSON.stringify(name)} of ${producer} is ignored: ${error.message}`);
        }
      }
    }
  return { links, notes };
}

function targetOf({ operationId, operationRef }: Node, operations: readonly DocumentedOperation[]): DocumentedOperation {
  if (operationId !== undefined) {
    const found = operations.filter(({ operation }) => operation["operationId"] === operationId);
    if (found.length === 1) return found[0]!;
    throw new InvalidLink(`expected one operation with the operationId ${JSON.stringify(operationId)}, found ${found.length}`);
  }
  if (typeof operationRef !== "string") throw new InvalidLink("expected `operationId` or `operationRef`, found neither");
  const [paths, path, method = ""] = operationRef.startsWith("#/") ? stepsOfPointer(operationRef) : [];
  const found = operations.find(({ f, key }) => paths === "paths" && key === path && f.startsWith(`${method.toUpperCase()} `));
  if (found !== undefined) return found;
  throw new InvalidLink(
    `expected an operation of this document, such as "#/paths/~1orders/post", found ${JSON.stringify(operationRef)}`,
  );
}

function inputsOf(definition: Node, target: DocumentedOperation, parse: (value: unknown) => LinkedValue): LinkedInput[] {
  const inBody = (value: unknown, path: Input["path"]): LinkedInput[] => {
    if (Array.isArray(value)) return value.flatMap((item, i) => inBody(item, [...path, i]));
    if (isRecord(value)) return Object.entries(value).flatMap(([key, field]) => inBody(field, [...path, key]));
    return value === undefined ? [] : [{ in: "body", path, value: parse(value) }];
  };
  return [
    ...entriesOf(definition["parameters"]).map(([name, value]) => ({ ...parameterOf(name, target), value: parse(value) })),
    ...inBody(definition["requestBody"], []),
  ];
}

/** `qualified` is a name such as "id", or one with its location, such as "path.id". */
function parameterOf(qualified: string, { f, parameters }: DocumentedOperation): Input {
  const [, location, name = qualified] = /^(path|query|header)\.(.+)$/.exec(qualified) ?? [];
  const declared = [
    ...[...f.matchAll(/\{([^}]+)\}/g)].map(([, own]): Input => ({ in: "path", path: [own!] })),
    ...parameters
      .filter((one) => one["in"] === "query" || one["in"] === "header")
      .map((one): Input => ({ in: one["in"] as InputLocation, path: [String(one["name"])] })),
  ];
  const found = declared.find((one) => isSameInput(one, { in: (location as InputLocation | undefined) ?? one.in, path: [name] }));
  if (found !== undefined) return found;
  throw new InvalidLink(`expected a path, query or header parameter of ${f}, found ${JSON.stringify(qualified)}`);
}

function parseValue(value: unknown, producer: string, status: string): LinkedValue {
  if (typeof value !== "string") return { from: "constant", value };
  const [before = "", expression, after = "", ...more] = value.startsWith("$") ? ["", value] : value.split(/\{(\$[^{}]*)\}/);
  if (expression === undefined) return { from: "constant", value };
  if (more.length > 0) throw new InvalidLink(`expected at most one expression in a value, found ${JSON.stringify(value)}`);
  if (expression === "$method") return { from: "constant", value: before + producer.split(" ")[0] + after };
  if (expression === "$statusCode" && /^\d+$/.test(status))
    return { from: "constant", value: before + after === "" ? Number(status) : before + status + after };
  return { ...parseExpression(expression), producer, ...(before + after !== "" && { affixes: [before, after] as const }) };
}

function parseExpression(expression: string): Selection {
  const [, side, location, name] = /^\$(request|response)\.(path|query|header)\.([^#]+)$/.exec(expression) ?? [];
  if (side === "request") return { from: "request", input: { in: location as InputLocation, path: [name!] } };
  if (location === "header") {
    if (isKeptHeader(name!.toLowerCase())) return { from: "response", place: `:${name!.toLowerCase()}` };
    throw new InvalidLink(`the header ${name} is not recorded; take the value from the body, Location or ETag`);
  }
  const [, bodySide, pointer = ""] = /^\$(request|response)\.body(#(?:\/.*)?)?$/.exec(expression) ?? [];
  const path = stepsOfPointer(pointer);
  if (bodySide === "request") return { from: "request", input: { in: "body", path } };
  if (bodySide === undefined)
    throw new InvalidLink(
      `expected an expression such as $response.body#/id, $response.header.ETag or $request.path.id, found ${JSON.stringify(expression)}`,
    );
  if (!path.every(isSelectable)) throw new InvalidLink(`cannot select a field whose name has one of . { } " \\ in ${expression}`);
  return { from: "response", place: placeOf(path) };
}

/** Whether a reference can name this field. */
export const isSelectable = (step: string): boolean => !/[.{}"\\]/.test(step);
export const placeOf = (path: Input["path"]): string => path.map((step) => `.${step}`).join("");

/** The values that links give to an input. A link that passes a whole object gives each field of it. */
export function valuesFor(input: Input, linked: readonly LinkedInput[]): LinkedValue[] {
  return linked.flatMap(({ value, ...own }): LinkedValue[] => {
    if (!isSameInput(own, { in: input.in, path: input.path.slice(0, own.path.length) })) return [];
    const rest = input.path.slice(own.path.length);
    if (rest.length === 0) return [value];
    if (value.from === "constant") return [];
    if (value.from === "response") return [{ ...value, place: value.place + placeOf(rest) }];
    return [{ ...value, input: { ...value.input, path: [...value.input.path, ...rest] } }];
  });
}
