/**
 * Turns a Postman collection (v2.0 or v2.1) into a recording. Where a script stores a field of a response in a variable, the made-up response
 * gets a marker in that field, and so does each request that uses the variable. The two are then linked as in any recording.
 */

import { isRecord } from "../call.ts";
import { assignmentsOf } from "./postman-scripts.ts";

type Data = Readonly<Record<string, unknown>>;
type Pair = { readonly name: string; readonly value: string };

/** The message says what is wrong with one request. */
class Unsupported extends Error {}

const maxDepth = 50;
const marker = /postman-variable-\d+-end/;
const viaProxy = "run the collection through `seedquake record`, and name that recording";

/** Every run sends the same values, so that requests collide. The first pattern that matches the name counts. */
const dynamicValues: readonly (readonly [name: RegExp, value: (n: number) => string])[] = [
  [/guid|uuid/i, (n) => `00000000-0000-4000-8000-${String(n).padStart(12, "0")}`],
  [/^\$timestamp$/, () => "1800000000"],
  [/isoTimestamp|date/i, () => "2027-01-15T08:00:00.000Z"],
  [/Int$|Price$/, String],
  [/Boolean$/, () => "true"],
  [/Email$/, (n) => `user${n}@example.com`],
  [/Password$/, () => "Correct-horse-7"],
  [/Url$/, () => "https://example.com/"],
  [/^\$random/, (n) => `word${n}`],
];

const recordOf = (value: unknown): Data => (isRecord(value) ? value : {});
const listOf = (value: unknown): Data[] =>
  (Array.isArray(value) ? value : []).filter(isRecord).filter(({ disabled }) => disabled !== true);
/** Postman's API wraps a collection in an object. */
const collectionOf = (data: unknown): Data => recordOf(recordOf(data)["collection"] ?? data);

export function isPostman(data: unknown): boolean {
  const { info, item, requests } = collectionOf(data);
  return Array.isArray(item) || Array.isArray(requests) || "_postman_id" in recordOf(info);
}

/** The requests in their order, as a HAR file has them. A text says why that is not possible. */
export function harOfPostman(data: unknown): object | string {
  const collection = collectionOf(data);
  if (!Array.isArray(collection["item"]))
    return "expected a Postman collection with a list under `item`, found none; export it as Collection v2.1";
  const variables = new Variables();
  const entries: object[] = [];
  const walk = (parents: readonly Data[]): string | undefined => {
    const item = parents.at(-1)!;
    if (parents.length > maxDepth) return `expected folders nested at most ${maxDepth} deep, found more`;
    for (const { key, value } of listOf(item["variable"])) variables.define(String(key), String(value ?? ""));
    try {
      if (item["request"] !== undefined) entries.push(entryOf(parents, variables));
    } catch (error) {
      if (!(error instanceof Unsupported)) throw error;
      return `the request ${JSON.stringify(item["name"] ?? entries.length + 1)} ${error.message}`;
    }
    for (const child of listOf(item["item"])) {
      const problem = walk([...parents, child]);
      if (problem !== undefined) return problem;
    }
    return undefined;
  };
  return walk([collection]) ?? { log: { entries } };
}

class Variables {
  /** Undefined for one that a script computes. */
  private readonly values = new Map<string, string | undefined>();
  private count = 0;

  define(name: string, value: string | undefined): void {
    this.values.set(name, value);
  }

  has(name: string): boolean {
    return Boolean(this.values.get(name));
  }

  /** Applies the assignments of these scripts, and returns a response body that has the fields which they read. */
  assign(scripts: readonly string[]): unknown {
    const root: { body?: unknown } = {};
    for (const { name, constant, path } of scripts.flatMap(assignmentsOf)) {
      if (path === undefined || path.some((step) => step in Object.prototype || Number(step) > 3)) {
        this.define(name, constant);
        continue;
      }
      let [holder, field] = [root as Record<string, unknown>, "body"];
      for (const step of path) {
        if (typeof holder[field] !== "object") holder[field] = /^\d+$/.test(step) ? [] : {};
        [holder, field] = [holder[field] as Record<string, unknown>, step];
      }
      holder[field] ??= `postman-variable-${++this.count}-end`;
      this.define(name, String(holder[field]));
    }
    return root.body ?? {};
  }

  /** @throws Unsupported */
  fill(text: unknown, within: readonly string[] = []): string {
    return String(text ?? "").replace(/\{\{([^{}]+)\}\}/g, (_, name: string) => {
      const dynamic = name.startsWith("$") ? dynamicValues.find(([pattern]) => pattern.test(name)) : undefined;
      if (dynamic !== undefined) return dynamic[1](++this.count);
      const value = this.values.get(name);
      if (within.includes(name)) throw new Unsupported(`uses {{${name}}}, whose value contains itself`);
      if (value !== undefined) return this.fill(value, [...within, name]);
      throw new Unsupported(
        this.values.has(name)
          ? `uses {{${name}}}, which a script computes, and scripts are not run; ${viaProxy}`
          : `uses {{${name}}}, which has no value; add it to the variables of the collection, as environments are not read`,
      );
    });
  }

  pairs(list: unknown): Pair[] {
    return listOf(list).map(({ key, value }) => ({ name: this.fill(key), value: this.fill(value) }));
  }
}

/** `parents`: the collection, the folders, and last the request's own item. @throws Unsupported */
function entryOf(parents: readonly Data[], variables: Variables): object {
  const scripts = (listen: string): string[] =>
    parents
      .flatMap(({ event }) => listOf(event))
      .filter((event) => event["listen"] === listen)
      .map(({ script }) => [recordOf(script)["exec"]].flat().join("\n"));
  variables.assign(scripts("prerequest"));
  const given = parents.at(-1)!["request"];
  const request = typeof given === "string" ? { url: given } : recordOf(given);
  const method = String(request["method"] ?? "GET");
  if (!/^(?:GET|HEAD|OPTIONS|POST|PUT|PATCH|DELETE)$/i.test(method.trim()))
    throw new Unsupported(`has the method ${JSON.stringify(method)}; expected GET, POST, PUT, PATCH or DELETE`);
  const url = urlOf(request["url"], variables);
  const auth = [...parents, request]
    .map((one) => recordOf(one["auth"]))
    .findLast(({ type }) => type !== undefined && type !== "inherit");
  const headers = [...variables.pairs(request["header"]), ...authorize(auth ?? { type: "noauth" }, url, variables)];
  const postData = bodyOf(recordOf(request["body"]), variables);
  const text = JSON.stringify(variables.assign(scripts("test")));
  // A collection does not say which response sets a cookie.
  const cookies = /log-?in|sign-?in|session/i.test(url.pathname) ? [{ name: "set-cookie", value: "" }] : [];
  return {
    request: { method, url: url.href, headers, postData },
    response: { status: 200, headers: cookies, content: { text } },
  };
}

/** A variable without a value at the start stands for the app's origin. @throws Unsupported */
function urlOf(given: unknown, variables: Variables): URL {
  const { raw = given, host, path, query, variable } = recordOf(given);
  const joined = (parts: unknown, separator: string): string => [parts ?? []].flat().join(separator);
  const parameters = listOf(query).map(({ key, value }) => `${key}=${value ?? ""}`);
  const written = typeof raw === "string" ? raw : `${joined(host, ".")}/${joined(path, "/")}?${parameters.join("&")}`;
  const own = new Map(listOf(variable).map(({ key, value }) => [key, String(value ?? "")]));
  const text = variables.fill(
    written
      .trim()
      .replace(/^((?:https?:\/\/)?)\{\{([^{}]+)\}\}/, (all, scheme: string, name: string) =>
        variables.has(name) ? all : `${scheme}localhost`,
      )
      .replace(/(?<=\/):(\w+)/g, (all, name: string) => own.get(name) ?? all),
  );
  const whole = /^https?:\/\//.test(text) ? text : `http://${text}`;
  if (!URL.canParse(whole) || given === undefined)
    throw new Unsupported(`has no valid URL: found ${JSON.stringify(given && text)}`);
  return new URL(whole);
}

/** Returns the headers, or adds to the URL. @throws Unsupported */
function authorize(auth: Data, url: URL, variables: Variables): Pair[] {
  const given = auth[String(auth["type"])];
  const fields = Array.isArray(given) ? Object.fromEntries(listOf(given).map(({ key, value }) => [key, value])) : recordOf(given);
  const field = (name: string): string => variables.fill(fields[name]);
  switch (auth["type"]) {
    case "noauth":
      return [];
    case "bearer":
      // A log-in inherits this setting before it has set the token.
      return /^\{\{([^{}]+)\}\}$/.test(String(fields["token"])) && !variables.has(String(fields["token"]).slice(2, -2))
        ? []
        : [{ name: "authorization", value: `Bearer ${field("token")}` }];
    case "basic":
      return [
        { name: "authorization", value: `Basic ${Buffer.from(`${field("username")}:${field("password")}`).toString("base64")}` },
      ];
    case "apikey":
      if (fields["in"] !== "query") return [{ name: field("key"), value: field("value") }];
      url.searchParams.set(field("key"), field("value"));
      return [];
    default:
      throw new Unsupported(
        `uses the authorization ${JSON.stringify(auth["type"])}; only bearer, basic and apikey are supported; ${viaProxy}`,
      );
  }
}

/** @throws Unsupported */
function bodyOf(body: Data, variables: Variables): object | undefined {
  const { mode, raw, urlencoded, formdata, graphql } = body["disabled"] === true ? ({} as Data) : body;
  /** A variable outside quotes, as in `{"id": {{id}}}`, gets them. Its reference has the type of the field that it comes from. */
  const json = (text: unknown): string =>
    variables.fill(text).replace(new RegExp(`"(?:[^"\\\\]|\\\\.)*"|${marker.source}`, "g"), (token) => {
      if (!token.startsWith('"')) return `"${token}"`;
      if (token.replace(marker, "") === '""' || !marker.test(token)) return token;
      throw new Unsupported(
        `puts a value of an earlier response inside a longer JSON string, which is not supported; ${viaProxy}`,
      );
    });
  if (mode === undefined) return undefined;
  if (mode === "raw")
    return /^\s*[[{]/.test(variables.fill(raw))
      ? { mimeType: "application/json", text: json(raw) }
      : { mimeType: "text/plain", text: variables.fill(raw) };
  if (mode === "urlencoded") return { mimeType: "application/x-www-form-urlencoded", params: variables.pairs(urlencoded) };
  if (mode === "graphql") {
    const { query, variables: given } = recordOf(graphql);
    return {
      mimeType: "application/json",
      text: `{"query":${JSON.stringify(variables.fill(query))},"variables":${json(given) || "{}"}}`,
    };
  }
  if (mode !== "formdata" || listOf(formdata).some(({ type }) => type === "file"))
    throw new Unsupported("uploads a file, which is not supported; remove it from the collection");
  const parts = variables
    .pairs(formdata)
    .map(({ name, value }) => `--part\r\nContent-Disposition: form-data; name="${name}"\r\n\r\n${value}\r\n`);
  return parts.length === 0
    ? undefined
    : { mimeType: "multipart/form-data; boundary=part", text: `${parts.join("")}--part--\r\n` };
}
