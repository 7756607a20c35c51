/** Fills the variables into the requests of a scenario, and finds their secrets. */

import { valueOfJob } from "../../../check/servers/requests.ts";
import {
  asRequest,
  type HttpRequests,
  httpMethods,
  savedNamesOf,
  type WrittenRequest,
} from "../../../scenario/servers/http-requests.ts";
import { namesCredential } from "../../../text/credential-names.ts";
import type { Variables } from "../../../text/secrets.ts";
import { ConnectError } from "../../clients/connect-error.ts";
import { hasPlaceholder, placeholderOf } from "../../clients/http/placeholders.ts";
import { secretParametersIn } from "../../clients/http/url.ts";
import { fill } from "../../clients/string-parts.ts";
import type { Step, Steps } from "../../clients/target.ts";

/** The client puts the value of each write in its place. */
const placeholder = valueOfJob(0);

/** A variable in any other field of a log-in may be its password. */
const userField = /user|name|mail|login|account|^(?:get|post|put|patch|page)$/i;

/** The names of the fields that lead to a text. */
export type Place = readonly string[];

/** Returns a copy of the data in which `change` has replaced each text and number. */
export function mapLeaves<Data>(data: Data, change: (leaf: string | number, place: Place) => unknown, place: Place = []): Data {
  if (typeof data === "string" || typeof data === "number") return change(data, place) as Data;
  if (typeof data !== "object" || data === null) return data;
  const entries = Object.entries(data).map(([key, value]) => [key, mapLeaves(value, change, [...place, key])] as const);
  return (Array.isArray(data) ? entries.map(([, value]) => value) : Object.fromEntries(entries)) as Data;
}

/** The key `save` only says where a response has a value. */
const isOfSave = (place: Place): boolean => place[0] === "setup" && place[2] === "save";

/** Returns the secrets in a text of the requests. The name of its field or of a parameter marks one. */
export function secretsAt(place: Place, text: string): string[] {
  if (isOfSave(place)) return [];
  const name = place.at(-1)!;
  if (!namesCredential(name)) {
    const inJson = [...text.matchAll(/"([^"]+)"\s*:\s*"([^"]+)"/g)].flatMap(([, key, value]) =>
      namesCredential(key!) ? value! : [],
    );
    return [...secretParametersIn(`?${text}`), ...inJson];
  }
  if (/^cookie$/i.test(name)) return text.split(";").map((pair) => pair.slice(pair.indexOf("=") + 1).trim());
  return [/authorization$/i.test(name) ? text.replace(/^\w+ +/, "") : text];
}

/** The value of a variable is percent-encoded, so it cannot add a parameter or a segment. */
function fillPath(written: string, variables: Variables): string {
  const encoded = Object.fromEntries(Object.entries(variables).map(([name, value]) => [name, encodeURIComponent(value)]));
  return fill(written, encoded).replace(/[^!-~]+|#/g, encodeURIComponent);
}

function fillTexts(fields: Readonly<Record<string, unknown>>, variables: Variables): Record<string, string> {
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [fill(name, variables), fill(String(value), variables)]),
  );
}

function fillHeaders(written: HttpRequests["headers"], variables: Variables): Record<string, string> {
  const headers = fillTexts(written ?? {}, variables);
  const broken = Object.keys(headers).find((name) => /[\r\n\0]/.test(headers[name]!));
  if (broken !== undefined) throw new ConnectError(`the header ${broken} has a line break; remove it`);
  return headers;
}

function fillJson(data: unknown, variables: Variables): unknown {
  if (typeof data === "string") return fill(data, variables);
  if (Array.isArray(data)) return data.map((item) => fillJson(item, variables));
  if (typeof data !== "object" || data === null) return data;
  // A key such as "$set" is no variable.
  const keyOf = (key: string): string => key.replace(/\$(?:value(?!\w)|\{value\})/g, placeholder);
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [keyOf(key), fillJson(value, variables)]));
}

function stepOf(request: WrittenRequest, variables: Variables): Step {
  const { form, json, body, page, contains, bearer, save } = request;
  const method = httpMethods.find((name) => request[name] !== undefined)!;
  const sent = {
    method: method.toUpperCase(),
    path: fillPath(request[method]!, variables),
    headers: fillHeaders(request.headers, variables),
    ...(form && { form: fillTexts(form, variables) }),
    ...(json !== undefined && { body: JSON.stringify(fillJson(json, variables)), isJson: true as const }),
    ...(body !== undefined && { body: fill(body, variables) }),
    ...(page !== undefined && { page: fillPath(page, variables) }),
  };
  return {
    ...sent,
    namesValue: [placeholder, placeholderOf("uuid")].some((one) => JSON.stringify(sent).includes(one)),
    // A form that returns a token is sent by a script.
    ...(form && bearer === undefined && { isNavigation: true }),
    ...(contains !== undefined && { contains: fill(contains, variables) }),
    ...(bearer !== undefined && { bearer }),
    ...(save !== undefined && { save }),
  };
}

const isKnown = (text = ""): boolean => text !== "" && !text.includes(placeholder) && !hasPlaceholder(text);

/** Returns the secrets by the names under which reports show them. */
function secretsOf(requests: HttpRequests, variables: Variables): Variables[] {
  const secrets: Variables[] = [];
  const plain = new Set<string>();
  mapLeaves(requests, (leaf, place) => {
    if (isOfSave(place)) return;
    const text = fill(String(leaf), variables);
    const isOfLogin = place[0] === "login" || place[0] === "setup";
    const found = secretsAt(place, text).filter(isKnown);
    const isSecretPlace = found.length > 0 || (isOfLogin && !userField.test(place.at(-1)!));
    const names = [...String(leaf).matchAll(/\$\{?(\w+)/g)]
      .map(([, name]) => name!)
      .filter((name) => isKnown(variables[name]) && (isSecretPlace || namesCredential(name)));
    if (found.length + names.length === 0) plain.add(text);
    secrets.push(...names.map((name) => ({ [name]: variables[name]! })));
    secrets.push(...found.map((secret) => ({ [isOfLogin ? "PASSWORD" : "REQUEST_SECRET"]: secret })));
  });
  // Masking a password that equals the name of its user would give it away.
  return secrets.filter((one) => !plain.has(Object.values(one)[0]!));
}

/** Returns the variables with placeholders for those that `setup` saves. */
export function withSavedNames(requests: HttpRequests, given: Variables): Variables {
  return { ...given, ...Object.fromEntries(savedNamesOf(requests).map((name) => [name, placeholderOf(name)])) };
}

/** Names a variable without a value, unless it may be the rest of a password that has a dollar sign. @throws ConnectError */
function checkVariables(requests: HttpRequests, variables: Variables): void {
  mapLeaves(requests, (leaf, place) => {
    if (isOfSave(place) || secretsAt(place, String(leaf)).length > 0) return;
    const name = /^\$([A-Za-z_]\w*)$/.exec(String(leaf))?.[1];
    if (name === undefined || variables[name]) return;
    throw new ConnectError(
      `in "${place.join(".")}", the variable ${name} has no value; set it in the environment or the .env file, save it in a step of \`setup\`, or write "$$" for a dollar sign`,
    );
  });
}

/** @throws ConnectError, whose message begins with the key */
export function readSteps(requests: HttpRequests, given: Variables): { steps: Steps; secrets: Variables[] } {
  const variables = { ...withSavedNames(requests, given), value: placeholder };
  // Only the write and its read have a UUID. A variable of the environment with that name takes precedence.
  const withUuid = { uuid: placeholderOf("uuid"), ...variables };
  checkVariables(requests, withUuid);
  const at = <T>(key: string, work: () => T): T => {
    try {
      return work();
    } catch (error) {
      throw error instanceof ConnectError ? new ConnectError(`in "${key}", ${error.message}`) : error;
    }
  };
  const [login, write, read] = (["login", "write", "read"] as const).map((key) => {
    const written = requests[key];
    return written === undefined ? undefined : at(key, () => stepOf(asRequest(written), key === "login" ? variables : withUuid));
  });
  const headers = at("headers", () => fillHeaders(requests.headers, variables));
  const setup = requests.setup?.map((step, i) => at(`setup.${i}`, () => stepOf(step, variables)));
  return { steps: { ...(setup && { setup }), login, write, read, headers }, secrets: secretsOf(requests, withUuid) };
}
