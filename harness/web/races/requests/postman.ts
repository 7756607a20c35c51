/**
 * Converts a Postman collection (v2.0 or v2.1) to HAR entries. If a script stores a response field in a variable, the synthetic response has
 * a placeholder in that field, and so has each request that uses the variable. The two are then linked as in any recording.
 */

import { isRecord } from "../call.ts";
import { buildRequest, enabledOf, type JsonObject, methodOf, objectOf, urlTemplateOf } from "./postman-request.ts";
import { UnsupportedRequest, Variables } from "./postman-variables.ts";

export interface ConvertedCollection {
  /** The requests that could be built, in their order, as HAR entries. */
  readonly entries: readonly object[];
  /** The other requests, each named by its method and unresolved path. */
  readonly unsupported: readonly { readonly name: string; readonly reason: string }[];
  /** The variables that got a generated value. */
  readonly generated: readonly string[];
}

const maxDepth = 50;

/** Postman's API wraps a collection in an object. */
const collectionOf = (data: unknown): JsonObject => objectOf(objectOf(data)["collection"] ?? data);

export function isPostman(data: unknown): boolean {
  const { info, item, requests } = collectionOf(data);
  return Array.isArray(item) || Array.isArray(requests) || "_postman_id" in objectOf(info);
}

/** Returns an error message if the collection as a whole cannot be read. */
export function convertCollection(data: unknown): ConvertedCollection | string {
  const collection = collectionOf(data);
  if (!Array.isArray(collection["item"]))
    return "expected a Postman collection with a list under `item`, found none; export it as Collection v2.1";
  const variables = new Variables();
  const entries: object[] = [];
  const unsupported: { name: string; reason: string }[] = [];
  // Each path is the collection, the folders, and last the item itself.
  const pending: (readonly JsonObject[])[] = [[collection]];
  for (let path = pending.pop(); path !== undefined; path = pending.pop()) {
    if (path.length > maxDepth) return `expected folders nested at most ${maxDepth} deep, found more`;
    const item = path.at(-1)!;
    for (const { key, id, value } of enabledOf(item["variable"]))
      variables.define(
        String(key ?? id),
        typeof value === "object" && value !== null ? JSON.stringify(value) : String(value ?? ""),
      );
    const children = [item["item"]].flat().filter(isRecord);
    for (const child of children.reverse()) pending.push([...path, child]);
    if (item["request"] === undefined && item["item"] !== undefined) continue;
    const request = typeof item["request"] === "string" ? { url: item["request"] } : objectOf(item["request"]);
    variables.applyPreRequestScripts(scriptsOf(path, "prerequest"));
    try {
      const built = buildRequest(request, authOf([...path, request]), allowsGetBody(path), variables);
      const text = JSON.stringify(variables.applyTestScripts(scriptsOf(path, "test")));
      // A collection does not record which response sets a cookie.
      const isLogin = /log-?in|sign-?in|session/i.test(new URL(built.url).pathname);
      const headers = isLogin ? [{ name: "set-cookie", value: "" }] : [];
      entries.push({ request: built, response: { status: 200, headers, content: { text } } });
    } catch (error) {
      if (!(error instanceof UnsupportedRequest)) throw error;
      const urlPath = urlTemplateOf(request["url"]).replace(/^(?:[^/]*:\/\/)?[^/]*|[?#].*/gs, "");
      unsupported.push({ name: `${methodOf(request)} ${urlPath || JSON.stringify(item["name"] ?? "")}`, reason: error.message });
      // The placeholders then show which later requests depend on this one.
      variables.applyTestScripts(scriptsOf(path, "test"));
    }
  }
  return { entries, unsupported, generated: [...variables.generated] };
}

function scriptsOf(path: readonly JsonObject[], listen: "prerequest" | "test"): string[] {
  return path
    .flatMap(({ event }) => enabledOf(event))
    .filter((event) => event["listen"] === listen)
    .map(({ script }) => [isRecord(script) ? script["exec"] : script].flat().join("\n"));
}

function authOf(path: readonly JsonObject[]): JsonObject {
  return path.map(({ auth }) => objectOf(auth)).findLast(({ type }) => type !== undefined && type !== "inherit") ?? {};
}

function allowsGetBody(path: readonly JsonObject[]): boolean {
  const settings = path.map((item) => objectOf(item["protocolProfileBehavior"])["disableBodyPruning"]);
  return settings.findLast((setting) => setting !== undefined) === true;
}
