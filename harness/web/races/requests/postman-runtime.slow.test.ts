/** Compares the requests built from a collection with those that Postman's own runtime sends to a local server. */

import { once } from "node:events";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Recording, readRecording } from "./har.ts";

const require = createRequire(import.meta.url);
const { Collection } = require("postman-collection");
const { Runner } = require("postman-runtime");

type Headers = Readonly<Record<string, unknown>>;

/** The parts of a request that an app can distinguish. Forms are decoded, since their boundary and escapes may differ. */
async function summarize(f: string, headers: Headers, text: string): Promise<object> {
  const type = String(headers["content-type"] ?? "");
  const isForm = /form-data|urlencoded/.test(type);
  const body = isForm ? [...(await new Response(text, { headers: { "content-type": type } }).formData())] : text;
  const custom = Object.entries(headers).filter(([name]) => /^(?:x-|authorization)/.test(name));
  return { f, type: type.split(";")[0], headers: Object.fromEntries(custom), body };
}

const received: object[] = [];
const server = createServer(async (request, response) => {
  received.push(await summarize(`${request.method} ${request.url}`, request.headers, String(await buffer(request))));
  response.end();
});

const pairs = (values: object) => Object.entries(values).map(([key, value]) => ({ key, value }));
const host = ["{{base}}"];
const raw = (text: string, language?: string) => ({ mode: "raw", raw: text, options: { raw: { language } } });
const auth = (type: string, fields: object) => ({ auth: { type, [type]: pairs(fields) } });
const commented = '{\n  // "a": 1,\n  "url": "http://x/*y*/\\"//", /* b\n */ "n": {{n}}\n}';

const cases: readonly (readonly [name: string, request: object, protocolProfileBehavior?: object])[] = [
  ["a URL as a string", { url: "{{base}}/a b/é/%41/{{word}}?q=a b&r='é'&flag&s=a+b%20#hash" }],
  ["parts that differ from raw", { url: { raw: "{{base}}/old", host, path: ["new", ""] } }],
  ["a path as a string", { url: { host, path: "/a/b" } }],
  ["reserved characters in a query", { url: { host, query: pairs({ "a=": "b&c#d=e", f: null, g: "", h: "{{pair}}" }) } }],
  ["a disabled parameter", { url: { host, path: ["a"], query: [{ key: "a", value: "1", disabled: true }] } }],
  [
    "path variables",
    {
      url: {
        host,
        path: [":user-id", ":file.json", ":none", "a:b"],
        variable: pairs({ "user-id": "{{n}}", file: "f", none: "" }),
      },
    },
  ],
  ["nested variables", { url: "{{base}}/{{indirect}}/{{wo{{suffix}}}}" }],
  [
    "repeated and disabled headers",
    { header: [...pairs({ "X-A": "1", "x-a": "{{n}}", "": "" }), { key: "x-b", disabled: true }] },
  ],
  ["a header twice", { header: [...pairs({ "X-A": "1" }), ...pairs({ "X-A": "2" })] }],
  ["headers as a string", { header: "X-A: 1\nX-B: {{word}}\n" }],
  ["JSON with comments", { body: raw(commented, "json") }],
  ["comments and a JSON header", { body: raw(commented), header: pairs({ "Content-Type": "application/vnd.api+json" }) }],
  ["text that looks like JSON", { body: raw(commented, "text") }],
  ["XML", { body: raw("<a>{{word}}</a>", "xml") }],
  ["plain text", { body: raw("a // b") }],
  ["an empty body", { body: raw("", "json") }],
  ["a disabled body", { body: { ...raw("{}", "json"), disabled: true } }],
  ["a GET with a body", { method: "GET", body: raw("{}", "json") }],
  ["a GET that keeps its body", { method: "GET", body: raw("{}", "json") }, { disableBodyPruning: true }],
  ["a DELETE with a body", { method: "delete", body: raw("{}", "json") }],
  ["a form", { body: { mode: "urlencoded", urlencoded: pairs({ "a b": "{{pair}}+é", c: "" }) } }],
  [
    "a multipart form",
    {
      body: { mode: "formdata", formdata: pairs({ a: "{{word}}\nb" }) },
      header: pairs({ "Content-Type": "multipart/form-data" }),
    },
  ],
  ["GraphQL", { body: { mode: "graphql", graphql: { query: 'mutation { a(b: "{{word}}") }', variables: '{"n": {{n}}}' } } }],
  ["GraphQL without variables", { body: { mode: "graphql", graphql: { query: "{ a }", operationName: "A", variables: "" } } }],
  ["a bearer token over a header", { ...auth("bearer", { token: "{{word}}" }), header: pairs({ Authorization: "old" }) }],
  ["no authorization", auth("noauth", {})],
  ["basic authorization", auth("basic", { username: "é", password: "{{word}}" })],
  ["an API key in a header", auth("apikey", { key: "X-Key", value: "{{word}}" })],
  ["an API key in the query", { url: "{{base}}/a?b=c d", ...auth("apikey", { key: "k", value: "a b", in: "query" }) }],
  ["a stored OAuth 2 token", auth("oauth2", { accessToken: "t", addTokenTo: "header" })],
];

let exchanges: Recording["exchanges"];

beforeAll(async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  const base = `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`;
  const item = cases.map(([, request, protocolProfileBehavior]) => ({
    request: { method: "POST", url: "{{base}}/a", ...request },
    protocolProfileBehavior,
  }));
  const collection = {
    variable: pairs({ base, n: 5, word: "w", pair: "x&y=z", indirect: "{{word}}", suffix: "rd" }),
    ...auth("bearer", { token: "inherited" }),
    item: [{ item }],
  };
  ({ exchanges } = readRecording(structuredClone(collection)) as Recording);
  const runner = new Runner();
  // Newman and the Postman app both use this URL parser.
  const run = await promisify(runner.run).call(runner, new Collection(collection), { requester: { useWhatWGUrlParser: true } });
  await new Promise((done) => run.start({ done }));
  expect([exchanges.length, received.length]).toEqual([cases.length, cases.length]);
});
afterAll(() => void server.close());

it.each(cases.map(([name], i) => [name, i] as const))("builds %s as Postman does", async (_name, i) => {
  const { f, url, headers = {}, text = "" } = exchanges[i]!.request;
  expect(await summarize(`${f.split(" ")[0]} ${url}`, headers, text)).toEqual(received[i]);
});
