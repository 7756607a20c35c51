/** Postman collections, from the file to the requests that a plan would send. */

import { expect, it } from "vitest";
import type { Call } from "../call.ts";
import { Draft } from "./draft.ts";
import { type Exchange, entriesOfHar } from "./har.ts";
import { recipesOf } from "./recorded.ts";

const item = (method: string, url: unknown, more: object = {}, script = "") => ({
  name: `${method} it`,
  request: { method, url, ...more },
  event: [{ listen: "test", script: { exec: script.split("\n") } }],
});
const raw = (text: string) => ({ body: { mode: "raw", raw: text } });

/** The last request, with all that it builds on. */
function callsOf(collection: object): Call[] {
  const exchanges = entriesOfHar(collection) as readonly Exchange[];
  expect(exchanges).toBeInstanceOf(Array);
  const draft = new Draft(undefined);
  draft.send(recipesOf(new Map([[undefined, { exchanges }]])).at(-1)!, undefined, {});
  return draft.all.map(({ call }) => call);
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

it.each([
  [[item("POST", "{{host}}/a/{{id}}")], 'the request "POST it" uses {{id}}, which has no value'],
  [
    [item("POST", "{{host}}/a", {}, 'pm.variables.set("id", hash(Date.now()))'), item("PUT", "{{host}}/a/{{id}}")],
    "a script computes",
  ],
  [
    [
      item("POST", "{{host}}/a", {}, 'pm.variables.set("id", pm.response.json().id)'),
      item("PUT", "{{host}}/a", raw('["no. {{id}}"]')),
    ],
    "longer JSON string",
  ],
  [[item("POST", "{{host}}/a", { auth: { type: "oauth2" } })], 'the authorization "oauth2"'],
  [[item("POST.", "{{host}}/a")], 'has the method "POST."'],
  [[item("POST", "{{host}}/a", { body: { mode: "file" } })], "uploads a file"],
  [[item("POST", undefined)], "has no valid URL"],
  [[{ variable: [{ key: "a", value: "{{a}}" }], ...item("POST", "x/{{a}}") }], "contains itself"],
  [[null, 7], "found no POST"],
])("refuses %j", (items, message) => {
  expect(entriesOfHar({ item: items })).toContain(message);
});

it("refuses the format v1", () => {
  expect(entriesOfHar({ requests: [] })).toContain("export it as Collection v2.1");
});
