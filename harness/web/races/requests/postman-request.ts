/** Builds the URL, headers and body of one request of a Postman collection, as Postman's runtime does. */

import { isRecord } from "../call.ts";
import { placeholderPattern, UnsupportedRequest, type Variables } from "./postman-variables.ts";

export type JsonObject = Readonly<Record<string, unknown>>;

interface Pair {
  readonly name: string;
  readonly value: string;
}

interface PostData {
  readonly mimeType: string;
  readonly text: string;
}

/** A request in the format of a HAR file. */
export interface HarRequest {
  readonly method: string;
  readonly url: string;
  readonly headers: readonly Pair[];
  readonly postData: PostData | undefined;
}

/** The host of a URL that starts with a variable without a value. It stands for the app. */
export const appHost = "app.invalid";

const mediaTypes: Readonly<Record<string, string>> = {
  json: "application/json",
  xml: "application/xml",
  html: "text/html",
  javascript: "application/javascript",
};
const jsonString = /"[^"\\]*(?:\\.[^"\\]*)*"?/.source;

export const objectOf = (value: unknown): JsonObject => (isRecord(value) ? value : {});
export const enabledOf = (list: unknown): JsonObject[] =>
  (Array.isArray(list) ? list : []).filter(isRecord).filter(({ disabled }) => disabled !== true);

export const methodOf = (request: JsonObject): string =>
  String(request["method"] || "GET")
    .trim()
    .toUpperCase();

/** `auth` is the request's own or inherited setting. @throws UnsupportedRequest */
export function buildRequest(request: JsonObject, auth: JsonObject, allowsGetBody: boolean, variables: Variables): HarRequest {
  const method = methodOf(request);
  const url = buildUrl(request["url"], variables);
  // Repeated headers are joined. If their names differ in case, the last spelling replaces the others.
  const given = new Map<string, string>();
  for (const { name, value } of resolvePairs(headerListOf(request["header"]), variables))
    if (name.trim() !== "") given.set(name, given.has(name) ? `${given.get(name)}, ${value}` : value);
  const headers = new Map([...given].map(([name, value]) => [name.trim().toLowerCase(), value]));
  if (url.username !== "" && !headers.has("authorization"))
    headers.set("authorization", basicAuth(decode(url.username), decode(url.password)));
  applyAuth(auth, url, headers, variables);
  const body = objectOf(request["body"]);
  const hasBody = body["disabled"] !== true && (method !== "GET" || allowsGetBody);
  const postData = hasBody ? buildBody(body, headers.get("content-type"), variables) : undefined;
  // The header must name the boundary that the body uses.
  if (postData !== undefined && body["mode"] === "formdata") headers.delete("content-type");
  return { method, url: url.href, headers: [...headers].map(([name, value]) => ({ name, value })), postData };
}

const decode = (text: string): string => text.replace(/(?:%[\da-f]{2})+/gi, (bytes) => new URLSearchParams(`=${bytes}`).get("")!);
const basicAuth = (user: string, password: string): string => `Basic ${Buffer.from(`${user}:${password}`).toString("base64")}`;

const resolvePairs = (list: unknown, variables: Variables): Pair[] =>
  enabledOf(list).map(({ key, value }) => ({ name: variables.resolve(key), value: variables.resolve(value) }));

/** Headers may also be one string with a line for each. */
function headerListOf(header: unknown): unknown {
  if (typeof header !== "string") return header;
  return [...header.matchAll(/^([^:\s/]+):[ \t]*(.*)/gm)].map(([, key, value]) => ({ key, value }));
}

/** The URL before its variables are resolved. Postman ignores `raw`, so it is used only if the parts are missing. */
export function urlTemplateOf(url: unknown): string {
  if (!isRecord(url)) return String(url ?? "").trim();
  const { raw, protocol, host, port, path, query } = url;
  if (host === undefined && (typeof raw === "string" || path === undefined)) return String(raw ?? "").trim();
  const join = (parts: unknown, separator: string): string =>
    [parts ?? []]
      .flat()
      .map((part) => (isRecord(part) ? part["value"] : part))
      .join(separator);
  const encode = (text: unknown, reserved: RegExp): string => String(text ?? "").replace(reserved, encodeURIComponent);
  const parameters = enabledOf(query).map(
    ({ key, value }) => encode(key, /[&#=]/g) + (value === null || value === undefined ? "" : `=${encode(value, /[&#]/g)}`),
  );
  const { user, password } = objectOf(url["auth"]);
  return [
    protocol ? `${String(protocol).replace("://", "")}://` : "",
    user ? `${user}:${password ?? ""}@` : "",
    join(host, ".").trim() || appHost,
    port ? `:${port}` : "",
    path === undefined ? "" : `/${typeof path === "string" ? path.replace(/^\//, "") : join(path, "/")}`,
    parameters.length > 0 ? `?${parameters.join("&")}` : "",
  ].join("");
}

/** @throws UnsupportedRequest */
function buildUrl(url: unknown, variables: Variables): URL {
  const pathVariables = new Map(enabledOf(objectOf(url)["variable"]).map(({ key, id, value }) => [key ?? id, value]));
  const [, scheme = "", authority = "", rest = ""] = /^([^/?#]*:\/\/)?([^/?#]*)(.*)$/s.exec(urlTemplateOf(url))!;
  const isUndefined = ([, name]: RegExpMatchArray): boolean => !variables.has(name!);
  const variablesIn = (text: string): RegExpMatchArray[] => [...text.matchAll(/\{\{([^{}]+)\}\}/g)];
  // In "{{baseUrl}}users", the variable ends with the slash.
  const [, firstSegment] = /^\{\{[^{}]+\}\}([a-z][\w-]*)$/i.exec(authority) ?? [];
  const origin =
    variablesIn(authority).some(isUndefined) || (scheme + authority === "" && rest !== "")
      ? appHost + (firstSegment === undefined ? "" : `/${firstSegment}`)
      : (variablesIn(scheme).some(isUndefined) ? "" : scheme) + authority;
  const text = variables
    .resolve(origin + rest)
    .trim()
    .replace(/^[^?#]*/, (path) =>
      path.replace(/(?<=\/):([^/.]+)/g, (segment, name: string) => variables.resolve(pathVariables.get(name)) || segment),
    );
  const absolute = /^[a-z]+:\/\//i.test(text) ? text : `http://${text.startsWith("/") ? appHost : ""}${text}`;
  if (!URL.canParse(absolute)) throw new UnsupportedRequest("the URL is missing or not valid");
  return new URL(absolute);
}

/** Sets a header, or adds a query parameter. @throws UnsupportedRequest */
function applyAuth(auth: JsonObject, url: URL, headers: Map<string, string>, variables: Variables): void {
  const type = String(auth["type"] ?? "noauth");
  const given = auth[type];
  const fields = Array.isArray(given)
    ? Object.fromEntries(enabledOf(given).map(({ key, value }) => [key, value]))
    : objectOf(given);
  const field = (name: string): string => variables.resolve(fields[name]);
  const addQuery = (name: string, value: string): void => {
    url.search += `${url.search === "" ? "" : "&"}${[name, value].map((text) => text.replace(/[&#]/g, encodeURIComponent)).join("=")}`;
  };
  switch (type) {
    case "noauth":
      return;
    case "bearer":
    case "oauth2": {
      const name = type === "bearer" ? "token" : "accessToken";
      // A login request inherits this setting before it has set the token.
      const [, variable] = /^\{\{([^{}]+)\}\}$/.exec(String(fields[name])) ?? [];
      const token = variable !== undefined && !variables.has(variable) ? "" : field(name);
      if (token === "") return;
      if (fields["addTokenTo"] === "queryParams") addQuery("access_token", token);
      else headers.set("authorization", `${field("headerPrefix").trim() || "Bearer"} ${token}`);
      return;
    }
    case "basic":
      headers.set("authorization", basicAuth(field("username"), field("password")));
      return;
    case "apikey":
      if (fields["in"] === "query") addQuery(field("key"), field("value"));
      else if (field("key") !== "") headers.set(field("key").toLowerCase(), field("value"));
      return;
    default:
      throw new UnsupportedRequest(`the authorization type ${JSON.stringify(type)} is not supported`);
  }
}

/** @throws UnsupportedRequest */
function buildBody(body: JsonObject, contentType: string | undefined, variables: Variables): PostData | undefined {
  const content = body[String(body["mode"])];
  switch (body["mode"] ?? "none") {
    case "none":
      return undefined;
    case "raw": {
      const raw = typeof content === "object" && content !== null ? JSON.stringify(content) : String(content ?? "");
      if (raw === "") return undefined;
      const { language } = objectOf(objectOf(body["options"])["raw"]);
      // Postman sends text/plain if neither a language nor a header is set. Handwritten collections mean JSON.
      const isJson = language
        ? language === "json"
        : contentType === undefined
          ? /^\s*[[{]/.test(variables.resolve(raw.replace(/^(\s*(?:\{\{[^{}]+\}\}|.)).*/s, "$1")))
          : /^application\/(?:\S+\+)?json/.test(contentType);
      if (isJson) return { mimeType: "application/json", text: resolveJson(raw, variables) };
      const text = variables.resolve(raw);
      return { mimeType: Object.hasOwn(mediaTypes, String(language)) ? mediaTypes[String(language)]! : "text/plain", text };
    }
    case "urlencoded": {
      const pairs =
        typeof content === "string" ? [...new URLSearchParams(content)].map(([key, value]) => ({ key, value })) : content;
      const text = String(
        new URLSearchParams(resolvePairs(pairs, variables).map(({ name, value }): [string, string] => [name, value])),
      );
      return text === "" ? undefined : { mimeType: "application/x-www-form-urlencoded", text };
    }
    case "graphql": {
      const { query, operationName, variables: given } = objectOf(content);
      const values = resolveJson(isRecord(given) ? JSON.stringify(given) : String(given ?? ""), variables).trim();
      const fields = [
        `"query":${JSON.stringify(variables.resolve(query))}`,
        ...(typeof operationName === "string" ? [`"operationName":${JSON.stringify(variables.resolve(operationName))}`] : []),
        ...(values === "" ? [] : [`"variables":${values}`]),
      ];
      return { mimeType: "application/json", text: `{${fields.join(",")}}` };
    }
    case "formdata": {
      const parts = enabledOf(content).map(({ key, value, type, contentType: partType }) => {
        if (type === "file") throw new UnsupportedRequest("file uploads are not supported");
        const name = variables.resolve(key).replace(/["\r\n]/g, encodeURIComponent);
        const header = partType ? `\r\nContent-Type: ${partType}` : "";
        return `--part\r\nContent-Disposition: form-data; name="${name}"${header}\r\n\r\n${variables.resolve(value)}\r\n`;
      });
      if (parts.length === 0) return undefined;
      return { mimeType: "multipart/form-data; boundary=part", text: `${parts.join("")}--part--\r\n` };
    }
    case "file":
      throw new UnsupportedRequest("file uploads are not supported");
    default:
      throw new UnsupportedRequest(`the body mode ${JSON.stringify(body["mode"])} is not supported`);
  }
}

/** Resolves variables and removes comments. @throws UnsupportedRequest */
function resolveJson(template: string, variables: Variables): string {
  const replaceOutsideStrings = (text: string, pattern: RegExp, replace: (token: string) => string): string =>
    text.replace(new RegExp(`${jsonString}|${pattern.source}`, "g"), (token) => (token.startsWith('"') ? token : replace(token)));
  const stripComments = (text: string): string => replaceOutsideStrings(text, /\/\/.*|\/\*[\s\S]*?(?:\*\/|$)/, () => "");
  const stripped = replaceOutsideStrings(stripComments(template), /\{\{[^{}]+\}\}/, (variable) => {
    // A generated word would not be valid JSON here.
    variables.defineDefault(variable.slice(2, -2), "1");
    return variable;
  });
  // A placeholder needs quotes. The reference that replaces it has the type of the response field.
  return replaceOutsideStrings(stripComments(variables.resolve(stripped)), placeholderPattern, (token) => `"${token}"`);
}
