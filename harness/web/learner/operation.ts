/** Creates the operations to learn from routes or from a document, and builds a request from an operation's current choices. */

import type { HttpRequest } from "../../hosts/common/api-client/http.ts";
import { wordsOf } from "../../text/data.ts";
import { isRead as isReadByName } from "../races/call.ts";
import { nounOf, nounOfPath } from "../races/names.ts";
import type { Input } from "../races/requests/links.ts";
import type { Endpoint, Schema, Slot } from "../races/requests/openapi.ts";
import { generateValue } from "../races/requests/values.ts";
import type { Exchange } from "./client.ts";
import {
  activeChildren,
  activeFields,
  applyLinks,
  applySchema,
  type Choice,
  childOf,
  descendants,
  type Field,
  omit,
  rootField,
  slotOf,
  unlinked,
} from "./fields.ts";
import type { RawRoute } from "./observe/adapter.ts";
import type { Place } from "./observe/tracking.ts";
import type { Known, Pool } from "./pool.ts";

export interface Operation {
  /** "POST /orders/{id}/pay", or "POST /graphql#mutation.pay". */
  readonly f: string;
  readonly method: string;
  readonly path: string;
  readonly roots: Readonly<Record<Slot["in"], Field>>;
  encoding: "body" | "form";
  /** Its entry in the project's document. */
  documented?: Endpoint;
  /** The user has edited it, so nothing is added to it. */
  isEdited?: boolean;
  /** Its route takes any method, so the app may not have it. */
  isGuessed?: boolean;
  /** The document lists it, and the running router does not. */
  isUnrouted?: boolean;
  /** Operations that share one of these are one route that is mounted twice. */
  identities?: readonly string[];
  /** The operation that is learned in its place, for that reason. */
  duplicateOf?: Operation;
  /** The account that sends it. Default: the first user. */
  sender?: string | undefined;
  /** Its handler fails on the proxies that track reads, so it is sent without them. */
  isUntracked?: boolean;
  /** Its handler has looked for an uploaded file. */
  readsUpload?: boolean;
  /** For GraphQL: leaves a field that failed out of the selection. False if there is none. */
  narrow?(exchange: Exchange): boolean;
  /** "works": a read succeeded, or a write changed a store. "accepted": a write got 2xx and changed nothing. */
  outcome?: "works" | "accepted" | "refused" | undefined;
  /** The exchange that decided the outcome, and the values that it took from other responses. */
  last?: Attempt;
  /** The response at which a whole search has ended without success. */
  stuckAt?: string | undefined;
  /** Why it must not be sent in the scenario, as the end of a sentence. */
  skipped?: string;
  /** It is skipped because the server has exited with an error. It then stays in the scenario, whose runs report that. */
  endsServer?: boolean;
}

export interface Attempt extends Exchange {
  readonly sender: string | undefined;
  readonly values: Built["values"];
  readonly linked: Built["linked"];
}

export const isGraphql = ({ path }: Operation): boolean => path.includes("#");
export const isRead = (operation: Operation): boolean => operation.path.includes("#query.") || isReadByName(operation);
export const hasParameters = ({ roots }: Operation): boolean => roots.path.children.size > 0;
export const isLogOut = (one: Operation): boolean => !hasParameters(one) && /[/.](?:log-?_?out|sign-?_?out)/i.test(one.path);
export const isDeletion = ({ f }: Operation): boolean => /^DELETE |[/.](?:delete|remove|cancel)/.test(f);
/** The last part of a path that may name a kind of resource. */
const nounIn = (path: string): string =>
  nounOfPath(path.replace(/(?:\/(?:admin|new|create|add|all|list|my|me|get|edit|update|delete|remove))+\/?$/, ""));
/** The name of a GraphQL field ends with its noun, as in "createPost". */
export const nounOfOperation = (operation: Operation): string =>
  isGraphql(operation) ? nounOf(wordsOf(operation.path).at(-1)!) : nounIn(operation.path);
export const fieldsOf = ({ roots }: Operation): Field[] => Object.values(roots).flatMap(activeFields);
export const sentFieldsOf = (operation: Operation): Field[] => fieldsOf(operation).filter(({ choice }) => choice !== omit);

export function fieldAt({ roots }: Operation, [root, ...keys]: Place): Field | undefined {
  return keys.reduce<Field | undefined>((field, key) => field?.children.get(key), roots[root as Slot["in"]]);
}

export function inputOf({ place: [root, ...keys] }: Field): Input {
  return { in: root as Input["in"], path: keys.map((key) => (key === "0" ? 0 : key)) };
}

export function newOperation(method: string, path: string): Operation {
  const roots = { path: rootField("path"), query: rootField("query"), header: rootField("header"), body: rootField("body") };
  for (const [, name] of path.matchAll(/\{([^}]+)\}/g)) childOf(roots.path, name!);
  return { f: `${method} ${path}`, method, path, roots, encoding: "body" };
}

const lastWildcard = /(?<=\w)\/+(?:\*\w*|:\w+[*+]|\(\.\*\))$/;
const methods = ["GET", "POST", "PUT", "PATCH", "DELETE"];

/** The OpenAPI paths that a router's pattern stands for: with and without its optional parts, and none if it has a wildcard. */
export function pathsOf(pattern: string): string[] {
  const plain = pattern
    .replace(/(:\w+)(?:\((?:[^()]|\([^()]*\))*\)|\{(?![/.])(?:[^{}]|\{[^{}]*\})*\})/g, "$1")
    .replace(/(\/:\w+)\?/g, "{$1}");
  const forms = [plain.replace(/\{[^{}]*\}/g, ""), plain.replace(/[{}]/g, "")];
  const paths = forms.map((form) =>
    `/${form}`
      .replace(/\/+/g, "/")
      .replace(/(?<=.)\/$/, "")
      .replace(/:(\w+)/g, "{$1}"),
  );
  return [...new Set(paths.filter((path) => !/[*()?+]/.test(path)))];
}

export function operationsOfRoutes(routes: readonly RawRoute[]): Operation[] {
  return routes.flatMap(({ method, path: pattern, body, identities = [] }) =>
    methods
      .filter((one) => method === "ALL" || one === method.toUpperCase())
      // A wildcard stands for an id in a write, and otherwise mostly for pages or a 404.
      .flatMap((one) =>
        pathsOf(one === "GET" || method === "ALL" ? pattern : pattern.replace(lastWildcard, "/:path")).map((path, form) => ({
          ...newOperation(one, path),
          isGuessed: method === "ALL",
          identities: identities.map((identity) => `${one} ${form} ${identity}`),
        })),
      )
      .map((operation) => {
        if (body !== undefined) applySchema(operation.roots.body, body, true);
        return operation;
      }),
  );
}

export function operationOfEndpoint(endpoint: Endpoint): Operation {
  const [method, path] = endpoint.f.split(/ (.*)/s) as [string, string];
  const operation: Operation = { ...newOperation(method, path), documented: endpoint };
  if (endpoint.body === "form") operation.encoding = "form";
  for (const root of Object.values(operation.roots)) {
    const slots = endpoint.slots.filter((slot) => slot.in === root.place[0] && slot.path.length > 0);
    if (slots.length > 0) applySchema(root, schemaOfSlots(slots, 0), true);
  }
  for (const { in: root, path: keys, links } of endpoint.slots) {
    const field = links && fieldAt(operation, [root, ...keys.map(String)]);
    if (field !== undefined && keys.length > 0) applyLinks(field, links!);
  }
  return operation;
}

/** Rebuilds a nested schema from the flat list of slots. */
function schemaOfSlots(slots: readonly Slot[], depth: number): Schema {
  const { path, schema, example } = slots[0]!;
  if (path.length === depth) return { ...schema, ...(example !== undefined && { example }) };
  const below = (key: unknown): Slot[] => slots.filter((slot) => slot.path[depth] === key);
  if (typeof path[depth] === "number") return { type: "array", items: schemaOfSlots(below(0), depth + 1) };
  const keys = [...new Set(slots.map((slot) => String(slot.path[depth])))];
  return {
    type: "object",
    properties: Object.fromEntries(keys.map((key) => [key, schemaOfSlots(below(key), depth + 1)])),
    required: keys.filter((key) => below(key).some(({ isRequired }) => isRequired)),
  };
}

export type Choices = ReadonlyMap<Field, Choice>;

export const choicesOf = ({ roots }: Operation): Choices =>
  new Map(
    Object.values(roots)
      .flatMap(descendants)
      .map((field) => [field, field.choice]),
  );

/** Fields that were found since are left out. */
export function restore({ roots }: Operation, choices: Choices): void {
  for (const field of Object.values(roots).flatMap(descendants))
    field.choice = choices.get(field) ?? (field.isRequired ? field.choice : omit);
}

/** The value that a link leads to. Undefined for other choices, and if nothing fits. */
export function linkOf(operation: Operation, field: Field, choice: Choice, pool: Pool<Operation>): Known<Operation> | undefined {
  if (choice.kind !== "link") return undefined;
  const { path } = operation;
  const context = field.place[0] === "path" ? nounIn(path.slice(0, path.indexOf(`{${field.name}}`))) : nounOfOperation(operation);
  const fitting = pool.candidates(field, context, choice.isExact);
  const selected = field.links && pool.selectedBy(field.links);
  return (selected === undefined ? fitting : [selected, ...fitting.filter(({ value }) => value !== selected.value)])[choice.rank];
}

export interface Built {
  readonly request: HttpRequest;
  /** The value of each field that has no fields of its own. */
  readonly values: ReadonlyMap<Field, unknown>;
  readonly linked: ReadonlyMap<Field, Known<Operation>>;
}

/** `nth` makes its texts differ from those of other requests. `given`: values in place of the fields' own choices; undefined omits one. */
export function build(
  operation: Operation,
  pool: Pool<Operation>,
  nth: number,
  given: ReadonlyMap<Field, unknown> = new Map(),
): Built {
  const values = new Map<Field, unknown>();
  const linked = new Map<Field, Known<Operation>>();
  const leafValue = (field: Field, choice: Choice): unknown => {
    if (choice.kind === "constant") return choice.value;
    if (choice.kind === "generated")
      return generateValue(slotOf(field, choice.schema), { word: nth, isUnique: choice.schema.type === "string" });
    if (choice.kind === "trial") return {};
    if (choice.kind !== "link") return undefined;
    const known = linkOf(operation, field, choice, pool);
    if (known === undefined) return leafValue(field, unlinked(field));
    linked.set(field, known);
    const type = field.declared?.type;
    return type === "string" ? String(known.value) : type === "integer" || type === "number" ? Number(known.value) : known.value;
  };
  const valueFor = (field: Field): unknown => {
    if (!given.has(field) && (field.choice.kind === "array" || field.choice.kind === "object")) {
      const entries = activeChildren(field)
        .map((child) => [child.place.at(-1), valueFor(child)])
        .filter(([, value]) => value !== undefined);
      return field.choice.kind === "array" ? entries.map(([, value]) => value) : Object.fromEntries(entries);
    }
    const value = given.has(field) ? given.get(field) : leafValue(field, field.choice);
    if (value !== undefined) values.set(field, value);
    return value;
  };
  const { f, method, roots, encoding } = operation;
  const [path, query, headers] = [roots.path, roots.query, roots.header].map((root) =>
    Object.fromEntries(Object.entries(valueFor(root) as object).map(([name, value]) => [name, String(value)])),
  );
  // Form parsers skip an empty body, so it gets a dummy field.
  const body = method === "GET" ? {} : valueFor(roots.body);
  const search = new URLSearchParams(query).toString();
  const url = operation.path
    .replace(/#.*/, "")
    .replace(/\{([^}]+)\}/g, (_, name: string) => encodeURIComponent(path![name] ?? 1));
  const request = {
    f,
    url: search === "" ? url : `${url}?${search}`,
    headers: headers!,
    ...(method !== "GET" && { [encoding]: encoding === "form" && Object.keys(body as object).length === 0 ? { _: "1" } : body }),
  };
  return { request, values, linked };
}

export const isWorking = ({ outcome, skipped }: Operation): boolean => outcome === "works" && skipped === undefined;

/** Middleware may serve a path that the router does not list, so the response must confirm that the operation does not exist. */
export const isUnserved = ({ isUnrouted, isEdited, outcome, last }: Operation): boolean =>
  isUnrouted === true && !isEdited && outcome === "refused" && [404, 405].includes(last!.status);

/** A route for any method stands for those methods only that the app does not refuse. */
export function withoutAbsent(operations: readonly Operation[]): Operation[] {
  const isAbsent = ({ isGuessed, outcome, last }: Operation): boolean =>
    isGuessed === true && outcome !== "works" && (outcome === "accepted" || [0, 404, 405, 501].includes(last?.status ?? 0));
  // A GET whose path names an action and that changes nothing is usually the page with the form.
  const isPage = (one: Operation): boolean => one.method === "GET" && !isRead(one) && one.outcome !== "works";
  return operations.filter((one) => !isAbsent(one) && !isPage(one) && !isUnserved(one));
}
