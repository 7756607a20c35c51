/** Postman collections, from the file to the requests that a plan would send. */

import { expect, it } from "vitest";
import type { Call } from "../call.ts";
import { SequenceBuilder } from "./builder.ts";
import { describeRecording, omittedWritesOf, type Recording, readRecording, withBasePath } from "./har.ts";
import { templatesOf } from "./recorded.ts";

const item = (method: string, url: unknown, more: object = {}, script = "") => ({
  name: `${method} it`,
  request: { method, url, ...more },
  event: [{ listen: "test", script: { exec: script.split("\n") } }],
});
const raw = (text: string) => ({ body: { mode: "raw", raw: text } });

/** The last request, with all that it builds on. */
function callsOf(collection: object): Call[] {
  const { exchanges } = readRecording(collection) as Recording;
  expect(exchanges).toBeInstanceOf(Array);
  const builder = new SequenceBuilder(undefined);
  builder.send(templatesOf(new Map([[undefined, { exchanges }]])).at(-1)!, undefined, {});
  return builder.all.map(({ call }) => call);
}

it("follows the tokens and ids that scripts store in variables", () => {
  const url = { raw: "{{base}}/wallets/:id/deposits?again={{wallet}}", variable: [{ key: "id", value: "{{wallet}}" }] };
  const calls = callsOf({
    variable: [
      { key: "base", value: "https://shop.example/v1" },
      { key: "amount", value: 5 },
    ],
    auth: { type: "bearer", bearer: [{ key: "token", value: "{{token}}" }] },
    item: [
      item(
        "POST",
        "{{base}}/login",
        raw('{"email": "{{$randomEmail}}"}'),
        'const { user } = pm.response.json();\npm.globals.set("token", user.jwt);',
      ),
      {
        item: [
          item(
            "POST",
            "{{base}}/wallets",
            {},
            "var data = JSON.parse(responseBody)\npostman.setEnvironmentVariable('wallet', data['all'][0].id)",
          ),
          item("POST", url, raw('{"to": {{wallet}}, "amount": {{amount}}}')),
        ],
      },
    ],
  });
  expect(calls).toMatchObject([
    { url: "/v1/login", body: { email: expect.stringMatching(/@example\.com$/) } },
    { url: "/v1/wallets", headers: { authorization: "Bearer {{o1.user.jwt}}" } },
    {
      f: "POST /v1/wallets/{id}/deposits",
      url: "/v1/wallets/{{o2.all.0.id}}/deposits?again={{o2.all.0.id}}",
      body: { to: "{{o2.all.0.id}}", amount: 5 },
    },
  ]);
  expect(calls[0]!.headers).toBeUndefined();
});

it.each([
  [
    {
      body: {
        mode: "urlencoded",
        urlencoded: [
          { key: "a", value: "b c" },
          { key: "off", disabled: true },
        ],
      },
    },
    { form: { a: "b c" } },
  ],
  [{ body: { mode: "graphql", graphql: { query: "mutation { add }", variables: "" } } }, { body: { query: "mutation { add }" } }],
  [
    { body: { mode: "formdata", formdata: [{ key: "a", value: "b" }] } },
    { text: expect.stringContaining('name="a"\r\n\r\nb\r\n') },
  ],
  [{ auth: { type: "basic", basic: { username: "a", password: "b" } } }, { headers: { authorization: "Basic YTpi" } }],
  [{ auth: { type: "apikey", apikey: { key: "k", value: "v", in: "query" } } }, { url: "/a?k=v" }],
])("sends %j", (more, call) => {
  expect(callsOf({ collection: { item: [item("POST", "{{host}}/a", more)] } })).toMatchObject([call]);
});

const read = (...items: unknown[]): Recording => readRecording({ item: items }) as Recording;
const sentOf = ({ exchanges }: Recording): string[] => exchanges.map(({ request }) => request.f);
const storeId = 'pm.variables.set("id", pm.response.json().id)';

it.each([
  [[item("POST", "{{host}}/a", { auth: { type: "hawk" } })], 'the authorization type "hawk" is not supported: POST /a'],
  [[item("POST.", "{{host}}/a")], "only GET, POST, PUT, PATCH and DELETE are sent: POST. /a"],
  [[item("POST", "{{host}}/a", { body: { mode: "file" } })], "file uploads are not supported: POST /a"],
  [[item("POST", undefined)], 'the URL is missing or not valid: POST "POST it"'],
  [[{ name: "draft" }], 'the URL is missing or not valid: GET "draft"'],
  [[item("POST", "https://pay.example/charges")], "https://pay.example is not the app's origin: POST /charges"],
  [
    [{ variable: [{ key: "a", value: "{{a}}{{a}}{{a}}{{a}}" }], ...item("POST", "{{host}}/{{a}}") }],
    "the value of {{a}} contains itself or is too long: POST /{{a}}",
  ],
  [
    [item("GET", "{{host}}/a", {}, 'pm.variables.set("id", hash(Date.now()))'), item("PUT", "{{host}}/a/{{id}}")],
    "a script computes {{id}}, and scripts are not run: PUT /a/{{id}}",
  ],
  [
    [item("POST", "{{host}}/a", { body: { mode: "file" } }, storeId), item("PUT", "{{host}}/a/{{id}}")],
    "a variable comes from a request that is left out: PUT /a/{id}",
  ],
])("leaves out and lists a request of %j", (items, reason) => {
  const recording = read(...items, item("POST", "{{host}}/other"));
  expect(describeRecording(recording, "c.json")).toContain(`left out of c.json, because ${reason}`);
  expect(sentOf(recording)).toContain("POST /other");
  expect(recording.exchanges.length + recording.omitted.length).toBe(items.length + 1);
});

it("counts only the app's own omitted writes as untested", () => {
  const upload = item("POST", "{{host}}/a", { body: { mode: "file" } });
  expect(omittedWritesOf(read(upload, item("POST", "https://pay.example/b"), item("POST", "{{host}}/c")))).toEqual(["POST /a"]);
  expect(readRecording({ item: [upload] })).toContain("POST /a is left out, because file uploads are not supported");
  expect(readRecording({ item: [null, 7] })).toContain("found no POST");
});

it("treats a variable and the names of the loopback interface as one origin, and puts `base` after the variable", () => {
  const urls = ["{{url}}/a", "{{url}}/api/b", "http://localhost:3000/c", "127.0.0.1:3000/d", "{{scheme}}://{{host}}:{{port}}/e"];
  const recording = read(...urls.map((url) => item("POST", url)));
  const paths = withBasePath(recording.exchanges, "/api/").map(({ request }) => request.url);
  expect(paths).toEqual(["/api/a", "/api/b", "/c", "/d", "/api/e"]);
});

it("generates one value for each variable that has none, and lists them", () => {
  const body = raw('{"email": "x{{EMAIL}}", "name": "{{NAME}}", "count": {{count}}} // {{unused}}');
  const recording = read(item("POST", "{{host}}/users/{{NAME}}", body));
  const { url, text } = recording.exchanges[0]!.request;
  expect(JSON.parse(text!)).toEqual({ email: expect.stringContaining("@"), name: url.split("/")[2], count: 1 });
  expect(describeRecording(recording, "c.json")).toEqual([expect.stringContaining("for {{NAME}}, {{count}}, {{EMAIL}};")]);
});

it("links a stored field that has a fallback, also inside a longer value", () => {
  const script =
    "json = JSON.parse(responseBody);\nif (ok) {\n  var post = json.post || {};\n  pm.globals.set('slug', post.slug);\n}";
  const items = [item("POST", "{{host}}/a", {}, script), item("PUT", "{{host}}/a/x-{{slug}}", raw('["no. {{slug}}"]'))];
  expect(callsOf({ item: items })[1]).toEqual({
    f: "PUT /a/x-{id}",
    url: "/a/x-{{o1.post.slug}}",
    body: ["no. {{o1.post.slug}}"],
  });
});

it("refuses the format v1", () => {
  expect(readRecording({ requests: [] })).toContain("export it as Collection v2.1");
});
